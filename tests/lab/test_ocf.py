# SPDX-License-Identifier: Apache-2.0
"""The resource agents against real agents of Domus, called as Pacemaker calls them: each action, each exit code."""

from __future__ import annotations

import json
import os
import shutil
import signal
import subprocess
import tempfile
import xml.etree.ElementTree as ET
from typing import Callable, Iterator

import pytest

from clusterkit import REFUSED, Cluster, refusal
from datakit import bare_guest
from labkit import Lab, Node, wait_for
from pcmkkit import AGENTS, write_config

OK, GENERIC, ARGS, UNIMPLEMENTED, PERM, INSTALLED, CONFIGURED, NOT_RUNNING = range(8)
CONFIG = "/srv/web1.json"
SLOW = {"migration_speed": 1, "CRM_meta_migrate_target": "n2"}


def begin(node: Node, action: str, agent: str = "guest", resource: str = "vm", seconds: int = 40, depth: int | None = None,
          **params: object) -> subprocess.Popen:
    """Begins an action under dash, in a process group of its own."""
    keys = {"config": CONFIG, "CRM_meta_timeout": seconds * 1000, **params}
    env = {**node.environment(), "OCF_RESOURCE_INSTANCE": resource, **{f"OCF_RESKEY_{key}": str(value) for key, value in keys.items()},
           **({} if depth is None else {"OCF_CHECK_LEVEL": str(depth)})}
    return subprocess.Popen(node.command("dash", str(AGENTS / agent), action), env=env, text=True, stdin=subprocess.DEVNULL,
                            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, start_new_session=True)


def ends(action: subprocess.Popen, code: int = OK, says: str = "") -> None:
    """The action ends with this code; a failure has a reason."""
    said = action.communicate(timeout=90)[0]
    assert action.returncode == code and says in said, said
    assert code in (OK, NOT_RUNNING) or "ocf-exit-reason:" in said


def act(node: Node, action: str, code: int = OK, says: str = "", **wishes: object) -> None:
    """A whole action."""
    ends(begin(node, action, **wishes), code, says)


def kill(action: subprocess.Popen) -> None:
    """As Pacemaker does at a timeout."""
    os.killpg(action.pid, signal.SIGKILL)
    action.communicate()


def sending(cluster: Cluster) -> None:
    """Waits until the stream flows."""
    wait_for(lambda: (cluster.guest()["move"] or {}).get("phase") == "sending", 20, "the migration does not begin", 0.02)


@pytest.fixture
def nodes(cluster: Cluster) -> Iterator[list[Node]]:
    """The nodes, with the definition of web1; afterwards the guest is stopped."""
    write_config(cluster, "web1")
    yield cluster.lab.nodes
    cluster.repair()
    for node in cluster.lab.nodes:
        act(node, "stop", force_stop=1)


@pytest.mark.parametrize("agent", ["guest", "node"])
def test_metadata(agent: str) -> None:
    """It is of API 1.1, the manual has each parameter, and but for the words that 1.1 added it fits Debian's DTD of 1.0."""
    root = ET.fromstring(subprocess.run(["dash", AGENTS / agent, "meta-data"], capture_output=True, check=True).stdout)
    assert root.findtext("version") == "1.1"
    for parameter in root.iter("parameter"):
        assert f"*{parameter.get('name')}*" in (AGENTS / f"ocf_domus_{agent}.7.scd").read_text()
        assert parameter.attrib.pop("reloadable", "1") == "1" and parameter.attrib.pop("unique-group", "none")
    root.find("actions/action[@name='reload-agent']").set("name", "reload")
    subprocess.run(["xmllint", "--noout", "--dtdvalid", "/usr/share/resource-agents/ra-api-1.dtd", "-"], input=ET.tostring(root), check=True)


def test_not_root() -> None:
    """Another user hears why, before anything is tried."""
    with tempfile.TemporaryDirectory() as folder:
        shutil.copytree(AGENTS, folder, dirs_exist_ok=True)
        os.symlink("/bin/false", f"{folder}/domus")
        ends(subprocess.Popen(["dash", f"{folder}/guest", "start"], user="nobody", text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              env={"PATH": f"{folder}:/usr/bin:/bin", "OCF_RESOURCE_INSTANCE": "vm"}), PERM, "root")


