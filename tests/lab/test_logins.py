# SPDX-License-Identifier: Apache-2.0
"""`domus web`, logins and console tickets with real agents and helpers. The account games plays domus-webd."""

from __future__ import annotations

import json
import subprocess

from clusterkit import Cluster, refusal
from labkit import domus, wait_for

PASSWORD = "open s\u00e9same"
EXPORT = "/var/lib/domus/export.json"
# One request. If a console comes with the reply, it has to echo.
CLIENT = r"""
import os, socket, sys
agent = socket.socket(socket.AF_UNIX)
agent.connect("\0domus@stream")
agent.sendall(sys.stdin.buffer.read() + b"\n")
reply, consoles, _, _ = socket.recv_fds(agent, 1, 1)
for console in consoles:
    os.set_blocking(console, True)
    os.write(console, b"\n")
    assert os.read(console, 1)
print('{"consoles":%d,' % len(consoles) + agent.makefile().readline())
"""
LISTENER = "import socket, sys; s = socket.create_server(('', 8443)); print(flush=True); sys.stdin.read()"


def call(node, method, token=None, **params):
    request = {"method": method, "params": params, "from": "192.0.2.7"} | ({"token": token} if token else {})
    done = node.exec("setpriv", "--reuid", "games", "--regid", "nogroup", "--clear-groups", "/usr/bin/python3", "-IS", "-c", CLIENT,
                     stdin=json.dumps(request))
    return json.loads(done.stdout)


def as_notepad_saves(text):
    return text.replace("\n", "\r\n").encode("utf-8-sig")


def turn_on(n1, n2):
    """Returns the session of the first link."""
    with subprocess.Popen(n2.command("/usr/bin/python3", "-c", LISTENER), stdin=subprocess.PIPE, stdout=subprocess.PIPE) as listener:
        listener.stdout.readline()
        said = n1.exec("domus", "web", "on", "--no-wait").stdout
    assert "nothing listens on n1;" in said and domus(n1, "web", "status")["certificate"]["fingerprint"] in said
    address, secret = said.split()[-1].split("/login#")
    assert address == f"https://{n1.address}:8443"
    session = call(n2, "web.login", link=secret)["result"]
    assert (session["user"], session["role"]) == ("admin", "admin")
    assert call(n1, "web.login", link=secret)["unauthenticated"]
    return session["secret"]


def check_certificates(n1, n2, srv):
    config = call(n2, "web.config")["result"]
    (srv / "ca.pem").write_text(n1.exec("domus", "web", "authority").stdout)
    n1.exec("openssl", "verify", "-x509_strict", "-CAfile", "/srv/ca.pem", "-verify_ip", n2.address, "-verify_hostname", "n2", stdin=config["certificate"])
    (srv / "own.pem").write_bytes(as_notepad_saves(config["key"].strip()) + as_notepad_saves(config["certificate"]) + b"B\xfcro\r\n")
    domus(n1, "web", "certificate", "/srv/own.pem", "/srv/own.pem")
    assert call(n1, "web.config")["result"]["own"] == {"certificate": config["certificate"], "key": config["key"]}
    (srv / "own.pem").write_text(config["certificate"], "utf-16")
    assert "UTF-16" in refusal(lambda: domus(n1, "web", "certificate", "/srv/own.pem", "/srv/own.pem")).text


def check_console(cluster, session):
    n1, n2 = cluster.lab.nodes
    cluster.run("web1", "n2")
    ticket = call(n1, "console.ticket", session, name="web1", open="serial0")["result"]["ticket"]
    assert call(n1, "console.redeem", ticket=ticket)["result"] == {"here": False, "node": "n2"}
    assert call(n2, "console.redeem", ticket=ticket)["consoles"] == 1
    assert call(n2, "console.redeem", ticket=ticket)["unauthenticated"]


def check_passwords(n1, srv):
    domus(n1, "user", "create", "anna", "role=operator")
    (srv / "password").write_bytes(as_notepad_saves("the first one\n\n"))
    domus(n1, "user", "password", "anna", "--password-file", "/srv/password")
    (srv / "session").write_text(call(n1, "web.login", user="anna", password="the first one")["result"]["secret"])
    (srv / "password").write_bytes(as_notepad_saves(f"the first one\n{PASSWORD}"))
    assert "one line" in refusal(lambda: domus(n1, "user", "password", "anna", "--password-file", "/srv/password")).text
    n1.shell("DOMUS_TOKEN_FILE=/srv/session domus user password --password-file /srv/password")
    assert call(n1, "web.login", user="anna", password="the first one")["unauthenticated"]
    (wrong,) = domus(n1, "audit", "--user", "anna", "--refused")
    assert (wrong["method"], wrong["credential"], wrong["from"]) == ("login", "password", "192.0.2.7")
    assert n1.exec("domus", "user", "totp", "admin").stdout.startswith("otpauth://")


def check_disaster(cluster):
    """n1 restarts without a majority, and then begins anew from an export."""
    n1, n2 = cluster.lab.nodes
    before = call(n1, "web.config")["result"]
    domus(n1, "ledger", "export", EXPORT)
    n2.agent("kill")
    n1.agent("restart")
    wait_for(lambda: cluster.status(n1).get("role") == "voter", 20, "n1 is not back")
    assert call(n1, "web.config")["result"]["certificate"] == before["certificate"]
    assert call(n1, "web.login", user="anna", password=PASSWORD)["result"]["role"] == "viewer"
    n1.agent("stop")
    n1.shell("rm /var/lib/domus/ledger.db*")
    n1.agent("start")
    wait_for(lambda: cluster.status(n1).get("role") == "blank" and cluster.status(n1)["quorate"], 20, "n1 is not back")
    domus(n1, "ledger", "import", EXPORT, "--yes")
    after = call(n1, "web.config")["result"]
    assert all(after[key] == before[key] for key in ("authority", "certificate", "own"))
    assert call(n1, "web.login", user="anna", password=PASSWORD)["result"]["role"] == "operator"


def test_from_the_first_link_to_a_disaster(make_lab):
    cluster = Cluster(make_lab(2, agent_args=["--web-user", "games", "--debug"]))
    cluster.form()
    (n1, n2), srv = cluster.lab.nodes, cluster.lab.folder / "srv"
    session = turn_on(n1, n2)
    check_certificates(n1, n2, srv)
    check_console(cluster, session)
    check_passwords(n1, srv)
    check_disaster(cluster)
    told = (n1.folder / "agentd.log").read_text() + n1.exec("domus", "events").stdout
    assert not [secret for secret in (session, "the first one", "PRIVATE KEY", "$y$") if secret in told]
