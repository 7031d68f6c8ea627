# SPDX-License-Identifier: Apache-2.0
"""Released versions, taken from the project's own history."""

from __future__ import annotations

import shutil
import subprocess
from pathlib import Path

GIT = ("git", "-C", str(Path(__file__).parents[1]))
LAST_RELEASE = "6b836c10"
# The releases were built with Debian's compiler, and rely on how it initializes unions.
COMPILER = "/usr/bin/gcc"


def has(commit: str) -> bool:
    """False in a tarball or a shallow clone."""
    return subprocess.run([*GIT, "cat-file", "-e", f"{commit}^{{commit}}"], capture_output=True, check=False).returncode == 0


def unpack(commit: str, directory: Path, *paths: str) -> None:
    """Creates @directory with the files of @commit, or only with @paths. It is there whole or not at all."""
    partial = directory.with_name(f"{directory.name}.partial")
    shutil.rmtree(partial, ignore_errors=True)
    partial.mkdir(parents=True)
    archive = subprocess.run([*GIT, "archive", commit, *paths], capture_output=True, check=True).stdout
    subprocess.run(["tar", "x", "-C", partial], input=archive, check=True)
    partial.rename(directory)