def test_a_whole_life(cluster: Cluster, nodes: list[Node]) -> None:
    """Start, migration and stop, each twice where Pacemaker may repeat it."""
    n1, n2, n3 = nodes
    act(n1, "validate-all")
    act(n1, "monitor", NOT_RUNNING)
    act(n1, "stop")
    act(n1, "start")
    act(n1, "start")
    boot = cluster.page().boot
    assert "managed by pacemaker" in n3.exec("domus", "guest", "list").stdout
    act(n1, "monitor")
    assert json.loads(n1.exec("domus", "resource", "probe", "web1", "--json").stdout)["result"]["pid"] > 1
    act(n1, "reload-agent")
    act(n2, "monitor", NOT_RUNNING)
    act(n2, "migrate_from", GENERIC, "has not arrived")
    act(n1, "migrate_to", CRM_meta_migrate_target="n2", migration_downtime=300)
    act(n2, "migrate_from")
    act(n1, "stop")
    assert cluster.page().boot == boot and list(cluster.processes()) == ["n2"]
    act(n2, "stop")
    assert "powered itself off" in cluster.guest()["reason"] and not cluster.processes()


def test_ocf_tester(nodes: list[Node]) -> None:
    """The tester of the package resource-agents."""
    for arguments in (["-o", f"config={CONFIG}", "-o", "force_stop=1", str(AGENTS / "guest")], [str(AGENTS / "node")]):
        done = nodes[0].exec("ocf-tester", "-n", "vm", *arguments, check=False)
        assert done.returncode == 0, done.stdout + done.stderr


def test_bad_input(cluster: Cluster, nodes: list[Node]) -> None:
    """What is wrong everywhere is 6, what is wrong here 2 or 5; and the stop that follows succeeds, or the node would be fenced."""
    (cluster.lab.folder / "srv/web1.xml").write_text("<domain type='kvm'><name>web1</name></domain>")
    for wishes, code, says in (({"config": ""}, CONFIGURED, "no guest vm"), ({"config": "/srv/none"}, INSTALLED, "not on this node"),
                               ({"config": "/srv/web1.xml"}, ARGS, "not JSON"), ({"config": "web1.json"}, CONFIGURED, "absolute"),
                               ({"name": "other"}, CONFIGURED, "defines web1"), ({"shutdown_timeout": "soon"}, CONFIGURED, "whole number"),
                               ({"CRM_meta_clone_max": 3}, CONFIGURED, "clone"), ({"monitor_scripts": "/none"}, INSTALLED, "script"),
                               ({"config": write_config(cluster, "bad", disks=[{"volume": "none"}])}, CONFIGURED, "does not exist")):
        act(nodes[0], "start", code, says, **wishes)
        act(nodes[0], "monitor", NOT_RUNNING, **wishes)
        act(nodes[0], "stop", **wishes)
    act(nodes[0], "start", GENERIC, "dmz0", resource="bad", config=write_config(cluster, "bad", nics=[{"bridge": "dmz0"}]))
    act(nodes[0], "promote", UNIMPLEMENTED)


def test_one_manager_and_one_resource(cluster: Cluster, nodes: list[Node]) -> None:
    """Neither side touches the other's guest, and handing it over interrupts nothing."""
    act(nodes[0], "start")
    processes = cluster.processes()
    refused = refusal(lambda: cluster.ask("guest", "stop", "web1"))
    assert refused.status == REFUSED and "--force" in refused.text
    for manager, resource, says in (("", "second", "as the resource vm"), ("domus", "vm", "domus guest manage web1 pacemaker")):
        if manager:
            cluster.ask("guest", "manage", "web1", manager)
        act(nodes[0], "monitor", CONFIGURED, says, resource=resource)
        act(nodes[1], "start", CONFIGURED, says, resource=resource)
        act(nodes[0], "stop", resource=resource)
    cluster.ask("guest", "manage", "web1", "pacemaker")
    assert "still some of Pacemaker" in nodes[0].exec("domus", "node", "shutdown", "--stop").stdout
    cluster.ask("node", "activate", "n1")
    assert cluster.processes() == processes


