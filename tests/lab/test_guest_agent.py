# SPDX-License-Identifier: Apache-2.0
"""What Domus asks of a guest's agent, and how a cloud image gets one. real_systems.py has the real agent and cloud-init."""

from __future__ import annotations

import os
import signal
import subprocess
from pathlib import Path

import pytest

from backupkit import AGENT, Kept
from clusterkit import Cluster
from labkit import wait_for

INSTALLER = Path(__file__).parents[2] / "agentd/cli/install/media/guest_agent.sh"
STAMP = "for d in /dev/vd?; do echo {} | dd of=$d conv=fsync; done 2>/dev/null; echo {} >>/said"
# Each disk begins with the word "frozen" for as long as the file systems would be.
STAMPING = (AGENT.replace("echo freeze >>/said", STAMP.format("frozen", "freeze")).replace("echo thaw >>/said", STAMP.format("thawed", "thaw"))
            .replace("esac", "*shutdown*) poweroff -f;; esac"))


class Stamped(Kept):
    def start_agent(self) -> None:
        self(f"({STAMPING}) 2>/dev/null & true")
        self.cluster.wait_guest(self.name, ready=True)

    def said(self) -> list[str]:
        """The requests since the last call."""
        return self("cat /said; : >/said").split()

    def stamps(self, name: str) -> list[bytes]:
        """Of each disk of the stopped guest of that name."""
        out = self.cluster.lab.folder / "srv/stamp.raw"
        found = []
        for disk in self.cluster.guest(name)["spec"]["disks"]:
            self.cluster.ask("image", "export", disk["volume"], "/srv/stamp.raw")
            found.append(out.read_bytes()[:6])
            out.unlink()
        return found

    def freezing_for(self, *command: str) -> subprocess.Popen:
        """Begins a command, which then waits for the guest's agent."""
        node = self.cluster.node("n2")
        self("touch /slow; : >/said")
        process = subprocess.Popen(node.command("env", "--default-signal", "domus", *command), env=node.environment())
        self.until("cat /said", "freeze")
        return process


@pytest.fixture(scope="module")
def guest(formed: Cluster) -> Stamped:
    """Has a raw disk, whose snapshot is a copy, and a qcow2 disk."""
    formed.ask("volume", "create", "second", "1M", "--format", "qcow2")
    return Stamped(formed, "db", 1, guest_agent=True, disks=[{"volume": "db"}, {"volume": "second"}])


def test_copies_are_of_a_frozen_moment(guest: Stamped) -> None:
    cluster = guest.cluster
    cluster.ask("snapshot", "create", "db", "then")
    assert guest.said() == ["freeze", "thaw"]
    guest.do("clone", "then", "--snapshot", "then")
    cluster.ask("snapshot", "delete", "db", "then")
    assert guest.said() == []
    guest.do("clone", "live")
    assert guest.said() == ["freeze", "thaw"]
    assert "power cut" not in cluster.node("n1").exec("domus", "template", "create", "base", "db").stderr
    assert guest.said() == ["freeze", "thaw"]
    cluster.ask("template", "instance", "base", "instance")
    for name in ("then", "live", "instance"):
        assert guest.stamps(name) == [b"frozen"] * 2 and cluster.guest(name)["spec"]["guest_agent"]

    guest.do("set", "backup_freeze=off")
    cluster.ask("snapshot", "create", "db", "plain")
    assert "power cut" in cluster.node("n1").exec("domus", "template", "create", "base", "db").stderr
    guest.do("set", "backup_freeze=on")
    assert guest.said() == []


def test_a_cancelled_clone_thaws(guest: Stamped) -> None:
    with guest.freezing_for("guest", "clone", "db", "cancelled") as clone:
        guest.cluster.ask("volume", "cancel", "default/db", "--no-wait")
        guest("rm /slow")
    guest.until("echo $(cat /said)", "freeze thaw")
    assert clone.returncode != 0
    wait_for(lambda: not any("cancelled" in volume["name"] for volume in guest.cluster.ask("volume", "list")), 30, "the draft stays")


def test_the_thaw_needs_no_domus_agent(guest: Stamped) -> None:
    """The console needs domus-agentd, so the guest is told through its disk when to finish the freeze."""
    node = guest.cluster.node("n1")
    with guest.freezing_for("snapshot", "create", "db", "killed") as snapshot:
        guest("(until dd if=/dev/vda bs=4k skip=1 count=1 iflag=direct | grep -q finish; do usleep 20000; done; rm /slow) >/dev/null 2>&1 & true")
        node.agent("kill")
        with guest.cluster.disk("db").open("r+b") as disk:
            os.pwrite(disk.fileno(), b"\nfinish\n", 4096)
        wait_for(lambda: guest.cluster.disk("db").read_bytes()[:6] == b"thawed", 30, "the guest stays frozen")
        node.agent("start")
    guest.cluster.settle()
    assert snapshot.returncode == 0 and guest.said() == ["freeze", "thaw"] * 2


def test_the_thaw_survives_its_worker(guest: Stamped) -> None:
    with guest.freezing_for("snapshot", "create", "db", "orphan"):
        os.kill(guest.keepers("domus-keep")[-1], signal.SIGKILL)
        guest("rm /slow")
    assert guest.said() == ["freeze", "thaw"]


def test_a_stop_asks_the_agent(guest: Stamped) -> None:
    """The last test with the guest, which ignores its power button."""
    guest("killall head")
    guest.do("set", "stop_timeout_s=20")
    assert "powered itself off" in guest.do("stop")["reason"]


def test_the_package_is_fetched_at_a_later_boot(tmp_path: Path) -> None:
    """The seed's script, in a root of this machine's programs without a network. apt-get and systemctl only take notes."""
    def boot(script: str) -> list[str]:
        (tmp_path / "log").write_text("")
        subprocess.run(["bwrap", "--unshare-all", "--ro-bind", "/usr", "/usr", "--tmpfs", "/usr/sbin", "--dev", "/dev",
                        *(word for name in ("bin", "lib", "lib64") for word in ("--symlink", f"usr/{name}", f"/{name}")),
                        "--bind", tmp_path, "/var", "--ro-bind", INSTALLER, "/vendor-data", "--setenv", "PATH", "/var/bin:/usr/bin",
                        "sh", script], check=True)
        return [line.split()[0] + " " + line.split()[-1] for line in (tmp_path / "log").read_text().splitlines()]

    def add_program(name: str, status: int) -> None:
        (tmp_path / "bin").mkdir(exist_ok=True)
        (tmp_path / "bin" / name).write_text(f'#!/bin/sh\necho {name} "$@" >>/var/log\nexit {status}\n')
        (tmp_path / "bin" / name).chmod(0o755)

    again, fetch, start = "lib/cloud/scripts/per-boot/domus-guest-agent", ["apt-get update", "apt-get qemu-guest-agent"], ["systemctl qemu-guest-agent"]
    add_program("systemctl", 0)
    add_program("apt-get", 100)
    assert boot("/vendor-data") == boot(f"/var/{again}") == fetch and os.access(tmp_path / again, os.X_OK)
    add_program("apt-get", 0)
    assert boot(f"/var/{again}") == fetch + start and not (tmp_path / again).exists()
    add_program("qemu-ga", 0)
    assert boot("/vendor-data") == start
