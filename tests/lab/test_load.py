# SPDX-License-Identifier: Apache-2.0
"""The history of load, and what is known about the inside of guests. A second stands for a minute here."""

from __future__ import annotations

import csv
import json
from typing import Iterator

import pytest

from clusterkit import Cluster
from labkit import Lab, Node, domus, guest_address, wait_for
from shellkit import Shell

ANSWERS = {"host-name": {"host-name": "shop\u001b[2J"},
           "osinfo": {"pretty-name": "Lab Linux", "kernel-release": "6.1"},
           "interfaces": [{"ip-addresses": [{"ip-address": "127.0.0.1"}, {"ip-address": "192.0.2.7"}]}],
           "fsinfo": [{"mountpoint": "/", "type": "ext4", "used-bytes": 1 << 20, "total-bytes": 4 << 20}]}
AGENT = ("exec <>$(ls /dev/vport*) >&0; while :; do read -r l || usleep 20000; case $l in "
         """*sync*) echo "{\\"return\\":$(echo $l | tr -dc 0-9)}";; """ +
         "".join(f"*{word}*) printf '%s\\n' '{json.dumps({'return': answer})}';; " for word, answer in ANSWERS.items()) +
         "esac; done")


@pytest.fixture(scope="module")
def site() -> Iterator[Cluster]:
    lab = Lab("test-load")
    try:
        lab.up(3, agent_args=["--history-interval", "1"])
        cluster = Cluster(lab)
        cluster.form()
        yield cluster
    finally:
        lab.down()


def points(node: Node, *words: str, metric: str = "cpu_us_per_s") -> dict[int, int]:
    """The values of one series, by their second."""
    (series,) = domus(node, "top", "--since", "20min", *words)["series"]
    values = series["metrics"].get(metric, {}).get("values", [])
    return {series["since_us"] // 10**6 + i: value for i, value in enumerate(values) if value is not None}


def more_than(node: Node, earlier: dict[int, int], guest: str) -> dict[int, int]:
    """Waits until a node has the points of these seconds, and two later ones."""
    def find() -> dict[int, int] | None:
        now = points(node, guest)
        later = [second for second in now if second > max(earlier, default=0)]
        return now if set(earlier) <= set(now) and len(later) >= 2 else None
    return wait_for(find, 60, f"{node.name} lacks history of {guest}", 0.3)


def test_history_survives_a_migration_a_crash_and_a_damaged_file(site: Cluster) -> None:
    n1, n2, n3 = site.lab.nodes
    site.run("web1", on="n1")
    on_n1 = more_than(n3, {}, "web1")
    assert max(on_n1.values()) > 0
    site.ask("guest", "migrate", "web1", "n2")
    n1.crash()
    site.wait_node("n1", "lost")
    without_n1 = more_than(n3, more_than(n3, on_n1, "web1"), "web1")
    site.repair()
    assert without_n1.items() <= more_than(n1, without_n1, "web1").items()

    (file,) = n2.folder.rglob("history.db")
    n2.agent("stop")
    file.write_bytes(b"damage" * 1000)
    n2.agent("start")
    site.settle()
    more_than(n2, without_n1, "web1")
    assert file.with_name("history.db.damaged").exists()


def test_nodes_pools_and_formats(site: Cluster) -> None:
    n1 = site.node("n1")
    site.run("web1")
    more_than(n1, {}, "web1")
    assert points(n1, "web1", metric="cpu_wait_us_per_s")
    assert min(wait_for(lambda: points(n1, "--node", "n3", metric="resident_bytes"), 30, "no node").values()) > 1 << 20
    assert min(wait_for(lambda: points(n1, "--pool", "default", metric="total_bytes"), 60, "no pool").values()) > 1 << 20
    rows = list(csv.DictReader(n1.exec("domus", "top", "--since", "20min", "--csv").stdout.splitlines()))
    assert {row["name"] for row in rows} >= {"n1", "n2", "n3", "web1", "default"}
    for words in (("top",), ("top", "--since", "1d")):
        drawn = n1.exec("domus", *words).stdout
        assert {line.split()[0] for line in drawn.splitlines() if line} >= {"NODE", "n1", "n2", "n3", "GUEST", "web1"}
    wait_for(lambda: all(node["usage"] for node in domus(n1, "top", "--node", "*")), 30, "a node has no figures")


def test_a_limited_user_sees_no_load_from_before_its_group(site: Cluster) -> None:
    n1 = site.node("n1")
    domus(n1, "guest", "create", "-", stdin=json.dumps({"name": "lent", "memory_mib": 32}))
    before = more_than(n1, {}, "lent")
    domus(n1, "guest", "group", "lent", "shop")
    domus(n1, "user", "create", "anna", "groups=shop")
    token = n1.exec("domus", "token", "create", "anna/top").stdout.strip()

    def seconds() -> list[int]:
        said = n1.exec("env", f"DOMUS_TOKEN={token}", "domus", "top", "--since", "20min", "--json").stdout
        (series,) = json.loads(said)["result"]["series"]
        values = series["metrics"].get("cpu_us_per_s", {}).get("values", [])
        return [series["since_us"] // 10**6 + i for i, value in enumerate(values) if value is not None]
    assert min(wait_for(seconds, 60, "anna sees no load", 0.3)) > max(before)
    domus(n1, "guest", "destroy", "lent")


def info(site: Cluster, guest: str, key: str, wanted: object) -> dict:
    """Waits until all nodes show that."""
    def find() -> list[dict] | None:
        shown = [domus(node, "guest", "show", guest)["info"] or {} for node in site.lab.nodes]
        return shown if all(one.get(key) == wanted for one in shown) else None
    return wait_for(find, 90, f"{guest}: {key} is not {wanted}", 0.3)[0]


def test_the_address_of_a_guest_without_an_agent(site: Cluster) -> None:
    site.run("web1", on="n2")
    address = guest_address(site.numbers["web1"])
    assert info(site, "web1", "addresses", [address])["addresses_from"] == "network"
    site.ask("guest", "migrate", "web1", "n3")
    site.node("n3").agent("restart")
    site.settle()
    info(site, "web1", "addresses", [address])
    assert address in site.node("n1").exec("domus", "guest", "list").stdout
    site.ask("guest", "stop", "web1", "--now")
    info(site, "web1", "addresses", None)


def test_what_a_guest_agent_says(site: Cluster) -> None:
    guest = Shell(site, "talks").create(guest_agent=True)
    guest(f"({AGENT}) 2>/dev/null & echo $! >/pid")
    told = info(site, "talks", "filesystems", [{"mountpoint": "/", "type": "ext4", "used_bytes": 1 << 20, "total_bytes": 4 << 20}])
    assert (told["addresses"], told["hostname"], told["os"]) == (["192.0.2.7"], "shop?[2J", "Lab Linux")
    assert "/ (ext4): 25 % of 4 MiB used" in site.node("n2").exec("domus", "guest", "show", "talks").stdout
    guest("kill $(cat /pid)")
    info(site, "talks", "hostname", None)
