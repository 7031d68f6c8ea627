#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Measures what a task and the history of load cost, and an agent's memory: three nodes, with all guests on n1.

The guests are real QEMU processes with a disk and a NIC, whose CPU is halted. Each node begins with the file that a year of
100 busy guests leaves. RUNS=N: the runs of each measurement (default 3); ONLY=tasks leaves the history out.
The figures go to BUILD/figures/tasks.json.
"""

from __future__ import annotations

import json
import os
import random
import re
import shutil
import statistics
import struct
import subprocess
import sys
import tempfile
import time
import uuid
from pathlib import Path

sys.dont_write_bytecode = True
HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent / "lab"), str(HERE.parent)]

import history  # noqa: E402
from clusterkit import Cluster  # noqa: E402
from demo_measure import Figures, cpu_seconds  # noqa: E402
from demo_text import table  # noqa: E402
from figures import write  # noqa: E402
from labkit import Lab, LabError, Node, domus, wait_for  # noqa: E402
from labproc import stat_fields  # noqa: E402
from updatekit import released_agent  # noqa: E402

RUNS = int(os.environ.get("RUNS") or 3)
GUESTS, FEW_GUESTS = 100, 30
MINUTE_S = 60
CLONES = 7                                          # for each of RUNS
SHORT_S = 10
FAST_INTERVAL_S = 2
ROUNDS = 10                                         # of one second each, before the memory is read
HALT = (b"\xfa\xf4".ljust(510, b"\0") + b"\x55\xaa")  # cli; hlt
TIERS = ((1, 1500), (30, 1536), (360, 1468))        # as in agentd/history/tiers.c
# The most of each metric of a busy guest: two CPUs, their wait, memory, bytes and requests of its disks, bytes of its NICs.
BUSY = (2 * 10**6, 10**5, 8 << 30, 20 << 20, 20 << 20, 2000, 2000, 10 << 20, 10 << 20)
TITLES = {
    "task.clone_ms": ("a linked clone, as a task", ""),
    "task.released_clone_ms": (f"  at {history.LAST_RELEASE}", ""),
    "task.overhead_ms": ("  the difference", "<= 100"),
    "history.cpu_percent": (f"history of {GUESTS} guests, of one core", "<= 1"),
    "history.qemu_cpu_percent": ("  of which in QEMU", ""),
    "history.agent_cpu_percent": ("the whole agent with its children", ""),
    "history.agent_off_cpu_percent": ("  without history", ""),
    "history.kib_per_guest": ("a year of one busy guest", ""),
    "history.query_ms": ("domus top --since 1d of one guest", ""),
    "agent.pss_mib": (f"the agent with {FEW_GUESTS} guests", "<= 10"),
    "agent.private_mib": ("  of which only it has", ""),
}


def uuid_of(number: int) -> uuid.UUID:
    """The same in each run, so that a file can be made before its guests."""
    return uuid.uuid5(uuid.NAMESPACE_OID, str(number))


def series_key(number: int) -> bytes:
    """As series_of_guest computes it."""
    key = 0xcbf29ce484222325
    for byte in b"guest" + uuid_of(number).bytes:
        key = (key ^ byte) * 0x100000001b3 % 2**64
    return struct.pack("<Q", key)


def leb128(*numbers: int) -> bytes:
    """As agentd/history/frame.c writes numbers."""
    out = bytearray()
    for number in numbers:
        while number >= 0x80:
            out.append(number & 0x7f | 0x80)
            number >>= 7
        out.append(number)
    return bytes(out)


def store(lab: Lab, file: Path, parts: list[bytes]) -> None:
    """One request to domus-history (agentd/history/request.h)."""
    request = struct.pack("<BIQQ", 0, MINUTE_S, int(time.time()), 0) + b"".join(parts)
    done = subprocess.run(["sh", "-c", 'exec "$0" "$1" 3<&0', lab.program("domus-history"), file], input=request, check=False)
    if done.returncode not in (0, 3):
        raise LabError("domus-history has failed")


def fill(lab: Lab, file: Path) -> None:
    """All slots of all tiers, up to the minute before."""
    keys = [series_key(number) for number in range(GUESTS)]
    for tier, (minutes, slots) in reversed(list(enumerate(TIERS))):
        samples = [leb128(minutes * MINUTE_S, 2**len(BUSY) - 1, *map(random.randrange, BUSY)) for _ in range(1000)]
        newest = int(time.time()) // (minutes * MINUTE_S) - 1
        frames = {newest - ago: b"".join(key + random.choice(samples) for key in keys) for ago in range(slots)}
        store(lab, file, [struct.pack("<BQI", tier, slot, len(frame)) + frame for slot, frame in frames.items()])


def start_guests(cluster: Cluster, numbers: range) -> None:
    """Each has a volume of its own."""
    node = cluster.node("n1")
    for number in numbers:
        name = f"g{number}"
        domus(node, "volume", "create", name, "1M")
        with cluster.disk(name).open("r+b") as disk:
            disk.write(HALT)
        spec = {"name": name, "uuid": str(uuid_of(number)), "memory_mib": 16, "vcpus": 1, "vnc": False,
                "disks": [{"volume": name}], "nics": [{"bridge": "br0"}]}
        domus(node, "guest", "create", "-", "--on", "n1", stdin=json.dumps(spec), timeout=180)


def restart(cluster: Cluster, interval_s: int, *nodes: Node) -> None:
    """Their agents run with another interval."""
    lab = cluster.lab
    (lab.folder / "config.json").write_text(json.dumps({**lab.config, "agent_args": ["--history-interval", str(interval_s)]}))
    for node in nodes:
        node.agent("restart")
        cluster.settle()


def points(node: Node, since: float, guests: int) -> int:
    """How many values the guest that is visited last has since then."""
    last = max(f"g{number}" for number in range(guests))
    (series,) = domus(node, "top", "--since", f"{max(int(time.time() - since), 1)}s", last)["series"]
    return sum(value is not None for value in series["metrics"].get("cpu_us_per_s", {}).get("values", []))


def measure_memory(cluster: Cluster, figures: Figures) -> None:
    """Each run is a new agent that has adopted the guests, measured them, and answered queries."""
    node = cluster.node("n1")
    for _ in range(RUNS):
        restart(cluster, 1, node)
        began = time.time()
        wait_for(lambda: points(node, began, FEW_GUESTS) >= ROUNDS, 120, "n1 records nothing", 1)
        domus(node, "top")
        text = Path(f"/proc/{node.daemon_pid('agent')}/smaps_rollup").read_text()
        figures.add("agent.pss_mib", "MiB", int(re.findall(r"^Pss: +(\d+)", text, re.M)[0]) / 1024)
        figures.add("agent.private_mib", "MiB", sum(map(int, re.findall(r"^Private_(?:Clean|Dirty): +(\d+)", text, re.M))) / 1024)


def cpu_percent(node: Node, seconds: float) -> tuple[float, float]:
    """Of the agent with its children that have ended, and of the guests' processes, which answer its questions."""
    agent, guests = node.daemon_pid("agent"), node.guests()

    def read() -> tuple[float, float]:
        children = sum(map(int, stat_fields(agent)[13:15])) / os.sysconf("SC_CLK_TCK")
        return cpu_seconds(agent) + children, sum(map(cpu_seconds, guests))

    before, began = read(), time.monotonic()
    time.sleep(seconds)
    took, after = time.monotonic() - began, read()
    return 100 * (after[0] - before[0]) / took, 100 * (after[1] - before[1]) / took


