# SPDX-License-Identifier: Apache-2.0
"""torture_data.py STEPS SEED [RULE...]: plays datamachine.py without the named rules, then recovers a lost cluster."""

from __future__ import annotations

import os
import signal
import sys
import traceback
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent.parent))

import figures  # noqa: E402
import labstate  # noqa: E402
import recoverykit  # noqa: E402
from clusterkit import Cluster  # noqa: E402
from datamachine import RULES, Lost, Tally, play  # noqa: E402
from labkit import Lab  # noqa: E402

RECOVERY = [("cluster", "restore", "/srv/nas", "--passphrase-file", "/srv/passphrase", "--old-cluster-is-off")]


def count_recovery(cluster: Cluster) -> int:
    """How many commands lead from a new cluster and a repository to all guests running with their data."""
    cluster.rebuild()
    recoverykit.build_site(cluster)
    recoverykit.lose_cluster(cluster, ("nas", "passphrase"))
    for count, command in enumerate(RECOVERY, 1):
        cluster.ask(*command, timeout=300)
        if recoverykit.is_back(cluster):
            return count
    raise Lost("the cluster is not back")


def main(steps: int, seed: int, left_out: list[str]) -> int:
    if unknown := set(left_out) - set(RULES):
        raise SystemExit(f"no such rule: {' '.join(unknown)}; there are: {' '.join(RULES)}")
    os.environ["LAB_RESTING_TOKEN"] = "1"
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    lab, tally, found = Lab(f"data-{os.getpid()}"), Tally(), {}
    try:
        lab.up(3)
        play(Cluster(lab), steps, seed, tally, [name for name in RULES if name not in left_out])
        found = {"recovery.commands": (count_recovery(Cluster(lab)), "commands"), "data.lost": (0, "markers")}
    except Exception as error:
        print(*tally.history, traceback.format_exc(), labstate.notice(labstate.save(lab, str(error))), sep="\n")
        found = {"data.lost": (1, "markers")} if isinstance(error, Lost) else {}
    finally:
        lab.down()
    print(f"{tally.steps} steps; with an effect: {dict(sorted(tally.done.items()))}")
    found["data.steps"] = (tally.steps, "steps")
    figures.write(lab.build, "data", {name: {"value": value, "unit": unit, "runs": 1} for name, (value, unit) in found.items()})
    return 0 if "recovery.commands" in found else 1


if __name__ == "__main__":
    sys.exit(main(int(sys.argv[1]), int(sys.argv[2]), sys.argv[3:]))
