# SPDX-License-Identifier: Apache-2.0
"""Two node machines that share no disk, with a replicated pool fast."""

from __future__ import annotations

import shlex

from labproc import wait_for
from labtext import corosync_conf
from vmlab import Machine
from vmlab_product import JOIN_S, TOKEN_MS, domus, start_agent

MACHINES = {"memory_mib": 768, "lun_mib": (512, 512)}
WAIT_S = 180
FAIR = "\nsystem {\nsched_rr: no\n}\n"      # on a busy host the ring would take all of an emulated processor
# The ledger gets a file system with a journal, since the nodes lose their power.
FURNISH = """set -e
vgcreate vg0 /dev/disk/by-id/wwn-0x5000c5000000000{lun}
lvcreate -y -L 64m -n state vg0
mkfs.ext4 -q /dev/vg0/state
mkdir -p /var/log/corosync /var/lib/corosync /var/lib/domus
printf %s {conf} >/etc/corosync/corosync.conf
sync
"""
MOUNT = """set -e
for folder in /var/log /var/tmp /etc/lvm/backup; do mount -t tmpfs tmpfs $folder; done
mkdir /var/log/corosync
modprobe kvm_amd
lvchange -ay vg0/state
mount /dev/vg0/state /var/lib/domus
mkdir -p /var/lib/domus/corosync
mount --bind /var/lib/domus/corosync /var/lib/corosync
"""


def start(machine: Machine, new: bool = False) -> None:
    """Takes the other node's disk away from a machine that has booted, and starts its daemons."""
    machine.sh(f"echo 1 | tee /sys/bus/scsi/devices/*:0:0:{2 - machine.number}/delete")
    if new:
        conf = corosync_conf("vmlab", 2, TOKEN_MS, 0, resting=True) + FAIR
        machine.sh(FURNISH.format(lun=machine.number - 1, conf=shlex.quote(conf)))
    machine.sh(MOUNT)
    machine.start("exec corosync -f </dev/null >/run/corosync.log 2>&1")
    start_agent(machine)


def succeeds(machine: Machine, script: str, deadline_s: float = WAIT_S) -> None:
    """Repeats a script until it succeeds."""
    wait_for(lambda: machine.run(script).status == 0, deadline_s, f"{machine.name}: {script}", 2)


def form(machines: list[Machine]) -> list[Machine]:
    """Makes the cluster and its pool."""
    first, second = machines
    for machine in machines:
        start(machine, new=True)
    for machine in machines:
        succeeds(machine, "/opt/domus status --json | grep -q '\"quorate\": *true'", JOIN_S)
    domus(first, "cluster init vm")
    succeeds(second, "/opt/domus cluster join")
    domus(first, "pool create fast --drbd vg0:n1,n2")
    return machines


def boot(machine: Machine) -> None:
    """Switches a node on, and waits until the two are a pair again."""
    machine.power_on()
    machine.up()
    start(machine)
    succeeds(machine, "/opt/domus ledger status --json | grep -q '\"pair\": *true'")


def port(machine: Machine, volume: str) -> int:
    """The volume's port, and the number of its device."""
    return domus(machine, f"volume show fast/{volume}")["copies"][0]["port"]


def stale(machine: Machine, volume: str) -> list[str]:
    """The nodes whose copy the ledger calls stale."""
    return [copy["node"] for copy in domus(machine, f"volume show fast/{volume}")["copies"] if copy["state"] == "stale"]


def wait_good(machine: Machine, volume: str) -> None:
    """Waits until DRBD and the ledger both have two good copies."""
    succeeds(machine, f"grep -q '^{port(machine, volume)}: cs:Connected .*UpToDate/UpToDate' /proc/drbd")
    wait_for(lambda: not stale(machine, volume), WAIT_S, f"both copies of {volume} are good", 2)
