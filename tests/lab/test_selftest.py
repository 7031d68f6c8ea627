# SPDX-License-Identifier: Apache-2.0
"""domus selftest: it passes on a sound site, names what is wrong with another, and leaves no trace."""

from __future__ import annotations

import json
import shutil
import tarfile
from contextlib import ExitStack, contextmanager

import pytest

import figures
import jobkit
from clusterkit import REFUSED, refusal
from datakit import bare_guest
from labkit import wait_for
from taskkit import await_none, begin, belongings, open_tasks, strike

RUN_S = 1800
REPOSITORY = "/srv/backup"
NODES = ("n1", "n2", "n3")
QEMU = "/usr/bin/qemu-system-x86_64"


@pytest.fixture
def site(cluster):
    """The cluster with a repository. Afterwards it has all that it had before, and nothing else."""
    if not cluster.ask("repository", "list"):
        cluster.node("n1").shell(f"mkdir -p {REPOSITORY}")
        cluster.ask("repository", "create", "nas", REPOSITORY)
        wait_for(lambda: len(cluster.ask("repository", "list")[0]["seen_by"]) == 3, 120, "a node does not see the repository")
    before = traces(cluster)
    yield cluster
    await_none(cluster)
    assert traces(cluster) == before


def traces(cluster):
    """All that a self-test could leave behind."""
    files = cluster.node("n2").exec("find", "/srv", "-name", "*selftest*").stdout.split()
    return {"files": files, **{kind: [one for one in found if "selftest" in str(one)] for kind, found in belongings(cluster).items()
                               if kind != "files"}}


def selftest(cluster):
    """Its exit status, its result and its standard error."""
    done = cluster.node("n1").exec("domus", "selftest", "--json", check=False, timeout=RUN_S)
    return done.returncode, json.loads(done.stdout)["result"], done.stderr


def rows(result, outcome):
    return [(row["subject"], row["step"], row["node"]) for row in result["steps"] if row["result"] == outcome]


@contextmanager
def read_only(cluster, path, *names):
    with ExitStack() as mounts:
        for node in map(cluster.node, names):
            node.exec("mount", "--bind", "-o", "ro", path, path)
            mounts.callback(node.exec, "umount", "--lazy", path)
        yield


@contextmanager
def bystanders(cluster):
    """A running guest, and a rule, a job and a backup job that would disturb any guest that they select."""
    cluster.ask("volume", "create", "other", "1M")
    cluster.ask("guest", "define", "-", stdin=bare_guest("other", "other"))
    cluster.ask("guest", "start", "other", "--on", "n2")
    cluster.ask("policy", "apply", "-", "--force", stdin="forbid * on node n1 n3\n")
    cluster.ask("backup", "job", "set", "all", "guests=*", "daily=1")
    jobkit.create(cluster, "watch", "true", "nodes=n1", "event=guest.*,backup.*,volume.*", "match=subject=selftest*")
    wait_for(lambda: cluster.guest("other")["backups"]["last"], 120, "the job makes no backup")
    yield
    for line in ("job delete watch", "backup job delete all", "guest destroy other", "guest delete other --disks"):
        cluster.ask(*line.split())
    cluster.ask("policy", "apply", "-", "--force", stdin="")


def test_a_sound_site_passes_and_its_guests_notice_nothing(site, build):
    with bystanders(site):
        other, mark = site.guest("other"), site.mark()
        status, result, errors = selftest(site)
        assert (status, rows(result, "failed")) == (0, []), (result, errors)
        assert not open_tasks(site)
        assert site.guest("other")["revision"] == other["revision"]
        assert not site.ask("job", "show", "watch")["runs"]
        events = site.ask("events", "--after", str(mark))["events"]
        assert {event["actor"]["type"] for event in events} == {"cluster", "user"}
    passed = rows(result, "passed")
    for subject in ("pool default, raw", "pool default, qcow2"):
        steps = [(step.split(" (")[0], node) for one, step, node in passed if one == subject]
        assert {(step, node) for step in ("start", "write", "zero", "trim") for node in NODES} <= set(steps)
        assert {("migrate to n1", "n3"), ("migrate to n2", "n1"), ("migrate to n3", "n2"), ("snapshot", "n3"), ("revert", "n3"),
                ("clone", "n3"), ("back up changes", "n3"), ("restore", "n3"), ("start restored", "n1")} <= set(steps)
    assert {node for _, step, node in passed if step == "back up (nas)"} == set(NODES)
    assert [row[1:] for row in passed if row[0] == "network br0"] == [("start", "n1"), ("reach n1", "n2"), ("reach n1", "n3")]
    figures.write(build, "nas", {"selftest.seconds": {"value": round(result["ms"] / 1000, 1), "unit": "s", "runs": 1}})


def test_a_failure_names_the_step_and_the_setting(site):
    n2 = site.node("n2")
    with read_only(site, "/srv/domus", *NODES):
        done = site.node("n1").exec("domus", "selftest", check=False, timeout=RUN_S)
    assert done.returncode == 1 and "0 passed" in done.stdout
    assert "Read-only file system" in done.stdout and done.stdout.count("FAILED") >= 6
    assert "of pool default, raw on n1" in done.stderr and "export options rw and no_root_squash" in done.stderr
    assert "pool default, raw on n1" in site.ask("task", "list")[-1]["result"]
    n2.exec("domus", "report", "/srv/report.tar.gz", timeout=300)
    with tarfile.open(site.lab.folder / "srv/report.tar.gz") as report:
        last = json.load(report.extractfile(next(name for name in report.getnames() if name.endswith("selftest.json"))))
    assert last["state"] == "failed" and done.stdout in last["output"]


