# SPDX-License-Identifier: Apache-2.0
"""How migrations run: encrypted, on a network of their own, with disks, of a busy guest. And the QEMU that is shut in."""

from __future__ import annotations

import os
from pathlib import Path

from clusterkit import Cluster, refusal
from datakit import bare_guest
from labkit import wait_for
from labqmp import Qmp
from shellkit import Shell
from torture_migrate import Torture, copies, own_pool, relays

# Counts the packets that begin a plain stream (QEVM) and a TLS session.
LISTEN = """add table inet ear; add chain inet ear in { type filter hook input priority 0; }; flush chain inet ear in
add rule inet ear in ip daddr 10.78.0.2 tcp dport 61000-61099 tcp doff 8 @th,256,32 0x5145564d counter
add rule inet ear in ip daddr 10.78.0.2 tcp dport 61000-61099 tcp doff 8 @th,256,16 0x1603 counter"""


def test_encrypted_on_its_own_network(cluster: Cluster) -> None:
    def heard(*words: str) -> list[bool]:
        cluster.run("web1", on="n1")
        n2.exec("nft", LISTEN)
        cluster.ask("guest", "migrate", "web1", "n2", *words)
        return ["packets 0" not in line for line in n2.exec("nft", "list table inet ear").stdout.splitlines() if "counter" in line]

    n2 = cluster.node("n2")
    boot = cluster.run("web1", on="n1").boot
    cluster.ask("node", "set", "n2", "migration_address=10.78.0.2")
    assert "10.78.0.2" in refusal(heard).text
    for node in cluster.lab.nodes:
        node.shell(f"ip addr add 10.78.0.{node.number}/24 dev br0")
    assert heard("--plain")[0]
    assert heard() == [False, True]
    cluster.ask("node", "set", "n2", "migration_address=")

    # Somebody on the way changes four bytes of each large packet.
    n3 = cluster.node("n3")
    n3.exec("nft", "add table inet forge; add chain inet forge in { type filter hook input priority 0; };"
            "add rule inet forge in tcp dport 61000-61099 meta length > 1000 @th,4096,32 set 0x12345678")
    refusal(lambda: cluster.ask("guest", "migrate", "web1", "n3"))
    n3.exec("nft", "delete table inet forge")
    assert "failed" in cluster.wait_guest(state="running", node="n2")["reason"]
    assert cluster.page().boot == boot

    (pid,) = cluster.processes()["n2"]
    status = dict(line.split(":", 1) for line in Path(f"/proc/{pid}/status").read_text().splitlines())
    assert set(status["Uid"].split() + status["Gid"].split() + status["Groups"].split()) == {str(1900000000 + pid)}
    assert (int(status["CapPrm"], 16), int(status["Seccomp"])) == (0, 2)
    cluster.ask("guest", "destroy", "web1")


