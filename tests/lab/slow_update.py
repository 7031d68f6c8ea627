# SPDX-License-Identifier: Apache-2.0
"""`domus cluster update` in trouble, in small clusters and under the guard; and the way from the last release."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path
from typing import Callable

from clusterkit import REFUSED, Cluster, refusal
from guardkit import bites, freezes, guarded
from labkit import Lab, domus, wait_for
from shellkit import Shell
from updatekit import hosts, released_agent

LAST_RELEASE = "6b836c10"    # its agents speak version 8


def formed(lab: Lab) -> Cluster:
    cluster = Cluster(lab)
    cluster.form()
    return cluster


def expect(done: subprocess.CompletedProcess, status: int, text: str) -> None:
    print(done.stdout, done.stderr)
    assert done.returncode == status and text in (done.stderr if status else done.stdout)


def test_a_failure_stops_the_walk(lab: Lab) -> None:
    """So does a crash in the middle of an installation. The bare command goes on with the first one's options."""
    cluster = formed(lab)
    boot = cluster.run("web1", on="n2").boot
    n1, n2, n3 = hosts(cluster, *["empty qemu\n"] * 3)
    n2.broken.write_bytes(b"unpacking\nE: no space \xff\x1b left\nbye\n")
    expect(n1.update("--only-domus"), 1, "E: no space ?? left")
    assert "the update has stopped: n2" in cluster.ask("status")["alarms"][0]
    assert json.loads(n1.update("--follow", "--json").stdout)["result"]["state"] == "stopped"
    expect(n1.update("--dry-run"), REFUSED, "--cancel")
    n2.broken.unlink()
    n2.hold.touch()
    n1.update("--no-wait")
    wait_for(lambda: len(n2.changes()) == 2, 30, "n2 does not install again")
    n2.node.crash()
    n2.hold.unlink()
    lab.boot("n2")
    expect(n1.update("--follow"), 1, "n2 went down while it installed")
    assert (len(n2.changes()), n3.changes()) == (2, [])
    expect(n1.update(), 0, "the update is done")
    assert n1.changes() == n3.changes() == ["install domus empty"]
    assert (cluster.guest()["node"], cluster.page().boot, cluster.settle()["alarms"]) == ("n2", boot, [])


def test_one_node(make_lab: Callable[..., Lab]) -> None:
    """Mistakes change nothing. The node reboots only without guests."""
    cluster = formed(make_lab(1))
    n1, = hosts(cluster, "Reading package lists\n")
    expect(n1.update("n1", "n7"), 3, "n7")
    expect(n1.update(""), 2, "empty")
    expect(n1.update("--reboot", "soon"), 2, "never")
    expect(n1.update("--cancel", "n1"), 2, "no nodes")
    expect(n1.update("--cancel"), REFUSED, "no update")
    expect(n1.update(), REFUSED, "line 1")
    n1.pending.write_text("keep vim\n" * 200_000)
    expect(n1.update(), REFUSED, "too long")
    n1.program.chmod(0o644)
    expect(n1.update(), REFUSED, "is not executable")
    assert not n1.changes()
    n1, = hosts(cluster, "reboot linux-image\n")
    cluster.run("web1")
    expect(n1.update(), REFUSED, "web1 cannot leave n1")
    expect(n1.update("--reboot", "never"), 0, "needed; do it yourself")
    cluster.ask("guest", "destroy", "web1")
    n1.update("--reboot", "always", "--no-wait")
    n1.reboot()
    assert cluster.ask("cluster", "update", "--follow")["hosts"][0]["rebooted"]
    assert n1.changes() == ["install all keep", "reboot"]


def test_a_pair(make_lab: Callable[..., Lab]) -> None:
    """Neither half is fenced for its new corosync and agent. A cancelled update finishes its host."""
    cluster = formed(make_lab(2))
    boot = cluster.run("web1", on="n1").boot
    n1, n2 = hosts(cluster, "empty corosync\n", "reboot linux-image\n")
    expect(n1.update(), REFUSED, "add an arbiter")
    n1.hold.touch()
    n1.update("--reboot", "never", "--no-wait")
    n1.await_call("install all empty")
    expect(n2.update("--cancel", "--no-wait"), 0, "ends after this host")
    n1.node.corosync("restart")
    n1.node.agent("restart")
    n1.hold.unlink()
    expect(n2.update("--follow"), 1, "cancelled")
    assert (cluster.guest()["node"], cluster.page().boot, n2.changes()) == ("n1", boot, [])


