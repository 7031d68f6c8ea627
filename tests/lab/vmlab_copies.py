# SPDX-License-Identifier: Apache-2.0
"""Replicated volumes with the kernel's DRBD (make check-vm K=copies; SEED repeats a run's random moments).

The guest is tests/guest/tally.s: it prints a count only after that is on its disk.
"""

from __future__ import annotations

import os
import random
import re
import time

import pytest

import copieskit
from clusterkit import keeps
from copieskit import WAIT_S, boot, port, stale, succeeds, wait_good
from labproc import wait_for
from labtext import address
from vmlab import Machine
from vmlab_product import domus, selftest, start_agent

MACHINES = copieskit.MACHINES
SEED = int(os.environ.get("SEED") or random.randrange(1 << 30))
DICE = random.Random(SEED)
LINE = re.compile(r"^([0-9a-f]{8}) ([0-9a-f]{8})$", re.MULTILINE)
GUEST = """set -e
cp /opt/tally /run/web1.raw && truncate -s 16M /run/web1.raw
/opt/domus image import /run/web1.raw fast/web1
echo '{"name": "web1", "memory_mib": 64, "vnc": false, "disks": [{"pool": "fast", "volume": "web1"}]}' >/run/spec
/opt/domus guest define /run/spec
"""


@pytest.fixture(scope="module")
def holders(machines: list[Machine]) -> list[Machine]:
    """A cluster with the replicated pool fast."""
    return copieskit.form(machines)


@pytest.fixture(scope="module")
def cluster(holders: list[Machine]) -> list[Machine]:
    """The guest web1 runs with a replicated volume."""
    holders[0].sh(GUEST, 2 * WAIT_S)
    wait_good(holders[0], "web1")
    domus(holders[0], "guest start web1")
    return holders


def roles(cluster: list[Machine]) -> list[Machine]:
    """The guest's node and the other one, once both copies are good."""
    print(f"SEED={SEED}")
    wait_good(cluster[0], "web1")
    return cluster if domus(cluster[0], "guest show web1")["node"] == "n1" else cluster[::-1]


def lose(machine: Machine) -> None:
    """Cuts the power at a random moment."""
    time.sleep(DICE.uniform(0, 2))
    machine.power_off()


def go_on(machine: Machine, without: Machine) -> None:
    """Node machines have no fence device, so a person's word is the proof."""
    succeeds(machine, f"/opt/domus ledger force --verified-off {without.name} --yes")


class Tally:
    """What the guest has acknowledged from now on. Its console goes to its node's, which is a file of this host."""

    def __init__(self, machine: Machine) -> None:
        """Waits until the guest counts on that node."""
        self.machine, self.offset = machine, len(machine.console())
        wait_for(lambda: domus(machine, "guest show web1").items() >= {"state": "running", "node": machine.name}.items(), WAIT_S, "web1 runs", 2)
        machine.start("mkfifo /run/silence; exec flock -n /run/tally /opt/domus guest console web1 <>/run/silence >/dev/ttyS0")
        self.wait_for_more()

    def seen(self) -> list[tuple[int, int]]:
        """For each count: the number that its boot began with, and the count."""
        return [(int(first, 16), int(count, 16)) for first, count in LINE.findall(self.machine.console()[self.offset:])]

    def wait_for_more(self) -> None:
        """Until ten more counts are acknowledged."""
        before = len(self.seen())
        wait_for(lambda: len(self.seen()) >= before + 10, WAIT_S, "the guest counts on", 0.2)


def check_recovered(last: tuple[int, int], machine: Machine) -> None:
    """The guest's next boot has found the last count that was acknowledged, or a later one."""
    found = Tally(machine).seen()[-1][0]
    print(f"acknowledged: {last[1]}, found: {found}")
    assert found >= last[1]


def check_ran_on(tally: Tally) -> None:
    """The guest still counts, in the same boot."""
    tally.wait_for_more()
    assert len({first for first, _ in tally.seen()}) == 1


