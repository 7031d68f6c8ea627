# SPDX-License-Identifier: Apache-2.0
"""Empty hosts, as `domus setup` finds them: Debian's sample corosync.conf, no bridge, and the real ifupdown.

Each has an /etc of its own. In place of systemd, labunits.py starts the lab's daemons.
"""

from __future__ import annotations

import shlex
import shutil
import subprocess
import tempfile
from pathlib import Path

import labtext

SAMPLE = "".join((labtext.section("totem", "version: 2", "cluster_name: debian", "crypto_cipher: none", "crypto_hash: none"),
                  labtext.section("quorum", "provider: corosync_votequorum"),
                  labtext.section("nodelist", labtext.section("node", "name: node1", "nodeid: 1", "ring0_addr: 127.0.0.1"))))


def network_tools(build: Path) -> Path:
    """ifupdown and bridge-utils, unpacked: installed, they would manage this machine's own network."""
    tools = build / "cache/ifupdown"
    if tools.exists():
        return tools
    tools.parent.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(dir=tools.parent) as name:
        root = Path(name) / "root"
        download = "apt-get -qq -o APT::Sandbox::User=root download ifupdown bridge-utils"
        subprocess.run(f"{download} || {{ apt-get -qq update && {download}; }}", shell=True, cwd=name, check=True)
        for package in Path(name).glob("*.deb"):
            subprocess.run(["dpkg-deb", "-x", package, root], check=True)
        for unmerged in {root / "sbin", root / "lib"} & set(root.iterdir()):
            shutil.copytree(unmerged, root / "usr" / unmerged.name, symlinks=True, dirs_exist_ok=True)
        root.rename(tools)
    return tools


def prepare(folder: Path, lab: str, number: int, build: Path) -> None:
    """What the host's disk holds after its installation."""
    root = folder / "root"
    for name in ("etc", "usr/sbin", "usr/bin", "work", "backups", "enabled"):
        (root / name).mkdir(parents=True)
    shutil.copytree(network_tools(build) / "etc/network", root / "network", symlinks=True)
    (root / "network/interfaces").write_text(f"""source /etc/network/interfaces.d/*

# The primary network interface
auto uplink
iface uplink inet static
\taddress {labtext.address(number)}/24
\tgateway {labtext.SWITCH_ADDRESS}
""")
    (root / "etc/fstab").write_text("")
    (folder / "etc/corosync.conf").write_text(SAMPLE)
    units = shlex.join(("/usr/bin/python3", "-B", str(Path(__file__).resolve().with_name("labunits.py")), lab, folder.name))
    # The kernel's modules are the machine's, not a node's.
    for name, line in (("bin/systemctl", f'exec {units} "$@"'), ("sbin/modprobe", "echo 'a lab loads no modules' >&2; exit 1")):
        (root / "usr" / name).write_text(f"#!/bin/sh\n{line}\n")
        (root / "usr" / name).chmod(0o755)


def mounts(folder: Path, build: Path) -> str:
    """A shell script that comes before the node's other mounts."""
    root, tools = shlex.quote(str(folder / "root")), shlex.quote(str(network_tools(build)))
    return f"""set -e
mount -n -t overlay lab -o lowerdir={tools}/etc:/etc,upperdir={root}/etc,workdir={root}/work /etc
mount -n -t overlay lab -o lowerdir={root}/usr:{tools}/usr:/usr /usr
mount -n --bind {root}/network /etc/network
mount -n --bind {root}/backups /var/backups
"""


NETWORK = "ip link delete br0 && ip link set uplink down && ifup --all\n"
