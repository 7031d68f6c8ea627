# SPDX-License-Identifier: Apache-2.0
"""Updates from the version that was released first: agents built from its commit, and what one of its clusters had stored."""

from __future__ import annotations

import json
import shutil
from pathlib import Path
from typing import Callable

import pytest

from clusterkit import Cluster
from labkit import Lab, domus, wait_for
from updatekit import released_agent

SOURCE = Path(__file__).parents[2]
RELEASED = "b142009"        # its agents speak version 4
STORED = SOURCE / "tests/released/1"


# What programs read of its answers is still there: the file's name after json_, and the command.
ANSWERS = {
    "capacity": ["capacity"], "check": ["check"], "events": ["events"], "fence_list": ["fence", "list"], "guest_list": ["guest", "list"],
    "guest_show_web1": ["guest", "show", "web1"], "ledger_status": ["ledger", "status"], "node_list": ["node", "list"],
    "node_show_n1": ["node", "show", "n1"], "plan_drain_n1": ["plan", "drain", "n1"], "plan_fail_n2": ["plan", "fail", "n2"],
    "plan_start_web2": ["plan", "start", "web2"], "policy_history": ["policy", "history"], "policy_show": ["policy", "show"],
    "pool_list": ["pool", "list"], "pool_show_default": ["pool", "show", "default"], "status": ["status"], "volume_list": ["volume", "list"],
    "snapshot_list_default_web1": ["snapshot", "list", "default/web1"], "volume_show_default_web1": ["volume", "show", "default/web1"],
    "why_web1": ["why", "web1"],
}


def keys(value: object, at: str = "") -> set[str]:
    """All keys of an answer, with the way to them."""
    if isinstance(value, dict):
        return {f"{at}.{key}" for key in value}.union(*(keys(one, f"{at}.{key}") for key, one in value.items()))
    return set().union(*(keys(one, f"{at}[]") for one in value)) if isinstance(value, list) else set()


@pytest.fixture(scope="module")
def old_agent(build: Path) -> Path:
    """The agent that was released first."""
    return released_agent(build, RELEASED)


def test_update_under_a_running_guest(make_lab: Callable[..., Lab], old_agent: Path) -> None:
    """Old and new agents are one cluster; a guest runs through the update, and migrates from old to new and back."""
    lab = make_lab(3, agents=False)
    for node in lab.nodes:
        node.install(old_agent)
        node.agent("start")
    cluster = Cluster(lab)
    cluster.form()
    boot = cluster.run("web1", on="n3").boot
    for name, other in (("n1", "n2"), ("n2", "n3"), ("n3", "n1")):
        assert cluster.ask("status")["level"] == 4
        node = cluster.node(name)
        node.install(None)
        node.agent("restart")
        wait_for(lambda: cluster.status(node).get("current"), 20, f"{name} does not come back")
        cluster.settle()
        for target in (name, other):
            if cluster.guest("web1")["node"] != target:
                cluster.ask("guest", "migrate", "web1", target)
                cluster.wait_guest("web1", state="running", node=target)
            assert cluster.page("web1").boot == boot
    wait_for(lambda: cluster.ask("status")["level"] >= 9, 20, "the level does not rise")
    wait_for(lambda: {device["trust"] for device in cluster.ask("fence", "list")} == {"answers"}, 20, "devices of before are not asked")
    added = cluster.ask("guest", "disk", "add", "web1", "1M")
    assert (added["layout"], added["changed"], len(added["pending"])) == (1, [], 1)
    cluster.ask("guest", "migrate", "web1")
    assert cluster.page("web1").boot == boot
    started = cluster.ask("guest", "reboot", "web1")
    assert (started["layout"], started["default_cpu"], len(started["volumes"])) == (3, "Nehalem", 2)
    cluster.page("web1", other_than=boot)


def test_what_a_released_version_stored(make_lab: Callable[..., Lab]) -> None:
    """Its ledgers open whole: guests, volumes, rules and events are there as they were told then."""
    lab = make_lab(3, agents=False)
    for node in lab.nodes:
        shutil.copytree(STORED / node.name, node.folder / "lib/domus", dirs_exist_ok=True)
        node.agent("start")
    cluster = Cluster(lab)

    def told(name: str) -> dict:
        return json.loads((STORED / f"json_{name}.json").read_text())["result"]

    wait_for(lambda: all(cluster.status(node).get("current") for node in lab.nodes), 30, "the stored cluster does not come up")
    assert cluster.ask("status")["cluster"] == told("status")["cluster"]
    assert {guest["name"] for guest in cluster.ask("guest", "list")} == {guest["name"] for guest in told("guest_list")}
    assert cluster.ask("guest", "show", "web1")["spec"] == told("guest_show_web1")["spec"]
    assert {volume["name"] for volume in cluster.ask("volume", "list")} == {volume["name"] for volume in told("volume_list")}
    assert cluster.ask("policy", "show")["text"] == (STORED / "office.rules").read_text()
    old = {event["seq"]: event["text"] for event in told("events")["events"]}
    new = {event["seq"]: event["text"] for event in cluster.ask("events", "--after", "0")["events"]}
    assert old.items() <= new.items()
    wait_for(lambda: cluster.ask("status")["level"] >= 9, 20, "the level does not rise")
    for name, words in ANSWERS.items():
        said = json.loads(lab.node("n1").exec("domus", *words, "--json", check=False).stdout)
        lost = keys(json.loads((STORED / f"json_{name}.json").read_text())) - keys(said)
        assert not lost, f"domus {' '.join(words)} --json lacks {sorted(lost)}"


def test_import_of_a_released_export(make_lab: Callable[..., Lab]) -> None:
    """A cluster is born again of its export."""
    lab = make_lab(1)
    wait_for(lambda: domus(lab.node("n1"), "status")["quorate"], 20, "the agent does not see corosync")
    told = domus(lab.node("n1"), "ledger", "import", str(STORED / "export.json"), "--yes")
    assert told["cluster"] == "shop"
    wait_for(lambda: domus(lab.node("n1"), "status")["current"], 20, "the imported cluster does not come up")
    assert {guest["name"] for guest in domus(lab.node("n1"), "guest", "list")} >= {"web1", "db1"}
