# SPDX-License-Identifier: Apache-2.0
"""Processes and namespaces of a lab's nodes, as /proc shows them.

A process in a node's own kernel (labkernel.py) has a pid that no process of this machine can have, and the functions here follow it there.
"""

from __future__ import annotations

import functools
import os
import select
import signal
import socket
import threading
import time
from pathlib import Path
from typing import Callable, NamedTuple

from labwire import Wire

PF_FORKNOEXEC = 0x40    # in the flags of /proc/PID/stat
PID_BITS = 22           # no kernel has a larger pid
SLOWNESS = 5            # of a user-mode Linux, or of a busy machine
ANYWHERE: dict[str, Callable] = {}
wires = threading.local()


class LabError(Exception):
    """What could not be done, in one sentence for a person."""


class Life(NamedTuple):
    """A node's life, as lab_node wrote it down when it began."""
    pid: int
    started: int
    inode: int
    cookie: int


def patient(seconds: float) -> float:
    """A deadline, which is longer where the nodes have kernels of their own."""
    return seconds * (SLOWNESS if os.environ.get("LAB_SHARE") else 1)


def wait_for(condition: Callable[[], object], deadline_s: float, what: str, every_s: float = 0.005):
    """Waits until the condition gives something true, and returns that; fails when the time is up.

    A test's deadline is only there to end a hang, so it allows for a busy machine."""
    deadline_s = deadline_s * SLOWNESS if "PYTEST_CURRENT_TEST" in os.environ else patient(deadline_s)
    end = time.monotonic() + deadline_s
    while True:
        result = condition()
        if result:
            return result
        if time.monotonic() > end:
            raise LabError(f"{what}: not within {deadline_s:g} s")
        time.sleep(every_s)


def inner_pid(holder: int, pid: int) -> int:
    """What this machine calls a process in the kernel of the place whose first process is @holder. With 0: one of this machine."""
    return holder << PID_BITS | pid


def split_pid(pid: int) -> tuple[int, int]:
    """The reverse of inner_pid."""
    return divmod(pid, 1 << PID_BITS)


def call_kernel(holder: int, name: str, *arguments: object):
    """Calls a function of labinit.py. Each thread keeps its connection, since a new one takes milliseconds."""
    known = vars(wires)
    try:
        wire = known.pop(holder, None) or Wire.to(holder, patient(30))
        code, result = wire.exchange(name, *arguments)
    except OSError as error:
        raise LabError(f"the kernel beside process {holder} does not answer: {error}") from error
    known[holder] = wire
    if code:
        raise OSError(code, result)
    return result


def anywhere(function: Callable) -> Callable:
    """For a function whose first argument is a pid: it runs in that process's kernel. If that has ended, it finds no such process."""
    @functools.wraps(function)
    def follow(pid: int, *arguments: object):
        holder, inside = split_pid(pid)
        try:
            return call_kernel(holder, function.__name__, inside, *map(plain, arguments)) if holder else function(pid, *arguments)
        except LabError:
            if not holder or Path(f"/proc/{holder}/cwd").exists():
                raise
        return function(1 << PID_BITS, *arguments)

    def plain(value: object) -> object:
        return int(value) if isinstance(value, signal.Signals) else value
    ANYWHERE[function.__name__] = function
    return follow


@anywhere
def read_proc(pid: int, name: str) -> str:
    """A file in /proc/PID. Raises OSError when there is no such process."""
    return Path(f"/proc/{pid}/{name}").read_bytes().decode(errors="replace")


@anywhere
def open_files(pid: int) -> list[str]:
    """What its descriptors refer to."""
    return [os.readlink(fd) for fd in Path(f"/proc/{pid}/fd").iterdir()]


def connect_to(pid: int, path: str, timeout_s: float | None = None) -> socket.socket:
    """A connection to a UNIX socket, by the path that a process knows. Raises OSError."""
    holder, inside = split_pid(pid)
    wire = Wire.to(holder, timeout_s) if holder else Wire(socket.socket(socket.AF_UNIX))
    try:
        if holder:
            wire.call("connect", f"/proc/{inside}/root{path}")
        else:
            wire.socket.settimeout(timeout_s)
            wire.socket.connect(f"/proc/{pid}/root{path}")
    except OSError:
        wire.socket.close()
        raise
    return wire.socket


def stat_fields(pid: int) -> list[str]:
    """/proc/PID/stat from field 3 on: the name before it may hold blanks. Empty when there is no such process."""
    try:
        return read_proc(pid, "stat").rpartition(")")[2].split()
    except OSError:
        return []


