# SPDX-License-Identifier: Apache-2.0
"""The ledger in the hands of people: what is set up unwisely, what it looks like, and a cluster out of an export."""

from __future__ import annotations

import json

from clusterkit import REFUSED, Cluster, refusal
from labkit import Node, domus, wait_for

USAGE = 2
WARNINGS, ERRORS = 1, 2
EXPORT = "/var/lib/domus/export.json"


def check(node: Node) -> tuple[int, dict[tuple[str, str], str]]:
    """The exit status of `domus check` on a node, and what it found, by weight and subject."""
    done = node.exec("domus", "check", "--json", check=False, timeout=30)
    found = json.loads(done.stdout)["result"]["findings"]
    assert all(len(one["why"]) > 20 and len(one["do"]) > 10 for one in found)
    said: dict[tuple[str, str], str] = {}
    for one in found:
        key = (one["severity"], one["about"])
        said[key] = f"{said[key]}; {one['what']}" if key in said else one["what"]
    return done.returncode, said


def test_check(cluster: Cluster) -> None:
    """The lab's ring is open and has one link; what is taken away is missed by the nodes that miss it; it works without corosync."""
    one, three = cluster.node("n1"), cluster.node("n3")
    status, said = check(one)
    assert status in (WARNINGS, ERRORS)     # the lab's own folder may be in memory
    assert "neither encrypted nor authenticated" in said["warning", "corosync"]
    assert "one link only" in said["note", "corosync"]
    assert not [about for _, about in said if about.startswith(("node ", "pool "))], said
    cluster.ask("fence", "set", "n2", "none")
    (cluster.lab.folder / "srv/gone").mkdir()
    cluster.ask("pool", "create", "gone", "/srv/gone")
    (cluster.lab.folder / "srv/gone").rename(cluster.lab.folder / "srv/away")     # in one step: agents are marking it
    status, said = check(one)
    assert status == ERRORS
    assert "no fence device" in said["warning", "node n2"]
    assert "the directory is not there" in said["error", "pool gone"]
    cluster.set_fence("n2")
    cluster.ask("pool", "delete", "gone")
    three.corosync("kill")
    try:
        wait_for(lambda: cluster.status(three).get("current") is False, 20, "n3 does not notice that corosync is gone")
        status, said = check(three)
        assert status == ERRORS
        assert said["error", "corosync"] == "its settings cannot be read"
        assert "check that it runs" in said["error", "this node"]
    finally:
        three.corosync("start")


def test_status(cluster: Cluster) -> None:
    """All voters have what is committed, with the same digest; the log is whole, and the disk was measured."""
    cluster.settle()
    said = [domus(node, "ledger", "status") for node in cluster.lab.nodes]
    for one in said:
        assert (one["role"], one["open"], one["alarms"]) == ("voter", True, [])
        assert one["log"]["first"] == one["snapshot"]["index"] + 1
        assert one["log"]["last"] >= one["committed"] >= one["applied"] > 0
        assert one["database_bytes"] > 4096 and one["writes"]["count"] > 0
        assert 0 < one["writes"]["p50_us"] <= one["writes"]["p99_us"] <= one["writes"]["max_us"]
        assert [(voter["name"], voter["here"]) for voter in one["voters"]] == [("n1", True), ("n2", True), ("n3", True)]
        assert one["store"] in [voter["store"] for voter in one["voters"] if voter["name"] == one["node"]]
    assert len({one["cluster_id"] for one in said}) == 1 and len({one["store"] for one in said}) == 3


def test_a_cluster_out_of_an_export(cluster: Cluster) -> None:
    """All ledgers are lost; one node is born anew with what was exported, the others join; the guest never stopped."""
    booted = cluster.run("web1", on="n1").boot
    one, two, three = cluster.lab.nodes
    cluster.settle()
    before = domus(one, "status")
    head = domus(one, "ledger", "export", EXPORT)
    path = one.folder / "lib/domus/export.json"
    assert path.stat().st_mode & 0o777 == 0o600
    exported = json.loads(path.read_text())
    assert (exported["index"], exported["digest"]) == (head["index"], head["digest"])
    assert "web1" in [guest["name"] for guest in exported["state"]["model"]["guests"]]
    cluster.wait_event("ledger exported at index", 0)
    there = refusal(lambda: domus(one, "ledger", "import", EXPORT, "--yes"))
    assert (there.status, "already" in there.text) == (REFUSED, True)

    for node in cluster.lab.nodes:
        node.agent("stop")
        for file in (node.folder / "lib/domus").glob("ledger.db*"):
            file.unlink()
    for node in cluster.lab.nodes:
        node.agent("start")
    wait_for(lambda: cluster.status(one).get("role") == "blank" and cluster.status(one)["quorate"], 20, "n1 is not back")
    assert domus(one, "ledger", "import", EXPORT, "--dry-run")["guests_here"] == 1
    assert cluster.status(one)["role"] == "blank"
    assert refusal(lambda: domus(one, "ledger", "import", EXPORT)).status == USAGE
    assert domus(one, "ledger", "import", EXPORT, "--yes") == {"cluster": "lab", "node": "n1"}
    for node in (two, three):
        domus(node, "cluster", "join")
    after = cluster.settle()
    assert after["applied"] > before["applied"]
    assert {guest["name"]: guest["state"] for guest in after["guests"]} == \
        {guest["name"]: guest["state"] for guest in before["guests"]}
    assert cluster.guest("web1")["node"] == "n1" and cluster.page("web1").boot == booted
    assert any("created from an export of index" in event for event in cluster.events())
    path.write_bytes(path.read_bytes().replace(b"web1", b"web2", 1))
    changed = refusal(lambda: domus(one, "ledger", "import", EXPORT, "--dry-run"))
    assert (changed.status, "its checksum is wrong" in changed.text) == (REFUSED, True)
    path.unlink()
    for node in cluster.lab.nodes:
        cluster.set_fence(node.name)
