# SPDX-License-Identifier: Apache-2.0
"""Runs what CI leaves out, part by part: parts.py [PART...].

Each result is stored in BUILD/release at once, beside the part's log. A part that has passed with the same sources
is not run again, so an interrupted run continues where it stopped. The exit status is 0 if all chosen parts have passed.
"""

from __future__ import annotations

import hashlib
import json
import os
import subprocess
import sys
import time
from pathlib import Path
from typing import NamedTuple

# The arguments of make, the short parts first.
PARTS = {
    "demo": ["demo"],
    "lint": ["lint", "FULL=1"],
    "web": ["check-web"],
    "console": ["check-console"],
    "fresh-seeds": ["fresh-seeds"],
    "fuzz": ["fuzz", "FUZZ_SECONDS=300"],
    "crash-points": ["crash-points"],
    "slow": ["check-slow"],
    "lab-long": ["check-lab", "LAB=long"],
    "case-office": ["case-office"],
    "last-release": ["check-last-release"],
    "sanitizers": ["check-sanitizers"],
    "vm": ["check-vm"],
    "xen": ["check-xen"],
    **{f"nas-{share}": ["check-nas", f"SHARE={share}"] for share in ("smb", "nfs3", "nfs4.1", "nfs4.2")},
    "nas-demo": ["demo", "LAB_SHARE=nfs4.2"],
    "nas-data": ["bench-nas", "PARTS=data"],
    "torture-migrate": ["torture-migrate"],
    "torture-move": ["torture-move"],
    "torture-data": ["torture-data"],
    "torture": ["torture"],
    "torture-steady": ["torture", "PROFILE=steady", "ROUNDS=60"],
    "cases-full": ["-j1", "case-web", "case-office", "FULL=1"],
    "rpm": ["rpm"],
    "install": ["check-install"],
    "mutants": ["mutants"],
    "model": ["model"],
}


class Result(NamedTuple):
    """How a part's last run ended."""
    passed: bool
    minutes: float
    sources: str


def name_sources() -> str:
    """The commit, with a digest of the uncommitted changes if there are any."""
    def git(*words: str) -> bytes:
        return subprocess.run(["git", *words], capture_output=True, check=False).stdout
    commit, changes = git("rev-parse", "--short", "HEAD").decode().strip(), git("diff", "HEAD")
    return (commit or "unknown") + (f"+{hashlib.sha256(changes).hexdigest()[:6]}" if changes else "")


def load(directory: Path, part: str) -> Result | None:
    """None if the part has never ended."""
    try:
        return Result(**json.loads((directory / f"{part}.json").read_text()))
    except (FileNotFoundError, ValueError):
        return None


def has_passed(result: Result | None, sources: str) -> bool:
    """A result for other sources does not count."""
    return result is not None and result.passed and result.sources == sources


def run_part(directory: Path, part: str, command: list[str], sources: str) -> None:
    """Runs a part and stores its result."""
    print(f"{time.strftime('%H:%M')} {part}: {' '.join(command)} >{directory}/{part}.log", flush=True)
    environment = {name: value for name, value in os.environ.items() if name not in ("MAKEFLAGS", "MAKELEVEL", "PARTS")}
    began = time.monotonic()
    with open(directory / f"{part}.log", "w") as log:
        status = subprocess.call(command, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
    result = Result(status == 0, (time.monotonic() - began) / 60, sources)
    (directory / f"{part}.json").write_text(json.dumps(result._asdict()))


def table(results: dict[str, Result | None], sources: str) -> str:
    """A line for each part."""
    def row(part: str, result: Result | None) -> tuple[str, str, str]:
        if not result:
            return part, "not run", "-"
        earlier = "" if result.sources == sources else f" at {result.sources}"
        return part, ("passed" if result.passed else "FAILED") + earlier, f"{result.minutes:.1f}"
    rows = [("PART", "RESULT", "MINUTES"), *(row(*item) for item in results.items())]
    return "\n".join(f"{part:17} {result:26} {minutes:>7}" for part, result, minutes in rows)


def run(commands: dict[str, list[str]], chosen: list[str], directory: Path, sources: str) -> int:
    """Runs the chosen parts that are due, and prints the table of all. Returns the exit status."""
    directory.mkdir(parents=True, exist_ok=True)
    try:
        for part in chosen:
            if not has_passed(load(directory, part), sources):
                run_part(directory, part, commands[part], sources)
    except KeyboardInterrupt:
        print("interrupted; run the same command to continue")
    results = {part: load(directory, part) for part in commands}
    print(table(results, sources))
    return 0 if all(has_passed(results[part], sources) for part in chosen) else 1


def main(chosen: list[str]) -> int:
    """Returns the exit status."""
    if unknown := set(chosen) - set(PARTS):
        sys.exit(f"no such part: {', '.join(sorted(unknown))}; the parts are: {' '.join(PARTS)}")
    commands = {part: ["make", *words] for part, words in PARTS.items()}
    return run(commands, chosen or list(PARTS), Path(os.environ["BUILD"]) / "release", name_sources())


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
