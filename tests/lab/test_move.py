# SPDX-License-Identifier: Apache-2.0
"""Disks move to another pool, and running guests are cloned. `make torture-move` breaks more moves."""

from __future__ import annotations

import json
import os
import shutil
import signal

import pytest

from backupkit import same
from clusterkit import REFUSED, refusal
from datakit import bare_guest
from labkit import wait_for
from labproc import open_files
from movekit import Writer, add_pool, await_rest, content, create_filled, directory, files, namesakes, spare_monitor
from recoverykit import say
from shellkit import Shell
from taskkit import await_none, begin, open_tasks
from test_net import Nbd
from torture_move import Torture

SLOW = ("--bandwidth", "1M")
SLOW_MIB = 128      # so a slow move lasts until the test ends it


@pytest.fixture(autouse=True)
def pools(cluster):
    add_pool(cluster, "fast")
    yield
    if cluster.ask("guest", "list"):
        cluster.ask("guest", "destroy", "*")


def run_bare(cluster, name, *volumes, **wishes):
    cluster.ask("guest", "create", "-", "--on", "n1", stdin=bare_guest(name, *volumes, **wishes))


def refused(cluster, *words):
    return refusal(lambda: cluster.ask(*words)).text


def test_a_moved_disk_is_like_any_other(cluster):
    before = create_filled(cluster, "web", 8)
    (cluster.lab.folder / "backups").mkdir()
    place = str(cluster.lab.folder / "backups")
    web = Shell(cluster, "web").create()
    web.do("set", "memory=160M")        # it waits for the next start
    cluster.ask("backup", "create", "web", "--to", place)
    first = cluster.guest("web")["backups"]["last"]
    cluster.ask("export", "site", "/srv/site")

    writer = Writer(web, before)
    for pool, kind in (("fast", "raw"), ("default", "qcow2"), ("fast", "qcow2")):
        assert web.do("disk move", "disk0", pool, "--format", kind)["moved"]
        writer.await_more()
    writer.stop()
    stale = say(cluster, "apply", "/srv/site")
    assert stale.returncode == REFUSED and "it has moved to pool fast" in stale.stdout
    shutil.rmtree(cluster.lab.folder / "srv/site")
    assert files(cluster, "web") == [directory(cluster, "fast") / "web.qcow2"]
    assert writer.writes_in(content(cluster, "web")) == writer.acknowledged
    [pid] = cluster.processes("web")["n1"]
    assert "/web.raw" not in " ".join(open_files(pid))

    cluster.ask("backup", "create", "web", "--to", place)
    assert cluster.ask("volume", "resize", "fast/web", "+4M")["size"] == 12 << 20
    web.until("cat /sys/block/vda/size", str(12 << 11))
    web.survive()
    web.do("destroy")
    assert (cluster.guest("web")["spec"]["memory_mib"], cluster.guest("web")["spec"]["disks"][0]["pool"]) == (160, "fast")
    cluster.ask("backup", "restore", "web", first, "--in", place)
    assert await_rest(cluster, "web") == "fast" and same(content(cluster, "web"), before)


def test_disks_with_their_own_threads(cluster):
    before = create_filled(cluster, "quick", 8)
    cluster.ask("volume", "create", "quick-scsi", "1M")
    quick = Shell(cluster, "quick").create(disks=[{"volume": "quick", "iothread": True}, {"volume": "quick-scsi", "bus": "scsi", "iothread": True}])
    writer = Writer(quick, before)
    assert "I/O thread" in refused(cluster, "volume", "move", "quick-scsi", "fast")
    for words in ("volume move quick fast", "guest clone quick quick2", "volume move fast/quick default"):
        cluster.ask(*words.split())
        writer.await_more()
    writer.stop()
    assert writer.writes_in(content(cluster, "quick")) == writer.acknowledged