@pytest.mark.parametrize("way", ["task", "ctrl-c", "agent", "node"])
def test_nothing_stays_when_it_is_killed(site, way):
    n1 = site.node("n1")
    with begin(n1, "selftest") as command:
        seen = next((line for line in command.stdout if "back up (nas)" in line), "")
        assert "passed" in seen and traces(site)["guests"]
        task = open_tasks(site)[0]["id"]
        assert refusal(lambda: site.ask("volume", "create", f"selftest-{task}-mine", "1M")).status == REFUSED
        mark = site.mark()
        strike(site, n1, command, way)
        assert command.wait(120) != 0
    await_none(site)
    assert site.ask("task", "show", str(task))["state"] == ("cancelled" if way == "ctrl-c" else "lost")
    if way != "node":       # a crashed node that may still write to a disk is fenced, whosever it is
        assert not site.ask("events", "--after", str(mark), "--kind", "fence.*")["events"]
    site.repair()


def test_one_node_cannot_write_to_the_repository(site):
    with read_only(site, REPOSITORY, "n2"):
        status, result, errors = selftest(site)
    assert status == 1 and rows(result, "failed") == [("pool default, raw", "back up (nas)", "n2")]
    assert f"mounts {REPOSITORY}" in errors


def test_a_missing_repository_is_not_waited_for(site):
    place, away = site.lab.folder / "srv/backup", site.lab.folder / "srv/away"
    place.rename(away)
    try:
        wait_for(lambda: len(site.ask("repository", "list")[0]["missing_on"]) == 3, 120, "a node still sees the repository")
        status, result, _ = selftest(site)
        assert not open_tasks(site)
    finally:
        away.rename(place)
    assert status == 1 and {row["why"] for row in result["steps"] if row["result"] == "failed"} == {
        f"repository nas is missing on {node}" for node in NODES}
    wait_for(lambda: len(site.ask("repository", "list")[0]["seen_by"]) == 3, 120, "a node does not see the repository")


def test_a_node_whose_qemu_fails_shows_that_error(site):
    """The cluster then starts the guest on another node, which is not what a person needs to know."""
    n2, script = site.node("n2"), site.lab.folder / "srv/broken-qemu"
    script.write_text('#!/bin/sh\ncase "$*" in *guest=selftest*) echo "out of order" >&2; exit 1 ;; esac\nexec /run/qemu "$@"\n')
    script.chmod(0o755)
    n2.shell(f"touch /run/qemu && mount --bind {QEMU} /run/qemu && mount --bind /srv/broken-qemu {QEMU}")
    try:
        status, result, _ = selftest(site)
    finally:
        n2.exec("umount", "--lazy", QEMU, "/run/qemu")
    starts = [row for row in result["steps"] if row["step"].startswith("start (") and row["node"] == "n2"]
    assert status == 1 and ["out of order" in row["why"] for row in starts] == [True, True], starts


def test_a_guest_starts_on_the_replaced_disk(site):
    """Only n1 renames wrongly, so this also shows that the renames are not done by the guest's node."""
    n1, shared = site.node("n1"), site.lab.folder / "srv"
    shutil.copy("/usr/bin/ln", shared / "ln")
    (shared / "stale-ln").write_text('#!/bin/sh\nold=${4%.*}-replaced.${4##*.}\n[ -e "$old" ] && exec /srv/ln "$old" "$4"\nexec /srv/ln "$@"\n')
    (shared / "stale-ln").chmod(0o755)
    n1.exec("mount", "--bind", "/srv/stale-ln", "/usr/bin/ln")
    try:
        status, result, errors = selftest(site)
    finally:
        n1.exec("umount", "--lazy", "/usr/bin/ln")
    assert status == 1 and rows(result, "failed") == [(f"pool default, {kind}", "restore (nas)", "n3") for kind in ("raw", "qcow2")]
    assert {row["why"] for row in result["steps"] if row["result"] == "failed"} == {"the guest runs on the disk that was replaced"}
    assert "lookupcache" in errors


def test_two_pools_and_a_network_that_is_not_connected(site):
    for node in site.lab.nodes:
        node.shell("mkdir -p /srv/second && ip link add name br7 up type bridge")
    site.ask("pool", "create", "second", "/srv/second")
    site.ask("network", "create", "island", "br7")
    site.ask("node", "drain", "n3")
    wait_for(lambda: len(site.ask("network", "show", "island")["nodes"]) == 3, 120, "a node does not report its bridge")
    status, result, errors = selftest(site)
    assert status == 1 and rows(result, "failed") == [("network island", "reach n1", "n2")] and "br7 has a port" in errors
    assert ("cluster", "start", "n3") in rows(result, "skipped")
    assert [step for _, step, _ in rows(result, "passed") if step.startswith("move")] == 2 * ["move to second"] + 2 * ["move to default"]
    site.ask("network", "delete", "island")
    site.ask("pool", "delete", "second")
