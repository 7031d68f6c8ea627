# SPDX-License-Identifier: Apache-2.0
"""Volumes of a group that node machines share: real LVM and device-mapper, and nobody writes who should not (make check-vm).

The cluster's part is played here: the tests say who may map under which epoch. HANDOVERS=200 moves a volume that often.
"""

from __future__ import annotations

import itertools
import os
import re
import statistics
import time

import pytest

from labproc import wait_for
from vmlab import Machine, Result
from vmlab_product import creations_held

STORAGE = "/opt/vmlab-storage vg0"
DISK = "/dev/disk/by-id/wwn-0x5000c50000000000"
HANDOVERS = int(os.environ.get("HANDOVERS", "10"))
epochs = itertools.count(1)


@pytest.fixture(scope="module", autouse=True)
def group(machines: list[Machine]) -> None:
    """The group that all tests use."""
    machines[0].sh(f"vgcreate vg0 {DISK}")


@pytest.fixture(autouse=True)
def consistent(machines: list[Machine]):
    """Whatever a test did, all nodes see the same group, and lvm finds no fault with it."""
    yield
    seen = {machine.sh("vgck vg0 && vgs --noheadings -o vg_seqno,lv_count,vg_free vg0 && lvs --noheadings -o name,size,tags vg0")
            for machine in machines if machine.is_on()}
    assert len(seen) == 1


def order(machine: Machine, words: str) -> str:
    """Orders that have to succeed; what the tool printed."""
    return machine.sh(f"{STORAGE} {words}")


def refused(machine: Machine, words: str) -> str:
    """An order that has to fail; why it did."""
    result: Result = machine.run(f"{STORAGE} {words}")
    assert result.status == 1, result
    return result.out


def table(machine: Machine) -> str:
    """All devices that the kernel has mapped."""
    return machine.sh("dmsetup table | grep -v 'No devices'; true")


def test_a_volume_made_here_is_seen_there(machines: list[Machine]) -> None:
    """It is empty although its space was used before, it belongs to nobody, and all nodes list it."""
    n1, n2 = machines
    n1.sh(f"dd if=/dev/urandom of={DISK} bs=1M seek=1 count=40 oflag=direct")
    assert "done" in order(n1, "create web1 32")
    assert order(n2, "list").startswith("web1 32\n")
    assert table(n1) == table(n2) == ""
    order(n2, f"map web1 {next(epochs)}")
    n2.sh("cmp -n $((32 << 20)) /dev/zero /dev/domus/lab/web1")
    assert "already" in refused(n1, "create web1 32")
    order(n2, f"unmap web1 {next(epochs)} remove web1")
    assert "no such volume" in refused(n1, "remove web1")
    assert order(n1, "list").startswith("done")


def test_what_does_not_fit_leaves_nothing(machines: list[Machine]) -> None:
    """Neither does what is not there."""
    n1 = machines[0]
    assert "insufficient free space" in refused(n1, "create huge 4096")
    assert "no such volume group" in n1.run("/opt/vmlab-storage vg9 create web1 4").out
    assert order(n1, "list").startswith("done")


REPORTS = """
report { list_item_separator=";" output_format="json" prefixes=1 compact_output=1 columns_as_rows=1 buffered=0 headings=0 separator="|" }
log { report_command_log=1 command_names=1 prefix="LVM:" }
"""


def test_the_hosts_settings_change_nothing(machines: list[Machine]) -> None:
    """However lvm.conf wants things to be printed for people, we read the same: the size in the tags, and why something failed."""
    n1, n2 = machines
    order(n1, "create odd 5")
    n2.sh(f"cp /etc/lvm/lvm.conf /run/lvm.conf && cat >/etc/lvm/lvm.conf <<'X'{REPORTS}X")
    try:
        assert order(n2, "list").startswith("odd 5\n")
        order(n2, f"map odd {next(epochs)}")
        assert n2.sh("blockdev --getsize64 /dev/domus/lab/odd").strip() == str(5 << 20)
        assert "insufficient free space" in refused(n2, "create huge 4096")
        order(n2, f"unmap odd {next(epochs)} remove odd")
    finally:
        n2.sh("cp /run/lvm.conf /etc/lvm/lvm.conf")


def test_a_creation_that_was_killed_is_begun_anew(machines: list[Machine]) -> None:
    """Whatever it left cannot be mapped, is not listed, and does not stand in the way; another node can do it."""
    n1, n2 = machines
    with creations_held(n1):
        n1.start(f"{STORAGE} create half 128")
        wait_for(lambda: "half" in n1.sh("lvs --noheadings -o name vg0"), 60, "the volume begins to be")
        n1.sh("kill -9 $(pidof vmlab-storage)")
    assert "not come to an end" in refused(n1, f"map half {next(epochs)}")
    assert order(n1, "list").startswith("done")
    order(n1, "create half 128")
    assert order(n2, "list").startswith("half 128\n")
    order(n2, "remove half")


