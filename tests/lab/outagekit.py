# SPDX-License-Identifier: Apache-2.0
"""Network outages under a guest that writes to a server's disk without a pause."""

from __future__ import annotations

import json
import time

from guardkit import GuardedCluster, bites
from labkit import wait_for
from test_net import Nbd

NAME = "writer"
RECOVERY_S = 120        # TCP and QEMU try again ever more rarely


class Writer:
    """The guest on n1, and its NBD server behind the switch."""

    def __init__(self, cluster: GuardedCluster) -> None:
        self.cluster, self.server = cluster, Nbd(cluster.lab)
        with open(self.server.disk, "r+b") as disk:
            disk.write((cluster.lab.build / "guest/stamp").read_bytes())
        self.server.start()
        cluster.ask("pool", "create", "nbd", *self.server.pool)
        cluster.ask("volume", "adopt", "nbd/web")
        spec = {"name": NAME, "memory_mib": 32, "vnc": False, "disks": [{"pool": "nbd", "volume": "web"}]}
        cluster.ask("guest", "define", "-", stdin=json.dumps(spec))
        cluster.ask("guest", "start", NAME, "--on", "n1")
        self.wait_write()

    def close(self) -> None:
        self.server.end()

    def head(self) -> bytes:
        with open(self.server.disk, "rb") as disk:
            return disk.read(1 << 16)

    def wait_write(self) -> None:
        before = self.head()
        wait_for(lambda: self.head() != before, RECOVERY_S, "the guest does not write", 0.1)

    def survives(self, seconds: float, everywhere: bool) -> bool:
        """Pulls the cable of the guest's node, or of all. True if no host went off and the guest kept its process."""
        cluster, lab = self.cluster, self.cluster.lab
        owner = cluster.node(cluster.guest(NAME)["node"])
        before = self.witness()
        cut = lab.nodes if everywhere else [owner]
        lab.set_cuts({pair for node in cut for pair in ((node.name, "*"), ("*", node.name))})
        time.sleep(seconds)
        lab.heal()
        wait_for(self.is_whole, RECOVERY_S, "the cluster does not recover", 0.2)
        self.wait_write()
        if cluster.ask("guard", "status")["on"]:
            cluster.wait_armed()
        return self.witness() == before

    def witness(self) -> list[object]:
        return [(node.life.pid, bites(node), node.guests()) for node in self.cluster.lab.nodes]

    def is_whole(self) -> bool:
        self.cluster.boot_dead()
        status = self.cluster.agreed()
        return bool(status) and not status["operations"] and status["guests"][0]["state"] == "running"
