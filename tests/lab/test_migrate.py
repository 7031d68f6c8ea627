# SPDX-License-Identifier: Apache-2.0
"""Live migration: a client does not notice it, and however it is broken the guest goes on at exactly one place.

How a migration is broken at a chosen moment. While the target prepares: its QEMU is stopped by a signal as it starts.
While memory is sent: the source's cable is made slow. Around the hand-over, which takes milliseconds, and in a cancel:
an agent is stopped by a signal, so that it does not report what its QEMU has done, or does not do what it should.
`sent` is the last moment at which the source may go on (the target's agent does not say that all is loaded);
`handed over` is the first at which only the target may (its agent does not let the guest run).
"""

from __future__ import annotations

import json
import os
import signal
import time
from pathlib import Path
from typing import Callable, Iterator

import pytest

from clusterkit import NOT_QUORATE, REFUSED, Cluster, refusal
from labkit import (LabError, Node, WebClient, domus, get_page, guest_address, longest_gap, lost_acknowledged,
                    wait_for)
from labproc import send_signal, stat_fields
from torture_migrate import relays

MISSING = 3
# The guest's 60 MiB or so take seconds, and corosync's messages still pass within its token.
SLOW = ("tbf", "rate", "160mbit", "burst", "256kb", "latency", "40ms")
QUICKER = ("tbf", "rate", "1gbit", "burst", "1mb", "latency", "40ms")
# Tests end one guest again and again, so what has failed is forgotten at once.
FORGIVING = {"restart_max": 30, "restart_window_s": 1}


class Trip:
    """Who has which part in a migration of web1: the leader, which looks on, and the other two nodes."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.leader = cluster.leader()
        self.source, self.target = (node.name for node in cluster.others(self.leader))
        cluster.define("web1", **FORGIVING)
        self.before = cluster.run("web1", on=self.source)

    def node(self, part: str) -> Node:
        """The node that is `leader`, `source` or `target`."""
        return self.cluster.node(getattr(self, part))

    def ask(self, *arguments: str) -> dict:
        """Asks the leader, which no test here disturbs unless it says so."""
        return domus(self.node("leader"), *arguments)

    def seen(self) -> dict:
        """The guest as the leader knows it."""
        return self.ask("guest", "show", "web1")

    def move(self) -> dict:
        """Its migration, as far as it has come."""
        return self.seen()["move"] or {}

    def cancel(self) -> bool:
        """Cancels the migration, unless it is over. False: refused, as each change is while an agent joins."""
        return self.node("leader").exec("domus", "guest", "migrate", "web1", "--cancel", check=False).returncode != NOT_QUORATE


@pytest.fixture
def trip(cluster: Cluster) -> Trip:
    """A cluster with web1 running on a node that does not lead."""
    return Trip(cluster)


@pytest.fixture
def slow(trip: Trip) -> Iterator[Trip]:
    """The same, and the source's cable is slow."""
    node = trip.node("source")
    try:
        node.exec("tc", "qdisc", "replace", "dev", "uplink", "root", *SLOW)
    except LabError as error:
        pytest.skip(f"this kernel cannot make a cable slow: {error}")
    yield trip
    if node.is_on:      # a new boot has a new cable
        node.exec("tc", "qdisc", "del", "dev", "uplink", "root", check=False)


# ---- migrations that succeed ----


def test_a_client_does_not_notice(trip: Trip) -> None:
    """Around the ring and back while a client counts: same boot, no count lost, one process, and no connection broken."""
    cluster = trip.cluster
    before = trip.before
    client, mark = cluster.client(every_ms=10, at_once=8), cluster.mark()
    client.wait_for_page()
    for target in (trip.target, trip.leader, trip.source):
        cluster.ask("guest", "migrate", "web1", target)
        assert cluster.guest()["node"] == target
        wait_for(lambda: list(cluster.processes()) == [target], 5, "the source's process is not ended")
        client.wait_for_page(since=time.monotonic())
    fetches = client.stop()
    assert {fetch.boot for fetch in fetches if fetch.good} == {before.boot}
    assert lost_acknowledged(fetches) == 0
    gap = longest_gap(fetches)
    moves = [event for event in cluster.events(mark) if "migrated to" in event]
    print(f"longest gap of the client {gap * 1000:.0f} ms;", "; ".join(moves))
    assert len(moves) == 3 and {fetch.error for fetch in fetches} <= {"", "timeout"}
    assert cluster.guest()["volumes"][0]["access"] == "private"


