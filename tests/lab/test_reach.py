# SPDX-License-Identifier: Apache-2.0
"""Console, screen, keys and figures of a guest on n2: there, and from n1 through a real sshd."""

from __future__ import annotations

import json
import os
import pty
import select
import struct
import subprocess
from contextlib import contextmanager
from typing import Iterator

import pytest

import echoguest
from clusterkit import REFUSED, Cluster
from labkit import domus, wait_for

BOTH = pytest.mark.parametrize("node", ["n1", "n2"])
# Prints the name of the desktop, which comes at the end of VNC's handshake.
VIEWER = """
import socket
s = socket.create_connection(("127.0.0.1", 5900), 20).makefile("rwb")
for answer, size in ((s.read(12), 2), (b"\\1", 4), (b"\\1", 24)):
    s.write(answer); s.flush(); last = s.read(size)
print(s.read(last[-1]).decode())
"""


def start_sshd(cluster: Cluster) -> None:
    """In n2, with a key and settings of the lab's own."""
    folder, node = cluster.lab.folder, cluster.node("n2")
    subprocess.run(["ssh-keygen", "-qt", "ed25519", "-N", "", "-f", folder / "key"], check=True)
    (folder / "known").write_text("* " + (folder / "key.pub").read_text())
    (folder / "ssh_config").write_text(f"HostName {node.address}\nIdentityFile {folder}/key\nIdentityAgent none\n"
                                       f"UserKnownHostsFile {folder}/known\nBatchMode yes\n")
    (folder / "sshd_config").write_text(f"ListenAddress {node.address}\nHostKey {folder}/key\nAuthorizedKeysFile {folder}/key.pub\n"
                                        f"StrictModes no\nLogLevel DEBUG3\nSetEnv HOME={folder} PATH={cluster.lab.build}/bin:/usr/bin\n")
    node.exec("mkdir", "-p", "/run/sshd")
    node.exec("/usr/sbin/sshd", "-f", f"{folder}/sshd_config", "-E", f"{folder}/sshd.log")
    wait_for(lambda: ":22 " in node.exec("ss", "-ltn").stdout, 10, "sshd does not listen")


@pytest.fixture(name="site", scope="module")
def _site(formed: Cluster) -> Cluster:
    start_sshd(formed)
    formed.disk("echo").write_bytes(echoguest.disk())
    formed.ask("volume", "adopt", "echo")
    spec = {"name": "echo", "memory_mib": 32, "disks": [{"volume": "echo"}]}
    formed.ask("guest", "create", "-", "--on", "n2", stdin=json.dumps(spec))
    echoguest.wait_for_echo(formed.node("n2"), "echo")
    return formed


