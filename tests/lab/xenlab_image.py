#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The image of emulated Xen hosts: a node machine's Debian as dom0, the hypervisor, and a tiny guest.

    xenlab_image.py CACHE    makes it there if it is missing, and prints its directory
"""

from __future__ import annotations

import gzip
import subprocess
import sys
from pathlib import Path

import vmlab_image

PACKAGES = ("udev", "kmod", "iproute2", "procps", "lvm2", "dmsetup", "qemu-guest-agent", "corosync", "libcrmservice28",
            "libsqlite3-0", "libjansson4", "libssl3", "qemu-utils", "bubblewrap", "socat", "xen-utils-4.17",
            "xenstore-utils", "qemu-system-xen", "seabios", "grub-xen-host", "openssh-client", "openssh-server")
MODULES = (*vmlab_image.ROOT_MODULES, "virtio_scsi", "sd_mod", "virtio_net", "virtio_console", "dm_mod", "dm_delay",
           "i6300esb", "tun", "bridge", "loop", "tcp_diag", "xen_evtchn", "xen_gntdev", "xen_gntalloc", "xen_privcmd",
           "xen_blkback", "xen_netback", "xenfs")
HYPERVISOR = "xen-hypervisor-4.17-amd64"


def add_hypervisor(work: Path, out: Path) -> None:
    """QEMU loads it itself, so the package is only unpacked."""
    subprocess.run(["apt-get", "-qq", "-o", "APT::Sandbox::User=root", "download", HYPERVISOR], cwd=work, check=True)
    vmlab_image.run("dpkg-deb", "-x", next(work.glob(f"{HYPERVISOR}_*.deb")), work / "xen")
    (out / "xen").write_bytes(gzip.decompress(next((work / "xen/boot").glob("xen-*-amd64.gz")).read_bytes()))


def make(work: Path, out: Path) -> None:
    """A node machine's files, and the hypervisor."""
    vmlab_image.make(work, out, PACKAGES, MODULES)
    add_hypervisor(work, out)


def get(cache: Path) -> Path:
    """The image's directory."""
    return vmlab_image.get(cache, make, (*vmlab_image.RECIPE, Path(__file__)))


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    print(get(Path(sys.argv[1])))