def is_zombie(pid: int) -> bool:
    """True for what has ended and only waits to be asked for its status."""
    fields = stat_fields(pid)
    return not fields or fields[0] == "Z"


def is_fork(pid: int) -> bool:
    """True for a child that has not started its own program yet, and so has its parent's name."""
    fields = stat_fields(pid)
    return bool(fields) and bool(int(fields[6]) & PF_FORKNOEXEC)


def catches(pid: int, number: signal.Signals) -> bool:
    """True if the process has a handler for that signal."""
    caught = read_proc(pid, "status").split("SigCgt:")[1].split()[0]
    return bool(int(caught, 16) >> (number - 1) & 1)


def is_stopped(pid: int) -> bool:
    """True for what has ended or is stopped. A frozen process sleeps on with its SIGSTOP, and takes it at the thaw."""
    try:
        status = dict(line.split(":\t", 1) for line in read_proc(pid, "status").splitlines() if ":\t" in line)
    except OSError:
        return True
    state, pending = status["State"][0], int(status["ShdPnd"], 16)
    return state in "TZ" or (state == "S" and bool(pending >> (signal.SIGSTOP - 1) & 1))


def is_traced(pid: int) -> bool:
    """True for a process under ptrace, and for one that has ended."""
    try:
        return "\nTracerPid:\t0\n" not in read_proc(pid, "status")
    except OSError:
        return True


def parent(pid: int) -> int:
    """The parent's pid, 0 when there is no such process."""
    fields = stat_fields(pid)
    return inner_pid(split_pid(pid)[0], int(fields[1])) if fields else 0


def name_of(pid: int) -> str:
    """The program's short name."""
    try:
        return read_proc(pid, "comm").strip()
    except OSError:
        return ""


def arguments_of(pid: int) -> list[str]:
    """The command line."""
    try:
        return read_proc(pid, "cmdline").split("\0")[:-1]
    except OSError:
        return []


def all_pids() -> list[int]:
    """Every process that can be seen."""
    return [int(entry) for entry in os.listdir("/proc") if entry.isdigit()]


def read_life(folder: Path) -> Life | None:
    """The last life that began in a node's folder, over or not."""
    try:
        return Life(*map(int, (folder / "life").read_text().split()))
    except (OSError, ValueError, TypeError):
        return None


def is_alive(life: Life | None) -> bool:
    """True while the life's first process runs, so that its namespaces exist and are its own."""
    if life is None:
        return False
    fields = stat_fields(life.pid)
    return bool(fields) and fields[0] != "Z" and int(fields[19]) == life.started


def processes_in(life: Life) -> list[int]:
    """The processes in a living node's network namespace."""
    target = f"net:[{life.inode}]"
    found = []
    for pid in all_pids():
        try:
            if os.readlink(f"/proc/{pid}/ns/net") == target:
                found.append(pid)
        except OSError:
            continue
    return found


@anywhere
def send_signal(pid: int, number: int) -> None:
    """Signals a process that may just have ended."""
    try:
        os.kill(pid, number)
    except ProcessLookupError:
        pass


@anywhere
def end_process(pid: int, number: int, deadline_s: float) -> None:
    """Signals a process and waits until all of its threads are gone."""
    try:
        fd = os.pidfd_open(pid)
    except ProcessLookupError:
        return
    try:
        signal.pidfd_send_signal(fd, number)
        if not select.select([fd], [], [], deadline_s)[0]:
            raise LabError(f"process {pid} ({name_of(pid)}) did not end within {deadline_s:g} s")
    except ProcessLookupError:
        pass
    finally:
        os.close(fd)


def ask_holder(folder: Path, log: Path, arguments: list[str]) -> int:
    """Has a node's first process start a program; returns its pid."""
    request = b"".join(os.fsencode(text) + b"\0" for text in (str(log), *arguments))
    log.touch()     # the program opens it only after the answer
    directory = os.open(folder, os.O_PATH | os.O_DIRECTORY)
    try:
        with socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET) as connection:
            connection.settimeout(5)
            # Through the descriptor, since an address of a socket may only be short.
            connection.connect(f"/proc/self/fd/{directory}/control")
            connection.send(request)
            pid = int(connection.recv(32) or b"0")
    except OSError as error:
        raise LabError(f"{folder.name}: cannot start {arguments[0]}: {error}") from error
    finally:
        os.close(directory)
    if pid <= 0:
        raise LabError(f"{folder.name}: cannot start {arguments[0]}")
    return pid