def test_the_cluster_chooses(trip: Trip) -> None:
    """Without a node named it goes to another one, and is told of as a person reads it."""
    cluster = trip.cluster
    before = trip.before
    said = trip.node("leader").exec("domus", "guest", "migrate", "web1").stdout
    node, last = cluster.guest()["node"], cluster.guest()["last_move"]
    assert node != trip.source and (last["from"], last["to"]) == (trip.source, node)
    assert said == f"web1 runs on {node} now: {last['total_ms']} ms in all, downtime {last['downtime_ms']} ms\n"
    assert cluster.page().boot == before.boot


def test_a_busy_guest(trip: Trip) -> None:
    """Back and forth under load, again and again: its memory comes over whole (a page lost shows as a crash)."""
    cluster = trip.cluster
    before = trip.before
    clients = [cluster.client(page=page, every_ms=5, at_once=8) for page in ("/", "/count")]
    for target in (trip.target, trip.source) * 3:
        cluster.ask("guest", "migrate", "web1", target)
        clients[1].wait_for_page(since=time.monotonic())
    fetches = [fetch for client in clients for fetch in client.stop()]
    assert {fetch.boot for fetch in fetches if fetch.good} == {before.boot}
    assert lost_acknowledged(fetches) == 0


def test_drain_and_activate(trip: Trip) -> None:
    """All guests leave while they run, none is let in; and activate ends that."""
    cluster = trip.cluster
    cluster.define("web2", **FORGIVING)
    boots = {name: cluster.run(name, on=trip.source).boot for name in ("web1", "web2")}
    cluster.ask("node", "drain", trip.source)
    assert cluster.node_state(trip.source)["state"] == "maintenance"
    for name, boot in boots.items():
        assert cluster.guest(name)["node"] != trip.source
        assert cluster.page(name).boot == boot
    assert cluster.node(trip.source).guests() == []
    refused = refusal(lambda: cluster.ask("guest", "migrate", "web1", trip.source))
    assert (refused.status, "maintenance" in refused.text) == (REFUSED, True)
    cluster.ask("guest", "stop", "web2", "--now")
    assert refusal(lambda: cluster.ask("guest", "start", "web2", "--on", trip.source)).status == REFUSED
    cluster.ask("node", "activate", trip.source)
    cluster.wait_node(trip.source, "online")
    cluster.ask("guest", "migrate", "web1", trip.source)
    assert cluster.page().boot == boots["web1"]


# ---- the relay ----


def status_of(pid: int) -> str:
    try:
        return Path(f"/proc/{pid}/status").read_text()
    except OSError:
        return ""


@pytest.mark.parametrize("end, signo", [("source", signal.SIGSTOP), ("target", signal.SIGKILL)])
def test_a_relay_fails(trip: Trip, end: str, signo: int) -> None:
    """The guest stays, and no relay is left. An agent that did not start the relay finds it too."""
    cluster = trip.cluster
    trip.ask("guest", "migrate", "web1", trip.target, "--bandwidth", "1", "--no-wait")
    wait_for(lambda: relays(trip.node("target")), 60, "no relay starts")
    pid, = wait_for(lambda: [pid for pid in relays(trip.node(end)) if "NoNewPrivs:\t1" in status_of(pid)], 60, "it keeps its privileges")
    assert "Uid:\t0" not in status_of(pid)
    os.kill(pid, signo)
    if signo == signal.SIGSTOP:
        trip.node(end).agent("restart")
        wait_for(trip.cancel, 30, "the cluster takes no command", 0.05)
    cluster.wait_guest(deadline_s=90, state="running", node=trip.source)
    wait_for(lambda: not any(map(relays, cluster.lab.nodes)), 60, "a relay is left")
    assert cluster.page().boot == trip.before.boot


# ---- refused ----


