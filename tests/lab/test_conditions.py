# SPDX-License-Identifier: Apache-2.0
"""What a script relies on: requests that can be repeated or made conditional, and errors as JSON."""

from __future__ import annotations

import json

from clusterkit import Cluster
from labkit import Node, domus, wait_for

SPEC = json.dumps({"name": "once", "memory_mib": 64})


def error(node: Node, *words: str, stdin: str | None = None) -> tuple[int, str]:
    done = node.exec("domus", *words, "--json", check=False, stdin=stdin)
    told = json.loads(done.stdout)["error"]
    assert told["message"] in done.stderr
    return done.returncode, told["code"]


def test_a_key_holds_on_every_node_and_after_a_restart(cluster: Cluster) -> None:
    first, second, third = cluster.lab.nodes
    start = ("guest", "start", "once", "--idempotency-key", "deploy 17")
    cluster.ask("guest", "define", "-", stdin=SPEC)
    assert domus(first, *start)["state"] == "running"
    cluster.ask("guest", "destroy", "once")
    index = domus(second, *start)["index"]
    third.power_off()
    cluster.repair()
    assert domus(third, *start) == {"index": index, "name": "once", "repeated": True}
    assert error(third, "guest", "reboot", *start[2:]) == (4, "key-reused")
    assert cluster.guest("once")["desired"] == "stopped"
    cluster.ask("guest", "delete", "once")


def test_conditions_and_errors(cluster: Cluster) -> None:
    node = cluster.lab.nodes[0]
    domus(node, "guest", "define", "-", "--only-new", stdin=SPEC)
    assert error(node, "guest", "define", "-", "--only-new", stdin=SPEC) == (4, "exists")
    seen = str(domus(node, "guest", "show", "once")["revision"])
    domus(node, "guest", "set", "once", "vcpus=2", "--if-revision", seen)
    for words in (("set", "once", "vcpus=3"), ("disk", "add", "once", "4M"), ("start", "once"), ("delete", "once", "--disks")):
        assert error(node, "guest", *words, "--if-revision", seen) == (4, "changed")
    wait_for(lambda: not [v for v in cluster.ask("volume", "list") if v["name"].startswith("once")], 10, "no disk is left", 0.1)
    assert error(node, "guest", "start", "once", "--if-revision", "") == (2, "bad-request")
    assert error(node, "guest", "start", "on*", "--if-revision", seen) == (2, "bad-request")
    assert error(node, "guest", "start", "--nonsense") == (2, "bad-request")
    assert error(node, "guest", "show", "nobody") == (3, "not-found")
    assert error(node, "status", "--socket", "none") == (7, "no-agent")
    domus(node, "guest", "delete", "once", "--if-revision", str(domus(node, "guest", "show", "once")["revision"]))
