# SPDX-License-Identifier: Apache-2.0
"""Events and consoles."""

from __future__ import annotations

import pytest
import websocket

import echoguest
from webkit import Screen, until


def is_about(subject):
    return lambda message: message["data"].get("subject") == subject


def events_in(messages):
    return [message["data"] for message in messages if message["type"] == "message"]


def refusal_of(opening):
    with pytest.raises(websocket.WebSocketBadStatusException) as refused:
        opening()
    return refused.value.status_code


class TestStreams:
    @pytest.mark.parametrize("by_websocket", (False, True))
    def test_events_are_filtered_resumed_and_revoked(self, web, by_websocket):
        api, mine = web.admin, f"mine{by_websocket:d}"
        limited = web.client(web.token("limited/stream")).events(by_websocket=by_websocket)
        last = next(api.events(by_websocket=by_websocket))["id"]
        web.echo_guest("echo")
        for number in range(60):
            api("PUT /guests/echo/group", group=f"g{by_websocket:d}-{number}")
        api("POST /guests", name=mine, memory_mib=32)
        api(f"PUT /guests/{mine}/group", group="shop")
        assert [event["kind"] for event in events_in(until(limited, is_about(mine)))] == ["guest.grouped"]

        resumed = web.client(node="n3").events(f"?after={last if by_websocket else 0}", {"Last-Event-ID": last}, by_websocket)
        got = events_in(until(resumed, is_about(mine)))
        assert len(got) > 60 and got == api(f"GET /events?after={last}&max={len(got)}")["events"]
        assert len(events_in(until(api.events(f"?after=0&kind=guest.def*&subject={mine}", by_websocket=by_websocket), is_about(mine)))) == 1
        assert [event["kind"] for event in api(f"GET /events?kind=guest.def*&subject={mine}&severity=info&max=1")["events"]] == ["guest.defined"]
        api("DELETE /tokens/limited/stream")
        assert until(limited, lambda message: message["type"] == "end") and not list(limited)

    @pytest.mark.parametrize("node", ("n1", "n2"))
    def test_consoles_from_any_node(self, web, node):
        web.echo_guest("echo", on="n2")
        echoguest.wait_for_echo(web.cluster.node("n2"), "echo")
        user = web.client(web.token("user/console"), node)
        path = f"/console?ticket={user('POST /guests/echo/console', open='serial0')['ticket']}"
        assert refusal_of(lambda: user.websocket(path, "https://other.example")) == 403
        serial = web.client(None, node).websocket(path)
        assert refusal_of(lambda: user.websocket(path)) == 401
        serial.ping("not for the guest")
        serial.send_binary(b"\xff")
        assert serial.recv() == b"\xff"
        user("POST /guests/echo/keys", keys="k")
        assert serial.recv() == b"k"

        screen = Screen(user.console("echo", "vnc"))
        screen.console.send_binary(b"\6\0\0\0" + (1000000).to_bytes(4, "big") + bytes(1000000))      # a clipboard
        assert sum(screen.picture() for _ in range(20)) > 16 << 20
        web.admin("DELETE /tokens/user/console")
        assert not serial.recv() and not screen.console.recv()

    def test_a_console_ends_with_its_agent_and_names_a_missing_server(self, web):
        n2 = web.cluster.node("n2")
        web.echo_guest("echo", on="n2")
        serial = web.admin.console("echo", "serial0")
        n2.agent("kill")
        n2.agent("start")
        while serial.recv():
            pass
        n2.daemon("webd", "stop")
        assert "n2" in web.admin("GET /guests/echo/screenshot", status=502)["detail"]
        assert "n2" in web.admin("GET /nodes/n2/check", status=502)["detail"]
        web.await_nodes()