def test_by_hand(cluster: Cluster, nodes: list[Node]) -> None:
    """A paused guest is there, a stopped or crashed one is not, and Domus restarts neither; one that runs elsewhere is fetched."""
    act(nodes[0], "start")
    cluster.ask("guest", "pause", "web1", "--force")
    act(nodes[0], "monitor", config="/srv/unmounted.json")
    cluster.ask("guest", "destroy", "web1", "--force")
    act(nodes[0], "monitor", NOT_RUNNING, "no process", CRM_meta_interval=10000)
    cluster.ask("guest", "start", "web1", "--on", "n3", "--force")
    act(nodes[0], "start")
    os.kill(cluster.processes()["n1"][0], signal.SIGKILL)
    cluster.wait_guest(state="stopped", desired="stopped")


def test_the_target_is_drained(cluster: Cluster, nodes: list[Node]) -> None:
    """Pacemaker drops the exit reason of migrate_to, so Domus has to keep it."""
    act(nodes[0], "start")
    cluster.ask("node", "drain", "n2")
    act(nodes[0], "migrate_to", GENERIC, "maintenance", CRM_meta_migrate_target="n2")
    assert "maintenance" in cluster.guest()["reason"]
    act(nodes[1], "start", GENERIC, "maintenance")
    cluster.ask("node", "activate", "n2")
    act(nodes[0], "monitor")


def test_cannot_be_told(cluster: Cluster, nodes: list[Node]) -> None:
    """A QEMU with a damaged run record is never taken for a guest that is not there."""
    act(nodes[0], "start")
    record = f"/run/domus/guests/{cluster.guest()['uuid']}.json"
    nodes[0].shell(f"cp {record} /run/kept && echo damaged >{record}")
    act(nodes[0], "monitor", GENERIC, "cannot be told")
    nodes[0].shell(f"cp /run/kept {record}")


def test_the_file_hangs(nodes: list[Node]) -> None:
    """The target of a migration has learnt the guest's name, so it needs neither the file nor the agent afterwards."""
    n1, n2, _ = nodes
    n2.shell("rm -rf /run/domus/resources && mkfifo /run/hangs.json")
    act(n1, "start")
    act(n1, "migrate_to", CRM_meta_migrate_target="n2")
    act(n2, "migrate_from")
    n2.agent("kill")
    act(n2, "monitor", config="/run/hangs.json", CRM_meta_interval=10000)
    n2.agent("start")


def test_the_file_names_another_guest(cluster: Cluster, nodes: list[Node]) -> None:
    """The resource keeps the guest that it has started, with and without the agent, until it has stopped it."""
    n1, n2, _ = nodes
    other = {"config": write_config(cluster, "web0"), "CRM_meta_interval": 10000}
    act(n1, "start")
    act(n1, "monitor", **other)
    act(n1, "migrate_to", CRM_meta_migrate_target="n2", **other)
    act(n2, "migrate_from", **other)
    act(n1, "stop", **other)
    assert list(cluster.processes()) == ["n2"]
    act(n2, "stop", force_stop=1, **other)
    assert not cluster.processes()
    act(n2, "start", **other)
    n2.agent("kill")
    act(n2, "monitor", CRM_meta_interval=10000)
    act(n2, "stop", force_stop=1)
    assert not n2.guests()
    n2.agent("start")
    cluster.repair()
    act(n2, "stop", force_stop=1, **other)
    act(n1, "start")
    act(n1, "stop", force_stop=1, **other)      # web0 comes first by name, and has run as this resource too
    assert not cluster.processes()


