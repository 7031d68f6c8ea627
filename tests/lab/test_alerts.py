# SPDX-License-Identifier: Apache-2.0
"""Alerts reach a program, sendmail and a web server; monitoring gets its exit status."""

from __future__ import annotations

import json

import pytest
from alertkit import Inbox
from clusterkit import Cluster, refusal
from labkit import domus, wait_for

SERVER = """
import http.server, socketserver, sys
class Hook(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"])).decode()
        print(self.headers["Authorization"], body, sep="\\n", file=out, flush=True)
        self.send_response(204 if self.path == "/sesame[1]" else 302)
        self.end_headers()
server = socketserver.TCPServer(("127.0.0.1", 8099), Hook)
out = open(sys.argv[1], "w")
server.serve_forever()
"""


@pytest.fixture(scope="module", autouse=True)
def without_pool(formed: Cluster) -> None:
    """The pool is as full as this machine's disk, and would raise its own alert."""
    formed.ask("pool", "delete", "default")


def test_mail_and_webhook(cluster: Cluster) -> None:
    """The node that is asked sends the test. Only the server sees the secrets."""
    node, mail, posts = cluster.node("n2"), Inbox(cluster, "sendmail"), cluster.lab.folder / "posts"
    node.start("hook.log", "/usr/bin/python3", "-c", SERVER, str(posts))
    wait_for(posts.exists, 10, "the web server does not start")
    assert "needs to=" in refusal(lambda: cluster.ask("alert", "set", "admins", "mail", "too=root")).text
    cluster.ask("alert", "set", "admins", "mail", "to=root", f"sendmail={mail.program}")
    cluster.ask("alert", "set", "chat", "webhook", "url=http://127.0.0.1:8099/sesame[1]", 'token=se"same\\')
    domus(node, "alert", "test")
    assert mail.file.read_text().startswith("To: root\nSubject: [") and "\n\nn2: this is a test" in mail.file.read_text()
    token, body = posts.read_text().splitlines()
    assert token == 'Bearer se"same\\' and json.loads(body)["sender"] == "n2" and "same" not in body

    cluster.ask("alert", "set", "chat", "webhook", "url=http://127.0.0.1:8099/sesame")
    mail.program.chmod(0o777)
    failed = node.exec("domus", "alert", "test", check=False)
    assert failed.returncode == 1 and "HTTP status 302" in failed.stderr and "others can change it" in failed.stderr
    assert "sesame" not in json.dumps([cluster.ask(*verb.split()) for verb in ("alert list", "events", "export", "status")])
    for name in ("admins", "chat"):
        cluster.ask("alert", "remove", name)
    assert "a space" in refusal(lambda: cluster.ask("alert", "set", "chat", "webhook", "url=http://127.0.0.1/ ")).text
    mail.program.chmod(0o755)
    for saved in (b"#!/bin/sh\r\n", b"\xef\xbb\xbf#!/bin/sh\n"):
        mail.program.write_bytes(saved)
        assert "Windows" in refusal(lambda: cluster.ask("alert", "set", "own", str(mail.program))).text


def test_the_leader_is_lost(cluster: Cluster) -> None:
    """One other node tells of it, once."""
    def health(name: str) -> tuple[int, str]:
        done = cluster.node(name).exec("domus", "status", "--exit-code", check=False)
        return done.returncode, done.stdout

    inbox, lost = Inbox(cluster, "pager"), cluster.leader()
    other = cluster.others(lost)[0].name
    cluster.ask("alert", "set", "pager", str(inbox.program), "key=a $b")
    assert health(other) == (0, "DOMUS OK - all is well | nodes_online=3 guests_running=0 problems=0\n")
    assert cluster.ask("status", "--exit-code")["health"] == {"grade": "OK", "problems": []}
    cluster.lab.isolate(lost)
    assert inbox.wait("node-lost")["params"] == {"key": "a $b"}
    assert health(other)[0] == 1 and f"WARNING - node {lost} is lost" in health(other)[1]
    wait_for(lambda: health(lost)[0] == 2, 10, "a node without a majority is not critical")
    cluster.node(lost).agent("stop")
    assert health(lost)[0] == 3
    cluster.repair()
    inbox.wait("node-back")
    assert [(alert["kind"], alert["subject"]) for alert in inbox.alerts()] == [("node-lost", lost), ("node-back", lost)]
