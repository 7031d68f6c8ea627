# SPDX-License-Identifier: Apache-2.0
"""What is foretold comes to pass; and a cluster that is disarmed keeps its hands off."""

from __future__ import annotations

import json
from typing import Iterator

import pytest

from clusterkit import REFUSED, Cluster, keeps, refusal
from labkit import wait_for


def test_a_drain_comes_as_it_was_foretold(cluster: Cluster) -> None:
    """The plan names the moves and touches nothing; ordered with --apply, exactly they happen."""
    before = cluster.run("web1", on="n2")
    mark = cluster.mark()
    plan = cluster.ask("plan", "drain", "n2")
    assert [(step["step"], step["subject"], step["from"]) for step in plan["steps"]] == [("migrate", "web1", "n2")]
    assert plan["at_rest"] and not plan["guests"][0]["left"]
    assert cluster.events(mark) == [] and cluster.guest("web1")["node"] == "n2"
    cluster.ask("plan", "drain", "n2", "--apply")
    cluster.wait_guest("web1", state="running", node=plan["steps"][0]["to"])
    assert cluster.page("web1").boot == before.boot


def test_a_plan_is_not_carried_out_when_anything_has_changed(cluster: Cluster) -> None:
    """The index of the plan goes with the order: the model has moved on, so all nodes refuse it alike."""
    cluster.run("web1", on="n2")
    outline = json.dumps(cluster.ask("export"))
    cluster.ask("guest", "migrate", "web1", "n3")
    late = refusal(lambda: cluster.ask("plan", "drain", "n3", "--apply", "--from", "-", stdin=outline))
    assert late.status == REFUSED and "plan again" in late.text, late
    assert not cluster.node_state("n3")["drain"]


def test_a_loss_is_foretold(cluster: Cluster) -> None:
    """Where the guests of a node would start, after which proof, and that without room they would not; from a file too."""
    cluster.run("web1", on="n1")
    told = cluster.ask("plan", "fail", "n1")
    assert [step["step"] for step in told["steps"]] == ["fence", "start"]
    assert told["steps"][0]["subject"] == "n1" and told["steps"][1]["to"] != "n1"
    outline = cluster.ask("export")
    for node in outline["nodes"]:
        node["memory_mib"] = 1 if node["name"] != "n1" else node["memory_mib"]
    poor = refusal(lambda: cluster.ask("plan", "fail", "n1", "--from", "-", stdin=json.dumps(outline)))
    assert poor.status == REFUSED


@pytest.fixture
def disarmed(cluster: Cluster) -> Iterator[Cluster]:
    """A cluster whose policy keeps its hands off; armed again afterwards."""
    cluster.ask("disarm")
    yield cluster
    cluster.ask("arm")


def test_who_is_disarmed_fences_nobody(disarmed: Cluster) -> None:
    """A node is cut off, as in work on the network: its guest goes on, and is still there when the cable is back."""
    cluster = disarmed
    before = cluster.run("web1", on="n2")
    cluster.lab.isolate("n2")
    cluster.wait_node("n2", "lost")
    keeps(lambda: cluster.node("n2").is_on, "it was fenced")
    cluster.lab.heal()
    cluster.settle()
    assert cluster.page("web1").boot == before.boot


def test_a_folder_of_each_node_is_not_shared(cluster: Cluster) -> None:
    """Each node has its own /run/own: the agents find that out, and nothing promises to take the guest elsewhere."""
    for node in cluster.others():
        node.exec("mkdir", "/run/own")
    cluster.ask("pool", "create", "own", "/run/own")
    wait_for(lambda: {pool["name"]: pool["sites"] for pool in cluster.ask("pool", "list")} ==
             {"default": [["n1", "n2", "n3"]], "own": [["n1"], ["n2"], ["n3"]]}, 20, "the pools' sites are not known", 0.05)
    cluster.ask("volume", "create", "own/mail1", "4M")
    cluster.define("mail1", disks=[{"pool": "own", "volume": "mail1"}])
    cluster.ask("guest", "start", "mail1")
    assert cluster.guest("mail1")["node"] == "n1" and cluster.guest("mail1")["failures"] == []
    assert "does not reach the guest's disk in pool own" in refusal(lambda: cluster.ask("guest", "migrate", "mail1")).text
    assert refusal(lambda: cluster.ask("plan", "fail", "n1")).status == REFUSED
    cluster.ask("guest", "stop", "mail1", "--now")


def test_guests_that_belong_together_migrate_as_one(cluster: Cluster) -> None:
    """One after the other, by a rule; the command returns when the last one is there."""
    cluster.run("web1", on="n1")
    cluster.run("web2", on="n1")
    cluster.ask("policy", "apply", "-", stdin="together web1 web2\nmigrate at most 1 at once\n")
    cluster.ask("guest", "migrate", "web1", "n2")
    assert (cluster.guest("web2")["node"], cluster.guest("web2")["state"]) == ("n2", "running")
    cluster.ask("policy", "apply", "-", "--force", stdin="")


def test_status_is_short_and_events_can_be_chosen(cluster: Cluster) -> None:
    """Guests that are as wanted are only counted; `why` and `events` give one event the same number."""
    cluster.run("web1", on="n2")
    cluster.settle()
    said = cluster.node("n1").exec("domus", "status").stdout
    assert "running" in said and "as requested" in said and "web1" not in said
    events = cluster.ask("events", "--guest", "web1", "--node", "n2", "--since", "1h")["events"]
    assert {event["subject"] for event in events} == {"web1"}
    assert events[-1]["seq"] == cluster.ask("why", "web1")["reasons"][-1]["seq"]


def test_events_are_chosen_by_kind_user_and_end(cluster: Cluster) -> None:
    """Each filter alone leaves some events out, and a mistyped one is a usage error."""
    cluster.run("web2", on="n2")
    cluster.settle()
    started = cluster.ask("events", "--kind", "guest.started")["events"]
    assert {event["kind"] for event in started} == {"guest.started"}
    by_root = cluster.ask("events", "--user", "root")["events"]
    assert {event["actor"]["name"] for event in by_root} == {"root"}
    assert cluster.ask("events", "--until", "1d")["events"] == []
    for wrong in (("--kind", "guest.strated"), ("--until", "yesterday"), ("--until", "1h", "--follow")):
        assert cluster.node("n1").exec("domus", "events", *wrong, check=False).returncode == 2
