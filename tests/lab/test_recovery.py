# SPDX-License-Identifier: Apache-2.0
"""A lost cluster comes back from its repository. One test types the commands of docs/recovery.md."""

from __future__ import annotations

import json
import re
import shlex
import shutil
import subprocess
from pathlib import Path

import pytest

from clusterkit import REFUSED, Cluster, refusal
from datakit import Disks, bare_guest
from labkit import domus, wait_for
from recoverykit import (MARKERS, PASSPHRASE, RUNNING, SECRET, await_stored, build_appliance, build_site, create_repository, install_guestfish,
                         is_back, lose_cluster, say)
from taskkit import strike

GUIDE = Path(__file__).parents[2] / "docs/recovery.md"
RESTORE = ("cluster", "restore", "/srv/nas", "--passphrase-file", "/srv/passphrase")


@pytest.fixture
def own(make_lab):
    cluster = Cluster(make_lab(3))
    cluster.form()
    return cluster


def export(cluster, name):
    """The cluster's site, as file -> text."""
    cluster.ask("export", "site", f"/srv/{name}")
    top = cluster.lab.folder / "srv" / name
    return {str(file.relative_to(top)): file.read_text() for file in top.rglob("*") if file.is_file()}


def test_a_drill_and_then_the_real_thing(own):
    directory = build_site(own)
    before = export(own, "site")
    assert before["secrets/alert-night.token"] == f"{SECRET}\n" and say(own, "diff", "/srv/site").stdout == "no difference\n"
    assert not any(b"secret\\\" #" in file.read_bytes() for file in directory.rglob("*.json"))
    lose_cluster(own, ("nas", "passphrase", "site"))
    (own.lab.folder / "srv/passphrase").write_text(PASSPHRASE)

    applied = say(own, "apply", "/srv/site")
    assert applied.returncode == REFUSED and "domus cluster restore /srv/nas" in applied.stdout and not own.ask("pool", "list")
    assert refusal(lambda: own.ask(*RESTORE[:3])).status == 2
    (own.lab.folder / "srv/latin").write_bytes("zwölf große Boxkämpfer".encode("cp1252"))
    assert "not UTF-8" in refusal(lambda: own.ask(*RESTORE[:4], "/srv/latin")).text
    newest = max(directory.glob(".domus/*/2*.json"))
    sound = newest.read_text()
    newest.write_text(sound.replace("/bin/true", "/bin/evil"))
    assert "was changed" in refusal(lambda: own.ask(*RESTORE)).text
    newest.write_text(json.dumps({key: value for key, value in json.loads(sound).items() if key != "sealed"}))
    assert "forged" in refusal(lambda: own.ask(*RESTORE)).text
    newest.write_text(sound, encoding="utf-8-sig", newline="\r\n")
    plan = own.ask(*RESTORE, "--dry-run")["changes"]
    assert {change["name"] for change in plan if change["kind"] == "program"} == {"/bin/true", "fence_lab"} and not own.ask("pool", "list")

    mark = directory / ".domus-repository"
    sound = mark.read_text()
    mark.write_text("garbage")
    assert "is damaged" in say(own, *RESTORE).stdout
    mark.unlink()
    assert "has lost its mark" in say(own, *RESTORE).stdout and not own.ask("pool", "list")
    mark.write_text(sound)

    files = sorted(directory.rglob("*"))
    own.ask(*RESTORE, timeout=300)
    assert {guest["desired"] for guest in own.ask("guest", "list")} == {"stopped"}
    assert {name: Disks(own).seen_by(name) for name in RUNNING} == MARKERS
    assert not any(node["fence_agent"] for node in own.ask("node", "list")) and own.ask("backup", "job", "show", "nightly")["disabled"]
    assert "read-only" in refusal(lambda: own.ask("backup", "create", "web")).text and sorted(directory.rglob("*")) == files
    applied = say(own, "apply", "/srv/site")
    assert applied.returncode == REFUSED and "belongs to another cluster" in applied.stdout
    (own.lab.folder / "srv/starts").mkdir()
    (own.lab.folder / "srv/starts/site").write_text("guest web running\n")
    shutil.copy(own.lab.folder / "srv/site/web.json", own.lab.folder / "srv/starts")
    applied = say(own, "apply", "/srv/starts")
    assert applied.returncode == REFUSED and "may still run in the old cluster" in applied.stdout, applied

    own.ask(*RESTORE, "--old-cluster-is-off", timeout=300)
    assert is_back(own) and own.ask("repository", "show", "nas")["passphrase"]
    assert [Disks(own).read(f"gold.v{number}") for number in (1, 2)] == ["template 1", "template 2"]
    after = export(own, "after")
    for site in (before, after):
        site["site"] = [line for line in site["site"].splitlines() if not line.startswith("volume ")]
    assert after == before and say(own, "apply", "/srv/site").stdout.endswith("nothing to change\n")
    assert "nothing to change" in say(own, *RESTORE).stdout and is_back(own)


