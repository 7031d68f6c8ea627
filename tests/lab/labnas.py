# SPDX-License-Identifier: Apache-2.0
"""The NAS of a lab: Linux's NFS server and Samba in a kernel of their own, and how the nodes mount them.

LAB_SHARE chooses what a node's /srv is:
    nfs4.2, nfs4.1, nfs3    that version of NFS
    smb                     Samba, with NFS 4.2 at /srv/domus: repositories lie on SMB, and the default pool on NFS
    local                   no NAS: a directory of this machine, without direct I/O and with locks that only their node sees
"""

from __future__ import annotations

import shlex
from pathlib import Path

import labtext

NAME = "nas"
NUMBER = 253
ADDRESS = labtext.address(NUMBER)
# The root of NFS 4 must be exportable, and hostfs is not.
ROOT = "/run/export"
OPTIONS = "rw,no_root_squash,fsid=1"
SMB_CONF = f"""[global]
server role = standalone server
interfaces = {ADDRESS}/24
smb ports = 445
map to guest = Bad User
load printers = no
[srv]
path = /srv
read only = no
guest ok = yes
force user = root
"""


def nfs_mount(version: str, directory: str = "/srv") -> str:
    source = f"{ROOT}{directory}" if version == "3" else directory
    statd = "mkdir -p /run/rpcbind /var/lib/nfs/sm /var/lib/nfs/sm.bak; rpcbind; rpc.statd\n" if version == "3" else ""
    return f"{statd}mount -t nfs -o vers={version},hard {ADDRESS}:{source} {directory}\n"


MOUNTS = {
    "nfs4.2": nfs_mount("4.2"),
    "nfs4.1": nfs_mount("4.1"),
    "nfs3": nfs_mount("3"),
    "smb": f"mount -t cifs -o guest,file_mode=0600,dir_mode=0700 //{ADDRESS}/srv /srv\n" + nfs_mount("4.2", "/srv/domus"),
    "local": "",
}


def node_mounts(share: str, folder: Path, shared: Path) -> str:
    """A shell script for a node that has its address. Its paths on this machine mean there what they mean here."""
    srv, lib = shlex.quote(str(shared)), shlex.quote(str(folder / "lib"))
    mounts = f"{MOUNTS[share]}mount --rbind /srv {srv}\n" if MOUNTS[share] else f"mount --bind {srv} /srv\n"
    return f"{mounts}mount --bind /var/lib {lib}\n"


def export(options: str = OPTIONS) -> str:
    """A shell script for the NAS: from now on it exports its disk with these options; without any, not at all."""
    lines = f"{ROOT} *(ro,fsid=0,no_subtree_check)\n" + (f"{ROOT}/srv *({options},no_subtree_check)\n" if options else "")
    return f"printf %s {shlex.quote(lines)} >/etc/exports; exportfs -ra; exportfs -f\n"


def servers(folder: Path, share: str) -> str:
    """A shell script that starts them, with their default lease of 90 s. What they keep across a reboot is not on the exported disk."""
    samba = f"mkdir -p /var/lib/samba/private /var/log/samba /run/samba; printf %s {shlex.quote(SMB_CONF)} >/etc/samba/smb.conf; smbd\n"
    return f"""set -e
ip addr add {ADDRESS}/24 dev uplink
ip link set uplink up
for name in lib log cache; do mkdir -p {shlex.quote(str(folder))}/$name; mount --bind {shlex.quote(str(folder))}/$name /var/$name; done
mkdir -p {ROOT} /run/rpcbind /run/rpc_pipefs /var/lib/nfs/sm /var/lib/nfs/sm.bak /var/lib/nfs/nfsdcld
touch /var/lib/nfs/etab /var/lib/nfs/rmtab
mount -t tmpfs -o mode=755 lab {ROOT}
mkdir {ROOT}/srv
mount --bind /srv {ROOT}/srv
modprobe nfsd
mount -t nfsd lab /proc/fs/nfsd
mount -t rpc_pipefs lab /run/rpc_pipefs
{export()}
rpcbind
nfsdcld
rpc.mountd
rpc.nfsd 8
rpc.statd
{samba if share == "smb" else ""}"""
