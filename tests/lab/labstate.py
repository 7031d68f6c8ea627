# SPDX-License-Identifier: Apache-2.0
"""Saves what explains a failure in a lab, into a new directory of BUILD/failures.

    failure.txt             the test and its error, if known
    NODE/*.log, lib, run    the node's logs, its ledger, and the agent's files below /run
    NODE/state.txt          processes, sockets, packet filter; `domus status` and `domus events`
    NODE/qemu-PID.txt       a QEMU's command line, standard error, threads, and its monitor's answers
The lab goes on running. What cannot be read is noted in its place: saving must not hide the failure.
"""

from __future__ import annotations

import json
import re
import shlex
import shutil
import subprocess
import tempfile
import time
from pathlib import Path
from typing import TYPE_CHECKING, Callable

from labproc import LabError, arguments_of, split_pid
from labqmp import Qmp

if TYPE_CHECKING:
    from labcore import Lab, Node

ANSWER_S = 2
FILE_MAX = 64 << 20
LAB_FILES = ("config.json", "cuts", "*.log", "checker.json", "*/*.log", "*/*.out", "*/etc/corosync.conf",
             "*/log/**/*.log", "*/lib/domus/ledger.db*")
COMMANDS = ("ss -tanpi", "nft list ruleset", "domus status", "domus events --after 0")
SPARE_MONITORS = ("keep", "guard")      # each serves one client; the checker or guardd may have it
QUERIES = ("query-status", "query-migrate", "query-block", "query-jobs", "query-named-block-nodes")


def notice(directory: Path) -> str:
    """The line that tells where a lab was saved."""
    return f"logs and QEMU's state are in {directory}"


def attempt(title: str, read: Callable[[], str]) -> str:
    """A section of a file: what @read returns, or why it failed."""
    try:
        text = read()
    except (LabError, OSError, ValueError, subprocess.TimeoutExpired) as error:
        text = f"not available: {error!r}"
    return f"== {title}\n{text.rstrip()}\n\n"


def copy_files(source: Path, patterns: tuple[str, ...], target: Path) -> None:
    """Copies the regular files that match. One may vanish meanwhile."""
    for path in (path for pattern in patterns for path in source.glob(pattern)):
        try:
            if path.is_file() and path.stat().st_size <= FILE_MAX:
                copy = target / path.relative_to(source)
                copy.parent.mkdir(parents=True, exist_ok=True)
                shutil.copyfile(path, copy)
        except OSError:
            continue


def ask_monitor(pid: int, monitor: str) -> str:
    """A QEMU's answers on one of its monitors."""
    found = re.search(f"socket,id={monitor},path=([^,]+)", " ".join(arguments_of(pid)))
    if not found:
        raise LabError("it has no such monitor")
    qmp = Qmp(found[1], ANSWER_S, pid)
    try:
        answers = [attempt(query, lambda: json.dumps(qmp.do(query), indent=1)) for query in QUERIES]
        registers = attempt("registers", lambda: str(qmp.do("human-monitor-command", **{"command-line": "info registers"})))
        return "".join((*answers, registers))
    finally:
        qmp.close()


def threads(pid: int) -> str:
    """Where each thread waits. This works for a QEMU that answers no more."""
    def read(task: Path, name: str) -> str:
        return (task / name).read_text() if (task / name).exists() else ""
    return "\n".join(f"{read(task, 'stat').partition(') ')[0]}) {read(task, 'wchan')} {read(task, 'syscall')}{read(task, 'stack')}"
                     for task in sorted(Path(f"/proc/{pid}/task").iterdir()))


def qemu_state(pid: int) -> str:
    """All that can be found out about a QEMU."""
    stderr = Path(f"/proc/{pid}/fd/2")
    return "".join((
        attempt("command line", lambda: shlex.join(arguments_of(pid))),
        attempt("standard error", lambda: stderr.read_text(errors="replace").strip("\0") if stderr.is_file() else ""),
        attempt("threads", lambda: threads(pid)),
        *(attempt(f"monitor {monitor}", lambda: ask_monitor(pid, monitor)) for monitor in SPARE_MONITORS)))


def node_state(node: Node) -> str:
    """What a node does, and what its agent says."""
    def output(*command: str) -> str:
        done = node.exec(*command, check=False, timeout=ANSWER_S)
        return done.stdout + done.stderr
    processes = attempt("processes", lambda: output(
        "ps", "-o", "pid,ppid,stat,etimes,time,wchan:20,args", "-p", ",".join(str(split_pid(pid)[1]) for pid in node.processes())))
    return processes + "".join(attempt(command, lambda: output(*command.split())) for command in COMMANDS)


def save_node(node: Node, directory: Path) -> None:
    """Saves what only a node that is on has."""
    directory.mkdir(exist_ok=True)
    for pid in node.guests():
        (directory / f"qemu-{pid}.txt").write_text(qemu_state(pid))
    copy_files(Path(f"/proc/{node.life.pid}/root/run/domus"), ("guests/*", "update/*"), directory / "run")
    (directory / "state.txt").write_text(node_state(node))


def kernel_crashes() -> str:
    """Only the kernel says where a QEMU that left no message has crashed, and the labs' bridges soon overwrite that."""
    lines = subprocess.run(["dmesg"], capture_output=True, text=True, check=False).stdout.splitlines(keepends=True)
    return "".join(line for line in lines if any(word in line for word in ("segfault", "traps:", "Code:", "Killed process", "type=1326")))


def save(lab: Lab, failure: str = "") -> Path:
    """Saves a lab that is up, and returns the new directory. It waits seconds for each process that hangs."""
    parent = lab.build / "failures"
    parent.mkdir(exist_ok=True)
    directory = Path(tempfile.mkdtemp(prefix=f"{time.strftime('%Y%m%d-%H%M%S')}-{lab.name}-", dir=parent))
    notes = [failure, attempt("load", Path("/proc/loadavg").read_text), attempt("crashes", kernel_crashes)]
    for node in lab.nodes:
        try:
            save_node(node, directory / node.name)
        except (LabError, OSError) as error:
            notes.append(f"{error}\n")
    copy_files(lab.folder, LAB_FILES, directory)
    (directory / "failure.txt").write_text("".join(notes))
    return directory
