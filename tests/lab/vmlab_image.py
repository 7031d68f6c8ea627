#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The disk image of node machines: Debian with device-mapper and LVM, made once for each content of its recipe.

    vmlab_image.py CACHE    makes it there if it is missing, and prints its folder

Everything that goes into an image is named in this file or in those of RECIPE; their sum is the folder's name. Nothing is mounted, no device is
needed: the host may be a container.
"""

from __future__ import annotations

import fcntl
import hashlib
import json
import os
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Callable

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "guest"))

import kernel  # noqa: E402

RECIPE = (HERE / "vmlab_image.py", HERE / "vmlab_boot.c", HERE / "vmlab_init.sh", HERE.parent / "guest/kernel.py")
SUITE = "bookworm"
KERNEL = "linux-image-amd64"        # the cloud kernel has neither the watchdogs nor all of device-mapper
PACKAGES = ("udev", "kmod", "iproute2", "procps", "lvm2", "dmsetup", "qemu-guest-agent", "iputils-ping",
            "corosync", "libcrmservice28", "libsqlite3-0", "libjansson4", "libssl3",
            # what some tests need beyond that: guests, images, reservations, paths, lvm's own locks, a cluster file system
            "qemu-system-x86", "qemu-utils", "bubblewrap", "curl", "sg3-utils", "multipath-tools", "lvm2-lockd", "dlm-controld", "sanlock",
            "gfs2-utils", "drbd-utils", "swtpm")
ROOT_MODULES = ("virtio_pci", "virtio_blk", "ext4", "crc32c_generic")
MODULES = (*ROOT_MODULES, "virtio_scsi", "sd_mod", "virtio_net", "virtio_console", "dm_mod", "dm_thin_pool", "dm_snapshot", "dm_mirror",
           "dm_flakey", "dm_delay", "dm_multipath", "dm_service_time", "dm_log_writes", "softdog", "i6300esb", "dlm", "gfs2", "configfs", "kvm_amd", "kvm_intel",
           "tun", "bridge", "overlay", "loop", "drbd", "tcp_diag", "veth", "sch_ingress", "cls_bpf", "vhost_net", "vfio_pci", "vfio_iommu_type1")
DISK_SIZE = "2G"
# Image builds need no protection against a loss of power, and nobody reads manuals in there.
DPKG_OPTIONS = ("force-unsafe-io", "path-exclude=/usr/share/doc/*", "path-exclude=/usr/share/man/*", "path-exclude=/usr/share/locale/*")
# An agent that is killed must not leave its guests' volumes to LVM's own activation, and nodes must not do it at their start.
LVM_LOCAL = "devices {\n\tuse_devicesfile=0\n}\nactivation {\n\tauto_activation_volume_list=[]\n}\n"


def say(text: str) -> None:
    """One line of progress."""
    print(f"  VMLAB {text}", file=sys.stderr, flush=True)


def recipe_sum(recipe: tuple[Path, ...]) -> str:
    """What names an image: the content of all files that it is made by."""
    digest = hashlib.sha256()
    for path in recipe:
        digest.update(path.read_bytes() + b"\0")
    return digest.hexdigest()[:16]


def run(*command: object) -> None:
    """Runs a step; its output is shown only if it fails."""
    done = subprocess.run([str(word) for word in command], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    if done.returncode:
        sys.exit(f"{done.stdout[-4000:]}\nvmlab_image: {command[0]} failed with status {done.returncode}")


def make_debian(root: Path, packages: tuple[str, ...], suite: str) -> None:
    """The packages, unpacked and configured; no daemon may start meanwhile."""
    policy = 'printf "#!/bin/sh\\nexit 101\\n" >"$1/usr/sbin/policy-rc.d" && chmod 755 "$1/usr/sbin/policy-rc.d"'
    run("mmdebstrap", "--quiet", "--mode=root", "--variant=minbase", f"--include={','.join(packages)}", '--aptopt=APT::Install-Recommends "false"',
        *(f"--dpkgopt={option}" for option in DPKG_OPTIONS), f'--setup-hook=mkdir -p "$1/usr/sbin" && {policy}', suite, root)


def add_modules(fetched: Path, root: Path, modules: tuple[str, ...]) -> None:
    """The modules that are wanted, and what they need, without signatures: checking those costs an emulated processor time."""
    (version,) = (path.name for path in (fetched / "root/lib/modules").iterdir())
    target = root / "lib/modules" / version
    target.mkdir(parents=True)
    for name, data in kernel.find_modules(fetched, modules).items():
        (target / name).write_bytes(data)
    for name in ("modules.builtin", "modules.order"):
        shutil.copy(fetched / "root/lib/modules" / version / name, target)
    run("chroot", root, "depmod", version)      # the host may have none


def add_own(root: Path) -> None:
    """Our init and settings."""
    shutil.copy(HERE / "vmlab_init.sh", root / "sbin/vmlab-init")
    (root / "sbin/vmlab-init").chmod(0o755)
    (root / "etc/lvm/lvmlocal.conf").write_text(LVM_LOCAL)
    shutil.rmtree(root / "var/cache/apt", ignore_errors=True)
    shutil.rmtree(root / "var/lib/apt/lists", ignore_errors=True)


def make(work: Path, out: Path, packages: tuple[str, ...] = PACKAGES, modules: tuple[str, ...] = MODULES, suite: str = SUITE) -> None:
    """Makes the kernel, the initramfs and the root disk in @out."""
    root, fetched = work / "debian", work / "kernel"
    say("Debian: packages")
    make_debian(root, packages, suite)
    say("its kernel")
    kernel.fetch(fetched, KERNEL)
    kernel.vmlinux(fetched, out / "vmlinux")
    add_modules(fetched, root, modules)
    run("cc", "-std=gnu23", "-fzero-init-padding-bits=all", "-D_GNU_SOURCE", "-Wall", "-Wextra", "-Werror", "-O2", "-static", "-s", "-o", work / "boot", HERE / "vmlab_boot.c")
    kernel.initrd(fetched, work / "boot", out / "initrd.img", ROOT_MODULES)
    add_own(root)
    say("its disk")
    # With a journal: tests cut the power, and no fsck runs at the next start.
    run("mke2fs", "-q", "-t", "ext4", "-O", "has_journal,^metadata_csum", "-E", "lazy_itable_init=1", "-d", root, out / "root.ext4", DISK_SIZE)


def get(cache: Path, maker: Callable[[Path, Path], None] = make, recipe: tuple[Path, ...] = RECIPE) -> Path:
    """The image's folder. A killed run leaves nothing that counts; two runs at a time make one image."""
    place = cache / recipe_sum(recipe)
    cache.mkdir(parents=True, exist_ok=True)
    with open(cache / "lock", "w", encoding="utf-8") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if place.is_dir():
            return place
        for old in cache.iterdir():
            if old.is_dir():
                shutil.rmtree(old)
        started = time.monotonic()
        with tempfile.TemporaryDirectory(prefix="new-", dir=cache) as work:
            draft = Path(work) / "image"
            draft.mkdir()
            maker(Path(work), draft)
            (draft / "made.json").write_text(json.dumps({"seconds": round(time.monotonic() - started, 1)}) + "\n")
            os.rename(draft, place)
    return place


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    print(get(Path(sys.argv[1])))