def test_refused(trip: Trip) -> None:
    """Each in one line with its exit code; the guest does not notice."""
    cluster = trip.cluster
    before = trip.before
    cases = {("web1", "n9"): MISSING, ("nosuch", "n1"): MISSING, ("web1", trip.source): REFUSED}
    for order, status in cases.items():
        said = refusal(lambda: cluster.ask("guest", "migrate", *order))
        assert said.status == status, (order, said)
    cluster.define("web2", **FORGIVING)
    cluster.ask("guest", "stop", "web2", "--now")
    stopped = refusal(lambda: cluster.ask("guest", "migrate", "web2", trip.leader))
    assert (stopped.status, "stopped" in stopped.text) == (REFUSED, True)
    cluster.node(trip.target).agent("kill")
    cluster.wait_node(trip.target, "away")
    away = refusal(lambda: cluster.ask("guest", "migrate", "web1", trip.target))
    assert (away.status, "away" in away.text) == (REFUSED, True)
    cluster.node(trip.target).agent("start")
    cluster.settle()
    assert cluster.page().boot == before.boot and cluster.guest()["node"] == trip.source


def test_no_room(trip: Trip) -> None:
    """A node whose memory is promised away takes no more, and the refusal says how much there is."""
    cluster = trip.cluster
    before = trip.before
    memory = cluster.node_state(trip.target)["memory_mib"]
    # Without a kernel nothing touches the memory: it costs the machine next to nothing.
    spec = {"name": "filler", "memory_mib": memory - 192, "vnc": False}
    cluster.ask("guest", "define", "-", stdin=json.dumps(spec))
    try:
        cluster.ask("guest", "start", "filler", "--on", trip.target)
        said = refusal(lambda: cluster.ask("guest", "migrate", "web1", trip.target))
        assert (said.status, "no room" in said.text and "needed (116 for QEMU)" in said.text) == (REFUSED, True), said
    finally:
        cluster.ask("guest", "stop", "filler", "--now")
        cluster.ask("guest", "undefine", "filler")
    assert cluster.page().boot == before.boot and cluster.guest()["node"] == trip.source


# ---- migrations that are broken ----


def held(trip: Trip, part: str) -> None:
    """Stops a node's agent where it stands."""
    pid = trip.node(part).daemon_pid("agent")
    assert pid, f"the {part} has no agent"
    os.kill(pid, signal.SIGSTOP)


def released(trip: Trip, part: str) -> None:
    """Lets the node's agent go on, and a QEMU that was stopped, as far as they are still there."""
    node = trip.node(part)
    for pid in [node.daemon_pid("agent"), *node.guests()] if node.is_on else []:
        if pid:
            send_signal(pid, signal.SIGCONT)


def while_the_target_prepares(trip: Trip) -> None:
    """The target's process is there, but stands before it can say so; nothing is sent yet."""
    def stands() -> bool:
        pids = trip.node("target").guests()     # two, when it has just forked to go on behind the scenes
        moving = [pid for pid in pids if stat_fields(pid)[:1] != ["T"]]
        for pid in moving:
            send_signal(pid, signal.SIGSTOP)
        return bool(pids) and not moving

    trip.ask("guest", "migrate", "web1", trip.target, "--no-wait")
    wait_for(stands, 10, "the target's process cannot be stopped", 0.001)
    assert trip.move()["phase"] == "preparing" and trip.node("target").guests()


TAKEN = 3 << 20     # more than a connection holds that nobody reads


def memory_is_sent(trip: Trip) -> bool:
    """True when the target's QEMU takes the stream: its agent has handed it over."""
    progress = (domus(trip.node("source"), "guest", "show", "web1")["move"] or {}).get("progress")
    return bool(progress and progress["sent_bytes"] > TAKEN)


def while_memory_is_sent(trip: Trip) -> None:
    """Begins a migration and lets it come to its longest part."""
    trip.ask("guest", "migrate", "web1", trip.target, "--no-wait")
    wait_for(lambda: memory_is_sent(trip), 10, "no memory is sent", 0.01)


def until_all_is_sent(trip: Trip) -> None:
    """The source stands with all sent, the target with all loaded; that it has loaded nobody knows."""
    while_memory_is_sent(trip)
    held(trip, "target")
    wait_for(lambda: trip.move().get("sent"), 20, "not all is sent", 0.01)
    assert not trip.move()["loaded"]


