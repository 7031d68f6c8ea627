# SPDX-License-Identifier: Apache-2.0
"""Timing profiles, tests of watchdogs and planned reloads, with real agents, corosync and domus-guardd."""

from __future__ import annotations

import contextlib
import os
import signal
from pathlib import Path

import pytest

from clusterkit import REFUSED, keeps, refusal
from conftest import numbers
from guardkit import bites, freezes, guarded, killed_agents, set_toothless, state
from labkit import Lab, wait_for
from outagekit import Writer


@pytest.fixture
def empty_lab():
    lab = Lab(f"timing-{os.getpid()}-{next(numbers)}")
    yield lab
    lab.down()


def harm(lab):
    return sum(count(node) for count in (bites, freezes, killed_agents) for node in lab.nodes)


def runtime(node, key):
    return int(node.exec("corosync-cmapctl", "-g", f"runtime.config.totem.{key}").stdout.split()[-1])


def guard(cluster, name):
    return cluster.ask("node", "show", name)["guard"]


def notes(cluster):
    done = cluster.node("n1").exec("domus", "check", check=False)
    return [line for line in done.stdout.splitlines() if line.startswith("note: ")]


def test_the_profile_changes_under_a_guest_and_steady_rides_out_an_outage(empty_lab):
    cluster = guarded(empty_lab, devices=True)
    with contextlib.closing(Writer(cluster)) as writer:
        assert any("profile fast" in note and "0.8 s without fencing" in note for note in notes(cluster))
        assert "note: timing: the ring and pool nbd share their only network" in notes(cluster)
        before = writer.witness()

        shown = cluster.ask("cluster", "timing", "steady")
        assert (shown["token_ms"], shown["unfenced_ms"], shown["unfrozen_ms"]) == (3100, 8720, 32480)
        for node in empty_lab.nodes:
            assert (runtime(node, "token"), runtime(node, "interface.0.knet_ping_timeout")) == (3100, 1550)
            assert (state(node).length_us, state(node).watchdog_s) == (40_000_000, 10)
            assert "token: 3000" in (node.folder / "etc/corosync.conf").read_text()
        assert guard(cluster, "n1")["wait_ms"] == 64500
        assert "timing profile: steady" in cluster.node("n2").exec("domus", "status").stdout
        assert writer.survives(7.5, everywhere=False)

        assert cluster.ask("cluster", "timing", "fast")["token_ms"] == 700
        assert all(state(node).watchdog_s == 4 and state(node).length_us < 20_000_000 for node in empty_lab.nodes)
        assert writer.witness() == before and not harm(empty_lab)


def test_a_change_that_cannot_reach_all_hosts_changes_nothing_and_apply_finishes_half_of_one(empty_lab):
    cluster = guarded(empty_lab, arm=False)
    files = [node.folder / "etc/corosync.conf" for node in empty_lab.nodes]
    before = [file.read_text() for file in files]
    cluster.node("n3").agent("stop")
    assert "nothing was changed: n3" in str(refusal(lambda: cluster.ask("cluster", "timing", "steady")))
    assert [file.read_text() for file in files] == before
    files[0].write_text(before[0].replace("token: 600", "token: 3000"))
    assert "warning: corosync: corosync.conf has another token" in cluster.node("n1").exec("domus", "check", check=False).stdout
    files[0].write_text(before[0])

    cluster.node("n3").crash()
    cluster.wait_node("n3", "lost")
    failed = refusal(lambda: cluster.ask("cluster", "timing", "steady"))
    assert failed.status == REFUSED and "n3 is not in the ring" in str(failed)
    assert cluster.ask("cluster", "timing")["profile"] == "fast"
    shown = cluster.ask("cluster", "timing", "steady", "--keep-token")
    assert (shown["profile"], shown["token_ms"]) == ("steady", 700)

    cluster.repair()
    site = empty_lab.folder / "site"
    site.mkdir()
    (site / "site").write_text("timing steady\n")
    assert "with a short token" in cluster.node("n2").exec("domus", "diff", str(site), check=False).stdout
    cluster.ask("apply", str(site), "--yes")
    assert [runtime(node, "token") for node in empty_lab.nodes] == [3100] * 3
    assert "timing" not in cluster.node("n2").exec("domus", "diff", str(site)).stdout


