# SPDX-License-Identifier: Apache-2.0
"""The example under Domus, by the commands that a person would type."""

from __future__ import annotations

import textwrap
import time

from clusterkit import Cluster
from demo_measure import events_after
from demo_text import say
from example import Example
from labkit import Node, domus
from manager import PATIENCE_S, TOKEN_MS, Exported, Manager, until
from updatekit import hosts


class UnderDomus(Manager):
    """The lab adds what the example leaves to a site: the pool, and a power switch for each host."""
    name = "Domus"

    def __init__(self, example: Example) -> None:
        super().__init__(example)
        self.cluster = Cluster(self.lab)
        self.mark, self.crashed = 0, 0.0    # the last event before a crash, and the crash's time
        self.domains: dict[str, Exported] = {}

    def bring_up(self) -> None:
        self.lab.up(3, token=TOKEN_MS)
        self.cluster.form()
        self.cluster.settle(PATIENCE_S)
        say("n1, n2 and n3 are one cluster, with a shared pool and a power switch each")
        self.type("domus", "apply", str(self.example.folder), "--yes")
        until(lambda: all(self.cluster.guest(name)["ready"] for name in self.example.guests), "not all guests are ready")
        self.type("domus", "diff", str(self.example.folder))
        self.type("domus", "guest", "list")
        self.domains = {name: self.export(name) for name in self.example.guests}

    def export(self, guest: str) -> Exported:
        """What the comparison needs to build the same guest."""
        shown = domus(self.host_of(guest), "guest", "show", guest)
        return Exported(self.cluster.ask("guest", "export", guest, "--format", "libvirt")["text"], shown["next_default_cpu"],
                        shown["domain"]["kvm"])

    def migrate(self, guest: str, node: Node) -> None:
        self.type("domus", "guest", "migrate", guest, node.name)

    def drain(self, node: Node) -> None:
        self.type("domus", "node", "drain", node.name)

    def activate(self, node: Node) -> None:
        self.type("domus", "node", "activate", node.name)

    def boot(self, node: Node) -> None:
        self.lab.boot(node.name)
        self.cluster.settle(PATIENCE_S)

    def update(self) -> None:
        say("a stand-in for apt finds a new kernel on each host")
        waiting = hosts(self.cluster, *["reboot linux-image-amd64\n"] * 3)
        self.type("domus", "cluster", "update", "--no-wait")
        for host in waiting:
            until(lambda: "reboot" in host.changes(), f"{host.node.name} is not told to reboot")
            host.reboot()
            say(f"{host.node.name} is empty, has installed, and reboots")
        self.type("domus", "cluster", "update", "--follow")
        self.type("domus", "diff", str(self.example.folder))

    def crash(self, node: Node) -> None:
        self.mark, self.crashed = self.cluster.mark(), time.time()
        super().crash(node)

    def explain(self) -> None:
        say("     s  since the crash, by domus events", "dim")
        for event in events_after(self.cluster.current(), self.mark):
            say(f"{event.time - self.crashed:6.1f}  {textwrap.shorten(f'{event.subject}: {event.text}', 88, placeholder=' ...')}")
