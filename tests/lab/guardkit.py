# SPDX-License-Identifier: Apache-2.0
"""A cluster whose nodes have domus-guardd and a watchdog.

    cluster = guarded(Lab("x"), 5, token=600, coefficient=100, devices=False)   up, formed and armed; a clusterkit.Cluster
    guarded(..., token=3000, profile="steady")      with that timing profile; the default is fast
    guarded(..., arm=False)             the same with the guard off; cluster.arm() switches it on
    cluster.wait_armed()                waits until expiry is a proof for each node
    cluster.boot_dead()                 boots the nodes whose power was cut; cluster.repair() mends everything
    cluster.lab.down()

    node.daemon_pid("corosync" | "agent" | "guardd"), node.guests()     pids; 0: it does not run
    node.daemon("agent", "kill")        a killed agent or guardd is back after 100 ms, as under systemd; "stop" lasts
    node.keep_down("guardd")            no restart until node.daemon("guardd", "start") or the next boot
    bites(node), freezes(node), killed_agents(node)     counts over all boots
    set_toothless(node, True)           the watchdog does not bite
    state(node)                         what guardd holds: phase, freezes, the lease's end

A QEMU's monitor serves one client, and guardd needs UUID.guard.qmp. Tests ask on UUID.keep.qmp, as the Checker does here.
"""

from __future__ import annotations

import struct
from pathlib import Path
from typing import NamedTuple

from clusterkit import SETTLE_S, Cluster
from labkit import Lab, Node, wait_for

RUNS, STOPS, STILL = range(3)
STATE = struct.Struct("QqqQQII200sQqqIIII")      # struct guard_state


class State(NamedTuple):
    """struct guard_state."""
    record: int
    boot_us: int
    raw_us: int
    length_us: int
    freezes: int
    phase: int
    watchdog_s: int
    text: bytes | str
    test: int
    unfed_boot_us: int
    unfed_raw_us: int
    granted_s: int
    planned_s: int
    adjustable: int
    unused: int

    @classmethod
    def of(cls, data: bytes) -> State:
        """From its bytes."""
        raw = cls(*STATE.unpack(data))
        return raw._replace(text=raw.text.partition(b"\0")[0].decode())

    @property
    def ends(self) -> float:
        """The lease's end, in seconds of CLOCK_BOOTTIME."""
        return (self.boot_us + self.length_us) / 1e6


class GuardedCluster(Cluster):
    """The cluster of a lab that was made with guard=True."""

    def __init__(self, lab: Lab, devices: bool) -> None:
        super().__init__(lab)
        self.devices = devices

    def set_fence(self, name: str) -> None:
        if self.devices:
            super().set_fence(name)

    def arm(self) -> None:
        """Switches the guard on."""
        self.ask("guard", "on")
        self.wait_armed()

    def wait_armed(self) -> None:
        """Waits until each node runs under a lease of the plain TTL."""
        def armed() -> bool:
            guards = {shown["name"]: shown["guard"] for shown in self.ask("guard", "status")["nodes"]}
            return all(guard["armed"] and guard["settled"] and (held := state(self.node(name))).phase == RUNS and
                       held.length_us == guard["ttl_ms"] * 1000 for name, guard in guards.items())
        wait_for(armed, SETTLE_S, "not all nodes are guarded", 0.1)

    def boot_dead(self) -> None:
        """Boots the nodes that are off."""
        for node in self.lab.nodes:
            if not node.is_on:
                self.lab.boot(node.name)

    def repair(self) -> None:
        for node in self.lab.nodes:
            if node.is_on:
                node.resume()
                node.daemon("guardd", "start")
            set_toothless(node, False)
        super().repair()


def guarded(lab: Lab, nodes: int = 3, token: int = 600, coefficient: int = 100, devices: bool = False, arm: bool = True,
            profile: str = "fast", **wishes: object) -> GuardedCluster:
    """Brings the lab up as one cluster. The caller takes the lab down, also after a failure."""
    lab.up(nodes, guard=True, token=token, token_coefficient=coefficient, **wishes)
    cluster = GuardedCluster(lab, devices)
    cluster.form()
    if profile != "fast":
        cluster.ask("cluster", "timing", profile, "--keep-token")
    if arm:
        cluster.arm()
    return cluster


def state(node: Node) -> State:
    """What the node's guardd has written down for its successor."""
    return State.of(Path(f"/proc/{node.life.pid}/root/run/domus/guard.state").read_bytes()[-STATE.size:])


def count(path: Path, text: str) -> int:
    """How often a text stands in a file."""
    return path.read_text().count(text) if path.exists() else 0


def bites(node: Node) -> int:
    """How often the watchdog has cut the node's power."""
    return count(node.folder / "bites", "\n")


def freezes(node: Node) -> int:
    """How often the node's lease has run out."""
    return count(node.folder / "guardd.log", "the lease has run out")


def killed_agents(node: Node) -> int:
    """How many silent agents the node's guardd has ended."""
    return count(node.folder / "guardd.log", "killed the agent")


def set_toothless(node: Node, toothless: bool) -> None:
    """Breaks or mends the node's watchdog."""
    path = node.folder / "toothless"
    path.touch() if toothless else path.unlink(missing_ok=True)
