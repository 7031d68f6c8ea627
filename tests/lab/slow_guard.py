# SPDX-License-Identifier: Apache-2.0
"""The guard in a cluster without fence devices: real agents, QEMUs and domus-guardd, and a played watchdog."""

from __future__ import annotations

import os
from typing import Iterator

import pytest

from conftest import FAILED, show_logs
from guardkit import RUNS, STILL, GuardedCluster, bites, freezes, guarded, state
from labkit import Checker, Lab, Node, domus, wait_for


@pytest.fixture
def cluster(request: pytest.FixtureRequest) -> Iterator[GuardedCluster]:
    """Three fresh guarded nodes. No guest may run twice."""
    lab = Lab(f"guard-{os.getpid()}")
    try:
        made = guarded(lab)
        checker = Checker(lab).start()
        yield made
        report = checker.stop()
        assert report["double_runs"] == [] and (report["processes"] or not made.numbers)
    finally:
        if request.node.stash.get(FAILED, False):
            show_logs(lab)
        lab.down()


def wait_phase(node: Node, phase: int) -> None:
    wait_for(lambda: state(node).phase == phase, 20, f"{node.name} is not in phase {phase}", 0.02)


def cut_all(cluster: GuardedCluster) -> None:
    """The nodes lose each other and freeze. Clients and storage servers still reach them."""
    cluster.lab.set_cuts({(a.name, b.name) for a in cluster.lab.nodes for b in cluster.others(a.name)})
    for node in cluster.lab.nodes:
        wait_phase(node, STILL)


def total(cluster: GuardedCluster, what) -> int:
    return sum(map(what, cluster.lab.nodes))


def test_a_cut_off_node_freezes_and_ends_its_process_when_it_returns(cluster):
    first, n1 = cluster.run(on="n1"), cluster.node("n1")
    cluster.lab.isolate("n1")
    wait_phase(n1, STILL)
    wait_for(lambda: domus(n1, "guest", "show", "web1")["state"] == "frozen", 5, "n1 does not show the freeze")
    cluster.page(other_than=first.boot)
    assert len(cluster.processes()) == 2
    cluster.lab.heal()
    wait_phase(n1, RUNS)
    assert not n1.guests()
    cluster.settle()
    assert (total(cluster, bites), total(cluster, freezes)) == (0, 1)


def test_all_lose_each_other_and_go_on(cluster):
    first = cluster.run(on="n1")
    cut_all(cluster)
    cluster.lab.heal()
    assert cluster.page().boot == first.boot
