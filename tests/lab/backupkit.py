# SPDX-License-Identifier: Apache-2.0
"""A guest with a shell, its place for backups, and ways to catch a backup in the middle."""

from __future__ import annotations

import os
import signal
import subprocess

from clusterkit import Cluster, cmdline
from labkit import wait_for
from labproc import name_of, send_signal
from shellkit import Shell

# A guest's agent that notes each order in /said, and freezes only once there is no file /slow.
AGENT = ("exec <>$(ls /dev/vport*) >&0; while :; do read -r l || usleep 20000; case $l in "
         """*sync*) echo "{\\"return\\":$(echo $l | tr -dc 0-9)}";; """
         """*-freeze*) echo freeze >>/said; while [ -e /slow ]; do usleep 20000; done; echo '{"return":1}';; """
         """*thaw*) echo thaw >>/said; echo '{"return":1}';; esac; done""")


class Kept(Shell):
    """One guest that is backed up."""

    def __init__(self, cluster: Cluster, name: str, mib: int = 8, **wishes: object) -> None:
        super().__init__(cluster, name)
        self.place = cluster.lab.folder / f"srv/place-{name}"
        self.place.mkdir()
        cluster.ask("volume", "create", name, f"{mib}M")
        with cluster.disk(name).open("r+b") as disk:
            for _ in range(mib):
                disk.write(os.urandom(1 << 20))
            os.fsync(disk.fileno())
        self.create(**wishes)
        if wishes.get("guest_agent"):
            self.start_agent()

    def start_agent(self) -> None:
        self(f"({AGENT}) 2>/dev/null & true")
        self.cluster.wait_guest(self.name, ready=True)

    def backup(self, verb: str, *words: str) -> dict | list:
        """`domus backup VERB` of this guest in its place."""
        where = {"create": "--to", "schedule": "--to", "cancel": ""}.get(verb, "--in")
        return self.cluster.ask("backup", verb, self.name, *words, *([where, str(self.place)] if where else []), timeout=120)

    def write(self, cluster: int, device: str = "vda", source: str = "urandom") -> None:
        """Overwrites 64 KiB."""
        assert "1+0 records out" in self(f"dd if=/dev/{source} of=/dev/{device} bs=64k count=1 seek={cluster} conv=fsync")

    def outcome(self) -> dict:
        """Waits until no backup is wanted."""
        return wait_for(lambda: not (state := self.do("show")["backups"])["wanted"] and state, 90, "the backup goes on")

    def stored(self, disk: str = "disk0") -> bytes:
        """What qemu-img alone makes of the newest backup."""
        raw = self.place / "raw"
        subprocess.run(["qemu-img", "convert", "-O", "raw", self.place / self.name / self.backup("verify")["id"] / f"{disk}.qcow2", raw], check=True)
        return raw.read_bytes()

    def compare(self) -> list[bool]:
        """The newest backup must equal the volumes. Tells for each disk whether it holds only changes."""
        disks = self.backup("show")["disks"]
        for disk in disks:
            assert same(self.stored(disk["name"]), self.cluster.disk(disk["volume"]).read_bytes()), disk
        assert not list(self.place.glob("*/*.partial"))
        return [disk["changes"] for disk in disks]

    def again(self, *words: str) -> list[bool]:
        """Makes a backup, and compares it."""
        self.backup("create", *words)
        return self.compare()

    def helpers(self, program: str) -> list[int]:
        """The processes of a program on the guest's node."""
        return sorted(pid for pid in self.cluster.node(self.do("show")["node"]).processes() if program in cmdline(pid))

    def keepers(self, name: str) -> list[int]:
        """Those processes of domus-keep that have this name."""
        return [pid for pid in self.helpers("domus-keep") if name_of(pid) == name]

    def freezing(self, *words: str) -> None:
        """Begins a backup, which then waits for the guest's agent."""
        self("touch /slow; : >/said")
        self.backup("create", "--no-wait", *words)
        self.until("cat /said", "freeze")

    def hanging(self, *words: str) -> int:
        """Begins a backup whose place takes nothing after the backup's moment. Returns the stopped writer."""
        self.freezing(*words)
        writer = self.keepers("backup-writer")[0]
        send_signal(writer, signal.SIGSTOP)
        self.until("rm -f /slow; cat /said", "freeze\nthaw")
        return writer


def same(one: bytes, other: bytes) -> bool:
    """Compares where pytest would print the difference of two disks."""
    return one == other
