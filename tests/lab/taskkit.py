# SPDX-License-Identifier: Apache-2.0
"""Starts, holds and interrupts tasks."""

from __future__ import annotations

import ctypes
import fcntl
import os
import shutil
import signal
import socket
import subprocess
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import Iterator

from clusterkit import Cluster, cmdline
from labkit import Node, wait_for
from labproc import read_proc, send_signal, split_pid

WAYS = ("ctrl-c", "cancel", "command", "task", "agent", "node")
SYS_PIDFD_GETFD = 438
FRAME_FD_END = 256      # a worker keeps its follower's socket at or above this number


@contextmanager
def held(file: Path) -> Iterator[None]:
    """Whoever opens @file waits meanwhile, for at most the kernel's lease-break-time."""
    signal.signal(signal.SIGIO, signal.SIG_IGN)
    with open(file, "r+b") as lease:
        fcntl.fcntl(lease, fcntl.F_SETLEASE, fcntl.F_WRLCK)
        yield


@contextmanager
def renames_held(cluster: Cluster) -> Iterator[None]:
    """No file is renamed to NAME-replaced meanwhile. A directory pool does that with ln."""
    shared = cluster.lab.folder / "srv"
    shutil.copy("/usr/bin/ln", shared / "ln")
    (shared / "held-ln").write_text('#!/bin/sh\ncase $* in *-replaced*) flock -s /srv/renames true ;; esac\nexec /srv/ln "$@"\n')
    (shared / "held-ln").chmod(0o755)
    with open(shared / "renames", "w") as lock, ExitStack() as mounts:
        fcntl.flock(lock, fcntl.LOCK_EX)
        for node in cluster.lab.nodes:
            node.exec("mount", "--bind", "/srv/held-ln", "/usr/bin/ln")
            mounts.callback(node.exec, "umount", "--lazy", "/usr/bin/ln")
        yield


def begin(node: Node, *words: str, **streams: object) -> subprocess.Popen:
    """The process is `domus` itself."""
    streams = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE, **streams}
    return subprocess.Popen(node.command("env", "--default-signal", "domus", *words), env=node.environment(), text=True, **streams)


def workers(node: Node) -> list[int]:
    """The processes of its tasks, without their children."""
    agent = node.daemon_pid("agent")
    children = read_proc(agent, f"task/{split_pid(agent)[1]}/children").split()
    return [pid for pid in (node.pid_of(int(child)) for child in children) if "--task" in cmdline(pid)]


def disconnect(worker: int) -> None:
    """Shuts a worker's sockets to its agent down. A dying agent does so just before the worker is killed."""
    process = os.pidfd_open(worker)
    copies = [ctypes.CDLL(None).syscall(SYS_PIDFD_GETFD, process, number, 0) for number in range(3, FRAME_FD_END)]
    os.close(process)
    for copy in (copy for copy in copies if copy >= 0):
        with suppress(OSError), socket.fromfd(copy, socket.AF_UNIX, socket.SOCK_STREAM) as connection:      # or it is a file
            connection.shutdown(socket.SHUT_RDWR)
        os.close(copy)


def open_tasks(cluster: Cluster) -> list[dict]:
    """Those that run or are being cleaned up."""
    return [task for task in cluster.ask("task", "list", "--current") if task["state"] == "running" or task["cleaning"]]


def await_none(cluster: Cluster) -> None:
    """Until no task is open."""
    wait_for(lambda: not open_tasks(cluster), 90, "a task stays open", 0.05)


def belongings(cluster: Cluster) -> dict[str, object]:
    """All that a task could leave behind."""
    pool = cluster.disk("any").parent
    return {"guests": [guest["name"] for guest in cluster.ask("guest", "list", "--current")],
            "volumes": [(volume["name"], volume["state"]) for volume in cluster.ask("volume", "list")],
            "templates": [template["name"] for template in cluster.ask("template", "list")],
            "files": sorted(path.name for path in pool.iterdir() if not path.name.startswith(".domus") or "stage" in path.name)}


def strike(cluster: Cluster, node: Node, command: subprocess.Popen, way: str) -> None:
    """Interrupts the task of @command in one of the WAYS. It may have ended already."""
    if way in ("ctrl-c", "command"):
        command.send_signal(signal.SIGINT if way == "ctrl-c" else signal.SIGKILL)
    elif way == "cancel":
        for task in open_tasks(cluster):
            cluster.others(node.name)[0].exec("domus", "task", "cancel", str(task["id"]), "--no-wait", check=False)
    elif way == "task":
        for pid in workers(node):
            send_signal(pid, signal.SIGKILL)
    elif way == "agent":
        node.agent("kill")
        node.agent("start")
    else:
        node.crash()
