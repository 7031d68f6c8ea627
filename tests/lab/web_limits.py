# SPDX-License-Identifier: Apache-2.0
"""Bad, slow and repeated requests; credentials; certificates; uploads; a node without a majority or an agent."""

from __future__ import annotations

import hashlib
import os
import select
import ssl
import subprocess

import pytest

from labkit import domus, wait_for
from webkit import PREFIX, until

MIB = 1 << 20


def head(client, line, *headers):
    verb, path = line.split()
    return "\r\n".join((f"{verb} {PREFIX}{path} HTTP/1.1", "Host: lab", f"Authorization: {client.headers['Authorization']}", *headers, "", "")).encode()


def status_of(client, data):
    with client.connect() as connection:
        connection.sendall(data)
        return int(connection.recv(12)[9:])


class TestLimits:
    def test_bad_requests(self, web):
        api = web.admin
        for line, body, status, words in (
                ("GET /nothing", None, 404, "openapi.json"), ("DELETE /status", None, 405, "GET"), ("GET /guests?colour=red", None, 400, "takes usage"),
                ("GET /guests?limit=0", None, 400, "from 1"), ("GET /guests?limit=1&limit=2", None, 400, "repeated"), ("GET /guests/%ff", None, 400, "a name"),
                ("DELETE /guests/*", None, 400, "a name"), ("DELETE /guests/--force", None, 400, "a name"), ("DELETE /guests/a%00b", None, 400, "%00"),
                ("DELETE /guests/a%2Fmedia", None, 400, "%2F"), ("POST /guests/a/start?plan=", None, 400, "true or false"),
                ("POST /guests/a/stop?now=true", None, 400, "JSON body"), ("POST /guests/a/start", {"plan": True}, 400, "query"),
                ("POST /guests", None, 400, "empty"), ("POST /guests", b"[]", 400, "object"), ("POST /guests", b'{"a":1,"a":2}', 400, "duplicate"),
                ("POST /guests", b"[" * 9999, 400, "deeper"), ("POST /guests", "{}".encode("utf-16"), 400, "UTF-16"),
                ("POST /guests", b" " * (4 * MIB), 413, "128 KiB"), ("POST /guests", iter([b" " * MIB]), 413, "128 KiB"),
                ("POST /guests/a/stop", iter([b"\xef\xbb\xbf{\r\n", b"}"]), 404, "no such guest"), ("GET /console?ticket=a", None, 426, "WebSocket")):
            assert words in api(line, body, status=status)["detail"], line
        assert "sesame" not in api("POST /session", b'{"password": sesame}', status=400)["detail"]
        assert status_of(api, head(api, "GET /status", "Long: " + "a" * 20000)) == 431
        assert status_of(api, head(api, "POST /guests", "Content-Length: -1")) == 400
        assert status_of(api, head(api, "POST /cluster/arm", "Content-Length: 5", "Transfer-Encoding: chunked") + b"0\r\n\r\n") == 400
        assert status_of(api, head(api, "HEAD /events/stream")) == 200
        with api.plain() as connection:
            connection.sendall(b"GET / HTTP/1.0\r\n\r\n")
            assert b"https://" in connection.recv(999)
        with api.connect() as connection:
            connection.sendall(head(api, "GET /session") * 99 + head(api, "GET /session", "Connection: close"))
            assert connection.makefile("rb").read().count(b"200 OK") == 100

    def test_slow_half_sent_and_many(self, web):
        """The slow ones send a byte each second."""
        api = web.admin
        silent, slow = api.plain(), [api.connect() for _ in range(3)]
        slow[0].sendall(b"GET /")
        slow[1].sendall(head(api, "POST /guests", "Content-Length: 999"))
        slow[2].sendall(head(api, "HEAD /session"))
        assert b"200 OK" in slow[2].recv(999)
        with api.connect() as half:
            half.sendall(head(api, "POST /users", "Content-Length: 99") + b'{"name": "half"}')
        crowd = [api.plain() for _ in range(254)]
        assert "256 connections" in api("GET /status", status=429)["detail"]
        assert "401" in web.cluster.node("n2").exec("curl", "-s", "--noproxy", "*", "--cacert", web.authority, f"{web.url()}/metrics").stdout
        while not select.select([silent], [], [], 1)[0]:
            for connection in slow:
                connection.sendall(b"a")
        assert not silent.recv(1) and all(b"408" in connection.recv(999) for connection in slow)
        for connection in crowd + slow:
            connection.close()
        web.await_nodes()
        assert not api("GET /users?name=half")

    def test_credentials(self, web):
        n1, nobody = web.cluster.node("n1"), web.client(None)
        domus(n1, "user", "create", "www-data", "role=admin", "unix=true")
        assert n1.exec("env", "-C", str(web.cluster.lab.build / "bin"), "setpriv", "--reuid", "www-data", "--regid", "www-data", "--clear-groups",
                       "./domus", "status", check=False).returncode == 8
        domus(n1, "user", "delete", "www-data")
        web.client("domus_1")("GET /status", status=401)
        brief, revoked = web.client(web.token("viewer/brief", "expires=2s")), web.client(web.token("viewer/revoked"))
        revoked("GET /status")
        web.admin("DELETE /tokens/viewer/revoked")
        revoked("GET /status", status=401)
        wait_for(lambda: "expired" in str(brief.request("GET", "/status").body), 30, "it does not expire", 0.2)

        for number in range(10):
            web.client(web.admin("POST /tokens", name=f"new{number}")["secret"], "n3")("GET /session")

        link = n1.exec("domus", "web", "login", "admin").stdout.split("#")[1].split()[0]
        nobody("POST /session", link=link, headers={"Origin": "https://other.example"}, status=403)
        cookie, *attributes = nobody.request("POST", "/session", {"link": link}).headers["Set-Cookie"].split("; ")
        assert {"Secure", "HttpOnly", "SameSite=Strict"} < set(attributes)
        nobody("POST /session", link=link, status=401)
        web.client(None, "n3")("POST /cluster/arm", headers={"Cookie": cookie, "Origin": web.url("n3"), "X-Forwarded-For": "192.0.2.9"})
        for origin in ("null", web.url("n2"), web.url().replace("8443", "8444")):
            nobody("POST /cluster/disarm", headers={"Cookie": cookie, "Origin": origin}, status=403)
        assert [one["from"][-4:] for one in domus(n1, "audit", "--user", "admin") if one["method"] == "arm"] == [".254"]
        nobody("DELETE /session", headers={"Cookie": cookie})
        nobody("GET /session", headers={"Cookie": cookie}, status=401)

    def test_an_own_certificate_needs_no_restart(self, web):
        n1, own = web.cluster.node("n1"), web.srv / "own.pem"
        web.echo_guest("echo", on="n2")
        subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=own", "-keyout", own, "-out", own,
                        "-addext", "subjectAltName=" + ",".join(f"IP:{node.address}" for node in web.cluster.lab.nodes)], capture_output=True, check=True)
        before, web.tls = web.tls, ssl.create_default_context(cafile=own)
        try:
            with pytest.raises(ssl.SSLError):
                web.admin.connect()
            domus(n1, "web", "certificate", "/srv/own.pem", "/srv/own.pem")
            web.await_nodes()
            web.admin("GET /guests/echo/screenshot")
            assert web.admin("GET /web")["own"]
        finally:
            web.tls = before
            domus(n1, "web", "certificate", "none")

    def test_an_upload_is_resumed(self, web):
        api, data = web.client("operator"), os.urandom(24 * MIB)

        def piece(first, end):
            return api.request("PUT", "/uploads/big", data[first:end], {"Content-Range": f"bytes {first}-{end - 1}/{len(data)}"})
        assert status_of(api, head(api, "PUT /uploads/big", f"Content-Length: {1 << 49}", "Expect: 100-continue")) == 409
        with api.connect() as connection:
            connection.sendall(head(api, "PUT /uploads/big", f"Content-Length: {len(data)}") + data[:9 * MIB])
            wait_for(lambda: api.request("GET", "/uploads/big").body.get("received") == 9 * MIB, 30, "it does not arrive", 0.05)
            web.cluster.node("n1").agent("restart")
            assert b'"code":"no-agent"' in connection.recv(MIB)
        web.await_nodes()
        api("POST /volumes/default/big/import", image="/uploads/big", status=404)
        web.admin("GET /uploads/big", status=404)
        assert not piece(9 * MIB, 10 * MIB).body["complete"]
        assert str(10 * MIB) in piece(9 * MIB, 10 * MIB).body["detail"]
        assert piece(10 * MIB, len(data)).body["complete"]
        api("POST /volumes/default/big/import", image="/uploads/big", sha256=hashlib.sha256(data).hexdigest())
        assert web.cluster.disk("big").read_bytes() == data

    def test_a_node_without_a_majority_or_an_agent(self, web):
        api, n3 = web.client(node="n3"), web.cluster.node("n3")
        web.echo_guest("echo")
        assert api("GET /redfish/v1/Systems/echo")["PowerState"] == "Off"
        stream = api.events()
        web.cluster.ask("disarm")
        web.cluster.lab.cut("n3", "n1")
        web.cluster.lab.cut("n3", "n2")
        api("GET /redfish/v1/Systems/echo", status=503)
        until(stream, lambda message: message["data"].get("current") is False)
        assert api.request("GET", "/guests").headers["Domus-Current"] == "false"
        assert b'node="n3"} 0' in api("GET /metrics").split(b"\n")[2]
        for line in ("POST /guests/echo/start", "POST /cluster/arm", "DELETE /guests/echo?disks=true"):
            assert api(line, status=503)["code"] == "not-quorate"
        n3.agent("stop")
        assert api("GET /guests?current=true", status=503)["code"] == "no-agent"
        web.cluster.repair()
        web.cluster.ask("arm")
        until(stream, lambda message: message["data"].get("kind") == "cluster.armed")
