# SPDX-License-Identifier: Apache-2.0
"""The whole product in node machines: corosync, agents, and a pool of a volume group that they share."""

from __future__ import annotations

import contextlib
import json
import shlex
from typing import Iterator

from labproc import wait_for
from labtext import corosync_conf
from vmlab import Machine

DISK = "/dev/disk/by-id/wwn-0x5000c50000000000"
TOKEN_MS = 10000        # emulated nodes on a busy host answer late
JOIN_S = 120
ORDER_S = 600           # an encrypted migration between emulated processors takes two minutes on a busy host
SELFTEST_S = 3600
# A bridge for guests takes the card's place; without forward_delay=0 it keeps a new guest waiting for half a minute.
BRIDGE = """
modprobe -a bridge tun kvm_amd
card=$(basename /sys/class/net/e*)
address=$(ip -4 -o addr show "$card" | sed 's/.*inet \\([^ ]*\\).*/\\1/')
ip link add br0 type bridge stp_state 0 forward_delay 0 mcast_snooping 0
ip addr flush dev "$card"
ip link set "$card" master br0
ip link set br0 up
ip addr add "$address" dev br0
"""


def domus(machine: Machine, words: str) -> dict | list:
    """Runs domus there; it has to succeed."""
    return json.loads(machine.sh(f"/opt/domus {words} --json", ORDER_S))["result"]


def selftest(machines: list[Machine]) -> set[str]:
    """The steps that have passed. None may fail, and nothing may stay."""
    for machine in machines:
        machine.sh("mkdir -p /share/domus && cp /opt/selftest.raw /share/domus")       # where an agent in /opt seeks it
    volumes = domus(machines[0], "volume list")
    steps = json.loads(machines[0].run("/opt/domus selftest --json", SELFTEST_S).out)["result"]["steps"]
    assert [step for step in steps if step["result"] not in ("passed", "skipped")] == []
    assert [volume["name"] for volume in domus(machines[0], "volume list")] == [volume["name"] for volume in volumes]
    return {step["step"] for step in steps if step["result"] == "passed"}


@contextlib.contextmanager
def creations_held(machine: Machine) -> Iterator[None]:
    """A new volume stays incomplete: the program that clears it waits until the block ends."""
    waiting = shlex.quote('#!/bin/sh\nwhile [ -e "$0.real" ]; do sleep 0.1; done; exec "$0" "$@"\n')
    machine.sh(f"cd /sbin && mv blkdiscard blkdiscard.real && printf %s {waiting} >blkdiscard && chmod +x blkdiscard")
    try:
        yield
    finally:
        machine.sh("mv /sbin/blkdiscard.real /sbin/blkdiscard")


def start_agent(machine: Machine) -> None:
    """The agent, in the background; its log goes to /run."""
    machine.start("mountpoint -q /sys/fs/cgroup || mount -t cgroup2 none /sys/fs/cgroup\n"
                  "exec /opt/domus-agentd --cgroup /sys/fs/cgroup/domus-guests </dev/null >>/run/agent.log 2>&1")


def form(machines: list[Machine], guests: bool = False) -> list[Machine]:
    """Makes the nodes one cluster, with a pool fast; with @guests their processors and networks are ready for some."""
    conf = shlex.quote(corosync_conf("vmlab", len(machines), TOKEN_MS, 0, resting=True))
    for machine in machines:
        if guests:
            machine.sh(BRIDGE)
        machine.sh(f"mkdir -p /var/log/corosync /var/lib/corosync; printf %s {conf} >/etc/corosync/corosync.conf")
        machine.start("exec corosync -f </dev/null >/run/corosync.log 2>&1")
        start_agent(machine)
    first, *others = machines
    for machine in machines:
        wait_for(lambda: machine.run("/opt/domus status --json | grep -q '\"quorate\": *true'").status == 0, JOIN_S, f"{machine.name} has an agent", 0.5)
    first.sh(f"vgcreate vg0 {DISK}")
    domus(first, "cluster init vm")
    for other in others:
        domus(other, "cluster join")
    first.sh("/opt/domus pool create fast --lvm vg0")
    return machines
