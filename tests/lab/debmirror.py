# SPDX-License-Identifier: Apache-2.0
"""A small, unsigned mirror of this host's release of Debian: the installer, its udebs, and a system with ssh.

apt fetches and verifies the packages, once for each version of the installer and of this file.
"""

from __future__ import annotations

import email.utils
import gzip
import hashlib
import platform
import re
import shutil
import tempfile
from pathlib import Path

from debroot import cached, run

KERNEL = "linux-image-cloud-amd64"      # a quarter of the usual kernel's size
# The installer's task "standard" takes what the mirror has of that priority, so leaving those out saves time.
SYSTEM = ["?priority(required)", "?priority(important)", "?essential", "usr-is-merged", KERNEL, "initramfs-tools", "busybox", "zstd", "locales",
          "console-setup", "pciutils", "sudo", "dbus", "task-ssh-server", "task-english", "qemu-guest-agent"]
LOADERS = (["grub-pc"], ["grub-efi-amd64", "grub-efi-amd64-signed", "shim-signed", "efibootmgr"])     # they conflict


def suite() -> str:
    return platform.freedesktop_os_release()["VERSION_CODENAME"]


def field(record: str, name: str) -> str:
    """Empty if the package's record lacks it."""
    return "".join(re.findall(rf"^{name}: (.*)", record, re.M))


class Apt:
    """apt for one component of the host's source of Debian, with its own state and nothing installed. @other: a suite that is not the host's."""

    def __init__(self, state: Path, component: str, other: str = "") -> None:
        source = run("apt-get", "indextargets", "--format", "$(REPO_URI)", "Origin: Debian", f"Codename: {suite()}").split()[0]
        (state / "lists/partial").mkdir(parents=True)
        (state / "sources.list").write_text(f"deb [arch=amd64 target=Packages] {source} {other or suite()} {component}\n")
        self.component = component
        self.options = [f"-o{option}" for option in (
            f"Dir::State={state}", f"Dir::Cache={state}", "Dir::State::status=/dev/null", f"Dir::Etc::SourceList={state}/sources.list",
            "Dir::Etc::SourceParts=-", "APT::Install-Recommends=false", "Acquire::Retries=3")]
        run("apt-get", *self.options, "update", "--error-on=any")
        self.records = {field(record, "Package"): record for record in run("apt-cache", *self.options, "dumpavail").strip().split("\n\n")}

    def with_dependencies(self, names: list[str]) -> set[str]:
        return set(re.findall(r"^Inst (\S+)", run("apt-get", *self.options, "install", "--simulate", *names), re.M))

    def publish(self, names: set[str], mirror: Path) -> None:
        """Puts the packages into the mirror with Debian's own records, whose priorities steer the installer."""
        run("apt-get", *self.options, "download", *names, cwd=mirror)
        for name in names:
            place = mirror / field(self.records[name], "Filename")
            place.parent.mkdir(parents=True, exist_ok=True)
            next(mirror.glob(f"{name}_*")).rename(place)
        index = mirror / "dists" / suite() / self.component / "binary-amd64/Packages"
        index.parent.mkdir(parents=True)
        index.write_text("".join(f"{self.records[name]}\n\n" for name in sorted(names)))
        index.with_suffix(".gz").write_bytes(gzip.compress(index.read_bytes()))


def write_release(tree: Path) -> None:
    sums = "".join(f" {hashlib.sha256(index.read_bytes()).hexdigest()} {index.stat().st_size} {index.relative_to(tree)}\n"
                   for index in sorted(tree.rglob("Packages*")))
    (tree / "Release").write_text(f"Origin: Debian\nSuite: stable\nCodename: {tree.name}\nDate: {email.utils.formatdate(usegmt=True)}\n"
                                  f"Architectures: amd64\nComponents: main\nSHA256:\n{sums}")
    tree.with_name("stable").symlink_to(tree.name)


def fill(mirror: Path, netboot: Path) -> None:
    kernel = re.search(rb"(\d[\w.+-]+-amd64) \(", (netboot / "debian-installer/amd64/linux").read_bytes())[1].decode()
    with tempfile.TemporaryDirectory() as state:
        debs, udebs = Apt(Path(state, "debs"), "main"), Apt(Path(state, "udebs"), "main/debian-installer")
        assert f"ext4-modules-{kernel}-di" in udebs.records, f"Debian no longer has modules for {netboot}; upgrade its package"
        debs.publish({name for loader in LOADERS for name in debs.with_dependencies(SYSTEM + loader)}, mirror)
        udebs.publish({name for name, record in udebs.records.items() if field(record, "Kernel-Version") in ("", kernel)}, mirror)
    tree = mirror / "dists" / suite()
    shutil.copytree(netboot, tree / "main/installer-amd64/current/images/netboot", symlinks=True)
    write_release(tree)


def get(build: Path) -> Path:
    """The directory that holds dists and pool."""
    netboot = max(Path("/usr/lib/debian-installer/images").glob("*/amd64/text"))
    recipe = Path(__file__).read_text(), (netboot / "version.info").read_text()
    return cached(build / "cache/mirror", recipe, lambda mirror: fill(mirror, netboot))