def test_the_file_names_the_guest_of_another_resource(cluster: Cluster, nodes: list[Node]) -> None:
    """With and without the agent, that guest is neither stopped nor taken for the resource's own."""
    n1, n2, _ = nodes
    own = {"resource": "copy", "config": write_config(cluster, "copy"), "force_stop": 1}
    wrong = {**own, "config": CONFIG, "CRM_meta_interval": 10000}
    act(n1, "start")
    first = cluster.processes()
    act(n1, "monitor", NOT_RUNNING, "as the resource vm", **wrong)
    act(n1, "stop", **wrong)
    for end in ("crash", "stop"):
        act(n2, "start", **own)
        act(n2, "migrate_to", CRM_meta_migrate_target="n1", **wrong)
        act(n1, "migrate_from", **wrong)
        act(n2, "stop", **wrong)
        if end == "crash":
            os.kill(int(n1.exec("domus", "resource", "probe", "copy").stdout), signal.SIGKILL)
            cluster.wait_guest("copy", state="stopped")
            act(n1, "monitor", NOT_RUNNING, "copy has no process", **wrong)
            act(n1, "stop", **wrong)
    n1.agent("kill")
    for _ in range(2):
        act(n1, "stop", **wrong)
        act(n1, "monitor", NOT_RUNNING, **wrong)
    assert n1.exec("domus", "resource", "probe", "copy", check=False).returncode == 3
    n1.agent("start")
    assert cluster.processes() == first


def test_a_stop_ends_the_hold_on_a_guest(cluster: Cluster, nodes: list[Node]) -> None:
    """A resource with a new guest leaves its former one alone, also without the agent."""
    n1 = nodes[0]
    act(n1, "start")
    processes = cluster.processes()
    cluster.ask("guest", "manage", "web1", "domus")
    act(n1, "monitor", CRM_meta_interval=10000)
    act(n1, "stop")
    other = {"config": write_config(cluster, "web0"), "CRM_meta_interval": 10000}
    n1.agent("kill")
    act(n1, "monitor", NOT_RUNNING, **other)
    act(n1, "stop", force_stop=1, **other)
    n1.agent("start")
    cluster.repair()
    cluster.ask("guest", "manage", "web1", "pacemaker")
    assert cluster.processes() == processes


def test_a_guest_that_was_handed_over_has_one_resource(cluster: Cluster, nodes: list[Node]) -> None:
    """The first probe takes it, though the ledger names no resource yet."""
    n1 = nodes[0]
    act(n1, "start")
    processes = cluster.processes()
    cluster.ask("guest", "manage", "web1", "domus")
    act(n1, "stop")
    cluster.ask("guest", "manage", "web1", "pacemaker")
    assert cluster.guest()["resource"] is None
    act(n1, "monitor")
    act(n1, "monitor", CONFIGURED, "/run/domus/resources/vm if vm is gone", resource="second")
    act(n1, "stop", resource="second", force_stop=1)
    act(n1, "monitor", CRM_meta_interval=10000)
    assert cluster.processes() == processes


def test_a_probe_that_finds_nothing_ends_the_hold(cluster: Cluster, nodes: list[Node]) -> None:
    """After a migration by hand and a refresh, Pacemaker stops the resource only on the new node."""
    n1, n2, _ = nodes
    act(n1, "start")
    cluster.ask("guest", "migrate", "web1", "n2", "--force")
    wait_for(lambda: not n1.guests(), 20, "the source's process stays", 0.02)
    act(n1, "monitor", NOT_RUNNING)
    act(n2, "monitor")
    cluster.ask("guest", "manage", "web1", "domus")
    act(n2, "stop")
    cluster.ask("guest", "migrate", "web1", "n1")
    cluster.ask("guest", "manage", "web1", "pacemaker")
    act(n1, "monitor", resource="second")
    act(n1, "stop", resource="second", force_stop=1)
    assert not n1.guests()


def test_a_stop_after_a_change_of_name(cluster: Cluster, nodes: list[Node]) -> None:
    """It ends the guest that the resource has started."""
    act(nodes[0], "start")
    act(nodes[0], "stop", config="", name="web0", force_stop=1)
    assert not cluster.processes()


