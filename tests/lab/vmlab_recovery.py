# SPDX-License-Identifier: Apache-2.0
"""Restores into a volume group and a replicated pool, of one guest and of a lost cluster."""

from __future__ import annotations

import json
import os
from pathlib import Path

import pytest

import copieskit
import vmlab_product
from datakit import bare_guest
from labproc import wait_for
from vmlab import Machine, VmLab
from vmlab_product import JOIN_S, ORDER_S, domus, start_agent

RESTORE = "/opt/domus cluster restore /run/nas --old-cluster-is-off"
BOTH = ["n1", "n2"]
DRBD_DOWN = """for port in $(grep -s cs: /proc/drbd | cut -d: -f1); do drbdsetup down domus$port; done
! grep -s cs: /proc/drbd"""


@pytest.fixture(params=["lvm", "drbd"])
def cluster(request, build: Path):
    """The guests web and db in the pool fast, each with a backup in a repository that n1 sees."""
    replicated = request.param == "drbd"
    lab = VmLab(build, programs=tuple(map(Path, os.environ.get("VM_PROGRAMS", "").split())), **(copieskit.MACHINES if replicated else {}))
    try:
        machines = (copieskit if replicated else vmlab_product).form(lab.up(2))
        first = machines[0]
        first.sh("mkdir /run/nas && /opt/domus repository create nas /run/nas")
        for name in ("web", "db"):
            import_disk(first, name, f"{name} in the backup")
            first.sh(f"echo '{bare_guest(name, f'fast/{name}')}' | /opt/domus guest define -")
            if replicated:
                copieskit.wait_good(first, name)
            domus(first, f"backup create {name}")
        yield machines, replicated
    finally:
        lab.down()


def import_disk(machine: Machine, name: str, marker: str) -> None:
    machine.sh(f"echo {marker} >/run/disk.raw && truncate -s 4M /run/disk.raw")
    domus(machine, f"image import /run/disk.raw fast/{name}")


def logical_volumes(machine: Machine, volume: str) -> list[str]:
    return [name for name in machine.sh("lvs --noheadings -o name vg0").split() if name.split("+")[-1] == volume]


def touch(machine: Machine, name: str, script: str) -> str:
    """Runs a script in which $disk is the logical volume's extents, past Domus and lvm's activation."""
    return machine.sh(f"""set -e
        set -- $(lvs --noheadings -o seg_pe_ranges,seg_size --nosuffix --units s vg0/{name} | tr ':-' '  ')
        echo "0 $4 linear $1 $((2048 + $2 * 8192))" | dmsetup create probe
        disk=/dev/mapper/probe
        {script}
        dmsetup remove --retry probe""").strip()


def read(machine: Machine, name: str) -> str:
    return touch(machine, name, "dd if=$disk bs=4k count=1 iflag=direct 2>/dev/null | head -n 1")


def seen_by(machine: Machine, guest: str) -> str:
    """What the guest's disk holds."""
    volume = domus(machine, f"guest show {guest}")["spec"]["disks"][0]["volume"]
    [name] = logical_volumes(machine, volume)
    return read(machine, name)


def stored_volumes(machine: Machine) -> set[str]:
    """Those without a stale copy."""
    stored = json.loads(machine.sh("cat $(ls /run/nas/.domus/*/2*.json | tail -n 1)"))
    return {volume["name"] for volume in stored["content"]["configuration"]["volumes"] if volume.get("good_on", BOTH) == BOTH}


def lose_ledger(machines: list[Machine]) -> None:
    """The hosts are installed anew, and keep their disks."""
    for machine in machines:
        machine.sh("pkill -9 domus-agentd; while pgrep domus-agentd; do sleep 0.1; done")
    for machine in machines:
        copieskit.succeeds(machine, DRBD_DOWN)
        machine.sh("cd /var/lib/domus && ls | grep -vx corosync | xargs rm -rf")
        start_agent(machine)
    for machine in machines:
        copieskit.succeeds(machine, "/opt/domus status --json | grep -q '\"quorate\": *true'", JOIN_S)
    copieskit.succeeds(machines[0], "/opt/domus cluster init vm")
    copieskit.succeeds(machines[1], "/opt/domus cluster join")


def test_a_guest_and_then_the_cluster_come_back(cluster) -> None:
    machines, replicated = cluster
    first = machines[0]
    [ruined] = logical_volumes(first, "web")
    touch(first, ruined, "echo newer | dd of=$disk bs=4k conv=sync oflag=direct 2>/dev/null")
    domus(first, "backup restore web")
    assert seen_by(first, "web") == "web in the backup"
    assert read(first, ruined if replicated else "web-replaced") == "newer"

    domus(first, "backup create web")
    [survivor] = logical_volumes(first, "db")
    touch(first, survivor, "echo after the backup | dd of=$disk bs=4k conv=sync oflag=direct 2>/dev/null")
    web = domus(first, "guest show web")["spec"]["disks"][0]["volume"]
    volumes = {volume["name"] for volume in domus(first, "volume list")}
    wait_for(lambda: stored_volumes(first) == volumes, 180, "the configuration is not stored", 2)
    second_copies = logical_volumes(machines[1], "db")
    lose_ledger(machines)
    for machine in machines:
        for name in logical_volumes(machine, web):
            machine.sh(f"lvremove -f vg0/{name}")

    done = first.run(RESTORE, ORDER_S)
    if replicated:
        assert done.status == 1 and "n2 may have one" in done.out, done
        done = first.run(f"{RESTORE} --force", ORDER_S)
    assert done.status == 0, done
    assert (seen_by(first, "web"), seen_by(first, "db")) == ("web in the backup", "after the backup")
    if replicated:
        check_adopted_copy(machines, second_copies)


def check_adopted_copy(machines: list[Machine], old: list[str]) -> None:
    """The second node gets a new copy of db beside its @old one, which outlives the volume."""
    first, second = machines
    copieskit.wait_good(first, "db")
    [new] = set(logical_volumes(second, "db")) - set(old)
    assert [read(second, name) for name in (*old, new)] == ["db in the backup", "after the backup"]
    domus(first, "guest delete db --disks --yes")
    assert [logical_volumes(machine, "db") for machine in machines] == [[], old]
