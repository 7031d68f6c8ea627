# SPDX-License-Identifier: Apache-2.0
"""Clients of a lab's HTTPS API, on its switch. Each answer is validated against the OpenAPI description, and may have no key beyond it."""

from __future__ import annotations

import ctypes
import http.client
import json
import re
import socket
import ssl
import uuid
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

import jsonschema
import websocket

import echoguest
from labkit import domus, wait_for

PORT = 8443
PREFIX = "/api/v1"
ROLES = ("viewer", "user", "operator", "admin")
ASYNC = {"Prefer": "respond-async"}
KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA lab\n"


class Answer(NamedTuple):
    status: int
    headers: http.client.HTTPMessage
    body: object


def closed(schema):
    """For json.loads."""
    return {"additionalProperties": False, **schema} if schema.get("type") == "object" else schema


class Web:
    """A cluster with the web on, and a user of each role; `limited` is a user of the group shop."""

    def __init__(self, cluster):
        self.cluster, self.srv, self.seen = cluster, cluster.lab.folder / "srv", {}
        self.on_switch = ThreadPoolExecutor(1)
        self.on_switch.submit(self.enter_switch).result()
        n1 = cluster.node("n1")
        for role in ROLES:
            domus(n1, "user", "create", role, f"role={role}")
        domus(n1, "user", "create", "limited", "role=user", "groups=shop")
        self.tokens = {user: self.token(f"{user}/lab") for user in (*ROLES, "limited")}
        domus(n1, "web", "on")
        self.authority = self.srv / "ca.pem"
        self.authority.write_text(n1.exec("domus", "web", "authority").stdout)
        self.tls = ssl.create_default_context(cafile=self.authority)
        self.description = json.loads((cluster.lab.build / "made/openapi.json").read_text(), object_hook=closed)
        self.operations = {(verb.upper(), path): one for path, item in self.description["paths"].items() for verb, one in item.items()}
        self.admin = self.client()

    def enter_switch(self):
        with open(f"/proc/{self.cluster.lab.switch.life.pid}/ns/net") as namespace:
            assert ctypes.CDLL(None).setns(namespace.fileno(), 0) == 0

    def token(self, name, *settings):
        return self.cluster.ask("token", "create", name, *settings)["secret"]

    def client(self, user="admin", node="n1", port=PORT):
        """@user may also be a token, or None."""
        return Client(self, self.cluster.node(node).address, self.tokens.get(user, user), port)

    def least_role(self):
        """A client whose token has just the role that each route needs. It sends an Idempotency-Key wherever it may."""
        client = self.client()
        client.by_role = {role: {"Authorization": f"Bearer {self.token(f'admin/{role}', f'role={role}')}"} for role in ROLES}
        return client

    def url(self, node="n1"):
        return f"https://{self.cluster.node(node).address}:{PORT}"

    def await_nodes(self):
        def answers(name):
            try:
                return self.client(node=name).request("GET", "/session?current=true").status == 200
            except OSError:
                return False
        for node in self.cluster.lab.nodes:
            node.daemon("webd", "start")
            wait_for(lambda: answers(node.name), 30, f"{node.name} does not answer over HTTPS", 0.05)

    def validate(self, value, schema):
        error = jsonschema.exceptions.best_match(jsonschema.Draft202012Validator({**schema, "components": self.description["components"]}).iter_errors(value))
        assert not error, f"{list(error.absolute_path)}: {[one.message[:200] for one in (error.parent or error).context or [error]]}"

    def validate_as(self, value, name):
        self.validate(value, {"$ref": f"#/components/schemas/{name}"})

    def key_of(self, verb, path):
        return next((key for key in self.operations if key[0] == verb and re.fullmatch(re.sub("{.*?}", "[^/]+", key[1]), path.split("?")[0])), None)

    def check(self, verb, path, answer):
        key = self.key_of(verb, path)
        assert answer.headers["Domus-Current"] in ("true", "false")
        self.seen.setdefault(key, set()).add(answer.status)
        if answer.status >= 400:
            assert (answer.headers.get_content_type(), answer.body["status"]) == ("application/problem+json", answer.status)
            self.validate_as(answer.body, "Problem")
            return
        schema = self.operations[key]["responses"][str(answer.status)]["content"][answer.headers.get_content_type()]["schema"]
        self.validate(answer.body.decode("latin-1") if isinstance(answer.body, bytes) else answer.body, schema)

    def echo_guest(self, name, on=None, **keys):
        """Defines a guest of echoguest.py unless it exists, and starts it on a node."""
        if self.admin.request("GET", f"/guests/{name}").status == 404:
            self.admin("PUT /uploads/echo.raw", echoguest.disk())
            self.admin(f"POST /volumes/default/{name}/import", image="/uploads/echo.raw")
            self.admin("POST /guests", name=name, memory_mib=32, stop_timeout_s=1, disks=[{"volume": name}], **keys)
        if on:
            self.admin(f"POST /guests/{name}/start", on=on)


