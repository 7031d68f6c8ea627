# SPDX-License-Identifier: Apache-2.0
"""Each time is that of the whole command. Arguments choose among the parts.

drain   20 test guests leave a node: by `domus node drain`, and by unencrypted `virsh migrate`; both two at a time, in turns
disks   a storage migration with 1 GiB of random data between pools in memory, with and without encryption
"""

from __future__ import annotations

import os
import sys
from pathlib import Path

sys.path[:0] = [str(Path(__file__).parents[1] / "lab"), str(Path(__file__).parents[1])]

from bench_ocf import DOMAIN, WithLibvirt  # noqa: E402
from clusterkit import Cluster  # noqa: E402
from datakit import bare_guest  # noqa: E402
from demo_measure import Figures  # noqa: E402
from figures import write  # noqa: E402
from keep_migrate import total  # noqa: E402
from labkit import Lab, guest_cmdline, wait_for  # noqa: E402

RUNS = int(os.environ.get("RUNS") or 7)
GUESTS = 20
RATIOS = {"drain.ratio_virsh": ("drain.total_ms", "drain.virsh_ms"), "migrate.disks_tls_cost": ("migrate.disks_ms", "migrate.disks_plain_ms")}


def start_peer(cluster: Cluster, name: str) -> None:
    number = cluster.numbers[name] = len(cluster.numbers) + 1
    text = DOMAIN.replace("peer", name).replace("02</uuid>", f"{number:02}</uuid>").replace("02:02", f"02:{number:02}")
    (cluster.lab.folder / f"srv/{name}.raw").write_bytes(bytes(1 << 20))
    (cluster.lab.folder / "srv/peer.xml").write_text(text.format(guest=cluster.lab.build / "guest", cmdline=guest_cmdline(name, number)))
    cluster.node("n1").exec("virsh", "create", "/srv/peer.xml")


def drain(cluster: Cluster, figures: Figures) -> None:
    source, target, _ = cluster.lab.nodes
    for node in (source, target):
        WithLibvirt(cluster).start_libvirt(node)
    cluster.ask("node", "drain", "n3")
    for number in range(GUESTS):
        start_peer(cluster, f"peer{number}")
        cluster.run(f"web{number}", on="n1")
        cluster.page(f"peer{number}")
    for _ in range(RUNS):
        virsh = f"virsh list --name | xargs -P 2 -I @ virsh migrate --live --unsafe @ qemu+tcp://{target.name}/system"
        figures.add("drain.total_ms", "ms", total(lambda: source.exec("domus", "node", "drain", source.name, timeout=600)))
        figures.add("drain.virsh_ms", "ms", total(lambda: source.exec("sh", "-c", virsh, timeout=600)))
        cluster.ask("node", "activate", source.name)
        source, target = target, source


def disks(cluster: Cluster, figures: Figures) -> None:
    n1, n2, _ = cluster.lab.nodes
    for node in cluster.lab.nodes:
        node.shell("mkdir /run/own && mount -n -t tmpfs -o size=3g own /run/own")
    cluster.ask("pool", "create", "own", "/run/own")
    wait_for(lambda: sum("has its own" in event for event in cluster.events()) == 2, 30, "the nodes do not find their directories", 0.1)
    cluster.ask("volume", "create", "own/far", "1G")
    n1.shell("test -e /run/own/far.raw && openssl rand 1073741824 >/run/own/far.raw")
    cluster.ask("guest", "create", "-", stdin=bare_guest("far", "own/far"))
    for run in range(RUNS):
        for plain, source, target in ((run % 2, n1, n2), (1 - run % 2, n2, n1)):
            words = ("domus", "guest", "migrate", "far", target.name, "--with-disks", *["--plain"] * plain)
            figures.add(f"migrate.disks{'_plain' * plain}_ms", "ms", total(lambda: n1.exec(*words)))
            wait_for(lambda: not source.exec("ls", "/run/own").stdout, 30, "the old copy stays", 0.1)
            cluster.settle()


def main() -> None:
    parts, figures, lab = {"drain": drain, "disks": disks}, Figures(), Lab(f"keep-{os.getpid()}")
    for name in sys.argv[1:] or parts:
        cluster = Cluster(lab)
        try:
            lab.up(3, token=3000)
            cluster.form()
            parts[name](cluster, figures)
        finally:
            cluster.stop_clients()
            lab.down()
    summed = figures.summary()
    summed |= {name: {"value": round(summed[ours]["value"] / summed[peer]["value"], 2), "unit": ": 1", "runs": RUNS}
               for name, (ours, peer) in RATIOS.items() if ours in summed}
    print(*(f"{name:28} {one}" for name, one in summed.items()), sep="\n")
    write(lab.build, "keep", summed)


if __name__ == "__main__":
    main()
