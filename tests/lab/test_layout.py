# SPDX-License-Identifier: Apache-2.0
"""What layout 3 and its keys add to a machine. slow_update.py has the machines of the last release."""

from __future__ import annotations

import json
import re
import uuid
from pathlib import Path

import pytest

from backupkit import Kept
from clusterkit import Cluster, cmdline
from labkit import domus, wait_for
from labtext import SWITCH_ADDRESS
from shellkit import Shell

EVENT_LOG = 0x40000     # a block behind the UEFI variables that the firmware never writes


@pytest.fixture(autouse=True)
def stopped(cluster: Cluster):
    yield
    cluster.ask("guest", "destroy", "*")


def generation(guest: Shell) -> str:
    node = guest.cluster.node(guest.do("show")["node"])
    return re.search(r"vmgenid,guid=([-\w]+)", cmdline(domus(node, "guest", "show", guest.name)["domain"]["pid"])).group(1)


def test_generation_changes_when_time_goes_back(cluster: Cluster) -> None:
    guest = Kept(cluster, "dc", 1, hyperv=True, guest_agent=True)
    seen = [generation(guest)]
    guest.do("set", "backup_freeze=off")
    guest.backup("create")
    assert not guest.backup("show")["frozen"]
    guest.do("migrate", "n2")
    guest.do("save")
    guest.do("start")
    assert (generation(guest), guest("cat /sys/bus/acpi/devices/QEMUVGID*/status")) == (seen[0], "15")

    def after(*command: str) -> str:
        guest.do("destroy")
        cluster.ask(*command, timeout=120)
        guest.do("start")
        return generation(guest)

    cluster.ask("snapshot", "create", "dc", "then", "--with-memory")
    seen.append(after("snapshot", "revert", "dc", "then"))
    assert uuid.UUID(seen[-1]).bytes_le in cluster.disk(guest.do("save")["saved"]["volume"]).read_bytes()
    guest.do("start")
    seen.append(after("snapshot", "revert", "default/dc", "then"))
    seen.append(after("backup", "restore", "dc", "--in", str(guest.place), "--yes"))
    assert after("guest", "clone", "dc", "twin") == seen[-1]
    cluster.ask("guest", "start", "twin")
    assert len({*seen, generation(Shell(cluster, "twin"))}) == 5


def test_threads_queues_and_trims(cluster: Cluster) -> None:
    guest = Kept(cluster, "fast", 2, vcpus=2, disks=[{"volume": "fast", "iothread": True}], nics=[{"bridge": "br0", "queues": 2}])
    guest.do("disk add", "2M", "iothread=on", "--sparse")
    guest.do("disk add", "2M", "iothread=on", "bus=scsi")
    assert [nic["vhost"] for nic in guest.do("nic add", "br0", "queues=2")["spec"]["nics"]] == ["auto"] * 2
    guest.until("ls -d /dev/[sv]d? /sys/class/net/eth?/queues/rx-1 | wc -l", "5")
    assert guest.again() == [False] * 3
    guest.do("migrate", "n2")
    guest.until(f"ping -c 1 -W 1 {SWITCH_ADDRESS} >/dev/null; echo $?", "0")
    for device in ("vda", "vdb", "sda"):
        guest.write(1, device)
    assert guest.again() == [True] * 3
    cluster.ask("snapshot", "create", "fast", "now")

    assert guest("blkdiscard /dev/vda; blkdiscard /dev/vdb") == ""
    assert cluster.disk("fast").stat().st_blocks * 512 >= 2 << 20
    assert not any(cluster.disk("fast-disk1").read_bytes())
    assert guest.do("disk remove", "disk1")["pending"] == guest.do("nic remove", "net1")["pending"] == []


def test_backups_of_a_busy_disk_with_a_thread(cluster: Cluster) -> None:
    """QEMU 7.2 would abort, if it were given the thread."""
    guest = Kept(cluster, "busy", 4, disks=[{"volume": "busy", "iothread": True}])
    boot = guest.boot()
    guest("for i in 1 2 3 4; do while :; do dd if=/bin/busybox of=/dev/vda bs=4k oflag=direct; done >/dev/null 2>&1 & done")
    guest.until("awk '{ print ($5 > 100) }' /sys/block/vda/stat", "1")
    for _ in range(3):
        guest.backup("create")
    assert guest.boot() == boot
    guest.do("destroy")


def test_secure_boot_certificates_of_the_site(cluster: Cluster) -> None:
    def warned() -> bool:
        return "certificates of 2023" in node.exec("domus", "check", check=False).stdout

    node = cluster.node("n1")
    template = node.folder / "secrets/secure-boot-vars.fd"
    template.parent.mkdir(exist_ok=True)
    template.write_bytes(b"cut short")
    assert not warned()
    domus(node, "guest", "define", "-", stdin=json.dumps({"name": "safe", "memory_mib": 64, "firmware": "uefi", "secure_boot": True}))
    assert warned()
    cluster.ask("policy", "apply", "-", stdin="forbid safe on node n2\nforbid safe on node n3\n")
    cluster.ask("guest", "start", "safe", "--no-wait")
    wait_for(lambda: "must have 540672 bytes" in str(cluster.guest("safe")["reasons"]), 60, "the start does not fail")
    cluster.ask("guest", "destroy", "safe")
    cluster.ask("guest", "clear", "safe")

    names = b"Windows UEFI CA 2023, Microsoft UEFI CA 2023, Microsoft Corporation KEK 2K CA 2023"
    variables = bytearray(Path("/usr/share/OVMF/OVMF_VARS_4M.ms.fd").read_bytes())
    variables[EVENT_LOG:EVENT_LOG + len(names)] = names
    template.write_bytes(variables)
    assert not warned()
    cluster.ask("guest", "start", "safe")
    assert names in cluster.disk("safe-secureboot").read_bytes()
