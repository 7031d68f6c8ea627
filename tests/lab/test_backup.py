# SPDX-License-Identifier: Apache-2.0
"""Backups, each compared with the disks block by block. slow_backup.py has more interruptions."""

from __future__ import annotations

import hashlib
import os
import signal

from backupkit import Kept, same
from clusterkit import Cluster, refusal
from labkit import wait_for
from labproc import send_signal


def test_a_life_of_backups(cluster: Cluster) -> None:
    guest = Kept(cluster, "kept", guest_agent=True)
    cluster.ask("policy", "apply", "-", stdin="prefer kept on node n1 weight 1\nprefer other on node n2 weight 1\n")
    assert "`domus repository create`" in str(refusal(lambda: cluster.ask("backup", "create", "kept")))
    assert guest.again() == [False]
    first, oldest = guest.backup("show"), guest.stored()
    assert first["frozen"] and "kept" in first["rules"] and "other" not in first["rules"]
    [file] = guest.place.glob("kept/*/disk0.qcow2")
    assert first["disks"][0]["sha256"] == hashlib.sha256(file.read_bytes()).hexdigest()
    guest.write(3)
    guest.write(4, source="zero")
    assert "No such file" in str(refusal(lambda: cluster.ask("backup", "create", "kept", "--to", f"{guest.place}/none")))
    assert "backup of kept failed" in cluster.ask("status")["alarms"][0]
    assert guest.again() == [True] and not cluster.ask("status")["alarms"]
    assert guest.backup("show")["disks"][0]["file_bytes"] < 1 << 20

    guest.write(5)
    guest.hanging()
    guest.do("migrate", "n2")
    assert not guest.outcome()["failed"] and guest.compare() == [True]
    guest.do("disk add", "2M", "bus=scsi")
    assert guest.again() == [True, False]
    cluster.ask("volume", "resize", "kept-disk1", "3M")
    assert guest.again() == [True, False]

    before = cluster.disk("kept").read_bytes()
    writer = guest.hanging("--full")
    guest("dd if=/dev/zero of=/dev/vda bs=64k count=1 seek=127 conv=fsync 2>/dev/null & true")
    guest.until("awk '{ print ($2 > 0) }' /sys/block/vda/inflight", "1")
    send_signal(writer, signal.SIGCONT)
    assert not guest.outcome()["failed"] and same(guest.stored(), before)
    assert guest.again() == [True, True] and not same(guest.stored(), before)

    newest = guest.place / "kept" / guest.backup("show")["id"]
    manifest = newest / "backup.json"
    manifest.write_text(manifest.read_text(), encoding="utf-8-sig", newline="\r\n")
    guest.backup("verify")
    (newest / "disk1.qcow2").write_bytes((newest / "disk1.qcow2").read_bytes()[:-6] + b"damage")
    assert "damaged" in str(refusal(lambda: guest.backup("verify")))
    assert guest.again() == [True, False]

    assert "stop it first" in str(refusal(lambda: guest.backup("restore")))
    guest.backup("restore", "--as", "twin")
    assert same(cluster.disk("twin-disk0").read_bytes(), cluster.disk("kept").read_bytes())
    assert cluster.guest("twin")["uuid"] != cluster.guest("kept")["uuid"]
    guest.backup("restore", first["id"], "--only", "disk0", "--as", "lone")
    assert same(cluster.disk("lone").read_bytes(), oldest)
    assert "deleted only" in str(refusal(lambda: guest.backup("delete", guest.backup("show")["id"])))

    guest.do("destroy")
    assert guest.again("--full") == [False, False]
    guest.backup("restore", first["id"], "--only", "disk0")
    assert [volume["name"] for volume in guest.do("show")["volumes"]] == ["kept", "kept-disk1"]
    assert same(cluster.disk("kept").read_bytes(), oldest) and not same(cluster.disk("kept-replaced").read_bytes(), oldest)
    with (guest.place / "kept" / first["id"] / "disk0.qcow2").open("r+b") as file:
        file.seek(1 << 20)
        file.write(b"damage")
    for verb in ("verify", "restore"):
        assert "damaged" in str(refusal(lambda: guest.backup(verb, guest.backup("list")[-2]["id"])))
    guest.backup("delete", first["id"])
    assert len(cluster.ask("backup", "list")) == 4

    order = guest.backup("schedule", "daily=1", "at=02:30")["index"]
    wait_for(lambda: guest.do("show")["backups"]["fulfilled"] > order, 30, "the schedule makes no backup", 0.1)
    assert [backup["scheduled"] for backup in guest.backup("list")] == [True, False, False, False, False]
    assert guest.outcome()["due_us"] // 60_000_000 % 1440 == 150
    due_us = guest.outcome()["due_us"]
    guest.backup("schedule", "weekly=2")
    assert guest.outcome()["due_us"] == due_us
    assert cluster.ask("backup", "schedule", "kept").items() >= {"daily": 1, "weekly": 2, "minute": 150}.items()
    cluster.ask("backup", "create", "kept", "--to", str(cluster.lab.folder))
    assert "choose with --in" in str(refusal(lambda: cluster.ask("backup", "restore", "kept")))


