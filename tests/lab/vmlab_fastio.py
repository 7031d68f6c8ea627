# SPDX-License-Identifier: Apache-2.0
"""A guest with iothread, queues and vhost under nested KVM (make check-vm K=fastio).

A client makes it count during each test. Each count passes the NIC, and is on the disk before it is acknowledged.
"""

from __future__ import annotations

import os
import re
import subprocess
from pathlib import Path
from typing import Iterator

import pytest

import vmlab_image
from clusterkit import keeps
from guardkit import STILL, STOPS
from labproc import wait_for
from vmlab import HARDWARE_CPU, Machine, VmLab
from vmlab_guard import GUARDD, order
from vmlab_guest import START_S, Client, run_guest, stored_count
from vmlab_product import ORDER_S, domus, form

NIC = {"bridge": "br0", "queues": 2, "vhost": True}
WATCHDOG_S = 120
TRAFFIC = "cat /sys/class/net/dom*/statistics/rx_packets; dd if=/dev/mapper/vg0-quick iflag=direct bs=4k count=1 status=none | md5sum"


def libraries(programs: list[Path]) -> set[Path]:
    """Those of this host, of which Debian 13 lacks some."""
    return set(map(Path, re.findall(r"=> (/\S+)", subprocess.run(["ldd", *programs], capture_output=True, text=True).stdout)))


def image(build: Path) -> Path:
    """Debian 13, since iothread needs its QEMU. The kernel is that of the other node machines."""
    packages = tuple(name for name in vmlab_image.PACKAGES if not name.startswith("lib"))
    return vmlab_image.get(build / "cache/vmlab-trixie", lambda work, out: vmlab_image.make(work, out, packages, suite="trixie"))


@pytest.fixture(scope="module")
def machines(build: Path) -> Iterator[list[Machine]]:
    programs = list(map(Path, os.environ["VM_PROGRAMS"].split()))
    lab = VmLab(build, programs=(*programs, *libraries(programs)), memory_mib=768, cpu=HARDWARE_CPU, image=image(build))
    try:
        lab.up(1)[0].sh("cp --symbolic-link --update=none /opt/lib*.so* /usr/lib/x86_64-linux-gnu")
        yield lab.machines
    finally:
        lab.down()


@pytest.fixture(scope="module")
def node(machines: list[Machine]) -> Machine:
    """Runs the guest quick. It has one vCPU, like the node, so its traffic takes the first pair of queues."""
    machines[0].sh("modprobe vhost_net")
    form(machines, guests=True)
    machines[0].sh("chrt --all-tasks --other --pid 0 $(pidof corosync)")      # or it takes most of the emulated CPU
    wait_for(lambda: {"accel:kvm", "vhost"} <= set(domus(machines[0], "node show n1")["offers"]), ORDER_S, "no KVM or no vhost", 5)
    run_guest(machines, "quick", 1, "8M", disks=[{"pool": "fast", "volume": "quick", "iothread": True}], nics=[NIC])
    machines[0].sh("echo 10 >/sys/fs/cgroup/domus-guests/cpu.weight")       # leaves more of it to LVM's tools
    return machines[0]


@pytest.fixture
def client(node: Machine) -> Iterator[Client]:
    """Afterwards the guest must still count, in the same boot."""
    counting = Client(node, 1)
    yield counting
    counting.wait_for_more()
    boots, counts = zip(*counting.stop())
    assert len(set(boots)) == 1 and list(counts) == sorted(set(counts))


def latest(client: Client) -> int:
    """A count that no earlier copy of the disk can hold."""
    client.wait_for_more()
    return client.seen()[-1][1]


def vhost_threads(node: Machine) -> int:
    """In the guest's cgroup."""
    return node.sh("ps -o comm= $(cat /sys/fs/cgroup/domus-guests/*.guest/cgroup.procs)").count("vhost-")


def test_the_keys_take_effect(node, client):
    qemu = node.sh(f"cat /proc/{domus(node, 'guest show quick')['domain']['pid']}/cmdline")
    assert "-accel\0kvm" in qemu and "iothread=io0" in qemu and vhost_threads(node) == 2
    domus(node, "guest nic add quick br0 queues=2 vhost=on")
    assert vhost_threads(node) == 4


def test_a_full_and_an_incremental_backup(node, client):
    node.sh("mkdir /run/nas && /opt/domus repository create nas /run/nas")
    for name in ("full", "incremental"):
        least = latest(client)
        domus(node, "backup create quick")
        most = latest(client)
        domus(node, f"backup restore quick --only disk0 --as {name} --yes")
        assert least <= stored_count(node, name) <= most


@pytest.mark.parametrize("kind", ["qcow2", "raw"])
def test_a_move_and_a_snapshot(node, client, kind):
    node.sh(f"mkdir /srv/{kind} && /opt/domus pool create via-{kind} /srv/{kind}")
    domus(node, f"guest disk move quick disk0 via-{kind}")
    client.wait_for_more()
    domus(node, f"guest disk move quick disk0 fast --format {kind}")
    least = latest(client)
    domus(node, "snapshot create quick then")
    most = latest(client)
    domus(node, f"guest clone quick {kind} --snapshot then")
    domus(node, "snapshot delete quick then")
    assert least <= stored_count(node, kind) <= most


def test_a_freeze_waits_for_a_write_and_silences_the_nic(node, client):
    """The last test: the watchdog stays armed. One node is no three voters, so a script ends the lease. The real agent thaws."""
    def phase() -> int:
        return order(node, lease_us=1, watchdog_s=WATCHDOG_S).phase

    agent = node.sh("pidof -s domus-agentd").strip()
    node.sh(f"kill -STOP {agent}; modprobe i6300esb")
    node.start(GUARDD)
    wait_for(lambda: order(node, watchdog_s=WATCHDOG_S).watchdog_s == WATCHDOG_S, START_S, "the guard does not arm", 1)
    node.sh("dmsetup suspend --nolockfs vg0-quick; until ps -L -o stat= $(pidof qemu-system-x86_64) | grep -q D; do sleep 0.2; done")
    wait_for(lambda: phase() == STOPS, START_S, "the guard does not wait", 0.2)
    keeps(lambda: phase() == STOPS, "the guest counts as still while its write hangs")
    node.sh("dmsetup resume vg0-quick")
    wait_for(lambda: phase() == STILL, START_S, "the guest is not still", 0.2)
    before = node.sh(TRAFFIC)
    keeps(lambda: node.sh(TRAFFIC) == before, "the frozen guest sends or writes", 10)
    node.sh(f"kill -CONT {agent}")
    client.wait_for_more()
    assert all(old != new for old, new in zip(before.splitlines(), node.sh(TRAFFIC).splitlines()))