def digest(machine: Machine, volume: str, mib: int) -> str:
    """Of the node's own logical volume, read past DRBD."""
    return machine.sh(f"dd if=$(ls /dev/vg0/drbd*+{volume}) iflag=direct bs=1M count={mib} of=/run/read && md5sum </run/read")


def check_equal(cluster: list[Machine]) -> None:
    """The two copies hold the same bytes."""
    owner, other = roles(cluster)
    domus(owner, "guest pause web1")
    assert digest(owner, "web1", 16) == digest(other, "web1", 16)
    domus(owner, "guest resume web1")


def cut(machine: Machine, verb: str) -> None:
    """Adds or deletes rules that stop web1's replication, and nothing else."""
    number = port(machine, "web1")
    machine.sh(f"set -e; for end in sport dport; do ip rule {verb} to {address(3 - machine.number)} ipproto 6 $end {number} blackhole; done; ip route flush cache")


def test_import_clone_delete(holders: list[Machine]) -> None:
    """An image reaches both nodes. A deletion spares other volumes and, like a failed creation, leaves nothing on either.

    It runs before web1 exists.
    """
    first, second = holders
    wanted = second.sh("head -c 2M /dev/urandom >/run/i.raw && md5sum </run/i.raw")
    domus(second, "image import /run/i.raw fast/one")
    wait_good(first, "one")
    assert digest(first, "one", 2) == wanted
    first.sh("mkdir /run/pool && /opt/domus pool create near /run/pool")
    for words in ("volume clone fast/one near/one", "volume clone near/one fast/two"):
        domus(first, words)
    wait_good(first, "two")
    domus(first, "volume delete fast/one --zero")
    assert digest(second, "two", 2) == wanted
    domus(second, "pool check fast")
    assert "insufficient free space" in first.run("/opt/domus volume create fast/huge 1T").err
    assert "cannot be resized" in first.run("/opt/domus volume resize fast/two 4M").err
    for volume in ("two", "huge"):
        domus(first, f"volume delete fast/{volume}")
    for machine in holders:
        assert machine.run("lvs vg0 | grep -c drbd; grep -c cs: /proc/drbd").out.split() == ["0", "0"]


def test_the_selftest_passes_on_drbd(holders: list[Machine]) -> None:
    assert {"write", "migrate"} <= selftest(holders)


def test_a_disk_moves_out_and_in(cluster: list[Machine]) -> None:
    """Both copies are good before the old disk is deleted."""
    owner, _ = roles(cluster)
    tally = Tally(owner)
    owner.sh("mkdir /srv/aside && /opt/domus pool create aside /srv/aside")
    for pool in ("aside", "fast"):
        assert domus(owner, f"guest disk move web1 disk0 {pool}")["pool"] == pool
        check_ran_on(tally)
    assert not stale(owner, "web1") and not owner.sh("ls /srv/aside")
    domus(owner, "guest destroy web1")
    last = tally.seen()[-1]
    for pool in ("aside", "fast"):
        domus(owner, f"guest disk move web1 disk0 {pool} --bandwidth 8M")
    domus(owner, f"guest start web1 --on {owner.name}")
    check_recovered(last, owner)


def test_migration(cluster: list[Machine]) -> None:
    """The source gives the device back. The link has a secret, which neither the log nor the API tells."""
    owner, other = roles(cluster)
    tally = Tally(owner)
    domus(owner, f"guest migrate web1 {other.name}")
    assert Tally(other).seen()[-1][0] == tally.seen()[-1][0]
    succeeds(owner, "grep -q ro:Secondary/Primary /proc/drbd")
    secret = owner.sh(f"drbdsetup show domus{port(owner, 'web1')} | grep shared-secret").split('"')[1]
    assert secret[:32] not in cluster[0].sh("cat /run/agent.log; /opt/domus events; /opt/domus pool list --json")


