# SPDX-License-Identifier: Apache-2.0
"""A client makes one request after the other, and repeats each until it is acknowledged."""

from __future__ import annotations

import hashlib
import itertools
import json
import os
import socket
import subprocess
import sys
import time
from pathlib import Path
from typing import Iterable

import receipts
from example import Example
from receipts import Receipt

RETRY_S = 0.1
KNOCK_S = 0.25
LATER_TRY_S = 120   # the port was open just before, so the server is only slow


class Refused(Exception):
    """The service has not acknowledged."""


def digest(data: bytes) -> str:
    """What a receipt keeps of a content."""
    return hashlib.sha256(data).hexdigest()


def document(key: str, size: int) -> bytes:
    """Random text whose first line is its key."""
    return f"{key}\n{os.urandom(size // 2).hex(chr(10), 32)}\n".encode()


def run(*command: str, timeout: float, **environment: str) -> bytes:
    """The output of a client's program."""
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, timeout=timeout, check=False,
                          env={**os.environ, **environment})
    if done.returncode:
        raise Refused(f"{command[0]}: {(done.stderr or done.stdout).decode(errors='replace').strip()}")
    return done.stdout


class Client:
    """One kind of request to one service."""
    name = ""
    host, port = "", 0
    pause_s = 0.5           # between two requests
    first_try_s = 15.0      # after so long without an answer it takes the server for crashed
    failures: tuple[type[Exception], ...] = ()      # how its library says that a try has failed
    counted = ""            # how the receipts are checked afterwards; empty if the service promises nothing
    once = True             # False where the protocol allows a second delivery after a crash
    spoiled = ""            # what spoil() does, if the client has that control

    def __init__(self, example: Example, folder: Path) -> None:
        self.example, self.folder = example, folder
        self.address = example.address(self.host)
        self.path = folder / f"{self.name}.receipts"
        self.limit_s = LATER_TRY_S

    def attempt(self, number: int, key: str) -> tuple[str, str]:
        """One try of a request; @key is new for each try. Returns the key and the value that the service now owes."""
        raise NotImplementedError

    def hang_up(self) -> None:
        """Drops the connections that it keeps between requests."""

    def find(self, keys: list[str]) -> Iterable[tuple[str, str]]:
        """Asks the service which keys and values it holds now."""
        raise NotImplementedError

    def spoil(self, key: str) -> None:
        """Destroys one acknowledged thing, which the count then has to miss."""
        raise NotImplementedError

    def receipts(self) -> list[Receipt]:
        """All so far."""
        return receipts.read(self.path)

    def knock(self) -> None:
        """Waits until the port is open. TCP's own repetitions grow to many seconds, which would count as the service's."""
        while True:
            time.sleep(RETRY_S)
            with socket.socket() as probe:
                probe.settimeout(KNOCK_S)
                if probe.connect_ex((self.address, self.port)) == 0:
                    return

    def request(self, number: int) -> Receipt:
        """Tries until the service acknowledges."""
        start, tries = time.monotonic(), 1
        while True:
            self.limit_s = self.first_try_s if tries == 1 else LATER_TRY_S
            try:
                owed = self.attempt(number, f"{self.name}-{number}-{tries}")
                return Receipt(start, time.monotonic(), tries, *owed)
            except (Refused, OSError, subprocess.TimeoutExpired, *self.failures) as error:
                print(f"{time.monotonic():.3f} {self.name} {number}: {error!r}", file=sys.stderr, flush=True)
            self.hang_up()
            self.knock()
            tries += 1

    def work(self, stop) -> None:
        """Makes requests until the event @stop is set."""
        with open(self.path, "w", buffering=1, encoding="utf-8") as file:
            for number in itertools.count(1):
                file.write(json.dumps(self.request(number)) + "\n")
                if stop.wait(self.pause_s):
                    break
        self.hang_up()