def until_handed_over(trip: Trip) -> None:
    """The target is the owner, committed; its agent has not let the guest run yet."""
    while_memory_is_sent(trip)
    held(trip, "source")
    # A guest that writes more than a slow cable takes needs an agent that allows it a longer stop.
    trip.node("source").exec("tc", "qdisc", "change", "dev", "uplink", "root", *QUICKER)
    wait_for(lambda: trip.move().get("loaded"), 20, "not all is loaded", 0.01)
    assert not trip.move()["sent"]
    held(trip, "target")
    released(trip, "source")
    wait_for(lambda: trip.seen()["node"] == trip.target, 10, "it is not handed over", 0.01)
    assert trip.move()["phase"] == "activating"


def while_it_is_cancelled(trip: Trip) -> None:
    """The target's process is gone, so the source is to go on; its agent does not know yet."""
    while_memory_is_sent(trip)
    held(trip, "source")
    kill_qemu(trip, "target")
    wait_for(lambda: trip.move().get("phase") == "cancelling", 10, "it is not cancelled", 0.01)


MOMENTS = {"preparing": while_the_target_prepares, "sending": while_memory_is_sent, "sent": until_all_is_sent,
           "cancelling": while_it_is_cancelled, "handed over": until_handed_over}


def kill_qemu(trip: Trip, part: str) -> None:
    """The guest's process on a node is gone. There is one, but that of the source may be gone after the hand-over."""
    pids = trip.node(part).guests()
    assert pids or part == "source" and trip.move()["phase"] == "activating", f"the {part} has no process"
    for pid in pids:
        send_signal(pid, signal.SIGKILL)


def kill_agent(trip: Trip, part: str) -> None:
    """A node's agent is gone."""
    assert trip.node(part).daemon_pid("agent"), f"the {part} has no agent"
    trip.node(part).agent("kill")


def pull_cable(trip: Trip, part: str) -> None:
    """A node reaches nobody."""
    trip.cluster.lab.isolate(getattr(trip, part))


def crash(trip: Trip, part: str) -> None:
    """A node's power fails."""
    trip.node(part).crash()


SAME, NEW = "same boot", "new boot"
# What is broken, where, and what comes of it at each moment: in which boot it goes on and where, if that is certain.
# All sent, and the source fails: which news is first decides, that of its end or that all is loaded; both are right.
# A migration that is cancelled has no process at its target any more. A target's agent that is back before anybody has given up the migration
# goes on with it.
BREAKS = [
    (kill_qemu, "target", {"preparing": (SAME, "source"), "sending": (SAME, "source"), "sent": (SAME, "source"),
                           "handed over": (NEW, None)}),
    (kill_qemu, "source", {"preparing": (NEW, None), "sending": (NEW, None), "sent": (None, None),
                           "cancelling": (NEW, None), "handed over": (SAME, "target")}),
    (kill_agent, "target", {"preparing": (SAME, None), "sending": (SAME, None), "sent": (SAME, None),
                            "cancelling": (SAME, "source"), "handed over": (SAME, "target")}),
    (kill_agent, "source", {"preparing": (SAME, None), "sending": (SAME, None), "sent": (SAME, "target"),
                            "cancelling": (SAME, "source"), "handed over": (SAME, "target")}),
    (pull_cable, "target", {"preparing": (SAME, "source"), "sending": (SAME, "source"), "sent": (SAME, "source"),
                            "cancelling": (SAME, "source"), "handed over": (NEW, None)}),
    (pull_cable, "source", {"preparing": (NEW, None), "sending": (NEW, None), "sent": (None, None),
                            "cancelling": (NEW, None), "handed over": (SAME, "target")}),
    (crash, "target", {"preparing": (SAME, "source"), "sending": (SAME, "source"), "sent": (SAME, "source"),
                       "cancelling": (SAME, "source"), "handed over": (NEW, None)}),
    (crash, "source", {"preparing": (NEW, None), "sending": (NEW, None), "sent": (None, None),
                       "cancelling": (NEW, None), "handed over": (SAME, "target")}),
]
BROKEN = [pytest.param(moment, how, part, *outcomes[moment], id=f"{moment}-{how.__name__}-{part}")
          for moment in MOMENTS for how, part, outcomes in BREAKS if moment in outcomes]


