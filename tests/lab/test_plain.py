# SPDX-License-Identifier: Apache-2.0
"""A cluster as a newcomer makes it: default options, no fence device, no facts, no rules; first one node, then three.

Every verb that reads is asked in each stage, with and without --json: READS and CHANGES hold all verbs that `domus help`
lists. Then come an operator's first jobs."""

from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Iterator

import pytest

from clusterkit import REFUSED
from labkit import Lab, Node, domus, get_page, guest_address, guest_spec, wait_for

UNKNOWN_ID = "1:00000000-0000-4000-8000-000000000001:1"
RULES = "prefer web* on node n1 weight 10\n"
CIB = Path(__file__).parents[1] / "cib/shop.xml"
OVF = """<Envelope xmlns="http://schemas.dmtf.org/ovf/envelope/1"><VirtualSystem><VirtualHardwareSection>
<Item><ResourceType>3</ResourceType><VirtualQuantity>1</VirtualQuantity></Item>
<Item><ResourceType>4</ResourceType><VirtualQuantity>256</VirtualQuantity></Item>
</VirtualHardwareSection></VirtualSystem></Envelope>"""

# What is asked of each verb, and the exit statuses that are no failure besides 0: findings, and guests that would be down.
READS: dict[str, tuple[str, set[int]]] = {
    "status": ("", set()),
    "top": ("", set()),
    "cluster update": ("--follow", set()),
    "cluster timing": ("", set()),
    "node list": ("", set()),
    "node show": ("n1", set()),
    "guest list": ("", set()),
    "guest show": ("web1", set()),
    "guest export": ("web1 --format libvirt", set()),
    "backup list": ("", set()),
    "repository list": ("", set()),
    "template list": ("", set()),
    "task list": ("", set()),
    "user list": ("", set()),
    "user whoami": ("", set()),
    "token list": ("", set()),
    "allow list": ("", set()),
    "web status": ("", set()),
    "web authority": ("", {REFUSED}),
    "audit": ("", set()),
    "template script": ("", set()),
    "diff": ("/srv/site", {1}),
    "volume list": ("", set()),
    "volume show": ("web1", set()),
    "snapshot list": ("web1", set()),
    "image describe": ("/srv/domus/web1.ovf web1", set()),
    "pool list": ("", set()),
    "pool show": ("default", set()),
    "pool check": ("default", {1}),
    "device list": ("", set()),
    "alert list": ("", set()),
    "alert test": ("", {REFUSED}),
    "network list": ("", set()),
    "job list": ("", set()),
    "usage": ("", set()),
    "discover": ("", set()),
    "fence list": ("", set()),
    "fence show": ("n1", set()),
    "fence history": ("", set()),
    "fence test": ("n1", {REFUSED}),
    "ledger status": ("", set()),
    "ledger verify": ("", set()),
    "ledger export": ("/srv/domus/export.json", set()),
    "check": ("", {1, 2}),
    "policy check": ("/srv/domus/rules", set()),
    "policy diff": ("/srv/domus/rules", set()),
    "policy show": ("", set()),
    "policy history": ("", set()),
    "plan drain": ("n1", {REFUSED}),
    "plan shutdown": ("n1", {REFUSED}),
    "plan fail": ("n1", {REFUSED}),
    "plan history": ("", set()),
    "plan start": ("web1", {REFUSED}),
    "plan migrate": ("web1", {REFUSED}),
    "plan policy": ("/srv/domus/rules", set()),
    "capacity": ("", {REFUSED}),
    "export": ("", set()),
    "guard status": ("", set()),
    "import pacemaker": ("/srv/domus/cib.xml", set()),
    "events": ("", set()),
    "why": ("web1", set()),
    "request": (UNKNOWN_ID, {1, 3, 6}),
}
CHANGES = {
    "selftest",
    "cluster init", "cluster join", "cluster leave", "arm", "disarm", "node set", "node drain", "node shutdown", "node activate",
    "node fence", "node confirm-off", "node remove", "node replace", "guest set", "guest define", "guest create", "guest undefine",
    "guest start", "guest stop", "guest shutdown", "guest destroy", "guest pause", "guest resume", "guest migrate", "guest clear",
    "guest console", "volume create", "volume resize", "volume rename", "volume clone", "volume cancel", "volume adopt",
    "volume forget", "volume delete", "snapshot create", "snapshot delete", "snapshot revert", "image import", "image export",
    "pool create", "pool delete", "fence set", "ledger import", "ledger force", "policy apply", "policy rollback",
    "guest stay", "guest manage", "setup",
    # These need a screen and ssh, or are another name of a verb: test_reach.py tries them.
    "guest vnc", "guest screenshot", "guest send-key", "guest top",
    # test_machine.py tries these.
    *(f"guest {verb}" for verb in "fact disk nic media edit rename clone delete reboot reset".split()),
    *(f"backup {verb}" for verb in "create cancel schedule show verify restore delete".split()),    # see test_backup.py
    *(f"repository {verb}" for verb in "create show check passphrase adopt delete".split()), "backup job", "backup prune",    # see test_repository.py
    "cluster restore", "backup files", "backup extract", "template define",    # see test_recovery.py
    "guard on", "guard off",    # see guardkit.py
    "report",    # see test_report.py
    "network create", "network show", "network delete",    # see test_network.py
    *(f"job {verb}" for verb in "create schedule show run log pause resume delete".split()),    # see test_jobs.py, as for the next line
    "plan job", "plan balance", "guest expire", "template refresh",
    "pool accept",    # see test_storage.py
    "volume move", "pool drain",    # see test_move.py
    "guard test",    # see test_timing.py
    "fence add", "fence remove", "fence tune", "fence outlets",    # see test_levels.py
    "device add", "device remove",    # see test_pci.py
    "alert set", "alert remove",    # see test_alerts.py
    "apply",    # see test_site.py
    *(f"template {verb}" for verb in "create instance show diff rollback delete".split()),    # see test_template.py
    "guest save",    # see test_saved.py
    *(f"task {verb}" for verb in "show log wait cancel".split()),    # see test_tasks.py
    "user create", "user set", "user delete", "token create", "token delete", "allow add", "allow remove", "guest group",    # see test_users.py
    "web on", "web off", "web login", "web certificate", "user password", "user totp", "login", "logout",    # see test_logins.py and test_web.py
    "guest adopt",    # see xenlab_host.py
    "guest install",    # test_install.py has an ISO for it
    # Not for people: test_ocf.py tries them through the resource agents.
    *(f"resource {verb}" for verb in "read probe end show define start stop migrate".split())}


