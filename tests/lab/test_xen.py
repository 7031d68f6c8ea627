# SPDX-License-Identifier: Apache-2.0
"""A cluster of two Xen nodes and one of QEMU, with the guard. Xen is the fake of tests/xen; all else is real."""

import json
import os

import pytest

import guardkit
from clusterkit import refusal
from labkit import Lab, wait_for

XEN = ("n1", "n2")


@pytest.fixture(scope="module")
def formed():
    lab = Lab(f"xen-{os.getpid()}")
    try:
        yield guardkit.guarded(lab, xen=XEN, token=1000)
    finally:
        lab.down()


@pytest.fixture
def mixed(cluster):
    cluster.wait_armed()
    yield cluster
    cluster.repair()
    for guest in cluster.ask("guest", "list"):
        cluster.ask("guest", "destroy", guest["name"])
        cluster.ask("guest", "delete", guest["name"], "--disks", "--yes")
    for name in XEN:
        assert xen(cluster, name) == {"domains": {}, "valves": 0, "writing": 0, "late_writes": 0}


def fake(cluster, node, verb, *words):
    return cluster.node(node).exec(str(cluster.lab.program("domus-xen-fake")), verb, "/run/domus", *words).stdout


def xen(cluster, node):
    return json.loads(fake(cluster, node, "show"))


def domain(cluster, node, name="web"):
    return xen(cluster, node)["domains"].get(name, {})


def define(cluster, name="web", **keys):
    if "disks" not in keys:
        cluster.ask("volume", "create", name, "1M")
    spec = {"name": name, "hypervisor": "xen", "type": "pvh", "memory_mib": 32, "disks": [{"volume": name}]}
    return cluster.ask("guest", "define", "-", stdin=json.dumps(spec | keys))


def start(cluster, name="web", on="n1", **keys):
    define(cluster, name, **keys)
    cluster.ask("guest", "start", name, "--on", on)
    return domain(cluster, on, name)["memory"]


def test_each_guest_stays_with_its_hypervisor(mixed):
    memory = start(mixed)
    assert "hypervisor=xen type=pvh" in mixed.node("n1").exec("domus", "guest", "show", "web").stdout
    assert mixed.ask("node", "show", "n1")["memory_mib"] == 4096
    mixed.ask("guest", "define", "-", stdin='{"name": "kvm", "memory_mib": 32}')
    assert mixed.ask("guest", "show", "kvm")["default_cpu"] != "Nehalem"
    assert "hypervisor:qemu" in refusal(lambda: mixed.ask("guest", "start", "kvm", "--on", "n2")).text
    assert "hypervisor:xen" in refusal(lambda: mixed.ask("guest", "migrate", "web", "n3", "--force")).text
    mixed.ask("node", "drain", "n1")
    assert domain(mixed, "n2")["memory"] == memory and domain(mixed, "n2")["runs"]
    assert mixed.guest("web")["last_move"]["total_ms"] > 0
    assert "hypervisor:xen" in mixed.node("n3").exec("domus", "plan", "fail", "n2", check=False).stdout
    mixed.ask("node", "activate", "n1")
    mixed.ask("guest", "destroy", "web")
    mixed.ask("guest", "define", "-", stdin='{"name": "web", "memory_mib": 48, "disks": [{"volume": "web"}]}')
    assert mixed.guest("web")["spec"]["hypervisor"] == "xen"
    mixed.ask("guest", "set", "kvm", "type=database")
    assert mixed.guest("kvm")["facts"] == {"type": "database"}


def test_a_file_of_xl_stays_on_xen(mixed):
    (mixed.lab.folder / "srv/old.img").write_bytes(bytes(1 << 20))
    (mixed.lab.folder / "srv/old.cfg").write_text("name='old'\r\nmemory=32\r\ndisk=['/srv/old.img,raw,xvda2,w']\r\n")
    said = mixed.node("n1").exec("domus", "guest", "define", "/srv/old.cfg", "--dry-run").stderr
    assert "--hypervisor xen keeps it" in said
    mixed.ask("guest", "define", "/srv/old.cfg", "--import", "--hypervisor", "xen")
    mixed.ask("guest", "define", "/srv/old.cfg")
    spec = mixed.guest("old")["spec"]
    assert (spec["hypervisor"], spec["type"], spec["disks"][0]["vdev"]) == ("xen", "pv", "xvda2")
    mixed.node("n1").exec("domus", "export", "site", "/srv/site")
    assert mixed.node("n1").exec("domus", "diff", "/srv/site").stdout == "no difference\n"
    assert 'type = "pv"' in mixed.node("n1").exec("domus", "guest", "export", "old", "--format", "xl").stdout


