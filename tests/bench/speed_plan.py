# SPDX-License-Identifier: Apache-2.0
"""`domus plan` against the migration or drain that follows, on links of 400 Mbit/s.

Three guests of 1 GiB take random turns and targets. They rewrite 0, 4 and 12 MiB each second, and before every other turn one fills more memory.
The first five migrations only teach; the third guest takes no part in them. The actual time is that of the whole command.
Then a random node is drained, ten times. It has two or three of the guests.
"""

from __future__ import annotations

import os
import random
import sys
import time
from pathlib import Path

sys.path[:0] = [str(Path(__file__).parents[1] / "lab"), str(Path(__file__).parents[1])]

from clusterkit import Cluster  # noqa: E402
from demo_measure import Figures  # noqa: E402
from figures import write  # noqa: E402
from labkit import Lab  # noqa: E402
from plan_errors import Errors, describe  # noqa: E402
from shellkit import Shell  # noqa: E402

RUNS = int(os.environ.get("RUNS") or 20)
LESSONS = 5
DRAINS = 10
LEAST_MS = 5000


def fill(guest: Shell, mib: int) -> None:
    """Two intervals of the history pass afterwards. A small change is not reported, so there is nothing to wait for."""
    guest(f"for n in $(seq {mib // 16}); do cp /m/0 $(mktemp -p /m); done")
    time.sleep(2)


def create(cluster: Cluster, name: str, mib: int, writes: int) -> Shell:
    guest = Shell(cluster, name).create(memory_mib=1024)
    guest("mkdir /m; mount -t tmpfs -o size=850m none /m; head -c 16777216 /dev/urandom >/m/0")
    guest(f"(while sleep 1; do dd if=/m/0 of=/m/1 bs=1M count={writes} conv=notrunc; done) 2>/dev/null & true")
    fill(guest, mib)
    return guest


def compare(cluster: Cluster, subject: str, *words: str) -> tuple[dict, float]:
    plan, began = cluster.ask("plan", *words), time.monotonic()
    cluster.ask(subject, *words, timeout=300)
    took = (time.monotonic() - began) * 1000
    print(*words, describe(plan, took), flush=True)
    return plan, took


def migrate(guest: Shell, dice: random.Random, figures: Figures, errors: Errors) -> None:
    target = dice.choice(guest.cluster.others(guest.do("show")["node"]))
    plan, took = compare(guest.cluster, "guest", "migrate", guest.name, target.name)
    [told], downtime = plan["guests"], guest.do("show")["last_move"]["downtime_ms"]
    print(f"  downtime {downtime} ms, predicted {told['down_ms']} ({told['down_low_ms']} to {told['down_high_ms']})")
    if took >= LEAST_MS:
        errors.add(plan, took)
        figures.add("plan.downtime_in_range", "", told["down_low_ms"] <= downtime <= told["down_high_ms"])
        figures.add("plan.downtime_range_width", "times", told["down_high_ms"] / max(1, told["down_low_ms"]))


def drain(cluster: Cluster, guests: list[Shell], dice: random.Random, errors: Errors) -> None:
    node = dice.choice(cluster.lab.nodes).name
    for guest in dice.sample(guests, dice.choice((2, 3))):
        if guest.do("show")["node"] != node:
            guest.do("migrate", node)
    errors.add(*compare(cluster, "node", "drain", node))
    cluster.ask("node", "activate", node)


def measure(cluster: Cluster) -> dict[str, dict[str, object]]:
    dice, figures = random.Random(int(os.environ.get("SEED") or 1)), Figures()
    migrations, drains = Errors("plan."), Errors("plan.drain_")
    for node in cluster.lab.nodes:
        node.exec("tc", "qdisc", "replace", "dev", "uplink", "root", "tbf", "rate", "400mbit", "burst", "1mb", "latency", "20ms")
    guests = [create(cluster, *wishes) for wishes in (("idle", 128, 0), ("busy", 96, 12), ("late", 192, 4))]
    for lesson in range(LESSONS):
        migrate(guests[lesson % 2], dice, Figures(), Errors(""))
    for run in range(RUNS):
        guest = dice.choice(guests)
        if run % 2:
            fill(guest, dice.choice((16, 48, 96)))
        migrate(guest, dice, figures, migrations)
    for _ in range(DRAINS):
        drain(cluster, guests, dice, drains)
    print(cluster.lab.nodes[0].exec("domus", "plan", "history").stdout)
    hits = figures.runs.pop("plan.downtime_in_range")
    share = {"plan.downtime_in_range_percent": {"value": round(100 * sum(hits) / len(hits), 1), "unit": "%", "runs": len(hits)}}
    return migrations.summary() | figures.summary() | share | drains.summary()


def main() -> None:
    cluster = Cluster(Lab(f"speed-{os.getpid()}"))
    try:
        cluster.lab.up(3, agent_args=["--history-interval", "1"])
        cluster.form()
        summed = measure(cluster)
    finally:
        cluster.lab.down()
    print(*(f"{name:34} {one}" for name, one in summed.items()), sep="\n")
    write(cluster.lab.build, "speed", summed)


if __name__ == "__main__":
    main()
