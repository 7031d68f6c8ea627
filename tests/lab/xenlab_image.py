#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The image of emulated Xen hosts: a node machine's Debian as dom0, and the hypervisor.

    xenlab_image.py CACHE    makes it there if it is missing, and prints its directory
"""

from __future__ import annotations

import gzip
import sys
from pathlib import Path

import vmlab_image

XEN = {"bookworm": "4.17", "trixie": "4.20"}
PACKAGES = ("udev", "kmod", "iproute2", "procps", "lvm2", "dmsetup", "qemu-guest-agent", "corosync", "libsqlite3-0",
            "libjansson4", "qemu-utils", "bubblewrap", "socat", "xenstore-utils", "qemu-system-xen", "seabios",
            "grub-xen-host", "drbd-utils", "openssh-client", "openssh-server")
LIBRARIES = {"bookworm": ("libcrmservice28", "libssl3")}
MODULES = (*vmlab_image.ROOT_MODULES, "virtio_scsi", "sd_mod", "virtio_net", "virtio_console", "dm_mod", "dm_delay",
           "dm_snapshot", "i6300esb", "tun", "bridge", "loop", "tcp_diag", "xen_evtchn", "xen_gntdev", "xen_gntalloc",
           "xen_privcmd", "xen_blkback", "xen_netback", "xenfs", "drbd")


def get(cache: Path, suite: str = "bookworm", libraries: tuple[str, ...] = ()) -> Path:
    """The image's directory. @libraries: what programs need that were built for another suite than ours."""
    def make(work: Path, out: Path) -> None:
        xen = (f"xen-utils-{XEN[suite]}", f"xen-hypervisor-{XEN[suite]}-amd64")
        vmlab_image.make(work, out, (*PACKAGES, *xen, *LIBRARIES.get(suite, libraries)), MODULES, suite)
        (out / "xen").write_bytes(gzip.decompress(next((work / "debian/boot").glob("xen-*-amd64.gz")).read_bytes()))

    return vmlab_image.get(cache, make, (*vmlab_image.RECIPE, Path(__file__)))


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    print(get(Path(sys.argv[1])))
