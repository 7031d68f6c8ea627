# SPDX-License-Identifier: Apache-2.0
"""A pool that has no space left: guests stand still with all that they have written, and go on by themselves when there is some."""

from __future__ import annotations

import json

from clusterkit import Cluster
from labkit import get_page, guest_address, guest_spec, lost_acknowledged, wait_for
from test_net import Nbd

NAME = "greedy"
PLACE = "/run/small"     # of n1 alone: under /srv the other nodes would share the bare mount point
DISK_MIB = 96
LEFT_MIB = 8            # of the pool, for the guest


def fill(cluster: Cluster, limit_ms: int = 1000, name: str = NAME) -> int:
    """Has the guest write another MiB; returns how many it has written, or -1 when it does not answer."""
    return get_page(cluster.lab, guest_address(cluster.numbers[name]), "/fill", limit_ms=limit_ms).count


def test_a_guest_waits_for_space(cluster: Cluster) -> None:
    """It is seen to wait, and for what; when there is space it goes on at the same place."""
    node = cluster.node("n1")
    image = cluster.lab.folder / "small.ext4"
    node.exec("sh", "-c", f"truncate -s {DISK_MIB}M {image} && mke2fs -q -t ext4 {image} && mkdir -p {PLACE} && mount -o loop {image} {PLACE}")
    try:
        cluster.ask("pool", "create", "small", PLACE)
        cluster.ask("volume", "create", f"small/{NAME}", "64M", "--format", "qcow2", "--sparse")
        cluster.numbers[NAME] = len(cluster.numbers) + 1
        spec = guest_spec(cluster.lab, NAME, cluster.numbers[NAME], disks=[{"pool": "small", "volume": NAME}])
        cluster.ask("guest", "define", "-", stdin=json.dumps(spec))
        boot = cluster.run(NAME, on="n1").boot
        node.exec("sh", "-c", f"fallocate -l $(($(stat -f -c '%S*%a' {PLACE}) - {LEFT_MIB << 20})) {PLACE}/others")
        wait_for(lambda: fill(cluster) < 0 and cluster.guest(NAME)["state"] == "io-error", 60, "it does not fill the pool")
        shown = cluster.guest(NAME)
        assert "space" in json.dumps(shown)
        node.exec("rm", f"{PLACE}/others")
        cluster.wait_guest(NAME, state="running")
        page = cluster.page(NAME)
        assert page.boot == boot and fill(cluster, 10000) > LEFT_MIB // 2
        client = cluster.client(NAME)
        client.wait_for_page()
        assert lost_acknowledged(client.stop()) == 0
    finally:
        cluster.ask("guest", "stop", NAME, "--now")
        cluster.wait_guest(NAME, state="stopped")
        cluster.ask("guest", "undefine", NAME)
        cluster.ask("volume", "delete", f"small/{NAME}")
        cluster.ask("pool", "delete", "small")
        node.exec("umount", PLACE)


def test_a_guest_waits_for_its_server(cluster: Cluster) -> None:
    """Nobody here can see how much space a server has: the guest tries now and then, and goes on when there is some."""
    node, place = cluster.lab.switch, cluster.lab.folder / "thin"
    node.exec("sh", "-c", f"mkdir -p {place} && mount -t tmpfs -o size={LEFT_MIB}m tmpfs {place}")
    server = Nbd(cluster.lab)
    server.disk = place / "disk"
    node.exec("truncate", "-s", "64M", str(server.disk))
    server.start()
    try:
        cluster.ask("pool", "create", "thin", *server.pool)
        cluster.ask("volume", "adopt", "thin/web")
        cluster.numbers["thrifty"] = len(cluster.numbers) + 1
        spec = guest_spec(cluster.lab, "thrifty", cluster.numbers["thrifty"], disks=[{"pool": "thin", "volume": "web"}])
        cluster.ask("guest", "define", "-", stdin=json.dumps(spec))
        boot = cluster.run("thrifty").boot
        wait_for(lambda: fill(cluster, name="thrifty") < 0 and cluster.guest("thrifty")["state"] == "io-error", 60, "it does not fill the disk")
        node.exec("mount", "-o", "remount,size=80m", str(place))
        cluster.wait_guest("thrifty", 60, state="running")
        assert cluster.page("thrifty").boot == boot
        wait_for(lambda: fill(cluster, 10000, "thrifty") > LEFT_MIB, 60, "it does not write")
    finally:
        cluster.ask("guest", "stop", "thrifty", "--now")
        cluster.wait_guest("thrifty", state="stopped")
        cluster.ask("guest", "undefine", "thrifty")
        cluster.ask("volume", "forget", "thin/web")
        cluster.ask("pool", "delete", "thin")
        server.end()
        node.exec("umount", str(place))


def test_a_full_pool_raises_an_alarm(cluster: Cluster) -> None:
    """Also where only the last node has the pool, and its last step to full is less than a hundredth."""
    node = cluster.node("n3")
    node.shell("mkdir /run/last && mount -n -t tmpfs -o size=100m lab /run/last && fallocate -l 100900K /run/last/others")
    node.exec("domus", "pool", "create", "last", "/run/last")
    wait_for(lambda: any(pool["name"] == "last" and pool.get("free") for pool in cluster.ask("pool", "list")), 60, "it is not measured", 0.5)
    assert "pool last is full" not in json.dumps(cluster.ask("status"))
    node.exec("fallocate", "-l", "700K", "/run/last/more")
    wait_for(lambda: "pool last is full" in json.dumps(cluster.ask("status")), 60, "there is no alarm", 0.5)
    cluster.ask("pool", "delete", "last")


def test_a_pool_on_each_node_s_own_disk(cluster: Cluster) -> None:
    """No node misses another node's volume; a drain names the guest that stays, whichever node is asked."""
    for node in cluster.lab.nodes:
        node.exec("mkdir", "/var/lib/own")
    cluster.ask("pool", "create", "own", "/var/lib/own")
    wait_for(lambda: cluster.node("n1").exec("domus", "pool", "show", "own").stdout.count(" | ") == 2, 40, "not all nodes have looked", 0.1)
    assert "dash" in cluster.node("n1").exec("domus", "volume", "create", "own/lo", "1M", "\u2013sparse", check=False).stderr
    cluster.ask("volume", "create", "own/lo", "1M")
    cluster.ask("guest", "create", "-", stdin=json.dumps({"name": "lo", "memory_mib": 16, "disks": [{"pool": "own", "volume": "lo"}]}))
    owner = cluster.guest("lo")["node"]
    other = next(node for node in cluster.lab.nodes if node.name != owner)
    wait_for(lambda: "another node's local storage" in other.exec("domus", "pool", "check", "own", check=False).stdout, 30, "it is missed", 0.2)
    assert "not there" not in other.exec("domus", "pool", "check", "own").stdout
    assert f"({owner} does)" in other.exec("domus", "node", "drain", owner, check=False).stderr
    cluster.ask("node", "activate", owner)
    cluster.ask("guest", "destroy", "lo")
