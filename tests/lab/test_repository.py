# SPDX-License-Identifier: Apache-2.0
"""Repositories, backup jobs, retention and restores, with stopped guests."""

from __future__ import annotations

import json
import os
import shutil
import signal
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from alertkit import Inbox
from clusterkit import REFUSED, refusal
from datakit import Disks, age_backups, bare_guest, end_chains
from labkit import PYTHON, domus, wait_for
from labproc import send_signal
from recoverykit import create_repository, say


@pytest.fixture(scope="module")
def nas(formed):
    return create_repository(formed)


def make(cluster, name, **wishes):
    cluster.ask("volume", "create", name, "1M")
    Disks(cluster).write(name, f"{name} 1")
    cluster.ask("guest", "define", "-", stdin=bare_guest(name, name, **wishes))


def ids(cluster, guest, *words):
    return [backup["id"] for backup in cluster.ask("backup", "list", guest, *words)]


def damage(file):
    file.write_bytes(file.read_bytes()[:-6] + b"damage")


def test_a_backup_of_a_stopped_guest_outlasts_its_agent(cluster, nas):
    make(cluster, "slow")
    cluster.ask("backup", "create", "slow", "--to", "nas")
    [sums] = cluster.lab.folder.glob("srv/**/slow/*/disk0.sums")
    sums.unlink()
    os.mkfifo(sums)     # the next backup hangs there
    cluster.ask("backup", "create", "slow", "--no-wait")
    for node in cluster.lab.nodes:
        node.agent("kill")
    sums.unlink()
    for node in cluster.lab.nodes:
        node.agent("start")
    cluster.settle()
    wait_for(lambda: not cluster.guest("slow")["backups"]["wanted"], 60, "the backup does not end", 0.1)
    assert not cluster.guest("slow")["backups"]["failed"] and len(ids(cluster, "slow")) == 2


def test_a_restore_leaves_the_start_to_pacemaker(cluster, nas):
    make(cluster, "paced")
    cluster.ask("backup", "create", "paced", "--to", "nas")
    cluster.ask("guest", "start", "paced")
    cluster.ask("guest", "manage", "paced", "pacemaker")
    assert "disable its resource" in refusal(lambda: cluster.ask("backup", "restore", "paced")).text
    assert "stop it first" in refusal(lambda: cluster.ask("backup", "restore", "paced", "--force")).text
    cluster.ask("guest", "stop", "paced", "--now", "--force")
    said = cluster.lab.nodes[0].exec("domus", "backup", "restore", "paced", "--force", "--yes").stdout
    assert "enable its resource in Pacemaker" in said and "domus guest start" not in said
    assert "correct the disks" not in said and "is unchanged" not in said


@pytest.mark.parametrize("name, is_deleted", [("edited", False), ("revived", True)])
def test_a_stale_file_of_a_resource_undoes_no_restore(cluster, nas, name, is_deleted):
    pool = f"for-{name}"

    def define(*volumes, **wishes):
        cluster.ask("resource", "define", name, "-", stdin=bare_guest(name, *volumes, **wishes))

    def disks():
        return [f"{disk['pool']}/{disk['volume']}" for disk in cluster.guest(name)["spec"]["disks"]]

    (cluster.lab.folder / "srv" / pool).mkdir()
    cluster.ask("pool", "create", pool, f"/srv/{pool}")
    cluster.ask("volume", "create", name, "1M")
    define(name)
    cluster.ask("backup", "create", name, "--to", "nas")
    if is_deleted:
        cluster.ask("guest", "delete", name, "--force")
    said = cluster.lab.nodes[0].exec("domus", "backup", "restore", name, "--force", "--yes", "--pool", pool).stdout
    assert is_deleted or "correct the disks in its file" in said
    cluster.ask("guest", "manage", name, "pacemaker")
    older = f"would swap {pool}/{name} for the older default/{name};"
    assert older in refusal(lambda: define(name, memory_mib=32 if is_deleted else 64)).text
    read_only = [{"volume": name, "readonly": True}]
    assert older in refusal(lambda: define(disks=read_only)).text
    define(disks=[{"pool": pool, "volume": name}, *read_only])
    assert older in refusal(lambda: define(name, memory_mib=48)).text
    define(f"{pool}/{name}", memory_mib=48)
    assert disks() == [f"{pool}/{name}"]

    define(f"{pool}/{name}", memory_mib=64)
    assert cluster.guest(name)["spec"]["memory_mib"] == 64
    cluster.ask("guest", "disk", "remove", name, f"{pool}/{name}", "--force")
    mark = cluster.mark()
    define(f"{pool}/{name}", memory_mib=64)
    assert any(f"starts without {pool}/{name}," in event for event in cluster.events(mark))
    define(name, memory_mib=96)
    assert disks() == [f"default/{name}"]

    # The restore is undone. Another host's file still names its volume, and then the deleted volume.
    assert f"for the restored {pool}/{name};" in refusal(lambda: define(f"{pool}/{name}", memory_mib=128)).text
    cluster.ask("volume", "delete", f"{pool}/{name}")
    assert f"does not exist; {name} has default/{name}" in refusal(lambda: define(f"{pool}/{name}", memory_mib=128)).text
    cluster.ask("volume", "create", f"{name}-new", "1M")
    define(f"{name}-new")
    assert disks() == [f"default/{name}-new"]


