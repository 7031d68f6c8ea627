# SPDX-License-Identifier: Apache-2.0
"""Users, tokens and the audit log, with accounts that every Debian has."""

from __future__ import annotations

import json
import shutil
import struct
import subprocess

import pytest

from clusterkit import REFUSED, refusal
from labkit import domus, guest_spec, wait_for
from taskkit import belongings
from test_reach import VIEWER

DENIED = 8
KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA lab\n"


@pytest.fixture(scope="module", autouse=True)
def files(formed):
    """/srv/t, with copies of the programs: the build directory may be closed to others."""
    directory = formed.lab.folder / "srv/t"
    directory.mkdir()
    shutil.copy(formed.lab.program("domus"), directory)
    (directory / "disk.raw").write_bytes(b"data".ljust(1 << 20, b"\0"))
    (directory / "key").write_text(KEY)
    return directory


def as_account(account, *words, env=()):
    return ("setpriv", "--reuid", account, "--regid", "nogroup", "--clear-groups", "env", "-C", "/srv/t", "TMPDIR=/var/tmp", *env, "/srv/t/domus", *words)


def run(node, account, command, status=0, env=(), stdin=None):
    done = node.exec(*as_account(account, *command.split(), env=env), check=False, stdin=stdin)
    assert done.returncode == status, f"{command}: {done.stderr}"
    return done.stdout + done.stderr


def attach(node, account, command):
    return subprocess.Popen(node.command(*as_account(account, "guest", *command.split())), env=node.environment(),
                            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE)


def audit(node, *words):
    return [(record["user"], record["method"], record["params"].get("name"), record["outcome"]) for record in domus(node, "audit", *words)]


def test_a_colleague_gets_one_guest(cluster):
    n1, n2 = cluster.node("n1"), cluster.node("n2")
    cluster.run("web1", "n1")
    cluster.define("bank")
    assert "ask an admin" in run(n1, "games", "guest list", DENIED)
    domus(n1, "guest", "group", "web1", "shop")
    domus(n1, "user", "create", "games", "role=user", "groups=shop", "unix=true")
    for command in ("guest list", "guest show web1", "guest pause web1", "guest resume web*", "events", "top", "top --since 1h", "task list",
                    "user whoami", "guest send-key web1 a"):
        assert "bank" not in run(n1, "games", command), command
    assert "no such guest" in run(n2, "games", "guest start bank", 3)
    for command in ("status", "volume list", "guest delete web1 --disks", "guest group bank shop", "user set games groups=all", "audit",
                    "guest start web1 --on n2", "guest migrate web1", "backup list"):
        assert "permission denied" in run(n1, "games", command, DENIED), command
    assert refusal(lambda: domus(n1, "user", "set", "games", "groups=")).status == 2
    assert refusal(lambda: domus(n1, "user", "set", "games", "role=operator")).status == REFUSED

    with attach(n1, "games", "console web1") as console:
        console.stdin.write(b"\n")
        console.stdin.flush()
        assert console.stdout.read(1)
        domus(n2, "guest", "group", "web1", "none")
        assert console.wait(30) == DENIED and b"web1 was revoked" in console.stderr.read()
    records = audit(n2, "--user", "games")
    for record in (("login", None, "denied"), ("login", None, "ok"), ("guest.pause", "web1", "ok"), ("guest.start", "bank", "not-found"),
                   ("guest.console", "web1", "ok"), ("user.set", "games", "denied")):
        assert ("games", *record) in records
    assert "(by games on n1)" in n2.exec("domus", "events", "--guest", "web1").stdout


def test_a_user_sees_a_screen(cluster):
    n1 = cluster.node("n1")
    viewer = ("setpriv", "--reuid", "lp", "/usr/bin/python3", "-c", VIEWER)
    domus(n1, "guest", "create", "-", "--on", "n1", stdin=json.dumps({"name": "desk", "memory_mib": 32}))
    domus(n1, "user", "create", "lp", "role=user", "unix=true")
    with attach(n1, "lp", "vnc desk") as vnc:
        assert b"127.0.0.1:5900" in vnc.stdout.readline()
        for _ in range(2):
            assert "desk" in n1.exec(*viewer).stdout
    assert vnc.returncode == 0
    with attach(n1, "lp", "vnc desk -") as vnc:
        assert vnc.stdout.read(3) == b"RFB"
        domus(n1, "user", "set", "lp", "role=viewer")
        assert vnc.wait(30) == DENIED and b"desk was revoked" in vnc.stderr.read()
    run(n1, "lp", "guest vnc desk -", DENIED)
    domus(n1, "user", "set", "lp", "role=user")
    with attach(n1, "lp", "vnc desk -") as vnc:
        assert vnc.stdout.read(3) == b"RFB"
        domus(n1, "guest", "destroy", "desk")
        assert vnc.wait(30) == 0


