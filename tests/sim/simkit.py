# SPDX-License-Identifier: Apache-2.0
"""What all that runs domus-sim many times shares: running it, the seeds' clusters, and the figures."""

from __future__ import annotations

import datetime
import os
import re
import resource
import statistics
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from figures import write  # noqa: E402  (it stands beside the folders of those that use it)

ENDING = re.compile(r"trace ([0-9a-f]{16}), ([\d.]+) s simulated")
END_AFTER_S = 30        # of processor time: many times what any run needs, so it turns in a circle
MEMORY_MOST = 2 << 30   # likewise, of a mutant
CASES = Path("tests/sim/cases")


def build() -> Path:
    """The build folder."""
    return Path(os.environ.get("BUILD", "build"))


def number(name: str, otherwise: int) -> int:
    """A number from the environment."""
    return int(os.environ.get(name) or otherwise)


def fresh_seed() -> int:
    """The first of seeds that nobody has played yet, near enough: a million for each minute of the calendar."""
    minutes = int(datetime.datetime.now(datetime.timezone.utc).timestamp()) // 60
    return minutes * 1_000_000


class Run(NamedTuple):
    """One run of the program."""
    options: tuple[str, ...]
    failed: bool
    text: str
    hash: str
    simulated_s: float
    processor_s: float

    @property
    def why(self) -> str:
        """The broken promise, in its own words."""
        lines = [line for line in self.text.splitlines() if line and not line.startswith("trace ")]
        return lines[-1].partition(": ")[2] or lines[-1] if lines else "it ended by a signal"

    @property
    def again(self) -> str:
        """The line that repeats it."""
        return f"again: build/domus-sim {' '.join(self.options)}"


def limit_memory() -> None:
    """What sanitizers could not live with."""
    resource.setrlimit(resource.RLIMIT_AS, (MEMORY_MOST, MEMORY_MOST))
    limit()


def limit() -> None:
    """Ends a program that has no end."""
    resource.setrlimit(resource.RLIMIT_CPU, (END_AFTER_S, END_AFTER_S + 1))


def play(*options: str, script: str | None = None, program: Path | None = None) -> Run:
    """Runs domus-sim with these options, or this script."""
    if script is not None:
        options = ("--script", "/dev/stdin")
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    done = subprocess.run([program or build() / "domus-sim", "--quiet", *options], input=script or "",
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False,
                          errors="replace", preexec_fn=limit_memory if program else limit)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    ending = ENDING.search(done.stdout)
    return Run(options, done.returncode != 0, done.stdout, ending.group(1) if ending else "",
               float(ending.group(2)) if ending else 0,
               after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime)


def play_seed(seed: int, program: Path | None = None) -> Run:
    """As test_engine_explore does: five nodes at each fourth seed."""
    return play("--seed", str(seed), "--nodes", "3" if seed % 4 else "5", program=program)


def play_seeds(first: int, count: int, program: Path | None = None, nodes: int = 0) -> Run:
    """So many, of so many nodes (0: of three or five), up to the first that fails: then the run's options are of that one alone."""
    run = play("--seed", str(first), "--seeds", str(count), *(("--nodes", str(nodes)) if nodes else ()), program=program)
    if not run.failed:
        return run
    began = [line for line in run.text.splitlines() if line.startswith("--seed ")]
    text = run.text.rpartition(began[-1])[2] if began else run.text
    return run._replace(options=tuple(began[-1].split()) if began else run.options, text=text)


def cases() -> list[Path]:
    """The files of all cases."""
    return sorted(CASES.iterdir())


def play_case(case: Path, program: Path | None = None) -> Run:
    """The promises of a case, and what it claims; the rest of its story is another test's matter (test_cases.c)."""
    return play("--case", str(case), "--must", program=program)


def figure(values: list[float], unit: str) -> dict:
    """The median of the runs, as all figures are written."""
    return {"value": round(statistics.median(values)), "unit": unit, "runs": len(values),
            "min": round(min(values)), "max": round(max(values))}


def write_figures(figures: dict) -> None:
    """Into BUILD/figures/sim.json, beside what others have measured."""
    write(build(), "sim", figures)