def test_a_refused_file_names_the_disks_that_it_swaps(cluster):
    def define(*volumes):
        cluster.ask("resource", "define", "paired", "-", stdin=bare_guest("paired", *volumes))

    for volume in ("old-data", "root", "data", "new-root"):
        cluster.ask("volume", "create", volume, "1M")
    define("root", "data")
    assert "swap default/data for the older default/old-data;" in refusal(lambda: define("new-root", "old-data")).text
    assert "swap default/data for the older default/old-data;" in refusal(lambda: define("old-data", "root")).text


def test_a_file_that_never_ran_leaves_no_trace(cluster):
    def define(*volumes, **wishes):
        cluster.ask("resource", "define", "kept", "-", stdin=bare_guest("kept", *volumes, **wishes))
        return [disk["volume"] for disk in cluster.guest("kept")["spec"]["disks"]]

    def run():
        cluster.ask("guest", "start", "kept", "--force")
        cluster.ask("guest", "stop", "kept", "--now", "--force")

    for volume in ("system", "removed", "added", "newest"):
        cluster.ask("volume", "create", volume, "1M")
    define("system", "removed")
    run()
    cluster.ask("guest", "disk", "remove", "kept", "removed", "--force")
    cluster.ask("guest", "disk", "add", "kept", "added", "--force")
    mark = cluster.mark()
    assert define("system", "newest") == ["system", "newest"]
    assert any("default/added is detached" in event for event in cluster.events(mark))
    assert define("system", "removed") == ["system", "added"]       # another host's unchanged file
    define("system", "newest")
    assert define("system", "added") == ["system", "added"]         # no swap: it never had the newest
    run()
    assert define("system", "removed") == ["system", "added"]


def test_a_dry_run_names_all_backups_that_a_deletion_takes(cluster, nas):
    make(cluster, "chained")
    cluster.ask("guest", "start", "chained")
    for _ in range(2):
        cluster.ask("backup", "create", "chained", "--to", "nas")
    second, full = ids(cluster, "chained")
    planned = say(cluster, "backup", "delete", "chained", full, "--dry-run").stdout
    assert f"would delete backup {second} " in planned and f"would delete backup {full} " in planned
    assert ids(cluster, "chained") == [second, full]
    assert say(cluster, "backup", "delete", "chained", full).stdout == planned.replace("would delete", "deleted")
    cluster.ask("guest", "stop", "chained", "--now")