@pytest.fixture(scope="module")
def plain() -> Iterator[Lab]:
    """Three fresh nodes, of which none is in a cluster yet."""
    lab = Lab("plain")
    try:
        lab.up(3)
        (lab.folder / "srv/domus/rules").write_text(RULES)
        (lab.folder / "srv/domus/web1.ovf").write_text(OVF)
        (lab.folder / "srv/domus/cib.xml").write_text(CIB.read_text())
        (lab.folder / "srv/site").mkdir()
        (lab.folder / "srv/site/site").write_text("guest web1 running\nnode n1 rack=r9\n")
        spec = guest_spec(lab, "web1", 1)
        (lab.folder / "srv/domus/web1.json").write_text(json.dumps(spec))
        wait_for(lambda: domus(lab.nodes[0], "status")["quorate"], 20, "no agent that is in a ring")
        yield lab
    finally:
        lab.down()


def listed_verbs(node: Node) -> set[str]:
    """The nouns and verbs of `domus help`, without their arguments."""
    lines = re.findall(r"^  ([a-z].*?)(?:  |$)", node.exec("domus", "help", "all").stdout.split("\ncommon options:")[0], re.MULTILINE)
    return {re.match(r"[a-z-]+(?: [a-z-]+)?", line)[0] for line in lines}


def ask(node: Node, command: str, fine: set[int]) -> None:
    """Asks as a person does, then as a program does."""
    shown = node.exec("domus", *command.split(), check=False)
    assert shown.returncode in fine | {0}, f"domus {command}: {shown.returncode}: {shown.stderr}"
    assert shown.stdout.strip() or (shown.returncode and shown.stderr.strip()), f"domus {command} says nothing"
    told = node.exec("domus", *command.split(), "--json", check=False)
    assert told.returncode == shown.returncode, f"domus {command} --json: {told.returncode}: {told.stderr}"
    answer = json.loads(told.stdout)
    failed = told.returncode and "error" in answer
    assert "result" in answer or failed or command.startswith("image describe"), command      # that one asks no agent


def read_all(node: Node, without: set[str] = frozenset()) -> None:
    """Asks all that can be asked, but for verbs that have nothing to be asked about yet."""
    for verb, (arguments, fine) in READS.items():
        if verb not in without:
            ask(node, f"{verb} {arguments}", fine)