def test_a_watchdog_is_measured_and_one_that_does_not_bite_is_not_used(empty_lab):
    cluster = guarded(empty_lab, token=1000)
    n1, n3 = cluster.node("n1"), cluster.node("n3")
    assert "note: node n3: its watchdog lab_wdt is not tested" in notes(cluster)
    assert n1.exec("domus", "guard", "test", "n3", check=False).returncode == 2

    set_toothless(n3, True)
    failed = refusal(lambda: cluster.ask("guard", "test", "n3", "--yes"))
    assert failed.status == 1 and "did not reset n3" in str(failed)
    assert not guard(cluster, "n3")["armed"] and n1.exec("domus", "check", check=False).returncode == 1
    wait_for(lambda: not state(n3).test, 10, "the watchdog is not fed again")
    set_toothless(n3, False)

    (n3.folder / "sluggish").touch()
    cluster.ask("guard", "test", "n3", "--yes", "--no-wait")
    assert "no majority" in str(refusal(lambda: cluster.ask("guard", "test", "n2", "--yes")))
    cluster.wait_node("n3", "lost", 30)
    empty_lab.boot("n3")
    cluster.settle()
    cluster.wait_armed()
    tested = guard(cluster, "n3")
    assert tested["test"]["state"] == "passed" and tested["test"]["measured_ms"] > 6000 and bites(n3) == 1
    assert tested["wait_ms"] == tested["ttl_ms"] * 11 // 10 + tested["test"]["measured_ms"] + 500
    assert not [note for note in notes(cluster) if "node n3" in note]


def test_the_packages_hook_returns_when_the_longer_times_are_in_force(empty_lab):
    cluster = guarded(empty_lab)
    n1 = cluster.node("n1")
    assert not n1.exec("sh", str(Path(__file__).parents[2] / "packaging/package-hook"), "updating").stderr
    assert state(n1).watchdog_s == 60 and state(n1).length_us > 120_000_000
    n1.pause()
    keeps(lambda: not bites(n1), "the host was reset", 5)
    n1.resume()
    n1.exec("rm", "/run/domus/guard.update")
    cluster.settle()
    cluster.wait_armed()
    assert state(n1).watchdog_s == 4 and not harm(empty_lab)


def test_a_reload_from_a_slow_disk_resets_no_host_and_only_the_agent_is_spared_by_the_oom_killer(empty_lab):
    cluster = guarded(empty_lab)
    n1, first = cluster.node("n1"), cluster.run(on="n1")
    agent, (qemu,) = Path(f"/proc/{n1.daemon_pid('agent')}"), n1.guests()
    assert Path(f"/proc/{qemu}/oom_score_adj").read_text() != "-1000\n"
    log = n1.logs()["agentd"].read_text()
    assert ((agent / "oom_score_adj").read_text() == "-1000\n") != ("without protection from the OOM killer" in log)

    (n1.board / "slow-disk").touch()
    os.kill(n1.daemon_pid("guardd"), signal.SIGHUP)
    wait_for(lambda: state(n1).watchdog_s == 60, 10, "no longer timeout is granted")
    assert guard(cluster, "n1")["wait_ms"] > 120_000
    keeps(lambda: not harm(empty_lab), "the reload did harm", 5)
    (n1.board / "slow-disk").unlink()
    wait_for(lambda: guard(cluster, "n1")["watchdog_s"] == 4, 10, "the timeout stays long")
    cluster.wait_armed()
    assert cluster.page().boot == first.boot and not harm(empty_lab)