def test_an_id_finds_a_backup_under_a_forgotten_name(cluster, nas):
    make(cluster, "maiden")
    cluster.ask("backup", "create", "maiden", "--to", "nas")
    [old] = ids(cluster, "maiden")
    Disks(cluster).write("maiden", "later")
    cluster.ask("guest", "rename", "maiden", "married")
    cluster.ask("backup", "create", "married")
    cluster.ask("guest", "delete", "married", "--disks", "--yes")
    cluster.ask("backup", "restore", "married")
    new, listed = ids(cluster, "married")
    assert listed == old
    assert f"restore married {old}" in refusal(lambda: cluster.ask("backup", "restore", "maiden", old)).text
    cluster.ask("backup", "restore", "married", old)
    assert Disks(cluster).read("maiden") == "maiden 1"
    cluster.ask("guest", "delete", "married", "--disks", "--yes")
    assert cluster.ask("backup", "restore", "married", old, "--dry-run")["id"] == old
    assert f"under the name married; the newest is {new}" in say(cluster, "backup", "restore", "maiden").stderr
    assert "restore maiden latest" in refusal(lambda: cluster.ask("backup", "restore", "married")).text
    cluster.ask("backup", "restore", "maiden", "latest")
    assert Disks(cluster).read("maiden") == "later"
    cluster.ask("guest", "rename", "maiden", "again")
    assert "backups" not in cluster.guest("again")
    cluster.ask("backup", "create", "again", "--to", "nas")
    assert old in ids(cluster, "again")
    make(cluster, "unrelated")
    assert "has no backup" in refusal(lambda: cluster.ask("backup", "delete", "unrelated", old)).text


def test_the_newest_backup_is_found_under_a_forgotten_name(cluster, nas):
    def chosen():
        return {cluster.ask("backup", "restore", "early", *place, "--dry-run")["id"] for place in ((), ("--in", "/srv/nas"))}

    make(cluster, "early")
    cluster.ask("backup", "create", "early", "--to", "nas")
    Disks(cluster).write("early", "newer")
    cluster.ask("guest", "rename", "early", "late")
    cluster.ask("backup", "create", "late")
    new, old = ids(cluster, "late")
    cluster.ask("guest", "delete", "late", "--disks", "--yes")
    cluster.ask("backup", "restore", "early", old)
    assert chosen() == {new} and ids(cluster, "early") == [new, old]
    make(cluster, "late")
    assert chosen() == {new}

    cluster.ask("backup", "create", "early", "--to", "nas", "--full")
    [newest] = chosen()
    assert newest > new
    cluster.ask("backup", "delete", "early", newest)
    cluster.ask("backup", "restore", "early")
    assert Disks(cluster).read("early") == "newer"


def test_warnings_name_the_repository(cluster):
    """`apply` shows them without the line that says which repository was created."""
    (cluster.lab.folder / "srv/bare").mkdir()
    warnings = cluster.lab.nodes[0].exec("domus", "repository", "create", "bare", "/srv/bare").stderr
    cluster.ask("repository", "delete", "bare")
    assert "repository bare has no passphrase" in warnings


def test_a_passphrase_is_utf8(cluster, nas):
    (cluster.lab.folder / "srv/latin").write_bytes("zwölf große Boxkämpfer".encode("cp1252"))
    assert "not UTF-8" in refusal(lambda: cluster.ask("repository", "passphrase", "nas", "--passphrase-file", "/srv/latin")).text


@pytest.fixture
def second_repository(cluster, nas):
    directory = create_repository(cluster, "usb", passphrase=False)
    yield directory
    cluster.ask("repository", "delete", "usb")


def test_an_old_name_leads_to_the_newest_backup(cluster, second_repository):
    def check_warnings():
        for verb, *words in (("show",), ("verify",), ("restore", "--dry-run"), ("restore", "--dry-run", "--as", "copy"),
                             ("restore", "--dry-run", "--only", "disk0", "--as", "copy")):
            assert f"under the name frog; the newest is {new}" in say(cluster, "backup", verb, "tadpole", *words).stderr

    make(cluster, "tadpole")
    assert "such as --to nas" in refusal(lambda: cluster.ask("backup", "create", "tadpole")).text
    cluster.ask("backup", "create", "tadpole", "--to", "nas")
    cluster.ask("guest", "rename", "tadpole", "frog")
    cluster.ask("backup", "create", "frog", "--to", "usb")
    new, old = ids(cluster, "frog")
    check_warnings()
    assert "`domus backup restore frog latest`" in say(cluster, "backup", "restore", "tadpole").stderr
    cluster.ask("guest", "delete", "frog", "--disks", "--yes")
    check_warnings()
    assert "newer" not in say(cluster, "backup", "restore", "frog", "--dry-run").stderr
    (second_repository / "frog" / new / "disk0.qcow2").unlink()
    assert f"the older {old}" in refusal(lambda: cluster.ask("backup", "restore", "frog")).text