def test_a_chain_outlives_its_owner(machines: list[Machine]) -> None:
    """Its power goes while it keeps a snapshot of a thin copy of a thin copy: another node does that anew, and finds all that was written."""
    n1, n2 = machines
    order(n1, f"create base 16 format=qcow2 map base {next(epochs)}")
    n1.sh("qemu-io -f qcow2 -c 'write -P 1 0 1M' /dev/domus/lab/base")
    order(n1, f"unmap base {next(epochs)} create middle 16 format=qcow2 from=base thin=yes map middle {next(epochs)}")
    n1.sh("qemu-io -f qcow2 -c 'write -P 2 1M 1M' /dev/domus/lab/middle")
    order(n1, f"unmap middle {next(epochs)} create top 16 format=qcow2 from=middle thin=yes map top {next(epochs)}")
    n1.sh("qemu-io -f qcow2 -c 'write -P 3 2M 1M' /dev/domus/lab/top")
    order(n1, f"unmap top {next(epochs)}")
    n1.start(f"{STORAGE} keep top now")
    n1.sh("until pidof qemu-img; do sleep 0.01; done")
    n1.power_off()
    order(n2, f"keep top now map top {next(epochs)}")
    n2.sh("qemu-io -f qcow2 -c 'write -P 4 0 3M' /dev/domus/lab/top")
    order(n2, f"unmap top {next(epochs)} revert top now map top {next(epochs)}")
    read = n2.sh("qemu-io -f qcow2 -c 'read -P 1 0 1M' -c 'read -P 2 1M 1M' -c 'read -P 3 2M 1M' /dev/domus/lab/top")
    assert "failed" not in read
    order(n2, f"unmap top {next(epochs)} remove top remove middle remove base")
    assert table(n2) == ""
    n1.power_on()
    n1.up()


def test_a_volume_grows(machines: list[Machine]) -> None:
    """And what is new of it is empty."""
    n1, n2 = machines
    order(n1, "create big 8 create other 8")
    order(n1, "remove other resize big 24")
    order(n2, f"map big {next(epochs)}")
    assert n2.sh("blockdev --getsize64 /dev/domus/lab/big").strip() == str(24 << 20)
    n2.sh("cmp -n $((24 << 20)) /dev/zero /dev/domus/lab/big")
    order(n2, f"unmap big {next(epochs)} rename big small remove small")


def test_what_a_guest_makes_on_its_volume_is_not_looked_at(machines: list[Machine]) -> None:
    """A group of its own, say, with the name of ours."""
    n1 = machines[0]
    order(n1, f"create inner 32 map inner {next(epochs)}")
    nested = "--config 'devices{scan_lvs=1 filter=[\"a|/dev/dm-|\",\"r|.*|\"]}'"
    n1.sh(f"vgcreate {nested} guests $(readlink -f /dev/domus/lab/inner)")
    assert n1.run(f"vgs {nested} guests").status == 0
    assert "no such volume group" in n1.run("/opt/vmlab-storage guests create web1 4").out
    order(n1, f"unmap inner {next(epochs)} remove inner")


def test_a_shared_volume_is_everybodys(machines: list[Machine]) -> None:
    """All nodes with its ticket write to it, and whoever leaves disturbs nobody."""
    n1, n2 = machines
    order(n1, "create both 4")
    for number, machine in enumerate(machines):
        order(machine, "shared map both 1000000")
        machine.sh(f"printf %4096d {number} | dd of=/dev/domus/lab/both bs=4096 seek={number} oflag=direct")
    order(n1, "unmap both 1000000")
    n2.sh("printf %4096d 2 | dd of=/dev/domus/lab/both bs=4096 seek=2 oflag=direct")
    assert n2.sh("dd if=/dev/domus/lab/both bs=4096 count=3 iflag=direct").split() == ["0", "1", "2"]
    order(n2, "unmap both 1000000 remove both")


def test_an_open_volume_is_not_deleted(machines: list[Machine]) -> None:
    """Unlike a ticket's end, a deletion does not cut anybody off."""
    n1 = machines[0]
    order(n1, f"create used 4 map used {next(epochs)}")
    pid = n1.start("exec 7</dev/domus/lab/used; echo >/run/open; sleep 1000")
    n1.sh("while [ ! -e /run/open ]; do sleep 0.1; done")
    assert "still open" in refused(n1, "remove used")
    n1.sh(f"pkill -9 -P {pid}; kill -9 {pid}; true")
    order(n1, "remove used")


