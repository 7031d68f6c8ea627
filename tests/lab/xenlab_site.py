# SPDX-License-Identifier: Apache-2.0
"""Two emulated Xen hosts and an arbiter in a namespace, with the guard, and a witness outside them."""

from __future__ import annotations

import os
import re
import shlex
import threading
import time
from pathlib import Path

from labkit import Lab
from labkit import domus as ask
from labproc import wait_for
from vmlab import Machine
from vmlab_guard import GUARDD
from vmlab_product import DISK, JOIN_S, ORDER_S, TOKEN_MS, domus, start_agent
from xenlab import XenLab, XenMachine

LOOK_S = 0.02
# Each line of the watch lists all domains, as UUID: "ID.PAUSED.SHUTDOWN".
WATCH = "/opt/domus-xen watch /run/domus | cat >/dev/console"
WATCHED = re.compile(r'^\{.*"strays_mib":\d+\}\s*$', re.M)


class Host(XenMachine):
    """Its cable is a tap on the lab's switch."""

    def command_line(self) -> list[str]:
        """QEMU runs in the switch's namespace."""
        return self.lab.ring.switch.command(*super().command_line())

    def start_daemons(self) -> None:
        """They take much of dom0's CPU time."""
        conf = shlex.quote((self.lab.ring.node("n3").folder / "etc/corosync.conf").read_text())
        self.sh(f"mkdir -p /var/log/corosync /var/lib/corosync /run/domus; printf %s {conf} >/etc/corosync/corosync.conf; "
                "modprobe i6300esb; mount -t cgroup2 none /sys/fs/cgroup")
        for daemon in ("exec corosync -f </dev/null >/run/corosync.log 2>&1", GUARDD, WATCH):
            self.start(daemon)
        start_agent(self)

    def runs_a_domain(self) -> bool:
        """By Xen's list, as its console last showed it."""
        return self.is_on() and '.0.0"' in (WATCHED.findall(self.console()[-4096:]) or [""])[-1]


class Witness(threading.Thread):
    """Counts how often both hosts ran a domain, and how often the guest's counter went back."""

    def __init__(self, site: XenSite) -> None:
        super().__init__(daemon=True)
        self.site = site
        self.double_runs = self.setbacks = 0
        self.longest_gap_s = 0.0
        self.ended = threading.Event()

    def run(self) -> None:
        """Until it is ended."""
        count, changed, doubled = 0, time.monotonic(), False
        while not self.ended.wait(LOOK_S):
            now, double = self.site.record().count, all(host.runs_a_domain() for host in self.site.machines)
            self.double_runs += double and not doubled
            self.setbacks += now < count
            if now != count:
                self.longest_gap_s = max(self.longest_gap_s, time.monotonic() - changed)
                changed = time.monotonic()
            count, doubled = now, double

    @property
    def late_writes(self) -> int:
        """With those that the guest has seen itself."""
        return self.setbacks + self.site.record().foreign


class XenSite(XenLab):
    """The hosts take the places of a lab's n1 and n2."""

    machine = Host

    def __init__(self, build: Path) -> None:
        super().__init__(build)
        self.ring = Lab(f"xensite-{os.getpid()}", build)
        self.witness = Witness(self)

    def cable(self, number: int) -> str:
        """A tap that outlasts the host."""
        return f"tap,id=net,ifname=xen{number},script=no,downscript=no"

    def plug(self, host: Machine, plugged: bool = True) -> None:
        """Its storage is not behind this cable."""
        self.ring.switch.shell(f"ip link set xen{host.number} {'master br0 up' if plugged else 'nomaster'}")

    def ask(self, *words: str) -> dict | list:
        """Runs domus on the arbiter, which costs the hosts nothing."""
        return ask(self.ring.node("n3"), *words, timeout=ORDER_S)

    def wait_ready(self) -> None:
        """Until both hosts take guests, and their guards' expiry is a proof."""
        def is_ready(node: dict) -> bool:
            shown = self.ask("node", "show", node["name"])
            offers = shown["state"] == "online" and any(word.startswith("key:") for word in shown["offers"])
            return node["state"] == "arbiter" or (node["guard"]["armed"] and node["guard"]["settled"] and offers)
        wait_for(lambda: all(map(is_ready, self.ask("guard", "status")["nodes"])), ORDER_S, "all nodes are guarded", 1)

    def boot(self) -> list[Machine]:
        """Two hosts without Domus, and the volume group vg0 on their LUN."""
        self.ring.up(3, token=TOKEN_MS, guard=True, quorate=False)
        for number in (1, 2):
            self.ring.node(f"n{number}").power_off()
            self.ring.switch.shell(f"ip tuntap add xen{number} mode tap && ip link set xen{number} master br0 up")
        self.up(2)[0].sh(f"vgcreate vg0 {DISK}")
        return self.machines

    def form(self) -> None:
        """Makes the booted hosts one cluster, with vg0 as the pool default."""
        first, second = self.machines
        for host in self.machines:
            host.start_daemons()
        wait_for(lambda: self.ring.node("n3").quorum() == (True, 3), JOIN_S, "the ring forms", 0.5)
        for host in self.machines:
            wait_for(lambda: '"quorate":true' in host.run("/opt/domus status --json").out.replace(" ", ""), JOIN_S, "an agent", 1)
        domus(first, "cluster init xen")
        domus(second, "cluster join")
        self.ask("cluster", "join", "--arbiter")
        self.ask("cluster", "timing", "steady", "--keep-token")
        self.ask("guard", "on")
        domus(first, "pool create default --lvm vg0")
        self.wait_ready()
        self.witness.start()

    def owner(self) -> tuple[Machine, Machine]:
        """The host of the guest web, and the other one."""
        first, second = self.machines
        return (first, second) if self.ask("guest", "show", "web")["node"] == "n1" else (second, first)

    def repair(self) -> None:
        """Plugs the hosts in, and boots those that are off."""
        for host in self.machines:
            self.plug(host)
            if not host.is_on():
                host.power_off()
                host.power_on()
                host.up()
                host.start_daemons()
        self.wait_ready()

    def down(self) -> None:
        """With the arbiter and the switch."""
        self.witness.ended.set()
        if self.witness.is_alive():
            self.witness.join()
        super().down()
        self.ring.down()