def test_no_guest_starts_on_other_data_than_its_newest_backup(own):
    """A drill has restored web before its last backup, and app has a new clone of its template."""
    directory, disks = build_site(own), Disks(own)
    export(own, "site")
    own.ask("guest", "destroy", "web")
    disks.write("web", "after the drill")
    own.ask("backup", "create", "web")
    own.ask("guest", "start", "web")
    await_stored(own, directory, lambda stored: {guest["desired"] for guest in stored["guests"]} == {"running"})
    lose_cluster(own, ("nas", "passphrase", "site"))
    newest, aside = max((directory / "web").iterdir()), own.lab.folder / "aside"
    newest.rename(aside)
    own.ask(*RESTORE, timeout=300)
    aside.rename(newest)
    own.ask("guest", "delete", "app", "--disks", "--yes")
    assert "its disk default/app would be a new copy" in say(own, "diff", "/srv/site").stdout
    own.ask("volume", "clone", "gold.v1", "app", "--thin")

    done = say(own, *RESTORE, "--old-cluster-is-off")
    assert done.returncode == 1 and "is from the older backup" in done.stdout and "is a clone" in done.stdout
    assert {guest["name"]: guest["desired"] for guest in own.ask("guest", "list")} == {"app": "stopped", "db": "running", "web": "stopped"}
    assert "the backups of app, web failed" in refusal(lambda: own.ask("backup", "job", "run", "nightly")).text
    assert len(list((directory / "db").iterdir())) > 1 and max((directory / "web").iterdir()) == newest
    for words in (("guest", "start", "web"), ("plan", "start", "web"), ("backup", "create", "web")):
        assert "not restored yet" in refusal(lambda: own.ask(*words)).text
    assert "it is not restored yet" in say(own, "diff", "/srv/site").stdout and "app, web" in " ".join(own.ask("status")["alarms"])
    assert "stays held back" in say(own, "backup", "restore", "web", "--only", "disk0").stdout
    assert own.guest("web")["recovery"] == "pending" and "not restored yet" in say(own, "guest", "clone", "web", "twin").stderr
    own.ask("guest", "delete", "twin", "--disks", "--yes")
    own.ask("guest", "destroy", "db")
    for hint in re.findall(r"`domus (backup restore .*)`", done.stdout):
        own.ask(*hint.split())
    assert "not restored yet" not in " ".join(own.ask("status")["alarms"])
    own.ask(*RESTORE, "--old-cluster-is-off", timeout=300)
    assert {name: disks.seen_by(name) for name in RUNNING} == {**MARKERS, "web": ["after the drill"]}
    assert [own.guest(name)["desired"] for name in RUNNING] == ["running", "stopped", "running"]

    own.ask("repository", "adopt", "nas", "--yes")
    cluster_id = own.ask("ledger", "status")["cluster_id"]
    await_stored(own, directory, lambda stored: stored["repositories"][0]["adopted_us"])
    lose_cluster(own, ("nas", "passphrase"))
    assert cluster_id in say(own, *RESTORE, "--dry-run").stdout


def test_a_guest_that_was_restored_into_another_pool_stays_there(own):
    directory = build_site(own)
    own.ask("backup", "create", "web")
    older = min((directory / "web").iterdir()).name
    lose_cluster(own, ("nas", "passphrase"))
    own.ask(*RESTORE, timeout=300)
    (own.lab.folder / "srv/other").mkdir()
    own.ask("pool", "create", "other", "/srv/other")
    own.ask("backup", "restore", "web", older, "--pool", "other")
    done = say(own, *RESTORE, "--old-cluster-is-off")
    assert done.returncode == 1 and f"its disk other/web is from the older backup {older}" in done.stdout, done
    assert own.guest("web")["desired"] == "stopped"

    own.ask("guest", "start", "web", "--force")
    own.ask(*RESTORE, "--old-cluster-is-off", timeout=300)
    assert own.guest("web")["spec"]["disks"][0]["pool"] == "other"
    wait_for(lambda: own.guest("web")["backups"]["last"], 90, "the job, which is on again, makes no backup", 0.2)


