# SPDX-License-Identifier: Apache-2.0
"""The cluster itself: its birth, one answer from all nodes, what is refused, and which losses it goes on after."""

from __future__ import annotations

import contextlib
import json
import os
import shutil
import signal
import sqlite3
import subprocess
import threading
import time
from pathlib import Path
from typing import Callable, Iterator, NamedTuple

import pytest

from clusterkit import NOT_QUORATE, REFUSED, UNKNOWN, Cluster, keeps, refusal
from labcore import SOURCE
from labkit import Lab, Node, answer, domus, lost_acknowledged, read_counter, wait_for
from labproc import catches

PYTHON = "/usr/bin/python3"
# Where an SQLite file says whose it is and in which format (big-endian numbers).
FORMAT_AT = 60
ORDER_S = 15            # in which orders must work again after a loss: token, consensus, and room for a busy machine
LATE_S = 5              # how long a node is late for that is waited for: much less than the minute that it has


def test_birth(make_lab: Callable[..., Lab]) -> None:
    """Nodes that belong to nothing say so; one gives birth, once; the others join, even if they ask too early."""
    lab = make_lab(3)
    one, two, three = lab.nodes
    wait_for(lambda: Cluster(lab).status(one).get("quorate"), 20, "n1: no agent that is in a ring")
    early = subprocess.Popen(two.command("domus", "cluster", "join"), env=two.environment(), text=True,
                             stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
    blank = refusal(lambda: domus(one, "volume", "create", "v", "1M"))
    assert (blank.status, "belongs to no cluster yet" in blank.text) == (NOT_QUORATE, True)
    assert domus(one, "cluster", "init", "lab") == {"cluster": "lab", "node": "n1"}
    assert early.communicate(timeout=40) == ("n2 is a member of cluster lab\n", "")
    again = refusal(lambda: domus(one, "cluster", "init", "other"))
    assert (again.status, "already" in again.text) == (REFUSED, True)
    second = refusal(lambda: domus(three, "cluster", "init", "other"))
    assert (second.status, "domus cluster join" in second.text) == (REFUSED, True)
    assert domus(three, "cluster", "join") == {"cluster": "lab", "node": "n3"}
    assert refusal(lambda: domus(three, "cluster", "join")).status == REFUSED
    said = Cluster(lab).settle()
    assert said["cluster"] == "lab"
    assert said["voters"] == [{"arbiter": False, "name": name, "votes": 1} for name in ("n1", "n2", "n3")]


def voters(node: Node) -> list[tuple[str, bool]]:
    """Who votes, as that node says, and whether it only does that."""
    return [(one["name"], one["arbiter"]) for one in domus(node, "status")["voters"]]


def test_coming_and_going(make_lab: Callable[..., Lab]) -> None:
    """From three nodes to two to one and back, one of them as an arbiter; who has left stays out until it joins."""
    lab = make_lab(3)
    one, two, three = lab.nodes
    cluster = Cluster(lab)
    wait_for(lambda: cluster.status(one).get("quorate"), 20, "n1: no agent that is in a ring")
    domus(one, "cluster", "init", "lab")
    domus(two, "cluster", "join")
    domus(three, "cluster", "join")
    assert three.exec("domus", "cluster", "leave").stdout == "n3 has left the cluster\n"
    assert domus(three, "status")["role"] == "left"
    again = refusal(lambda: domus(three, "cluster", "leave"))
    assert (again.status, "n3 has left the cluster already" in again.text) == (REFUSED, True)
    assert voters(one) == [("n1", False), ("n2", False)]
    domus(one, "cluster", "leave", "n2")
    assert voters(one) == [("n1", False)]
    last = refusal(lambda: domus(one, "cluster", "leave"))
    assert (last.status, "the last node that can have guests" in last.text) == (REFUSED, True)
    domus(one, "volume", "list")
    domus(one, "node", "activate", "n1")
    three.agent("stop")
    three.agent("start")
    wait_for(lambda: cluster.status(three).get("role") == "left", 20, "n3 has forgotten that it has left")
    assert "domus cluster join" in domus(three, "status")["why_not"]
    domus(two, "cluster", "join")
    domus(three, "cluster", "join", "--arbiter")
    assert voters(one) == [("n1", False), ("n2", False), ("n3", True)]
    assert cluster.wait_node("n3", "arbiter")["arbiter"]
    refused = refusal(lambda: domus(one, "node", "drain", "n3"))
    assert (refused.status, "it is an arbiter" in refused.text) == (REFUSED, True)
    alive = refusal(lambda: domus(one, "node", "remove", "n2", "--yes"))
    assert (alive.status, "domus cluster leave n2" in alive.text) == (REFUSED, True)
    two.crash()
    cluster.wait_node("n2", "lost")
    domus(one, "node", "remove", "n2", "--yes")
    assert voters(one) == [("n1", False), ("n3", True)]


def test_children_that_end_do_not_hide_corosync(cluster: Cluster) -> None:
    """A signal makes libqb give up a connection that it is opening."""
    def send_signals() -> None:
        while not done.wait(0.0005):
            os.kill(agent, signal.SIGCHLD)

    node, done = cluster.node("n1"), threading.Event()
    agent, token_ms = node.daemon_pid("agent"), domus(node, "cluster", "timing")["token_ms"]
    domus(node, "fence", "test", "n2")      # the first fence agent brings the handler
    assert token_ms and catches(agent, signal.SIGCHLD)
    sender = threading.Thread(target=send_signals)
    sender.start()
    try:
        assert [domus(node, "cluster", "timing")["token_ms"] for _ in range(20)] == [token_ms] * 20
    finally:
        done.set()
        sender.join()


def test_a_silent_agent(cluster: Cluster) -> None:
    """An agent that hangs, while its corosync goes on, is away for all to see; when it goes on, so does its node."""
    name = cluster.others(cluster.leader())[0].name
    mark, agent = cluster.mark(), cluster.node(name).daemon_pid("agent")
    os.kill(agent, signal.SIGSTOP)
    try:
        shown = cluster.wait_node(name, "away")
        assert shown["silent"]
    finally:
        os.kill(agent, signal.SIGCONT)
    cluster.wait_node(name, "online")
    assert any(f"{name}: online: its agent answers again" in event for event in cluster.events(mark))
    cluster.settle()


def test_any_node_may_be_asked(cluster: Cluster) -> None:
    """Orders are taken by every node, and all nodes then say the same: index, digest, guests, nodes."""
    cluster.run("web1")
    for node in cluster.lab.nodes:
        domus(node, "volume", "create", f"of-{node.name}", "64K")
    settled = cluster.settle()
    said = [domus(node, "status") for node in cluster.lab.nodes]
    for guest in (guest for one in (settled, *said) for guest in one["guests"]):
        del guest["usage"]          # measured anew for each question
    for key in ("applied", "digest", "cluster", "leader", "voters", "guests", "nodes", "operations"):
        assert [one[key] for one in said] == [settled[key]] * 3, key
    assert [(one["node"], one["role"]) for one in said] == [("n1", "voter"), ("n2", "voter"), ("n3", "voter")]
    lists = [node.exec("domus", "volume", "list").stdout.rpartition("as of index ") for node in cluster.lab.nodes]
    assert [shown for shown, _, _ in lists] == [lists[0][0]] * 3
    assert all(int(index) >= settled["applied"] for _, _, index in lists)
    assert all(f"of-{node.name}" in lists[0][0] for node in cluster.lab.nodes)
    for node in cluster.lab.nodes:
        domus(node, "volume", "delete", f"of-{node.name}")


def test_the_states_are_compared(cluster: Cluster) -> None:
    """`ledger verify` has all nodes compare their states, whichever is asked; all have the same sum at the same index."""
    for node in cluster.lab.nodes:
        said = domus(node, "ledger", "verify")
        assert [(one["node"], one["verdict"]) for one in said["nodes"]] == [(f"n{i}", "same") for i in (1, 2, 3)]
        assert len({one["digest"] for one in said["nodes"]}) == 1
        assert not said["differs"]
    shown = cluster.lab.nodes[1].exec("domus", "ledger", "verify").stdout.splitlines()
    assert [line.split()[0] for line in shown] == ["NODE", "n1", "n2", "n3"]
    assert all(line.endswith("same") for line in shown[1:])


def test_a_read_that_misses_nothing(cluster: Cluster) -> None:
    """What one node was told of as done, every other one shows with --current, at once. A minority does not answer so."""
    for i in range(5):
        for asked, reader in zip(cluster.lab.nodes, cluster.lab.nodes[1:] + cluster.lab.nodes[:1]):
            domus(asked, "volume", "create", f"read-{i}", "64K")
            assert f"read-{i}" in [volume["name"] for volume in domus(reader, "volume", "list", "--current")]
            domus(asked, "volume", "delete", f"read-{i}")
            assert f"read-{i}" not in [volume["name"] for volume in domus(reader, "volume", "list", "--current")]
    cluster.lab.isolate("n3")
    alone = cluster.node("n3")
    refused = refusal(lambda: domus(alone, "status", "--current"))
    assert (refused.status, "not current: " in refused.text) == (NOT_QUORATE, True)
    assert domus(cluster.node("n1"), "status", "--current")["node"] == "n1"
    cluster.lab.heal()
    wait_for(lambda: cluster.status(alone).get("current"), 30, "n3: not back")
    assert domus(alone, "status", "--current")["current"]


def start_refused(node: Node, *options: str) -> str:
    """Runs an agent that is expected to end by itself; returns the one error that it tells."""
    limited = ("timeout", "-s", "KILL", "20", *node.daemon_command("agent"), *options)
    ended = node.exec(*limited, check=False, timeout=30)
    errors = [line for line in ended.stderr.splitlines() if " error " in line]
    assert (ended.returncode, len(errors)) == (1, 1), ended
    return errors[0]


def fold(path: Path) -> None:
    """Moves what is in SQLite's write-ahead log into the file itself: one file to spoil, or to put back."""
    sqlite3.connect(path).execute("PRAGMA wal_checkpoint(TRUNCATE)").connection.close()
    assert not path.with_name(path.name + "-wal").exists()


@pytest.mark.parametrize("options, folder", [
    ((), "/run/domus"), (("--state-dir", "/run/other", "--socket", "other"), "/run/domus"),
    (("--run-dir", "/run/other", "--socket", "other"), "/var/lib/domus")], ids=["same", "state", "run"])
def test_a_second_agent_is_refused(cluster: Cluster, options: tuple[str, ...], folder: str) -> None:
    """The second one, if it shares but one folder with the first, says who is there; the first does not even notice."""
    node = cluster.node("n2")
    pid = node.daemon_pid("agent")
    assert f"{folder}: in use by another domus-agentd, pid {pid}; stop that one first" in start_refused(node, *options)
    assert node.daemon_pid("agent") == pid
    assert cluster.status(node)["current"]


def damage(path: Path) -> None:
    """A disk that gives back another letter than was written, within an entry."""
    content = path.read_bytes()
    assert b"fence_lab" in content
    path.write_bytes(content.replace(b"fence_lab", b"fence_lob", 1))


def other_program(path: Path) -> None:
    """Somebody else's database, good in itself."""
    path.unlink()
    with sqlite3.connect(path) as database:
        database.execute("CREATE TABLE invoices (amount INTEGER)")
    database.close()


def of_the_future(path: Path) -> None:
    """Written by a version that is to come."""
    content = bytearray(path.read_bytes())
    content[FORMAT_AT:FORMAT_AT + 4] = (99).to_bytes(4, "big")
    path.write_bytes(content)


@pytest.fixture
def store(cluster: Cluster) -> Path:
    """The ledger of n3, whose agent has ended; afterwards it is as it was."""
    node = cluster.node("n3")
    node.agent("stop")
    path = node.folder / "lib/domus/ledger.db"
    fold(path)
    saved = path.read_bytes()
    yield path
    node.agent("stop")
    for leftover in path.parent.glob("ledger.db*"):
        leftover.unlink()
    path.write_bytes(saved)


@pytest.mark.parametrize("make, words", [
    (other_program, "another program"), (of_the_future, "newer version of Domus (schema 99, this one reads up to ")],
    ids=["foreign", "future"])
def test_a_database_of_others_is_refused(cluster: Cluster, store: Path, make: Callable[[Path], None], words: str) -> None:
    """The agent stays, says what is wrong and what to do, takes no orders, and does not touch the file."""
    node, one = cluster.node("n3"), cluster.node("n1")
    make(store)
    before = store.read_bytes()
    node.agent("start")
    status = wait_for(lambda: cluster.status(node), 20, "the agent does not answer")
    assert status["role"] == "failed" and words in status["why_not"] and "left untouched; " in status["why_not"]
    assert status["alarms"] == [status["why_not"]]
    for order in (("volume", "create", "v", "64K"), ("cluster", "join"), ("cluster", "init", "other")):
        assert words in refusal(lambda order=order: domus(node, *order)).text
    assert store.read_bytes() == before
    assert cluster.status(one)["current"] and cluster.node_state("n3")["state"] == "away"


def nonsense(path: Path) -> None:
    """No database at all."""
    path.write_text("hello\n")


@pytest.mark.parametrize("make", [damage, nonsense])
def test_a_damaged_ledger_is_made_anew(cluster: Cluster, make: Callable[[Path], None]) -> None:
    """It is kept aside, and its node is a voter again by itself, with another store, whose guest never stopped."""
    node = cluster.node("n3")
    path = node.folder / "lib/domus/ledger.db"
    booted = cluster.run("web1", on="n3").boot
    old = cluster.ask("ledger", "status")["voters"]
    node.agent("stop")
    fold(path)
    make(path)
    spoilt = path.read_bytes()
    node.agent("start")
    wait_for(lambda: cluster.status(node).get("current"), 30, "n3 does not come back")
    cluster.settle()
    [aside] = path.parent.glob("ledger.db.aside-*")
    assert aside.read_bytes() == spoilt
    assert any(aside.name in alarm for alarm in cluster.status(node)["alarms"])
    new = cluster.ask("ledger", "status")["voters"]
    assert [voter["name"] for voter in new] == ["n1", "n2", "n3"]
    assert [a["store"] == b["store"] for a, b in zip(old, new)] == [True, True, False]
    assert cluster.page("web1").boot == booted and cluster.guest("web1")["node"] == "n3"
    aside.unlink()
    node.agent("restart")
    cluster.settle()
    assert cluster.status(node)["alarms"] == []


def test_a_store_that_was_set_back_has_no_vote(cluster: Cluster) -> None:
    """An old copy of a ledger is noticed: its node says so, and has no vote until it is told to join."""
    node = cluster.node("n3")
    path = node.folder / "lib/domus/ledger.db"
    node.agent("stop")
    fold(path)
    old = path.read_bytes()
    node.agent("start")
    cluster.settle()
    cluster.ask("volume", "create", "since", "64K")
    cluster.settle()
    node.agent("stop")
    fold(path)
    path.write_bytes(old)
    node.agent("start")
    wait_for(lambda: cluster.status(node).get("role") == "learner", 20, "the old store was not noticed")
    refused = refusal(lambda: domus(node, "volume", "create", "other", "64K"))
    assert (refused.status, "was set back" in refused.text) == (NOT_QUORATE, True)
    assert any("has lost entries" in alarm for alarm in cluster.status(cluster.node("n1"))["alarms"])
    domus(node, "cluster", "join")
    assert cluster.status(node)["role"] == "voter"
    cluster.settle()
    assert "since" in node.exec("domus", "volume", "list").stdout
    cluster.ask("volume", "delete", "since")


@pytest.fixture
def small_disk(cluster: Cluster) -> Iterator[Node]:
    """n3 with its ledger on a disk of 2 MiB of its own; afterwards the ledger is where it was, as it is then."""
    node = cluster.node("n3")
    node.agent("stop")
    node.shell("mkdir -p /run/disk && mount -n -t tmpfs -o size=2m lab /run/disk && cp -a /var/lib/domus/. /run/disk\n"
               "mount -n --move /run/disk /var/lib/domus")
    node.agent("start")
    cluster.settle()
    yield node
    node.agent("stop")
    node.shell("mkdir -p /run/disk && mount -n --move /var/lib/domus /run/disk && rm -f /run/disk/filler\n"
               "cp -a /run/disk/. /var/lib/domus && umount -n /run/disk && rmdir /run/disk")
    node.agent("start")


def test_a_full_ledger_disk(cluster: Cluster, small_disk: Node) -> None:
    """The node says what to do, the others say that it is silent, and go on; with room and a new start it is back."""
    one = cluster.node("n1")
    small_disk.exec("dd", "if=/dev/zero", "of=/var/lib/domus/filler", "bs=4k", check=False)

    def is_told() -> bool:
        """One more change to be written, until there is no room for it."""
        cluster.ask("volume", "create", "v", "64K")
        cluster.ask("volume", "delete", "v")
        return any(alarm.startswith("n3 is silent: ") for alarm in cluster.status(one)["alarms"])

    wait_for(is_told, 60, "nobody notices that n3 writes no more")
    [alarm] = [text for text in cluster.status(small_disk)["alarms"] if not text.startswith("audit records")]
    assert "no space left on its disk; make room, then restart the agent" in alarm
    assert (cluster.node_state("n3")["state"], cluster.node_state("n3")["silent"]) == ("online", True)
    assert cluster.status(one)["current"]
    small_disk.exec("rm", "/var/lib/domus/filler")
    small_disk.agent("restart")
    cluster.settle()
    wait_for(lambda: cluster.status(one)["alarms"] == [], 20, "the alarm does not end")


def test_a_fence_agent_that_is_not_there(cluster: Cluster) -> None:
    """It is refused by name when it is set, and the device that was set before stays."""
    refused = refusal(lambda: cluster.ask("fence", "set", "n1", "fence_nosuch", "ip=10.0.0.1"))
    assert (refused.status, "fence_nosuch: no such fence agent; install" in refused.text) == (REFUSED, True)
    assert cluster.node_state("n1")["fence_agent"] == "fence_lab"
    assert not [alarm for alarm in cluster.settle()["alarms"] if "cannot fence" in alarm]


def test_a_mistyped_pool(cluster: Cluster) -> None:
    """A folder that is not there is refused; when one goes later, its volumes and the pool can be deleted."""
    folder = cluster.lab.folder / "srv"
    refused = refusal(lambda: cluster.ask("pool", "create", "typo", "/srv/typo"))
    assert (refused.status, "the directory is not there: create it" in refused.text) == (REFUSED, True)
    (folder / "typo").mkdir()
    cluster.ask("pool", "create", "typo", "/srv/typo")
    wait_for((folder / "typo/.domus-pool").exists, 10, "its folder is not marked", 0.05)
    (folder / "typo").rename(folder / "typo-gone")      # in one step: other nodes may be writing their marks
    assert "the directory is not there" in refusal(lambda: cluster.ask("volume", "create", "typo/v", "64K")).text
    full = refusal(lambda: cluster.ask("pool", "delete", "typo"))
    assert (full.status, "volume typo/v is in it" in full.text) == (REFUSED, True)
    cluster.ask("volume", "delete", "typo/v")
    cluster.ask("pool", "delete", "typo")
    assert [pool["name"] for pool in cluster.ask("pool", "list")] == ["default"]
    (folder / "right").mkdir()
    cluster.ask("pool", "create", "typo", "/srv/right")
    cluster.ask("volume", "create", "typo/v", "64K")
    assert (folder / "right/v.raw").exists()
    cluster.ask("volume", "delete", "typo/v")
    cluster.ask("pool", "delete", "typo")


def test_malformed_messages_do_no_harm(cluster: Cluster) -> None:
    """Garbage on the socket, nonsense in good messages, headers that lie: others are served all the while."""
    node = cluster.node("n2")
    pid = node.daemon_pid("agent")
    said = {kind: json.loads(node.exec(PYTHON, str(SOURCE / "bad_client.py"), kind).stdout)
            for kind in ("raw", "text", "header")}
    assert said["text"] == ["bad-request"] * (len(said["text"]) - 1) + ["good"]
    assert node.daemon_pid("agent") == pid
    before = cluster.settle()["applied"]
    domus(node, "volume", "create", "after-all", "64K")
    domus(node, "volume", "delete", "after-all")
    assert cluster.settle()["applied"] > before


def test_an_update_of_corosync_costs_no_node_its_power(cluster: Cluster) -> None:
    """Its package ends corosync as the unit does: corosync asks the agent, which has it agreed on that the node is back soon."""
    before = cluster.run("web1", on="n2")
    mark = cluster.mark()
    node = cluster.node("n2")
    node.exec("corosync-cfgtool", "-H", "--force")
    cluster.wait_node("n2", "lost")
    assert cluster.guest("web1")["state"] == "lost"
    wait_for(lambda: not node.daemon_pid("corosync"), 10, "corosync does not end")
    node.corosync("start")
    cluster.wait_guest("web1", state="running", node="n2")
    assert cluster.page("web1").boot == before.boot
    said = cluster.events(mark)
    assert any("not fenced for 30 s" in text for text in said), said
    assert not any("being fenced" in text for text in said), said


@pytest.mark.parametrize("how", ["at once", "after it was missed"])
def test_corosync_restarts_on_a_node_without_guests(cluster: Cluster, how: str) -> None:
    """The agent says why it knows nothing new, connects again by itself, and its node is not fenced."""
    cluster.run("web1", on="n1")
    node, mark = cluster.node("n3"), cluster.mark()
    pid, life = node.daemon_pid("agent"), cluster.node_state("n3")["incarnation"]
    node.corosync("kill")
    if how != "at once":
        cluster.wait_event("n3: lost", mark)
        refused = refusal(lambda: domus(node, "guest", "stop", "web1"))
        assert (refused.status, "check that it runs" in refused.text) == (NOT_QUORATE, True)
    node.corosync("start")
    wait_for(lambda: cluster.status(node).get("current"), 20, "n3 does not come back")
    cluster.settle()
    assert (node.daemon_pid("agent"), cluster.node_state("n3")["incarnation"]) == (pid, life)
    assert not [event for event in cluster.events(mark) if "fenced" in event or event.startswith("web1")]
    assert cluster.guest("web1")["node"] == "n1"


def holdings(cluster: Cluster) -> dict:
    """What the cluster holds of itself, but for what changes as guests and nodes come and go."""
    status = cluster.settle()
    guests = [cluster.guest(guest["name"]) for guest in status["guests"]]
    parts = {"guests": (guests, ("name", "uuid", "desired", "spec")),
             "volumes": (cluster.ask("volume", "list"), ("pool", "name", "size", "state", "reason", "guest")),
             "pools": (cluster.ask("pool", "list"), ("name", "backend", "path", "promised")),
             "nodes": (cluster.ask("node", "list"), ("id", "name", "fence_agent", "drain", "cpus", "memory_mib"))}
    held = {name: [{key: row[key] for key in keys} for row in rows] for name, (rows, keys) in parts.items()}
    fences = cluster.ask("fence", "list")
    assert fences and str(cluster.lab.folder) not in json.dumps(fences), "what parameters hold may be secret"
    return {**held, "fences": fences, "voters": status["voters"], "cluster": status["cluster"]}


def fencing(cluster: Cluster, mark: int) -> list[str]:
    """The events of nodes that were fenced, tried or done."""
    return [event for event in cluster.events(mark) if "being fenced" in event or ": proven off" in event]


class Ledger(NamedTuple):
    """A node's ledger: whose it is, and its entries by index."""
    store: bytes
    cluster: bytes
    entries: dict[int, tuple]


def ledgers(cluster: Cluster, folder: Path) -> dict[str, Ledger]:
    """The ledgers of all nodes as their disks have them; copies are read, since an agent lets nobody else in."""
    found = {}
    for node in cluster.lab.nodes:
        copy = folder / node.name
        copy.mkdir(parents=True)
        for path in (node.folder / "lib/domus").glob("ledger.db*"):
            shutil.copy(path, copy)
        with contextlib.closing(sqlite3.connect(copy / "ledger.db")) as database:
            [(store, owner)] = database.execute("SELECT id, cluster FROM store")
            rows = database.execute("SELECT idx, term, kind, node, stamp_us, data FROM entry ORDER BY idx")
            found[node.name] = Ledger(store, owner, {row[0]: row[1:] for row in rows})
    return found


class Memory:
    """What a cluster knew when all was well, to be compared with what it knows afterwards."""

    def __init__(self, cluster: Cluster, folder: Path) -> None:
        self.cluster = cluster
        self.folder = folder
        self.held = holdings(cluster)
        self.status = cluster.settle()
        self.lives = self.incarnations()
        self.mark = cluster.mark()

    def incarnations(self) -> dict[str, str]:
        """The lives of all nodes."""
        return {node["name"]: node["incarnation"] for node in self.cluster.settle()["nodes"]}

    def all_is_off(self) -> None:
        """Reads what the disks have while nobody writes to them."""
        self.disks = ledgers(self.cluster, self.folder / "before")
        assert len({ledger.cluster for ledger in self.disks.values()}) == 1
        assert len({ledger.store for ledger in self.disks.values()}) == 3

    def is_kept(self) -> None:
        """All that was held is held again, the ledgers are the same ones and have every entry that was committed."""
        assert holdings(self.cluster) == self.held
        after = self.cluster.settle()
        assert after["applied"] > self.status["applied"]
        for name, now in ledgers(self.cluster, self.folder / "after").items():
            then = self.disks[name]
            assert (now.store, now.cluster) == (then.store, then.cluster), name
            for index in range(1, self.status["committed"] + 1):
                assert now.entries[index] == then.entries[index], (name, index)
        assert fencing(self.cluster, self.mark) == []


def test_all_nodes_lose_power(cluster: Cluster, tmp_path: Path) -> None:
    """What was known is known again; the guest runs again, with every count that was acknowledged; nobody is fenced."""
    boot = cluster.run("web1").boot
    cluster.define("idle")
    memory, client = Memory(cluster, tmp_path), cluster.client("web1")
    client.wait_for_page()
    for node in cluster.lab.nodes:
        node.crash()
    memory.all_is_off()
    told = max(fetch.count for fetch in client.stop())
    assert read_counter(cluster.disk("web1")) >= told > 0
    for node in cluster.lab.nodes:
        cluster.lab.boot(node.name)
    assert cluster.page("web1", other_than=boot).count >= told
    cluster.wait_guest("web1", state="running")
    memory.is_kept()
    assert not memory.lives.items() & memory.incarnations().items()


def stop_in_order(cluster: Cluster) -> None:
    """All agents, then all corosyncs."""
    for daemon in ("agent", "corosync"):
        for node in cluster.lab.nodes:
            assert node.daemon_pid(daemon) and node.daemon(daemon, "stop") == 0


def test_all_nodes_are_stopped_in_order(cluster: Cluster, tmp_path: Path) -> None:
    """All agents, then all corosyncs, end when they are told to. Guests go on meanwhile, and are adopted afterwards."""
    page = cluster.run("web1", on="n2")
    cluster.define("idle")
    memory, client, processes = Memory(cluster, tmp_path), cluster.client("web1"), cluster.processes("web1")
    stop_in_order(cluster)
    memory.all_is_off()
    client.wait_for_page(since=time.monotonic())
    for daemon in ("corosync", "agent"):
        for node in cluster.lab.nodes:
            node.daemon(daemon, "start")
    memory.is_kept()
    assert (cluster.page("web1").boot, cluster.processes("web1")) == (page.boot, processes)
    assert memory.incarnations() == memory.lives
    assert lost_acknowledged(client.stop()) == 0
    cluster.ask("guest", "pause", "web1")
    cluster.ask("guest", "resume", "web1")


def test_a_node_that_is_late_when_all_are_started(cluster: Cluster) -> None:
    """Two of three are a majority, but they wait for the third: it is well, and its guest has never stopped."""
    page, mark = cluster.run("web1", on="n2"), cluster.mark()
    processes = cluster.processes("web1")
    stop_in_order(cluster)
    for node in cluster.others("n2"):
        node.daemon("corosync", "start")
        node.daemon("agent", "start")
    cluster.wait_event("n2: is missing while the cluster starts", mark)
    for daemon in ("corosync", "agent"):
        cluster.node("n2").daemon(daemon, "start")
    cluster.wait_guest("web1", state="running")
    cluster.settle()
    assert fencing(cluster, mark) == []
    assert (cluster.page("web1").boot, cluster.processes("web1")) == (page.boot, processes)


def test_a_node_that_is_late_when_all_come_up(cluster: Cluster) -> None:
    """Two of three are a majority, but they wait for the third: its new life is a proof, and its guest runs again."""
    before = cluster.run("web1", on="n3")
    client, mark = cluster.client("web1"), cluster.mark()
    client.wait_for_page()
    for node in cluster.lab.nodes:
        node.crash()
    told = max(fetch.count for fetch in client.stop())
    for name in ("n1", "n2"):
        cluster.lab.boot(name)
    events = cluster.wait_event("n3: is missing while the cluster starts", mark)
    keeps(lambda: not fencing(cluster, mark) and cluster.guest("web1")["state"] == "lost" and
          not cluster.processes("web1"), f"n3 is not waited for: {events}", LATE_S)
    cluster.lab.boot("n3")
    assert cluster.page("web1", other_than=before.boot).count >= told
    cluster.wait_guest("web1", state="running")
    cluster.settle()
    assert fencing(cluster, mark) == []
    assert cluster.node_state("n3")["proof"]["kind"] == "restarted"


def test_the_leader_crashes(cluster: Cluster) -> None:
    """Another node leads within seconds, and an order that was given in between is carried out once."""
    owner = cluster.follower()
    cluster.run("web1", on=owner)
    leader, mark = cluster.leader(), cluster.mark()
    assert leader != owner
    other = cluster.others(leader)[0]
    cluster.node(leader).crash()
    crashed = time.monotonic()
    domus(other, "volume", "create", "meanwhile", "64K", timeout=60)
    took = time.monotonic() - crashed
    print(f"order taken {took:.2f} s after the crash of the leader")
    assert took < ORDER_S
    assert cluster.leader() in {node.name for node in cluster.others(leader)}
    assert [event.split(" (by ")[0] for event in cluster.events(mark) if "default/meanwhile" in event] == \
        ["meanwhile: creating volume default/meanwhile", "meanwhile: volume default/meanwhile is ready"]
    assert cluster.guest("web1")["state"] == "running"
    cluster.ask("volume", "delete", "meanwhile")


def test_a_minority_refuses_orders(cluster: Cluster) -> None:
    """It says that it is one, shows what it knew, takes no order; healed it knows what the others did meanwhile."""
    page = cluster.run("web1", on="n1")
    node = cluster.node("n3")
    cluster.lab.isolate("n3")
    wait_for(lambda: not cluster.status(node)["current"], 20, "n3 does not notice that it is alone")
    knew = cluster.status(node)["applied"]
    for order in (("guest", "start", "web1"), ("guest", "stop", "web1", "--now"), ("volume", "create", "v", "1M"),
                  ("node", "fence", "n1", "--yes"), ("node", "confirm-off", "n1", "--yes")):
        refused = refusal(lambda: domus(node, *order))
        assert refused.status == NOT_QUORATE
        assert "cannot reach the majority: 2 of 3 votes needed, 1 here" in refused.text
    text = node.exec("domus", "status").stdout
    assert text.startswith("n3: this node cannot reach the majority") and "not quorate" in text
    shown = answer(node, "guest", "show", "web1")
    assert (shown["result"]["state"], shown["current"], shown["index"]) == ("running", False, knew)
    cluster.wait_node("n3", "lost")
    cluster.ask("volume", "create", "majority", "64K")
    assert cluster.status(node)["applied"] == knew
    cluster.lab.heal()
    cluster.settle()
    assert "majority" in node.exec("domus", "volume", "list").stdout
    assert cluster.page("web1").boot == page.boot
    cluster.ask("volume", "delete", "majority")


def test_an_order_is_not_waited_for_without_the_majority(cluster: Cluster) -> None:
    """A node that is cut off while a start is waited for says that it cannot know; the others start the guest, once."""
    cluster.define("web1")
    cluster.ask("guest", "stop", "web1", "--now")
    asked, target = cluster.others(cluster.leader())
    mark, agent = cluster.mark(), target.daemon_pid("agent")
    os.kill(agent, signal.SIGSTOP)
    waiting = subprocess.Popen(asked.command("domus", "guest", "start", "web1", "--on", target.name), text=True,
                               env=asked.environment(), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                               stderr=subprocess.PIPE)
    wait_for(lambda: domus(asked, "guest", "show", "web1")["state"] == "starting", 20, "it is not being started", 0.05)
    cluster.lab.isolate(asked.name)
    os.kill(agent, signal.SIGCONT)
    said, errors = waiting.communicate(timeout=60)
    assert (waiting.returncode, said) == (UNKNOWN, "")
    assert [any(words in line for words in ("not current: ", "outcome not known, since this node has lost quorum"))
            for line in errors.splitlines()] == [True, True], errors
    cluster.wait_guest("web1", state="running", node=target.name)
    cluster.lab.heal()
    cluster.settle()
    assert [len(pids) for pids in cluster.processes("web1").values()] == [1]
    assert len([event for event in cluster.events(mark) if event.startswith("web1: starting")]) == 1
