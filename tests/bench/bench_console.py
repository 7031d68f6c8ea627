#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Measures the web console in Chromium: on the demo's site with 300 guests, and on 16 nodes with 1,000 that run on the fake Xen.

RUNS=N: the runs of each measurement (default 5). The figures go to BUILD/figures/web.json.
"""

from __future__ import annotations

import json
import os
import sys
from pathlib import Path

sys.dont_write_bytecode = True
HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent / "lab"), str(HERE.parent)]

import consolekit  # noqa: E402
from clusterkit import Cluster  # noqa: E402
from demo_measure import Figures  # noqa: E402
from demo_text import table  # noqa: E402
from figures import write  # noqa: E402
from labkit import Lab, domus, wait_for  # noqa: E402

RUNS = int(os.environ.get("RUNS") or 5)
TITLES = {
    "web.first_view_ms": ("from a cold load to a live overview", "<= 1000"),
    "web.kib": ("  its files, gzipped", "<= 200"),
    "web.data_kib": ("  its answers of the API", ""),
    "web.event_ms": ("from a change's request until it shows", "<= 200"),
    "web.plan_ms": ("from pressing a guest until costs show", "<= 150"),
    "web.axe_violations": ("findings of axe", "0"),
    "large.first_view_ms": ("16 nodes, 1,000 guests: first view", ""),
    "large.event_ms": ("  a change", ""),
    "large.plan_ms": ("  costs", ""),
}


def define(cluster, count, **keys):
    for number in range(count):
        domus(cluster.node("n1"), "guest", "define", "-", stdin=json.dumps({"name": f"g{number}", "memory_mib": 32, **keys}))


def fill_site(web):
    consolekit.populate(web)
    define(web.cluster, 300 - len(web.cluster.ask("guest", "list")), nics=[{"bridge": "br0"}])
    return {"ON_SITE": 1}


def fill_large(web):
    n1 = web.cluster.node("n1")
    define(web.cluster, 1000, hypervisor="xen", type="pvh", kernel=str(web.cluster.lab.build / "guest/vmlinux"))
    for first in range(0, 1000, 25):
        n1.exec("domus", "guest", "start", *(f"g{number}" for number in range(first, first + 25)), timeout=300)
    wait_for(lambda: {guest["state"] for guest in domus(n1, "guest", "list")} == {"running"}, 300, "not all guests run", 2)
    return {}


def measure(lab, figures, prefix, fill, nodes, **wishes):
    try:
        lab.up(nodes, **wishes)
        cluster = Cluster(lab)
        cluster.form()
        web, samples = consolekit.switch_on(cluster), lab.folder / "samples"
        consolekit.playwright(web, "bench", RUNS=RUNS, SAMPLES=samples, **fill(web))
        for name, unit, value in map(json.loads, samples.read_text().splitlines()):
            figures.add(f"{prefix}.{name}", unit, value)
    finally:
        lab.down()
    write(lab.build, "web", figures.summary())


def main():
    lab, figures = Lab("bench-console"), Figures()
    measure(lab, figures, "web", fill_site, 3, **consolekit.WISHES)
    os.environ["LAB_RESTING_TOKEN"] = "1"       # 16 nodes share this machine
    measure(Lab("bench-console"), figures, "large", fill_large, 16, web=True, token=10000, xen=[f"n{number}" for number in range(1, 17)])
    table(("", "median", "min", "max", "runs", "aim"), figures.rows(TITLES))


if __name__ == "__main__":
    main()