def test_changes_between_two_runs_stay(own):
    build_site(own)
    lose_cluster(own, ("nas", "passphrase"))
    own.ask("repository", "create", "nas", "/srv/nas", "--read-only")
    own.ask(*RESTORE, timeout=300)
    assert own.ask("repository", "show", "nas")["passphrase"]
    own.ask("guest", "rename", "web", "shop")
    own.ask(*RESTORE, "--old-cluster-is-off", timeout=300)
    assert own.guest("shop")["state"] == "running" and Disks(own).seen_by("shop") == MARKERS["web"]
    own.ask("guest", "destroy", "db")
    own.ask("guest", "rename", "db", "store", "--force")
    own.ask("policy", "apply", "-", stdin="prefer store on node n2 weight 1\n")
    assert "nothing to change" in say(own, *RESTORE, "--old-cluster-is-off").stdout


def test_a_guest_that_has_got_another_disk_waits_for_its_old_one(own):
    directory = build_site(own)
    own.ask("guest", "disk", "add", "web", "1M")
    [_, late] = [disk["volume"] for disk in own.guest("web")["spec"]["disks"]]
    await_stored(own, directory, lambda stored: late in {volume["name"] for volume in stored["volumes"]})
    lose_cluster(own, ("nas", "passphrase"))
    assert say(own, *RESTORE, "--old-cluster-is-off").returncode == 1
    for volume in ("other", late):
        own.ask("volume", "create", volume, "1M")
    own.ask("guest", "disk", "add", "web", "other")
    done = say(own, *RESTORE, "--old-cluster-is-off")
    assert done.returncode == 1 and own.guest("web")["recovery"] == "pending", done
    own.ask(*re.search(r"`domus (guest disk add .*?)`", done.stdout)[1].split())
    own.ask(*RESTORE, "--old-cluster-is-off", timeout=300)
    assert own.guest("web")["state"] == "running" and len(own.guest("web")["spec"]["disks"]) == 3


def test_a_guest_stays_held_back_through_a_second_loss(own):
    directory = build_site(own)
    own.ask("backup", "create", "web")
    lose_cluster(own, ("nas", "passphrase"))
    own.ask(*RESTORE, timeout=300)
    own.ask("backup", "restore", "web", min((directory / "web").iterdir()).name)
    assert say(own, *RESTORE, "--old-cluster-is-off").returncode == 1
    own.ask("repository", "adopt", "nas", "--yes")
    await_stored(own, directory, lambda stored: stored["repositories"][0]["adopted_us"])
    lose_cluster(own, ("nas", "passphrase", "domus"))
    done = say(own, *RESTORE, "--old-cluster-is-off")
    assert done.returncode == 1 and "default/web was not restored yet" in done.stdout, done
    assert {guest["name"]: guest["recovery"] for guest in own.ask("guest", "list")} == {"app": "done", "db": "done", "web": "pending"}


def test_what_has_survived_is_adopted(own):
    directory = build_site(own)
    own.ask("snapshot", "create", "web", "last")
    own.ask("guest", "destroy", *RUNNING)
    Disks(own).write("web", "after the backup")
    await_stored(own, directory, lambda stored: {guest["desired"] for guest in stored["guests"]} == {"stopped"})
    Disks(own).file("db-data").unlink()
    lose_cluster(own, ("nas", "passphrase", "domus"))
    drill = say(own, *RESTORE)
    assert drill.returncode == REFUSED and "still belongs to the old cluster" in drill.stdout
    assert "its snapshots are not adopted" in str(own.ask(*RESTORE, "--old-cluster-is-off", timeout=300))
    assert {name: Disks(own).seen_by(name) for name in RUNNING} == {**MARKERS, "web": ["after the backup"]}
    assert own.ask("volume", "show", "app")["base"] == "gold.v1"


