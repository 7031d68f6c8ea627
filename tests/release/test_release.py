# SPDX-License-Identifier: Apache-2.0
"""The tools of make check-release give no better verdict than the tests do."""

import os

import old_tests
import parts

REPORT = """<testsuites><testsuite>
<testcase classname="tests.lab.test_a" name="test_good"/>
<testcase classname="tests.lab.test_a" name="test_bad"><failure message="no pool"/></testcase>
<testcase classname="tests.lab.test_a" name="test_left"><skipped/></testcase>
</testsuite></testsuites>"""


def test_a_run_continues_where_it_stopped(tmp_path, capsys):
    def run(sources):
        (tmp_path / "ran").write_text("")
        jobs = {name: parts.Job(command, sources) for name, command in commands.items()}
        return parts.run(jobs, list(jobs), tmp_path), (tmp_path / "ran").read_text().split()

    commands = {name: ["sh", "-c", f"cd {tmp_path}; echo {name} >>ran; test ! -e {name}.breaks"] for name in "abc"}
    (tmp_path / "b.breaks").touch()
    assert run("one") == (1, ["a", "b", "c"])
    assert [line.split()[:2] for line in capsys.readouterr().out.splitlines()[-3:]] == \
        [["a", "passed"], ["b", "FAILED"], ["c", "passed"]]
    (tmp_path / "b.breaks").unlink()
    assert run("one") == (0, ["b"])
    assert run("two") == (0, ["a", "b", "c"])


def test_a_result_outlasts_changes_that_its_part_does_not_read():
    def due_after(changed):
        return {name for name, part in parts.PARTS.items()
                if parts.name_sources({changed: b"old"}, part) != parts.name_sources({changed: b"new"}, part)}

    assert due_after("storage/dir.sh") == due_after("Makefile") == due_after("tests/unit/kit/certs.sh") == set(parts.PARTS)
    for changed, due, kept in (("docs/howto.md", "nas-nfs4.2", "torture"), ("tests/lab/labkit.py", "torture", "mutants"),
                               ("tests/sim/cover", "mutants", "xen"), ("docs/examples/web/README.md", "case-web", "model")):
        assert due_after(changed) & {due, kept} == {due}


def test_a_waiting_part_runs_beside_a_computing_one(tmp_path):
    """Neither end of a pipe opens without the other."""
    os.mkfifo(tmp_path / "pipe")
    jobs = {lane: parts.Job(["timeout", "60", "sh", "-c", f": {end}{tmp_path}/pipe"], "one", lane) for lane, end in (("waiting", "<"), ("computing", ">"))}
    assert parts.run(jobs, list(jobs), tmp_path) == 0


def test_only_the_listed_failure_is_accepted():
    def judge(differences):
        return old_tests.judge("r", old_tests.read_outcomes(REPORT), differences)

    accepted = {"r test_a.py::test_bad": {"error": "pool"}}
    assert judge(accepted) == []
    assert judge({}) == judge({"r test_a.py::test_bad": {"error": "guest"}}) == ["test_a.py::test_bad fails: no pool"]
    assert "test_good passes" in judge({**accepted, "r test_a.py::test_good": {"error": "pool"}})[0]
    assert old_tests.judge("r", {}, {}) == ["no test was run"]


def test_each_difference_has_a_reason_and_an_upgrade_step():
    changelog = old_tests.CHANGELOG.read_text()
    for name, difference in old_tests.read_differences().items():
        assert difference["error"] and difference["reason"] and f"**{difference['step']}.**" in changelog, name
