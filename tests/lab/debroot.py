# SPDX-License-Identifier: Apache-2.0
"""Roots of Debian apart from the host's, and Domus's packages built in them."""

from __future__ import annotations

import hashlib
import re
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import Callable, Iterable

from labproc import LabError
from vmlab_image import DPKG_OPTIONS

TOP = Path(__file__).resolve().parents[2]
SUITES = {"debian12": "bookworm", "debian13": "trixie"}
LINTIAN = "lintian --allow-root --fail-on error,warning --no-override"
NO_DAEMONS = "usr/sbin/policy-rc.d"
# The same machine code, a third sooner.
WITHOUT_SYMBOLS = "DEB_BUILD_OPTIONS='noautodbgsym terse' DEB_CFLAGS_APPEND=-g0"


def run(*command: object, cwd: Path = TOP) -> str:
    """It has to succeed; returns all that it has printed."""
    done = subprocess.run(list(map(str, command)), cwd=cwd, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, timeout=3600)
    if done.returncode:
        raise LabError(f"{command[0]} ... {command[-1]}: status {done.returncode}\n{done.stdout[-6000:]}")
    return done.stdout


def named(field: str, control: str) -> list[str]:
    """The packages of Debian in the fields of that name; of alternatives the first."""
    lists = ",".join(re.findall(rf"^{field}:(.*(?:\n .*)*)", control, re.M))
    names = {item.split()[0] for item in lists.split(",") if item.strip()}
    return sorted(name for name in names if not name.startswith(("$", "domus")))


def control() -> str:
    return (TOP / "packaging/debian/control").read_text()


def bootstrap(root: Path, suite: str, packages: Iterable[str]) -> None:
    """Only what is essential, apt with its lists, and these packages. No daemon starts in it."""
    run("unshare", "--mount", "mmdebstrap", "--mode=root", "--variant=apt", f"--include={','.join(packages)}", "--skip=cleanup/apt/lists",
        '--aptopt=APT::Install-Recommends "false"', *(f"--dpkgopt={option}" for option in DPKG_OPTIONS if "/man/" not in option), suite, root)
    (root / NO_DAEMONS).write_text("#!/bin/sh\nexit 101\n")
    (root / NO_DAEMONS).chmod(0o755)


def inside(root: Path, script: str, mnt: Path, online: bool = False, options: Iterable[object] = ()) -> str:
    """Runs a script there, in the folder @mnt of the host. All of its processes end with it."""
    network = ["--ro-bind", "/etc/hosts", "/etc/hosts"] if online else ["--unshare-net"]
    return run("bwrap", "--bind", root, "/", "--dev", "/dev", "--proc", "/proc", "--tmpfs", "/run", "--bind", mnt, "/mnt", "--chdir", "/mnt",
               "--unshare-pid", "--unshare-ipc", "--unshare-uts", *network, *options, "--die-with-parent", "--cap-add", "ALL",
               "/usr/bin/env", "-u", "TMPDIR", "PATH=/usr/lib/ccache:/usr/sbin:/usr/bin", "HOME=/root", "LC_ALL=C.UTF-8",
               "DEBIAN_FRONTEND=noninteractive", "sh", "-ec", script)


def compile_inside(root: Path, script: str, mnt: Path) -> str:
    """As inside(), with the host's GCC as CC, since Debian's is too old. Headers and libraries are the root's."""
    driver = Path(shutil.which(re.search(r"^COLLECT_GCC=(.*)", run("cc", "-v"), re.M)[1])).resolve()
    prefix = driver.parents[1]
    if prefix == Path("/usr"):
        raise LabError(f"{driver} cannot be lent to another root; put a GCC with a prefix of its own first in PATH")
    # In its direct mode ccache misses a change of a file that #embed reads.
    return inside(root, script, mnt, options=("--ro-bind", prefix, prefix, "--setenv", "CC", f"ccache {driver} --sysroot=/",
                                              "--setenv", "CCACHE_NODIRECT", "1"))


def cached(folder: Path, recipe: object, make: Callable[[Path], None]) -> Path:
    """A folder that @make fills once for each recipe. A killed run leaves nothing that counts."""
    place = folder / hashlib.sha256(repr(recipe).encode()).hexdigest()[:16]
    if not place.exists():
        folder.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(prefix="new-", dir=folder) as work:
            draft = Path(work, "draft")
            draft.mkdir()
            make(draft)
            draft.rename(place)
    return place


def builder(build: Path, suite: str) -> Path:
    """A root with the declared Build-Depends, so that a missing one fails the build."""
    packages = [*named("Build-Depends", control().replace("debhelper-compat", "debhelper")), "build-essential", "apt-utils", "ccache", "lintian"]
    return cached(build / "cache/builder", (suite, packages), lambda root: bootstrap(root, suite, packages))


def tarball(build: Path, commit: str | None) -> Path:
    """Of this tree, or of a fresh clone at that commit."""
    with tempfile.TemporaryDirectory(dir=build) as clone:
        if commit:
            run("git", "clone", "-q", "--shared", "--no-checkout", TOP, clone)
            run("git", "-C", clone, "checkout", "-q", run("git", "rev-parse", commit).strip())
        return Path(run("packaging/build.sh", "dist", build, cwd=Path(clone) if commit else TOP).splitlines()[-1])


def repository(build: Path, suite: str, commit: str | None = None) -> Path:
    """The packages for that release of Debian, made of the tarball where there is no git."""
    source = tarball(build, commit)

    def make(out: Path) -> None:
        run("tar", "-xf", source, "-C", out, "--one-top-level=tree", "--strip-components=1")
        compile_inside(builder(build, suite), f"cd tree; {WITHOUT_SYMBOLS} CCACHE_NOHASHDIR=1 packaging/build.sh deb build; mv build/deb/* ..", out)
        shutil.rmtree(out / "tree")

    return cached(build / "cache/packages", (suite, source.read_bytes()), make)


def version(packages: Path) -> str:
    """What the programs of that repository have to tell."""
    return re.search(r"^Version: (.*)-", (packages / "Packages").read_text(), re.M)[1]
