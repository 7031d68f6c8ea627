#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Measures the HTTPS API on three nodes with 300 guests, of which one runs. All clients ask n1.

The load is wrk with 32 connections and one token, over the paths in READS. The 500 event streams have five tokens and four addresses.
RUNS=N: the runs of each measurement (default 5). The figures go to BUILD/figures/web.json.
"""

from __future__ import annotations

import os
import re
import selectors
import signal
import subprocess
import sys
import time
from contextlib import contextmanager
from pathlib import Path

sys.dont_write_bytecode = True
HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent / "lab"), str(HERE.parent)]

from clusterkit import Cluster  # noqa: E402
from demo_measure import Figures, cpu_seconds  # noqa: E402
from demo_text import table  # noqa: E402
from figures import write  # noqa: E402
from labkit import Lab, domus  # noqa: E402
from webkit import PREFIX, ROLES, Screen, Web, until  # noqa: E402

RUNS = int(os.environ.get("RUNS") or 5)
GUESTS, STREAMS, LOAD_S, PICTURES = 300, 500, 5, 40
READS = ("/status", "/guests", "/guests?limit=50", "/nodes", "/events", *(f"/guests/g{number}" for number in range(5)))
# QEMU sends a picture every 30 ms, which is 7 MiB/s of a text screen, and of a still screen only every 3 s.
# So this boot sector sets the VESA mode of 1280x1024, and changes a pixel at each tick.
WIDE_SCREEN = (bytes.fromhex("b8024f bb1b01 cd10 6800a0 1f fb f4 fe060000 ebf8").ljust(510, b"\0") + b"\x55\xaa").ljust(1 << 20, b"\0")
SCRIPT = """
wrk.headers["Authorization"] = "Bearer %s"
paths, n = {%s}, 0
request = function() n = n + 1; return wrk.format(nil, paths[n %% #paths + 1]) end
"""
TITLES = {
    "api.reads_per_s": ("reads, with 500 streams open", ">= 2000"),
    "api.agent_percent": ("  the agent meanwhile, of one core", "< 5"),
    "api.lists_per_s": ("  only the list of all guests", ""),
    "api.failover_ms": ("from a crash to a running guest", ""),
    "api.loaded_failover_ms": ("  under that load", ""),
    "api.failover_ratio": ("  the ratio", "<= 1.2"),
    "api.event_ms": ("from a request to its event on all 500 streams", "<= 100"),
    "web.rss_mib": ("domus-webd's peak memory", "<= 50"),
    "relay.mib_per_s": ("the screen of a guest on another node", ">= 20"),
}


def read_all(connections, word):
    with selectors.DefaultSelector() as waiting:
        for connection in connections:
            waiting.register(connection, selectors.EVENT_READ, bytearray())
        while waiting.get_map():
            ready = waiting.select(30)
            assert ready, "the streams are silent"
            for key, _ in ready:
                data = key.fileobj.recv(65536)
                assert data, "a stream has ended"
                key.data.extend(data)
                if word in key.data:
                    waiting.unregister(key.fileobj)


@contextmanager
def streams(web, addresses, tokens):
    connections = []
    for number in range(STREAMS):
        client = web.client(tokens[number % len(tokens)])
        client.source = (addresses[number % len(addresses)], 0)
        connections.append(client.begin("GET", f"{PREFIX}/events/stream").sock)
    read_all(connections, b"event: status")
    yield connections
    for connection in connections:
        connection.close()


def start_load(web, paths, seconds):
    script = web.srv / "load.lua"
    script.write_text(SCRIPT % (web.tokens["viewer"], ", ".join(f'"{PREFIX}{path}"' for path in paths)))
    return subprocess.Popen(web.cluster.lab.switch.command("wrk", "-t1", "-c32", f"-d{seconds}", "--timeout", "30", "-s", str(script), web.url()),
                            stdout=subprocess.PIPE, text=True)


def rate_of(load):
    said = load.communicate()[0]
    assert "Non-2xx" not in said and "Socket errors" not in said, said
    return float(re.search(r"Requests/sec:\s+(\S+)", said)[1])


def measure_reads(web, figures):
    agent = web.cluster.node("n1").daemon_pid("agent")
    used = cpu_seconds(agent)
    figures.add("api.reads_per_s", "1/s", rate_of(start_load(web, READS, LOAD_S)))
    figures.add("api.agent_percent", "%", 100 * (cpu_seconds(agent) - used) / LOAD_S)
    figures.add("api.lists_per_s", "1/s", rate_of(start_load(web, ["/guests"], LOAD_S)))


def measure_event(web, connections, figures):
    word, began = f"mark{time.monotonic_ns()}", time.monotonic()
    request = web.admin.begin("PUT", f"{PREFIX}/guests/g0/group", {"group": word})
    read_all(connections, word.encode())
    figures.add_ms("api.event_ms", time.monotonic() - began)
    request.close()


def time_failover(web):
    """By the ledger's time of the start. n2 is drained, so the guest starts on the loaded node."""
    stream = web.client(node="n2").events("?subject=echo")
    crashed = time.time()
    web.cluster.node("n3").crash()
    return until(stream, lambda message: message["data"].get("state") == "running")[-1]["data"]["time_us"] / 1e6 - crashed


def prepare_failover(web):
    web.cluster.repair()
    web.await_nodes()
    web.admin("POST /nodes/n2/drain")
    web.admin("POST /guests/echo/stop", now=True)
    web.echo_guest("echo", on="n3")


def measure_relay(web, figures):
    screen = Screen(web.admin.console("wide", "vnc"))
    assert screen.size == bytes.fromhex("0500 0400")
    began = time.monotonic()
    total = sum(screen.picture() for _ in range(PICTURES))
    figures.add("relay.mib_per_s", "MiB/s", total / (1 << 20) / (time.monotonic() - began))
    screen.console.close()


def measure(web, figures):
    n1 = web.cluster.node("n1")
    addresses = [f"{n1.address.rpartition('.')[0]}.{number}" for number in range(240, 244)]
    tokens = [*ROLES, web.token("viewer/second")]
    for address in addresses:
        web.cluster.lab.switch.exec("ip", "address", "add", f"{address}/24", "dev", "br0")
    web.admin("PUT /uploads/wide", WIDE_SCREEN)
    web.admin("POST /volumes/default/wide/import", image="/uploads/wide")
    web.admin("POST /guests", name="wide", memory_mib=32, disks=[{"volume": "wide"}])
    web.admin("POST /guests/wide/start", on="n3")
    for number in range(GUESTS - 2):
        domus(n1, "guest", "define", "-", stdin=f'{{"name": "g{number}", "memory_mib": 32, "nics": [{{"bridge": "br0"}}]}}')
    web.echo_guest("echo")
    for _ in range(RUNS):
        measure_relay(web, figures)
    web.admin("POST /guests/wide/stop", now=True)
    for _ in range(RUNS):
        prepare_failover(web)
        quiet = time_failover(web)
        prepare_failover(web)
        with streams(web, addresses, tokens) as connections:
            for _ in range(3):
                measure_event(web, connections, figures)
            measure_reads(web, figures)
            load = start_load(web, READS, 120)
            loaded = time_failover(web)
            load.send_signal(signal.SIGINT)
            rate_of(load)
        figures.add("web.rss_mib", "MiB", int(re.search(r"VmHWM:\s+(\d+)", Path(f"/proc/{n1.daemon_pid('webd')}/status").read_text())[1]) / 1024)
        figures.add_ms("api.failover_ms", quiet)
        figures.add_ms("api.loaded_failover_ms", loaded)
        figures.add("api.failover_ratio", "", loaded / quiet)


def main():
    lab, figures = Lab("bench-web"), Figures()
    try:
        lab.up(3, web=True)
        cluster = Cluster(lab)
        cluster.form()
        measure(Web(cluster), figures)
    finally:
        lab.down()
    table(("", "median", "min", "max", "runs", "aim"), figures.rows(TITLES))
    write(lab.build, "web", figures.summary())


if __name__ == "__main__":
    main()
