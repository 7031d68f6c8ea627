#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Puts one deliberate fault after the other into the product, and lets the simulator look for it.

    M="name..."         only these                  SAMPLE=k    k of them, another choice each day
    FIRST=n             the first seed; by default one that nobody has played
    SECONDS_EACH=60     of processor time for each  JOBS=2      at once

Each is tried with all cases of tests/sim/cases first, then with one seed after the other, of two nodes too. --check only looks whether
each can still be made. The figures of a run of all go to BUILD/figures/sim.json.
"""

from __future__ import annotations

import datetime
import os
import random
import subprocess
import sys
from concurrent.futures import ProcessPoolExecutor, as_completed
from pathlib import Path
from typing import Iterator, NamedTuple

import mutantlist

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "sim"))
import simkit       # noqa: E402 pylint: disable=wrong-import-position

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
SEEDS_AT_ONCE = 50
HARMLESS_SHARE = 6      # those that are said to be harmless get a sixth of the time: they would use all of it
SAMPLE_FOUND = 1, 2     # of those that were found before, so many must be: one alone may be slow to show


class Trial(NamedTuple):
    """What came of one mutant."""
    mutant: mutantlist.Mutant
    made: bool
    by: str             # the case or the seed that found it, or ""
    what: str           # the promise that was broken; why it was not made
    seconds: float      # of processor time


def make(mutant: mutantlist.Mutant, tree: Path) -> str:
    """Compiles it; the compiler's words if that fails."""
    for name, text in mutantlist.apply(mutant, ROOT).items():
        path = tree / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, encoding="utf-8")
    done = subprocess.run([os.environ.get("MAKE", "make"), "-s", "--no-print-directory", "mutant-sim", f"TREE={tree}"],
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False, cwd=ROOT)
    if done.returncode == 0:
        return ""
    return next((line for line in done.stdout.splitlines() if "error" in line), done.stdout)


def runs_of(program: Path, first: int) -> Iterator[tuple[str, simkit.Run]]:
    """All cases, then seeds without end."""
    for case in simkit.cases():
        yield f"case {case.name}", simkit.play_case(case, program)
    while True:
        for nodes in (0, 2):
            run = simkit.play_seeds(first, SEEDS_AT_ONCE, program, nodes)
            yield " ".join(run.options), run
        first += SEEDS_AT_ONCE


def search(mutant: mutantlist.Mutant, first: int, seconds: float) -> Trial:
    """Tries one mutant; what was built for it is removed."""
    tree = simkit.build() / "mutants" / mutant.name
    spent = 0.0
    seconds = seconds / HARMLESS_SHARE if mutant.harmless else seconds
    subprocess.run(["rm", "-rf", str(tree)], check=True)
    if words := make(mutant, tree):
        return Trial(mutant, False, "", words, 0)
    for by, run in runs_of(tree / "domus-sim", first):
        spent += run.processor_s
        if run.failed:
            break
        if spent >= seconds:
            by = ""
            break
    subprocess.run(["rm", "-rf", str(tree)], check=True)
    return Trial(mutant, True, by, run.why if by else "", spent)


def tell(trial: Trial) -> None:
    """One line as soon as it is known."""
    if not trial.made:
        text = f"DOES NOT COMPILE: {trial.what}"
    elif trial.by:
        text = f"found by {trial.by} after {trial.seconds:.1f} s: {trial.what}"
        if trial.mutant.harmless:
            text += "   BUT IT IS LISTED AS HARMLESS"
    elif trial.mutant.harmless:
        text = f"harmless: {trial.mutant.harmless}"
    else:
        text = f"NOT FOUND within {trial.seconds:.0f} s ({trial.mutant.rule})"
    print(f"{trial.mutant.name:36} {text}", flush=True)


def choose(mutants: list[mutantlist.Mutant]) -> list[mutantlist.Mutant]:
    """By M and SAMPLE. Those that are harmless, or have never been found, say nothing in a sample."""
    names, sample = os.environ.get("M", "").split(), simkit.number("SAMPLE", 0)
    if unknown := set(names) - {mutant.name for mutant in mutants}:
        sys.exit(f"no such mutant: {', '.join(sorted(unknown))}")
    if names:
        return [mutant for mutant in mutants if mutant.name in names]
    if not sample:
        return mutants
    live = [mutant for mutant in mutants if not mutant.harmless and not mutant.open]
    day = random.Random(datetime.date.today().toordinal())
    return day.sample(live, min(sample, len(live)))


def judge(trials: list[Trial], whole: bool) -> int:
    """Says how many of how many, and whether that is enough: a sample's bar is lower, for it tries each for less time."""
    harmless = [trial for trial in trials if trial.mutant.harmless and not trial.by]
    live = [trial for trial in trials if not trial.mutant.harmless]
    found = [trial for trial in live if trial.by]
    wrong = [trial for trial in trials if not trial.made or (trial.mutant.harmless and trial.by)]
    print(f"mutants: {len(found)} found of {len(live)}, {len(live) - len(found)} not found; "
          f"{len(harmless)} more are harmless" + (f"; {len(wrong)} ARE WRONG IN THE LIST" if wrong else ""))
    if whole:
        one = {"runs": 1, "unit": "mutants"}
        simkit.write_figures({name: {"value": n, "min": n, "max": n, **one} for name, n in
                              (("mutants.total", len(live)), ("mutants.found", len(found)),
                               ("mutants.harmless", len(harmless)))})
    known = [trial for trial in live if not trial.mutant.open]
    found = [trial for trial in known if trial.by]
    return 1 if wrong or len(found) * SAMPLE_FOUND[1] < len(known) * SAMPLE_FOUND[0] else 0


def check(mutants: list[mutantlist.Mutant]) -> int:
    """Whether each old text is there exactly once."""
    bad = [f"{mutant.name}: {error}" for mutant in mutants if (error := mutantlist.cannot_apply(mutant, ROOT))]
    for line in bad:
        print(line)
    print(f"mutants: {len(mutants)} in the list" + (f", {len(bad)} CANNOT BE MADE" if bad else ""))
    return 1 if bad else 0


def main() -> int:
    """The exit status is 1 when the list is wrong, or too few were found."""
    mutants = mutantlist.read_all(HERE)
    if "--check" in sys.argv[1:]:
        return check(mutants)
    first, seconds = simkit.number("FIRST", 0) or simkit.fresh_seed(), simkit.number("SECONDS_EACH", 60)
    chosen = choose(mutants)
    print(f"{len(chosen)} mutants, {seconds} s each at most; seeds from {first} on (FIRST={first})", flush=True)
    trials = []
    with ProcessPoolExecutor(simkit.number("JOBS", 2)) as pool:
        for future in as_completed([pool.submit(search, mutant, first, seconds) for mutant in chosen]):
            trials.append(future.result())
            tell(trials[-1])
    return judge(trials, len(chosen) == len(mutants))


if __name__ == "__main__":
    sys.exit(main())
