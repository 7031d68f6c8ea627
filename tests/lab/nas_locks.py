# SPDX-License-Identifier: Apache-2.0
"""Failovers that meet the locks which an NFS server keeps for a lost host."""

from __future__ import annotations

import os

import pytest

from datakit import bare_guest
from labkit import domus, wait_for
from sharekit import Writer, on_share, owner_of

SHARE = os.environ.get("LAB_SHARE") or "nfs4.2"


@pytest.fixture(name="three")
def _three():
    with on_share(SHARE, 3) as cluster:
        yield cluster


def test_a_failover_passes_the_locks_of_a_fenced_host(three):
    for node in three.lab.nodes:
        three.set_fence(node.name)
    web = Writer(three, "web", "n1")
    before, mark = web.writes(), three.mark()
    three.node("n1").crash()
    if SHARE != "nfs3":             # there QEMU may not see the locks
        three.wait_event("runs without image locks", mark, 60)
    wait_for(lambda: three.guest("web")["node"] not in (None, "n1") and three.guest("web")["state"] == "running", 60, "no failover", 0.5)
    three.ask("guest", "destroy", "web")
    three.ask("guest", "start", "web")
    assert web.writes().first >= before.count and not [event for event in three.events(mark) if "is locked by" in event]
    other = three.others("n1", owner_of(three, "web").name)[0]
    domus(other, "guest", "migrate", "web", other.name)
    if SHARE == "nfs3":
        three.lab.boot("n1")        # its locks never expire
    wait_for(lambda: "image_locks" not in three.guest("web"), 180, "the guest does not take its locks", 2)
    assert '" lock' in three.lab.nas.exec("qemu-io", "-f", "raw", "-c", "length", "/srv/domus/web.raw", check=False).stderr
    web.writes()


def test_no_host_keeps_a_delegation_of_a_running_guests_disk(three):
    """A failover would wait until its lease has expired. Nothing reads the disks on the NAS here, since that recalls some."""
    def delegated():
        states = three.lab.nas.exec("sh", "-c", "cat /proc/fs/nfsd/clients/*/states", check=False).stdout.splitlines()
        assert SHARE == "nfs3" or any("type: open" in line and "cached.raw" in line for line in states)
        return [line for line in states if "type: deleg" in line]
    three.ask("volume", "create", "cached", "1M")
    three.ask("volume", "create", "image", "1M", "--format", "qcow2")
    three.ask("guest", "create", "-", "--on", "n3", stdin=bare_guest("web", disks=[{"volume": "cached", "cache": "writeback"}, {"volume": "image"}]))
    wait_for(lambda: not delegated(), 30, "a delegation stays", 0.5)
    domus(three.node("n3"), "pool", "check", "default")
    assert not delegated()


def test_a_start_waits_for_the_locks_of_a_host_that_was_confirmed_off(three):
    """By mistake: the host has lost only its ring, and still runs the guest."""
    web = Writer(three, "web", "n1")
    before, mark = web.writes(), three.mark()
    for other in ("n2", "n3"):
        three.lab.cut("n1", other)
    three.wait_node("n1", "lost")
    three.ask("node", "confirm-off", "n1", "--yes")
    three.wait_event("is locked by another process", mark, 60)
    assert three.guest("web")["state"] == "starting" and web.writes().boot == before.boot
