# SPDX-License-Identifier: Apache-2.0
"""Tasks: they outlive their terminal, and whatever ends one, the same command can be run again."""

from __future__ import annotations

import json
import os
import pty
import re
import signal

import pytest

from clusterkit import REFUSED, refusal
from labkit import domus, wait_for
from labproc import catches
from taskkit import await_none, begin, belongings, disconnect, held, open_tasks, renames_held, strike, workers


@pytest.fixture
def gold(cluster):
    """The second disk of the guest gold."""
    if "gold" not in cluster.numbers:
        cluster.define("gold")
        cluster.ask("guest", "disk", "add", "gold", "1M")
    yield cluster.disk(cluster.guest("gold")["spec"]["disks"][1]["volume"])
    cluster.repair()
    await_none(cluster)
    if "copy" in belongings(cluster)["guests"]:
        cluster.ask("guest", "delete", "copy", "--disks")


def at_second_disk(cluster):
    """The id of the clone, once it has copied the first disk."""
    def find():
        return next((task["id"] for task in open_tasks(cluster) if (task["progress"] or {}).get("name", "copy") != "copy"), None)
    return str(wait_for(find, 30, "no task copies the second disk", 0.02))


def test_a_hang_up_detaches(cluster, gold):
    n1, n3 = cluster.node("n1"), cluster.node("n3")
    with held(gold), begin(n1, "guest", "clone", "gold", "copy") as clone:
        task = at_second_disk(cluster)
        clone.send_signal(signal.SIGHUP)
        assert clone.wait(30) == -signal.SIGHUP
        second = n3.exec("domus", "guest", "clone", "gold", "copy", check=False)
        assert second.returncode == REFUSED and f"task {task} (clone, by root)" in second.stderr
        assert re.search(rf"^{task} +clone +copy +running, 0 % +root +n1 ", n3.exec("domus", "task", "list").stdout, re.M)
        assert f"task wait {task}" in n3.exec("domus", "node", "drain", "n1").stderr
        follow = begin(n3, "task", "log", task, "--follow")
    assert n3.exec("domus", "task", "wait", task).stdout == f"task {task} (clone copy) is done\n"
    assert follow.communicate(timeout=30)[0] == "copy is a clone of gold; start it with `domus guest start copy`\n"
    assert "done" in n3.exec("domus", "task", "show", task).stdout
    assert refusal(lambda: domus(n3, "task", "cancel", task)).status == REFUSED
    failed = domus(n3, "task", "list")[-1]
    assert (failed["state"], failed["exit_code"]) == ("failed", REFUSED) and f"task {task}" in failed["result"]
    assert n1.exec("domus", "task", "wait", str(failed["id"]), check=False).returncode == REFUSED


@pytest.mark.parametrize("way, state, status", [("ctrl-c", "cancelled", -signal.SIGINT), ("cancel", "cancelled", 1),
                                                ("task", "lost", 1), ("agent", "lost", None)])
def test_an_interrupted_task_leaves_nothing(cluster, gold, way, state, status):
    node, before = cluster.node("n2"), belongings(cluster)
    with held(gold), begin(node, "guest", "clone", "gold", "copy", "--json") as clone:
        task = at_second_disk(cluster)
        strike(cluster, node, clone, way)
        wait_for(lambda: (shown := cluster.ask("task", "show", task))["cancelled_by"] or shown["state"] == "lost", 30, "it runs on", 0.02)
        output, errors = clone.communicate(timeout=90)
    assert clone.returncode == status if status else clone.returncode > 0
    assert f"task {task}" in errors and f"task {task}" in json.loads(output)["error"]["message"]
    cluster.settle()
    assert cluster.ask("task", "show", task)["state"] == state
    domus(node, "guest", "clone", "gold", "copy")
    domus(node, "guest", "delete", "copy", "--disks")
    assert belongings(cluster) == before


def test_a_task_that_loses_its_connection_is_named(cluster, gold):
    node, before = cluster.node("n2"), belongings(cluster)
    with held(gold), begin(node, "guest", "clone", "gold", "copy", "--json") as clone:
        task = at_second_disk(cluster)
        disconnect(*workers(node))
        output, errors = clone.communicate(timeout=90)
    message = f"task {task} (clone copy) failed: its connection to the agent was closed"
    assert (clone.returncode, errors, json.loads(output)["error"]["message"]) == (7, f"domus: {message}\n", message)
    await_none(cluster)
    assert belongings(cluster) == before