def test_show_waits_through_a_migration(cluster: Cluster, nodes: list[Node]) -> None:
    """Its wait has a limit, after which it shows the migration."""
    act(nodes[0], "start")
    moving = begin(nodes[0], "migrate_to", **SLOW)
    sending(cluster)
    assert nodes[0].exec("domus", "resource", "show", "vm", "web1", "1").stdout.split()[3:5] == ["migrating", "here"]
    act(nodes[1], "stop")
    ends(moving, GENERIC, "cancelled")


def test_an_old_copy_is_ignored(cluster: Cluster, nodes: list[Node]) -> None:
    """The second file is newer than the first, wherever the first turns up again."""
    for memory, expected in ((96, 96), (112, 112), (96, 112)):
        config = write_config(cluster, "copy", memory_mib=memory)
        act(nodes[0], "start", config=config, resource="copy")
        assert cluster.guest("copy")["memory_mib"] == expected
        act(nodes[0], "stop", config=config, resource="copy", force_stop=1)


def test_a_typo_on_one_node_outdates_no_file(cluster: Cluster, nodes: list[Node]) -> None:
    def start(node: Node, code: int = 0, **wishes: object) -> int:
        config = write_config(cluster, "typo", **wishes)
        act(node, "start", code, config=config, resource="typo")
        act(node, "stop", config=config, resource="typo", force_stop=1)
        return cluster.guest("typo")["memory_mib"]

    start(nodes[0], memory_mib=96)
    start(nodes[0], memory_mib=112)
    for kernel in ("/boot/typo", "/boot/another-typo"):
        start(nodes[0], GENERIC, memory_mib=120, kernel=kernel)
    assert start(nodes[1], memory_mib=96) == 112        # this copy was old before the typos
    assert start(nodes[0], GENERIC, memory_mib=120, kernel="/boot/typo") == 120
    assert start(nodes[1], memory_mib=112) == 112


def test_a_start_swaps_no_disk_for_an_older_one(cluster: Cluster, nodes: list[Node]) -> None:
    config = write_config(cluster, "swapped")
    cluster.ask("volume", "create", "newer", "1M")
    cluster.ask("resource", "define", "swapped", "-", stdin=bare_guest("swapped", "newer"))
    act(nodes[0], "start", GENERIC, "for the older default/swapped", config=config, resource="swapped")
    act(nodes[0], "stop", config=config, resource="swapped")
    for volumes in (["missing"], ["newer", "missing"]):       # such a file bans only its own node
        write_config(cluster, "swapped", disks=[{"volume": volume} for volume in volumes])
        act(nodes[0], "start", ARGS, "does not exist", config=config, resource="swapped")
        act(nodes[0], "stop", config=config, resource="swapped")
    assert [disk["volume"] for disk in cluster.guest("swapped")["spec"]["disks"]] == ["newer"]


def test_depth_10(cluster: Cluster, nodes: list[Node]) -> None:
    """Only a deep monitor asks the guest and the scripts; a start waits for both."""
    wishes = {"config": write_config(cluster, "db1", guest_agent=True), "resource": "db1"}
    start = begin(nodes[0], "start", monitor_scripts="/bin/true", **wishes)
    cluster.page("db1")
    act(nodes[0], "monitor", **wishes)
    act(nodes[0], "monitor", GENERIC, "ready", depth=10, **wishes)
    assert start.poll() is None
    cluster.page("db1", page="/ready")
    ends(start)
    act(nodes[0], "monitor", depth=10, **wishes)
    act(nodes[0], "monitor", GENERIC, "/bin/false failed", depth=10, monitor_scripts="/bin/true /bin/false", **wishes)
    act(nodes[0], "stop", force_stop=1, **wishes)