def overwrite(guest: Kept, at: int, data: bytes) -> None:
    with guest.cluster.disk(guest.name).open("r+b") as disk:
        disk.seek(at)
        disk.write(data)


def stored_kib(guest: Kept) -> int:
    """Without the five clusters that each small file has."""
    return (guest.backup("show")["disks"][0]["file_bytes"] >> 10) - 5 * 64


def test_a_stop_costs_only_the_changed_blocks(cluster: Cluster) -> None:
    guest = Kept(cluster, "stops", guest_agent=True)
    guest.again()
    full, original = guest.backup("show")["id"], cluster.disk("stops").read_bytes()
    guest.write(1)
    assert guest.again() == [True]
    guest.write(2, source="zero")
    guest.do("destroy")
    overwrite(guest, 1 << 16, original[1 << 16:2 << 16])
    assert guest.again() == [True] and stored_kib(guest) == 64

    overwrite(guest, 1 << 20, b"compressible" * 100_000)
    guest.do("start")
    guest.boot()
    guest.start_agent()
    before = cluster.disk("stops").read_bytes()
    writer = guest.hanging("--compress")
    guest("dd if=/dev/urandom of=/dev/vda bs=64k count=1 seek=127 conv=fsync 2>/dev/null & true")
    guest.until("awk '{ print ($2 > 0) }' /sys/block/vda/inflight", "1")
    send_signal(writer, signal.SIGCONT)
    assert not guest.outcome()["failed"] and same(guest.stored(), before) and stored_kib(guest) == 64
    guest.backup("restore", "--only", "disk0", "--as", "unpacked")
    assert same(cluster.disk("unpacked").read_bytes(), before)

    guest.do("destroy")
    assert guest.again() == [True]
    os.truncate(guest.place / "stops" / full / "disk0.sums", 16)
    assert guest.again() == [False]
    with guest.place.joinpath("stops", guest.backup("show")["id"], "disk0.qcow2").open("r+b") as file:
        file.write(b"damage")
    assert guest.again() == [False]


def test_a_backup_of_a_stopped_guest_outlasts_the_one_before(cluster: Cluster) -> None:
    guest = Kept(cluster, "rotated", guest_agent=True)
    guest.do("destroy")
    guest.again()
    first = guest.backup("show")["id"]
    for block in range(2):
        previous = guest.backup("show")["id"]
        overwrite(guest, block << 16, b"changed")
        assert guest.again() == [True]
        guest.backup("delete", previous)
    [last] = guest.backup("list")
    guest.backup("restore", "--only", "disk0", "--as", "outlasted")
    assert same(cluster.disk("outlasted").read_bytes(), cluster.disk("rotated").read_bytes())

    with guest.place.joinpath("rotated", first, "disk0.qcow2").open("r+b") as file:
        file.write(b"damage")
    assert first in refusal(lambda: guest.backup("verify")).text
    guest.backup("delete", last["id"])
    assert not list((guest.place / "rotated").iterdir())
