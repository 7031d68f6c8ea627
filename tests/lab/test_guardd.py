# SPDX-License-Identifier: Apache-2.0
"""domus-guardd alone, with real cgroups and QEMUs. The test plays the agent, and reads the watchdog's feeds from a pipe."""

from __future__ import annotations

import contextlib
import os
import shutil
import signal
import socket
import struct
import subprocess
import tempfile
import time
from pathlib import Path
from typing import Iterator

import pytest

import labboard
from clusterkit import keeps
from guardkit import RUNS, STILL, STOPS, State
from labkit import Qmp, wait_for
from labproc import is_stopped, send_signal

UUID = "00000000-0000-4000-8000-000000000001"
LONG_S = 600
ROUNDS_S = 0.45         # two rounds of guardd
# Fills a connection whose other end reads nothing; the reader lives on in the cgroup that the argument names.
FLOOD = """
import os, signal, socket, sys
server = socket.create_server(("127.0.0.1", 0))
if not (reader := os.fork()):
    signal.pause()
with open(sys.argv[1] + "/cgroup.procs", "w") as procs:
    print(reader, file=procs)
client = socket.create_connection(server.getsockname())
client.send(bytes(1 << 24), socket.MSG_DONTWAIT)
print(client.getsockname()[1], flush=True)
signal.pause()
"""


