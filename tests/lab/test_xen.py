# SPDX-License-Identifier: Apache-2.0
"""A cluster of two Xen nodes and one of QEMU, with the guard. Xen is the fake of tests/xen; all else is real."""

import json
import os
from uuid import uuid4

import pytest

import guardkit
from clusterkit import refusal
from labkit import Lab, wait_for

XEN = ("n1", "n2")
KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI" + "A" * 43 + " test\n"


@pytest.fixture(scope="module")
def formed():
    lab = Lab(f"xen-{os.getpid()}")
    try:
        cluster = guardkit.guarded(lab, xen=XEN, token=1000)
        wait_for(lambda: all(cluster.ask("node", "show", node.name)["offers"] for node in lab.nodes), 60, "all offers", 0.1)
        yield cluster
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
    assert not {"hypervisor", "cannot"} & set(mixed.guest("kvm"))
    assert set(mixed.guest("web")["cannot"]) == {"migrate_disks", "snapshot", "keys"}
    assert "hypervisor:qemu" in refusal(lambda: mixed.ask("guest", "start", "kvm", "--on", "n2")).text
    assert "hypervisor:xen" in refusal(lambda: mixed.ask("guest", "migrate", "web", "n3", "--force")).text
    mixed.ask("node", "drain", "n1")
    mixed.wait_guest("web", 30, node="n2", state="running")     # a drain ends with the hand-over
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


@pytest.mark.parametrize("kind", ["vmdk", "qcow2"])
def test_a_foreign_image_becomes_a_raw_disk(mixed, kind):
    node = mixed.node("n1")
    node.shell(f"cd /srv; qemu-img create -qf {kind} guest.{kind} 1M; qemu-io -c 'write -P 88 0 512' guest.{kind}")
    name, text = {
        "vmdk": ("web.vmx", 'config.version = "8"\nvirtualHW.version = "7"\ndisplayName = "web"\nmemsize = "32"\n'
                 'scsi0.present = "TRUE"\nscsi0:0.present = "TRUE"\nscsi0:0.fileName = "guest.vmdk"\n'),
        "qcow2": ("web.cfg", "name='web'\ntype='hvm'\nmemory=32\ndisk=['/srv/guest.qcow2,qcow2,hda,w']\n")}[kind]
    (mixed.lab.folder / "srv" / name).write_text(text)
    guest = mixed.ask("guest", "create", f"/srv/{name}", "--hypervisor", "xen", "--adopt", "--import")
    assert guest["spec"]["type"] == "hvm" and domain(mixed, guest["node"])["runs"]
    assert mixed.disk(guest["volumes"][0]["name"]).read_bytes().startswith(b"XXXX")


def test_what_xen_lacks_is_refused_by_name(mixed):
    assert '"tpm" is not supported' in refusal(lambda: define(mixed, tpm=True, disks=[])).text
    mixed.ask("volume", "create", "thin", "1M", "--format", "qcow2")
    assert "default/thin is qcow2" in refusal(lambda: define(mixed, disks=[{"volume": "thin"}])).text
    assert "cannot migrate live" in define(mixed, type="pv")["warnings"][0]
    assert mixed.guest("web")["hypervisor"] == "xen" and "cannot" not in mixed.guest("web")
    mixed.ask("guest", "start", "web", "--on", "n1")
    before = mixed.guest("web")["reasons"]
    for words, why in ((("guest", "migrate", "web", "n2"), "set type=pvh"),
                       (("guest", "migrate", "web", "--force"), "PV guest"),
                       (("snapshot", "create", "web", "s"), "stop it first"),
                       (("guest", "disk", "add", "web", "1M", "--format", "qcow2"), "leave out --format")):
        said = mixed.node("n1").exec("domus", *words, check=False)
        assert said.returncode == 4 and why in said.stderr
    assert mixed.guest("web")["reasons"] == before
    assert "set type=pvh" in mixed.ask("guest", "list")[0]["cannot"]["migrate"]
    mixed.ask("guest", "disk", "add", "web", "1M", "--sparse")
    assert "PV guest" in mixed.node("n3").exec("domus", "plan", "drain", "n1", check=False).stdout
    assert domain(mixed, "n1")["runs"]
    mixed.ask("guest", "stop", "web")
    (mixed.lab.folder / "srv/backup").mkdir(exist_ok=True)
    mixed.ask("backup", "create", "web", "--to", "/srv/backup")
    mixed.ask("snapshot", "create", "web", "s")
    mixed.ask("backup", "restore", "web", "--in", "/srv/backup")
    assert mixed.guest("web")["spec"]["type"] == "pv"


