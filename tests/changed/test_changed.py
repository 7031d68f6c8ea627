# SPDX-License-Identifier: Apache-2.0
"""make check-changed chooses the tests that a change can break."""

import subprocess
from fnmatch import filter as matching

import changed

ROOMS = changed.rows_of("""
room base agentd/base
room storage storage
room backup storage/backup
unit buf base
unit storage base storage
unit catalog base backup
""")


def test_unit_tests_follow_the_innermost_room():
    assert changed.choose(["agentd/base/buf.h"], ROOMS).units == {"buf", "storage", "catalog"}
    assert changed.choose(["storage/lvm/lvm.c"], ROOMS).units == {"storage"}
    assert changed.choose(["storage/backup/catalog.c", "tests/unit/test_buf.c"], ROOMS).units == {"catalog", "buf"}
    assert changed.choose(["storage/storage.7.scd"], ROOMS) == (set(), {"manuals"})


def test_lab_tests_follow_their_imports(tmp_path):
    for name, text in {"conftest": "import core", "core": "", "low": "", "kit": "from low import x", "test_a": "import kit", "test_b": ""}.items():
        (tmp_path / f"{name}.py").write_text(text)
    chosen = [changed.choose([f"tests/lab/{name}.py"], ROOMS, tmp_path).labs for name in ("low", "test_b", "core", "test_deleted")]
    assert chosen == [{"a"}, {"b"}, {"main"}, set()]


def test_each_kind_of_test_gets_one_run():
    assert changed.arguments_for(changed.choose(["tests/plans/drain", "policy/model.h", "agentd/cli/site/site.c"], ROOMS)) == \
        [["unit", "T=plans"], ["check-lab", "FILES=tests/lab/test_site.py"], ["check-lab", "LAB=main"]]
    assert changed.arguments_for(changed.choose(["LICENSE"], ROOMS)) == []


def test_the_subjects_name_what_exists():
    files = subprocess.check_output(["find", "agentd", "docs", "hypervisor", "packaging", "policy", "resource-agents", "storage", "tests", "-type", "f"],
                                    cwd=changed.TOP, text=True).splitlines()
    for pattern, *tests in changed.rows_of(changed.SUBJECTS.read_text()):
        assert matching(files, pattern), pattern
        for test in set(tests) - {changed.MAIN}:
            assert (f"tests/unit/test_{test[5:]}.c" if test.startswith("unit:") else f"tests/lab/test_{test}.py") in files