def test_a_switch_that_was_left_half_done(cluster):
    """Drives are parked, as an agent leaves them that dies in the switch."""
    create_filled(cluster, "half", 1)
    run_bare(cluster, "half", "half", firmware="uefi", memory_mib=128)
    cluster.ask("guest", "pause", "half")
    pids = cluster.processes("half")
    monitor = spare_monitor(cluster, "half")
    monitor.do("blockdev-add", **{"driver": "null-co", "node-name": "parked", "size": 0})
    monitor.do("qom-set", path="/machine/peripheral/vdisk0", property="drive", value="parked")
    cluster.ask("guest", "disk", "move", "half", "disk0", "fast")
    [size] = [node["image"]["virtual-size"] for node in monitor.do("query-named-block-nodes") if node["node-name"] == "uefi-vars"]
    monitor.do("blockdev-add", **{"driver": "null-co", "node-name": "parked", "size": size})
    monitor.do("blockdev-reopen", options=[{"driver": "raw", "node-name": "uefi-vars", "file": "parked", "size": size}])
    cluster.ask("guest", "disk", "move", "half", "uefi_vars", "fast")
    assert "parked" not in str(monitor.do("query-named-block-nodes")) and cluster.processes("half") == pids
    monitor.close()


def test_a_move_that_ends_early_leaves_nothing(cluster):
    before, n2 = create_filled(cluster, "slow", SLOW_MIB), cluster.node("n2")
    run_bare(cluster, "slow", "slow", stop_timeout_s=1)

    def interrupt(strike, state):
        with begin(n2, "guest", "disk", "move", "slow", "disk0", "fast", *SLOW) as command:
            wait_for(lambda: any(task["progress"] and task["progress"]["per_cent"] for task in open_tasks(cluster)), 60, "no progress", 0.1)
            [task] = open_tasks(cluster)
            strike(command, str(task["id"]))
            said = command.communicate(timeout=120)[1]
        assert command.returncode and "was not moved" in said and cluster.ask("task", "show", str(task["id"]))["state"] == state
        assert len(namesakes(cluster, "slow")) == 1 and files(cluster, "slow") == [cluster.disk("slow")]

    def meddle(command, _):
        for words in ("guest migrate slow", "guest pause slow", "guest reboot slow", "snapshot create slow s", "volume resize slow +1M",
                      "guest disk remove slow disk0", "volume delete fast/slow", "volume move slow fast", "guest clone slow twin"):
            assert "being moved" in refused(cluster, *words.split())
        command.send_signal(signal.SIGINT)

    interrupt(meddle, "cancelled")
    interrupt(lambda *_: cluster.ask("guest", "stop", "slow"), "failed")
    interrupt(lambda _, task: cluster.ask("task", "cancel", task), "cancelled")
    cluster.ask("guest", "disk", "move", "slow", "disk0", "fast")
    assert same(content(cluster, "slow"), before) and files(cluster, "slow")[0].stat().st_blocks * 512 >= len(before)


@pytest.mark.parametrize("state", ["running", "stopped"])
def test_a_file_in_the_way_is_not_touched(cluster, state):
    before, stranger = create_filled(cluster, state, 1), directory(cluster, "fast") / f"{state}.raw"
    cluster.ask("guest", "create" if state == "running" else "define", "-", stdin=bare_guest(state, state))
    stranger.write_bytes(b"x" * len(before))
    assert "was not moved" in refused(cluster, "volume", "move", state, "fast")
    assert same(stranger.read_bytes(), b"x" * len(before)) and same(cluster.disk(state).read_bytes(), before)
    stranger.unlink()
    os.truncate(cluster.disk(state), 2 * len(before))
    assert "larger than recorded" in refused(cluster, "volume", "move", state, "fast")


def test_a_pool_that_fills(cluster):
    n1, image = cluster.node("n1"), cluster.lab.folder / "small.ext4"
    n1.exec("sh", "-c", f"truncate -s 16M {image} && mke2fs -q -t ext4 {image} && mkdir /run/small && mount -o loop {image} /run/small")
    cluster.ask("pool", "create", "small", "/run/small")
    cluster.ask("volume", "create", "large", "32M", "--sparse")
    cluster.disk("large").write_bytes(before := os.urandom(32 << 20))
    run_bare(cluster, "large", "large")
    pids = cluster.processes("large")
    assert "No space left" in refused(cluster, "volume", "move", "large", "small", "--force")
    assert cluster.guest("large")["state"] == "running" and cluster.processes("large") == pids
    assert "large" not in n1.exec("ls", "-A", "/run/small").stdout and same(content(cluster, "large"), before)
    cluster.ask("pool", "delete", "small")
    n1.exec("umount", "-l", "/run/small")


