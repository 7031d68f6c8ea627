# SPDX-License-Identifier: Apache-2.0
"""A node's crash under Domus, and under Pacemaker with VirtualDomain: the same token, fence device and guest. The node is never Pacemaker's DC.

ring    from the crash to corosync's new membership
fence   from then until the manager has the node as fenced, less one call of the fence device
start   from then until QEMU has answered `cont`, for the last guest
own     fence and start together
boot    from then to the first page

Before each crash, `domus plan fail` predicts the time until the last guest runs. A plan that is marked as guessed does not count.

The 30 guests have a disk and a NIC, and nothing to boot. Arguments choose among the scenes.
"""

from __future__ import annotations

import os
import re
import subprocess
import sys
import time
from datetime import datetime
from pathlib import Path

sys.path[:0] = [str(Path(__file__).parents[1] / "lab"), str(Path(__file__).parents[1])]

from bench_ocf import PEER, WithLibvirt  # noqa: E402
from clusterkit import Cluster  # noqa: E402
from datakit import bare_guest  # noqa: E402
from demo_measure import Figures, log_time, ring_without, to_monotonic  # noqa: E402
from figures import write  # noqa: E402
from labkit import Lab, Node, wait_for  # noqa: E402
from pcmkkit import OPERATIONS, primitive  # noqa: E402
from plan_errors import Errors, describe  # noqa: E402

RUNS = int(os.environ.get("RUNS") or 8)
TOKENS = {"fast": 1000, "steady": 3000}
# VirtualDomain finds the name only on a line of its own.
BARE = """<domain type='qemu'>
<name>{name}</name>
<uuid>0d000000-0000-4000-8000-0000000010{number:02}</uuid>
<memory unit='MiB'>32</memory><features><acpi/></features><os><type machine='q35'>hvm</type></os>
<devices><controller type='usb' model='none'/><memballoon model='none'/>
<disk type='file'><driver name='qemu' type='raw' cache='none'/><source file='/srv/{name}.raw'/><target dev='vda' bus='virtio'/>
<address type='pci' bus='0' slot='3'/></disk>
<interface type='bridge'><source bridge='br0'/><model type='virtio'/><rom enabled='no'/><address type='pci' bus='0' slot='4'/></interface>
</devices></domain>"""


class Domus:
    """The guests alternate between two nodes."""

    def __init__(self, cluster: Cluster, profile: str, count: int) -> None:
        self.cluster, self.names = cluster, [f"g{number}" for number in range(count)]
        cluster.form()
        cluster.ask("cluster", "timing", profile, "--keep-token")
        cluster.ask("policy", "apply", "-", stdin="forbid g* on node n1\n")
        for name in self.names:
            if count == 1:
                cluster.define(name)
            else:
                cluster.ask("volume", "create", name, "1M")
                cluster.ask("guest", "define", "-", stdin=bare_guest(name, name, nics=[{"bridge": "br0"}]))
            cluster.ask("guest", "start", name, "--on", "n2")

    def victim(self) -> Node:
        self.mark = self.cluster.mark()
        return self.cluster.node(self.cluster.guest("g0")["node"])

    def started(self, since: float) -> list[float]:
        events = self.cluster.ask("events", "--after", str(self.mark))["events"]
        return [event["time_us"] / 1e6 for event in events if event["text"].startswith("running")]

    def fenced(self, node: Node) -> float:
        return max(one["ended_us"] for one in self.cluster.ask("fence", "history")) / 1e6

    def repair(self, node: Node) -> None:
        self.cluster.lab.boot(node.name)
        self.cluster.wait_node(node.name, "online", 60)
        self.cluster.settle()


