# SPDX-License-Identifier: Apache-2.0
"""A failure in a lab leaves its logs and QEMU's state, and says where."""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

FAILING_TESTS = """
import os, signal
from pathlib import Path
from conftest import cluster, formed


def test_with_a_hung_qemu(cluster):
    cluster.run("web1", on="n1")
    cluster.run("web2", on="n2")
    cluster.node("n3").crash()
    os.kill(cluster.node("n2").guests()[0], signal.SIGSTOP)
    assert False, "on purpose"


def test_with_a_report_of_a_sanitizer():
    Path(os.environ["ASAN_OPTIONS"].rpartition("log_path=")[2] + ".1").write_text(
        "==1==ERROR: AddressSanitizer: stack-use-after-return")
"""


def test_failures_are_saved(tmp_path):
    (tmp_path / "test_failing.py").write_text(FAILING_TESTS)
    environment = {**os.environ, "PYTHONPATH": str(Path(__file__).parent), "LAB": "", "PYTEST_ADDOPTS": "", "FAILED_TESTS": "",
                   "ASAN_OPTIONS": os.environ.get("ASAN_OPTIONS", "verbosity=0")}
    done = subprocess.run([sys.executable, "-m", "pytest", "-q", "-p", "no:cacheprovider", "-p", "conftest", str(tmp_path)],
                          env=environment, capture_output=True, text=True, check=False)
    assert "1 failed, 1 passed, 1 error" in done.stdout and "stack-use-after-return" in done.stdout, done.stdout
    saved = Path(re.search(r"logs and QEMU's state are in (\S+)", done.stdout)[1])
    assert "on purpose" in (saved / "failure.txt").read_text()
    assert all("domus-agentd is up" in (saved / name / "agentd.log").read_text() for name in ("n1", "n2", "n3"))
    assert (saved / "n3/lib/domus/ledger.db").exists()
    assert "web1" in (saved / "n1/state.txt").read_text()
    [running], [hung] = ([path.read_text() for path in saved.glob(f"{name}/qemu-*.txt")] for name in ("n1", "n2"))
    assert '"status": "running"' in running and "RIP=" in running
    assert "do_signal_stop" in hung and '"status"' not in hung
    shutil.rmtree(saved)
    Path(re.search(r"(\S+/seen\.1):", done.stdout)[1]).unlink()
