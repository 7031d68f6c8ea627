# SPDX-License-Identifier: Apache-2.0
"""A guest with a shell on its serial console: a test asks the guest itself what its machine has."""

from __future__ import annotations

import json
import lzma
import re
import uuid
from pathlib import Path

from clusterkit import Cluster
from guest import kernel
from labkit import LabError, domus, guest_spec, wait_for
from labproc import patient

MODULES = kernel.MODULES + ("virtio_balloon", "virtio_console", "virtio_scsi", "ata_piix", "sd_mod", "sr_mod", "efivarfs")
INIT = b"""#!/bin/busybox sh
/bin/busybox --install -s /bin
mount -t devtmpfs none /dev; mount -t proc none /proc; mount -t sysfs none /sys
dmesg -n 1
for module in $(cat /order); do insmod /$module; done 2>/dev/null
mount -t efivarfs none /sys/firmware/efi/efivars 2>/dev/null
for button in /dev/input/event*; do (head -c 24 $button >/dev/null && poweroff -f) & done
ip addr add $(sed 's/.*domus.ip=//; s/ .*//' /proc/cmdline) dev eth0; ip link set eth0 up
stty -echo
while :; do read -r line; sh -c "$line"; done
"""


def initrd(build: Path, out: Path, signed: bool) -> Path:
    """Packs busybox and the drivers; under Secure Boot these need their signatures."""
    modules = kernel.find_modules(build / "cache/guest", MODULES)
    for name in modules if signed else ():
        path = next((build / "cache/guest/root").glob(f"**/{name}*"))
        modules[name] = lzma.decompress(path.read_bytes()) if path.suffix == ".xz" else path.read_bytes()
    files = [(name, 0o040755) for name in ("bin", "dev", "proc", "sys")]
    files += [("dev/console", 0o020600, b"", (5, 1)), ("init", 0o100755, INIT), ("order", 0o100644, " ".join(modules).encode()),
              ("bin/busybox", 0o100755, Path("/bin/busybox").read_bytes())]
    files += [(name, 0o100644, data) for name, data in modules.items()] + [("TRAILER!!!", 0)]
    kernel.replace(out, b"".join(kernel.cpio_entry(number, *file) for number, file in enumerate(files, 1)))
    return out


class Shell:
    """One such guest of a cluster."""

    def __init__(self, cluster: Cluster, name: str) -> None:
        self.cluster = cluster
        self.name = name

    def create(self, cmdline: str = "", **wishes: object) -> "Shell":
        """Defines it with a volume of its name, unless that is there, and starts it on n1."""
        lab = self.cluster.lab
        self.cluster.numbers[self.name] = len(self.cluster.numbers) + 1
        spec = guest_spec(lab, self.name, self.cluster.numbers[self.name], initrd=str(initrd(lab.build, lab.folder / f"{self.name}.img", "secure_boot" in wishes)), **wishes)
        spec["cmdline"] += f" {cmdline}"
        if spec.get("firmware") == "uefi":
            spec["kernel"] = str(next((lab.build / "cache/guest/root/boot").glob("vmlinuz-*")))
        if self.name not in [volume["name"] for volume in self.cluster.ask("volume", "list")]:
            self.cluster.ask("volume", "create", self.name, "1M")
        self.cluster.ask("guest", "create", "-", "--on", "n1", stdin=json.dumps(spec))
        self.boot()
        return self

    def __call__(self, script: str, deadline_s: float = 60) -> str:
        """What a line of shell prints in the guest."""
        node = self.cluster.node(self.cluster.guest(self.name)["node"])
        domain = domus(node, "guest", "show", self.name)["domain"]
        mark, said = uuid.uuid4().hex[:8], ""
        with node.connect(domain["serial"], patient(deadline_s)) as console:
            console.sendall(f"\necho {mark}$((1+1)); ({script}) </dev/null 2>&1; echo {mark}$((1+2))\n".encode())
            while not (found := re.search(f"{mark}2(.*){mark}3", said, re.S)):
                if not (more := console.recv(65536)):
                    raise LabError(f"{self.name}: its console ended after {said!r}")
                said += more.decode(errors="replace")
        return found.group(1).replace("\r", "").strip()

    def boot(self) -> str:
        """The id of this boot, as soon as the shell answers."""
        def ask() -> str | None:
            try:
                return self("cat /proc/sys/kernel/random/boot_id", 1)
            except TimeoutError:
                return None
        return wait_for(ask, 120, f"{self.name} has no shell")

    def until(self, script: str, wanted: str) -> None:
        """Waits until a line of shell prints this."""
        try:
            wait_for(lambda: self(script) == wanted, 30, script, 0.1)
        except LabError:
            assert (said := self(script)) == wanted, said

    def do(self, verb: str, *words: str) -> dict:
        """`domus guest VERB` of this guest; the verb may have two words."""
        return self.cluster.ask("guest", *verb.split(), self.name, *words, timeout=120)

    def survive(self) -> None:
        """A migration and a restart of the new node's agent: the guest goes on."""
        boot = self.boot()
        node = self.cluster.others(self.cluster.guest(self.name)["node"])[0]
        self.do("migrate", node.name)
        node.agent("restart")
        self.cluster.settle()
        assert (self.cluster.guest(self.name)["node"], self.boot()) == (node.name, boot)