def test_writes_wait_for_the_ledger(cluster: list[Machine]) -> None:
    """The link breaks while the agent is away: no write is acknowledged until the next agent has recorded that."""
    owner, other = roles(cluster)
    tally = Tally(owner)
    owner.sh("pkill -9 domus-agentd")
    cut(other, "add")
    succeeds(owner, "ls /run/domus-drbd/plea-*")
    held = tally.seen()
    keeps(lambda: tally.seen() == held, "the guest writes on", 2)
    start_agent(owner)
    tally.wait_for_more()
    assert stale(owner, "web1") == [other.name]
    for verb in ("status", "check"):
        assert f"copy on {other.name} is stale" in owner.run(f"/opt/domus {verb}").out
    assert owner.run(f"/opt/domus guest migrate web1 {other.name}").status
    cut(other, "del")
    check_ran_on(tally)
    check_equal(cluster)


def test_link_breaks_in_a_migration(cluster: list[Machine]) -> None:
    """Both nodes have the device open and plead. The owner wins, and the migration ends."""
    owner, other = roles(cluster)
    tally = Tally(owner)
    number = port(other, "web1")
    # This guest would be across in a moment, so all TCP is cut as soon as the target has the device.
    rule = f"to {address(owner.number)} ipproto 6 blackhole"
    other.start(f"until grep -q '^{number}:.*Primary/Primary' /proc/drbd; do sleep 0.1; done; ip rule add {rule}")
    domus(owner, f"guest migrate web1 {other.name} --no-wait")
    wait_for(lambda: stale(owner, "web1") == [other.name], WAIT_S, "the target's copy is stale", 2)
    tally.wait_for_more()
    other.sh(f"ip rule del {rule}")
    assert roles(cluster) == [owner, other]
    check_ran_on(tally)
    check_equal(cluster)


def test_disk_fails(cluster: list[Machine]) -> None:
    """The guest goes on with the other node's copy, and its own node's is filled again later."""
    owner, other = roles(cluster)
    tally = Tally(owner)
    device = "/dev/vg0/drbd*+web1"
    owner.sh(f"dmsetup table {device} >/run/table && dmsetup wipe_table {device} --force")
    wait_for(lambda: stale(owner, "web1") == [owner.name], WAIT_S, "the failed copy is stale", 2)
    tally.wait_for_more()
    owner.sh(f"dmsetup load {device} /run/table && dmsetup resume {device}")
    check_ran_on(tally)
    check_equal(cluster)


def test_failed_disk_comes_back_alone(cluster: list[Machine]) -> None:
    """No agent has recorded the failure, and both nodes lose their power. The older copy starts no guest."""
    owner, other = roles(cluster)
    tally = Tally(owner)
    mark = f"/var/lib/domus/drbd-failed-{port(owner, 'web1')}"
    for machine in cluster:
        machine.sh("pkill -9 domus-agentd")
    owner.sh("dmsetup wipe_table /dev/vg0/drbd*+web1 --force")
    succeeds(owner, f"test -e {mark} && grep -q ds:Diskless /proc/drbd")
    tally.wait_for_more()
    for machine in cluster:
        machine.power_off()
    last = tally.seen()[-1]
    boot(owner)
    go_on(owner, without=other)
    wait_for(lambda: stale(owner, "web1"), WAIT_S, "a copy is stale", 2)
    assert stale(owner, "web1") == [owner.name]
    boot(other)
    wait_for(lambda: domus(owner, "guest show web1")["state"] == "running", WAIT_S, "web1 runs", 2)
    check_recovered(last, roles(cluster)[0])
    succeeds(owner, f"test ! -e {mark}")
    check_equal(cluster)


def test_resynchronisation_rate(cluster: list[Machine]) -> None:
    """A node's fact reaches a device that is up already."""
    first = cluster[0]
    domus(first, f"node set {first.name} drbd_resync_mib=30")
    succeeds(first, f"drbdsetup show domus{port(first, 'web1')} | grep -q 'c-max-rate.*30720k'")


