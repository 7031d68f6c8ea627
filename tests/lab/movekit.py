# SPDX-License-Identifier: Apache-2.0
"""A guest that writes while its disk moves. Only qemu-img reads what has come of that."""

from __future__ import annotations

import contextlib
import os
import re
import subprocess
import threading
import uuid
from pathlib import Path

from clusterkit import Cluster
from labkit import Qmp, domus, wait_for
from shellkit import Shell

SECTOR = 512
STRIDE = 997        # sectors from one write to the next: a prime, so none is written twice


def add_pool(cluster: Cluster, name: str) -> None:
    """A directory that all nodes share."""
    if not directory(cluster, name).exists():
        directory(cluster, name).mkdir()
        cluster.ask("pool", "create", name, f"/srv/{name}")
        wait_for(lambda: list(map(len, cluster.ask("pool", "show", name)["sites"])) == [len(cluster.lab.nodes)], 60, "not all nodes see the pool", 0.05)


def directory(cluster: Cluster, pool: str) -> Path:
    return cluster.lab.folder / "srv" / ("domus" if pool == "default" else pool)


def files(cluster: Cluster, name: str) -> list[Path]:
    """All files of the volumes of this name, hidden ones too."""
    return [file for pattern in (f"*/{name}.*", f"*/.{name}.*") for file in (cluster.lab.folder / "srv").glob(pattern)]


def namesakes(cluster: Cluster, name: str) -> list[dict]:
    return [volume for volume in cluster.ask("volume", "list", "--current") if volume["name"] == name]


def await_rest(cluster: Cluster, name: str) -> str:
    """Waits until one idle volume has this name, and returns its pool."""
    def only():
        found = namesakes(cluster, name)
        return len(found) == 1 and not found[0]["doing"] and found[0]["pool"]
    return wait_for(only, 120, f"the move of {name} does not end", 0.05)


def content(cluster: Cluster, name: str) -> bytes:
    [file], raw = files(cluster, name), cluster.lab.folder / "content.raw"
    subprocess.run(["qemu-img", "convert", "-U", "-f", file.suffix[1:], "-O", "raw", file, raw], check=True)
    return raw.read_bytes()


def create_filled(cluster: Cluster, name: str, mib: int) -> bytes:
    """A raw volume of random bytes in the pool default."""
    data = os.urandom(mib << 20)
    cluster.ask("volume", "create", name, f"{mib}M")
    with cluster.disk(name).open("r+b") as disk:
        disk.write(data)
        os.fsync(disk.fileno())
    return data


def spare_monitor(cluster: Cluster, name: str) -> Qmp:
    """The one that backups use."""
    [[pid]] = cluster.processes(name).values()
    return Qmp(f"/run/domus/guests/{cluster.guest(name)['uuid']}.keep.qmp", 60, pid)


class Writer(threading.Thread):
    """Has the guest write one sector after the other, and hears on its console which are acknowledged."""

    def __init__(self, guest: Shell, before: bytes, devices: str = "vda") -> None:
        super().__init__(daemon=True)
        self.before, self.tag, self.acknowledged = before, uuid.uuid4().hex[:8], 0
        self.sectors = len(before) // SECTOR
        node = guest.cluster.node(guest.cluster.guest(guest.name)["node"])
        self.console = node.connect(domus(node, "guest", "show", guest.name)["domain"]["serial"])
        writes = " && ".join(f"echo {self.tag} $i | dd of=/dev/{device} seek=$((i * {STRIDE} % {self.sectors})) conv=sync,fsync status=none"
                             for device in devices.split())
        self.console.sendall(f"\n(i=1; while [ ! -e /{self.tag} ] && {writes}; do echo ack $i; i=$((i + 1)); done; echo over) &\n".encode())
        self.start()
        self.await_more()

    def run(self) -> None:
        with contextlib.suppress(ConnectionError), self.console.makefile("rb") as lines:
            for line in lines:
                if found := re.fullmatch(rb"ack (\d+)\r?\n", line):
                    self.acknowledged = int(found[1])
                if line.startswith(b"over"):
                    return

    def await_more(self) -> None:
        wanted = self.acknowledged + 3
        wait_for(lambda: self.acknowledged >= wanted, 120, "the guest does not write", 0.01)

    def stop(self) -> None:
        """The guest may have been killed."""
        with contextlib.suppress(OSError):
            self.console.sendall(f"touch /{self.tag}\n".encode())
        wait_for(lambda: not self.is_alive(), 120, "the guest does not stop writing", 0.01)
        self.console.close()

    def writes_in(self, disk: bytes) -> int:
        """N, if @disk is exactly what the first N writes make of it; else -1."""
        wanted = bytearray(self.before)
        for count in range(self.sectors):
            at, sector = (count + 1) * STRIDE % self.sectors * SECTOR, f"{self.tag} {count + 1}\n".encode().ljust(SECTOR, b"\0")
            if disk[at:at + SECTOR] != sector:
                break
            wanted[at:at + SECTOR] = sector
        return count if wanted == disk else -1
