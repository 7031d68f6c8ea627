# SPDX-License-Identifier: Apache-2.0
"""The commands that read tasks, history, audit records, jobs and backups, and the HTTPS API: at a usual size, and at ten times that.

The larger size has 3,000 stopped guests with an hour of history, 100,000 audit records of ten days, 1,000 backups of 100 guests,
60 jobs and 100 tasks. Backups are copies of a real one; history and audit records are generated.
`growth` is the ratio of a command's times divided by the ratio of its output's sizes, so 1 or less is flat.
"""

from __future__ import annotations

import json
import os
import statistics
import struct
import sys
import time
from pathlib import Path

sys.path[:0] = [str(Path(__file__).parents[1] / "lab"), str(Path(__file__).parents[1])]

from bench_scale import client  # noqa: E402
from bench_tasks import BUSY, leb128, series_key, store, uuid_of  # noqa: E402
from clusterkit import Cluster  # noqa: E402
from demo_measure import Figures  # noqa: E402
from demo_text import table  # noqa: E402
from figures import write  # noqa: E402
from labkit import Lab  # noqa: E402
from recoverykit import create_repository  # noqa: E402
from webkit import PREFIX, Web  # noqa: E402

RUNS = int(os.environ.get("RUNS") or 7)
DAY_US = 86400 * 10**6
COMMANDS = {
    "status": "status", "guests": "guest list", "guest": "guest show g1", "events": "events", "tasks": "task list", "jobs": "job list",
    "job": "job show j0", "history": "top --since 1h", "guest_history": "top --since 1h g1", "audit": "audit", "guest_audit": "audit --guest g1",
    "days_of_audit": "audit --since 2d", "backups": "backup list", "guest_backups": "backup list g1", "no_backups": "backup list g200",
    "verify": "backup verify g1", "restore_plan": "backup restore g0 --dry-run", "backup": "backup create g250",
    "api_guests": "GET /guests", "api_page": "GET /guests?limit=50", "api_guest": "GET /guests/g1", "api_audit": "GET /audit",
    "api_tasks": "GET /tasks", "api_backups": "GET /backups?guest=g1", "unknown_backups": "backup list g2",
}


def write_audit(lab: Lab, size: int) -> None:
    count, now_us, days = 10000 * size, int(time.time() * 1e6), {}
    for number in range(count):
        at_us = now_us - (count - number) * 10 * DAY_US // count
        record = {"time_us": at_us, "node": "n1", "user": "program", "via": "socket", "method": "guest.start", "outcome": "ok",
                  "params": {"name": f"g{number % (300 * size)}"}}
        days.setdefault(at_us // DAY_US, []).append(json.dumps(record, separators=(",", ":")) + "\n")
    for node in lab.nodes:
        for day, lines in days.items():
            (node.folder / f"lib/domus/audit/{day}-program").write_text("".join(lines))


def write_history(lab: Lab, numbers: range) -> None:
    frame = b"".join(series_key(number) + leb128(60, 2**len(BUSY) - 1, *BUSY) for number in numbers)
    parts = [struct.pack("<BQI", 0, int(time.time()) // 60 - ago, len(frame)) + frame for ago in range(1, 61)]
    store(lab, lab.nodes[0].folder / "lib/domus/history.db", parts)


def copy_backups(repository: Path, numbers: range) -> None:
    model = min(repository.glob("g0/*"))
    for number in numbers:
        for day in range(10, 20):
            copy = repository / f"g{number}/202601{day}-000000-000"
            copy.mkdir(parents=True)
            os.link(model / "disk0.qcow2", copy / "disk0.qcow2")
            text = (model / "backup.json").read_text().replace(model.name, copy.name).replace('"g0"', f'"g{number}"')
            (copy / "backup.json").write_text(text.replace(str(uuid_of(0)), str(uuid_of(number))))


def grow(cluster: Cluster, repository: Path, before: int, size: int) -> None:
    client(cluster.lab.nodes[0], "fill", 300 * before, 300 * size)
    cluster.ask("backup", "create", "g0")
    copy_backups(repository, range(10 * before + 1, 10 * size + 1))
    if not before:
        cluster.ask("backup", "create", "g1")       # the ledger knows g1's newest backup, as usual, but none of g2
    for number in range(6 * before, 6 * size):
        cluster.ask("job", "create", f"j{number}", "-", stdin="#!/bin/sh\n")
    for number in range(10 * before, 10 * size):
        cluster.ask("guest", "clone", "g2", f"clone{number}")
    write_audit(cluster.lab, size)
    write_history(cluster.lab, range(300 * before, 300 * size))


def run(web: Web, command: str) -> tuple[float, int]:
    """Seconds, and bytes of output. A change comes before each request, so that domus-webd has no cached answer."""
    if not command.startswith("GET"):
        return client(web.cluster.lab.nodes[0], "once", *command.split())
    web.admin("PUT /guests/g3/group", group=f"x{time.monotonic_ns()}")
    began = time.monotonic()
    answer = web.admin.begin("GET", PREFIX + command.split()[1]).getresponse()
    size = len(answer.read())
    assert answer.status == 200, command
    return time.monotonic() - began, size


def build(cluster: Cluster, size: int) -> Web:
    cluster.lab.up(3, web=True)
    cluster.form()
    web, repository = Web(cluster), create_repository(cluster, passphrase=False)
    grow(cluster, repository, 0, 1)
    if size > 1:
        grow(cluster, repository, 1, size)
    return web


def measure(webs: dict[int, Web], figures: Figures) -> None:
    """The sizes take turns, since a shared machine's speed drifts by a third within minutes."""
    for name, command in [*COMMANDS.items()] * RUNS:
        for size, web in webs.items():
            seconds, output = run(web, command)
            figures.add_ms(f"scale.{name}_x{size}_ms", seconds)
            figures.add(f"scale.{name}_x{size}_bytes", "bytes", output)


def add_growth(figures: Figures, name: str) -> tuple[str, ...]:
    """Returns the command's row."""
    ms, more_ms, size, more_size = (statistics.median(figures.runs[f"scale.{name}_x{n}_{unit}"]) for unit in ("ms", "bytes") for n in (1, 10))
    growth = more_ms / ms / (more_size / size)
    figures.add(f"scale.{name}_growth", "times", growth)
    return COMMANDS[name], *(f"{value:.1f}" for value in (ms, more_ms, more_size / size, growth))


def main() -> None:
    clusters, figures = {size: Cluster(Lab(f"bench-scale-{size}")) for size in (1, 10)}, Figures()
    try:
        measure({size: build(cluster, size) for size, cluster in clusters.items()}, figures)
    finally:
        for cluster in clusters.values():
            cluster.lab.down()
    table(("", "usual, ms", "ten times, ms", "output, times", "growth"), [add_growth(figures, name) for name in COMMANDS])
    write(clusters[1].lab.build, "scale", figures.summary())


if __name__ == "__main__":
    main()