def test_a_network_of_its_own(cluster: list[Machine]) -> None:
    """The link moves under the running guest when both holders have an address, and back when one has none."""
    owner, other = roles(cluster)
    tally = Tally(owner)
    show = f"drbdsetup show domus{port(owner, 'web1')}"
    for machine in cluster:
        machine.sh(f"ip addr add 10.99.0.{machine.number}/24 dev $(basename /sys/class/net/e*)")
        domus(machine, f"node set {machine.name} drbd_address=10.99.0.{machine.number}")
    for machine in cluster:
        succeeds(machine, f"{show} | grep -q 'address.* 10.99.0.{machine.number}:'")
    check_equal(cluster)
    domus(owner, f"node set {other.name} drbd_address=")
    for machine in cluster:
        succeeds(machine, f"{show} | grep -q 'address.* {address(machine.number)}:'")
    check_equal(cluster)
    check_ran_on(tally)


def test_a_holder_leaves_at_its_shutdown(cluster: list[Machine]) -> None:
    """The owner needs no timeout to notice, and still writes nothing without the ledger. A device in use keeps its link."""
    owner, other = roles(cluster)
    tally = Tally(owner)
    for machine in cluster:
        machine.sh("pkill -9 domus-agentd; dmesg -C")
    owner.sh("/opt/domus-drbd leave && grep -q cs:Connected /proc/drbd")
    other.sh("/opt/domus-drbd leave && grep -q cs:StandAlone /proc/drbd")
    succeeds(owner, "ls /run/domus-drbd/plea-*")
    assert not re.search("did not arrive in time|Timeout", owner.sh("dmesg"))
    held = tally.seen()
    keeps(lambda: tally.seen() == held, "the guest writes on", 2)
    for machine in cluster:
        start_agent(machine)
    check_ran_on(tally)
    check_equal(cluster)


def test_owner_is_lost_during_writes(cluster: list[Machine]) -> None:
    """The guest starts on the other node with all that it has acknowledged."""
    owner, other = roles(cluster)
    tally = Tally(owner)
    lose(owner)
    go_on(other, without=owner)
    check_recovered(tally.seen()[-1], other)
    assert stale(other, "web1") == [owner.name]
    boot(owner)
    check_equal(cluster)


def resynchronise_slowly(owner: Machine, other: Machine) -> None:
    """Makes the other copy anew, as on a new disk, and returns while that goes on."""
    number = port(owner, "web1")
    cut(other, "add")
    wait_for(lambda: stale(other, "web1"), WAIT_S, "the copy is stale", 2)
    other.sh(f"flock /run/domus-drbd/lock-{number} sh -c 'drbdsetup down domus{number} && lvremove -f /dev/vg0/drbd*+web1'")
    succeeds(other, f"drbdsetup disk-options {number} --c-plan-ahead=0 --resync-rate=250k")
    cut(other, "del")
    succeeds(other, "grep -q cs:SyncTarget /proc/drbd")


def test_target_is_lost_during_resynchronisation(cluster: list[Machine]) -> None:
    """The guest runs on, and the copy becomes good after the node's return."""
    owner, other = roles(cluster)
    tally = Tally(owner)
    resynchronise_slowly(owner, other)
    lose(other)
    go_on(owner, without=other)
    tally.wait_for_more()
    assert stale(owner, "web1") == [other.name]
    boot(other)
    check_ran_on(tally)
    check_equal(cluster)


def test_source_is_lost_during_resynchronisation(cluster: list[Machine]) -> None:
    """The stale copy starts no guest: that waits for the good one."""
    owner, other = roles(cluster)
    tally = Tally(owner)
    resynchronise_slowly(owner, other)
    lose(owner)
    go_on(other, without=owner)
    succeeds(other, f"/opt/domus why web1 | grep -q 'pool fast ({owner.name} does)'")
    assert domus(other, "guest show web1")["state"] == "recovering"
    other.sh(f"drbdsetup disk-options {port(other, 'web1')} --resync-rate=100M")
    last = tally.seen()[-1]
    boot(owner)
    check_recovered(last, roles(cluster)[0])
    check_equal(cluster)
