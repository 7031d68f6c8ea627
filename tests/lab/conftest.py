# SPDX-License-Identifier: Apache-2.0
"""Fixtures of the lab tests: labs that are taken down whatever happens, and whose state is saved when a test fails."""

from __future__ import annotations

import itertools
import json
import os
import re
import signal
import sys
import threading
import time
from pathlib import Path
from typing import Callable, Iterator

import pytest

sys.path[:0] = [str(Path(__file__).parent), str(Path(__file__).parent.parent)]

import figures  # noqa: E402
import labstate  # noqa: E402
import sanitizers  # noqa: E402
from clusterkit import Cluster  # noqa: E402
from labcore import build_folder, labs as labs_up  # noqa: E402
from labkit import Checker, Lab, LabError  # noqa: E402
from vmlab import Machine, VmLab  # noqa: E402

pytest.register_assert_rewrite("webkit", "web_routes", "web_limits", "web_streams", "web_clients")

LOG_LINES = 60
# These run first: at the end, each would keep one lab busy for minutes after the other has finished.
LONG_FILES = ("test_recovery.py", "test_shares.py", "test_web.py", "test_xen.py")
REPORTS = build_folder() / "sanitizers" / str(os.getpid())
TIMES = build_folder() / "lab-times"
numbers = itertools.count(1)
os.environ.pop("DOMUS_HOST", None)      # it names a real cluster
# Idle rings would take a fifth of the tests' CPU time. Tortures, cases, benchmarks and `domus setup` keep corosync's default.
os.environ["LAB_RESTING_TOKEN"] = "1"


def pytest_configure() -> None:
    """A terminated run ends like an interrupted one, so that its labs are taken down. execnet may run a worker in another thread."""
    if threading.current_thread() is threading.main_thread():
        signal.signal(signal.SIGTERM, signal.default_int_handler)
        signal.signal(signal.SIGINT, signal.default_int_handler)    # a shell's & ignores it, and a test's Ctrl-C would never arrive
    sanitizers.redirect(REPORTS)


def listed(name: str) -> set[str]:
    """The tests that a list in tests/lab names."""
    lines = (Path(__file__).parent / name).read_text(encoding="utf-8").splitlines()
    return {line for line in lines if line and not line.startswith("#")}


def choose(config: pytest.Config, items: list[pytest.Item]) -> None:
    """LAB=main keeps the main tests, LAB=rest all others; with QUICK=1 less the long ones, which LAB=long keeps."""
    part, main = os.environ.get("LAB"), listed("main")
    long = tuple(listed("long")) if os.environ.get("QUICK") or part == "long" else ()
    names = {item: f"{Path(str(item.path)).name}::{getattr(item, 'originalname', item.name)}" for item in items}
    if part and not config.option.keyword and (gone := main - set(names.values())):
        raise pytest.UsageError(f"tests/lab/main names what is not there: {', '.join(sorted(gone))}")

    def part_of(item: pytest.Item) -> str:
        if f"{item.path.name}::{item.name}".startswith(long):
            return "long"
        return "main" if names[item] in main else "rest"

    if part in ("main", "rest", "long"):
        out = [item for item in items if part_of(item) != part]
        config.hook.pytest_deselected(items=out)
        items[:] = [item for item in items if item not in out]


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Without root there are no namespaces: say so, and go on."""
    choose(config, items)
    items.sort(key=lambda item: item.path.name not in LONG_FILES)
    if os.geteuid() != 0:
        for item in items:
            item.add_marker(pytest.mark.skip(reason="a lab needs root: it makes network namespaces"))


def own_labs() -> Iterator[Lab]:
    """The labs that this process has brought up. Another process may be taking its own down just now."""
    for lab in map(Lab, labs_up()):
        try:
            mine = lab.config.get("made_by") == os.getpid()
        except (LabError, ValueError):
            continue
        if mine:
            yield lab


def note_failure(item: pytest.Item, report: pytest.TestReport) -> None:
    """Adds two lines to the file that FAILED_TESTS names: the end of a long log then shows what failed, and where."""
    if path := os.environ.get("FAILED_TESTS"):
        lines = report.longreprtext.splitlines()
        places = [line.split(": ")[0] for line in lines if re.match(r"tests/\S+:\d+: ", line)]
        errors = " ".join(line[1:].strip() for line in lines if line.startswith("E ")) or lines[-1]
        with open(path, "a", encoding="utf-8") as file:
            file.write(f"{item.nodeid} ({' '.join(places[:3])})\n    {errors[:500]}\n")


def note_time(item: pytest.Item, report: pytest.TestReport) -> None:
    """Adds a test's seconds to TIMES when it ends. The first test of a file also pays for the lab that they share."""
    item.stash[SECONDS] = item.stash.get(SECONDS, 0.0) + report.duration
    if report.when == "teardown":
        with open(TIMES, "a", encoding="utf-8") as file:
            file.write(f"{item.stash[SECONDS]:7.1f} {item.nodeid}\n")


