# SPDX-License-Identifier: Apache-2.0
"""What the tests and the benchmark of `guest install` share: an ISO, DHCP without a route, ssh, consoles."""

from __future__ import annotations

import select
import shutil
import socket
import subprocess
import sys
from pathlib import Path

from labkit import GUEST_CMDLINE, Lab, Node, domus, guest_address, guest_cmdline, wait_for
from labtext import NETWORK

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "guest"))

import cloud_image  # noqa: E402, F401
import kernel  # noqa: E402

NOTES_AT = 48 << 20     # as in tests/guest/installer.c
BOOT_S = 600            # for a whole Debian, on an emulated processor of a busy host
PATIENT = {"token": 10000}      # a lab that loses no node while such a guest loads the host


def boot_image(build: Path, out: Path, label: str, initrd: bytes, arguments: str, waits: bool = False) -> Path:
    """An image that boots the test kernel, as a CD or a disk, under BIOS or UEFI. It has the layout of Debian's ISOs."""
    tree = out.with_suffix(".tree")
    (tree / "boot/grub").mkdir(parents=True)
    (tree / "install.amd").mkdir()
    shutil.copy(next(build.glob("cache/guest/root/boot/vmlinuz-*")), tree / "install.amd/vmlinuz")
    (tree / "install.amd/initrd.gz").write_bytes(initrd)
    script = f"linux /install.amd/vmlinuz {arguments}\ninitrd /install.amd/initrd.gz\nboot\n"
    (tree / "boot/grub/grub.cfg").write_text(f"menuentry 'Press a key' --hotkey=x {{\n{script}}}\n" if waits else script)
    subprocess.run(["grub-mkrescue", "--fonts=", "--locales=", "--themes=", "--install-modules=linux normal", "-o", out, tree, "-V", label],
                   check=True, capture_output=True)
    return out


def make_iso(build: Path, folder: Path) -> Path:
    """An ISO whose installer puts the lab's web guest number 1 on the disk. By itself it waits for a person's word."""
    system = boot_image(build, folder / "system.img", "SYSTEM", (build / "guest/initrd.img").read_bytes(), guest_cmdline("new", 1))
    kernel.initrd(build / "cache/guest", build / "guest/installer", folder / "initrd")
    initrd = (folder / "initrd").read_bytes() + kernel.cpio_entry(1, "system.img", 0o100644, system.read_bytes())
    return boot_image(build, folder / "My System (1).iso", "Debian 99.1.0 amd64 n", initrd, f"{GUEST_CMDLINE} lab=wait")


def make_drivers(folder: Path) -> Path:
    """An ISO with the one file of virtio-win that Domus looks for."""
    subprocess.run(["xorriso", "-as", "mkisofs", "-quiet", "-r", "-o", folder / "virtio-win.iso", "-graft-points",
                    f"viostor/w11/amd64/viostor.inf={__file__}"], check=True, capture_output=True)
    return folder / "virtio-win.iso"


def notes(disk: Path) -> str:
    """What the tests' installer has written behind the system."""
    with open(disk, "rb") as file:
        file.seek(NOTES_AT)
        return file.read(65536).rstrip(b"\0").decode()


def console(node: Node, name: str) -> socket.socket:
    """A connection to the serial console of a guest on that node."""
    process = domus(node, "guest", "show", name)["domain"]
    connection = socket.socket(socket.AF_UNIX)
    connection.settimeout(BOOT_S)
    connection.connect(f"/proc/{process['pid']}/root{process['serial']}")
    return connection


def wait_for_menu(node: Node, name: str) -> None:
    """Waits until a UEFI guest shows the menu of boot_image(waits=True), and so has stopped reading its CD."""
    seen = bytearray()

    def is_shown() -> bool:
        line.sendall(b"\x01")       # Ctrl-A redraws the entry, which may have appeared before we connected
        while select.select([line], [], [], 0)[0] and (data := line.recv(4096)):
            seen.extend(data)
        return b"Press a key" in seen

    with console(node, name) as line:
        wait_for(is_shown, 120, "no boot menu", 0.5)


def serve_dhcp(lab: Lab) -> None:
    """Gives guests addresses, but no router and no name server. The server ends with the lab."""
    lab.switch.start("dhcp.log", "dnsmasq", "--no-daemon", "--conf-file=/dev/null", "--port=0", "--interface=br0", "--no-ping",
                     f"--dhcp-range={guest_address(10)},{NETWORK}.200", "--dhcp-option=3", "--dhcp-option=6",
                     f"--dhcp-leasefile={lab.folder}/leases")
    wait_for((lab.folder / "leases").exists, 10, "no DHCP server")


def make_key(folder: Path) -> Path:
    """A new private key; the public one has .pub behind its name."""
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", folder / "key"], check=True)
    return folder / "key"


def ssh(lab: Lab, key: Path, mac: str, command: str, address: str = "") -> str:
    """Logs in to the guest with that card as soon as it lets us, and gives what the command prints."""
    def leased() -> str | None:
        return next((line.split()[2] for line in (lab.folder / "leases").read_text().splitlines() if mac in line), None)

    def attempt() -> str | None:
        done = lab.switch.exec("ssh", "-F", "/dev/null", "-i", str(key), "-oBatchMode=yes", "-oIdentitiesOnly=yes", "-oIdentityAgent=none",
                               "-oStrictHostKeyChecking=no", "-oUserKnownHostsFile=/dev/null", "-oConnectTimeout=20",
                               f"domus@{address}", command, check=False, timeout=BOOT_S)
        return None if done.returncode == 255 else done.stdout or done.stderr

    address = address or wait_for(leased, BOOT_S, f"{mac} has asked for no address", 0.2)
    return wait_for(attempt, BOOT_S, f"no login at {address}", 0.5)
