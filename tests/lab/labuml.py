# SPDX-License-Identifier: Apache-2.0
"""Which user-mode Linux a lab's kernels are: the installed one, or with LAB_KERNEL=SUITE that of another suite of Debian.

From Linux 6.16 on it catches system calls by seccomp, and starts programs three times as fast.
"""

from __future__ import annotations

import os
import subprocess
import tempfile
from pathlib import Path
from typing import NamedTuple

from debmirror import Apt
from debroot import cached, run
from labproc import LabError

DEPS = Path(__file__).resolve().parents[2] / "packaging/deps.sh"
PROGRAM, MODULES, LIBRARIES = "usr/bin/linux.uml", "usr/lib/uml/modules", "usr/lib/x86_64-linux-gnu"


class Uml(NamedTuple):
    command: list[str]      # before the arguments that all versions take
    modules: Path


def install() -> None:
    """Gets what labs with kernels need."""
    if subprocess.run([DEPS, "install", "shares"], check=False).returncode:
        raise LabError("a lab with a NAS needs packages: packaging/deps.sh install shares")


def on_one_cpu(number: int) -> list[str]:
    """The words before that kernel's command. Each system call switches between two processes, which is several times faster on one CPU.

    The first kernel takes most commands, so it shares its CPU with no other.
    """
    first, *others = sorted(os.sched_getaffinity(0))
    return ["taskset", "-c", str(others[number % len(others)] if others and number > 1 else first)]


def unpack(suite: str, root: Path) -> None:
    with tempfile.TemporaryDirectory() as folder:
        run("apt-get", *Apt(Path(folder), "main", suite).options, "download", "user-mode-linux", "libc6", cwd=Path(folder))
        for package in Path(folder).glob("*.deb"):
            run("dpkg-deb", "-x", package, root)


def bind(root: Path, out: Path) -> None:
    """The program needs its suite's C library, and fails if the loader is run by hand."""
    run("patchelf", "--set-interpreter", root / LIBRARIES / "ld-linux-x86-64.so.2", "--set-rpath", root / LIBRARIES,
        "--output", out / "linux.uml", root / PROGRAM)


def get(build: Path, suite: str) -> Uml:
    """The kernel of that suite, which is fetched once; without a suite, the installed one."""
    if not suite:
        return Uml([f"/{PROGRAM}"], Path("/", MODULES))
    root = cached(build / "cache/uml", suite, lambda root: unpack(suite, root))
    program = cached(build / "cache/uml", root, lambda out: bind(root, out)) / "linux.uml"
    return Uml([str(program), "seccomp=auto"], root / MODULES)