def test_one_damaged_backup_keeps_no_other_guest_down(own):
    directory = build_site(own)
    own.ask("backup", "create", "db")
    older, newer = sorted((directory / "db").iterdir())
    (newer / "disk1.qcow2").write_bytes(b"")
    (directory / ".domus-repository").unlink()
    lose_cluster(own, ("nas", "passphrase"))
    own.ask(*re.search(r"`domus (repository create .*)`", say(own, *RESTORE, "--old-cluster-is-off").stdout)[1].split())
    done = say(own, *RESTORE, "--old-cluster-is-off")
    assert done.returncode == 1 and f"{newer.name}, is damaged" in done.stdout
    assert {guest["name"]: guest["state"] for guest in own.ask("guest", "list")} == {"app": "running", "db": "stopped", "web": "running"}
    own.ask("backup", "restore", "db", older.name)
    own.ask(*RESTORE, "--old-cluster-is-off", timeout=300)
    assert is_back(own)


def test_a_failed_step_leaves_the_other_guests_done(own):
    directory = build_site(own)
    lose_cluster(own, ("nas", "passphrase"))
    image = max((directory / "db").iterdir()) / "disk1.qcow2"
    sound = image.read_bytes()
    image.write_bytes(bytes(len(sound)))
    done = say(own, *RESTORE, "--old-cluster-is-off")
    assert done.returncode and "run the command again to continue" in done.stderr, done
    own.ask("guest", "destroy", "web")
    image.write_bytes(sound)
    own.ask("backup", "verify", "db")
    own.ask(*RESTORE, "--old-cluster-is-off", timeout=300)
    assert [own.guest(name)["desired"] for name in ("web", "db")] == ["stopped", "running"] and Disks(own).seen_by("db") == MARKERS["db"]


def test_an_interrupted_restore_leaves_no_secrets(own):
    build_site(own)
    lose_cluster(own, ("nas", "passphrase"))
    n1 = own.node("n1")

    def sites():
        return n1.exec("find", "/run", "-maxdepth", "1", "-name", "domus-restore-*").stdout
    with subprocess.Popen(n1.command("domus", *RESTORE, "--old-cluster-is-off"), env=n1.environment(), stdin=subprocess.DEVNULL,
                          stdout=subprocess.DEVNULL, start_new_session=True) as restore:
        wait_for(lambda: own.ask("volume", "list"), 60, "the restore creates no volume")
        assert sites()
        strike(own, n1, restore, "task")
    wait_for(lambda: not sites(), 20, "the site with the secrets stays")
    own.ask(*RESTORE, "--old-cluster-is-off", timeout=300)
    assert is_back(own) and not sites()


def test_a_cluster_takes_its_own_earlier_configuration(own):
    directory = build_site(own)
    earlier = max(directory.glob(".domus/*/2*.json")).relative_to(directory)
    own.ask("guest", "destroy", "web")
    own.ask("guest", "delete", "web", "--disks", "--yes")
    done = say(own, *RESTORE, "--configuration", f"/srv/nas/{earlier}", "--old-cluster-is-off")
    assert done.returncode == 0 and is_back(own), done.stdout


def test_templates_come_back_after_lost_storage(own):
    directory = build_site(own)
    own.ask("guest", "destroy", *RUNNING)
    for entry in (own.lab.folder / "srv/domus").iterdir():
        shutil.rmtree(entry) if entry.is_dir() else entry.unlink()
    own.ask("pool", "accept", "default", "--yes")
    for name in RUNNING:
        own.ask("backup", "restore", name)
    earlier = max(directory.glob(".domus/*/2*.json")).relative_to(directory)
    own.ask("template", "delete", "gold")
    own.ask(*RESTORE, "--configuration", f"/srv/nas/{earlier}", timeout=300)
    own.ask("template", "instance", "gold", "new")
    assert Disks(own).seen_by("new") == ["template 1"] and {name: Disks(own).seen_by(name) for name in RUNNING} == MARKERS
    assert not own.ask("backup", "job", "show", "nightly")["disabled"] and not own.ask("repository", "show", "nas")["read_only"]