def job(node: Node, command: str) -> dict | list:
    """An order that has to succeed."""
    return domus(node, *command.split(), timeout=90)


def test_every_verb_is_here(plain: Lab) -> None:
    """A new verb has to say whether it reads, and is asked then."""
    assert listed_verbs(plain.nodes[0]) == READS.keys() | CHANGES


def test_before_the_cluster(plain: Lab) -> None:
    """A node that is in no cluster says so, whatever it is asked, and what to do."""
    for verb, (arguments, _) in READS.items():
        if verb in ("image describe", "import pacemaker", "template script"):        # these ask no agent
            continue
        done = plain.nodes[0].exec("domus", *f"{verb} {arguments}".split(), check=False)
        said = done.stdout + done.stderr
        assert re.search("no cluster|no such|no (pool|volume|recipient|template)|none of this name|is there|not applied on this node yet", said), f"{verb}: {said}"


def test_one_node(plain: Lab) -> None:
    """The first node, empty; then with its first guest."""
    node = plain.nodes[0]
    job(node, "cluster init office")
    read_all(node, {verb for verb, (arguments, _) in READS.items() if "web1" in arguments or "default" in arguments})
    job(node, "pool create default /srv/domus")
    job(node, "volume create web1 1M")
    job(node, "guest create /srv/domus/web1.json")
    read_all(node)


def test_three_nodes(plain: Lab) -> None:
    """The others join; each can be asked everything."""
    for node in plain.nodes[1:]:
        job(node, "cluster join")
    for node in plain.nodes:
        read_all(node)
    said = plain.nodes[0].exec("domus", "capacity", check=False).stdout
    assert "without a fence device: n1, n2, n3" in said


FIRST_JOBS = (
    "guest migrate web1 n2", "node drain n2", "node activate n2", "guest pause web1", "guest resume web1", "volume resize web1 {size}M",
    "snapshot create web1 before", "snapshot list web1", "guest stop web1 --now", "snapshot revert web1 before", "volume clone web1 copy",
    "image export web1 /srv/domus/{size}.img", "image import /srv/domus/{size}.img taken", "guest start web1 --on n2", "node set n1 rack=r1",
    "guest set web1 tier=gold", "policy apply /srv/domus/rules", "policy rollback", "node shutdown n3", "node activate n3", "disarm", "arm",
    "snapshot delete default/web1 before", "volume delete copy", "volume delete taken")


@pytest.mark.parametrize("size, json_too", [(2, False), (3, True)], ids=["person", "program"])
def test_first_jobs(plain: Lab, size: int, json_too: bool) -> None:
    """What an operator does in the first days, by hand and by a program."""
    node = plain.nodes[0]
    wait_for(lambda: get_page(plain, guest_address(1), limit_ms=500).good, 60, "the guest has not booted")
    if job(node, "guest show web1")["node"] == "n2":
        job(node, "guest migrate web1 n1")
    for command in FIRST_JOBS:
        words = command.format(size=size).split()
        done = node.exec("domus", *words, *(["--json"] if json_too else []), timeout=90)
        assert done.stdout.strip(), f"{command} says nothing"
        assert not json_too or "result" in json.loads(done.stdout), command
    assert job(node, "policy show")["text"] == ""
    read_all(node)


def test_a_node_is_lost(plain: Lab) -> None:
    """There is no fence device: the guest waits for a person's word, and everything can be asked meanwhile."""
    node = plain.nodes[0]
    plain.node("n2").crash()
    wait_for(lambda: job(node, "guest show web1")["state"] == "lost", 30, "the guest of the lost node is not held for lost", 0.1)
    read_all(node)
    job(node, "node confirm-off n2 --yes")
    wait_for(lambda: job(node, "guest show web1")["state"] == "running", 30, "the guest is not started elsewhere", 0.1)
    read_all(node)
    plain.boot("n2")
    wait_for(lambda: job(node, "node show n2")["state"] == "online", 30, "the node does not come back", 0.1)


def test_the_end(plain: Lab) -> None:
    """Everything can be taken away again."""
    node = plain.nodes[0]
    for command in ("guest destroy web1", "guest undefine web1", "volume delete web1", "pool delete default", "cluster leave n3"):
        job(node, command)
    left = node.exec("domus", "cluster", "leave")
    assert not left.stderr, left.stderr
