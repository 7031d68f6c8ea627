# SPDX-License-Identifier: Apache-2.0
"""Migrations of the test guest by Domus, by two bare QEMUs and by libvirt, in turns in one lab. The two peers do not encrypt.

gap     the longest time between two pages of a client that asks every 10 ms
total   from the start of `domus guest migrate` or `virsh migrate --live` to its end, without a client
boot    from the start of a bare QEMU to its first page

The peer "bare" has only a disk and a NIC. "alike" is a bare QEMU with the other devices of Domus's guest too.
"""

from __future__ import annotations

import os
import statistics
import sys
import time
from collections import defaultdict
from pathlib import Path
from typing import Callable

sys.path[:0] = [str(Path(__file__).parents[1] / "lab"), str(Path(__file__).parents[1])]

import figures  # noqa: E402
from bench_ocf import WithLibvirt  # noqa: E402
from clusterkit import Cluster  # noqa: E402
from labkit import Lab, Node, longest_gap  # noqa: E402
from rawguest import RawGuest, web_guest  # noqa: E402

RUNS = int(os.environ.get("RUNS") or 31)
BOOTS = 7
RATIOS = {"gap_ratio_bare": ("gap", "bare_gap"), "total_ratio_virsh": ("total", "virsh_total"), "tls_cost": ("total", "plain_total"),
          "gap_ratio_alike": ("gap", "alike_gap")}
PORTS = [f"pcie-root-port,chassis={port + 1},addr=0x1c.{port},multifunction=on,id=port{port}" for port in range(8)]
DEVICES = {"bare": [], "alike": [*PORTS, "virtio-rng-pci", "virtio-balloon-pci", "vmgenid,guid=0d000000-0000-4000-8000-000000000004"]}


class Movers:
    """One guest for each; each call moves it to the other of two nodes."""

    def __init__(self, cluster: Cluster) -> None:
        self.ends = defaultdict(lambda: cluster.lab.nodes[:2])
        first = cluster.lab.nodes[0]
        cluster.run("web1", on="n1")
        libvirt = WithLibvirt(cluster)
        for node in cluster.lab.nodes[:2]:
            libvirt.start_libvirt(node)
        libvirt.write_peer()
        first.exec("virsh", "create", "/srv/peer.xml")
        cluster.page("peer")
        self.cluster, self.qemus = cluster, {}
        for name in DEVICES:
            cluster.numbers[name] = len(cluster.numbers) + 1
            (cluster.lab.folder / f"srv/{name}.raw").write_bytes(bytes(1 << 20))
            self.boot(name)

    def start_bare(self, name: str, node: Node, *more: str) -> RawGuest:
        """With 8 KiB more, for the reason that hypervisor/qemu/machine/qemu_argv.c gives."""
        number, devices = self.cluster.numbers[name], [word for device in DEVICES[name] for word in ("-device", device)]
        return web_guest(node, f"0d00000{number}-0000-4000-8000-000000000000", name, number, f"/srv/{name}.raw", "-m", "131080K", *devices, *more)

    def boot(self, name: str) -> None:
        self.qemus[name] = self.start_bare(name, self.ends[name][0])
        self.cluster.client(name, page="/", every_ms=50).wait_for_page(60)
        self.cluster.stop_clients()

    def turn(self, name: str) -> list[Node]:
        self.ends[name].reverse()
        return self.ends[name][::-1]

    def domus(self, *words: str) -> None:
        source, target = self.turn("domus")
        source.exec("domus", "guest", "migrate", "web1", target.name, *words)

    def virsh(self) -> None:
        source, target = self.turn("virsh")
        source.exec("virsh", "migrate", "--live", "--unsafe", "peer", f"qemu+tcp://{target.name}/system")

    def bare(self, name: str) -> None:
        """With the limits that Domus sets."""
        target = self.turn(name)[1]
        old, self.qemus[name] = self.qemus[name], self.start_bare(name, target, "-incoming", f"tcp:{target.address}:4444")
        old.qmp.do("migrate-set-parameters", **{"max-bandwidth": 4 << 30, "downtime-limit": 20})
        old.qmp.do("migrate", uri=f"tcp:{target.address}:4444")
        self.qemus[name].qmp.wait_for_status("running")
        old.kill()


def total(move: Callable[[], None]) -> float:
    began = time.monotonic()
    move()
    return (time.monotonic() - began) * 1000


def gap(cluster: Cluster, name: str, move: Callable[[], None]) -> float:
    client = cluster.client(name, page="/", every_ms=10)
    first = client.wait_for_page(since=time.monotonic() + 0.2)
    move()
    client.wait_for_page(boot=first.boot, since=time.monotonic() + 0.2)
    return longest_gap(client.stop(), since=first.end) * 1000


def measure(cluster: Cluster) -> dict[str, list[float]]:
    movers, found = Movers(cluster), defaultdict(list)
    for _ in range(RUNS):
        found["gap"].append(gap(cluster, "web1", movers.domus))
        for name in DEVICES:
            found[f"{name}_gap"].append(gap(cluster, name, lambda: movers.bare(name)))
        found["total"].append(total(movers.domus))
        found["virsh_total"].append(total(movers.virsh))
        found["plain_total"].append(total(lambda: movers.domus("--plain")))
    for name in BOOTS * list(DEVICES):
        movers.qemus[name].kill()
        found[f"{name}_boot"].append(total(lambda: movers.boot(name)))
    return found


def main() -> None:
    cluster = Cluster(Lab(f"keep-{os.getpid()}"))
    try:
        cluster.lab.up(3)
        cluster.form()
        found = measure(cluster)
    finally:
        cluster.stop_clients()
        cluster.lab.down()
    median = {name: statistics.median(values) for name, values in found.items()}
    summed = {f"migrate.{name}_ms": {"value": round(median[name]), "unit": "ms", "runs": len(values), "min": round(min(values)), "max": round(max(values))}
              for name, values in found.items()}
    summed |= {f"migrate.{name}": {"value": round(median[ours] / median[peer], 2), "unit": ": 1", "runs": RUNS} for name, (ours, peer) in RATIOS.items()}
    print(*(f"{name:28} {one}" for name, one in summed.items()), sep="\n")
    figures.write(cluster.lab.build, "keep", summed)


if __name__ == "__main__":
    main()
