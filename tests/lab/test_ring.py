# SPDX-License-Identifier: Apache-2.0
"""Corosync's settings: those with which no cluster begins, and those with which a network may fail."""

from __future__ import annotations

import re
from typing import Callable

import pytest

from clusterkit import Cluster, refusal
from labkit import DomusFailed, Lab, domus, wait_for

PROVIDER = "provider: corosync_votequorum"
LINK_UP_S = 90      # knet probes each link's MTU every 30 s


def is_connected(lab: Lab) -> bool:
    """True when the agent of the first node has found corosync."""
    log = lab.folder / "n1/agentd.log"
    return log.exists() and "connected as node" in log.read_text()


@pytest.mark.parametrize("edits, said", [
    ([["name: n1", "name: n 1"]], 'write a line like "name: n1"'),
    ([[PROVIDER, "expected_votes: 1"]], f'write "{PROVIDER}"'),
    ([["crypto_cipher: none\n", "secauth: yes\n"], ["    crypto_hash: none\n", ""]], 'write "secauth: on"'),
])
def test_no_cluster_begins(make_lab: Callable[..., Lab], edits: list[list[str]], said: str) -> None:
    """`cluster init` says at once which line to write, and the node stays blank."""
    lab = make_lab(1, conf_edits=edits, quorate=False)
    node = lab.nodes[0]
    wait_for(lambda: is_connected(lab), 10, "the agent does not find corosync")
    with pytest.raises(DomusFailed) as failed:
        domus(node, "cluster", "init", "office", timeout=5)
    assert said in failed.value.text
    assert domus(node, "status")["role"] == "blank"


def test_two_node_left_over(make_lab: Callable[..., Lab]) -> None:
    """The file names only two_node; what it means says votequorum. The remedy that is told is one."""
    lab = make_lab(3, conf_edits=[[PROVIDER, f"{PROVIDER}\n    two_node: 1"]])
    node = lab.nodes[0]
    wait_for(lambda: is_connected(lab), 10, "the agent does not find corosync")
    with pytest.raises(DomusFailed) as failed:
        domus(node, "cluster", "init", "office", timeout=5)
    assert "wait_for_all" in failed.value.text and "remove two_node" in failed.value.text
    for each in lab.nodes:
        conf = each.folder / "etc/corosync.conf"
        conf.write_text(conf.read_text().replace("    two_node: 1\n", ""))
    node.exec("corosync-cfgtool", "-R")
    wait_for(lambda: "2Node" not in node.exec("corosync-quorumtool", "-s", check=False).stdout, 10, "two_node stays in force")
    assert domus(node, "cluster", "init", "office")["cluster"] == "office"


def test_renamed_in_corosync(make_lab: Callable[..., Lab]) -> None:
    """No cluster begins under an outdated name; a member that is renamed later still finds itself when it shuts down."""
    lab = make_lab(1)
    node = lab.nodes[0]
    conf = node.folder / "etc/corosync.conf"

    def rename(old: str, new: str) -> None:
        conf.write_text(conf.read_text().replace(f"name: {old}\n", f"name: {new}\n"))
        node.exec("corosync-cfgtool", "-R")
        wait_for(lambda: f"calls it {new}" in node.exec("domus", "check", check=False).stdout, 10, "the new name is not seen")

    def restart() -> None:
        node.agent("restart")
        wait_for(lambda: Cluster(lab).status(node), 10, "the agent does not answer")

    wait_for(lambda: is_connected(lab), 10, "the agent does not find corosync")
    rename("n1", "alpha")
    assert "restart domus-agentd" in refusal(lambda: domus(node, "cluster", "init", "office")).text
    restart()
    domus(node, "cluster", "init", "office")
    rename("alpha", "beta")
    restart()
    Cluster(lab).wait_node("alpha", "online")
    assert "alpha is empty" in node.exec("domus", "node", "shutdown").stdout


def ring(lab: Lab) -> set[str]:
    """What the nodes call their ring: its number rises whenever it forms anew."""
    said = (node.exec("corosync-quorumtool", "-s", check=False).stdout for node in lab.nodes)
    return {line.split()[-1] for text in said for line in text.splitlines() if line.startswith("Ring ID")}


def missing_links(lab: Lab) -> int:
    """How many links the nodes do not send on, counted at both ends. Only the log tells: a connected link may be unused."""
    missing = 0
    for number, node in enumerate(lab.nodes, 1):
        active = dict(re.findall(r"host: (\d+) has (\d+) active links", node.logs()["corosync"].read_text()))
        missing += sum(2 - int(active.get(str(peer), 0)) for peer in range(1, len(lab.nodes) + 1) if peer != number)
    return missing


def test_one_of_two_networks_fails(make_lab: Callable[..., Lab]) -> None:
    """With link_mode active the ring stands, whichever of its two links is cut; `domus check` asks for that mode."""
    lab = make_lab(3, links=2, token=600, token_coefficient=100)
    wait_for(lambda: missing_links(lab) == 0, LINK_UP_S, "the links do not come up", 0.02)
    before = ring(lab)
    for number in range(20):
        lab.unplug("n3", number % 2)
        wait_for(lambda: missing_links(lab) == 4, 10, "the link does not go down", 0.02)
        lab.heal()
        wait_for(lambda: missing_links(lab) == 0, LINK_UP_S, "the link does not come back", 0.02)
    assert ring(lab) == before and len(before) == 1
    assert "link" not in lab.nodes[0].exec("domus", "check", check=False).stdout


def test_migrates_over_the_other_network(make_lab: Callable[..., Lab]) -> None:
    """The first network of a node has failed: guests come to it and leave it through the second one."""
    lab = make_lab(3, links=2, token=600, token_coefficient=100)
    cluster = Cluster(lab)
    cluster.form()
    cluster.define("web1")
    cluster.run("web1", on="n2")
    wait_for(lambda: missing_links(lab) == 0, LINK_UP_S, "the links do not come up", 0.02)
    lab.unplug("n3", 0)
    wait_for(lambda: missing_links(lab) == 4, 10, "the link does not go down", 0.02)
    for target in ("n3", "n2"):
        cluster.ask("guest", "migrate", "web1", target)
        cluster.wait_guest("web1", state="running", node=target)
    assert not [event for event in cluster.events() if "failed" in event]


def test_check_asks_for_a_token_that_does_not_rest(make_lab: Callable[..., Lab]) -> None:
    """Its advice works in a running ring."""
    line = "cancel_token_hold_on_retransmit: "
    lab = make_lab(2, conf_edits=[[f"{line}yes", f"{line}no"]])

    def is_advised() -> bool:
        return line in lab.nodes[0].exec("domus", "check", check=False).stdout

    wait_for(is_advised, 10, "the line is not asked for", 0.1)
    for node in lab.nodes:
        conf = node.folder / "etc/corosync.conf"
        conf.write_text(conf.read_text().replace(f"{line}no", f"{line}yes"))
    lab.nodes[0].exec("corosync-cfgtool", "-R")
    wait_for(lambda: not is_advised(), 10, "the line is still asked for", 0.1)
