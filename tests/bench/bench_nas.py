# SPDX-License-Identifier: Apache-2.0
"""Domus on NFS 4.2, in labs whose nodes have kernels of their own. Arguments choose among the parts.

failover    from a node's crash to its guest's first write, with the server's lease of 90 s, against a local directory
selftest    `domus selftest` on three nodes
data        STEPS random commands that must lose no data (tests/lab/datamachine.py)
"""

from __future__ import annotations

import os
import statistics
import sys
import time
from pathlib import Path

sys.path[:0] = [str(Path(__file__).parents[1] / "lab"), str(Path(__file__).parents[1])]

import figures  # noqa: E402
from datamachine import RULES  # noqa: E402
from labcore import build_folder  # noqa: E402
from labkit import wait_for  # noqa: E402
from sharekit import Writer, on_share, owner_of  # noqa: E402
from torture_data import play_labs  # noqa: E402

RUNS = int(os.environ.get("RUNS") or 5)
STEPS = int(os.environ.get("STEPS") or 2000)
SHARE = "nfs4.2"


def note(name: str, value: float, unit: str, runs: list[float] | None = None) -> None:
    spread = {"min": round(min(runs), 2), "max": round(max(runs), 2)} if runs else {}
    figure = {"value": round(value, 2), "unit": unit, "runs": len(runs or [value]), **spread}
    figures.write(build_folder(), "nas", {name: figure})
    print(name, figure, flush=True)


def fail_over(web: Writer) -> float:
    """Seconds. Afterwards all nodes are back, and the guest holds its locks again."""
    cluster, before = web.cluster, web.writes()
    owner = owner_of(cluster, web.name)
    crashed = time.monotonic()
    owner.crash()
    wait_for(lambda: web.stamp().boot != before.boot, 120, "the guest does not write again", 0.05)
    seconds = time.monotonic() - crashed
    cluster.repair()
    wait_for(lambda: "image_locks" not in cluster.guest(web.name), 120, "the guest does not take its locks", 1)
    return seconds


def failovers(share: str) -> float:
    """The local directory has no direct I/O, so both guests write through the host's cache."""
    with on_share(share, 3) as cluster:
        cluster.repair()
        web = Writer(cluster, "web", "n1", cache="writethrough")
        runs = [fail_over(web) for _ in range(RUNS)]
    note(f"nas.failover_s.{share}", statistics.median(runs), "s", runs)
    return statistics.median(runs)


def failover() -> bool:
    note("nas.failover_ratio", failovers(SHARE) / failovers("local"), "")
    return True


def selftest() -> bool:
    with on_share(SHARE, 3) as cluster:
        (cluster.lab.folder / "srv/backup").mkdir()
        cluster.ask("repository", "create", "nas", "/srv/backup")
        began = time.monotonic()
        cluster.ask("selftest", timeout=1800)
        note("selftest.seconds", time.monotonic() - began, "s")
    return True


def data() -> bool:
    os.environ.update(LAB_SHARE=SHARE, LAB_RESTING_TOKEN="1")
    played, outcomes = play_labs(STEPS, int(os.environ.get("SEED") or 1), int(os.environ.get("LABS") or 2), RULES)
    note("nas.data_steps", played, "steps")
    if "failed" not in outcomes or "lost" in outcomes:
        note("nas.lost", outcomes.count("lost"), "markers")
    return set(outcomes) == {"kept"}


PARTS = {"failover": failover, "selftest": selftest, "data": data}

if __name__ == "__main__":
    sys.exit(not all([PARTS[name]() for name in sys.argv[1:] or PARTS]))
