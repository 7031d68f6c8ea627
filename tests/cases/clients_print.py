# SPDX-License-Identifier: Apache-2.0
"""A desk that prints by IPP (RFC 8010). printer.py is the printer."""

from __future__ import annotations

import contextlib
import http.client
import struct
from pathlib import Path
from typing import Iterable

from client import Client, Refused, digest, document

PRINT_JOB = 2
OPERATION_GROUP, END = b"\x01", b"\x03"
NAME, URI, CHARSET, LANGUAGE, MIME_TYPE = 0x42, 0x45, 0x47, 0x48, 0x49
QUEUE = "/printers/hall"


def attribute(tag: int, name: str, value: str) -> bytes:
    """One attribute of a request."""
    return struct.pack(f">BH{len(name)}sH{len(value)}s", tag, len(name), name.encode(), len(value), value.encode())


class Jobs(Client):
    """The acknowledgement is the status of Print-Job."""
    name = "print"
    host, port = "print1", 631
    pause_s = 1
    failures = (http.client.HTTPException,)
    counted = "jobs of 8 KiB that the printer has got"
    once = False
    spoiled = "one printout is thrown away"

    def attempt(self, number: int, key: str) -> tuple[str, str]:
        data = document(key, 8192)
        request = b"".join((
            struct.pack(">BBHI", 2, 0, PRINT_JOB, number), OPERATION_GROUP,
            attribute(CHARSET, "attributes-charset", "utf-8"), attribute(LANGUAGE, "attributes-natural-language", "en"),
            attribute(URI, "printer-uri", f"ipp://{self.address}{QUEUE}"), attribute(NAME, "requesting-user-name", "anna"),
            attribute(NAME, "job-name", key), attribute(MIME_TYPE, "document-format", "application/vnd.cups-raw"), END, data))
        with contextlib.closing(http.client.HTTPConnection(self.address, self.port, timeout=self.limit_s)) as connection:
            connection.request("POST", QUEUE, request, {"Content-Type": "application/ipp"})
            answer = connection.getresponse()
            said = answer.read()
        if answer.status != 200 or said[2:4] != b"\0\0" or b"job-id" not in said:
            raise Refused(f"status {answer.status}: {said[:200]!r}")
        return key, digest(data)

    def printouts(self) -> list[tuple[str, bytes, Path]]:
        """The key, the content and the file of each."""
        found = [(path.read_bytes(), path) for path in self.folder.parent.glob("printed/*.job")]
        return [(data.partition(b"\n")[0].decode(errors="replace"), data, path) for data, path in found]

    def find(self, keys: list[str]) -> Iterable[tuple[str, str]]:
        return [(key, digest(data)) for key, data, _ in self.printouts()]

    def spoil(self, key: str) -> None:
        for printed, _, path in self.printouts():
            if printed == key:
                path.unlink()
