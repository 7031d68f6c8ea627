#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Measures what grows with a cluster: a lab of three nodes with 30, 300 and 3,000 stopped guests, a volume each.

RUNS=N: the runs of each measurement at each size (default 5). A ratio divides each run at the larger size by the median
at the smaller size. A restart counts from the start of the agent's process. The figures go to BUILD/figures/scale.json.
"""

from __future__ import annotations

import json
import os
import statistics
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

sys.dont_write_bytecode = True
HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent / "lab"), str(HERE.parent)]

from clusterkit import Cluster  # noqa: E402
from demo_measure import Figures, cpu_seconds  # noqa: E402
from demo_text import table  # noqa: E402
from figures import write  # noqa: E402
from labkit import Lab, LabError, Node, domus, wait_for  # noqa: E402

RUNS = int(os.environ.get("RUNS") or 5)
CLIENT = (sys.executable, str(HERE / "scale_client.py"))
SIZES = (30, 300, 3000)
ORDERS = 40
IDLE_S = 1
ADVISED = "seqno_unchanged_const: 5"
MEASURES = (    # name, unit, title, aim at the largest size, the size that the ratio divides by
    ("restart", "s", "a restarted agent is current", "<= 1", 300),
    ("restart_silence", "ms", "its longest time without an answer", "<= 100", None),
    ("join", "s", "a blank node joins", "<= 1", None),
    ("volume_create", "ms", "domus volume create", "", 30),
    ("why", "ms", "domus why", "", 30),
    ("plan", "ms", "domus plan start", "", 30),
    ("order_cpu", "ms", "the leader's processor time for an order", "", 30),
)
SITE_GUESTS = 1000
OTHER_TITLES = {
    "scale.diff_s": (f"domus diff of {SITE_GUESTS} unchanged guests", "<= 2"),
    "scale.apply_s": ("  domus apply", "<= 2"),
    "scale.idle_corosync_percent": ("corosync's share of a core in an idle cluster", "<= 2"),
    "scale.idle_corosync_advised_percent": (f"  with {ADVISED}", "<= 2"),
    "scale.bare_corosync_percent": ("  without agents", ""),
}


def client(node: Node, *words: object) -> Any:
    """What scale_client.py prints in a node."""
    return json.loads(node.exec(*CLIENT, *map(str, words), timeout=600).stdout)


def measure_commands(leader: Node, figures: Figures, size: int, run: int) -> None:
    """What a person waits for, and what an order costs the leader."""
    figures.add_ms(f"scale.volume_create_{size}_ms", client(leader, "time", "volume", "create", f"v{size}-{run}-{{}}", "1M"))
    figures.add_ms(f"scale.why_{size}_ms", client(leader, "time", "why", "g0"))
    figures.add_ms(f"scale.plan_{size}_ms", client(leader, "time", "plan", "start", "g0"))
    pid = leader.daemon_pid("agent")
    before = cpu_seconds(pid)
    client(leader, "orders", ORDERS)
    figures.add_ms(f"scale.order_cpu_{size}_ms", (cpu_seconds(pid) - before) / ORDERS)


def measure_in_turns(leader: Node, figures: Figures) -> None:
    """The largest size takes turns with a second cluster of the smallest, since a shared machine's speed drifts."""
    small = Cluster(Lab("bench-scale-small"))
    try:
        small.lab.up(3)
        small.form()
        client(small.lab.nodes[0], "fill", 0, SIZES[0])
        small_leader = small.lab.node(small.settle()["leader"])
        for run in range(RUNS):
            measure_commands(small_leader, figures, SIZES[0], run)
            measure_commands(leader, figures, SIZES[-1], run)
    finally:
        small.lab.down()


def measure_restart(node: Node, figures: Figures, size: int) -> None:
    """A client asks all the time while the agent starts."""
    node.agent("stop")
    with subprocess.Popen(node.command(*CLIENT, "watch"), env=node.environment(), stdout=subprocess.PIPE, text=True) as watcher:
        watcher.stdout.readline()
        began = time.monotonic()
        node.agent("start")
        seen = json.loads(watcher.stdout.read())
    times = [began, *seen["answers"]]
    figures.add(f"scale.restart_{size}_s", "s", seen["current"] - began)
    figures.add_ms(f"scale.restart_silence_{size}_ms", max(after - before for before, after in zip(times, times[1:])))