@contextmanager
def begun(site: Cluster, node: str, words: str, stdin: int = subprocess.PIPE, ssh: str = "") -> Iterator[subprocess.Popen]:
    place = site.node(node)
    env = {**place.environment(), "DOMUS_SSH": f"ssh -F {site.lab.folder}/ssh_config {ssh}"}
    with subprocess.Popen(place.command("domus", "guest", *words.split()), env=env, bufsize=0, stdin=stdin,
                          stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
        try:
            yield process
        finally:
            process.kill()


def run(site: Cluster, node: str, words: str, typed: bytes = b"", status: int = 0, ssh: str = "") -> bytes:
    with begun(site, node, words, ssh=ssh) as process:
        out, err = process.communicate(typed, 30)
    assert process.returncode == status, err
    return err if status else out


def expect(process: subprocess.Popen, text: bytes) -> None:
    seen = b""
    while text not in seen:
        assert select.select([process.stdout], [], [], 20)[0] and (more := process.stdout.read(4096)), seen
        seen += more


@BOTH
def test_the_end_of_input_ends_the_console(site: Cluster, node: str) -> None:
    assert run(site, node, "console echo", b"\n~.hi") == b"\n~.hi"
    assert b"no serial port 3" in run(site, node, "console echo 3", status=REFUSED)


def test_a_terminal_on_another_node(site: Cluster) -> None:
    """Ctrl-C is the guest's; Ctrl-] exits."""
    keyboard, terminal = pty.openpty()
    with begun(site, "n1", "console echo", stdin=terminal) as console:
        expect(console, b"Ctrl-] exits")
        os.write(keyboard, b"a\x03b")
        expect(console, b"a\x03b")
        os.write(keyboard, b"\x1d")
        assert console.wait(10) == 0
    os.close(keyboard)
    os.close(terminal)


def test_ssh_fails(site: Cluster) -> None:
    assert b"echo runs on n2, and ssh to it has failed" in run(site, "n1", "console echo", status=REFUSED, ssh="-p 23")


@BOTH
def test_keys_arrive_and_leave_no_trace(site: Cluster, node: str) -> None:
    with begun(site, "n2", "console echo") as console:
        console.stdin.write(b"?")
        expect(console, b"?")
        run(site, node, "send-key echo --text -", b"Se{r3t!")
        run(site, node, "send-key echo x nosuch", status=2)
        run(site, node, "send-key echo shift-a enter")
        expect(console, b"Se{r3t!A\r")
    for path in site.lab.folder.rglob("*"):
        assert not path.is_file() or not any(word in path.read_bytes() for word in (b"Se{r3t", b"bracket_left")), path


@BOTH
def test_screenshot(site: Cluster, node: str) -> None:
    file = site.lab.folder / f"{node}.png"
    run(site, node, f"screenshot echo {file}")
    assert struct.unpack(">4sII", file.read_bytes()[12:24]) == (b"IHDR", 720, 400)
    assert file.read_bytes()[-8:-4] == b"IEND"


@BOTH
def test_vnc(site: Cluster, node: str) -> None:
    viewer = ("/usr/bin/python3", "-c", VIEWER)
    with begun(site, node, "vnc echo") as vnc:
        expect(vnc, b"127.0.0.1:5900")
        assert "echo" in site.node(node).exec(*viewer).stdout
        assert not site.node(node).exec("setpriv", "--reuid=65534", *viewer, check=False).stdout
        assert "echo" in site.node(node).exec(*viewer).stdout
        assert b"another user" in vnc.communicate(b"", 10)[1]
        assert vnc.returncode == 0
    assert not site.node("n1").exec("ss", "-Hltn").stdout


def usage(site: Cluster, *words: str) -> dict:
    answer = domus(site.node("n1"), *words)
    return {guest["name"]: guest["usage"] for guest in (answer["guests"] if "status" in words else answer)}


def top_writes_nothing(site: Cluster) -> bool:
    """It may be False by chance: a pool's free space is reported whenever other programs change it."""
    index = site.settle()["applied"]
    usage(site, "top")
    usage(site, "status")
    run(site, "n2", "top w*")
    return site.settle()["applied"] == index


def test_top_shows_all_nodes(site: Cluster) -> None:
    site.run("web1", on="n3")
    client = site.client("web1")
    used = usage(site, "top")
    client.stop()
    for key in ("cpu_us", "disk_written_bytes", "net_received_bytes", "net_sent_bytes"):
        assert used["web1"][key] > 0 and used["web1"][f"{key}_per_s"] > 0, key
    assert 16 << 20 < used["web1"]["resident_bytes"] < 1 << 30
    assert used["echo"]["disk_read_bytes"] >= 512 and used["echo"]["disk_read_bytes_per_s"] == 0
    assert all(usage(site, "status").values())
    assert [line.split()[:2] for line in run(site, "n2", "top w*").splitlines()] == [[b"GUEST", b"NODE"], [b"web1", b"n3"]]
    wait_for(lambda: top_writes_nothing(site), 30, "each top adds an entry to the ledger")
    assert b"has no screen" in run(site, "n3", "screenshot web1 -", status=REFUSED)


def test_after_a_migration_and_a_restart(site: Cluster) -> None:
    site.ask("guest", "migrate", "echo", "n3")
    site.node("n3").agent("restart")
    wait_for(lambda: usage(site, "status")["echo"], 20, "the adopted guest has no figures", 0.2)
    assert run(site, "n3", "screenshot echo -").startswith(b"\x89PNG")
    assert run(site, "n3", "console echo", b"hi") == b"hi"


def test_figures_after_a_restart_of_corosync(site: Cluster) -> None:
    site.ask("disarm")
    site.node("n1").corosync("restart")
    site.settle()
    site.ask("arm")
    wait_for(lambda: usage(site, "top")["echo"], 20, "n1 hears no figures any more")


def test_several_guests(site: Cluster) -> None:
    site.run("web1")
    assert [one["result"]["state"] for one in site.ask("guest", "pause", "*")] == ["paused"] * 2
    assert b"does not run" in run(site, site.guest("echo")["node"], "send-key echo a", status=REFUSED)
    assert run(site, "n1", "destroy echo web1").count(b"is stopped") == 2


def test_a_machine_without_an_agent_reaches_the_cluster_by_host(site: Cluster) -> None:
    """Here DOMUS_SOCKET names no agent, so only n2 can answer."""
    place = site.node("n1")

    def far(*words: str, host: str = "") -> subprocess.CompletedProcess:
        env = {**place.environment(), "DOMUS_SSH": f"ssh -F {site.lab.folder}/ssh_config", "DOMUS_SOCKET": "none", "DOMUS_HOST": host}
        return subprocess.run(place.command("domus", *words), env=env, input="", capture_output=True, text=True, timeout=30)

    text = "it's \"$HOME\"; `id` *"
    assert "domus --host NODE" in far("status").stderr
    assert far("--host", "root@n2", "guest", "set", "echo", f"description={text}").returncode == 0
    assert json.dumps(text) in far("guest", "show", "echo", "--json", host="n2").stdout
    assert far("--host=n2", "guest", "show", "none").returncode == 3
    assert far("--host", "-V", "status").returncode == far("--host=", "status").returncode == far("--host").returncode == 2
