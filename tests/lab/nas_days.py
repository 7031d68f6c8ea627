# SPDX-License-Identifier: Apache-2.0
"""A NAS's bad days, under a guest that writes all the time."""

from __future__ import annotations

import os

import pytest

import labnas
from clusterkit import refusal
from labkit import wait_for
from sharekit import Writer, await_alarm, await_no_alarm, on_share

SHARE = os.environ.get("LAB_SHARE") or "nfs4.2"


@pytest.fixture(name="site", scope="module")
def _site():
    with on_share(SHARE, 2, token=20000) as cluster:
        yield cluster, Writer(cluster, "web", "n1")


@pytest.fixture(name="cluster")
def _cluster(site):
    if not site[0].lab.nas.is_on:
        site[0].lab.boot("nas")
    site[0].lab.nas.export()
    return site[0]


@pytest.fixture(name="web")
def _web(site, cluster):
    cluster.wait_guest("web", 120, state="running")
    return site[1]


def test_it_reboots(cluster, web):
    before = web.writes()
    cluster.lab.nas.power_off()
    assert "does not answer on n1" in await_alarm(cluster, "pool default does not answer on n1")
    assert all(cluster.status(node)["current"] for node in cluster.lab.nodes)
    cluster.lab.boot("nas")
    web.goes_on(before)


def test_it_fills_up(cluster, web):
    """Its stamps need no new block, so the test takes theirs away."""
    before, nas = web.writes(), cluster.lab.nas
    cluster.ask("guest", "pause", "web")
    nas.shell("fallocate -p -o 0 -l 1M /srv/domus/web.raw; fallocate -l 1T /srv/others; while dd if=/dev/zero bs=4k count=1 >>/srv/rest; do :; done")
    cluster.ask("guest", "resume", "web", "--no-wait")
    cluster.wait_guest("web", state="io-error")
    await_alarm(cluster, "pool default is full")
    nas.shell("rm /srv/others /srv/rest")
    web.goes_on(before)
    with cluster.disk("web").open("r+b") as file:
        file.write((cluster.lab.build / "guest/stamp").read_bytes())


def test_it_turns_read_only(cluster, web):
    before = web.writes()
    (cluster.lab.folder / "srv/second").mkdir(exist_ok=True)
    cluster.lab.nas.export("ro,no_root_squash,fsid=1")
    cluster.wait_guest("web", state="io-error")
    await_alarm(cluster, "pool default is read-only on n1")
    assert "export it with rw" in refusal(lambda: cluster.ask("pool", "create", "second", "/srv/second")).text
    assert "with rw" in refusal(lambda: cluster.ask("repository", "create", "second", "/srv/second")).text
    cluster.lab.nas.export()
    web.goes_on(before)


def test_it_squashes_root(cluster, web):
    before, second = web.writes(), cluster.lab.folder / "srv/second"
    second.mkdir(exist_ok=True)
    cluster.lab.nas.export("rw,root_squash,fsid=1")
    assert "no_root_squash" in await_alarm(cluster, "pool default refuses root on n1")
    for mode in (0o755, 0o777):
        second.chmod(mode)
        assert "no_root_squash" in refusal(lambda: cluster.ask("pool", "create", "second", "/srv/second")).text
    cluster.lab.nas.export("rw,all_squash,anonuid=0,anongid=0,fsid=1")
    assert "all_squash" in refusal(lambda: cluster.ask("pool", "create", "second", "/srv/second")).text
    assert not list(second.iterdir())
    cluster.lab.nas.export()
    web.goes_on(before)


def test_it_is_not_exported_for_a_while(cluster, web):
    before = web.writes()
    cluster.lab.nas.export("")
    cluster.wait_guest("web", state="io-error")
    await_alarm(cluster, "pool default has stale file handles on n1")
    cluster.lab.nas.export()
    web.goes_on(before)


def test_it_is_exported_with_other_handles(cluster, web):
    """No open file survives that, so the guest boots again, with all that it has written."""
    before, mark = web.writes(), cluster.mark()
    cluster.lab.nas.export(labnas.OPTIONS.replace("fsid=1", "fsid=2"))
    cluster.wait_event("was mounted again", mark, 90)
    wait_for(lambda: web.stamp().boot != before.boot, 120, "the guest does not start again", 1)
    assert web.stamp().first >= before.count
    await_no_alarm(cluster)