def test_backups_after_a_swap_of_names(cluster, nas):
    make(cluster, "port")
    make(cluster, "starboard")
    cluster.ask("backup", "create", "port", "--to", "nas")
    cluster.ask("backup", "create", "port", "--full")
    new, old = ids(cluster, "port")
    cluster.ask("guest", "rename", "port", "spare")
    cluster.ask("guest", "rename", "starboard", "port")
    _, *advice = say(cluster, "guest", "rename", "spare", "starboard").stderr.split("`")[1].split()
    assert [backup["id"] for backup in cluster.ask(*advice)] == [new, old]
    assert "is of the guest that is now called starboard" in say(cluster, "backup", "verify", "port").stderr
    mark = cluster.mark()
    cluster.ask("backup", "verify", "starboard")        # it lies under the name of another guest
    assert any(event.startswith("starboard: ") and f"port/{new}" in event for event in cluster.events(mark))
    assert "another guest" in refusal(lambda: cluster.ask("backup", "delete", "port", "latest")).text
    assert "of starboard" in say(cluster, "backup", "delete", "port", old).stdout
    assert ids(cluster, "starboard") == [new]
    assert "backup" not in say(cluster, "guest", "undefine", "port").stderr
    assert f"newest backup, {new}," in say(cluster, "guest", "delete", "starboard").stderr


def test_a_restore_gives_the_same_guest_back(cluster, nas):
    disks = Disks(cluster)
    make(cluster, "same", nics=[{"bridge": "br0"}], firmware="uefi", tpm=True)
    cluster.ask("guest", "fact", "same", "tier=web", "weight=2")
    cluster.ask("backup", "schedule", "same", "last=3", "--to", "nas")
    wait_for(lambda: cluster.guest("same")["backups"]["last"], 30, "the first schedule makes no backup", 0.1)
    before = cluster.guest("same")
    disks.write("same", "ruined")
    cluster.ask("guest", "disk", "add", "same", "1M")
    cluster.ask("guest", "set", "same", "memory=64M")
    cluster.ask("guest", "fact", "same", "tier=db")
    cluster.ask("guest", "rename", "same", "moved")
    assert "is called moved now" in refusal(lambda: cluster.ask("backup", "restore", "same")).text

    plan = " ".join(cluster.ask("backup", "restore", "moved", "latest", "--dry-run")["plan"])
    for line in ("default/same is replaced", "is detached, and keeps its data", "memory", "fact tier db -> web"):
        assert line in plan
    assert disks.read("same") == "ruined"
    cluster.ask("backup", "restore", "moved")
    after = cluster.guest("moved")
    assert after["spec"] == {**before["spec"], "name": "moved"} and after["facts"] == before["facts"]
    assert (disks.read("same"), disks.read("same-replaced")) == ("same 1", "ruined")

    cluster.ask("guest", "delete", "moved", "--disks", "--yes")
    cluster.ask("backup", "restore", "same")
    back = cluster.guest("same")
    assert (back["spec"], back["facts"], back["backups"]["keep_last"]) == (before["spec"], before["facts"], 3)
    cluster.ask("backup", "restore", "same", "--as", "beside")
    assert cluster.guest("beside")["uuid"] != before["uuid"] and not cluster.guest("beside").get("backups", {}).get("due_us")


def test_a_restore_recommends_no_damaged_base(cluster, nas):
    make(cluster, "based")
    for _ in range(2):
        cluster.ask("backup", "create", "based", "--to", "nas")
    _, base = ids(cluster, "based")
    damage(nas / "based" / base / "disk0.qcow2")
    first, second = (say(cluster, "backup", "restore", "based") for _ in range(2))
    assert first.returncode == 1 and "`domus backup list based`" in first.stdout
    assert "based is unchanged" in first.stdout
    assert second.returncode == 1 and "is damaged" in second.stderr and "see `domus backup list`" in second.stderr
    assert "to restore the older" not in first.stdout + first.stderr + second.stdout + second.stderr
    assert say(cluster, "backup", "list", "based").stdout.count("DAMAGED") == 2
    assert Disks(cluster).read("based") == "based 1"
    shutil.rmtree(nas / "based")


