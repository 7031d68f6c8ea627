# SPDX-License-Identifier: Apache-2.0
"""A client of QEMU's monitor."""

from __future__ import annotations

import json
import os
import socket

from labproc import LabError, connect_to, patient, wait_for


class Qmp:
    """A QMP connection that waits for each answer; for what tests do to a QEMU themselves."""

    def __init__(self, path: str, deadline_s: float = 10, pid: int = 0) -> None:
        """@path is as the process @pid knows it; by default this one."""
        def connect() -> socket.socket | None:
            try:
                return connect_to(pid or os.getpid(), os.path.abspath(path), patient(deadline_s))
            except OSError:
                return None     # not there yet, or left by a process that was killed
        self.events: list[dict] = []
        self.socket = wait_for(connect, deadline_s, f"{path} does not answer")
        self.file = self.socket.makefile("r")      # a write through it would discard the events that it has read ahead
        self.file.readline()
        self.do("qmp_capabilities")

    def do(self, command: str, **arguments: object) -> dict:
        """Runs a command; events that come meanwhile are kept."""
        self.socket.sendall(json.dumps({"execute": command, "arguments": arguments}).encode() + b"\n")
        while True:
            line = self.file.readline()
            if not line:
                raise LabError(f"QEMU ended during {command}")
            message = json.loads(line)
            if "error" in message:
                raise LabError(f"{command}: {message['error']['desc']}")
            if "return" in message:
                return message["return"]
            self.events.append(message)

    def wait_for_status(self, status: str, deadline_s: float = 20) -> None:
        """Waits for a state such as `running`, `paused`, `shutdown`."""
        wait_for(lambda: self.do("query-status")["status"] == status, deadline_s, f"QEMU is not {status}")

    def close(self) -> None:
        """Frees the socket for the next one: QEMU serves one connection at a time."""
        self.file.close()
        self.socket.close()
