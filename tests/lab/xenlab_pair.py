# SPDX-License-Identifier: Apache-2.0
"""Two real Xen hosts with a shared volume group (make check-xen). The guest itself notices any other writer."""

import pytest

from labproc import wait_for
from vmlab_product import ORDER_S, domus
from xenlab import XenLab, define, form


@pytest.fixture(scope="module")
def machines(build):
    lab = XenLab(build)
    try:
        first, _ = both = lab.up(2)
        form(both)
        domus(first, "volume create web 8M")
        define(first, "web")
        domus(first, "guest start web --on n1")
        lab.counts()
        yield both
    finally:
        lab.down()


def domains(machine):
    return machine.sh("xl list | sed 1,2d | cut -d ' ' -f 1").split()


def test_a_cancelled_migration_leaves_it_running(machines):
    first, second = machines
    boot = first.lab.record().boot
    domus(first, "guest migrate web n2 --bandwidth 1M --no-wait")
    wait_for(lambda: domains(second), ORDER_S, "the stream has begun", 2)
    domus(first, "guest migrate web --cancel")
    wait_for(lambda: not second.run("dmsetup ls | grep domus-xen").out, ORDER_S, "the target has cleared up", 2)
    assert first.lab.counts()[1:] == (boot, 0, 0) and domus(first, "guest show web")["node"] == "n1"


def test_it_migrates_live(machines):
    first, second = machines
    boot = first.lab.record().boot
    moved = domus(first, "guest migrate web n2")["last_move"]
    assert 0 < moved["downtime_ms"] < moved["total_ms"]
    assert first.lab.counts()[1:] == (boot, 0, 0)
    wait_for(lambda: not domains(first), ORDER_S, "the source has cleared up", 2)
    assert domains(second) == ["web"]


def test_it_runs_on_the_other_host_after_a_crash(machines):
    owner = domus(machines[0], "guest show web")["node"]
    lost, other = machines if owner == "n1" else reversed(machines)
    before = lost.lab.record()
    lost.power_off()
    wait_for(lambda: other.run(f"/opt/domus ledger force --verified-off {owner} --yes").status == 0, 120, "the proof", 3)
    wait_for(lambda: other.lab.record().boot != before.boot, ORDER_S, "it boots again", 0.5)
    after = other.lab.counts()
    assert after.count > before.count and after[2:] == (0, 0)
