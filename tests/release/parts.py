# SPDX-License-Identifier: Apache-2.0
"""Runs what CI leaves out, part by part: parts.py [PART...].

Each result is stored in BUILD/release at once, beside the part's log. A part that has passed is not run again until a file
changes that it depends on, so an interrupted run continues where it stopped. The exit status is 0 if all chosen parts have passed.
"""

from __future__ import annotations

import hashlib
import json
import os
import re
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

# What a part cannot depend on, as expressions that match the beginning of a file's path.
PROSE = r"README\.md|agentd/HACKING\.md|docs/[^/]+$|.*\.scd$"
LAB_TESTS = r"tests/(lab|guest|cases|console|bench|changed)/|docs/examples/|resource-agents/"
PURE_TESTS = r"tests/(sim|model|mutants|plans|fuzz|changed)/|tests/unit/test_"


class Part(NamedTuple):
    """What make is called with, and what it does not read."""
    words: str
    ignores: tuple[str, ...] = (PROSE, PURE_TESTS)
    lane: str = "alone"


class Result(NamedTuple):
    """How a part's last run ended."""
    passed: bool
    minutes: float
    sources: str


def computing(words: str) -> Part:
    """It needs no lab, and no deadline decides it."""
    return Part(words, (PROSE, LAB_TESTS), "computing")


def waiting(words: str) -> Part:
    """A lab that leaves the processors idle most of the time."""
    return Part(words, lane="waiting")


def reading(words: str) -> Part:
    """Its tests read documents."""
    return Part(words, (PURE_TESTS,))


# The short parts first. The lanes "computing" and "waiting" run side by side, after the parts that run alone.
PARTS = {
    "demo": Part("demo"),
    "lint": Part("lint FULL=1", ()),
    "web": Part("check-web"),
    "console": Part("check-console"),
    "fresh-seeds": Part("fresh-seeds", (PROSE, LAB_TESTS)),
    "fuzz": Part("fuzz FUZZ_SECONDS=300", (PROSE, LAB_TESTS)),
    "slow": Part("check-slow"),
    "lab-long": reading("check-lab LAB=long"),
    "case-web": Part("case-web"),
    "case-office": Part("case-office"),
    "last-release": reading("check-last-release"),
    "sanitizers": Part("check-sanitizers", ()),
    "vm": Part("check-vm"),
    "xen": Part("check-xen"),
    **{f"nas-{share}": Part(f"check-nas SHARE={share}") for share in ("smb", "nfs3", "nfs4.1")},
    "nas-nfs4.2": reading("check-nas SHARE=nfs4.2"),
    "nas-demo": Part("demo LAB_SHARE=nfs4.2"),
    "nas-data": Part("bench-nas PARTS=data"),
    "torture-data": Part("torture-data"),
    "cases-full": Part("-j1 case-web case-office FULL=1"),
    "rpm": reading("rpm"),
    "install": reading("check-install"),
    "torture-migrate": waiting("torture-migrate"),
    "torture-move": waiting("torture-move"),
    "torture": waiting("torture"),
    "torture-steady": waiting("torture PROFILE=steady ROUNDS=60"),
    "crash-points": computing("crash-points"),
    "model": computing("model"),
    "mutants": computing("mutants"),
}


class Job(NamedTuple):
    """A part, ready to run."""
    command: list[str]
    sources: str
    lane: str = "alone"


def hash_files() -> dict[str, bytes]:
    """The files that git tracks or would add, as they are now."""
    listed = subprocess.check_output(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"], text=True)
    return {name: hashlib.sha256(Path(name).read_bytes()).digest() for name in listed.split("\0") if os.path.isfile(name)}


def name_sources(files: dict[str, bytes], part: Part) -> str:
    """A digest of a part's command, and of the files that its programs and tests are made of."""
    read = sorted((name, digest) for name, digest in files.items() if not any(re.match(ignored, name) for ignored in part.ignores))
    return hashlib.sha256(repr((part.words, read)).encode()).hexdigest()


def load(directory: Path, part: str) -> Result | None:
    """None if the part has never ended."""
    try:
        return Result(**json.loads((directory / f"{part}.json").read_text()))
    except (FileNotFoundError, ValueError):
        return None


def has_passed(result: Result | None, sources: str) -> bool:
    """A result for other sources does not count."""
    return result is not None and result.passed and result.sources == sources


def run_part(directory: Path, part: str, job: Job) -> None:
    """Runs a part and stores its result."""
    print(f"{time.strftime('%H:%M')} {part}: {' '.join(job.command)} >{directory}/{part}.log", flush=True)
    environment = {name: value for name, value in os.environ.items() if name not in ("MAKEFLAGS", "MAKELEVEL", "PARTS")}
    began = time.monotonic()
    with open(directory / f"{part}.log", "w") as log:
        status = subprocess.call(job.command, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
    result = Result(status == 0, (time.monotonic() - began) / 60, job.sources)
    (directory / f"{part}.json").write_text(json.dumps(result._asdict()))


def run_lanes(directory: Path, due: dict[str, Job]) -> None:
    """Each lane runs its parts one after the other. After an interruption no further part begins."""
    def run_lane(lane: str) -> None:
        for part, job in due.items():
            if job.lane == lane and not interrupted.is_set():
                run_part(directory, part, job)

    interrupted = threading.Event()
    with ThreadPoolExecutor() as pool:
        try:
            run_lane("alone")
            list(pool.map(run_lane, ("computing", "waiting")))
        except KeyboardInterrupt:
            interrupted.set()
            print("interrupted; run the same command to continue")


def table(results: dict[str, Result | None], jobs: dict[str, Job]) -> str:
    """A line for each part."""
    def row(part: str, result: Result | None) -> tuple[str, str, str]:
        if not result:
            return part, "not run", "-"
        earlier = "" if result.sources == jobs[part].sources else " before a change"
        return part, ("passed" if result.passed else "FAILED") + earlier, f"{result.minutes:.1f}"
    rows = [("PART", "RESULT", "MINUTES"), *(row(*item) for item in results.items())]
    return "\n".join(f"{part:17} {result:26} {minutes:>7}" for part, result, minutes in rows)


def run(jobs: dict[str, Job], chosen: list[str], directory: Path) -> int:
    """Runs the chosen parts that are due, and prints the table of all. Returns the exit status."""
    def due() -> dict[str, Job]:
        return {part: jobs[part] for part in chosen if not has_passed(load(directory, part), jobs[part].sources)}

    directory.mkdir(parents=True, exist_ok=True)
    run_lanes(directory, due())
    print(table({part: load(directory, part) for part in jobs}, jobs))
    return 1 if due() else 0


def main(chosen: list[str]) -> int:
    """Returns the exit status."""
    if unknown := set(chosen) - set(PARTS):
        sys.exit(f"no such part: {', '.join(sorted(unknown))}; the parts are: {' '.join(PARTS)}")
    files = hash_files()
    jobs = {name: Job(["make", *part.words.split()], name_sources(files, part), part.lane) for name, part in PARTS.items()}
    return run(jobs, chosen or list(PARTS), Path(os.environ["BUILD"]) / "release")


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
