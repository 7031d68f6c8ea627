# SPDX-License-Identifier: Apache-2.0
"""Guests that hang: a watchdog, a panic, and Debian's qemu-guest-agent that stands still."""

from __future__ import annotations

import re
import socket
import tarfile
from pathlib import Path

from alertkit import Inbox
from clusterkit import Cluster, keeps
from guest import kernel
from labkit import domus, guest_address, wait_for
from shellkit import Shell

# The guest's kernel has no driver, so the shell sets both stages to a second and starts the timer.
START_WATCHDOG = ("cd $(dirname $(grep -l 0x25ab /sys/bus/pci/devices/*/device)); echo 1 >enable; at=$(head -c 18 resource); "
                  "for stage in 0 4; do devmem $((at+12)) 16 0x80; devmem $((at+12)) 16 0x86; devmem $((at+stage)) 32 1024; done; "
                  "printf '\\002' | dd of=config bs=1 seek=104 conv=notrunc")
START_AGENT = "tar -xf /dev/vda -C /; /qemu-ga -d -p /dev/vport* -t / -f /pid"
LONGER_S = 11       # than it takes to act on a silence of 5 s


def pack_agent(folder: Path, disk: Path) -> None:
    """Writes qemu-ga and its libraries to a disk. The package is not installed: it would serve this machine's host."""
    kernel.run("apt-get", "-q", "-o", "APT::Sandbox::User=root", "download", "qemu-guest-agent", cwd=folder)
    kernel.run("dpkg", "-x", str(next(folder.glob("*.deb"))), str(folder))
    program = folder / "usr/sbin/qemu-ga"
    with disk.open("r+b") as out, tarfile.open(fileobj=out, mode="w", dereference=True, format=tarfile.GNU_FORMAT) as tar:
        tar.add(program, "qemu-ga")
        for library in re.findall(r"/\S+", kernel.run("ldd", str(program))):
            tar.add(library)


def test_watchdog_and_panic(cluster: Cluster) -> None:
    """The watchdog moves with its guest. on_crash says what follows."""
    guest = Shell(cluster, "dog").create(watchdog=True)
    guest.survive()
    boot, mark = guest.boot(), cluster.mark()
    guest(START_WATCHDOG)
    cluster.wait_event("the guest hung: its watchdog ran out", mark)
    cluster.wait_guest("dog", state="running")
    assert guest.boot() != boot
    guest.do("set", "on_crash=stop")
    guest("(sleep 1; echo c >/proc/sysrq-trigger) & true")
    cluster.wait_event("the guest's kernel panicked", mark)
    cluster.wait_guest("dog", state="stopped", desired="stopped")


def test_silent_agent(cluster: Cluster, tmp_path: Path) -> None:
    """An agent that answers, or cannot be asked, is left in peace."""
    def left_in_peace(what: str) -> None:
        """The pool is as full as this machine's disk."""
        keeps(lambda: all(alert["kind"] == "pool-full" for alert in inbox.alerts()), what, LONGER_S)

    inbox = Inbox(cluster, "pager")
    cluster.ask("alert", "set", "pager", str(inbox.program))
    cluster.ask("volume", "create", "mute", "16M")
    pack_agent(tmp_path, cluster.disk("mute"))
    guest = Shell(cluster, "mute").create(guest_agent=True, agent_timeout_s=5, memory_mib=192)
    assert guest(START_AGENT) == ""
    cluster.wait_guest("mute", ready=True)
    left_in_peace("the agent answers")
    info = wait_for(lambda: (told := cluster.guest("mute")["info"]) and told["addresses_from"] == "agent" and told, 120, "no address")
    assert (info["addresses"], info["hostname"]) == ([guest_address(cluster.numbers["mute"])], guest("hostname"))
    assert info["kernel"] == guest("uname -r")
    domain = domus(cluster.node("n1"), "guest", "show", "mute")["domain"]
    with socket.socket(socket.AF_UNIX) as other:
        other.connect(f"/proc/{domain['pid']}/root{domain['serial']}".replace("consoles", "guests").replace(".serial", ".port"))
        other.sendall(b'{"execute":')
        left_in_peace("another program has the port")
    left_in_peace("that program has left half a question")
    guest.do("reset")
    left_in_peace("the guest boots")
    guest.boot()
    guest(START_AGENT)
    guest.survive()
    guest.do("set", "on_silence=report")
    guest("kill -STOP $(cat /pid)")
    assert inbox.wait("guest-hung")["subject"] == "mute"
    boot = guest.boot()
    guest.do("set", "on_silence=crash")
    assert "its agent was silent for 5 s" in inbox.wait("guest-crashed")["text"]
    cluster.wait_guest("mute", state="running")
    assert guest.boot() != boot
