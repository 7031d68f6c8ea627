# SPDX-License-Identifier: Apache-2.0
"""PCI passthrough with the kernel's VFIO, in one node machine with an emulated IOMMU (make check-vm).

The guest's only disk is the device, so what it counts reaches a file of this host by DMA. The tests build on each other.
"""

from __future__ import annotations

import json
import os
import shlex
from pathlib import Path
from typing import Iterator

import pytest

from clusterkit import keeps
from guardkit import STILL, STOPS
from labkit import guest_cmdline, read_counter
from labproc import wait_for
from labtext import corosync_conf
from vmlab import HARDWARE_CPU, Machine, VmLab
from vmlab_guard import GUARDD, order
from vmlab_guest import fetch
from vmlab_product import BRIDGE, JOIN_S, TOKEN_MS, domus, start_agent

START_S = 600       # the guest's boot takes over three minutes on a busy host
DISK, RNG = "0000:01:00.0", "0000:01:00.1"      # two functions without ACS share a group
GROUP = f"/dev/vfio/$(basename $(readlink /sys/bus/pci/devices/{DISK}/iommu_group))"
QEMU = "$(cat /run/domus/guests/*.pid)"
# Takes a copy of each descriptor of a VFIO device from a process, by pidfd_open and pidfd_getfd.
HOLD = r"""exec perl -e '$pidfd = syscall(434, 0 + $ARGV[0], 0);
readlink =~ /vfio-device/ and /(\d+)$/ and syscall(438, $pidfd, 0 + $1, 0) for glob "/proc/$ARGV[0]/fd/*"; mkdir "/run/held$$"; sleep' """


class IommuMachine(Machine):
    def command_line(self) -> list[str]:
        line = super().command_line()
        line[line.index("-append") + 1] += " intel_iommu=on"
        first = line.index("-device")
        line[first:first] = ["-device", "intel-iommu,intremap=on"]
        modern = "bus=slot1,disable-legacy=on,iommu_platform=on"
        return [*line, "-device", "pcie-root-port,id=slot1,chassis=1", "-drive", f"if=none,id=passed,file={self.lab.folder}/passed,format=raw",
                "-device", f"virtio-blk-pci,drive=passed,{modern},addr=0.0,multifunction=on", "-device", f"virtio-rng-pci,{modern},addr=0.1"]


@pytest.fixture(scope="module")
def machines(build: Path) -> Iterator[list[Machine]]:
    lab = VmLab(build, programs=tuple(map(Path, os.environ["VM_PROGRAMS"].split())), memory_mib=1024, cpu=HARDWARE_CPU)
    lab.machine = IommuMachine
    try:
        (lab.folder / "passed").write_bytes(bytes(1 << 20))
        yield lab.up(1)
    finally:
        lab.down()


@pytest.fixture(scope="module")
def node(machines: list[Machine]) -> Machine:
    (machine,) = machines
    conf = shlex.quote(corosync_conf("vmlab", 1, TOKEN_MS, 0, resting=True))
    machine.sh(BRIDGE + f"mkdir -p /var/log/corosync /var/lib/corosync; printf %s {conf} >/etc/corosync/corosync.conf")
    machine.start("exec corosync -f </dev/null >/run/corosync.log 2>&1")
    start_agent(machine)
    wait_for(lambda: machine.run("/opt/domus status --json | grep -q '\"quorate\": *true'").status == 0, JOIN_S, "there is no agent", 0.5)
    domus(machine, "cluster init vm")
    return machine


def bind(node: Machine, address: str) -> None:
    node.sh(f"set -e; modprobe vfio_pci; cd /sys/bus/pci/devices/{address}; echo vfio-pci >driver_override\n"
            f"echo {address} >driver/unbind; echo {address} >/sys/bus/pci/drivers_probe")


def refusal(node: Machine, words: str) -> str:
    done = node.run(f"/opt/domus {words}")
    assert done.status, done.out
    return done.err


def hold(node: Machine, script: str) -> int:
    pid = node.start(script)
    node.sh(f"until test -e /run/held{pid}; do sleep 0.2; done")
    return pid


def assert_writes(node: Machine) -> None:
    _, count = wait_for(lambda: fetch(node, 1, "/count"), START_S, "the guest does not count", 0.5)
    assert read_counter(node.lab.folder / "passed") >= count > 0


def is_bus_master(node: Machine) -> bool:
    return bool(int(node.sh(f"od -An -tu1 -j4 -N1 /sys/bus/pci/devices/{DISK}/config")) & 4)


def wait_logged(node: Machine, text: str) -> None:
    node.sh(f"until grep -q '{text}' /run/agent.log; do sleep 0.2; done")


def test_a_group_that_is_in_use_is_refused(node):
    bind(node, RNG)
    assert f"the host uses {DISK} (vd" in refusal(node, f"device add disk {DISK}")
    assert f"in the IOMMU group of {RNG}" in refusal(node, f"device add other {RNG}")
    bind(node, DISK)
    holder = hold(node, f"exec 3<>{GROUP}; mkdir /run/held$$; exec sleep inf")
    assert "in use by another process" in refusal(node, f"device add disk {DISK}")
    node.sh(f"kill {holder}")
    wait_for(lambda: node.status(holder), START_S, "the holder lives on")
    domus(node, f"device add disk {DISK}")
    assert "cannot share a group" in refusal(node, f"device add other {RNG}")


def test_an_unprivileged_qemu_writes_by_dma(node):
    spec = {"name": "one", "memory_mib": 128, "vnc": False, "kernel": "/opt/vmlinux", "initrd": "/opt/initrd.img",
            "cmdline": guest_cmdline("one", 1), "nics": [{"bridge": "br0"}], "ports": 1, "pci_devices": ["disk"]}
    node.sh(f"echo {shlex.quote(json.dumps(spec))} | /opt/domus guest define - && /opt/domus guest start one", START_S)
    assert_writes(node)
    pid = int(node.sh(f"echo {QEMU}"))
    assert f"host={RNG}" in node.sh(f"cat /proc/{pid}/cmdline") and int(node.sh(f"ps -o uid= {pid}")) != 0


def test_a_crashed_guest_restarts_only_when_its_device_is_released(node):
    holder = hold(node, HOLD + QEMU)
    node.sh(f"kill -KILL {QEMU}")
    wait_logged(node, "PCI devices is still open")
    assert domus(node, "device list")[0]["guest"] == "one"
    node.sh(f"kill {holder}")
    assert_writes(node)


def test_guardd_kills_the_guest_and_is_still_only_when_the_device_is_released(node):
    """One node is not guarded, so a script plays the agent."""
    holder = hold(node, HOLD + QEMU)
    node.sh("kill -KILL $(pidof domus-agentd); modprobe i6300esb")
    node.start(GUARDD)
    assert order(node, watchdog_s=600).watchdog_s
    order(node, lease_us=1, watchdog_s=600)
    node.sh("until grep -q 'populated 0' /sys/fs/cgroup/domus-guests/*.guest/cgroup.events; do sleep 0.2; done")
    keeps(lambda: order(node, lease_us=1, watchdog_s=600).phase == STOPS, "all counts as still while the device is open")
    assert is_bus_master(node)
    node.sh(f"kill {holder}")
    wait_for(lambda: order(node, lease_us=1, watchdog_s=600).phase == STILL, START_S, "the node is not still")
    assert not is_bus_master(node)
