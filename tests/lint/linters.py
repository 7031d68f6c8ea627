# SPDX-License-Identifier: Apache-2.0
"""Runs clang-tidy, flake8 and mypy on new files: linters.py FLAGS OF THE COMPILER.

A file is new unless old_layout.txt or old_sources.txt names it.
"""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

LISTS = (Path("tests/lint/old_layout.txt"), Path("tests/lint/old_sources.txt"))
DIRECTORIES = (".ci", "agentd", "docs", "hypervisor", "packaging", "policy", "resource-agents", "storage", "tests")
TIDY = "clang-tidy-22"      # each version adds checks to the groups


def is_python(path: Path) -> bool:
    """By its name, or by the first line of a program."""
    if path.suffix or not os.access(path, os.X_OK):
        return path.suffix == ".py"
    with open(path, "rb") as file:
        return file.readline(80).startswith(b"#!/usr/bin/python3")


def commands_for(new: list[Path], flags: list[str]) -> list[list[str]]:
    """The linters' command lines. A new header is checked with the new C files that include it."""
    python = [str(path) for path in new if is_python(path)]
    headers = "|".join(f"/{path.parent.name}/{path.name}$" for path in new if path.suffix == ".h")
    tidy = [[TIDY, "--quiet", f"--header-filter={headers}", str(path), "--", *flags] for path in new if path.suffix == ".c"]
    flake8 = [[sys.executable, "-m", "flake8", *python]] if python else []
    mypy = [[sys.executable, "-m", "mypy", "--strict", "--follow-imports=silent", "--cache-dir=/dev/null", path]
            for path in python if not path.startswith("tests/")]
    if tidy and not shutil.which(TIDY):
        print(f"linters: {len(tidy)} C files are not checked; that needs {TIDY}")
        return flake8 + mypy
    return tidy + flake8 + mypy


def complaint_of(command: list[str]) -> str:
    """What a linter says, if it fails."""
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    return (done.stdout or f"{command[0]}: status {done.returncode}") if done.returncode else ""


def main(flags: list[str]) -> int:
    """Prints the complaints; the exit status says whether there was none."""
    old = {Path(line) for path in LISTS for line in path.read_text().splitlines() if not line.startswith("#")}
    there = {path for directory in DIRECTORIES for path in Path(directory).rglob("*")
             if path.is_file() and (path.suffix in (".c", ".h") or is_python(path))}
    new = sorted(there - old)
    with ThreadPoolExecutor(os.cpu_count()) as workers:
        found = list(filter(None, workers.map(complaint_of, commands_for(new, flags))))
    found += [f"{path} is gone; remove it from the lists in tests/lint" for path in sorted(old - there)]
    print(*found, f"linters: {len(new)} files, {len(found)} complaints", sep="\n")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
