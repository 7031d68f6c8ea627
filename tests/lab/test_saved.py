# SPDX-License-Identifier: Apache-2.0
"""Saved memory, as the guest itself sees it: its boot goes on. slow_saved.py has the failures."""

from __future__ import annotations

from clusterkit import Cluster, refusal
from labkit import wait_for
from shellkit import Shell


def no_memory_is_left(cluster: Cluster) -> None:
    wait_for(lambda: not [volume for volume in cluster.ask("volume", "list") if "-memory-" in volume["name"]], 10, "memory is left", 0.1)


def test_one_boot_goes_on(cluster: Cluster) -> None:
    guest = Shell(cluster, "base").create(nics=[])
    boot = guest.boot()
    guest.do("migrate", "n2")
    guest.do("set", "tablet=on")
    saved = guest.do("save")
    assert saved["state"] == "stopped" and not cluster.processes("base")
    assert "saved memory" in str(refusal(lambda: cluster.ask("volume", "delete", saved["saved"]["volume"])))
    assert guest.do("start", "--on", "n3")["next_spec"]["tablet"] and guest.boot() == boot
    no_memory_is_left(cluster)

    guest("echo old | tee /note >/dev/vda; sync")
    cluster.ask("snapshot", "create", "base", "then", "--with-memory")
    guest("echo new | tee /note >/dev/vda; sync")
    guest.do("destroy")
    cluster.ask("snapshot", "revert", "base", "then")
    guest.do("start", "--on", "n3")
    assert guest("cat /note; head -c 3 /dev/vda") == "old\nold"
    cluster.ask("snapshot", "delete", "base", "then")

    cluster.ask("policy", "apply", "-", stdin="shutdown node * stop saved\n")
    cluster.ask("plan", "shutdown", "n3")
    cluster.ask("node", "shutdown", "n3")
    assert cluster.wait_guest("base", state="running")["node"] != "n3" and guest.boot() == boot
    cluster.ask("node", "activate", "n3")

    guest.do("save")
    guest.do("nic add", "br0")
    guest.do("clone", "copy", "--thin")
    assert "--forget" in str(refusal(lambda: guest.do("rename", "other")))
    guest.do("save", "--forget")
    copy = Shell(cluster, "copy")
    mac = copy.do("start", "--on", "n1")["spec"]["nics"][0]["mac"]
    copy.until("cat /sys/class/net/eth0/address", mac)
    copy.do("migrate", "n2")
    assert copy.boot() == boot
    copy.do("destroy")
    no_memory_is_left(cluster)
