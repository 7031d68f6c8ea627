# SPDX-License-Identifier: Apache-2.0
"""The shop's customers."""

from __future__ import annotations

import contextlib
import http.client
import os
from typing import Iterable

from client import Client, Refused, run


class Customer(Client):
    """It knows only the address that moves."""
    host, port = "shop", 80
    failures = (http.client.HTTPException,)

    def ask(self, method: str, path: str, form: str | None = None) -> tuple[str, str]:
        """One request on a new connection; returns the name of the server and its text."""
        with contextlib.closing(http.client.HTTPConnection(self.address, timeout=self.limit_s)) as connection:
            connection.request(method, path, form, {"Content-Type": "application/x-www-form-urlencoded"})
            answer = connection.getresponse()
            text = answer.read().decode()
        if answer.status != 200:
            raise Refused(f"status {answer.status}")
        return answer.headers["Served-By"], text


class Pages(Customer):
    """It needs a web server, but no database. Its receipts name the server."""
    name = "pages"
    pause_s, first_try_s = 0.1, 2

    def attempt(self, number: int, key: str) -> tuple[str, str]:
        return key, self.ask("GET", "/")[0]


class Orders(Customer):
    """All tries of an order have one reference. The receipt holds the number that the shop has answered with."""
    name = "orders"
    pause_s, first_try_s = 0.05, 6
    counted = "rows in PostgreSQL, with the receipt's number and item"
    spoiled = "one order is deleted"
    items = os.urandom(4).hex()

    def attempt(self, number: int, key: str) -> tuple[str, str]:
        reference, item = f"order-{number}", f"{self.items}-{number}"
        text = self.ask("POST", "/order", f"reference={reference}&item={item}")[1]
        if not (text.startswith("order ") and text.endswith("\n")):
            raise Refused(f"no whole answer: {text!r}")
        return reference, f"{text.split()[1]} {item}"

    def sql(self, statement: str) -> list[str]:
        """Asks the database itself."""
        return run("psql", "-XAt", "-h", self.example.address("db1"), "-p", "5432", "-U", "shop", "-d", "shop", "-c", statement,
                   timeout=300, PGPASSWORD=self.example.password("shop")).decode().splitlines()

    def find(self, keys: list[str]) -> Iterable[tuple[str, str]]:
        return [tuple(row.split("|")) for row in self.sql("SELECT reference, number || ' ' || item FROM orders")]

    def spoil(self, key: str) -> None:
        self.sql(f"DELETE FROM orders WHERE reference = '{key}'")