def measure_qemu(cluster: Cluster, figures: Figures) -> None:
    """Idle emulators vary by more than the history costs them. So they are asked 30 times as often, and the excess is divided."""
    node = cluster.node("n1")
    restart(cluster, 0, *cluster.lab.nodes)
    agent, idle = zip(*(cpu_percent(node, SHORT_S) for _ in range(RUNS)))
    for percent in agent:
        figures.add("history.agent_off_cpu_percent", "%", percent)
    restart(cluster, FAST_INTERVAL_S, node)
    began = time.time()
    wait_for(lambda: points(node, began, GUESTS), 60, "n1 records nothing", 1)
    began = time.time()
    for _ in range(RUNS):
        excess = cpu_percent(node, SHORT_S)[1] - statistics.median(idle)
        figures.add("history.qemu_cpu_percent", "%", excess * FAST_INTERVAL_S / MINUTE_S)
    if points(node, began, GUESTS) < RUNS * SHORT_S // FAST_INTERVAL_S - 2:
        raise LabError("n1 has not asked all guests in time")


def measure_cpu(cluster: Cluster, figures: Figures, year: Path) -> None:
    """Whole minutes of the agent, less its median without history, and with QEMU's share."""
    node = cluster.node("n1")
    restart(cluster, 0, node)
    for one in cluster.lab.nodes:
        shutil.copy(year, next(one.folder.rglob("history.db")))
    restart(cluster, MINUTE_S, *cluster.lab.nodes)
    for catching_up in (True, False):
        wait_for(lambda: domus(node, "top", "--since", "1min", "g0")["catching_up"] == catching_up, 120, "the nodes do not compare", 1)
    began = time.time()
    for _ in range(RUNS):
        figures.add("history.agent_cpu_percent", "%", cpu_percent(node, MINUTE_S)[0])
    off, qemu = (statistics.median(figures.runs[f"history.{name}_cpu_percent"]) for name in ("agent_off", "qemu"))
    for percent in figures.runs["history.agent_cpu_percent"]:
        figures.add("history.cpu_percent", "%", percent - off + qemu)
    if points(node, began, GUESTS) < RUNS - 1:
        raise LabError("n1 has recorded too little")
    for _ in range(RUNS):
        began = time.monotonic()
        node.exec("domus", "top", "--since", "1d", "g0")
        figures.add_ms("history.query_ms", time.monotonic() - began)


