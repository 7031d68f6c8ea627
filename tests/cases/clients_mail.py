# SPDX-License-Identifier: Apache-2.0
"""Ben writes to Anna by SMTP, and Anna reads by IMAP."""

from __future__ import annotations

import email
import imaplib
import smtplib
from typing import Iterable

from client import Client, Refused, digest, document


class Reader(Client):
    """A client with one session in Anna's mailbox."""
    host = "mail1"
    failures = (imaplib.IMAP4.error,)
    imap: imaplib.IMAP4 | None = None

    def mailbox(self) -> imaplib.IMAP4:
        """The session."""
        if not self.imap:
            self.imap = imaplib.IMAP4_SSL(self.address, timeout=self.limit_s)
            self.imap.login("anna", self.example.password("anna"))
        self.imap.sock.settimeout(self.limit_s)
        return self.imap

    def fetch(self, which: str) -> list[tuple[str, str]]:
        """The subject and the body's digest of some mails."""
        status, count = self.mailbox().select()
        if status != "OK":
            raise Refused(f"SELECT: {count}")
        if count == [b"0"]:
            return []
        status, parts = self.mailbox().fetch(which, "(BODY.PEEK[])")
        if status != "OK":
            raise Refused(f"FETCH: {parts}")
        mails = [email.message_from_bytes(part[1].replace(b"\r\n", b"\n")) for part in parts if isinstance(part, tuple)]
        return [(mail["Subject"], digest(mail.get_payload(decode=True))) for mail in mails]

    def hang_up(self) -> None:
        if self.imap:
            self.imap.file.close()
            self.imap.sock.close()
        self.imap = None


class Fetches(Reader):
    """It fetches the newest mail."""
    name, port = "imap", 993

    def attempt(self, number: int, key: str) -> tuple[str, str]:
        self.fetch("*")
        return key, ""


class Mails(Reader):
    """The acknowledgement is the 250 after a mail's last line."""
    name, port = "smtp", 25
    counted = "mails of 4 KiB in the mailbox, by IMAP"
    once = False
    spoiled = "one mail is deleted"

    def attempt(self, number: int, key: str) -> tuple[str, str]:
        body = document(key, 4096)
        smtp = smtplib.SMTP(self.address, local_hostname="desk.office.example", timeout=self.limit_s)
        try:
            smtp.sendmail("ben@office.example", "anna@office.example", f"Subject: {key}\n\n{body.decode()}")
        finally:
            smtp.close()
        return key, digest(body)

    def find(self, keys: list[str]) -> Iterable[tuple[str, str]]:
        return self.fetch("1:*")

    def spoil(self, key: str) -> None:
        imap = self.mailbox()
        imap.store(b",".join(imap.search(None, "SUBJECT", key)[1][0].split()).decode(), "+FLAGS", r"\Deleted")
        imap.expunge()
