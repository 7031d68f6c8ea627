# SPDX-License-Identifier: Apache-2.0
"""What tests on real shares are written with: a cluster with a NAS, and disks that are used through their guest's QEMU."""

from __future__ import annotations

import contextlib
import itertools
import os
import subprocess
from typing import Iterator

import pytest

import stamps
from clusterkit import Cluster
from datakit import bare_guest
from labkit import Lab, Node, wait_for
from movekit import spare_monitor

MIB = 1 << 20
numbers = itertools.count(1)


@contextlib.contextmanager
def on_share(share: str, nodes: int, **wishes: object) -> Iterator[Cluster]:
    """A formed cluster whose /srv is that share, whatever LAB_SHARE says."""
    lab = Lab(f"share-{os.getpid()}-{next(numbers)}")
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("LAB_SHARE", share)
        try:
            lab.up(nodes, **wishes)
            cluster = Cluster(lab)
            cluster.form_empty()
            cluster.ask("pool", "create", "default", "/srv/domus")
            yield cluster
        finally:
            lab.down()


def through_qemu(cluster: Cluster, guest: str, disk: int, *commands: str) -> None:
    """Runs commands of qemu-io in the guest's own process, so with its account and its open files. Only their effect tells how they went."""
    monitor = spare_monitor(cluster, guest)
    try:
        for command in commands:
            monitor.do("human-monitor-command", **{"command-line": f'qemu-io -d /machine/peripheral/vdisk{disk}/virtio-backend "{command}"'})
    finally:
        monitor.close()


def holds(cluster: Cluster, file: str, byte: int, at: int) -> bool:
    """Whether the image /srv/FILE has 512 such bytes at that offset, as the NAS itself reads it."""
    path = cluster.lab.folder / "srv" / file
    command = ["qemu-io", "-U", "-r", "-f", path.suffix[1:], "-c", f"read -q -P {byte} {at} 512", path]
    return subprocess.run(command, capture_output=True, check=False).returncode == 0


def taken(cluster: Cluster, file: str) -> int:
    """The bytes that /srv/FILE takes on the NAS's disk."""
    return (cluster.lab.folder / "srv" / file).stat().st_blocks * 512


def owner_of(cluster: Cluster, guest: str) -> Node:
    return cluster.node(cluster.guest(guest)["node"])


def await_alarm(cluster: Cluster, text: str) -> str:
    return wait_for(lambda: next((alarm for alarm in cluster.ask("status")["alarms"] if text in alarm), None), 90, f"no alarm says {text!r}", 1)


def await_no_alarm(cluster: Cluster) -> None:
    wait_for(lambda: not [alarm for alarm in cluster.ask("status")["alarms"] if "pool" in alarm], 90, "an alarm stays", 1)


class Writer:
    """A guest that stamps its disk. What it has been told is written must stay."""

    def __init__(self, cluster, name, on, **disk_keys):
        self.cluster, self.name = cluster, name
        disk = cluster.disk(name)
        cluster.ask("volume", "create", name, "1M", "--sparse")
        with disk.open("r+b") as file:
            file.write((cluster.lab.build / "guest/stamp").read_bytes())
        cluster.ask("guest", "create", "-", "--on", on, stdin=bare_guest(name, disks=[{"volume": name, **disk_keys}]))
        self.record = stamps.Record(disk)

    def stamp(self):
        self.record.read_disk()
        return self.record.last

    def writes(self):
        """Waits for a new stamp, and returns it."""
        before = self.stamp()
        return wait_for(lambda: (now := self.stamp()) != before and now, 120, f"{self.name} does not write", 0.5)

    def goes_on(self, before):
        self.cluster.wait_guest(self.name, 120, state="running")
        now = self.writes()
        assert (now.boot, now.count > before.count) == (before.boot, True)
        await_no_alarm(self.cluster)