def test_what_xen_lacks_is_refused_by_name(mixed):
    assert '"tpm" is not supported' in refusal(lambda: define(mixed, tpm=True, disks=[])).text
    mixed.ask("volume", "create", "thin", "1M", "--format", "qcow2")
    assert "default/thin is qcow2" in refusal(lambda: define(mixed, disks=[{"volume": "thin"}])).text
    start(mixed, type="pv")
    assert "PV guest" in refusal(lambda: mixed.ask("guest", "migrate", "web", "n2")).text
    assert "PV guest" in mixed.node("n3").exec("domus", "plan", "drain", "n1", check=False).stdout
    assert "stop it first" in refusal(lambda: mixed.ask("backup", "create", "web", "--to", "/srv/backup")).text
    assert "stop it first" in refusal(lambda: mixed.ask("snapshot", "create", "web", "s")).text
    assert domain(mixed, "n1")["runs"]
    mixed.ask("guest", "stop", "web")
    (mixed.lab.folder / "srv/backup").mkdir()
    mixed.ask("backup", "create", "web", "--to", "/srv/backup")
    mixed.ask("snapshot", "create", "web", "s")
    mixed.ask("backup", "restore", "web", "--in", "/srv/backup")
    assert mixed.guest("web")["spec"]["type"] == "pv"


def test_reboot_changes_and_saved_memory(mixed):
    memory = start(mixed, vcpus_max=2, memory_max_mib=32)
    epoch = mixed.guest("web")["epoch"]
    mixed.ask("guest", "set", "web", "vcpus=2", "memory=24M")
    mixed.ask("guest", "disk", "add", "web", "1M")
    fake(mixed, "n1", "guest", "web", "reboot")
    new = wait_for(lambda: (now := domain(mixed, "n1")).get("runs") and now["memory"] != memory and now, 30, "a reboot")
    assert (new["vcpus"], new["memory_mib"], new["disks"], mixed.guest("web")["epoch"]) == (2, 24, 2, epoch)
    wait_for(lambda: mixed.ask("top")[0]["usage"], 30, "top shows its usage", 0.1)
    mixed.ask("guest", "save", "web")
    mixed.ask("guest", "start", "web", "--on", "n2")
    assert domain(mixed, "n2")["memory"] == new["memory"]
    assert mixed.node("n2").exec("domus", "resource", "probe", "web", check=False).returncode == 0
    assert mixed.node("n1").exec("domus", "resource", "probe", "web", check=False).returncode == 3


def test_a_node_that_is_cut_off_holds_its_domains(mixed):
    start(mixed)
    bites = guardkit.bites(mixed.node("n1"))
    mixed.lab.isolate("n1")
    mixed.wait_guest("web", 60, node="n2", state="running")
    assert not domain(mixed, "n1")["runs"] and xen(mixed, "n1")["writing"] == 0
    mixed.lab.heal()
    wait_for(lambda: not domain(mixed, "n1"), 60, "the old domain is destroyed", 0.1)
    assert guardkit.bites(mixed.node("n1")) == bites


def test_a_write_that_does_not_end_resets_the_host(mixed):
    start(mixed)
    node = mixed.node("n1")
    bites = guardkit.bites(node)
    fake(mixed, "n1", "hang", "valve_suspend")
    mixed.lab.isolate("n1")
    mixed.wait_guest("web", 60, node="n2", state="running")
    assert guardkit.bites(node) == bites + 1 and not node.is_on


def test_a_thaw_continues_what_the_node_still_owns(mixed):
    memory = start(mixed)
    start(mixed, "idle")
    mixed.ask("guest", "pause", "idle")
    node = mixed.node("n1")
    for name in XEN:
        mixed.lab.isolate(name)
    wait_for(lambda: guardkit.state(node).phase == guardkit.STILL, 60, "n1 is still", 0.1)
    assert not domain(mixed, "n1")["runs"] and xen(mixed, "n1")["writing"] == 0
    node.daemon("agent", "restart")
    mixed.repair()
    wait_for(lambda: domain(mixed, "n1")["runs"], 60, "web goes on", 0.1)
    assert domain(mixed, "n1")["memory"] == memory and not domain(mixed, "n1", "idle")["runs"]
    mixed.ask("guest", "resume", "idle")
    assert xen(mixed, "n1")["writing"] == 2
