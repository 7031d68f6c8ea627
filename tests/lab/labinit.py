# SPDX-License-Identifier: Apache-2.0
"""Runs inside a place's own kernel, and answers labwire.py: labinit.py ADDRESS PORT."""

from __future__ import annotations

import contextlib
import errno
import os
import selectors
import socket
import subprocess
import sys
import threading
import time

import labproc
from labwire import PIECE, Wire

PF_KTHREAD = 0x200000       # in the flags of /proc/PID/stat
STAT = ("st_mode", "st_ino", "st_nlink", "st_uid", "st_gid", "st_size", "st_blocks")
STATVFS = ("f_bsize", "f_frsize", "f_blocks", "f_bfree", "f_bavail", "f_files", "f_ffree", "f_namemax")


def beside(work, *arguments: object) -> threading.Thread:
    thread = threading.Thread(target=work, args=arguments, daemon=True)
    thread.start()
    return thread


def inner_environment(given: dict[str, str]) -> dict[str, str]:
    """A short PATH: each directory that lacks a program costs a system call, and those are slow here."""
    return {**given, "PATH": f"{given['BUILD']}/bin:/usr/sbin:/usr/bin"}


def obey(wire: Wire, child: subprocess.Popen) -> None:
    """Passes input and signals to a command, and kills it when its caller has gone."""
    with contextlib.suppress(OSError):
        while True:
            kind, value = wire.receive()
            with contextlib.suppress(BrokenPipeError):
                if kind == "signal":
                    child.send_signal(value)
                elif value:
                    os.write(child.stdin.fileno(), value)
                else:
                    child.stdin.close()
    child.kill()


def run(wire: Wire, command: list[str], environment: dict[str, str]) -> None:
    """Sends (1 or 2, output) until both streams have ended, and then (0, status)."""
    try:
        child = subprocess.Popen(command, env=inner_environment(environment), stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
    except OSError as error:
        wire.send(2, f"{error}\n".encode())
        wire.send(0, 127)
        return
    listener = beside(obey, wire, child)
    with selectors.PollSelector() as streams, child.stdout, child.stderr:
        streams.register(child.stdout, selectors.EVENT_READ, 1)
        streams.register(child.stderr, selectors.EVENT_READ, 2)
        while streams.get_map():
            for key, _ in streams.select():
                if data := os.read(key.fd, PIECE):
                    wire.send(key.data, data)
                else:
                    streams.unregister(key.fileobj)
    wire.send(0, child.wait())
    listener.join()


def copy(source: socket.socket, target: socket.socket) -> None:
    with contextlib.suppress(OSError):
        while data := source.recv(PIECE):
            target.sendall(data)
    with contextlib.suppress(OSError):
        target.shutdown(socket.SHUT_RDWR)


def connect(wire: Wire, path: str) -> None:
    """After the answer, the wire is a connection to a UNIX socket."""
    with socket.socket(socket.AF_UNIX) as inner:
        code = inner.connect_ex(path)
        wire.send(code, os.strerror(code))
        if not code:
            back = beside(copy, inner, wire.socket)
            copy(wire.socket, inner)
            back.join()


def start(log: str, command: list[str], environment: dict[str, str]) -> int:
    """A program that goes on by itself. Its parent is this process."""
    with open(log, "ab") as out:
        child = subprocess.Popen(command, env=inner_environment(environment), stdin=subprocess.DEVNULL, stdout=out, stderr=out, start_new_session=True)
    beside(child.wait)
    return child.pid


def processes() -> list[int]:
    """Those that live, without the kernel's threads."""
    return [pid for pid in labproc.all_pids() if (fields := labproc.stat_fields(pid)) and fields[0] != "Z" and not int(fields[6]) & PF_KTHREAD]


def lstat(path: str) -> dict[str, int]:
    found = os.lstat(path)
    return {**{name: getattr(found, name) for name in STAT}, **{f"st_{kind}time": getattr(found, f"st_{kind}time_ns") for kind in "amc"}}


def survey(top: str) -> dict[str, tuple[int, int, int, int]]:
    """Inode, times and size of all that lies below a directory."""
    found = {}
    for directory, folders, files in os.walk(top):
        for path in (f"{directory}/{name}" for name in folders + files):
            with contextlib.suppress(FileNotFoundError):
                state = os.lstat(path)
                found[path[len(top) + 1:]] = (state.st_ino, state.st_mtime_ns, state.st_ctime_ns, state.st_size)
    return found


def with_file(path: str, flags: int, work, mode: int = 0):
    """The file is opened for each call, so that labview.py keeps no state across a reboot."""
    fd = os.open(path, flags, mode)
    try:
        return work(fd)
    finally:
        os.close(fd)


def ask_agent(request: str, timeout_s: float) -> str:
    """One line to the agent's stream socket, and its answer."""
    with socket.socket(socket.AF_UNIX) as agent:
        agent.settimeout(timeout_s)
        agent.connect("\0domus@stream")
        agent.sendall(f"{request}\n".encode())
        with agent.makefile(encoding="utf-8") as lines:
            return lines.readline()


STREAMS = {"run": run, "connect": connect}
CALLS = {
    **labproc.ANYWHERE, **{name: getattr(os, name) for name in (
        "getpid", "listdir", "readlink", "mkdir", "mknod", "rmdir", "unlink", "rename", "link", "symlink", "chmod", "lchown", "truncate", "sync")},
    "ask_agent": ask_agent, "start": start, "processes": processes, "lstat": lstat, "survey": survey, "time": time.time,
    "set_time": lambda seconds: time.clock_settime(time.CLOCK_REALTIME, time.time() + seconds),
    "statvfs": lambda path: {name: getattr(os.statvfs(path), name) for name in STATVFS},
    "utime": lambda path, times: os.utime(path, ns=times, follow_symlinks=False) if times else os.utime(path, follow_symlinks=False),
    "create": lambda path, mode: with_file(path, os.O_WRONLY | os.O_CREAT, lambda _: None, mode),
    "read": lambda path, size, offset: with_file(path, os.O_RDONLY, lambda fd: os.pread(fd, size, offset)),
    "write": lambda path, data, offset: with_file(path, os.O_WRONLY, lambda fd: os.pwrite(fd, data, offset)),
    "fsync": lambda path: with_file(path, os.O_RDONLY, os.fsync),
}


def answer(name: str, arguments: list) -> tuple[int, object]:
    try:
        return 0, CALLS[name](*arguments)
    except OSError as error:
        return error.errno or errno.ETIMEDOUT, str(error.strerror)
    except labproc.LabError as error:
        return errno.ETIMEDOUT, str(error)


def serve(connection: socket.socket) -> None:
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    wire = Wire(connection)
    with connection, contextlib.suppress(OSError):
        while True:
            name, *arguments = wire.receive()
            if name in STREAMS:
                STREAMS[name](wire, *arguments)
                return
            wire.send(*answer(name, arguments))


def main(address: str, port: str) -> None:
    with socket.create_server((address, int(port)), backlog=128) as listener:
        while True:
            beside(serve, listener.accept()[0])


if __name__ == "__main__":
    main(*sys.argv[1:])
