# SPDX-License-Identifier: Apache-2.0
"""Reads the disks and consoles of guests that run tests/guest/stamp.s, and judges them. It asks neither an agent nor a monitor.

A guest ran twice when an earlier boot, or a lower count of one boot, follows on its disk, or when two consoles print one stamp.
A write is lost when a console has printed it, and the next boot has found a lower count.
"""

from __future__ import annotations

import contextlib
import re
import struct
import threading
from pathlib import Path
from typing import NamedTuple

from labkit import Lab, LabError
from labproc import arguments_of, connect_to, patient

LOOK_S = 0.01
SEARCH_EVERY = 25       # looks


class Stamp(NamedTuple):
    """One write."""
    count: int
    first: int
    boot: int
    epoch: int


class Record:
    """What was seen of one guest."""

    def __init__(self, disk: Path) -> None:
        self.disk = disk
        self.last = Stamp(0, 0, 0, 0)
        self.boots: dict[int, Stamp] = {}           # each with its first stamp, in the disk's order
        self.printed: dict[int, set[int]] = {}      # counts by boot
        self.twice: dict[int, str] = {}             # by boot

    def on_disk(self, stamp: Stamp) -> None:
        """The disk holds this stamp now."""
        newest = next(reversed(self.boots), None)
        if stamp.boot in self.boots and (stamp.boot != newest or stamp.boot == self.last.boot and stamp.count < self.last.count):
            self.twice.setdefault(stamp.boot, f"{stamp} is written after {self.last}")
        self.boots.setdefault(stamp.boot, stamp)
        self.last = stamp

    def on_console(self, stamp: Stamp) -> None:
        """The guest says that this write was acknowledged."""
        counts = self.printed.setdefault(stamp.boot, set())
        if stamp.count in counts:
            self.twice.setdefault(stamp.boot, f"{stamp} is printed twice")
        counts.add(stamp.count)

    def lost(self) -> list[str]:
        """A line for each boot whose last writes are missing."""
        found = [stamp.first for stamp in self.boots.values()][1:] + [self.last.count]
        return [f"boot {boot} has written {max(self.printed[boot])}, and {count} was found"
                for boot, count in zip(self.boots, found) if max(self.printed.get(boot, [0])) > count]

    def acknowledged(self) -> int:
        """How many writes the consoles have told of."""
        return sum(map(len, list(self.printed.values())))

    def read_disk(self) -> None:
        """A read beside a write can be torn, so two have to agree."""
        with open(self.disk, "rb", buffering=0) as file:
            before, now = None, b""
            while now != before:
                file.seek(512)
                before, now = now, file.read(16)
        self.on_disk(Stamp(*struct.unpack("<4I", now)))


class Console:
    """The serial port of one QEMU."""

    def __init__(self, pid: int, path: str, epoch: int, record: Record) -> None:
        self.record, self.rest = record, b""
        self.socket = connect_to(pid, path, patient(LOOK_S * SEARCH_EVERY))
        self.socket.setblocking(False)
        self.untold = struct.pack(">I", epoch)

    def read(self) -> bool:
        """False when QEMU has ended."""
        try:
            data = self.socket.recv(65536)
        except OSError as error:
            return isinstance(error, BlockingIOError)
        *lines, self.rest = (self.rest + data).split(b"\n")
        for line in filter(re.compile(rb"[0-9a-f]{32}").fullmatch, lines):
            self.record.on_console(Stamp(*struct.unpack("<4I", bytes.fromhex(line.decode()))))
            with contextlib.suppress(OSError):      # it has just been killed
                self.untold = self.untold and self.untold[self.socket.send(self.untold):]
        return bool(data)


class Reader(threading.Thread):
    """Keeps the records of a lab's guests, which are named as their disks."""

    def __init__(self, lab: Lab, disks: list[Path]) -> None:
        super().__init__(daemon=True)
        self.lab = lab
        self.records = {disk.stem: Record(disk) for disk in disks}
        self.consoles: dict[int, Console] = {}
        self.ends = threading.Event()

    def connect(self, pid: int) -> None:
        """A QEMU that does not listen yet is found again."""
        found = re.search(r"guest=(\w+)@(\d+).*id=serial0,path=([^,]+)", " ".join(arguments_of(pid)))
        if found and pid not in self.consoles:
            with contextlib.suppress(OSError):
                self.consoles[pid] = Console(pid, found[3], int(found[2]), self.records[found[1]])

    def run(self) -> None:
        looks = 0
        while not self.ends.wait(LOOK_S):
            for node in self.lab.nodes if looks % SEARCH_EVERY == 0 else []:
                with contextlib.suppress(LabError):     # it is off
                    for pid in node.guests():
                        self.connect(pid)
            self.consoles = {pid: console for pid, console in self.consoles.items() if console.read()}
            for record in self.records.values():
                record.read_disk()
            looks += 1

    def verdict(self) -> tuple[list[str], list[str]]:
        """Ends the reading; returns the double runs and the lost writes."""
        if not self.is_alive():
            raise LabError("the reader has failed, and gives no verdict")
        self.ends.set()
        self.join()
        self.consoles.clear()
        return ([f"{name}: {text}" for name, record in self.records.items() for text in record.twice.values()],
                [f"{name}: {text}" for name, record in self.records.items() for text in record.lost()])