class Client:
    def __init__(self, web, address, token, port):
        self.web, self.address, self.port, self.source, self.by_role = web, address, port, None, {}
        self.headers = {"Authorization": f"Bearer {token}"} if token else {}

    def plain(self):
        return self.web.on_switch.submit(socket.create_connection, (self.address, self.port), 90, self.source).result()

    def connect(self):
        return self.web.tls.wrap_socket(self.plain(), server_hostname=self.address)

    def begin(self, verb, target, body=None, headers=()):
        connection = http.client.HTTPConnection(self.address, self.port)
        connection.sock = self.connect()
        connection.request(verb, target, json.dumps(body) if isinstance(body, dict) else body, {**self.headers, **dict(headers)})
        return connection

    def request(self, verb, path, body=None, headers=()):
        is_redfish = path.startswith("/redfish")
        if self.by_role:
            operation = self.web.operations[self.web.key_of(verb, path)]
            self.headers = self.by_role.get(operation["x-role"], {})
            headers = {"Idempotency-Key": str(uuid.uuid4()), **dict(headers)} if "Idempotency-Key" in str(operation["parameters"]) else headers
        connection = self.begin(verb, path if is_redfish else PREFIX + path, body, headers)
        response = connection.getresponse()
        data = response.read()
        connection.close()
        answer = Answer(response.status, response.headers, json.loads(data) if response.headers.get_content_subtype().endswith("json") else data)
        if not is_redfish:
            self.web.check(verb, path, answer)
        return answer

    def __call__(self, line, body=None, /, status=200, headers=(), **members):
        """The body of the answer to "VERB PATH", which must have that status."""
        answer = self.request(*line.split(), members or body, headers)
        assert answer.status == status, f"{line}: {answer.body}"
        return answer.body

    def websocket(self, path, origin=None):
        place = f"{self.address}:{self.port}"
        opened = websocket.create_connection(f"wss://{place}{PREFIX}{path}", socket=self.connect(), header=self.headers, origin=origin or f"https://{place}",
                                             skip_utf8_validation=True)
        self.web.seen.setdefault(("GET", path.split("?")[0]), set()).add(101)
        return opened

    def console(self, guest, what):
        return self.websocket(f"/console?ticket={self(f'POST /guests/{guest}/console', open=what)['ticket']}")

    def events(self, query="", headers=(), by_websocket=False):
        """An iterator of {type, id, data}; the stream is open when this returns."""
        def of_lines(connection, response):
            while fields := dict(line.decode().split(": ", 1) for line in iter(lambda: response.readline().strip(), b"")):
                yield {"type": fields["event"], "id": int(fields["id"]), "data": json.loads(fields["data"])}
            connection.close()

        def checked(messages):
            for message in messages:
                self.web.validate_as(message, "StreamMessage")
                yield message
        if by_websocket:
            return checked(map(json.loads, iter(self.websocket(f"/events/stream{query}").recv, "")))
        connection = self.begin("GET", f"{PREFIX}/events/stream{query}", headers=headers)
        response = connection.getresponse()
        assert (response.status, response.headers.get_content_type()) == (200, "text/event-stream")
        return checked(of_lines(connection, response))


def until(stream, condition):
    """The messages up to the first that meets it. A stream has a status every five seconds, which bounds the wait."""
    taken = []
    for message in stream:
        taken.append(message)
        if condition(message):
            return taken
        assert sum(one["type"] == "status" for one in taken) < 12
    raise AssertionError(f"the stream has ended: {taken}")


class Screen:
    """Just enough of VNC to fetch raw pictures."""

    def __init__(self, console):
        self.console, self.pending = console, bytearray()
        console.send_binary(self.read(12))
        self.read(self.read(1)[0])
        console.send_binary(b"\1")
        assert self.read(4) == bytes(4)
        console.send_binary(b"\1")
        self.size = self.read(20)[:4]
        self.read(int.from_bytes(self.read(4), "big"))

    def read(self, length):
        while len(self.pending) < length:
            self.pending += self.console.recv()
        taken = bytes(self.pending[:length])
        del self.pending[:length]
        return taken

    def picture(self):
        """The bytes of one."""
        self.console.send_binary(b"\3" + bytes(5) + self.size)
        head, total = self.read(4), 0
        assert head[0] == 0
        for _ in range(int.from_bytes(head[2:], "big")):
            rectangle = self.read(12)
            assert rectangle[8:] == bytes(4)
            total += len(self.read(4 * int.from_bytes(rectangle[4:6], "big") * int.from_bytes(rectangle[6:8], "big")))
        return total