def test_own_disks_and_further_fence_devices_come_back(own):
    directory, disks = create_repository(own), Disks(own)
    disks.create_own_pool()
    for node in ("n1", "n2"):
        own.ask("volume", "create", f"own/on-{node}", "1M")
        disks.write(f"own/on-{node}", f"data of {node}")
        own.ask("guest", "define", "-", stdin=bare_guest(f"on-{node}", f"own/on-{node}"))
        own.ask("guest", "start", f"on-{node}")
        if own.guest(f"on-{node}")["node"] != node:
            own.ask("guest", "migrate", f"on-{node}", node, "--with-disks")
        own.ask("backup", "create", f"on-{node}")
    own.ask("fence", "add", "n3", "2", "fence_lab", f"lab_dir={own.lab.folder}", "port=n3", "faults=no")
    assert "fence-device n3 2 fence_lab" in export(own, "site")["site"] and say(own, "diff", "/srv/site").stdout == "no difference\n"
    await_stored(own, directory, lambda stored: any(len(node["devices"]) == 2 for node in stored["nodes"]))
    lose_cluster(own, ("nas", "passphrase", "site"))
    for node in own.lab.nodes:
        (node.folder / "lib/own").mkdir()
    first = say(own, *RESTORE, "--old-cluster-is-off")
    assert first.returncode == 1 and "run this command on n2 too" in first.stdout, first.stdout
    domus(own.node("n2"), *RESTORE, "--old-cluster-is-off", timeout=300)
    for node in ("n1", "n2"):
        assert own.wait_guest(f"on-{node}", state="running")["node"] == node and disks.seen_by(f"on-{node}") == [f"data of {node}"]
    assert say(own, "diff", "/srv/site").stdout == "no difference\n"


def test_single_files_wait_for_a_guestfish_that_listens_late(tmp_path, monkeypatch):
    """Only the server can find that the image is missing, so its error proves that the first command arrived."""
    install_guestfish()
    late, real = tmp_path / "guestfish", shutil.which("guestfish")
    delay = f"strace -Dfqq -o {tmp_path}/trace -e trace=listen -e inject=listen:delay_enter=1s"
    late.write_text(f'#!/bin/sh\n[ "$1" != --listen ] || exec {delay} {real} "$@"\nexec {real} "$@"\n')
    late.chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=":")
    program = Path(__file__).parents[2] / "storage/backup/domus-backup-files"
    done = subprocess.run([program, "", "/", "", tmp_path / "missing.qcow2"], capture_output=True, text=True, timeout=120)
    assert done.returncode == 1 and f"libguestfs: error: {tmp_path}/missing.qcow2: " in done.stderr, done.stderr
    assert "(DELAYED)" in (tmp_path / "trace").read_text()


def type_section(cluster, title):
    """The lab has /srv for the guide's /mnt and /root."""
    text = GUIDE.read_text().split(f"\n## {title}\n")[1].split("\n#")[0]
    lines = [line for block in re.findall(r"```\n(.*?)```", text, re.S) for line in block.splitlines()]
    assert lines
    said = [say(cluster, *shlex.split(re.sub(r" /(mnt|root)", " /srv", line))[1:]) for line in lines]
    assert not [(done.args[-5:], done.stdout, done.stderr) for done in said if done.returncode]
    return "".join(done.stdout for done in said)


def test_the_guide(own):
    build_appliance(own)
    srv, disks = own.lab.folder / "srv", Disks(own)
    for directory in ("backup", "tree/etc"):
        (srv / directory).mkdir(parents=True)
    (srv / "passphrase").write_text("correct horse battery\n")
    (srv / "tree/etc/hostname").write_text("the shop\n")
    for name in ("web", "db"):
        own.ask("volume", "create", name, "8M")
        own.ask("guest", "define", "-", stdin=bare_guest(name, name))
    subprocess.run(["mkfs.ext4", "-qF", "-d", srv / "tree", disks.file("web")], check=True)
    disks.write("web", "good")
    disks.write("db", "rows")
    own.ask("guest", "start", "web", "db")

    def all_is_well():
        return [own.guest(name)["state"] for name in ("web", "db")] == 2 * ["running"] and (disks.read("web"), disks.read("db")) == ("good", "rows")

    type_section(own, "Before")
    assert "hostname" in type_section(own, "A file is lost") and (srv / "hostname").read_text() == "the shop\n"
    with disks.file("web").open("r+b") as disk:
        disk.write(b"ruin")
    type_section(own, "A guest is ruined")
    assert all_is_well() and disks.read("web-replaced") == "ruin"
    for entry in (srv / "domus").iterdir():
        shutil.rmtree(entry) if entry.is_dir() else entry.unlink()
    type_section(own, "The storage is lost")
    assert all_is_well()
    # Until a second node has seen the pool's new mark, its volumes count as one node's own.
    await_stored(own, srv / "backup", lambda stored: {guest["desired"] for guest in stored["guests"]} == {"running"}
                 and not any(volume.get("only_on") for volume in stored["volumes"]))
    lose_cluster(own, ("backup", "passphrase"))
    type_section(own, "Everything is lost")
    wait_for(all_is_well, 30, "the guests do not run", 0.2)