def measure_join(cluster: Cluster, node: Node, figures: Figures, size: int) -> None:
    """The node leaves, loses its ledger, and joins: the time from the order to its first current answer.

    The time includes most of the second that the leader lets pass between two changes of the voters."""
    domus(node, "cluster", "leave")
    node.agent("stop")
    for path in list(node.folder.rglob("ledger.db*")):
        path.unlink()
    node.agent("start")
    wait_for(lambda: cluster.status(node).get("quorate"), 30, f"{node.name}: no ring")
    began = time.monotonic()
    domus(node, "cluster", "join")
    wait_for(lambda: json.loads(node.exec("domus", "guest", "show", "g0", "--json").stdout)["current"], 60, "not current")
    figures.add(f"scale.join_{size}_s", "s", time.monotonic() - began)


def measure_corosync(lab: Lab, figures: Figures, name: str) -> None:
    """The mean of the nodes, for each run."""
    pids = [node.daemon_pid("corosync") for node in lab.nodes]
    for _ in range(RUNS):
        before, began = sum(map(cpu_seconds, pids)), time.monotonic()
        time.sleep(IDLE_S)
        figures.add(name, "%", 100 * (sum(map(cpu_seconds, pids)) - before) / len(pids) / (time.monotonic() - began))


def measure(lab: Lab, figures: Figures) -> None:
    """One cluster grows through all sizes."""
    lab.up(3)
    cluster = Cluster(lab)
    cluster.form()
    for before, size in zip((0, *SIZES), SIZES):
        client(lab.nodes[0], "fill", before, size)
        leader = lab.node(cluster.settle()["leader"])
        other = cluster.others(leader.name)[-1]
        if size == SIZES[-1]:
            measure_in_turns(leader, figures)
        elif size != SIZES[0]:
            for run in range(RUNS):
                measure_commands(leader, figures, size, run)
        for _ in range(RUNS):
            measure_restart(other, figures, size)
        for _ in range(RUNS):
            measure_join(cluster, other, figures, size)
    cluster.settle()
    measure_corosync(lab, figures, "scale.idle_corosync_percent")
    for node in lab.nodes:
        node.agent("stop")
    measure_corosync(lab, figures, "scale.bare_corosync_percent")


def measure_advised(lab: Lab, figures: Figures) -> None:
    """An idle cluster whose token rests as soon as docs/install.md advises."""
    lab.up(3, conf_edits=[("transport: knet", f"transport: knet\n{ADVISED}")])
    Cluster(lab).form()
    measure_corosync(lab, figures, "scale.idle_corosync_advised_percent")


def measure_site(lab: Lab, figures: Figures) -> None:
    """The cluster's own export is compared with it, and applied to it."""
    lab.up(3)
    Cluster(lab).form()
    node = lab.nodes[0]
    client(node, "fill", 0, SITE_GUESTS)
    node.exec("domus", "export", "site", "/srv/site", timeout=600)
    for _ in range(RUNS):
        for command in ("diff", "apply"):
            began = time.monotonic()
            node.exec("domus", command, "/srv/site", timeout=600)
            figures.add(f"scale.{command}_s", "s", time.monotonic() - began)


def add_ratios(figures: Figures) -> None:
    """How much each measure has grown."""
    for name, unit, _, _, small in MEASURES:
        if small:
            base = statistics.median(figures.runs[f"scale.{name}_{small}_{unit}"])
            for value in figures.runs[f"scale.{name}_{SIZES[-1]}_{unit}"]:
                figures.add(f"scale.{name}_ratio", "times", value / base)


def titles() -> dict[str, tuple[str, str]]:
    """The rows of the table."""
    rows = {}
    for name, unit, title, aim, small in MEASURES:
        for size in SIZES:
            rows[f"scale.{name}_{size}_{unit}"] = (f"{title + ':' if size == SIZES[0] else ' '} {size} guests",
                                                   aim if size == SIZES[-1] else "")
        rows[f"scale.{name}_ratio"] = (f"  {SIZES[-1]} by {small}", "")
    return rows | OTHER_TITLES


def main() -> int:
    """Measures, prints, writes; whatever happens, the lab is taken down."""
    lab, figures = Lab("bench-scale"), Figures()
    try:
        measure(lab, figures)
        measure_advised(lab, figures)
        measure_site(lab, figures)
    except LabError as error:
        print(f"bench: {error}", file=sys.stderr)
        return 1
    finally:
        lab.down()
    add_ratios(figures)
    table(("", "median", "min", "max", "runs", "aim"), figures.rows(titles()))
    write(lab.build, "scale", figures.summary())
    return 0


if __name__ == "__main__":
    sys.exit(main())