def test_a_restore_takes_no_older_backup_unasked(cluster, nas):
    make(cluster, "stale")
    for _ in range(2):
        cluster.ask("backup", "create", "stale", "--to", "nas")
    newer, older = ids(cluster, "stale")
    damage(nas / "stale" / newer / "disk0.qcow2")
    first = say(cluster, "backup", "restore", "stale")
    assert first.returncode == 1 and "damaged" in first.stderr and "`domus backup list stale`" in first.stdout
    assert not [volume for volume in cluster.ask("volume", "list") if volume["name"].startswith("stale-")]
    assert older in refusal(lambda: cluster.ask("backup", "restore", "stale")).text
    assert "DAMAGED" in say(cluster, "backup", "list", "stale").stdout
    assert f"backup {newer} is damaged" in say(cluster, "backup", "restore", "stale", newer, "--dry-run").stderr
    assert say(cluster, "repository", "check", "nas").returncode == 1
    shutil.rmtree(nas / "stale" / newer)
    assert "is not found here" in refusal(lambda: cluster.ask("backup", "restore", "stale")).text
    cluster.ask("backup", "restore", "stale", older)

    uuid = cluster.guest("stale")["uuid"]
    cluster.ask("guest", "delete", "stale", "--disks", "--yes")
    make(cluster, "stale")
    assert f"of another guest of this name (UUID {uuid[:8]})" in say(cluster, "backup", "list", "stale").stdout
    assert refusal(lambda: cluster.ask("backup", "restore", "stale")).status == REFUSED
    assert "of an earlier guest called stale" in say(cluster, "backup", "delete", "stale", older).stdout


def test_a_job_and_its_retention(cluster, nas):
    inbox = Inbox(cluster, "damage")
    for name in ("job-a", "job-b", "uncovered"):
        make(cluster, name)
    cluster.ask("backup", "create", "job-a", "--to", "nas")
    end_chains(nas)
    cluster.ask("backup", "job", "set", "night", "guests=job-*,tier=mail", "last=2", "every=4h", "zone=Europe/Berlin", "bandwidth=50M", "verify=7d",
                "compress=yes")
    wait_for(lambda: (len(ids(cluster, "job-a")), len(ids(cluster, "job-b"))) == (2, 1), 30, "the job makes no first backups", 0.2)
    assert "uncovered" in cluster.ask("status")["without_backups"]
    cluster.ask("guest", "fact", "uncovered", "tier=mail")
    assert "uncovered" not in cluster.ask("status")["without_backups"]
    for _ in range(3):
        end_chains(nas)
        cluster.ask("backup", "job", "run", "night")
    assert [backup["compressed"] for backup in cluster.ask("backup", "list", "job-a")] == [True] * 4 + [False]
    *by_job, by_hand = ids(cluster, "job-a")
    assert len(by_job) == 4 and not cluster.ask("backup", "prune", "job-a", "--dry-run")

    age_backups(nas, 25)
    damage(nas / "job-a" / by_job[1] / "disk0.qcow2")
    cluster.ask("alert", "set", "damage", str(inbox.program))
    cluster.ask("backup", "job", "verify", "night")
    assert by_job[1] in inbox.wait("backup-damaged")["text"]
    assert [backup["id"] for backup in cluster.ask("backup", "prune", "job-a", "--dry-run")] == by_job[3:]
    mark = cluster.mark()
    cluster.ask("backup", "prune", "job-a")
    assert ids(cluster, "job-a") == [*by_job[:3], by_hand]
    cluster.wait_event(f"retention deleted job-a/{by_job[3]}", mark)
    assert "night" in refusal(lambda: cluster.ask("repository", "delete", "nas")).text
    cluster.ask("backup", "job", "set", "night", "guests=nobody")
    assert "covers no guest" in refusal(lambda: cluster.ask("backup", "job", "run", "night")).text
    cluster.ask("backup", "job", "delete", "night")
    assert not cluster.ask("backup", "prune", "--dry-run")


