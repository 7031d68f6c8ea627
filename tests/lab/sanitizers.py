# SPDX-License-Identifier: Apache-2.0
"""Collects the reports of ASan and UBSan: no test reads the standard error of a daemon or its helpers."""

from __future__ import annotations

import os
import re
from pathlib import Path

VARIABLES = ("ASAN_OPTIONS", "UBSAN_OPTIONS")
# Other lines are no findings: the leak check complains when a test kills a process during it.
FINDING = re.compile(r"ERROR: \w+Sanitizer|runtime error")


def redirect(directory: Path) -> None:
    """Programs that are started from now on report into @directory, if `make SAN=1` runs the tests."""
    for variable in filter(os.environ.get, VARIABLES):
        directory.mkdir(parents=True, exist_ok=True)
        directory.chmod(0o1777)     # some tests run domus as another user
        os.environ[variable] += f":log_path={directory}/report"


def take(directory: Path) -> str:
    """The reports since the last call; "" if there are none. Their files are kept as seen.PID."""
    found = [path.rename(path.with_stem("seen")) for path in sorted(directory.glob("report.*"))]
    texts = {path: path.read_text(errors="replace") for path in found}
    return "".join(f"{path}:\n{text}\n" for path, text in texts.items() if FINDING.search(text))
