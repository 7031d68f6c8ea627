# SPDX-License-Identifier: Apache-2.0
"""The disk of an empty Debian host: systemd, AppArmor, both network tools, and what Domus's packages depend on, but not Domus."""

from __future__ import annotations

import shutil
from pathlib import Path

import debroot
from debroot import inside, run
from vmlab_image import HERE, KERNEL, ROOT_MODULES, kernel

PACKAGES = ("systemd-sysv", "udev", "dbus", "apparmor", "ifupdown", "ifenslave", "nfs-kernel-server", "qemu-guest-agent", "iputils-ping")
DHCP_CLIENTS = {"bookworm": "isc-dhcp-client", "trixie": "dhcpcd-base"}     # as Debian's installer chooses
MODULES = (*ROOT_MODULES, "virtio_net", "virtio_console", "autofs4", "i6300esb", "kvm_amd", "tun", "vhost_net", "bridge", "bonding", "8021q",
           "nfsv4", "nfsd", "tcp_diag", "unix_diag")
# An emulated processor needs seconds for each unit, and for each profile of AppArmor.
TRIM = f"""
systemctl mask getty.target serial-getty@ttyS0.service timers.target e2scrub_reap.service rpcbind.service rpcbind.socket nfs-blkmap.service
systemctl disable nfs-server.service
find /etc/apparmor.d -maxdepth 1 -type f -delete
rm -rf /{debroot.NO_DAEMONS} /etc/apt/sources.list /etc/apt/sources.list.d/* /var/lib/apt/lists/* /var/cache/apt/*
: >/etc/resolv.conf
"""
# The second disk says what kind of host this one is, so that a change to that needs no new image.
INIT = "#!/bin/sh\nmount -t proc proc /proc\nmount -o ro ${files:-/dev/vdb} /opt\n. /opt/boot\nexec /lib/systemd/systemd\n"
DISK_SIZE = "8G"
INSTALLED = ("Package: domus\n", "Package: domus-agent\n", "Package: domus-web\n")


def add_kernel(root: Path, fetched: Path, out: Path) -> None:
    """That of the root's own release. It is only unpacked, since an installation would make an initramfs for all hardware."""
    fetched.mkdir()
    inside(root, f"apt-get -o APT::Sandbox::User=root download $(apt-cache depends {KERNEL} | sed -n 's/.*Depends: \\(linux-image-\\)/\\1/p')\n"
           "dpkg-deb -x *.deb root", fetched, online=True)
    (source,) = fetched.glob("root/**/lib/modules/*")
    target = root / "lib/modules" / source.name
    target.mkdir(parents=True)
    for name, data in kernel.find_modules(fetched, MODULES).items():
        (target / name).write_bytes(data)
    for path in source.glob("modules.*"):
        shutil.copy(path, target)
    inside(root, f"depmod {source.name}", fetched)
    kernel.vmlinux(fetched, out / "vmlinux")
    run("cc", "-std=gnu23", "-fzero-init-padding-bits=all", "-D_GNU_SOURCE", "-O2", "-static", "-s", "-o", fetched / "boot", HERE / "vmlab_boot.c")
    kernel.initrd(fetched, fetched / "boot", out / "initrd.img", ROOT_MODULES)


def get(build: Path, suite: str, repositories: list[Path]) -> Path:
    """The image's folder, as VmLab wants it. The packages of these repositories can be installed there without a mirror."""
    stanzas = [stanza for place in repositories for stanza in (place / "Packages").read_text().split("\n\n")]
    needed = debroot.named("Depends", "\n".join(stanza for stanza in stanzas if stanza.startswith(INSTALLED)))
    packages = sorted({*PACKAGES, DHCP_CLIENTS[suite], *needed})

    def make(out: Path) -> None:
        root, fetched = out / "root", out / "kernel"
        debroot.bootstrap(root, suite, packages)
        add_kernel(root, fetched, out)
        inside(root, TRIM, fetched)
        (root / "sbin/vmlab-init").write_text(INIT)
        (root / "sbin/vmlab-init").chmod(0o755)
        run("mke2fs", "-q", "-t", "ext4", "-O", "^metadata_csum", "-d", root, out / "root.ext4", DISK_SIZE)
        shutil.rmtree(root)
        shutil.rmtree(fetched)

    return debroot.cached(build / "cache/hosts", (suite, packages, MODULES, TRIM, INIT, DISK_SIZE, (HERE / "vmlab_boot.c").read_text()), make)