def test_a_node_without_the_share(cluster, nas):
    n3 = cluster.node("n3")
    make(cluster, "far")
    cluster.ask("backup", "create", "far", "--to", "nas")
    n3.exec("sh", "-c", "mkdir /var/lib/bare && mount -n --bind /var/lib/bare /srv/nas")
    n3.agent("restart")
    try:
        wait_for(lambda: cluster.ask("repository", "show", "nas")["missing_on"] == ["n3"], 60, "n3 does not miss it", 0.2)
        wait_for(lambda: any("repository nas is missing on n3" in alarm for alarm in cluster.ask("status")["alarms"]), 60, "no alarm", 0.2)
        cluster.settle()
        assert "mount the share" in refusal(lambda: domus(n3, "repository", "create", "nas", "/srv/nas")).text
        [backup] = domus(n3, "backup", "list", "far")
        domus(n3, "backup", "verify", "far")
        domus(n3, "backup", "restore", "far")
        cluster.ask("guest", "start", "far", "--on", "n3")
        assert "is the share mounted" in refusal(lambda: cluster.ask("backup", "create", "far")).text
        assert not list((n3.folder / "lib/bare").iterdir())
        cluster.ask("guest", "destroy", "far")
        mark = cluster.mark()
        domus(n3, "backup", "delete", "far", backup["id"])
        cluster.wait_event(f"deleted far/{backup['id']}", mark)
    finally:
        n3.exec("umount", "-n", "-l", "/srv/nas")


def test_new_storage_for_a_repository_needs_force(cluster, nas):
    directory = cluster.lab.folder / "srv/domus/inside"
    directory.mkdir()
    assert "lies in pool default" in say(cluster, "repository", "create", "inside", "/srv/domus/inside").stderr
    try:
        (directory / ".domus-repository").write_text("damaged")
        refused = refusal(lambda: cluster.ask("repository", "create", "inside", "/srv/domus/inside")).text
        assert "is damaged; delete it" in refused and "mount" not in refused
        (directory / ".domus-repository").unlink()
        assert "--force" in refusal(lambda: cluster.ask("repository", "create", "inside", "/srv/domus/inside")).text
        assert not (directory / ".domus-repository").exists()
        assert cluster.ask("repository", "create", "inside", "/srv/domus/inside", "--force")["seen_by"] == ["n1", "n2", "n3"]
    finally:
        cluster.ask("repository", "delete", "inside")


def test_a_hung_share_stalls_no_agent(cluster, nas):
    for name in ("busy", "beside-busy"):
        make(cluster, name)
    cluster.ask("backup", "create", "busy", "--to", "nas")
    shares = [node.start("share.log", PYTHON, str(Path(__file__).with_name("deadshare.py")), "/srv/nas") for node in cluster.lab.nodes]
    try:
        for node in cluster.lab.nodes:
            wait_for(lambda: "deadshare" in node.exec("cat", "/proc/self/mounts").stdout, 20, "the share is not mounted", 0.05)
        mark = cluster.mark()
        cluster.ask("guest", "fact", "busy", "tier=web")
        with ThreadPoolExecutor() as pool:
            calls = [pool.submit(say, cluster, "backup", verb, "busy") for verb in ("list", "create")]
            cluster.ask("guest", "start", "beside-busy", "--on", "n1")
            cluster.ask("guest", "migrate", "beside-busy", "n2")
            cluster.ask("guest", "destroy", "beside-busy")
            assert not any(call.done() for call in calls)
        assert all(call.result().returncode and "30 s" in call.result().stderr for call in calls)
        assert not [event for event in cluster.events(mark) if "silent" in event or "away" in event]
    finally:
        for node, share in zip(cluster.lab.nodes, shares):
            node.exec("umount", "-n", "-c", "-l", "/srv/nas", check=False)
            send_signal(share, signal.SIGKILL)
    wait_for(lambda: not cluster.ask("repository", "show", "nas")["missing_on"], 90, "the repository does not come back", 0.2)
    cluster.ask("backup", "create", "busy")
    cluster.ask("backup", "restore", "busy")