def test_a_token(cluster, files):
    n1, n3 = cluster.node("n1"), cluster.node("n3")
    domus(n1, "user", "create", "robot", "role=operator")
    secret = n1.exec("domus", "token", "create", "robot/ci", "role=viewer", "expires=1h").stdout.strip()
    (files / "token").write_bytes(b"\xef\xbb\xbf" + secret.encode() + b"\r\n")
    by_file, by_value = ("DOMUS_TOKEN_FILE=token",), (f"DOMUS_TOKEN={secret}",)
    domus(n3, "token", "list", "--current")
    assert "robot: role viewer, groups all, by token ci" in run(n3, "daemon", "user whoami", env=by_file)
    run(n3, "daemon", "status", env=by_value)
    stronger = n1.exec("domus", "token", "create", "robot/work").stdout.strip()
    assert "no such guest" in run(n1, "daemon", "guest clone none other", 3, (f"DOMUS_TOKEN={stronger}",))
    assert domus(n1, "task", "list")[-1]["actor"]["name"] == "robot"
    run(n3, "root", "volume create mine 1M", DENIED, by_value)
    run(n3, "root", "status", DENIED, ("DOMUS_TOKEN=",))
    assert refusal(lambda: domus(n1, "token", "create", "robot/more", "role=admin")).status == REFUSED
    n1.exec("env", "SUDO_USER=anna", "SSH_CONNECTION=192.0.2.7 4711 192.0.2.1 22", "domus", "token", "delete", "robot/ci")
    assert "unknown or deleted" in run(n1, "daemon", "status", DENIED, by_file)

    (record,) = domus(n3, "audit", "--user", "anna")
    assert (record["user"], record["from"], record["method"], record["node"]) == ("root", "192.0.2.7", "token.delete", "n1")
    assert ("robot", "volume.create", "mine", "denied") in audit(n1, "--refused")
    n1.exec("domus", "ledger", "export", "/srv/t/export")
    kept = [files / "export", *(path for node in cluster.lab.nodes for path in (*node.logs().values(), *node.folder.rglob("audit/*")))]
    assert not any(secret.encode() in path.read_bytes() for path in kept if path.is_file())
    assert "audit: " in n1.logs()["agentd"].read_text()
    n1.crash()
    wait_for(lambda: cluster.node_state("n1")["state"] != "online", 60, "n1 stays online")
    assert domus(n3, "audit", "--user", "anna") == [record]


def test_an_operator_installs_backs_up_and_restores(cluster, files):
    n1 = cluster.node("n1")
    (files / "nas").mkdir(mode=0o700)
    domus(n1, "repository", "create", "nas", "/srv/t/nas")
    domus(n1, "user", "create", "mail", "role=operator", "unix=true")
    for command in ("image import disk.raw base", "guest install new --image base --os generic --ssh-key key --memory 64M --disk-size 2M --no-wait",
                    "guest destroy new", "backup create new --to nas", "backup restore new --yes", "backup restore new --as twin",
                    "guest clone twin third", "guest delete twin third --disks"):
        run(n1, "mail", command)
    assert cluster.disk("base").read_bytes()[:4] == b"data"
    assert {task["actor"]["name"] for task in domus(n1, "task", "list") if task["kind"] in ("install", "restore")} == {"mail"}
    wait_for(lambda: not n1.exec("find", "/var/lib/domus/uploads", "-type", "f").stdout, 30, "an upload stays")

    domus(n1, "guest", "define", "-", stdin=json.dumps(guest_spec(cluster.lab, "booted", 9, "base")))
    domus(n1, "backup", "create", "booted", "--to", "nas")
    (files / "site").mkdir()
    (files / "site/site").write_text("volume first 1M\npool other /etc\n")
    before = belongings(cluster)
    assert "Permission denied" in run(n1, "mail", "image import /etc/shadow stolen", 2)
    assert "Permission denied" in run(n1, "mail", "guest install other --image base --os generic --answers /etc/shadow", 2)
    assert "allow list" in run(n1, "mail", "image import http://127.0.0.1:1/disk.raw stolen", DENIED)
    assert "kernel" in run(n1, "mail", "backup restore booted --as stolen", DENIED)
    assert "kernel" in run(n1, "mail", "guest clone booted stolen", DENIED)
    assert "only root" in run(n1, "mail", "apply site", REFUSED)
    assert belongings(cluster) == before


def test_an_image_names_no_other_file(cluster, files):
    """A VMDK with the header of a whole one, but no capacity, is read by its descriptor. The import's sandbox hides that file."""
    descriptor = b'# Disk DescriptorFile\nversion=1\nCID=1\nparentCID=ffffffff\ncreateType="monolithicFlat"\nRW 2048 FLAT "/srv/t/disk.raw" 0\n'
    (files / "part.vmdk").write_bytes(struct.pack("<4sIIQQQQ", b"KDMV", 1, 0, 0, 128, 1, 1).ljust(512, b"\0") + descriptor.ljust(1536, b"\0"))
    assert "Could not open" in str(refusal(lambda: domus(cluster.node("n1"), "image", "import", "/srv/t/part.vmdk", "part")))


def test_a_crowd_keeps_only_its_own_account_out(cluster):
    n1 = cluster.node("n1")
    domus(n1, "user", "create", "news", "unix=true")
    domus(n1, "user", "create", "proxy", "unix=true")
    crowd = [subprocess.Popen(n1.command(*as_account("news", "events", "--follow")), env=n1.environment(), stdout=subprocess.DEVNULL,
                              stderr=subprocess.DEVNULL) for _ in range(17)]
    try:
        wait_for(lambda: any(one.poll() is not None for one in crowd), 30, "the seventeenth gets in")
        run(n1, "proxy", "status")
        domus(n1, "user", "delete", "news")
        for one in crowd:
            assert one.wait(30)
    finally:
        for one in crowd:
            one.kill()