@pytest.mark.parametrize("command, code", [("volume clone {} twin", "unknown"), ("backup create gold --to /srv/domus", "failed")])
def test_ctrl_c_in_a_wait_is_an_error_in_json(cluster, gold, command, code):
    with held(gold), begin(cluster.node("n1"), *command.format(gold.stem).split(), "--json") as waiting:
        wait_for(lambda: open_tasks(cluster) and catches(waiting.pid, signal.SIGINT), 30, "it does not wait", 0.02)
        waiting.send_signal(signal.SIGINT)
        output = waiting.communicate(timeout=30)[0]
    assert (waiting.returncode, json.loads(output)["error"]["code"]) == (-signal.SIGINT, code)


def test_the_leftovers_of_a_lost_node_wait_for_its_proof(cluster, gold):
    node, before = cluster.node("n3"), belongings(cluster)
    node.fault("fail")
    with held(gold), begin(node, "guest", "clone", "gold", "copy"):
        task = at_second_disk(cluster)
        node.crash()
    cluster.wait_node("n3", "lost")
    cluster.ask("task", "cancel", task)
    assert "default/copy" in cluster.ask("task", "show", task)["leftovers"] and cluster.disk("copy").exists()
    assert "n3, which is not online" in str(refusal(lambda: cluster.ask("task", "log", task)))
    with begin(cluster.node("n1"), "guest", "clone", "gold", "copy") as again:
        wait_for(lambda: again.poll() is not None or len(open_tasks(cluster)) == 2, 30, "the second clone does not begin")
        assert again.poll() is None, again.stderr.read()
        cluster.ask("node", "confirm-off", "n3", "--yes")
        assert again.wait(90) == 0, again.stderr.read()
    cluster.ask("guest", "delete", "copy", "--disks")
    assert belongings(cluster) == before


def test_a_restore_refuses_a_start_and_a_rename(cluster, gold):
    nas = cluster.lab.folder / "srv/nas"
    nas.mkdir()
    cluster.ask("guest", "clone", "gold", "copy")
    cluster.ask("backup", "create", "copy", "--to", "/srv/nas")
    with held(next(nas.rglob("disk1.qcow2"))):
        restore = begin(cluster.node("n1"), "backup", "restore", "copy")
        (task,) = wait_for(lambda: [task for task in open_tasks(cluster) if task["object"]], 30, "no restore", 0.02)
        for words in (("start", "copy"), ("rename", "copy", "other")):
            refused = refusal(lambda: domus(cluster.node("n2"), "guest", *words))
            assert refused.status == REFUSED and f"task {task['id']} (restore, by root)" in refused.text
    errors = restore.communicate(timeout=90)[1]
    assert restore.returncode == 0, errors


def test_a_restore_whose_swap_is_refused_changes_nothing(cluster, gold):
    nas = cluster.lab.folder / "srv/refused"
    nas.mkdir()
    cluster.ask("guest", "clone", "gold", "copy")
    cluster.ask("backup", "create", "copy", "--to", "/srv/refused")
    before, spec = belongings(cluster), cluster.guest("copy")["spec"]
    with held(next(nas.rglob("disk1.qcow2"))):
        restore = begin(cluster.node("n1"), "backup", "restore", "copy")
        kept = next(name for line in restore.stdout for name in re.findall(r"copy-replaced[-\d]*", line))
        cluster.ask("volume", "create", kept, "1M")
    said, errors = restore.communicate(timeout=90)
    assert restore.returncode == REFUSED and f"default/{kept} is not free" in errors
    assert "copy is unchanged" in said
    cluster.ask("volume", "delete", kept)
    assert (belongings(cluster), cluster.guest("copy")["spec"]) == (before, spec)


@pytest.mark.parametrize("way, state", [("ctrl-c", "cancelled"), ("agent", "lost")])
def test_a_restore_that_is_interrupted_too_late_says_so(cluster, way, state):
    node, name, said = cluster.node("n1"), f"late-{state}", "the backup was already restored"
    (cluster.lab.folder / "srv" / name).mkdir()
    cluster.define(name)
    cluster.ask("backup", "create", name, "--to", f"/srv/{name}")
    with renames_held(cluster), begin(node, "backup", "restore", name) as restore:
        wait_for(lambda: (f"{name}-replaced", "ready") in belongings(cluster)["volumes"], 60, "no volume is replaced", 0.02)
        (task,) = open_tasks(cluster)
        strike(cluster, node, restore, way)
        errors = restore.communicate(timeout=90)[1]
    cluster.settle()
    await_none(cluster)
    ended = cluster.ask("task", "show", str(task["id"]))
    assert ended["state"] == state and said in ended["result"]
    assert said in errors or f"see `domus task show {task['id']}`" in errors
    wait_for(lambda: cluster.disk(name).exists() and cluster.disk(f"{name}-replaced").exists()
             and not any(volume["doing"] for volume in cluster.ask("volume", "list")), 60, "the renames do not end")


