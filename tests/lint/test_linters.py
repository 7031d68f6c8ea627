# SPDX-License-Identifier: Apache-2.0
"""Each linter finds a fault in a new file, and leaves an old file alone."""

import shutil
from pathlib import Path

import pytest

import linters

SOURCE = Path(__file__).parents[2]
FAULTS = [
    ("agentd/a.c", "int f(void)\n{\n\tint *p = 0;\n\n\treturn *p;\n}\n", "clang-analyzer-core.NullDereference"),
    ("tests/b.c", "int f(int a)\n{\n\tif (a);\n\t\ta++;\n\treturn a;\n}\n", "bugprone-suspicious-semicolon"),
    ("tests/c.py", "import os\n", "F401"),
    ("packaging/d.py", "def f(a):\n    return a\n", "no-untyped-def"),
]


@pytest.mark.parametrize("name, text, finding", FAULTS)
def test_a_fault_is_found(tmp_path, monkeypatch, capsys, name, text, finding):
    if name.endswith(".c") and not shutil.which(linters.TIDY):
        pytest.skip(f"needs {linters.TIDY}")
    shutil.copy(SOURCE / ".clang-tidy", tmp_path)
    monkeypatch.chdir(tmp_path)
    for path in (*linters.LISTS, Path(name)):
        path.parent.mkdir(parents=True, exist_ok=True)
        path.touch()
    Path(name).write_text(text)
    assert linters.main([]) == 1 and finding in capsys.readouterr().out
    linters.LISTS[1].write_text(name)
    assert linters.main([]) == 0
