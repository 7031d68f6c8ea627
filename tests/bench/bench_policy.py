#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Measures the planner on clusters in memory, in processor time of one core, and Pacemaker's on one of them.

RUNS=N: so many of each (default 5). Each run of domus-bench-policy is a process of its own; see tests/bench/policy.c for what it does.
The figures go to BUILD/figures/policy.json.
"""

from __future__ import annotations

import json
import math
import os
import resource
import subprocess
import sys
import tempfile
from pathlib import Path

sys.dont_write_bytecode = True
sys.path[:0] = [str(Path(__file__).resolve().parent.parent / "lab"), str(Path(__file__).resolve().parent.parent)]

from demo_measure import Figures  # noqa: E402
from demo_text import table  # noqa: E402
from figures import write  # noqa: E402

BUILD = Path(os.environ.get("BUILD", "build"))
RUNS = int(os.environ.get("RUNS") or 5)
LARGE = (5000, 50000, 5000)             # nodes, guests, rules
WARM = (10000, 100000, 5000)
NEEDY = (50, 1000, 10)                  # nodes, running guests, needs of each guest
SIZES = (8, 4, 2, 1)                    # the same by these: how time grows
INSTANCES = 10                          # with a known optimum, and to be drained
TITLES = {
    "place.scratch_50000x5000_s": ("50,000 guests on 5,000 nodes with 5,000 rules", "<= 1"),
    "place.exponent": ("  when all three grow by n, time grows by n to the", ""),
    "place.bytes_per_guest": ("  index: memory for each guest", ""),
    "place.one_p50_us": ("one new guest, 10,000 nodes, warm: median", "<= 20"),
    "place.one_p99_us": ("  99 of 100 within", "<= 200"),
    "decide.one_ms": ("a whole decision for one, 5,000 nodes, 50,000 guests", ""),
    "decide.anew_ms": ("  without what was known before", ""),
    "recover.5000_ms": ("one of 5,000 nodes lost: plan", "<= 5"),
    "recover.extra_moves": ("  others who had to move, or stayed down", "0"),
    "forecast.needs_1000x50_s": ("plan fail: 1,000 guests with ten needs, 50 nodes, balance", "<= 1"),
    "forecast.longest_decision_ms": ("  the leader's longest decision in it", "<= 1000"),
    "drain.extra_moves": ("100 guests drained, nine tenths full: moves too many", "0"),
    "quality.gap_percent": ("placement: cost above what is possible", "<= 1.5"),
    "quality.bound_per_mille": ("  what is possible: load, all rules kept", ""),
    "quality.fullest_percent": ("  fullest node above that", ""),
    "crm_simulate.ratio_32x1000": ("32 nodes, 1,000 guests, one lost: crm_simulate -S takes", ">= 200"),
    "crm_simulate.ratio_plan_only": ("  crm_simulate -R, which only plans", ""),
    "recover.32x1000_ms": ("  this planner, from nothing", ""),
}


def ask(*words: object) -> dict:
    """What domus-bench-policy tells."""
    done = subprocess.run([BUILD / "bin/domus-bench-policy", *map(str, words)], check=True, stdout=subprocess.PIPE, text=True)
    return json.loads(done.stdout)


def slope(points: list[tuple[float, float]]) -> float:
    """Of the line through them that fits best."""
    mean_x, mean_y = (sum(column) / len(points) for column in zip(*points))
    return sum((x - mean_x) * (y - mean_y) for x, y in points) / sum((x - mean_x) ** 2 for x, _ in points)


def measure_scratch(figures: Figures) -> None:
    """All from nothing, and how that grows."""
    points = []
    for divisor in SIZES:
        told = ask("scratch", *(n // divisor for n in LARGE))
        points.append((-math.log(divisor), math.log(told["seconds"])))
    figures.add("place.scratch_50000x5000_s", "s", told["seconds"])
    figures.add("place.bytes_per_guest", "bytes", told["bytes_per_guest"])
    figures.add("place.exponent", "", slope(points))


def measure_warm(figures: Figures) -> None:
    """With an index that is there."""
    told = ask("one", *WARM)
    figures.add("place.one_p50_us", "us", told["p50_us"])
    figures.add("place.one_p99_us", "us", told["p99_us"])
    told = ask("decide", *LARGE)
    figures.add_ms("decide.one_ms", told["p50_us"] / 1e6)
    figures.add_ms("decide.anew_ms", told["anew_us"] / 1e6)
    told = ask("recover", *LARGE)
    figures.add_ms("recover.5000_ms", told["p50_us"] / 1e6)
    figures.add("recover.extra_moves", "", told["extra"])


def measure_forecast(figures: Figures) -> None:
    """The loss of a node, and the balancing that follows."""
    told = ask("forecast", *NEEDY)
    figures.add("forecast.needs_1000x50_s", "s", told["us"] / 1e6)
    figures.add_ms("forecast.longest_decision_ms", told["longest_us"] / 1e6)


def measure_quality(figures: Figures) -> None:
    """Each of the instances once: they are the same in all runs."""
    for seed in range(1, INSTANCES + 1):
        told = ask("quality", 500, 10, seed)
        if told["left"]:
            raise SystemExit(f"bench: quality {seed}: guests without a node")
        figures.add("quality.gap_percent", "%", 100 * (told["cost"] / told["bound"] - 1))
        figures.add("quality.bound_per_mille", "", told["bound"])
        figures.add("quality.fullest_percent", "%", 100 * (told["fullest"] / told["bound"] - 1))
        told = ask("drain", 40, 100, seed)
        figures.add("drain.extra_moves", "", told["extra"] + told["left"])


def processor_seconds(*command: str) -> float:
    """What a program and its children use."""
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def measure_pacemaker(figures: Figures) -> None:
    """The same cluster, the same loss."""
    with tempfile.TemporaryDirectory() as folder:
        cib = f"{folder}/cib.xml"
        ours = ask("failover", 32, 1000, cib)["us"] / 1e6
        figures.add_ms("recover.32x1000_ms", ours)
        figures.add("crm_simulate.ratio_plan_only", "times", processor_seconds("crm_simulate", "-x", cib, "-R") / ours)
        figures.add("crm_simulate.ratio_32x1000", "times", processor_seconds("crm_simulate", "-x", cib, "-S") / ours)


def main() -> int:
    """Measures, prints, writes."""
    figures = Figures()
    for _ in range(RUNS):
        measure_scratch(figures)
        measure_warm(figures)
        measure_forecast(figures)
    measure_quality(figures)
    for _ in range(min(RUNS, 3)):       # a quarter of a minute each
        measure_pacemaker(figures)
    table(("", "median", "min", "max", "runs", "aim"), figures.rows(TITLES))
    write(BUILD, "policy", figures.summary())
    return 0


if __name__ == "__main__":
    sys.exit(main())
