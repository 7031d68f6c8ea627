# SPDX-License-Identifier: Apache-2.0
"""Saved memory when something goes wrong, and with UEFI and a TPM."""

from __future__ import annotations

import time

from clusterkit import Cluster, refusal
from shellkit import Shell
from test_saved import no_memory_is_left


def test_agent_dies_and_memory_is_damaged(cluster: Cluster) -> None:
    guest = Shell(cluster, "hurt").create()
    boot = guest.boot()
    for moment in (0, 0.05, 0.1, 0.2, 0.3, 0.5):
        guest.do("save", "--no-wait")
        time.sleep(moment)
        cluster.node("n1").agent("kill")
        cluster.node("n1").agent("start")
        cluster.settle()
        guest.do("start", "--on", "n1")
        assert guest.boot() == boot
        no_memory_is_left(cluster)
    away = cluster.disk("hurt").rename(cluster.lab.folder / "away")
    assert "could not be kept" in str(refusal(lambda: cluster.ask("snapshot", "create", "hurt", "then", "--with-memory")))
    away.rename(cluster.disk("hurt"))
    assert guest.boot() == boot
    cluster.settle()
    with cluster.disk(guest.do("save")["saved"]["volume"]).open("r+b") as memory:
        memory.write(b"damage")
    guest.do("start")
    assert guest.boot() != boot
    no_memory_is_left(cluster)
    guest.do("destroy")


def test_firmware_waits_for_its_node(cluster: Cluster) -> None:
    guest = Shell(cluster, "firm").create(firmware="uefi", tpm=True, memory_mib=256)
    boot = guest.boot()
    cluster.ask("snapshot", "create", "firm", "then", "--with-memory")
    cluster.ask("policy", "apply", "-", stdin="shutdown node * wait saved\n")
    cluster.ask("node", "shutdown", "n1")
    assert guest.do("show")["saved"]
    cluster.ask("node", "activate", "n1")
    cluster.wait_guest("firm", state="running", node="n1")
    assert guest.boot() == boot
    guest.do("destroy")
    guest.do("delete", "--disks")
    no_memory_is_left(cluster)