def mend(trip: Trip, part: str, how: Callable[[Trip, str], None]) -> None:
    """Lets agents that were held go on; one that was killed comes back once it is missed."""
    for either in ("source", "target"):
        released(trip, either)
    if how in (kill_agent, pull_cable):
        wait_for(lambda: trip.ask("node", "show", getattr(trip, part))["state"] != "online", 10,
                 f"the {part} is not missed")
    if how is kill_agent:
        trip.node(part).agent("start")


def goes_on(trip: Trip, client: WebClient, boot: str | None, where: str | None) -> None:
    """Waits until web1 runs with nothing under way, and checks where, in which boot, and its counts."""
    def rests() -> dict | None:
        shown = trip.seen()
        return shown if shown["state"] == "running" and not shown["operation"] else None

    shown = wait_for(rests, 40, "the guest does not come to rest")
    page = trip.cluster.page("web1")
    fetches = client.stop()
    told = max((fetch.count for fetch in fetches if fetch.end < page.start), default=0)
    assert page.count >= told and lost_acknowledged(fetches) == 0
    assert boot is None or (page.boot == trip.before.boot) == (boot == SAME), trip.cluster.events()[-12:]
    assert where is None or shown["node"] == getattr(trip, where), trip.cluster.events()[-12:]


def at_one_place(trip: Trip) -> None:
    """Waits until web1's owner has its only process, and nothing is under way in the cluster."""
    def alone() -> bool:
        return [(name, len(pids)) for name, pids in trip.cluster.processes().items()] == [(trip.seen()["node"], 1)]

    trip.cluster.lab.heal()     # who is cut off cannot know that its process is not wanted; it stands still
    wait_for(alone, 20, "it is not at exactly one place")
    wait_for(lambda: not trip.ask("status")["operations"], 20, "an operation hangs")


@pytest.mark.parametrize("moment, how, part, boot, where", BROKEN)
def test_broken(slow: Trip, moment: str, how: Callable, part: str, boot: str | None, where: str | None) -> None:
    """The guest goes on at exactly one place with all counts that were acknowledged; nothing hangs."""
    client = slow.cluster.client()
    client.wait_for_page()
    try:
        MOMENTS[moment](slow)
        how(slow, part)
        mend(slow, part, how)
        goes_on(slow, client, boot, where)
        at_one_place(slow)
    finally:
        client.stop()
        for either in ("source", "target"):
            released(slow, either)


def test_the_leader_is_lost(slow: Trip) -> None:
    """Another goes on from the records: the migration ends well."""
    while_memory_is_sent(slow)
    slow.node("leader").agent("kill")
    wait_for(lambda: domus(slow.node("target"), "guest", "show", "web1")["state"] == "running", 30, "it does not end")
    slow.node("leader").agent("start")
    assert slow.cluster.page("web1").boot == slow.before.boot
    assert list(slow.cluster.processes()) == [slow.target]


def test_a_target_that_stands(slow: Trip) -> None:
    """One that takes nothing more does not hold the guest: it serves on, and can be stopped where it is."""
    while_memory_is_sent(slow)
    [pid] = slow.node("target").guests()
    os.kill(pid, signal.SIGSTOP)
    assert slow.cluster.page(page="/count").boot == slow.before.boot
    busy = refusal(lambda: slow.ask("guest", "migrate", "web1", slow.leader))
    assert (busy.status, "under way" in busy.text) == (REFUSED, True)
    slow.cluster.ask("guest", "stop", "web1")
    slow.cluster.wait_guest(state="stopped", operation=0)
    wait_for(lambda: slow.cluster.processes() == {}, 20, "a process is left")


@pytest.mark.parametrize("page, state", [("/poweroff", "stopped"), ("/reboot", "running"), ("/crash", "running")])
def test_the_guest_ends_by_itself_meanwhile(slow: Trip, page: str, state: str) -> None:
    """It may power itself off, reboot or panic while its memory is sent: what its definition says comes of it."""
    cluster = slow.cluster
    while_memory_is_sent(slow)
    get_page(cluster.lab, guest_address(cluster.numbers["web1"]), page)
    cluster.wait_guest(state=state, operation=0)
    if state == "running":
        assert cluster.page(other_than=slow.before.boot).count >= slow.before.count
    wait_for(lambda: sum(map(len, cluster.processes().values())) == (state == "running"), 20,
             "it is not at exactly one place")
