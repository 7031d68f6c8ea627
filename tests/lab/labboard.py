# SPDX-License-Identifier: Apache-2.0
"""What domus-guardd needs of a host: a board with a watchdog, and a cgroup. lab_board.c shows it the board's folder."""

from __future__ import annotations

import errno
import hashlib
import os
import shutil
from pathlib import Path

from labproc import LabError, wait_for

DEVICE = "watchdog0"
FILES = {"cpuinfo": "flags : fpu sse2", "identity": "lab_wdt", "nowayout": "0", "min_timeout": "1", "max_timeout": "600",
         "state": "freeze mem disk"}


def make_board(board: Path) -> None:
    """A board that has just been switched on."""
    shutil.rmtree(board, ignore_errors=True)
    board.mkdir()
    os.mkfifo(board / DEVICE)
    for name, text in FILES.items():
        (board / name).write_text(text + "\n")


def guardd_command(build: Path, board: Path, run_dir: Path, cgroup: Path) -> list[str]:
    """How domus-guardd is started on such a board."""
    return ["env", f"LD_PRELOAD={build}/bin/lab_board.so", f"LAB_BOARD={board}", "ASAN_OPTIONS=verify_asan_link_order=0",
            f"{build}/bin/domus-guardd", "--run-dir", str(run_dir), "--cgroup", str(cgroup), "--watchdog", str(board / DEVICE)]


def cgroup_of(folder: Path) -> Path:
    """The host's cgroup that belongs to a node's folder."""
    for line in Path("/proc/mounts").read_text().splitlines():
        _, place, kind, *_ = line.split()
        if kind == "cgroup2":
            return Path(place) / f"domus-lab-{hashlib.sha256(bytes(folder)).hexdigest()[:12]}"
    raise LabError("a lab with a guard needs a mounted cgroup2: try lab up --no-guard")


def remove_cgroup(cgroup: Path) -> None:
    """Removes a tree of cgroups whose processes have been killed."""
    def remove() -> bool:
        try:
            for folder, _, _ in os.walk(cgroup, topdown=False):
                os.rmdir(folder)
        except OSError as error:
            if error.errno not in (errno.EBUSY, errno.ENOENT):
                raise
        return not cgroup.exists()
    wait_for(remove, 10, f"{cgroup} is still in use")
