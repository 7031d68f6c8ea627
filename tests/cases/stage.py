# SPDX-License-Identifier: Apache-2.0
"""One run of a case under one manager: its clients, its phases, and the steps that stories are made of."""

from __future__ import annotations

import contextlib
import json
import subprocess
import time
from pathlib import Path
from typing import Iterator, NamedTuple

from crowd import clients_of
from demo_text import heading, say
from labkit import PYTHON, LabError, Node
from manager import PATIENCE_S, Manager, until
from receipts import Receipt, during

HERE = Path(__file__).parent
PORTS = {"web": 80, "db": 5432, "mail": 993, "files": 2049, "print": 631}


class Phase(NamedTuple):
    """@kind says into which figure its waits go: migration, crash, or none."""
    name: str
    kind: str
    receipts: dict[str, list[Receipt]]


class Stage:
    """The clients work from start() to count()."""

    def __init__(self, manager: Manager) -> None:
        self.manager, self.lab, self.example = manager, manager.lab, manager.example
        self.clients = {client.name: client for client in clients_of(self.example, self.lab)}
        self.folder = self.lab.folder / "clients"
        self.phases: list[Phase] = []
        self.crowd: subprocess.Popen | None = None
        self.since = 0.0    # where the last phase has ended: no request falls between two phases

    def command(self, verb: str) -> list[str]:
        """For the switch."""
        return [PYTHON, "-B", str(HERE / "crowd.py"), self.example.name, self.lab.name, verb]

    def start(self) -> None:
        """Returns when each client has made its connections."""
        self.wait_for_guests()
        self.folder.mkdir()
        with open(self.folder / "failed-tries.log", "w", encoding="utf-8") as log:
            self.crowd = subprocess.Popen(self.lab.switch.command(*self.command("work")), env=self.lab.switch.environment(),
                                          stdin=subprocess.PIPE, stdout=log, stderr=log, start_new_session=True)
        self.serve(3)
        self.since = time.monotonic()

    def serve(self, requests: int = 1) -> None:
        """Waits until each client has had so many requests answered that it began from now on."""
        now = time.monotonic()
        for name, client in self.clients.items():
            def served() -> bool:
                if self.crowd.poll() is not None:
                    raise LabError(f"the clients have ended: see {self.folder}/failed-tries.log")
                return sum(one.start > now for one in client.receipts()) >= requests
            until(served, f"the client {name} is not served")

    def wait_for_guests(self) -> None:
        """Waits until each guest's own address answers."""
        for guest in self.example.guests:
            knock = f"exec </dev/tcp/{self.example.address(guest)}/{PORTS[guest.rstrip('0123456789')]}"
            until(lambda: self.lab.switch.exec("timeout", "1", "bash", "-c", knock, check=False).returncode == 0, f"{guest} does not answer")

    @contextlib.contextmanager
    def phase(self, name: str, title: str, kind: str = "") -> Iterator[None]:
        """A phase ends when all clients are served again."""
        heading(title)
        yield
        self.serve()
        begin, self.since = self.since, time.monotonic()
        found = {client.name: during(client.receipts(), begin, self.since) for client in self.clients.values()}
        self.phases.append(Phase(name, kind, found))
        waits = ", ".join(f"{client} {max(one.wait for one in receipts):.2f} s" for client, receipts in found.items())
        say(f"longest waits: {waits}", "yellow")

    def migrate(self, guest: str, node: Node) -> None:
        """Moves a guest, unless it is there."""
        if self.manager.host_of(guest).name != node.name:
            self.manager.migrate(guest, node)
            self.check_migrated(guest, node)
            self.serve()

    def check_migrated(self, guest: str, node: Node | None = None) -> None:
        """Fails unless the guest's process has got its memory from another one, and is on that host."""
        host = self.manager.host_of(guest)
        if "-incoming" not in self.manager.processes(guest)[0][1] or (node and node.name != host.name):
            raise LabError(f"{guest} was not migrated as ordered: it was started on {host.name}")

    def crash(self, node: Node) -> None:
        """A host loses its power, and comes back when all guests answer again."""
        self.manager.crash(node)
        crashed = time.monotonic()
        self.serve()
        say(f"all clients are served again after {time.monotonic() - crashed:.0f} s")
        self.wait_for_guests()
        self.manager.explain()
        self.manager.boot(node)
        say(f"{node.name} is switched on, and is a member again")

    def count(self) -> dict[str, dict]:
        """Ends the clients, and asks the services for all that they have acknowledged."""
        self.crowd.communicate(timeout=PATIENCE_S)
        if self.crowd.returncode:
            raise LabError(f"the clients have failed: see {self.folder}/failed-tries.log")
        return json.loads(self.lab.switch.exec(*self.command("count"), timeout=PATIENCE_S).stdout)

    def abandon(self) -> None:
        """Ends the clients if they still work."""
        if self.crowd and self.crowd.poll() is None:
            self.crowd.kill()
            self.crowd.communicate()
