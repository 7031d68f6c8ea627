# SPDX-License-Identifier: Apache-2.0
"""A real Pacemaker on three nodes runs a guest through Domus."""

from __future__ import annotations

import os
import signal
import time
import xml.etree.ElementTree as ET

import pytest

from clusterkit import Cluster, refusal
from labkit import lost_acknowledged, wait_for
from pcmkkit import Pacemaker, primitive


@pytest.fixture(scope="module")
def started(formed: Cluster) -> Pacemaker:
    """Pacemaker with the guest web1 and the clone of ocf:domus:node."""
    pcmk = Pacemaker(formed)
    pcmk.start()
    clone = ET.Element("clone", id="domus-nodes")
    clone.append(primitive("domus-node", "ocf:domus:node", {}, operations={"stop": {"timeout": "60s"}}))
    pcmk.create(clone)
    pcmk.own_devices()
    pcmk.add_guest("web1", cleanup_delay="3")
    pcmk.create(ET.Element("rsc_order", id="node-first", first="domus-nodes", then="web1", kind="Optional"), "constraints")
    return pcmk


@pytest.fixture
def pcmk(started: Pacemaker, cluster: Cluster) -> Pacemaker:
    """web1 serves on n2."""
    started.repair()
    started.move("web1", "n2")
    cluster.page()
    return started


def set_parameter(pcmk: Pacemaker, name: str, value: str) -> None:
    """Pacemaker reloads the agent for it, and restarts nothing."""
    pcmk.run("crm_resource", "-r", "web1", "-p", name, "-v", value)
    pcmk.run("crm_resource", "--wait")


def test_move(pcmk: Pacemaker, cluster: Cluster) -> None:
    """Live, with no acknowledged write lost; and the resource knows what its guest needs."""
    client = cluster.client()
    boot = client.wait_for_page().boot
    pcmk.move("web1", "n3")
    client.wait_for_page(since=time.monotonic())
    fetches = client.stop()
    assert {fetch.boot for fetch in fetches if fetch.good} == {boot} and lost_acknowledged(fetches) == 0
    assert cluster.guest()["node"] == "n3" and not pcmk.failures()
    assert pcmk.run("crm_resource", "-Q", "-r", "web1", "-z", "-g", "hv_memory").strip() == "128"


def test_standby(pcmk: Pacemaker, cluster: Cluster) -> None:
    """One word empties the node of the guests of both managers."""
    boots = {"web1": cluster.page().boot, "own": cluster.run("own", on="n2").boot}
    pcmk.run("crm_standby", "-N", "n2", "-v", "on")
    wait_for(lambda: not cluster.node("n2").guests(), 60, "n2 is not empty", 0.1)
    assert {name: cluster.page(name).boot for name in boots} == boots and cluster.node_state("n2")["drain"]
    pcmk.run("crm_standby", "-N", "n2", "-D")
    cluster.wait_node("n2", "online")
    cluster.ask("guest", "destroy", "own")
    assert not pcmk.failures()


def test_the_cable_of_a_migration_is_cut(pcmk: Pacemaker, cluster: Cluster) -> None:
    """The stream has an address of its own, which fails. The guest runs on, and Pacemaker watches it again by itself."""
    boot, target = cluster.page().boot, cluster.node("n3")
    pcmk.move("web1", "n1")     # a third node remembers an earlier migration
    pcmk.move("web1", "n2")
    target.exec("ip", "addr", "add", "10.77.0.203/24", "dev", "br0")
    pcmk.run("crm_attribute", "-t", "nodes", "-N", "n3", "-n", "stream", "-v", "10.77.0.203")
    set_parameter(pcmk, "node_ip_attribute", "stream")
    set_parameter(pcmk, "migration_speed", "2")
    pcmk.run("crm_resource", "--move", "-r", "web1", "--node", "n3")
    wait_for(lambda: "10.77.0.203" in target.exec("ss", "-tn").stdout, 30, "no stream comes to that address", 0.05)
    target.exec("nft", "add table ip cut; add chain ip cut in { type filter hook input priority 0; };"
                       "add rule ip cut in ip daddr 10.77.0.203 ip protocol tcp reject with tcp reset")
    pcmk.run("crm_resource", "--clear", "-r", "web1")
    failure = wait_for(pcmk.failures, 60, "the migration does not fail", 0.1)[0]
    assert failure["task"] == "migrate_to" and "migration of web1 to n3 failed" in cluster.guest()["reason"]
    wait_for(lambda: not pcmk.failures(), 60, "the failure is not cleaned up", 0.2)
    pcmk.run("crm_resource", "--wait")      # for the probes that follow a cleanup
    assert pcmk.wait_on("web1") == "n2" and cluster.page().boot == boot
    # Pacemaker cannot reload a resource that it knows only from a probe, so this restarts the guest.
    pcmk.run("crm_resource", "-r", "web1", "-d", "node_ip_attribute")
    pcmk.run("crm_resource", "--wait")
    set_parameter(pcmk, "migration_speed", "0")
    assert pcmk.wait_on("web1") == "n2" and cluster.page().boot


def test_the_guest_crashes(pcmk: Pacemaker, cluster: Cluster) -> None:
    """Pacemaker restarts it, not Domus."""
    boot = cluster.page().boot
    os.kill(cluster.processes()["n2"][0], signal.SIGKILL)
    cluster.page(other_than=boot)
    assert [(failure["task"], failure["exitcode"]) for failure in pcmk.failures()] == [("monitor", "7")]
    pcmk.run("crm_resource", "--cleanup", "-r", "web1")


def test_the_node_crashes(pcmk: Pacemaker, cluster: Cluster) -> None:
    """After the proof the guest starts on another node, at the first try."""
    boot = cluster.page().boot
    cluster.node("n2").crash()
    cluster.page(other_than=boot, deadline_s=90)
    assert pcmk.wait_on("web1", "n1", "n3") == cluster.guest()["node"] and not pcmk.failures()
    assert cluster.node_state("n2")["proof"]["kind"] == "fenced"
    assert pcmk.status().find("fence_history/fence_event[@status='failed']") is None


def test_a_node_in_the_ring_is_fenced(pcmk: Pacemaker, cluster: Cluster) -> None:
    """Only the request that began after the node had left the ring counts as a proof."""
    cluster.ask("node", "fence", "n3", "--yes")
    cluster.wait_node("n3", "fenced")
    history = ET.fromstring(pcmk.run("stonith_admin", "--history", "n3", "--verbose", "--output-as=xml"))
    assert len([event for event in history.iter("fence_event") if "domus" in event.get("client")]) == 2


def test_domus_owns_the_device(pcmk: Pacemaker, cluster: Cluster) -> None:
    """Pacemaker's wrong outlet is refused, and so is its lack of a device; then Domus fences, and Pacemaker hears of it."""
    pcmk.run("crm_resource", "-r", "power-n2", "-p", "port", "-v", "n9")
    pcmk.run("crm_resource", "--wait")
    assert "n2" in refusal(lambda: cluster.ask("fence", "set", "n2", "pacemaker")).text
    pcmk.run("crm_resource", "--delete", "-r", "power-n2", "-t", "primitive")
    pcmk.run("crm_resource", "--wait")
    assert "each side would wait" in refusal(lambda: cluster.ask("fence", "set", "n2", "pacemaker")).text
    cluster.set_fence("n2")
    boot = cluster.page().boot
    cluster.node("n2").crash()
    cluster.page(other_than=boot, deadline_s=90)
    assert pcmk.wait_on("web1", "n1", "n3") == cluster.guest()["node"]