class Host:
    """A run folder, a board, and a cgroup that holds all processes of the test."""

    def __init__(self, build: Path) -> None:
        self.build, self.run = build, Path(tempfile.mkdtemp(prefix="guardd-"))
        self.board, self.cgroup = self.run / "board", labboard.cgroup_of(self.run)
        self.mark = self.run / f"guests/{UUID}.frozen"
        self.processes: list[subprocess.Popen] = []
        self.mark.parent.mkdir()
        labboard.make_board(self.board)
        self.device = os.open(self.board / labboard.DEVICE, os.O_RDONLY | os.O_NONBLOCK)

    def spawn(self, cgroup: str, *command: str) -> subprocess.Popen:
        (self.cgroup / cgroup).mkdir(parents=True, exist_ok=True)
        self.processes.append(subprocess.Popen(["sh", "-c", 'echo 0 >"$0/cgroup.procs" && exec "$@"', self.cgroup / cgroup, *command],
                                               stdout=subprocess.PIPE, text=True))
        return self.processes[-1]

    def start(self, guests: Path | None = None) -> None:
        self.guardd = self.spawn("rest", *labboard.guardd_command(self.build, self.board, self.run, guests or self.cgroup / "guests"))
        self.connect()

    def dial(self) -> bool:
        self.link = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        self.link.settimeout(10)
        with contextlib.suppress(FileNotFoundError, ConnectionRefusedError, ConnectionResetError):
            self.link.connect(str(self.run / "guard.sock"))
            self.hear()
            return True
        self.link.close()
        return False

    def connect(self) -> None:
        """Dials again after a reset, as the agent does: a child of the last guardd holds the old socket until it first runs."""
        wait_for(self.dial, 10, "guardd does not answer")

    def hear(self) -> State:
        self.state = State.of(self.link.recv(1024))
        return self.state

    def send(self, lease_s: float, thaw: int = 0, arm: bool = True, softdog: bool = False, test: int = 0, watchdog_s: int = 0) -> int:
        now = [time.clock_gettime_ns(clock) // 1000 for clock in (time.CLOCK_BOOTTIME, time.CLOCK_MONOTONIC_RAW)]
        record = self.state.record + 1
        self.link.send(struct.pack("QqqQQI??QI", record, *now, int(lease_s * 1e6), thaw, 0, arm, softdog, test, watchdog_s))
        return record

    def order(self, lease_s: float = LONG_S, **more: int) -> State:
        record = self.send(lease_s, **more)
        while self.hear().record != record:
            pass
        return self.state

    def reach(self, phase: int) -> None:
        while self.state.phase != phase:
            self.hear()

    def expire(self, phase: int = STILL) -> None:
        self.order(0.01)
        self.reach(phase)

    def feeds(self) -> list[str]:
        """The timeouts with which the watchdog was fed since the last call."""
        with contextlib.suppress(BlockingIOError):
            return os.read(self.device, 65536).decode().split()
        return []

    def wait_for_holder(self) -> None:
        """The next guardd can take the watchdog from its holder only after that has first run."""
        holder, = struct.unpack_from("i", (self.run / "guard.state").read_bytes())
        wait_for(lambda: os.listdir(f"/proc/{holder}/fd") == ["0"], 30, "the holder keeps more than the watchdog")

    def qemu(self, cgroup: str = f"guests/{UUID}.guest") -> tuple[subprocess.Popen, Qmp]:
        monitors = [word for name in ("guard", "agent") for word in ("-qmp", f"unix:{self.run}/guests/{UUID}.{name}.qmp,server=on,wait=off")]
        process = self.spawn(cgroup, "qemu-system-x86_64", "-machine", "none", "-nodefaults", "-display", "none", *monitors)
        return process, Qmp(f"{self.run}/guests/{UUID}.agent.qmp")

    def close(self) -> None:
        for procs in self.cgroup.rglob("cgroup.procs"):
            for pid in procs.read_text().split():
                send_signal(int(pid), signal.SIGKILL)
        for process in self.processes:
            process.kill()
            process.wait()
        os.close(self.device)
        labboard.remove_cgroup(self.cgroup)
        shutil.rmtree(self.run)


@pytest.fixture
def host(build: Path) -> Iterator[Host]:
    with contextlib.closing(Host(build)) as made:
        yield made


@pytest.fixture
def armed(host: Host) -> Host:
    host.start()
    assert not host.order(arm=False).text and not host.feeds()
    assert host.order().watchdog_s == 4 and (host.board / "nowayout").read_text() == "1\n"
    assert (host.run / "guard.sock").stat().st_mode & 0o777 == 0o600
    host.wait_for_holder()
    return host


@pytest.mark.parametrize("name, text, why", [("cpuinfo", "flags : fpu hypervisor\n", "virtual machine"), ("nowayout", "", "does not describe"),
                                             ("identity", "Software Watchdog\n", "--softdog"), ("min_timeout", "5", "cannot be set")])
def test_a_watchdog_is_refused_before_it_is_opened(host, name, text, why):
    (host.board / name).write_text(text)
    host.start()
    assert why in host.order().text and not host.state.watchdog_s and not host.feeds()


def test_a_watchdog_that_keeps_another_timeout_is_stopped_again(host):
    (host.board / "max_timeout").write_text("3")
    host.start()
    assert "does not keep" in host.order().text and host.feeds()[-1] == "V"


def test_a_plain_folder_is_no_cgroup(host):
    host.start(host.run / "plain")
    assert "cgroup2" in host.order().text and not host.feeds()


def test_a_host_that_could_not_flush_its_guests_files_is_not_armed(host):
    (host.board / "yama").touch()
    host.start()
    assert "ptrace_scope" in host.order().text and not host.state.watchdog_s and not host.feeds()


def test_an_armed_host_cannot_be_suspended(host):
    host.start()
    switch = Path(f"/proc/{host.guardd.pid}/root{host.board}/state")
    host.order(arm=False)
    switch.write_text("mem")
    assert host.order().watchdog_s
    with pytest.raises(OSError, match="Read-only"):
        switch.write_text("mem")


def test_the_timeout_follows_the_grant_only_while_the_watchdog_may_be_fed(armed):
    assert armed.order(watchdog_s=10).watchdog_s == 10 and armed.feeds()[-1] == "10"
    process, _ = armed.qemu()
    process.send_signal(signal.SIGSTOP)
    wait_for(lambda: is_stopped(process.pid), 5, "QEMU runs")
    armed.order(0.01, watchdog_s=10)
    armed.reach(STOPS)
    armed.feeds()
    assert armed.order(watchdog_s=4).watchdog_s == 10 and not armed.feeds()


def test_a_timeout_that_the_device_cannot_keep_disarms_and_is_fed_with_the_old_one(armed):
    (armed.board / "max_timeout").write_text("8")
    assert "does not keep" in armed.order(watchdog_s=10).text and not armed.state.watchdog_s
    assert set(armed.feeds()) == {"4"}
    assert armed.order(watchdog_s=4).watchdog_s == 4


def test_a_test_ends_the_feeding_also_for_the_next_guardd(armed):
    assert armed.order(test=7, watchdog_s=4).unfed_boot_us
    armed.feeds()
    armed.guardd.kill()
    armed.guardd.wait()
    armed.start()
    armed.guardd.send_signal(signal.SIGHUP)
    armed.order(0, test=7, watchdog_s=4)
    keeps(lambda: not armed.feeds(), "the watchdog was fed", ROUNDS_S)
    armed.send(LONG_S, watchdog_s=4)
    wait_for(armed.feeds, 5, "no feed after the test")


def test_a_test_begins_anew_after_an_orderly_end_of_guardd(armed):
    """That end gives the watchdog its longest timeout, which no test must measure."""
    first = armed.order(test=7, watchdog_s=4).unfed_boot_us
    armed.guardd.terminate()
    armed.guardd.wait(10)
    armed.feeds()
    armed.start()
    assert armed.order(test=7, watchdog_s=4).unfed_boot_us > first and armed.feeds()[-1] == "4"


def test_a_reload_waits_for_a_longer_timeout(armed):
    armed.order(watchdog_s=10)
    armed.guardd.send_signal(signal.SIGHUP)
    assert armed.hear().planned_s == 60
    assert armed.order(watchdog_s=10).planned_s == 60 and "60" not in armed.feeds()
    armed.send(LONG_S, watchdog_s=60)
    assert not armed.link.recv(1) and "60" in armed.feeds()
    armed.connect()
    assert (armed.state.planned_s, armed.state.watchdog_s) == (0, 60)


def test_an_update_is_told_when_it_may_begin(armed):
    update = armed.run / "guard.update"
    armed.order(watchdog_s=4)
    update.touch()
    assert armed.hear().planned_s == 60 and not update.read_text()
    armed.order(watchdog_s=60)
    assert update.read_text()
    update.unlink()
    assert not armed.hear().planned_s


def test_softdog_is_fed_on_when_it_is_accepted_no_more(host):
    (host.board / "identity").write_text("Software Watchdog\n")
    host.start()
    assert [host.order(softdog=accepted).watchdog_s for accepted in (False, True, False)] == [0, 4, 0]
    host.feeds()
    wait_for(host.feeds, 5, "no feed")


@pytest.mark.parametrize("running", [True, False])
def test_a_qemu_outside_of_the_slice_is_frozen_and_only_its_own_thaw_ends_that(armed, running):
    process, qmp = armed.qemu("rest")
    qmp.do("cont" if running else "stop")
    armed.expire()
    assert armed.mark.exists() == running and UUID in Path(f"/proc/{process.pid}/cgroup").read_text()
    assert "frozen 1" in (armed.cgroup / "guests/cgroup.events").read_text()
    assert [armed.order(thaw=number).phase for number in (0, 2, 1)] == [STILL, STILL, RUNS]
    assert qmp.do("query-status")["status"] == "paused"


def test_a_silent_qemu_ends_the_feeding_also_for_the_next_guardd(armed):
    process, _ = armed.qemu()
    process.send_signal(signal.SIGSTOP)
    wait_for(lambda: is_stopped(process.pid), 5, "QEMU runs")
    armed.expire(STOPS)
    armed.feeds()
    armed.guardd.kill()
    armed.guardd.wait()
    armed.start()
    armed.order()
    keeps(lambda: not armed.feeds(), "the watchdog was fed", ROUNDS_S)
    process.send_signal(signal.SIGCONT)
    armed.reach(STILL)
    assert armed.feeds()[-1] == "4"


def test_a_silent_qemu_that_never_ran_is_killed(armed):
    process, _ = armed.qemu()
    armed.mark.with_suffix(".json").write_text('{"ran":false}')
    process.send_signal(signal.SIGSTOP)
    wait_for(lambda: is_stopped(process.pid), 5, "QEMU runs")
    armed.expire()
    assert process.wait(5) == -signal.SIGKILL


@pytest.mark.parametrize("cgroup", ["tools", f"{UUID}.guest"], ids=["tool", "no-monitor"])
def test_other_writers_end_with_their_connections(armed, cgroup):
    """Another program's connection is left alone."""
    def queued(port: str) -> int:
        lines = subprocess.check_output(["ss", "-Htn", f"src 127.0.0.1:{port}"], text=True).splitlines()
        return sum(int(line.split()[2]) for line in lines)
    ours, other = (armed.spawn(place, "/usr/bin/python3", "-c", FLOOD, str(armed.cgroup / "rest")) for place in (f"guests/{cgroup}", "rest"))
    ports = [process.stdout.readline().strip() for process in (ours, other)]
    other.kill()
    other.wait()
    assert queued(ports[0])
    armed.expire()
    assert ours.wait(5) == -signal.SIGKILL and queued(ports[1])
    if tuple(map(int, os.uname().release.split(".")[:2])) >= (6, 11):       # older kernels go on listing a destroyed connection
        assert not queued(ports[0])


def test_a_tool_that_is_born_in_a_freeze_never_runs(armed):
    armed.expire()
    tool = armed.spawn("guests/tools", "echo", "written")
    wait_for(lambda: tool.poll() or "tools" in Path(f"/proc/{tool.pid}/cgroup").read_text(), 5, "no tool")
    armed.order(thaw=1)
    assert tool.communicate(timeout=5)[0] == ""


def test_a_late_feed_shortens_the_timeout(armed):
    (armed.board / "stall").touch()
    wait_for(lambda: is_stopped(armed.guardd.pid), 5, "guardd does not stall")
    (armed.board / "stall").touch()
    armed.send(0.5)
    ends = time.monotonic() + 0.5
    armed.guardd.send_signal(signal.SIGCONT)
    wait_for(lambda: time.monotonic() > ends and is_stopped(armed.guardd.pid), 5, "guardd does not stall again")
    armed.feeds()
    armed.guardd.send_signal(signal.SIGCONT)
    armed.reach(STILL)
    assert armed.feeds()[:3] == ["4", "1", "4"]


def test_a_reload_keeps_the_state(armed):
    armed.expire()
    before = armed.state
    armed.guardd.send_signal(signal.SIGHUP)
    assert not armed.link.recv(1)
    armed.feeds()
    wait_for(armed.feeds, 5, "no feed")
    armed.connect()
    assert armed.state == before and armed.guardd.poll() is None


@pytest.mark.parametrize("lease_s", [0, LONG_S])
def test_a_shutdown_gets_the_longest_timeout_and_no_guest_runs_on_under_a_lease(armed, lease_s):
    armed.qemu()
    armed.order(lease_s)
    armed.guardd.terminate()
    assert armed.guardd.wait(10) == 0 and int(armed.feeds()[-1]) > 570 and armed.mark.exists() == bool(lease_s)
    armed.start()
    assert armed.feeds()[0] == "4"


def test_a_pause_of_the_host_is_not_the_agents_silence(armed):
    agent = armed.spawn("rest", "/usr/bin/python3", "-c", "import socket, struct, sys, signal\n"
                        "link = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET); link.connect(sys.argv[1]); link.recv(1)\n"
                        "link.send(struct.pack('5QI', 9, 0, 0, 0, 0, 1000)); link.recv(1); print(flush=True); signal.pause()",
                        str(armed.run / "guard.sock"))
    agent.stdout.readline()
    armed.guardd.send_signal(signal.SIGSTOP)
    keeps(lambda: agent.poll() is None, "the agent has ended", 1.1)
    resumed = time.monotonic()
    armed.guardd.send_signal(signal.SIGCONT)
    assert agent.wait(5) == -signal.SIGKILL and time.monotonic() - resumed > 0.19


def test_a_guest_with_a_pci_device_is_killed_and_nothing_is_fed_until_its_group_opens(armed):
    group, run = armed.run / "group", os.open(armed.run, os.O_PATH)
    group.mkdir()       # cannot be opened for writing, like a busy group
    armed.mark.with_suffix(".vfio").write_text(f"/proc/{os.getpid()}/fd/{run}/group\n")      # guardd reads short paths only
    process, _ = armed.qemu()
    armed.expire(STOPS)
    armed.feeds()
    assert process.wait(60) == -signal.SIGKILL
    keeps(lambda: not armed.feeds(), "the watchdog is fed while the device is open", ROUNDS_S)
    group.rmdir()
    armed.reach(STILL)
    wait_for(armed.feeds, 60, "the watchdog is not fed again")
    os.close(run)