def test_without_the_agent(cluster: Cluster, nodes: list[Node]) -> None:
    """The guest is seen, and powers off by its button; a start waits for the agent."""
    n1 = nodes[0]
    act(n1, "start")
    cluster.page()
    n1.agent("kill")
    act(n1, "monitor")
    gone = "/srv/gone.json"
    act(n1, "monitor", config=gone)
    act(n1, "stop", GENERIC, "name is not known", resource="other", config=gone, seconds=3)
    act(n1, "migrate_to", GENERIC, "agent", CRM_meta_migrate_target="n2")
    act(n1, "stop", config=gone, seconds=3600)       # only the button can end it in the time that the test waits
    act(n1, "monitor", NOT_RUNNING)
    act(n1, "monitor", NOT_RUNNING, resource="other", config=gone)
    act(n1, "start", GENERIC, "agent", seconds=4)
    start = begin(n1, "start")
    n1.agent("start")
    ends(start)


def test_without_the_majority(cluster: Cluster, nodes: list[Node]) -> None:
    """The node that is cut off can see and stop the guest; the others start it when that node is proven off, and not before."""
    n1, n2, _ = nodes
    act(n1, "start")
    cluster.ask("fence", "set", "n1", "none")
    cluster.lab.isolate("n1")
    cluster.wait_guest(state="lost")
    act(n2, "start", GENERIC, "confirm-off n1", seconds=4)
    start = begin(n2, "start")
    act(n1, "monitor")
    act(n1, "stop", shutdown_timeout=1)
    act(n1, "start", GENERIC, "majority", seconds=4)
    assert start.poll() is None and not cluster.processes()
    n1.crash()
    cluster.ask("node", "confirm-off", "n1", "--yes")
    ends(start)


def test_in_the_middle_of_a_migration(cluster: Cluster, nodes: list[Node]) -> None:
    """Its timeout and a stop on the target leave the guest at its source; a stop there ends both processes."""
    n1, n2, _ = nodes
    act(n1, "start")
    boot = cluster.page().boot
    act(n1, "migrate_to", GENERIC, "timeout", seconds=6, **SLOW)
    cluster.wait_guest(state="running", node="n1")
    moving = begin(n1, "migrate_to", **SLOW)
    sending(cluster)
    act(n2, "stop")
    ends(moving, GENERIC, "cancelled")
    assert cluster.page().boot == boot
    moving = begin(n1, "migrate_to", **SLOW)
    sending(cluster)
    kill(moving)
    act(n1, "stop")
    act(n2, "stop")
    assert not cluster.processes() and cluster.guest()["state"] == "stopped"


def test_killed_in_start_and_stop(cluster: Cluster, nodes: list[Node]) -> None:
    """Whether the action is killed or Domus's agent: the next action finds its way."""
    n1 = nodes[0]
    act(n1, "start")
    for victim in ("action", "agent"):
        for action, wish in (("stop", "stopped"), ("start", "running")):
            running = begin(n1, action, shutdown_timeout=2)
            cluster.wait_guest(desired=wish)
            if victim == "action":
                kill(running)
            else:
                n1.agent("kill")
                n1.agent("start")
                running.communicate(timeout=60)
                assert running.returncode == OK or (action, running.returncode) == ("start", GENERIC)
            act(n1, action, force_stop=1)
            cluster.wait_guest(state=wish)
            assert bool(cluster.processes()) == (action == "start")


def test_agent_killed_in_a_migration(cluster: Cluster, nodes: list[Node]) -> None:
    """The action outlasts the agent, and its exit code says where the guest is."""
    act(nodes[0], "start")
    boot = cluster.page().boot
    moving = begin(nodes[0], "migrate_to", **{**SLOW, "migration_speed": 30})
    sending(cluster)
    nodes[0].agent("kill")
    nodes[0].agent("start")
    moving.communicate(timeout=60)
    assert cluster.wait_guest(state="running")["node"] == {OK: "n2", GENERIC: "n1"}[moving.returncode]
    assert cluster.page().boot == boot


def test_no_member(make_lab: Callable[..., Lab]) -> None:
    """Such a node is banned at once."""
    node = make_lab(1).nodes[0]
    for agent in ("guest", "node"):
        act(node, "monitor", NOT_RUNNING, agent=agent, config="")
        act(node, "start", INSTALLED, "domus cluster join", agent=agent, config="")
        act(node, "stop", agent=agent, config="")