class Peer(WithLibvirt):
    """Likewise. libvirt's own events tell when a guest runs, which is before Pacemaker learns it."""

    def __init__(self, cluster: Cluster, profile: str, count: int) -> None:
        super().__init__(cluster)
        self.names = ["peer"] if count == 1 else [f"g{number}" for number in range(count)]
        self.start()
        leader = self.leader = self.status().find("summary/current_dc").get("name")
        spare = cluster.others(leader)[1].name
        for name in (leader, spare):
            self.run("crm_standby", "--node", name, "-v", "on")
        self.write_peer()
        for number, name in enumerate(self.names):
            if count > 1:
                (self.lab.folder / f"srv/{name}.raw").write_bytes(bytes(1 << 20))
                (self.lab.folder / f"srv/{name}.xml").write_text(BARE.format(name=name, number=number))
            self.create(primitive(name, "ocf:heartbeat:VirtualDomain", {**PEER, "config": f"/srv/{name}.xml"}, None, {"start": OPERATIONS["start"]}))
        self.wait_on(self.names[-1], deadline_s=300)
        self.run("crm_resource", "--wait")
        self.run("crm_standby", "--node", spare, "-v", "off")

    def start_on(self, node: Node) -> None:
        super().start_on(node)
        node.start("virsh.out", "sh", "-c", "exec stdbuf -oL virsh event --event lifecycle --loop --timestamp >>/srv/events")

    def victim(self) -> Node:
        self.run("crm_resource", "--wait")
        return self.lab.node(self.wait_on(self.names[0]))

    def started(self, since: float) -> list[float]:
        stamps = re.findall(r"^(.*): event .* Resumed", (self.lab.folder / "srv/events").read_text(), re.M)
        return [when for stamp in stamps if (when := datetime.fromisoformat(stamp).timestamp()) > since]

    def fenced(self, node: Node) -> float:
        log = (self.lab.node(self.leader).folder / "log/pacemaker/pacemaker.log").read_text()
        return log_time(re.findall(f".*Peer {node.name} was terminated.*", log)[-1])

    def repair(self, node: Node) -> None:
        self.lab.boot(node.name)
        super().repair()


SCENES = {"fast": (Domus, "fast", 1), "pacemaker": (Peer, "fast", 1), "steady": (Domus, "steady", 1),
          "thirty": (Domus, "fast", 30), "pacemaker_thirty": (Peer, "fast", 30)}
RATIOS = {"own_ratio_pacemaker": ("fast", "pacemaker"), "thirty_ratio_pacemaker": ("thirty", "pacemaker_thirty")}


def device_seconds(lab: Lab, node: Node) -> float:
    began = time.monotonic()
    subprocess.run([lab.program("fence_lab"), f"lab_dir={lab.folder}", f"port={node.name}", "action=off"], check=True)
    return time.monotonic() - began


def crash(manager: Domus | Peer, errors: Errors) -> dict[str, float]:
    cluster, node, parts = manager.cluster, manager.victim(), {}
    client = cluster.client(manager.names[0], page="/", every_ms=50) if len(manager.names) == 1 else None
    boot = client and client.wait_for_page(90).boot
    plan = cluster.ask("plan", "fail", node.name) if isinstance(manager, Domus) else None
    began = time.time()
    node.crash()
    page = client and client.wait_for_page(90, other_than=boot).end - to_monotonic()
    cluster.stop_clients()
    wait_for(lambda: len(manager.started(began)) == len(manager.names), 300, "the guests do not start", 1)
    ring, fenced, runs = ring_without(cluster.others(node.name), node, began), manager.fenced(node), max(manager.started(began))
    device = device_seconds(cluster.lab, node)
    manager.repair(node)
    if plan:
        print("fail", node.name, describe(plan, took_ms := (runs - began) * 1000), flush=True)
        if not plan["guessed"]:
            errors.add(plan, took_ms)
    if page:
        parts = {"boot": page - runs, "total": page - began}
    return {"ring": ring - began, "fence": fenced - ring - device, "start": runs - fenced, "own": runs - ring - device, **parts}


def measure(lab: Lab, scene: str, figures: Figures, errors: Errors) -> None:
    kind, profile, count = SCENES[scene]
    cluster = Cluster(lab)
    try:
        lab.up(3, token=TOKENS[profile], agents=kind is Domus)
        manager = kind(cluster, profile, count)
        for _ in range(RUNS):
            for part, seconds in crash(manager, errors).items():
                figures.add_ms(f"failover.{scene}.{part}_ms", seconds)
    finally:
        cluster.stop_clients()
        lab.down()


def main() -> None:
    lab, figures = Lab(f"speed-{os.getpid()}"), Figures()
    series = {scene: Errors(f"plan.fail_{scene}_") for scene in sys.argv[1:] or SCENES}
    for scene, errors in series.items():
        measure(lab, scene, figures, errors)
    summed = figures.summary()
    for errors in series.values():
        summed |= errors.summary()
    for name, scenes in RATIOS.items():
        ours, peer = (summed.get(f"failover.{scene}.own_ms") for scene in scenes)
        if ours and peer:
            summed[f"failover.{name}"] = {"value": round(ours["value"] / peer["value"], 2), "unit": ": 1", "runs": RUNS}
    print(*(f"{name:38} {one}" for name, one in summed.items()), sep="\n")
    write(lab.build, "speed", summed)


if __name__ == "__main__":
    main()
