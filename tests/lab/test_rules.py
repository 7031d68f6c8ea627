# SPDX-License-Identifier: Apache-2.0
"""Rules that need a real guest's word, or a real stream: readiness, and limits of migrations."""

from __future__ import annotations

from typing import Callable, Iterator

import pytest

from clusterkit import Cluster, refusal
from labkit import domus, get_page, guest_address, wait_for


@pytest.fixture
def rules(cluster: Cluster) -> Iterator[Callable[[str], None]]:
    """Puts rules in force; afterwards there are none."""
    def apply(text: str) -> None:
        cluster.ask("policy", "apply", "-", stdin=text)

    yield apply
    cluster.ask("policy", "apply", "-", "--force", stdin="")


def test_waits_until_ready(cluster: Cluster, rules: Callable[[str], None]) -> None:
    """An application starts when the database's guest says that it is ready: by its port, not by running."""
    cluster.define("db1", guest_agent=True)
    cluster.define("app1")
    rules("order db1 ready then app1\n")
    cluster.run("db1", on="n1")
    assert cluster.guest("db1")["ready"] is False
    cluster.ask("guest", "start", "app1", "--no-wait")
    waits = cluster.wait_guest("app1", reason="waits until db1 is ready (line 1)")
    assert waits["state"] == "stopped"
    cluster.page("db1", page="/ready")
    cluster.wait_guest("db1", ready=True)
    cluster.page("app1")
    assert "guest.ready" in [reason["kind"] for reason in cluster.ask("why", "db1")["reasons"]]


def test_stays_ready(cluster: Cluster) -> None:
    """Its word goes with it in a migration, outlives an agent, and ends with its boot; each change is told once."""
    cluster.define("db1", guest_agent=True)
    boot = cluster.run("db1", on="n1").boot
    if not cluster.guest("db1")["ready"]:
        cluster.page("db1", page="/ready")
        cluster.wait_guest("db1", ready=True)
    mark = cluster.mark()
    cluster.ask("guest", "migrate", "db1", "n2")
    cluster.node("n2").agent("kill")
    cluster.node("n2").agent("start")
    cluster.settle()
    cluster.page("db1", page="/unready")
    cluster.wait_guest("db1", ready=False)
    cluster.page("db1", page="/ready")
    cluster.wait_guest("db1", ready=True)
    get_page(cluster.lab, guest_address(cluster.numbers["db1"]), "/reboot", limit_ms=1000)
    cluster.wait_guest("db1", ready=False)
    assert cluster.page("db1", other_than=boot).boot != boot
    said = [event for event in cluster.events(mark) if "ready" in event]
    assert said == ["db1: no longer reports that it is ready", "db1: reports that it is ready",
                    "db1: no longer reports that it is ready"]


def test_bandwidth(cluster: Cluster, rules: Callable[[str], None]) -> None:
    """A stream is as slow as a rule wants it: a guest that has more to send than a second's worth takes longer."""
    cluster.run("web1", on="n1")
    cluster.ask("guest", "migrate", "web1", "n2")
    free = cluster.guest("web1")["last_move"]["total_ms"]
    rules("migrate at most 5 MiB/s\n")
    cluster.ask("guest", "migrate", "web1", "n1", timeout=120)
    slow = cluster.guest("web1")["last_move"]["total_ms"]
    assert slow > 1000 and slow > 2 * free, (free, slow)


def test_shutdown(cluster: Cluster) -> None:
    """A node that is asked to shut itself down is empty when the verb returns; nobody misses it, and it is open again after a boot."""
    before = cluster.run("web1", on="n2")
    mark = cluster.mark()
    domus(cluster.node("n2"), "node", "shutdown", timeout=120)
    assert cluster.guest("web1")["node"] != "n2" and cluster.page().boot == before.boot
    assert cluster.node_state("n2")["shutdown"] == "migrate"
    cluster.node("n2").crash()
    cluster.wait_node("n2", "lost")
    cluster.lab.boot("n2")
    cluster.wait_node("n2", "online")
    assert not any("fenced" in event for event in cluster.events(mark))


def test_shutdown_awaited(cluster: Cluster, rules: Callable[[str], None]) -> None:
    """By a rule its guests power off, wait for it though others have room, and start there when it is back."""
    rules("shutdown node n2 wait\n")
    before = cluster.run("web1", on="n2")
    told = cluster.page(page="/count").count
    cluster.ask("node", "shutdown", "n2", timeout=120)
    cluster.wait_guest(state="recovering", reason="waits for n2, which is shut down")
    assert cluster.processes() == {}
    cluster.node("n2").crash()
    cluster.wait_node("n2", "lost")
    cluster.lab.boot("n2")
    cluster.wait_guest(state="running", node="n2")
    after = cluster.page(other_than=before.boot)
    assert after.count >= told


def test_a_site_is_switched_off(cluster: Cluster) -> None:
    """The last host has no majority: it asks its guest to power off all the same, and the guest starts again when the cluster is back."""
    before = cluster.run("web1", on="n3")
    last = cluster.node("n3")
    for name in ("n1", "n2"):
        cluster.node(name).crash()
    wait_for(lambda: not cluster.status(last).get("current"), 20, "n3 does not notice that it is alone")
    stop = refusal(lambda: domus(last, "guest", "stop", "web1", timeout=60))
    assert "domus node shutdown --stop" in stop.text, stop
    said = domus(last, "node", "shutdown", "--stop", timeout=120)
    assert said["alone"] and not said["left"]
    assert not last.guests()
    for name in ("n1", "n2"):
        cluster.lab.boot(name)
    assert cluster.page("web1", other_than=before.boot).boot != before.boot     # until n3 reports, the ledger has the old run
    assert cluster.wait_guest("web1", state="running")["node"] != "n3"
    cluster.ask("node", "activate", "n3")
