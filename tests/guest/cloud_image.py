# SPDX-License-Identifier: Apache-2.0
"""A cloud image for tests: Debian with its cloud kernel, cloud-init and an ssh server.

Debian's archive has no cloud image, so mmdebstrap makes one, once for each content of this file.
Its cloud-init knows the NoCloud source alone, and so asks no metadata address.
One variant lacks qemu-guest-agent, as the distributions' images do, and comes with a package mirror that has it.
"""

from __future__ import annotations

import hashlib
import re
import struct
import subprocess
import tempfile
from pathlib import Path

PACKAGES = "linux-image-cloud-amd64,systemd-sysv,udev,cloud-init,openssh-server,sudo,ifupdown,isc-dhcp-client,netbase"
AGENT = "qemu-guest-agent"
UPDATED = "netbase"     # the mirror has a later version of it, which ends in UPDATE
UPDATE = "+lab1"
MIB = 1 << 20
ROOT_MIB = 1023
FILES = {
    "etc/cloud/cloud.cfg.d/99_lab.cfg": "datasource_list: [ NoCloud ]\n",
    "etc/fstab": "/dev/vda1 / ext4 defaults 0 0\n",
    "etc/hostname": "localhost\n",
    "etc/resolv.conf": "",
    "etc/machine-id": "",
    "boot/grub/grub.cfg": "linux /vmlinuz root=/dev/vda1 rw console=ttyS0 quiet mitigations=off no_timer_check\n"
                          "initrd /initrd.img\nboot\n",
}


def run(*command: object) -> None:
    """Runs a step, which has to succeed."""
    subprocess.run([str(word) for word in command], stdin=subprocess.DEVNULL, check=True)


def make_root(root: Path, *options: str, files: dict[str, str] = FILES) -> None:
    """Makes the system's files, without any identity. @options are mmdebstrap's."""
    run("mmdebstrap", "--quiet", "--mode=root", "--variant=minbase", f"--include={PACKAGES}", "--dpkgopt=force-unsafe-io", *options,
        *(f"--dpkgopt=path-exclude=/usr/share/{name}/*" for name in ("doc", "man", "locale")), "bookworm", root)
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).unlink(missing_ok=True)
        (root / name).write_text(text)
    for key in root.glob("etc/ssh/ssh_host_*"):
        key.unlink()


def make_root_and_mirror(root: Path, mirror: Path, url: str) -> None:
    """Makes a system without the guest agent, whose apt knows only @url, and the unsigned repository to serve there."""
    fetch = f"apt-get clean && apt-get -qqy install --download-only --reinstall {AGENT} {UPDATED} && cp /var/cache/apt/archives/*.deb /srv"
    make_root(root, f"--customize-hook=chroot \"$1\" sh -c '{fetch}'", files={**FILES, "etc/apt/sources.list": f"deb [trusted=yes] {url} ./\n"})
    mirror.mkdir()
    for package in sorted(root.glob("srv/*.deb")):
        package.rename(mirror / f"{package.name.partition('_')[0]}.deb")
    tree = root.with_name("update")
    run("dpkg-deb", "--raw-extract", mirror / f"{UPDATED}.deb", tree)
    control = tree / "DEBIAN/control"
    control.write_text(re.sub(r"(?m)^Version: .*", rf"\g<0>{UPDATE}", control.read_text()))
    run("dpkg-deb", "--build", tree, mirror / f"{UPDATED}.deb")
    (mirror / "Packages").write_text("".join(
        f"{subprocess.check_output(['dpkg-deb', '--field', package], text=True)}Filename: {package.name}\nSize: {package.stat().st_size}\n"
        f"SHA256: {hashlib.sha256(package.read_bytes()).hexdigest()}\n\n" for package in sorted(mirror.glob("*.deb"))))


def make_disk(root: Path, disk: Path) -> None:
    """Makes a disk with one partition, and GRUB before it. Nothing is mounted."""
    core = disk.with_name("core.img")
    run("grub-mkimage", "-O", "i386-pc", "-o", core, "-p", "(hd0,msdos1)/boot/grub", "biosdisk", "part_msdos", "ext2", "normal", "linux")
    code = Path("/usr/lib/grub/i386-pc/boot.img").read_bytes()[:440].ljust(446, b"\0")
    table = struct.pack("<B3xB3xII", 0x80, 0x83, MIB // 512, ROOT_MIB * MIB // 512).ljust(64, b"\0")
    with open(disk, "wb") as file:
        file.write(code + table + b"\x55\xaa" + core.read_bytes())
        file.truncate((ROOT_MIB + 1) * MIB)
    run("mke2fs", "-q", "-F", "-t", "ext4", "-E", f"offset={MIB},nodiscard", "-d", root, disk, f"{ROOT_MIB}M")


def get(build: Path, mirror_url: str = "") -> Path:
    """The image, compressed as the distributions' images are. With @mirror_url it lacks the agent, and the directory "mirror" is beside it."""
    place = build / "cache/cloud" / hashlib.sha256(Path(__file__).read_bytes() + mirror_url.encode()).hexdigest()[:16]
    image = place / "debian-12-cloud.qcow2"
    if not place.exists():
        place.parent.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=place.parent) as folder:
            work, out = Path(folder), Path(folder, "out")
            out.mkdir()
            if mirror_url:
                make_root_and_mirror(work / "root", out / "mirror", mirror_url)
            else:
                make_root(work / "root", f"--include={AGENT}")
            make_disk(work / "root", work / "disk")
            run("qemu-img", "convert", "-c", "-f", "raw", "-O", "qcow2", work / "disk", out / image.name)
            out.rename(place)
    return image