def test_under_the_guard() -> None:
    """No guest freezes and no watchdog bites, while one host reboots and another one restarts its agent under the guest."""
    lab = Lab("update-guard")
    try:
        cluster = guarded(lab)
        boot = cluster.run("web1", on="n2").boot
        n1, n2, n3 = hosts(cluster, "reboot\n", "keep domus-agent\n", "")
        n2.hold.touch()
        n1.update("--no-wait")
        n1.reboot()
        n2.await_call("install all keep")
        n2.node.agent("restart")
        n2.hold.unlink()
        expect(n3.update("--follow"), 0, "the update is done")
        assert (cluster.guest()["node"], cluster.page().boot) == ("n2", boot)
        assert not any(bites(node) or freezes(node) for node in lab.nodes)
    finally:
        lab.down()


def test_from_the_last_release(make_lab: Callable[..., Lab], build: Path) -> None:
    """A guest runs on, and migrates between old and new agents. The new level waits for the last agent."""
    old = released_agent(build, LAST_RELEASE, "domus-launch")
    lab = make_lab(3, agents=False)
    for node in lab.nodes:
        node.install(old)
        node.agent("start")
    cluster = formed(lab)
    boot = cluster.run("web1", on="n1").boot
    n1, n2, n3 = hosts(cluster, *["keep vim\n"] * 3)
    for host, target in ((n1, "n2"), (n3, "n3"), (n2, "n1")):
        assert cluster.ask("status")["level"] == 8
        host.node.install(None)
        host.node.agent("restart")
        cluster.settle()
        assert cluster.run("web1", on=target).boot == boot
        wait_for(lambda: domus(n1.node, "top")[0]["usage"], 30, f"n1 has no figures of {target}")
    wait_for(lambda: cluster.ask("status")["level"] >= 9, 20, "the level does not rise")
    expect(n1.update(), 0, "the update is done")
    assert cluster.page().boot == boot


def test_machines_of_the_last_release(make_lab: Callable[..., Lab], build: Path) -> None:
    """A process and saved memory of layout 2 keep it. Only a cold start after the last agent's update gives layout 3."""
    old = released_agent(build, LAST_RELEASE, "domus-launch", "domus-keep")
    lab = make_lab(3, agents=False)
    for node in lab.nodes:
        node.install(old)
        node.agent("start")
    cluster = formed(lab)
    runs, saved = (Shell(cluster, name).create(tablet=True) for name in ("runs", "saved"))
    boots = runs.boot(), saved.boot()
    saved.do("save")
    for node in cluster.others("n1"):
        node.install(None)
        node.agent("restart")
        cluster.settle()
    assert refusal(lambda: domus(cluster.node("n2"), "guest", "set", "runs", "hyperv=on")).status == REFUSED
    assert runs.do("migrate", "n2")["layout"] == 2
    cluster.node("n1").install(None)
    cluster.node("n1").agent("restart")
    wait_for(lambda: cluster.settle()["level"] >= 9, 60, "the level does not rise")
    saved.do("start", "--on", "n2")
    for guest, boot in zip((runs, saved), boots):
        assert (guest.do("migrate", "n3")["layout"], guest.boot()) == (2, boot)
    devices = "grep . /sys/bus/pci/devices/*/device"
    before = runs(devices)
    assert runs.do("reboot", "--now")["layout"] == 3
    assert runs.boot() != boots[0] and runs(devices) == before


def test_a_program_that_cannot_run(make_lab: Callable[..., Lab]) -> None:
    (n1,) = hosts(formed(make_lab(1)), "keep domus\n")
    for mode, text in ((0o644, "chmod +x"), (0o777, "chmod o-w")):
        n1.program.chmod(mode)
        expect(n1.update("--dry-run"), REFUSED, text)
    n1.program.chmod(0o755)
    n1.program.write_bytes(n1.program.read_bytes().replace(b"\n", b"\r\n"))
    expect(n1.update("--dry-run"), REFUSED, "Windows line ends")
