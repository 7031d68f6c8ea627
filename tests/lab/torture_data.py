# SPDX-License-Identifier: Apache-2.0
"""torture_data.py STEPS SEED LABS [RULE...]: plays datamachine.py without the named rules, then recovers a lost cluster.

The labs share the steps, and take the seeds from SEED on.
"""

from __future__ import annotations

import contextlib
import math
import os
import signal
import sys
import traceback
from collections import Counter
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path
from typing import Iterator

sys.path.insert(0, str(Path(__file__).parent.parent))

import figures  # noqa: E402
import labstate  # noqa: E402
import recoverykit  # noqa: E402
from clusterkit import Cluster  # noqa: E402
from datamachine import RULES, Lost, Tally, play  # noqa: E402
from labcore import build_folder  # noqa: E402
from labkit import Lab  # noqa: E402

RECOVERY = [("cluster", "restore", "/srv/nas", "--passphrase-file", "/srv/passphrase", "--old-cluster-is-off")]


def count_recovery(cluster: Cluster) -> int:
    """How many commands lead from a new cluster and a repository to all guests running with their data."""
    cluster.form()
    recoverykit.build_site(cluster)
    recoverykit.lose_cluster(cluster, ("nas", "passphrase"))
    for count, command in enumerate(RECOVERY, 1):
        cluster.ask(*command, timeout=300)
        if recoverykit.is_back(cluster):
            return count
    raise Lost("the cluster is not back")


@contextlib.contextmanager
def own_cluster() -> Iterator[Cluster]:
    """A lab that is saved after a failure, and always taken down."""
    lab = Lab(f"data-{os.getpid()}")
    try:
        lab.up(3)
        yield Cluster(lab)
    except Exception as error:
        print(traceback.format_exc(), labstate.notice(labstate.save(lab, str(error))), sep="\n", flush=True)
        raise
    finally:
        lab.down()


def play_share(steps: int, seed: int, rules: list[str]) -> tuple[Tally, str]:
    """One lab's part of the run. The text is "kept", "lost", or "failed" for any other error."""
    tally = Tally()
    try:
        with own_cluster() as cluster:
            play(cluster, steps, seed, tally, rules)
    except Exception as error:
        print(f"seed {seed}, step {tally.steps}, after:", *tally.history, sep="\n", flush=True)
        return tally, "lost" if isinstance(error, Lost) else "failed"
    return tally, "kept"


def play_labs(steps: int, seed: int, labs: int, rules: list[str]) -> tuple[int, tuple[str, ...]]:
    """The steps that so many labs have played side by side, and each one's outcome."""
    with ProcessPoolExecutor(labs) as pool:
        shares = [pool.submit(play_share, math.ceil(steps / labs), seed + number, rules) for number in range(labs)]
        tallies, outcomes = zip(*(share.result() for share in shares))
    played = sum(tally.steps for tally in tallies)
    print(f"{played} steps; with an effect: {dict(sorted(sum((tally.done for tally in tallies), Counter()).items()))}")
    return played, outcomes


def main(steps: int, seed: int, labs: int, left_out: list[str]) -> int:
    if unknown := set(left_out) - set(RULES):
        raise SystemExit(f"no such rule: {' '.join(unknown)}; there are: {' '.join(RULES)}")
    os.environ["LAB_RESTING_TOKEN"] = "1"
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    rules = [name for name in RULES if name not in left_out]
    played, outcomes = play_labs(steps, seed, labs, rules)
    found = {"data.steps": (played, "steps")}
    if "failed" not in outcomes or "lost" in outcomes:
        found["data.lost"] = (outcomes.count("lost"), "markers")
    try:
        if set(outcomes) == {"kept"}:
            with own_cluster() as cluster:
                found["recovery.commands"] = (count_recovery(cluster), "commands")
    finally:
        figures.write(build_folder(), "data", {name: {"value": value, "unit": unit, "runs": 1} for name, (value, unit) in found.items()})
    return 0 if "recovery.commands" in found else 1


if __name__ == "__main__":
    sys.exit(main(*map(int, sys.argv[1:4]), sys.argv[4:]))
