# SPDX-License-Identifier: Apache-2.0
"""The file server's clients. They are programs in user space, so this machine's kernel needs neither SMB nor NFS."""

from __future__ import annotations

import os
import select
import subprocess
import tempfile
from pathlib import Path
from typing import Iterable

from client import LATER_TRY_S, Client, Refused, digest, document, run

SMB_SIZE = 32768
NFS_SIZE = 3072     # libnfs 4.0 cannot encode a WRITE of NFS 4 with more than 4 KiB
PROMPT = b"smb: \\> "


class Session:
    """One smbclient that stays connected. It shows prompts only when it is interactive, and then never ends by itself."""

    def __init__(self, client: Client, person: str) -> None:
        self.client = client
        own = [f"--option={name} directory={client.folder}" for name in ("cache", "state", "lock")]
        self.process = subprocess.Popen(
            ["setpriv", "--pdeathsig", "KILL", "smbclient", f"//{client.address}/shared", "--port=445", f"--user={person}",
             "--configfile=/dev/null", "--use-kerberos=off", f"--timeout={LATER_TRY_S}", *own],
            bufsize=0, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, cwd=client.folder,
            env={**os.environ, "PASSWD": client.example.password(person), "CLI_FORCE_INTERACTIVE": "1", "TERM": "dumb", "COLUMNS": "1000"})
        self.greeted = False

    def listen(self) -> str:
        """All that it says up to its next prompt."""
        said = b""
        while not said.endswith(PROMPT):
            more = select.select([self.process.stdout], [], [], self.client.limit_s)[0] and self.process.stdout.read(65536)
            if not more:
                raise Refused(f"smbclient is silent after {said!r}")
            said += more
        return said.decode()

    def do(self, command: str, status: str = "") -> str:
        """A command that has to succeed, or may end with this status."""
        if not self.greeted:
            self.greeted = bool(self.listen())
        self.process.stdin.write(f"{command}\n".encode())
        said = self.listen().partition("\n")[2]     # after the echo of the command
        if "NT_STATUS_" in (said.replace(f"NT_STATUS_{status}", "") if status else said):
            raise Refused(f"{command}: {said}")
        return said

    def close(self) -> None:
        """Without a goodbye, which a crashed server would not answer."""
        self.process.kill()
        self.process.communicate()


class Desk(Client):
    """A client with a session for each person."""
    host, port = "files1", 445

    def __init__(self, *arguments) -> None:
        super().__init__(*arguments)
        self.sessions: dict[str, Session] = {}

    def of(self, person: str) -> Session:
        """That person's session."""
        if person not in self.sessions:
            self.sessions[person] = Session(self, person)
        return self.sessions[person]

    def put(self, key: str, size: int) -> str:
        """Anna writes a new file; returns its digest."""
        data = document(key, size)
        (self.folder / self.name).write_bytes(data)
        if "putting file" not in self.of("anna").do(f"put {self.name} {key}"):
            raise Refused(f"{key} was not written")
        return digest(data)

    def hang_up(self) -> None:
        while self.sessions:
            self.sessions.popitem()[1].close()


class SmbFiles(Desk):
    """The acknowledgement is the answer to the file's close."""
    name = "smb"
    counted = "files of 32 KiB, read back by another user"
    spoiled = "one file is deleted"

    def attempt(self, number: int, key: str) -> tuple[str, str]:
        return key, self.put(key, SMB_SIZE)

    def find(self, keys: list[str]) -> Iterable[tuple[str, str]]:
        self.hang_up()
        with tempfile.TemporaryDirectory(dir=self.folder) as place:
            for command in (f"lcd {place}", "prompt", f"mget {self.name}-*"):
                self.of("ben").do(command)
            return [(path.name, digest(path.read_bytes())) for path in Path(place).iterdir()]

    def spoil(self, key: str) -> None:
        self.of("ben").do(f"del {key}")


class Locks(Desk):
    """Anna keeps a file open, which forbids others to take it away, and Ben tries to rename it again and again.

    A receipt says that Anna's session still lived after Ben's try, so his new name must not exist. The lock lies in the server's
    memory: it has to outlive each migration. A crash ends Anna's session, and she locks a new file."""
    name = "locks"
    counted = "renames of a locked file that left no trace"
    spoiled = "a file is renamed after its lock has ended"
    locked = ""

    def attempt(self, number: int, key: str) -> tuple[str, str]:
        if not self.sessions:
            self.put(key, 64)
            if "fnum" not in self.of("anna").do(f"open {key}"):
                raise Refused(f"{key} was not opened")
            self.locked = key
        self.of("ben").do(f"rename {self.locked} taken-{key}", "SHARING_VIOLATION")
        self.of("anna").do("echo 1 here")
        return key, "refused"

    def names(self, pattern: str) -> list[str]:
        """Of the files that fit."""
        said = self.of("ben").do(f"ls {pattern}*", "NO_SUCH_FILE")
        return [word for word in said.split() if word.startswith(pattern)]

    def find(self, keys: list[str]) -> Iterable[tuple[str, str]]:
        taken = self.names("taken-")
        return [(key, "taken" if f"taken-{key}" in taken else "refused") for key in keys]

    def spoil(self, key: str) -> None:
        self.of("ben").do(f"rename {self.names(f'{self.name}-')[0]} taken-{key}")


class NfsFiles(Client):
    """The acknowledgement is the answer to the COMMIT with which nfs-cp closes the file."""
    name = "nfs"
    host, port = "files1", 2049
    pause_s = 1
    first_try_s = 6     # less than any recovery: nfs-cp would not tell of a COMMIT that the rebooted server refuses
    counted = "files of 3 KiB, read back"

    def url(self, name: str) -> str:
        """Of a file in the export's root."""
        return f"nfs://{self.address}//{name}?version=4"

    def attempt(self, number: int, key: str) -> tuple[str, str]:
        data = document(key, NFS_SIZE)
        (self.folder / self.name).write_bytes(data)
        run("nfs-cp", str(self.folder / self.name), self.url(key), timeout=self.limit_s)
        return key, digest(data)

    def find(self, keys: list[str]) -> Iterable[tuple[str, str]]:
        there = set(run("nfs-ls", self.url(""), timeout=300).decode().split())
        return [(key, digest(run("nfs-cat", self.url(key), timeout=300))) for key in keys if key in there]
