# SPDX-License-Identifier: Apache-2.0
"""Each kind of task is interrupted after each of its ledger entries, in each way. Then nothing stays behind, and a second run succeeds.

The test looks at the ledger from outside, so a task may be a step further when it is struck. test_tasks.c has policy's exact steps.
STRIDE=N tries every Nth entry."""

from __future__ import annotations

import itertools
import os
import shutil

import pytest

import figures
import history
from clusterkit import REFUSED, Cluster, refusal
from labkit import LabError, domus, wait_for
from recoverykit import build_site, is_back, lose_cluster
from taskkit import WAYS, await_none, begin, belongings, strike
from updatekit import released_agent

STRIDE = int(os.environ.get("STRIDE") or 1)
DELETE = "guest delete new --disks"
RESTORE = "cluster restore /srv/nas --passphrase-file /srv/passphrase --old-cluster-is-off"
# What prepares it, the task, and what removes its result.
KINDS = {
    "install": ("", "guest install new --image /srv/t/old.raw --ssh-key /srv/t/key --memory 64M --disk-size 2M --no-wait",
                f"guest destroy new; {DELETE}"),
    "define": ("", "guest define /srv/t/new.cfg --import", DELETE),
    "clone": ("", "guest clone gold new", DELETE),
    "template-create": ("", "template create new gold", "template delete new"),
    "template-instance": ("", "template instance base new", DELETE),
    "template-delete": ("template create new gold", "template delete new", ""),
    "restore": ("", "backup restore gold --as new", DELETE),
    "delete": ("guest clone gold new", DELETE, ""),
    "apply": ("", "apply /srv/t/site", f"{DELETE}; volume delete extra"),
}


@pytest.fixture(scope="module")
def furnished(formed):
    files = formed.lab.folder / "srv/t"
    for directory in ("site", "backups"):
        (files / directory).mkdir(parents=True)
    (files / "old.raw").write_bytes(b"data".ljust(1 << 20, b"\0"))
    shutil.copy(files / "old.raw", files / "data.raw")
    (files / "key").write_text("ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA lab\n")
    (files / "new.cfg").write_text('name = "new"\nmemory = 64\ntype = "hvm"\n'
                                   'disk = ["/srv/t/old.raw,raw,xvda,rw", "/srv/t/data.raw,raw,xvdb,rw"]\n')
    (files / "site/site").write_text("volume extra 1M\nguest new --template base\n")
    formed.define("gold")
    for command in ("guest disk add gold 1M", "template create base gold", "repository create nas /srv/t/backups", "backup create gold --to nas"):
        formed.ask(*command.split())


@pytest.fixture(scope="module")
def leftovers(build):
    """Their number after each run."""
    counts = []
    yield counts
    figures.write(build, "tasks", {"task.leftovers": {"value": sum(counts), "unit": "", "runs": len(counts)}})


def run(node, commands):
    for command in filter(None, commands.split("; ")):
        domus(node, *command.split(), timeout=180)


def repair(cluster, node):
    """A node that has crashed while it changed a volume is fenced, and that may switch it off again as it boots."""
    try:
        cluster.repair()
    except LabError:
        if node.is_on:
            raise
        cluster.repair()


def interrupt(cluster, node, command, way, entries):
    """False: the command has ended before that many entries."""
    other = cluster.others(node.name)[0]
    goal = domus(other, "status", "--current")["applied"] + entries
    with begin(node, *command.split()) as process:
        while process.poll() is None and domus(other, "ledger", "status")["applied"] < goal:
            pass
        if process.poll() is not None:
            assert process.returncode == 0, process.stderr.read()
            return False
        strike(cluster, node, process, way)
        process.communicate(timeout=180)
    repair(cluster, node)
    await_none(cluster)
    return True


def check_leftovers(cluster, expected, leftovers, entries):
    after = belongings(cluster)
    leftovers.append(sum(item not in expected[key] for key in after for item in after[key]))
    assert after == expected, f"after {entries} entries"


@pytest.mark.usefixtures("furnished")
@pytest.mark.parametrize("way", WAYS)
@pytest.mark.parametrize("kind", KINDS)
def test_each_step(cluster, leftovers, kind, way):
    prepare, command, remove = KINDS[kind]
    node, empty = cluster.node("n3"), belongings(cluster)
    for entries in itertools.count(1, STRIDE):
        run(node, prepare)
        before = belongings(cluster)
        struck = interrupt(cluster, node, command, way, entries)
        if kind == "apply" or belongings(cluster) == before:
            run(node, command)
        run(node, remove)
        check_leftovers(cluster, empty, leftovers, entries)
        if not struck:
            break
    assert entries > 1


@pytest.mark.parametrize("way", WAYS)
def test_cluster_restore(make_lab, tmp_path, leftovers, way):
    """Each try needs a new cluster, so the ways share the entries between them."""
    cluster = Cluster(make_lab(3))
    cluster.form()
    nas = build_site(cluster)
    shutil.copytree(nas, tmp_path / "nas")
    whole = belongings(cluster)
    for entries in itertools.count(1 + WAYS.index(way) * STRIDE, len(WAYS) * STRIDE):
        lose_cluster(cluster, ("passphrase",))
        shutil.copytree(tmp_path / "nas", nas)
        node = cluster.node("n3")
        struck = interrupt(cluster, node, RESTORE, way, entries)
        run(node, RESTORE)
        wait_for(lambda: is_back(cluster), 60, f"after {entries} entries the guests are not back", 0.2)
        await_none(cluster)
        check_leftovers(cluster, whole, leftovers, entries)
        assert not node.exec("find", "/run", "-maxdepth", "1", "-name", "domus-restore-*").stdout
        if not struck:
            break
    assert entries > len(WAYS)


def test_beside_agents_of_the_last_release(make_lab, build):
    """Until the last agent is updated, a clone runs in the client on old and new nodes, and there are no users."""
    lab, agent = make_lab(3, agents=False), released_agent(build, history.LAST_RELEASE, "domus-keep", "domus-launch")
    for node in lab.nodes:
        node.install(agent)
        node.agent("start")
    cluster = Cluster(lab)
    cluster.form()
    cluster.define("gold")
    for updated in lab.nodes:
        for node in lab.nodes:
            run(node, f"guest clone gold new; {DELETE}")
        updated.install(None)
        updated.agent("restart")
        cluster.settle()
        if updated.name != "n3":
            assert domus(updated, "task", "list") == []
            assert refusal(lambda: domus(updated, "user", "create", "anna")).status == REFUSED
    wait_for(lambda: cluster.ask("status")["level"] >= 9, 20, "the level does not rise")
    run(lab.nodes[0], "guest clone gold new; user create anna")
    assert [task["kind"] for task in domus(lab.nodes[0], "task", "list")] == ["clone"]
