# SPDX-License-Identifier: Apache-2.0
"""Runs a release's own lab tests against the programs of BUILD: old_tests.py [ARGUMENTS OF PYTEST].

RELEASE names the commit; the default is the last release. A test may fail only as differences.ini says.
"""

from __future__ import annotations

import configparser
import os
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Mapping
from xml.etree import ElementTree

SOURCE = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(SOURCE / "tests"))

import history  # noqa: E402

DIFFERENCES = SOURCE / "tests/release/differences.ini"
REWORDED = SOURCE / "tests/release/reworded.txt"
CHANGELOG = SOURCE / "docs/CHANGELOG.md"
# The tests run scripts from these directories, and those belong to the product. Their paths then, and today.
PRODUCT = {"packaging": "packaging", "resource-agents": "resource-agents",
           "agentd/update": "agentd/daemon/update", "agentd/install": "agentd/cli/install/media"}
# These and lab_board.so know domus-guardd from inside. An older board would let it reach this machine's sleep switch.
BOARD = ("labboard.py", "guardkit.py")
# With an older one, the start of a TLS server takes a random time and can exceed the tests' limit.
CERTIFICATES = "tests/unit/kit/certs.sh"
# The caller's ssh may know real hosts by the names of the lab's nodes. The first release's lab did not prevent that.
NO_SSH = {"DOMUS_SSH": "", "DOMUS_HOST": ""}
# Other tests disturb these, so each runs by itself.
ALONE = {"6b836c10": [
    "tests/lab/test_net.py::test_a_disk_with_secrets_is_plugged",   # needs an unused lab
    "tests/lab/test_migrate.py::test_a_client_does_not_notice",     # limits the client's gap to 2 s
    "tests/lab/test_migrate.py::test_a_busy_guest",                 # its clients overload a slow guest
    "tests/lab/test_reach.py::test_top_shows_all_nodes",            # fails if another lab changes the pool's free space
    "tests/lab/test_failover.py::test_the_owner_crashes[not leader]",   # expects that n1 leads, as in a new cluster
]}
NONE_CHOSEN = 5     # pytest's exit status
Differences = Mapping[str, Mapping[str, str]]


def read_differences() -> Differences:
    """The sections of differences.ini by their names, RELEASE FILE::TEST."""
    parser = configparser.ConfigParser(interpolation=None)
    parser.read_string(DIFFERENCES.read_text())
    return {name: parser[name] for name in parser.sections()}


def reword(tests: Path) -> None:
    """Makes the tests in that directory expect today's wording."""
    pairs = [line.split(" => ") for line in REWORDED.read_text().splitlines() if not line.startswith("#")]
    for path in tests.glob("*.py"):
        text = path.read_text()
        for old, new in pairs:
            text = text.replace(old, new)
        path.write_text(text)


def allow_threads(conftest: Path) -> None:
    """On a busy machine execnet runs a worker outside the main thread, where no signal handler can be set."""
    call = "signal.signal(signal.SIGTERM, signal.default_int_handler)"
    guarded = f"import threading\n    if threading.current_thread() is threading.main_thread():\n        {call}"
    conftest.write_text(conftest.read_text().replace(call, guarded))


def prepare(release: str, build: Path) -> Path:
    """A tree with the release's tests and its lab's own programs, and with today's product."""
    tree = build / "old-tests" / release
    shutil.rmtree(tree, ignore_errors=True)
    history.unpack(release, tree)
    shutil.copytree(build / "bin", tree / "build/bin", ignore=shutil.ignore_patterns("lab_node", "fence_lab"))
    subprocess.run(["make", "-s", "BUILD=build", "build/bin/lab_node", "build/bin/fence_lab"], cwd=tree, check=True)
    reword(tree / "tests/lab")
    allow_threads(tree / "tests/lab/conftest.py")
    for name in BOARD:
        shutil.copy(SOURCE / "tests/lab" / name, tree / "tests/lab")
    shutil.copy(SOURCE / CERTIFICATES, tree / CERTIFICATES)
    for name, today in PRODUCT.items():
        shutil.rmtree(tree / name, ignore_errors=True)
        (tree / name).symlink_to(SOURCE / today)
    for name in ("cache", "guest", "released"):
        (build / name).mkdir(exist_ok=True)
        (tree / "build" / name).symlink_to(build / name)
    return tree


def read_outcomes(report: str) -> dict[str, str]:
    """The tests of a JUnit report that were run, each with its error message; "" if it passed."""
    outcomes: dict[str, str] = {}
    for case in ElementTree.fromstring(report).iter("testcase"):
        if case.find("skipped") is None:
            name = f"{case.get('classname', '').rpartition('.')[2]}.py::{case.get('name')}"
            errors = [one.get("message") or one.tag for one in case if one.tag in ("failure", "error")]
            outcomes[name] = outcomes.get(name, "") + "\n".join(errors)
    return outcomes


def judge(release: str, outcomes: Mapping[str, str], differences: Differences) -> list[str]:
    """A complaint for each test that did not end as expected."""
    complaints = [] if outcomes else ["no test was run"]
    for test, error in outcomes.items():
        accepted = differences.get(f"{release} {test}")
        if accepted and not error:
            complaints.append(f"{test} passes; remove it from {DIFFERENCES.name}")
        elif error and not (accepted and accepted["error"] in error):
            complaints.append(f"{test} fails: {error.splitlines()[0]}")
    return complaints


def run_tests(tree: Path, arguments: list[str]) -> dict[str, str]:
    """One run of pytest; the outcomes as read_outcomes gives them. With -vv it cuts no message short."""
    report = tree / "report.xml"
    git_dir = subprocess.check_output([*history.GIT, "rev-parse", "--absolute-git-dir"], text=True).strip()
    status = subprocess.call([sys.executable, "-m", "pytest", "-vv", "-p", "no:cacheprovider", f"--junitxml={report}",
                              f"--basetemp={tree}/build/pytest", *arguments],
                             cwd=tree, env={**os.environ, "BUILD": str(tree / "build"), "GIT_DIR": git_dir, **NO_SSH})
    if status not in (0, 1, NONE_CHOSEN):        # 1: tests have failed
        sys.exit(f"pytest did not finish: status {status}")
    return read_outcomes(report.read_text())


def main(arguments: list[str]) -> int:
    """Returns the exit status."""
    release = os.environ.get("RELEASE") or history.LAST_RELEASE
    if not history.has(release):
        sys.exit(f"the commit {release} is not in this checkout's history")
    os.environ.pop("MAKEFLAGS", None)
    os.environ["CC"] = history.COMPILER     # also for the release before, which the tests build
    tree, alone = prepare(release, Path(os.environ["BUILD"])), ALONE.get(release, [])
    outcomes = run_tests(tree, [*arguments, *(f"--deselect={test}" for test in alone), "tests/lab"])
    for test in alone:
        outcomes |= run_tests(tree, [*arguments, test])
    complaints = judge(release, outcomes, read_differences())
    print(*complaints, f"tests of {release}: {len(outcomes)} run, {sum(map(bool, outcomes.values()))} failed, "
                       f"{len(complaints)} not as expected", sep="\n")
    return 1 if complaints else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