@pytest.hookimpl(hookwrapper=True, tryfirst=True)
def pytest_runtest_makereport(item: pytest.Item) -> Iterator[None]:
    """Saves the labs of a test that failed, before any fixture repairs them; lets fixtures see how the test went."""
    outcome = yield
    report = outcome.get_result()
    note_time(item, report)
    if report.when == "teardown" and (found := sanitizers.take(REPORTS)):
        report.outcome, report.longrepr = "failed", f"{report.longreprtext}\n{found}"
    if not report.failed:
        return
    item.stash[FAILED] = True
    note_failure(item, report)
    if "story" in getattr(item, "fixturenames", ()):    # an hour may pass until the report at the end
        print(f"\n{item.nodeid}\n{report.longreprtext}", file=sys.__stderr__, flush=True)
    for lab in own_labs():
        saved = labstate.save(lab, f"{item.nodeid}\n\n{report.longreprtext}\n")
        report.sections.append(("saved lab", labstate.notice(saved)))


FAILED = pytest.StashKey[bool]()
SECONDS = pytest.StashKey[float]()


def show_logs(lab: Lab) -> None:
    """The ends of all logs."""
    for place in sorted(lab.folder.glob("*/")):
        for path in sorted([*place.glob("*.log"), *place.glob("*.out"), *place.glob("log/corosync/*")]):
            print(f"==> {path}")
            print("\n".join(path.read_text(errors="replace").splitlines()[-LOG_LINES:]))


@pytest.fixture
def make_lab(request: pytest.FixtureRequest) -> Iterator[Callable[..., Lab]]:
    """Makes labs with names of their own: make_lab(nodes, agents=False, ...)."""
    labs: list[Lab] = []

    def make(nodes: int, **wishes: object) -> Lab:
        lab = Lab(f"test-{os.getpid()}-{next(numbers)}")
        labs.append(lab)
        lab.up(nodes, **wishes)
        return lab

    yield make
    failed = request.node.stash.get(FAILED, False)
    for lab in labs:
        if failed:
            show_logs(lab)
        lab.down()


@pytest.fixture
def lab(make_lab: Callable[..., Lab]) -> Lab:
    """Three nodes with agents."""
    return make_lab(3)


@pytest.fixture
def bare_lab(make_lab: Callable[..., Lab]) -> Lab:
    """Three nodes with corosync only."""
    return make_lab(3, agents=False)


@pytest.fixture(scope="module")
def formed(request: pytest.FixtureRequest) -> Iterator[Cluster]:
    """Three nodes that are one cluster, with power switches and a pool; shared by the tests of a file, which may set LAB_WISHES."""
    lab = Lab(f"test-{os.getpid()}-{next(numbers)}")
    try:
        lab.up(3, **getattr(request.module, "LAB_WISHES", {}))
        cluster = Cluster(lab)
        cluster.form()
        yield cluster
    except Exception:
        show_logs(lab)
        lab.down(keep_logs=True)
        raise
    finally:
        lab.down()


@pytest.fixture
def cluster(request: pytest.FixtureRequest, formed: Cluster) -> Iterator[Cluster]:
    """The shared cluster, all of it well, and watched: whatever a test does, no guest may run twice."""
    try:
        formed.repair()
    except LabError:
        show_logs(formed.lab)
        print(labstate.notice(labstate.save(formed.lab)))
        formed.rebuild()        # for the next test; this one fails, since what it found could not be put right
        raise
    checker = Checker(formed.lab).start()
    try:
        yield formed
        twice = checker.stop()["double_runs"]
        assert not twice, labstate.notice(labstate.save(formed.lab))
    finally:
        checker.abandon()
        formed.stop_clients()
        if request.node.stash.get(FAILED, False):
            show_logs(formed.lab)


@pytest.fixture(scope="session")
def build() -> Path:
    """Where programs were built, and where files may be made."""
    return Path(os.environ["BUILD"])


@pytest.fixture
def figure(build: Path) -> Callable[[str, float, str, int], None]:
    """Writes down what a test has measured: figure(name, value, unit, runs)."""
    def write(name: str, value: float, unit: str, runs: int) -> None:
        figures.write(build, "storage", {name: {"value": round(value, 1), "unit": unit, "runs": runs}})
    return write


@pytest.fixture(scope="module")
def machines(request: pytest.FixtureRequest, build: Path) -> Iterator[list[Machine]]:
    """Two node machines with a LUN and the programs for them; shared by the tests of a file, whose MACHINES says what they need beyond that."""
    vmlab = VmLab(build, programs=tuple(map(Path, os.environ.get("VM_PROGRAMS", "").split())), **getattr(request.module, "MACHINES", {}))
    made = json.loads((vmlab.image / "made.json").read_text())["seconds"]
    started = time.monotonic()
    came = 0.0
    try:
        both = vmlab.up(2)
        came = time.monotonic() - started
        yield both
    finally:
        started = time.monotonic()
        vmlab.down()
        figures.write(build, "storage", {
            "vmlab.image_s": {"value": made, "unit": "s", "runs": 1},
            "vmlab.cycle_s": {"value": round(came + time.monotonic() - started, 1), "unit": "s", "runs": 1}})


@pytest.fixture(autouse=True)
def machine_logs(request: pytest.FixtureRequest) -> Iterator[None]:
    """What the agents of node machines said, when a test fails."""
    yield
    if "machines" not in request.fixturenames or not request.node.stash.get(FAILED, False):
        return
    for machine in request.getfixturevalue("machines"):
        if machine.is_on():
            print(f"==> {machine.name}\n{machine.run(f'tail -n {LOG_LINES} /run/agent.log /run/domus/guests/*.log /var/log/xen/console/* /var/log/xen/qemu*; dmsetup table; dmesg | tail -n 5', 30).out}")