def test_what_the_host_has_open_is_no_guests(machines: list[Machine]) -> None:
    """Somebody has activated it by hand, and mounted it, say."""
    n1 = machines[0]
    order(n1, "create mine 10")
    n1.sh("lvchange -ay vg0/mine")
    pid = n1.start("exec 7</dev/vg0/mine; echo >/run/mine; sleep 1000")
    n1.sh("while [ ! -e /run/mine ]; do sleep 0.1; done")
    assert "still open" in refused(n1, f"map mine {next(epochs)}")
    order(n1, f"unmap mine {next(epochs)}")     # as after every start that fails
    assert " linear " in n1.sh("dmsetup table vg0-mine")
    n1.sh(f"pkill -9 -P {pid}; kill -9 {pid}; true")
    order(n1, f"map mine {next(epochs)}")
    # lvm maps whole extents, and what stands behind the volume's end may be others'.
    assert n1.sh("blockdev --getsize64 /dev/domus/lab/mine").strip() == str(10 << 20)
    order(n1, f"unmap mine {next(epochs)} remove mine")


class Writer:
    """A process on a node that writes its epoch to the volume for as long as it lives, whoever owns that."""

    def __init__(self, machine: Machine, epoch: int) -> None:
        self.machine, self.epoch = machine, epoch
        self.log = f"/run/writer{epoch}"
        machine.start(f"exec /opt/vmlab-writer write /dev/domus/lab/moved {epoch} >{self.log} 2>&1")
        machine.sh(f"while ! grep -q . {self.log}; do sleep 0.02; done; grep ready {self.log}")

    def strange(self) -> int:
        """How many blocks another one has written."""
        self.machine.sh("pkill -STOP vmlab-writer; true")
        return int(self.machine.sh(f"/opt/vmlab-writer check /dev/domus/lab/moved {self.epoch}"))


def leave_clean(old: Writer, epoch: int) -> None:
    """The guest has ended."""
    old.machine.sh("pkill -9 vmlab-writer")
    order(old.machine, f"unmap moved {epoch}")


def leave_writing(old: Writer, epoch: int) -> None:
    """A process that nobody could end still writes."""
    order(old.machine, f"unmap moved {epoch}")


def leave_with_dead_agent(old: Writer, epoch: int) -> None:
    """The agent dies while it unmaps; the next one does it."""
    pid = old.machine.start(f"{STORAGE} unmap moved {epoch}")
    old.machine.sh(f"kill -9 {pid}; true")
    order(old.machine, f"unmap moved {epoch}")


def leave_with_dead_lvm(old: Writer, epoch: int) -> None:
    """lvm is killed while it changes the group."""
    old.machine.start(f"{STORAGE} create scrap 4")
    old.machine.sh("until pkill -9 -x lvm; do :; done; while pidof vmlab-storage; do sleep 0.1; done >/dev/null")
    order(old.machine, f"unmap moved {epoch}")
    old.machine.run(f"{STORAGE} remove scrap")


def leave_with_dead_dm(old: Writer, epoch: int) -> None:
    """What maps and cuts off for the agent is killed while it does."""
    old.machine.start(f"{STORAGE} unmap moved {epoch}")
    old.machine.sh("until pkill -9 domus-dm; do pidof vmlab-storage || break; done; while pidof vmlab-storage; do sleep 0.1; done >/dev/null")
    order(old.machine, f"unmap moved {epoch}")


def leave_with_lost_path(old: Writer, epoch: int) -> None:
    """The disk is out of reach while the volume is unmapped, and comes back."""
    state = f"/sys/block/$(basename $(readlink -f {DISK}))/device/state"
    old.machine.sh(f"echo offline >{state}")
    order(old.machine, f"unmap moved {epoch}")
    old.machine.sh(f"echo running >{state}")


def leave_by_power(old: Writer, epoch: int) -> None:
    """The node loses its power: nothing is unmapped, and it starts anew."""
    old.machine.power_off()


WAYS = (leave_clean, leave_writing, leave_with_dead_agent, leave_with_dead_lvm, leave_with_dead_dm, leave_with_lost_path, leave_by_power)


def times_in(text: str) -> float:
    """The milliseconds behind the last answer."""
    return float(re.findall(r" ([0-9.]+)$", text, re.M)[-1])


