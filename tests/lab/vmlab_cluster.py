# SPDX-License-Identifier: Apache-2.0
"""The whole product in node machines: corosync, agents, and a pool of a volume group that they share (make check-vm)."""

from __future__ import annotations

import pytest

from labproc import wait_for
from vmlab import Machine
from vmlab_product import DISK, creations_held, domus, form, start_agent

EVENTS = "/opt/domus events --after 0"


@pytest.fixture(scope="module")
def cluster(machines: list[Machine]) -> list[Machine]:
    """Both nodes are one cluster, with a pool fast."""
    return form(machines)


def volumes(machine: Machine) -> dict[str, str]:
    """Names and states, as a node knew them last."""
    return {volume["name"]: volume["state"] for volume in domus(machine, "volume list")}


def test_a_volume_is_made_and_deleted_by_the_cluster(cluster: list[Machine]) -> None:
    """Whichever node is asked; lvm sees the same everywhere."""
    first, second = cluster
    second.sh("/opt/domus volume create fast/web1 8M")
    wait_for(lambda: volumes(first) == {"web1": "ready"}, 30, "the other node hears of it", 0.2)
    assert first.sh("lvs --noheadings -o name,tags vg0").split() == ["web1", f"domus.size={8 << 20}"]
    first.sh("/opt/domus volume delete fast/web1")
    assert second.sh("lvs --noheadings -o name vg0") == ""


def test_a_group_that_is_not_there_makes_no_pool(cluster: list[Machine]) -> None:
    """It is told at once, not with the first volume."""
    result = cluster[0].run("/opt/domus pool create slow --lvm vg9")
    assert result.status and "no such volume group" in result.err


def test_a_group_with_another_name_is_the_same(cluster: list[Machine]) -> None:
    """Its disks would have two names: the cluster knows it by its UUID."""
    first = cluster[0]

    def is_refused() -> bool:
        """Once a node has told the ledger which group the pool is."""
        done = first.run("/opt/domus pool create second --lvm vg9")
        if not done.status:
            first.sh("/opt/domus pool delete second")
        return "is pool fast already, which knew it as vg0" in done.err
    first.sh("vgrename vg0 vg9")
    try:
        wait_for(is_refused, 60, "the same group is in two pools", 1)
    finally:
        first.sh("vgrename vg9 vg0")


def test_an_agent_that_dies_in_a_creation_ends_it_in_its_next_life(cluster: list[Machine]) -> None:
    """Nobody sees the volume before it is whole."""
    first, second = cluster         # the first one does it, since nobody else is at the pool
    with creations_held(first):
        second.sh("/opt/domus volume create fast/big 64M --no-wait")
        wait_for(lambda: "old-from" in second.sh("lvs --noheadings -o tags vg0"), 60, "the volume begins to be")
        first.sh("pkill -9 domus-agentd")
    assert volumes(second) == {"big": "creating"}
    start_agent(first)
    wait_for(lambda: volumes(second) == {"big": "ready"}, 120, "the volume becomes ready", 0.5)
    assert first.sh("lvs --noheadings -o name,tags vg0").split() == ["big", f"domus.size={64 << 20}"]
    first.sh("/opt/domus volume delete fast/big")


def told(machine: Machine, text: str, before: str) -> None:
    """Waits until that is told once more than in the events @before; nodes look twice a minute."""
    wait_for(lambda: machine.sh(EVENTS).count(text) == before.count(text) + 1, 180, f"an event: {text}", 2)


def test_what_is_amiss_with_a_group_is_told(cluster: list[Machine]) -> None:
    """A volume that somebody activates by hand, and a disk that a node cannot reach: when it begins, and when it is over."""
    first, second = cluster
    state = f"/sys/block/$(basename $(readlink -f {DISK}))/device/state"
    first.sh("/opt/domus volume create fast/web1 4M")
    before = first.sh(EVENTS)       # a node may have looked while the group had another name
    first.sh("lvchange -ay vg0/web1")
    second.sh(f"echo offline >{state}")
    told(first, "on n1: volume web1 is active here, but not by the cluster", before)
    told(first, "on n2: none of its disks can be read", before)
    first.sh("lvchange -an vg0/web1")
    second.sh(f"echo running >{state}")
    told(first, "on n1: no longer: volume web1 is active here", before)
    told(first, "on n2: no longer: none of its disks can be read", before)
    first.sh("/opt/domus volume delete fast/web1")