def test_disks_go_along(cluster: Cluster) -> None:
    """A raw disk, a read-only one, and a thin copy that was plugged into the running guest."""
    own_pool(cluster)
    n1, n2, _ = cluster.lab.nodes
    for name in ("far-raw", "far-read", "gold"):
        cluster.ask("volume", "create", f"own/{name}", "1M")
        (n1.folder / f"lib/own/{name}.raw").write_bytes(os.urandom(1 << 20))
    cluster.ask("volume", "clone", "own/gold", "far-thin", "--thin")
    guest = Shell(cluster, "far").create(disks=[{"pool": "own", "volume": "far-raw"}, {"pool": "own", "volume": "far-read", "readonly": True}])
    guest.do("disk add", "own/far-thin")
    guest.until("ls /dev/vdc", "/dev/vdc")
    read = "for disk in /dev/vd?; do dd if=$disk bs=1M iflag=direct status=none | md5sum; done"
    sums = guest(f"echo new >/dev/vdc; sync; {read}")

    assert "--with-disks" in refusal(lambda: guest.do("migrate", "n2")).text
    stranger = n2.folder / "lib/own/far-read.raw"
    stranger.write_bytes(b"mine" * 1024)
    assert "another file" in refusal(lambda: guest.do("migrate", "n2", "--with-disks")).text
    wait_for(lambda: copies(cluster, "far-raw*") == ["n1"], 20, "half a copy stays")
    assert stranger.read_bytes() == b"mine" * 1024
    stranger.unlink()
    cluster.ask("snapshot", "create", "own/far-thin", "old")
    assert "snapshots" in refusal(lambda: guest.do("migrate", "n2", "--with-disks")).text
    cluster.ask("snapshot", "delete", "own/far-thin", "old")

    n1.exec("nft", "add table inet nbd; add chain inet nbd in { type filter hook input priority 0; };"
            "add rule inet nbd in tcp sport 61000-61099 tcp doff 8 @th,256,32 0x4e42444d reject with tcp reset")    # NBD's greeting
    assert "disks cannot be copied" in refusal(lambda: guest.do("migrate", "n2", "--with-disks", "--plain")).text
    wait_for(lambda: copies(cluster, "far-*") == 3 * ["n1"], 20, "half a copy stays")
    guest.do("migrate", "n2", "--with-disks")
    n1.exec("nft", "delete table inet nbd")
    wait_for(lambda: not relays(n1) + relays(n2), 20, "a relay stays")
    assert guest(read) == sums
    cluster.ask("volume", "delete", "own/gold")
    cluster.ask("node", "drain", "n2", "--with-disks")
    wait_for(lambda: copies(cluster, "far-*") == 3 * [guest.do("show")["node"]], 20, "old copies stay")
    assert guest(read) == sums
    guest.do("destroy")


def test_a_failed_mirror_waits_for_its_agent(cluster: Cluster) -> None:
    """One that ends by itself may leave its filter on the disk."""
    def jobs() -> list[dict]:
        return monitor.do("query-block-jobs")

    own_pool(cluster)
    n1 = cluster.node("n1")
    cluster.ask("volume", "create", "own/broken", "64M")
    (n1.folder / "lib/own/broken.raw").write_bytes(os.urandom(64 << 20))
    cluster.ask("guest", "create", "-", stdin=bare_guest("broken", "own/broken"))
    [qemu] = cluster.processes("broken")["n1"]
    monitor = Qmp(f"/proc/{qemu}/root/run/domus/guests/{cluster.guest('broken')['uuid']}.keep.qmp", 30)
    cluster.ask("guest", "migrate", "broken", "n2", "--with-disks", "--bandwidth", "1M", "--no-wait")
    wait_for(jobs, 30, "no mirror begins", 0.02)
    n1.agent("kill")
    monitor.do("block-job-set-speed", device="copy0", speed=8 << 20)
    try:
        wait_for(lambda: jobs()[0]["io-status"] == "failed", 30, "the mirror does not pause", 0.02)
    finally:
        n1.agent("start")
    wait_for(lambda: [job for job in jobs() if job["speed"] == 1 << 20], 60, "the next agent begins no new mirror", 0.05)
    monitor.do("block-job-set-speed", device="copy0", speed=0)
    monitor.close()
    wait_for(lambda: copies(cluster, "broken*") == ["n2"], 120, "the guest does not arrive")
    cluster.ask("guest", "destroy", "broken")


def test_firmware_variables_go_along(cluster: Cluster) -> None:
    """slow_machine.py reads them in the guest."""
    own_pool(cluster)
    cluster.ask("volume", "create", "own/modern", "1M")
    cluster.ask("guest", "create", "-", stdin=bare_guest("modern", "own/modern", firmware="uefi", tpm=True, memory_mib=128))
    cluster.ask("guest", "migrate", "modern", "n2", "--with-disks")
    wait_for(lambda: copies(cluster, "modern*") == 3 * ["n2"], 20, "old copies stay")
    cluster.ask("guest", "destroy", "modern")


def test_twenty_broken_migrations(cluster: Cluster) -> None:
    torture = Torture(cluster, seed=1)
    for number in range(20):
        torture.round(number)
    assert not torture.lost