def test_nobody_writes_after_a_hand_over(machines: list[Machine], figure) -> None:
    """Ownership goes back and forth, in each of the ways in which a node can lose it; all blocks stay the new owner's."""
    order(machines[0], "create moved 8")
    old: Writer | None = None
    taken = []
    for number in range(HANDOVERS):
        epoch = next(epochs)
        way = WAYS[number % len(WAYS)]
        target = machines[(number + 1) % 2]
        if not target.is_on():
            target.power_on()
            target.up()
        began = time.monotonic()
        if old:
            way(old, epoch)
        order(target, f"map moved {epoch}")
        if way in (leave_clean, leave_writing) and old:
            taken.append((time.monotonic() - began) * 1000)
        new = Writer(target, epoch)
        if old and old.machine.is_on():
            old.machine.sh("sleep 0.3")     # time for a write that should not come
        assert new.strange() == 0, f"after {way.__name__}, hand-over {number}"
        new.machine.sh("pkill -CONT vmlab-writer")
        if old and old.machine.is_on():
            old.machine.sh("pkill -9 vmlab-writer; true")
        old = new
    figure("handover.lvm_ms", statistics.median(taken), "ms", len(taken))
    for machine in machines:
        if not machine.is_on():
            machine.power_on()
            machine.up()
        machine.sh("pkill -9 vmlab-writer; true")
        order(machine, f"unmap moved {next(epochs)}")
    order(machines[0], "remove moved")


CUT = """
rm -f /run/go /run/last
/opt/vmlab-storage vg0 map timed {epoch} await /run/go unmap timed {next} >/run/orders & orders=$!
until grep -q /dev/domus /run/orders; do kill -0 $orders || exit 1; sleep 0.02; done
/opt/vmlab-writer last /dev/domus/lab/timed 1 >/run/last & writer=$!
until grep -q ready /run/last; do kill -0 $writer || exit 1; sleep 0.02; done
touch /run/go
wait $orders && wait $writer && cat /run/orders /run/last
"""


def test_who_still_writes_is_cut_off_at_once(machines: list[Machine], figure) -> None:
    """From the order to the last write that reached the disk, while the agent has been running. Measured, not judged."""
    n1 = machines[0]
    order(n1, "create timed 4")
    stopped = []
    for _ in range(9):
        said = n1.sh(CUT.format(epoch=next(epochs), next=next(epochs)))
        ordered, last = (int(re.search(rf"^{word} (\d+)$", said, re.M).group(1)) for word in ("ordered at", "last"))
        stopped.append((last - ordered) / 1000)
    figure("cut.stopped_ms", statistics.median(stopped), "ms", len(stopped))
    assert table(n1) == ""
    order(n1, "remove timed")


# lvm takes too long to make that many one by one: so one is made, and its description copied.
MANY = r"""
set -e
modprobe loop
truncate -s 600M /root/many
disk=$(losetup -f --show /root/many)
vgcreate -q -s 1m many "$disk"
lvcreate -q -an -Zn -Wn --setautoactivation n -l 1 -n v1 many
vgcfgbackup -q -f /run/one many
awk -v n=500 '
	/^\t\tv1 {/ { inside = 1 }
	!inside { print; next }
	{ text = text $0 "\n" }
	/^\t\t}/ {
		inside = 0
		for (i = 1; i <= n; i++) {
			copy = text
			sub(/v1/, "v" i, copy)
			sub(/-......"/, sprintf("-%06d\"", i), copy)
			sub(/"pv0", 0/, "\"pv0\", " i - 1, copy)
			printf "%s", copy
		}
	}' /run/one >/run/all
vgcfgrestore -q -f /run/all many
vgck many
udevadm settle
"""
ONE_BY_ONE = "cut -d' ' -f1 /proc/uptime; for i in $(seq 10); do lvchange -ay many/v$i || exit; done; cut -d' ' -f1 /proc/uptime"


def test_many_volumes_are_mapped_together(machines: list[Machine], figure) -> None:
    """As after a node's start: 100 of a group's 500 at once, and what lvchange takes for as many one by one."""
    n1 = machines[0]
    n1.sh(MANY)
    before, after = map(float, n1.sh(ONE_BY_ONE).split())
    n1.sh("lvchange -an many && udevadm settle")
    ours = times_in(n1.sh("/opt/vmlab-storage many map-all v 100 1"))
    assert len(table(n1).splitlines()) == 100
    n1.sh("/opt/vmlab-storage many unmap-all v 100 2")
    assert table(n1) == ""
    figure("map.500_ratio", (after - before) * 1000 * 10 / ours, "times", 1)
    n1.sh("vgremove -q -f many && losetup -D && rm /root/many")
