# SPDX-License-Identifier: Apache-2.0
"""Runs an example in a lab, troubles it while clients work, and counts what is left: case.py web|office.

FULL=1 boots the guests with systemd, and plays the story under Pacemaker too. KEEP=1 leaves Domus's lab up.
The figures go to BUILD/figures/cases.json; those of small guests have .small. in their names.
"""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import time
from pathlib import Path

sys.path[:0] = [str(Path(__file__).parents[1] / folder) for folder in ("lab", "bench", ".")]

import figures  # noqa: E402
import report  # noqa: E402
from demo import interrupted, on_signals  # noqa: E402
from demo_measure import Figures  # noqa: E402
from demo_text import heading, say, shown, styled  # noqa: E402
from example import EXAMPLES, Example  # noqa: E402
from labcore import build_folder, require_root  # noqa: E402
from labkit import LabError  # noqa: E402
from manager import Manager  # noqa: E402
from playground import how_to_play  # noqa: E402
from stage import Stage  # noqa: E402
from stories import STORIES  # noqa: E402
from under_domus import UnderDomus  # noqa: E402
from under_pacemaker import UnderPacemaker  # noqa: E402


def is_set(name: str) -> bool:
    """A switch of make."""
    return os.environ.get(name, "") not in ("", "0")


def make_image(example: Example, option: str) -> None:
    """As the examples' page tells a site to."""
    heading(f"The guests' image, from Debian's packages, in a copy of docs/examples/{example.name}")
    example.copy()
    shown("", f"make-image {option} {example.name}")
    with subprocess.Popen([EXAMPLES / "make-image", option, example.folder], stdout=subprocess.PIPE, text=True) as recipe:
        for line in recipe.stdout:
            say(line.rstrip())
    if recipe.returncode:
        raise LabError(f"there is no image: see {example.folder}/images/log")


def play(manager: Manager, found: Figures, prefix: str, keep: bool = False) -> bool:
    """One lab from its start to its end; true if nothing was lost. After a failure its logs stay."""
    stage, good = Stage(manager), False
    try:
        heading(f"Three hosts under {manager.name}")
        manager.bring_up()
        STORIES[manager.example.name](stage)
        counted = stage.count()
        report.show_waits(stage)
        report.add_figures(found, prefix, stage.phases, counted)
        good = report.show_count(stage, counted)
        return good
    finally:
        stage.abandon()
        if not keep:
            manager.lab.down(keep_logs=not good)
        if not good:
            print(f"case: logs and receipts are in {manager.lab.folder}", file=sys.stderr)


def run(example: Example, full: bool, keep: bool) -> bool:
    """The whole case; true if nothing was lost."""
    require_root()
    image_option = "--emulated" if full else "--small"
    make_image(example, image_option)
    found, domus = Figures(), UnderDomus(example)
    prefixes = {domus.name: f"case.{example.name}.{'' if full else 'small.'}"}
    try:
        good = play(domus, found, prefixes[domus.name], keep)
        if full and not keep:
            peer = UnderPacemaker(example, domus.domains)
            prefixes[peer.name] = f"case.{example.name}.pacemaker_"
            good &= play(peer, found, prefixes[peer.name])
        report.show_figures(found, prefixes)
    finally:
        figures.write(domus.lab.build, "cases", found.summary())
        if keep and domus.lab.switch.is_on:
            how_to_play(domus, image_option)
    return good


def main(name: str) -> int:
    """Returns the exit status."""
    on_signals(interrupted)
    began = time.monotonic()
    try:
        good = run(Example(build_folder(), name), is_set("FULL"), is_set("KEEP"))
    except (LabError, OSError, subprocess.SubprocessError) as error:
        print(styled(f"case: {error}", "red"), file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        print("case: interrupted", file=sys.stderr)
        return 128 + signal.SIGINT
    say()
    say(f"{time.monotonic() - began:.0f} s; all figures: {build_folder() / 'figures/cases.json'}")
    return 0 if good else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]))