def test_many_at_once(cluster):
    """A submission can be applied together with other entries, before its agent hears the outcome."""
    clones = [begin(cluster.node(f"n{number % 2 + 1}"), "guest", "clone", "none", f"many{number}") for number in range(24)]
    assert {clone.communicate(timeout=120)[1] for clone in clones} == {"domus: guest clone: none: no such guest; see `domus guest list`\n"}


def test_no_wait_and_keys(cluster, gold):
    n1, n2 = cluster.node("n1"), cluster.node("n2")
    words = ("domus", "guest", "clone", "gold", "copy", "--no-wait", "--idempotency-key", "monday")
    with held(gold):
        task = n1.exec(*words).stdout
        assert n2.exec(*words).stdout == task == at_second_disk(cluster) + "\n"
    assert domus(n2, "task", "wait", task.strip())["state"] == "done"
    early = n1.exec("domus", "guest", "clone", "none", "other", "--no-wait", "--json", check=False)
    assert early.returncode == 3 and json.loads(early.stdout)["error"]["code"] == "not-found"
    assert domus(n1, "task", "wait", str(domus(n1, "guest", "delete", "copy", "--disks", "--no-wait")["task"]))["kind"] == "delete"


def test_a_stopped_follower_holds_nothing_up(cluster, gold):
    with held(gold):
        clone = begin(cluster.node("n1"), "guest", "clone", "gold", "copy")
        task = at_second_disk(cluster)
        clone.send_signal(signal.SIGSTOP)
    cluster.ask("task", "wait", task)
    clone.send_signal(signal.SIGCONT)
    assert "copy is a clone" in clone.communicate(timeout=30)[0] and clone.returncode == 0


@pytest.mark.parametrize("answer, status", [(b"n\n", REFUSED), (b"y\n", 0), (None, -signal.SIGHUP)])
def test_a_question_reaches_the_terminal(cluster, gold, answer, status):
    cluster.ask("guest", "clone", "gold", "copy")
    ours, theirs = pty.openpty()
    with begin(cluster.node("n1"), "guest", "delete", "copy", "--disks", stdin=theirs) as delete:
        asked = b""
        while not asked.endswith(b"[y/N] "):
            asked += os.read(delete.stderr.fileno(), 1) or pytest.fail(f"no question: {asked}")
        if answer:
            os.write(ours, answer)
        else:
            delete.send_signal(signal.SIGHUP)
        assert delete.wait(30) == status
    os.close(ours)
    os.close(theirs)
    await_none(cluster)
    assert ("copy" in belongings(cluster)["guests"]) == bool(status)


def test_a_task_has_its_callers_directory_and_descriptors(cluster):
    here = cluster.lab.folder / "srv/here"
    here.mkdir()
    (here / "old.raw").write_bytes(b"data".ljust(1 << 20, b"\0"))
    (here / "old.cfg").write_text('name = "old"\nmemory = 64\ntype = "hvm"\ndisk = ["/srv/here/old.raw,raw,xvda,rw"]\n')
    for source in ("old.cfg", "- <old.cfg", "<(cat old.cfg)"):
        cluster.node("n1").exec("bash", "-c", f"cd /srv/here && domus guest define --import {source}")
        assert cluster.ask("task", "list", "--current")[-1]["kind"] == "define"
        assert cluster.disk(cluster.guest("old")["volumes"][0]["name"]).read_bytes()[:4] == b"data"
        cluster.ask("guest", "delete", "old", "--disks")


def test_another_mount_namespace_runs_the_command_itself(cluster, gold):
    before = cluster.ask("task", "list", "--all", "--current")
    cluster.node("n1").exec("unshare", "--mount", "domus", "guest", "clone", "gold", "copy")
    assert {task["kind"] for task in cluster.ask("task", "list", "--all", "--current") if task not in before} == {"copy"}


def test_the_clusters_own_work_is_listed(cluster):
    cluster.run("web1", "n1")
    cluster.ask("backup", "create", "web1", "--to", "/srv/domus")
    cluster.ask("node", "drain", "n1")
    await_none(cluster)
    assert [(task["kind"], task["object"]["name"], task["state"]) for task in cluster.ask("task", "list")[-3:]] == [
        ("backup", "web1", "done"), ("drain", "n1", "done"), ("migrate", "web1", "done")]
