# SPDX-License-Identifier: Apache-2.0
"""What node machines are there for, of themselves: the same LUN, real device-mapper and LVM, power, watchdogs (make check-vm)."""

from __future__ import annotations

from pathlib import Path

import pytest

from labproc import LabError
from labtext import address
from vmlab import VmLab

WATCHDOG_S = 4
RESET_S = 90        # a deadline for an emulated clock that others slow down
LUN = "/dev/disk/by-id/wwn-0x5000c50000000000"


def back(machine) -> None:
    """Has a machine run again after it was reset or switched off."""
    machine.power_off()
    machine.power_on()
    machine.up()


def test_commands_tell_how_they_ended(machines) -> None:
    """Status and both outputs come back; what fails is an error for who wants success."""
    n1 = machines[0]
    assert n1.run("echo one; echo two >&2; exit 3") == (3, "one\n", "two\n")
    assert n1.sh("hostname") == "n1\n"
    with pytest.raises(LabError, match="status 3: two"):
        n1.sh("echo two >&2; exit 3")


def test_nodes_have_a_network_and_a_lun_in_common(machines) -> None:
    """What one writes the other reads."""
    n1, n2 = machines
    n1.sh(f"ping -c 1 -W 20 {address(2)}")
    n1.sh(f"echo 'written by n1' | dd of={LUN} bs=512 seek=2048 count=1 conv=sync oflag=direct")
    assert n2.sh(f"dd if={LUN} bs=512 skip=2048 count=1 iflag=direct").startswith("written by n1\n")


def test_a_table_of_errors_stops_writes(machines) -> None:
    """Device-mapper is real: a device whose table is replaced takes no more writes."""
    n1 = machines[0]
    write = "dd if=/dev/zero of=/dev/mapper/cut bs=4096 count=1 oflag=direct"
    n1.sh(f"dmsetup create cut --table \"0 2048 linear $(readlink -f {LUN}) 4096\" && {write}")
    n1.sh("dmsetup suspend --noflush cut && dmsetup load cut --table '0 2048 error' && dmsetup resume cut")
    assert n1.run(write).status != 0
    n1.sh("dmsetup remove cut")


def test_a_disk_outlives_its_power(machines) -> None:
    """Power off is at once; what was synced is there afterwards, what lay in memory is not."""
    n2 = machines[1]
    n2.sh("echo kept >/root/kept; sync; echo lost >/run/lost")
    n2.power_off()
    assert not n2.is_on()
    with pytest.raises(LabError):
        n2.sh("true")
    back(n2)
    assert n2.sh("cat /root/kept; ls /run/lost 2>/dev/null; true") == "kept\n"


def test_a_power_cut_does_not_corrupt_the_root(machines) -> None:
    """Without a journal, the synced directory would name inodes that were never written."""
    n2 = machines[1]
    n2.sh("mkdir /root/new && cd /root/new && touch $(seq 100) && sync 100 .")
    back(n2)
    assert n2.sh("stat -c %s /root/new/*").split() == ["0"] * 100


@pytest.mark.parametrize("module, setting", [("softdog", "soft_margin"), ("i6300esb", "heartbeat")])
def test_a_watchdog_that_is_not_fed_resets_its_node(machines, module: str, setting: str) -> None:
    """Fed, the node lives on; once feeding ends, and nothing else happens, it is reset."""
    n2 = machines[1]
    # udev may have loaded one of them for the device that it found.
    n2.sh(f"modprobe -r i6300esb softdog; modprobe {module} {setting}={WATCHDOG_S}")
    feeding = "exec 7>/dev/watchdog; while [ ! -e /run/hungry ]; do echo >&7; echo >>/run/fed; sleep 0.5; done; sleep 1000"
    n2.start(feeding)
    n2.sh(f"while [ \"$(wc -l </run/fed)\" -lt {4 * WATCHDOG_S} ]; do sleep 0.2; done")
    assert n2.is_on()       # twice its margin has passed
    n2.sh("touch /run/hungry")
    n2.wait_off(RESET_S)
    back(n2)


def test_nothing_is_left(build: Path) -> None:
    """A lab that is down has neither processes nor files; one that was killed is cleared away by the next."""
    dead = build / "vmlab/4194305-lab"      # above all process numbers
    dead.mkdir(parents=True)
    lab = VmLab(build, name="gone")
    (machine,) = lab.up(1)
    process = machine.process
    lab.down()
    assert process.poll() is not None
    assert not lab.folder.exists() and not dead.exists()