def test_a_running_guest_is_backed_up(mixed):
    memory = start(mixed)
    disk = mixed.disk("web")
    (mixed.lab.folder / "srv/live").mkdir()
    for word in (b"running", b"paused!"):
        with open(disk, "r+b") as file:
            file.write(word)
        mixed.ask("backup", "create", "web", "--to", "/srv/live")
        assert domain(mixed, "n1")["memory"] == memory and domain(mixed, "n1")["runs"] == (word == b"running")
        mixed.ask("guest", "pause", "web")
    mixed.ask("guest", "destroy", "web")
    disk.write_bytes(bytes(1 << 20))
    mixed.ask("backup", "restore", "web", "--in", "/srv/live")
    assert mixed.disk("web").read_bytes().startswith(b"paused!")


def test_a_cloud_image_becomes_an_hvm_guest(mixed):
    (mixed.lab.folder / "srv/cloud.raw").write_bytes(b"cloud".ljust(1 << 20, b"\0"))
    (mixed.lab.folder / "srv/key.pub").write_text(KEY)
    words = ["guest", "install", "web", "--image", "/srv/cloud.raw", "--ssh-key", "/srv/key.pub", "--disk-size", "2M",
             "--memory", "64M", "--bridge", "none", "hypervisor=xen"]
    for word, why in (("--format=qcow2", "needs a raw disk"), ("type=pvh", '"cloud_init" is not supported')):
        assert why in mixed.node("n1").exec("domus", *words, word, check=False).stderr
    guest = mixed.ask(*words)
    assert guest["spec"]["cloud_init"] and domain(mixed, guest["node"])["disks"] == 2


def by_xl(cluster, name, mib=32, adoptable=True):
    uuid = str(uuid4())
    fake(cluster, "n1", "xl", name, uuid, str(mib), f"name='{name}'\nuuid='{uuid}'\ntype='pvh'\nmemory={mib}" * adoptable)
    wait_for(lambda: f"stray:{name}" in cluster.ask("node", "show", "n1")["offers"], 30, "n1 reports the domain", 0.1)


def adopt(cluster, name, *words, on="n1"):
    return cluster.node(on).exec("env", f"DOMUS_XEN={cluster.lab.program('domus-xen-fake')}", "domus", "guest", "adopt", name,
                                 *words, check=False)


def test_a_guest_that_xl_runs_starts_nowhere(mixed):
    by_xl(mixed, "web", 1024, adoptable=False)
    wait_for(lambda: mixed.ask("node", "show", "n1")["memory_mib"] == 3072, 30, "its memory is not for guests", 0.1)
    assert "domain web was not started by Domus" in mixed.node("n3").exec("domus", "check", check=False).stdout
    assert "\n  xl shutdown -w web\n" in adopt(mixed, "web").stderr
    define(mixed)
    assert "guest web runs here outside Domus" in mixed.node("n3").exec("domus", "check", check=False).stdout
    assert "outside Domus on n1" in refusal(lambda: mixed.ask("guest", "start", "web", "--on", "n2", "--force")).text
    start(mixed, "witness")
    mixed.lab.isolate("n1")
    mixed.wait_guest("witness", 60, node="n2", state="running")
    # The guard's proof says nothing about xl's domains.
    assert "outside Domus on n1" in mixed.node("n2").exec("domus", "guest", "start", "web", check=False).stderr
    mixed.repair()
    fake(mixed, "n1", "guest", "web", "destroy")
    wait_for(lambda: "stray:web" not in mixed.ask("node", "show", "n1")["offers"], 30, "n1 reports its end", 0.1)
    mixed.ask("guest", "start", "web")
    assert mixed.ask("node", "show", "n1")["memory_mib"] == 4096


def test_a_domain_of_xl_is_adopted_on_a_full_host(mixed):
    assert "no domain web" in adopt(mixed, "web").stderr
    by_xl(mixed, "web", 4000)
    memory = domain(mixed, "n1")["memory"]
    assert json.loads(adopt(mixed, "web", "--dry-run").stdout)["type"] == "pvh" and not mixed.ask("guest", "list")
    assert "domain web is on n1" in adopt(mixed, "web", on="n2").stderr
    said = adopt(mixed, "web")
    assert "web runs under Domus on n1" in said.stdout, said.stderr
    assert "already runs" in adopt(mixed, "web").stderr
    wait_for(lambda: "borrowed:" in str(mixed.ask("node", "show", "n1")["offers"]), 30, "n1 reports whose domain it is", 0.1)
    assert "cannot reset web" in refusal(lambda: mixed.ask("guest", "reset", "web")).text
    assert "cannot back up web" in refusal(lambda: mixed.ask("backup", "create", "web", "--to", "/srv")).text
    assert domain(mixed, "n1")["memory"] == memory
    fake(mixed, "n1", "guest", "web", "reboot")
    wait_for(lambda: any((now := domain(mixed, node)).get("runs") and now["memory"] != memory for node in XEN), 60, "a reboot")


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
