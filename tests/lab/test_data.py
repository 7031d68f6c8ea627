# SPDX-License-Identifier: Apache-2.0
"""No command loses data: random sequences, and the cases that they rarely reach. `make torture-data` plays more."""

from __future__ import annotations

import json
import signal
import subprocess

from clusterkit import REFUSED, Cluster, refusal
from datakit import EMPTY, Disks, bare_guest
from datamachine import Tally, play
from labkit import domus, wait_for
from labproc import send_signal
from recoverykit import say

STEPS = 400


def test_random_commands(make_lab):
    tally = Tally()
    try:
        play(Cluster(make_lab(3)), STEPS, 1, tally)
    finally:
        print(*tally.history, tally.done, sep="\n")
    assert tally.steps == STEPS and sum(tally.done.values()) > STEPS / 3


def make(cluster, name, *volumes):
    for volume in volumes:
        cluster.ask("volume", "create", volume, "1M")
        Disks(cluster).write(volume, volume)
    cluster.ask("guest", "define", "-", stdin=bare_guest(name, *volumes))


def test_a_snapshot_knows_its_guest(cluster):
    disks = Disks(cluster)
    make(cluster, "snap", "snap", "snap-old")
    cluster.ask("volume", "create", "common", "1M", "--shared")
    cluster.ask("guest", "disk", "add", "snap", "common")
    assert "default/common is shared" in say(cluster, "snapshot", "create", "snap", "before").stderr
    cluster.ask("guest", "disk", "remove", "snap", "snap-old")
    cluster.ask("guest", "disk", "add", "snap", "1M")
    cluster.ask("guest", "set", "snap", "memory=64M")
    added = cluster.guest("snap")["volumes"][-1]["name"]
    for volume in ("snap", "snap-old", "common", added):
        disks.write(volume, "later")
    cluster.ask("guest", "rename", "snap", "renamed")

    done = say(cluster, "snapshot", "revert", "renamed", "before")
    assert done.returncode == 0 and f"default/{added} was added after the snapshot" in done.stderr
    assert disks.seen_by("renamed") == ["snap", "snap-old", "later"] and disks.read(added) == "later"
    assert cluster.guest("renamed")["spec"]["memory_mib"] == 32
    cluster.ask("guest", "disk", "remove", "renamed", "snap-old")
    cluster.ask("snapshot", "delete", "renamed", "before")
    assert not any(volume["snapshots"] for volume in cluster.ask("volume", "list"))


def test_apply_costs_no_data(cluster):
    site, place = cluster.lab.folder / "srv/safe", cluster.lab.folder / "srv/safe-backups"
    site.mkdir()
    place.mkdir()

    def obstacles(lines, *volumes, **wishes):
        (site / "site").write_text(lines)
        (site / "shop.json").write_text(bare_guest("shop", *volumes, **wishes))
        done = say(cluster, "apply", "/srv/safe", "--json")
        found = [" ".join(c["details"]) for c in json.loads(done.stdout)["result"]["changes"] if c["action"] == "obstacle"]
        assert done.returncode == (REFUSED if found else 0), done.stderr
        return " ".join(found)

    make(cluster, "former", "shop-older")
    cluster.ask("guest", "undefine", "former")
    make(cluster, "shop", "shop")
    assert "which is older" in obstacles("", "shop-older")
    assert "was created empty" in obstacles("volume shop-new 1M\n", "shop-new")
    assert not obstacles("volume shop-new 1M\n", "shop", "shop-new")
    assert "its disk default/shop-new would be swapped for default/second" in obstacles("volume first 1M\nvolume second 1M\n", "first", "second")

    cluster.ask("guest", "start", "shop")
    cluster.ask("guest", "save", "shop")
    assert "saved memory" in obstacles("", "shop")
    assert "saved memory" in obstacles("volume shop 2M\n", "shop", "shop-new")
    assert "saved memory" in obstacles("guest shop absent\n", "shop", "shop-new")
    for command in (("volume", "resize", "shop", "2M"), ("guest", "disk", "remove", "shop", "shop-new"), ("guest", "set", "shop", "memory=16M")):
        assert "--forget" in refusal(lambda: cluster.ask(*command)).text
    cluster.ask("backup", "create", "shop", "--to", "/srv/safe-backups")
    assert "deleted the saved memory of shop" in say(cluster, "guest", "delete", "shop", "--disks", "--yes").stderr

    lines = "volume shop 1M\nbackup shop daily=1 --to /srv/safe-backups\n"
    assert "domus backup restore shop --in /srv/safe-backups" in obstacles(lines, "shop")
    cluster.ask("backup", "restore", "shop", "--in", "/srv/safe-backups")
    assert Disks(cluster).seen_by("shop") == ["shop", EMPTY]


