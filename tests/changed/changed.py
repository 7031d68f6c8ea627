# SPDX-License-Identifier: Apache-2.0
"""Runs the tests for what differs from a commit: changed.py ROOMS COMMIT MAKE...

ROOMS has the lines "room NAME DIRECTORY" and "unit NAME ROOM...". A unit test is chosen if it links a changed room.
A lab test is chosen if it has changed, imports what has changed, or if the file `subjects` names it.
"""

from __future__ import annotations

import re
import subprocess
import sys
from fnmatch import fnmatch
from pathlib import Path
from typing import Iterable, NamedTuple

TOP = Path(__file__).resolve().parents[2]
LAB = TOP / "tests/lab"
SUBJECTS = Path(__file__).with_name("subjects")
MAIN = "main"       # the lab tests of make check


class Choice(NamedTuple):
    """Tests, by the X of test_X.c and test_X.py. MAIN may be among those of the lab."""
    units: set[str]
    labs: set[str]


def rows_of(text: str) -> list[list[str]]:
    """The words of each line that is no comment."""
    return [line.split() for line in text.splitlines() if line.strip() and not line.startswith("#")]


def units_that_link(path: str, rooms: list[list[str]]) -> set[str]:
    """A file belongs to the innermost room around it."""
    around = [(directory[0], name) for kind, name, *directory in rooms if kind == "room" and path.startswith(f"{directory[0]}/")]
    room = max(around)[1] if around and not path.endswith((".md", ".scd")) else None
    return {name for kind, name, *linked in rooms
            if kind == "unit" and (room in linked or path == f"tests/unit/test_{name}.c")}


def labs_that_import(module: str, lab: Path) -> set[str]:
    """Directly or through others; a test counts as importing itself."""
    imports = {file.stem: set(re.findall(r"^\s*(?:from|import) (\w+)", file.read_text(encoding="utf-8"), re.M)) for file in lab.glob("*.py")}
    reached = {module} & set(imports)
    while more := {name for name, imported in imports.items() if imported & reached} - reached:
        reached |= more
    return {MAIN} if "conftest" in reached else {name.removeprefix("test_") for name in reached if name.startswith("test_")}


def choose(paths: Iterable[str], rooms: list[list[str]], lab: Path = LAB) -> Choice:
    """The tests for these changed files."""
    choice, subjects = Choice(set(), set()), rows_of(SUBJECTS.read_text(encoding="utf-8"))
    for path in paths:
        choice.units.update(units_that_link(path, rooms))
        if module := re.fullmatch(r"tests/lab/(\w+)\.py", path):
            choice.labs.update(labs_that_import(module[1], lab))
        for test in next((tests for pattern, *tests in subjects if fnmatch(path, pattern)), []):
            (choice.units if test.startswith("unit:") else choice.labs).add(test.removeprefix("unit:"))
    return choice


def arguments_for(choice: Choice) -> list[list[str]]:
    """One list for each run of make."""
    files = " ".join(f"tests/lab/test_{name}.py" for name in sorted(choice.labs - {MAIN}))
    runs = [(choice.units, ["unit", f"T={' '.join(sorted(choice.units))}"]),
            (files, ["check-lab", f"FILES={files}"]),
            (MAIN in choice.labs, ["check-lab", "LAB=main"])]
    return [words for wanted, words in runs if wanted]


def changed_since(commit: str) -> list[str]:
    """Committed or not, and new files too."""
    commands = (["diff", "-z", "--name-only", "--no-renames", commit, "--"], ["ls-files", "-z", "--others", "--exclude-standard"])
    return [path for words in commands for path in subprocess.check_output(["git", *words], cwd=TOP, text=True).split("\0") if path]


def main(rooms: str, commit: str, *make: str) -> int:
    """Returns the exit status. A failure does not keep the other tests from running."""
    try:
        paths = changed_since(commit)
    except subprocess.CalledProcessError as error:      # git has said why
        return error.returncode
    runs = arguments_for(choose(paths, rows_of(Path(rooms).read_text(encoding="utf-8"))))
    if not runs:
        print(f"no unit or lab test covers what differs from {commit}")
    return max([subprocess.call([*make, *words], close_fds=False) for words in runs], default=0)


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