def test_a_servers_disk_is_only_forgotten(cluster):
    server = Nbd(cluster.lab)
    server.command = (*server.command[:-1], "served")
    server.disk.write_bytes(before := os.urandom(1 << 20))
    server.start()
    try:
        cluster.ask("pool", "create", "nas", *server.pool)
        cluster.ask("volume", "adopt", "nas/served")
        run_bare(cluster, "served", "nas/served")
        assert cluster.ask("pool", "drain", "nas", "fast") == {"moved": ["served"], "left": []}
        assert "its server" in refused(cluster, "volume", "move", "fast/served", "nas")
        cluster.ask("pool", "delete", "nas")
    finally:
        server.end()
    assert same(content(cluster, "served"), before) and same(server.disk.read_bytes(), before)


def test_a_drain_lists_what_stays(cluster):
    add_pool(cluster, "old")
    for name in ("base", "kept", "scsi", "sata", "saved"):
        cluster.ask("volume", "create", f"old/{name}", "1M")
    cluster.ask("volume", "create", "old/common", "1M", "--shared")
    cluster.ask("volume", "clone", "old/base", "linked", "--thin")
    cluster.ask("snapshot", "create", "old/kept", "monday")
    run_bare(cluster, "saved", "old/saved")
    memory = cluster.ask("guest", "save", "saved")["saved"]["volume"]
    run_bare(cluster, "modern", firmware="uefi", tpm=True, memory_mib=128, disks=[{"pool": "old", "volume": bus, "bus": bus} for bus in ("scsi", "sata")])
    spec = cluster.ask("guest", "pause", "modern")["spec"]

    done = say(cluster, "pool", "drain", "old", "fast", "--json")
    result = json.loads(done.stdout)["result"]
    assert done.returncode == 1 and set(result["moved"]) == {"base", "linked", "scsi", "sata", spec["uefi_vars"]["volume"]}
    words = {"kept": "snapshot monday", "common": "shared", "saved": "saved memory", memory: "saved memory", spec["tpm_state"]["volume"]: "TPM state"}
    assert {one["name"]: words[one["name"]] in one["reason"] for one in result["left"]} == dict.fromkeys(words, True)
    assert cluster.guest("modern")["state"] == "paused"

    cluster.ask("guest", "clone", "modern", "modern2")
    for key in ("uefi_vars", "tpm_state"):
        assert same(content(cluster, cluster.guest("modern2")["spec"][key]["volume"]), content(cluster, spec[key]["volume"]))
    cluster.ask("guest", "resume", "modern")
    cluster.ask("guest", "migrate", "modern")
    cluster.ask("guest", "destroy", "modern")
    cluster.ask("guest", "disk", "move", "modern", "tpm_state", "fast")
    cluster.ask("guest", "start", "modern", "modern2")
    cluster.ask("guest", "save", "saved", "--forget")


def test_a_running_guest_is_cloned_as_of_one_moment(cluster):
    before = create_filled(cluster, "db", 4)
    cluster.ask("volume", "clone", "db", "db-log", "--format", "qcow2")
    db = Shell(cluster, "db").create(disks=[{"volume": "db"}, {"volume": "db-log"}])
    cluster.ask("snapshot", "create", "db", "early")
    writer = Writer(db, before, "vda vdb")
    began = writer.acknowledged
    db.do("clone", "now")
    db.do("clone", "then", "--snapshot", "early")
    cluster.ask("template", "create", "gold", "db")
    cluster.ask("template", "create", "gold", "db", "--snapshot", "early")
    assert "leave out --thin" in refused(cluster, "guest", "clone", "db", "thin", "--thin")
    writer.await_more()
    writer.stop()

    found = {name: [writer.writes_in(content(cluster, name + disk)) for disk in ("", "-log")] for name in ("db", "now", "then", "gold.v1", "gold.v2")}
    assert found["db"] == [writer.acknowledged] * 2 and found["then"] == found["gold.v2"] == [0, 0]
    for first, second in (found["now"], found["gold.v1"]):
        assert began <= second <= first <= second + 1
    await_none(cluster)


def test_broken_moves(cluster):
    torture = Torture(cluster, 1)
    for number in range(4):
        torture.round(number)
    assert not torture.lost