def measure_history(lab: Lab, figures: Figures, year: Path) -> None:
    """One cluster serves all measurements."""
    lab.up(3, agent_args=["--history-interval", "1"])
    cluster = Cluster(lab)
    cluster.form()
    start_guests(cluster, range(FEW_GUESTS))
    measure_memory(cluster, figures)
    start_guests(cluster, range(FEW_GUESTS, GUESTS))
    for _ in range(RUNS):
        year.unlink(missing_ok=True)
        fill(lab, year)
        figures.add("history.kib_per_guest", "KiB", year.stat().st_size / 1024 / GUESTS)
    measure_qemu(cluster, figures)
    measure_cpu(cluster, figures, year)


def form(lab: Lab, agent: Path | None) -> None:
    """A cluster of these agents, with the guest gold."""
    lab.up(3, agents=False)
    for node in lab.nodes:
        node.install(agent)
        node.agent("start")
    Cluster(lab).form()
    domus(lab.nodes[0], "volume", "create", "gold", "1M")
    domus(lab.nodes[0], "guest", "define", "-", stdin=json.dumps({"name": "gold", "memory_mib": 16, "disks": [{"volume": "gold"}]}))


def measure_overhead(lab: Lab, old: Lab, figures: Figures) -> None:
    """Two clusters take turns, each with its own command line."""
    agent = released_agent(lab.build, history.LAST_RELEASE, "domus", "domus-keep", "domus-launch")
    form(lab, None)
    form(old, agent)
    for number in range(CLONES * RUNS):
        took = []
        for one, program in ((lab, lab.program("domus")), (old, agent.with_name("domus"))):
            began = time.monotonic()
            one.nodes[number % 3].exec(str(program), "guest", "clone", "gold", f"c{number}", "--thin")
            took.append(time.monotonic() - began)
        for name, seconds in (("clone", took[0]), ("released_clone", took[1]), ("overhead", took[0] - took[1])):
            figures.add_ms(f"task.{name}_ms", seconds)
    if sum(task["kind"] == "clone" for task in domus(lab.nodes[0], "task", "list", "--all", "--current")) != CLONES * RUNS:
        raise LabError("the clones were no tasks")
    old.down()


def main() -> int:
    """Measures, prints, writes; whatever happens, the lab is taken down."""
    lab, old, figures = Lab("bench-tasks"), Lab("bench-tasks-old"), Figures()
    try:
        measure_overhead(lab, old, figures)
        with tempfile.TemporaryDirectory() as folder:
            if os.environ.get("ONLY") != "tasks":
                measure_history(lab, figures, Path(folder) / "history.db")
    except LabError as error:
        print(f"bench: {error}", file=sys.stderr)
        return 1
    finally:
        lab.down()
        old.down()
    table(("", "median", "min", "max", "runs", "aim"), figures.rows(TITLES))
    write(lab.build, "tasks", figures.summary())
    return 0


if __name__ == "__main__":
    sys.exit(main())
