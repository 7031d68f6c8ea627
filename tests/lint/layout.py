# SPDX-License-Identifier: Apache-2.0
"""New C files are laid out as .clang-format says. The files that old_layout.txt names are older than this check."""

from __future__ import annotations

import re
import shutil
import subprocess
import sys
from pathlib import Path

OLD = Path("tests/lint/old_layout.txt")
FOLDERS = ("agentd", "hypervisor", "policy", "storage", "tests")
TOOL = "clang-format-22"    # other versions lay out some lines differently


def would_change(paths: set[str]) -> set[str]:
    """The files that the tool would change."""
    said = subprocess.run([TOOL, "--dry-run", *sorted(paths)], capture_output=True, text=True, check=True).stderr
    return set(re.findall(r"^(\S+?):\d+:\d+: warning: code should be clang-formatted", said, re.MULTILINE))


def main() -> int:
    """Prints one line for each complaint; the exit status says whether there was none."""
    if not shutil.which(TOOL):
        print(f"layout: not looked at: this needs {TOOL}")
        return 0
    there = {str(path) for folder in FOLDERS for path in Path(folder).rglob("*.[ch]")}
    old = {line for line in OLD.read_text(encoding="utf-8").splitlines() if not line.startswith("#")}
    found = [f"{path}: not as .clang-format says: {TOOL} -i {path}" for path in sorted(would_change(there - old))]
    found += [f"{OLD}: {path} is gone: take it out" for path in sorted(old - there)]
    print("\n".join([*found, f"layout: {len(there - old)} files, {len(found)} complaints"]))
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