def test_an_operator_uses_repositories_but_no_paths(cluster, nas):
    n2, group = cluster.node("n2"), cluster.lab.folder / "group"
    group.write_text("root:x:0:\ndomus:x:65534:\n")
    make(cluster, "shift")

    def operator(*words):
        return n2.exec("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "domus", *words, check=False)
    n2.exec("mount", "-n", "--bind", str(group), "/etc/group")
    try:
        mark = cluster.mark()
        assert operator("backup", "create", "shift", "--to", "nas").returncode == 0
        [backup] = ids(cluster, "shift")
        assert backup in operator("backup", "list", "shift").stdout and operator("backup", "verify", "shift").returncode == 0
        for words in (("backup", "create", "shift", "--to", "/srv"), ("backup", "delete", "shift", backup, "--in", "/srv/nas"),
                      ("backup", "restore", "shift", "--in", "/srv/nas"), ("repository", "create", "other", "/srv"), ("cluster", "restore", "/srv/nas")):
            said = operator(*words)
            assert said.returncode and ("root" in said.stderr or "Permission denied" in said.stderr), said
        assert ids(cluster, "shift") == [backup] and not Disks(cluster).files("shift-replaced")
        assert operator("backup", "restore", "shift").returncode == 0
        assert operator("backup", "delete", "shift", backup).returncode == 0
        cluster.wait_event(f"deleted shift/{backup}", mark)
    finally:
        n2.exec("umount", "-n", "/etc/group")


@pytest.mark.parametrize("state", ["running", "stopped"])
def test_a_job_keeps_to_its_bandwidth(cluster, nas, state):
    name = f"thin-{state}"
    cluster.ask("volume", "create", name, "16M")
    Disks(cluster).file(name).write_bytes(os.urandom(16 << 20))
    cluster.ask("guest", "define", "-", stdin=bare_guest(name, name))
    if state == "running":
        cluster.ask("guest", "start", name)
    began = time.monotonic()
    cluster.ask("backup", "job", "set", name, f"guests={name}", "last=1", "bandwidth=4M")
    wait_for(lambda: ids(cluster, name), 90, "the job makes no backup", 0.2)
    assert time.monotonic() - began > 3
    cluster.ask("backup", "job", "delete", name)
    cluster.ask("guest", "destroy", name)


def test_another_cluster_is_adopted_after_a_dry_run(cluster, nas):
    make(cluster, "heir")
    for _ in range(3):
        end_chains(nas)
        cluster.ask("backup", "schedule", "heir", "off")
        order = cluster.ask("backup", "schedule", "heir", "last=1", "--to", "nas")["index"]
        wait_for(lambda: cluster.guest("heir")["backups"]["fulfilled"] > order, 30, "no backup", 0.1)
    *newer, oldest = ids(cluster, "heir")
    path = nas / "heir" / oldest / "backup.json"
    path.write_text(json.dumps({**json.loads(path.read_text()), "cluster_id": "00000000-0000-4000-8000-000000000001"}))
    age_backups(nas, 25)
    cluster.ask("backup", "prune", "heir")
    assert ids(cluster, "heir") == [newer[0], oldest] and "of another cluster" in say(cluster, "backup", "list", "heir").stdout
    assert oldest in [backup["id"] for backup in cluster.ask("repository", "adopt", "nas", "--dry-run")["expired"]]
    assert say(cluster, "repository", "adopt", "nas").returncode == REFUSED
    cluster.ask("repository", "adopt", "nas", "--yes")
    cluster.ask("backup", "prune", "heir")
    assert ids(cluster, "heir") == newer[:1]


@pytest.mark.parametrize("state", ["running", "stopped"])
def test_the_seed_comes_back(cluster, nas, state):
    name, srv = f"cloud-{state}", cluster.lab.folder / "srv"
    subprocess.run(["qemu-img", "create", "-q", "-f", "qcow2", srv / "cloud.qcow2", "1M"], check=True)
    (srv / "answers").write_text("#cloud-config\nhostname: only-in-the-seed\n")
    cluster.ask("guest", "install", name, "--image", "/srv/cloud.qcow2", "--answers", "/srv/answers", "--os", "generic", "--memory", "32M", "--disk-size", "4M",
                "--bridge", "none")
    if state == "stopped":
        cluster.ask("guest", "destroy", name)
    for _ in range(2):
        cluster.ask("backup", "create", name, "--to", "nas")
    before = cluster.guest(name)["spec"]
    cluster.ask("guest", "destroy", name)
    cluster.ask("backup", "restore", name)
    cluster.ask("guest", "delete", name, "--disks", "--yes")
    assert not cluster.disk(f"{name}-seed").exists()
    cluster.ask("backup", "restore", name)
    assert cluster.guest(name)["spec"] == before and b"only-in-the-seed" in cluster.disk(f"{name}-seed").read_bytes()
    assert cluster.ask("volume", "show", f"{name}-seed")["read_only"]
