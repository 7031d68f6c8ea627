# SPDX-License-Identifier: Apache-2.0
"""The way from this machine into a place with a kernel of its own, where labinit.py answers.

    labwire.py HOLDER COMMAND...    runs a command there, with this process's streams, signals and exit status

HOLDER is the pid of the place's first process. The way does not lead through the lab's switch, so no cut affects it.
"""

from __future__ import annotations

import marshal
import os
import signal
import socket
import sys
import threading

SOCKET = "kernel"       # in the place's folder
FORWARDED = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
PIECE = 1 << 16


class Wire:
    """A connection that carries plain values. One thread may receive; any may send."""

    def __init__(self, connection: socket.socket) -> None:
        self.socket = connection
        self.sending = threading.RLock()

    @classmethod
    def to(cls, holder: int, timeout_s: float | None = None) -> Wire:
        """A new connection to a kernel. Raises OSError if the place is off."""
        connection = socket.socket(socket.AF_UNIX)
        connection.settimeout(timeout_s)
        try:
            connection.connect(f"/proc/{holder}/cwd/{SOCKET}")
        except OSError:
            connection.close()
            raise
        return cls(connection)

    def send(self, *values: object) -> None:
        data = marshal.dumps(values)
        with self.sending:
            self.socket.sendall(len(data).to_bytes(4) + data)

    def read(self, size: int) -> bytes:
        data = bytearray()
        while len(data) < size:
            if not (more := self.socket.recv(size - len(data))):
                raise ConnectionResetError("the kernel has ended, or does not listen yet")
            data += more
        return bytes(data)

    def receive(self) -> tuple:
        return marshal.loads(self.read(int.from_bytes(self.read(4))))

    def exchange(self, name: str, *arguments: object) -> tuple[int, object]:
        """Calls a function of labinit.py: 0 and its result, or its errno and a text. An OSError is the wire's own."""
        self.send(name, *arguments)
        return self.receive()

    def call(self, name: str, *arguments: object):
        """The same, with the function's OSError raised here."""
        code, result = self.exchange(name, *arguments)
        if code:
            raise OSError(code, result)
        return result


def feed(wire: Wire) -> None:
    """Passes standard input on, and then its end."""
    try:
        while data := os.read(0, PIECE):
            wire.send("input", data)
        wire.send("input", b"")
    except OSError:
        pass        # the command has ended


def run(holder: int, command: list[str]) -> int:
    """Returns the status as subprocess does. The command is killed with this process."""
    wire = Wire.to(holder)
    wire.send("run", command, dict(os.environ))
    for number in FORWARDED:
        signal.signal(number, lambda number, _: wire.send("signal", number))
    threading.Thread(target=feed, args=(wire,), daemon=True).start()
    while True:
        stream, data = wire.receive()
        if not stream:
            return data
        while data:
            data = data[os.write(stream, data):]


def main() -> None:
    try:
        status = run(int(sys.argv[1]), sys.argv[2:])
    except (ConnectionResetError, FileNotFoundError, ConnectionRefusedError):
        status = -signal.SIGKILL        # its power was cut
    if status < 0:
        if status != -signal.SIGKILL:
            signal.signal(-status, signal.SIG_DFL)
        os.kill(os.getpid(), -status)
    os._exit(status)


if __name__ == "__main__":
    main()