def test_disks_of_one_node(cluster):
    disks, n2 = Disks(cluster), cluster.node("n2")
    disks.create_own_pool()
    subprocess.run(["truncate", "-s", "1M", cluster.lab.folder / "srv/blank"], check=True)
    domus(n2, "image", "import", "/srv/blank", "own/local", "--format", "raw")
    cluster.ask("guest", "define", "-", stdin=bare_guest("local", "own/local"))
    cluster.ask("guest", "disk", "add", "local", "1M")
    cluster.ask("guest", "set", "local", "tpm=true")
    (cluster.lab.folder / "srv/local-backups").mkdir()
    disks.write("own/local", "only on n2")
    cluster.ask("backup", "create", "local", "--to", "/srv/local-backups")
    assert len(list((n2.folder / "lib/own").glob("local*"))) == 3
    assert "the only copy of own/local of guest local stays on n2" in say(cluster, "node", "drain", "n2").stderr
    assert "--force" in refusal(lambda: cluster.ask("cluster", "leave", "n2")).text
    n2.crash()
    wait_for(lambda: cluster.node_state("n2")["state"] not in ("online", "maintenance"), 30, "n2 is not missed", 0.1)
    refused = refusal(lambda: cluster.ask("node", "remove", "n2", "--yes")).text
    assert "n2 has the only copy of" in refused and "bring the node back" in refused
    assert "is on n2, which is not online; the file stays there" in " ".join(cluster.ask("backup", "restore", "local")["plan"])
    assert disks.images.read(cluster.node("n1").folder / "lib/own/local.raw") == "only on n2"
    cluster.ask("guest", "start", "local")
    cluster.repair()
    assert cluster.ask("volume", "show", "own/local")["only_on"] == "n1"
    wait_for(lambda: "own/local.raw exists, but is not a volume" in say(cluster, "pool", "check", "own", node="n2").stdout, 30,
             "the old file is not named", 0.2)


def test_a_local_guest_on_a_drained_node(cluster):
    if "own" not in [pool["name"] for pool in cluster.ask("pool", "list")]:
        Disks(cluster).create_own_pool()
    created = say(cluster, "volume", "create", "own/bound", "1M").stdout
    node = cluster.ask("volume", "show", "own/bound")["only_on"]
    assert f"created volume own/bound on {node}" in created
    cluster.ask("guest", "create", "-", stdin=bare_guest("bound", "own/bound"))
    cluster.ask("node", "drain", node, "--no-wait")
    assert f"{node}: maintenance" in refusal(lambda: cluster.ask("guest", "reboot", "bound", "--now")).text
    assert cluster.guest("bound")["state"] == "running"

    send_signal(cluster.processes("bound")[node][0], signal.SIGKILL)
    for verb in ("drain", "shutdown"):
        assert "warning: bound is not running: waits for a node" in say(cluster, "node", verb, node).stderr
    cluster.ask("node", "activate", node)
    cluster.wait_guest("bound", state="running")
    cluster.ask("guest", "destroy", "bound")


def test_a_mistyped_key_is_no_fact(cluster):
    make(cluster, "typo", "typo")
    cluster.ask("policy", "apply", "-", stdin="# vcpuz is no fact\nprefer typo on node n1 weight 1\n")
    for word in ("memroy=2G", "vcpuz=2"):
        refused = refusal(lambda: cluster.ask("guest", "set", "typo", word))
        assert refused.status == 2 and "guest fact" in refused.text
    cluster.ask("guest", "fact", "typo", "vcpuz=2")
    make(cluster, "other", "other")
    cluster.ask("guest", "set", "other", "vcpuz=3")
    assert cluster.guest("other")["facts"] == {"vcpuz": "3"}


def test_a_share_that_has_just_gone(cluster):
    """The agent looks at its pools only every 30 s."""
    n3 = cluster.node("n3")
    make(cluster, "gone", "gone")
    wait_for(lambda: ["n1", "n2", "n3"] in cluster.ask("pool", "show", "default")["sites"], 40, "not all nodes see the pool", 0.1)
    subprocess.run(["truncate", "-s", "1M", cluster.lab.folder / "srv/blank"], check=True)
    n3.exec("sh", "-c", "mkdir /var/lib/bare && mount -n --bind /var/lib/bare /srv/domus")
    try:
        assert "mount" in refusal(lambda: domus(n3, "image", "import", "/srv/blank", "stray", "--format", "raw")).text
        assert not list((n3.folder / "lib/bare").iterdir())
    finally:
        n3.exec("umount", "-n", "-l", "/srv/domus")
