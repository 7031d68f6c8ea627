# SPDX-License-Identifier: Apache-2.0
"""Node machines: Debian under QEMU with real device-mapper, LVM and watchdogs, a shared LUN, and a power switch for each.

For what a namespace on this host cannot show. All of it is processes of this one and files in one folder: nothing is left behind, even when this
process is killed. Commands reach a node over a serial port (qemu-guest-agent), so they need none of its networks.
"""

from __future__ import annotations

import base64
import itertools
import json
import os
import shutil
import signal
import socket
import subprocess
import time
from pathlib import Path
from typing import Callable, NamedTuple

import vmlab_image
from labproc import LabError, wait_for
from labtext import address

MEMORY_MIB = 384
# Without features that are slow to emulate: with ERMS, memory is cleared and copied byte by byte.
CPU = "max,-erms,-la57,-smap,-pku,-xsave,-avx,-avx2"
HARDWARE_CPU = f"{CPU},-hypervisor"     # the guard takes such a machine for a real one
KERNEL_ARGUMENTS = "console=ttyS0 quiet mitigations=off nokaslr norandmaps init_on_alloc=0 tsc=reliable"
BOOT_S = 180            # emulated processors of a busy host are slow; a deadline, not a measure
COMMAND_S = 120
POLL_S = 0.01           # at first, then more and more seldom: each question costs the node what it needs for its answer
POLL_MAX_S = 0.25
DISK_SPARE_MIB = 8      # of the programs' disk, for what a file system needs of itself


class Result(NamedTuple):
    """How a command in a node ended. @status is -1 when a signal ended it."""
    status: int
    out: str
    err: str


class Port:
    """The guest agent's end of a node: JSON requests, each answered in turn."""

    def __init__(self, path: Path) -> None:
        self.path = path
        self.connection: socket.socket | None = None
        self.rest = b""
        self.numbers = itertools.count(int(time.monotonic() * 1000))

    def close(self) -> None:
        """What the node has not answered is forgotten."""
        if self.connection:
            self.connection.close()
        self.connection = None
        self.rest = b""

    def connect(self) -> socket.socket:
        """A new connection."""
        directory = os.open(self.path.parent, os.O_PATH | os.O_DIRECTORY)
        try:
            connection = socket.socket(socket.AF_UNIX)
            # Through the descriptor, since an address of a socket may only be short.
            connection.connect(f"/proc/self/fd/{directory}/{self.path.name}")
            return connection
        finally:
            os.close(directory)

    def open(self, deadline_s: float = COMMAND_S) -> None:
        """Connects, and skips answers to whoever was connected before."""
        self.connection = self.connect()
        number = next(self.numbers)
        self.send("guest-sync", {"id": number})
        end = time.monotonic() + deadline_s
        while self.receive(end).get("return") != number:
            pass

    def send(self, command: str, arguments: dict | None = None) -> None:
        """One request."""
        self.connection.sendall(json.dumps({"execute": command, "arguments": arguments or {}}).encode() + b"\n")

    def receive(self, end: float) -> dict:
        """The next answer."""
        while b"\n" not in self.rest:
            self.connection.settimeout(max(end - time.monotonic(), 0.001))
            data = self.connection.recv(1 << 20)
            if not data:
                raise ConnectionResetError("the machine is off")
            self.rest += data
        line, _, self.rest = self.rest.partition(b"\n")
        return json.loads(line.lstrip(b"\xff"))

    def ask(self, command: str, arguments: dict | None = None, deadline_s: float = COMMAND_S) -> object:
        """Sends a request and returns what was answered."""
        try:
            if not self.connection:
                self.open()
            self.send(command, arguments)
            answer = self.receive(time.monotonic() + deadline_s)
        except OSError as error:
            self.close()
            raise LabError(f"{self.path.parent.name}: {command}: no answer: {error}") from error
        if "error" in answer:
            raise LabError(f"{self.path.parent.name}: {command}: {answer['error'].get('desc')}")
        return answer["return"]


class Machine:
    """One node machine. Its disk outlives a loss of power, as a real one's does."""

    poll_s, poll_max_s = POLL_S, POLL_MAX_S

    def __init__(self, lab: "VmLab", number: int) -> None:
        self.lab = lab
        self.name = f"n{number}"
        self.number = number
        self.folder = lab.folder / self.name
        self.folder.mkdir()
        self.port = Port(self.folder / "agent.sock")
        self.process: subprocess.Popen | None = None
        subprocess.run(["qemu-img", "create", "-q", "-f", "qcow2", "-F", "raw", "-b", lab.image / "root.ext4", self.folder / "root.qcow2"], check=True)

    def command_line(self) -> list[str]:
        """QEMU's. It dies with us (setpriv); a reset, by whomever, ends it (-no-reboot), which is how a watchdog's is seen."""
        lab, card = self.lab, f"{address(self.number)}/24"
        line = ["setpriv", "--pdeathsig", "KILL", "qemu-system-x86_64", "-name", f"vmlab-{self.name}", "-machine", "q35",
                # Without tb-size an emulator takes a GiB for translated code alone.
                "-accel", "tcg,thread=multi,tb-size=128", "-cpu", lab.cpu, "-m", str(lab.memory_mib), "-nodefaults", "-display", "none", "-no-reboot",
                # An uncompressed kernel starts three seconds earlier.
                "-kernel", f"{lab.image}/vmlinux", "-initrd", f"{lab.image}/initrd.img",
                "-append", f"{KERNEL_ARGUMENTS} panic=-1 vmlab={self.name},{card}",
                "-serial", f"file:{self.folder}/console.log",
                "-drive", f"if=none,id=root,file={self.folder}/root.qcow2,format=qcow2,cache=unsafe", "-device", "virtio-blk-pci,drive=root",
                "-netdev", lab.cable(self.number),
                "-device", f"virtio-net-pci,netdev=net,mac=52:54:00:88:00:{self.number:02x},romfile=",
                "-device", "virtio-serial-pci", "-chardev", f"socket,id=agent,path={self.folder}/agent.sock,server=on,wait=off",
                "-device", "virtserialport,chardev=agent,name=org.qemu.guest_agent.0",
                "-device", "i6300esb", "-action", "watchdog=reset", "-device", "virtio-scsi-pci,id=scsi"]
        for number in range(len(lab.luns)):
            line += lab.lun_options(number, self.name)
        if lab.programs:
            line += ["-drive", f"if=none,id=programs,file={lab.programs},format=raw,readonly=on,file.locking=off",
                     "-device", "virtio-blk-pci,drive=programs,serial=programs"]
        return line

    def is_on(self) -> bool:
        """Whether it has power, and was not reset."""
        return self.process is not None and self.process.poll() is None

    def power_on(self) -> None:
        """Starts it; up says when it can be used."""
        (self.folder / "console.log").unlink(missing_ok=True)       # an old one tells of an old start
        with open(self.folder / "qemu.log", "ab") as log:
            self.process = subprocess.Popen(self.command_line(), stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)

    def console(self) -> str:
        """What it has written to its console since it was switched on."""
        try:
            return (self.folder / "console.log").read_text(errors="replace")
        except OSError:
            return ""

    def up(self) -> None:
        """Waits until commands can be given."""
        def came() -> bool:
            if not self.is_on():
                raise LabError(f"{self.name} ended while it started: {(self.folder / 'qemu.log').read_text()[-500:]}{self.console()[-500:]}")
            return f"VMLAB-UP {self.name}" in self.console()
        wait_for(came, BOOT_S, f"{self.name} starts", 0.05)
        self.port.close()
        self.port.ask("guest-ping")

    def power_off(self) -> None:
        """Cuts its power: what it had not written is lost."""
        self.port.close()
        if self.process:
            self.process.kill()
            self.process.wait()

    def wait_off(self, deadline_s: float) -> None:
        """Waits until it was reset, or has switched itself off."""
        wait_for(lambda: not self.is_on(), deadline_s, f"{self.name} ends")
        self.port.close()

    def start(self, script: str) -> int:
        """Starts a shell script in the node; returns its process there."""
        answer = self.port.ask("guest-exec", {"path": "/bin/sh", "arg": ["-c", script], "capture-output": True})
        return answer["pid"]

    def status(self, pid: int) -> Result | None:
        """How a started script ended; None while it runs."""
        answer = self.port.ask("guest-exec-status", {"pid": pid})
        if not answer["exited"]:
            return None
        out, err = (base64.b64decode(answer.get(key, "")).decode(errors="replace") for key in ("out-data", "err-data"))
        return Result(answer.get("exitcode", -1), out, err)

    def run(self, script: str, deadline_s: float = COMMAND_S) -> Result:
        """Runs a shell script to its end, whatever that is."""
        pid = self.start(script)
        pause, end = self.poll_s, time.monotonic() + deadline_s
        while not (result := self.status(pid)):
            if time.monotonic() > end:
                raise LabError(f"{self.name}: {script[:80]}: not within {deadline_s:g} s")
            time.sleep(pause)
            pause = min(pause * 1.5, self.poll_max_s)
        return result

    def sh(self, script: str, deadline_s: float = COMMAND_S) -> str:
        """Runs a shell script that has to succeed; returns what it printed."""
        result = self.run(script, deadline_s)
        if result.status:
            raise LabError(f"{self.name}: {script[:200]}: status {result.status}: {result.err[-1000:]}{result.out[-1000:]}")
        return result.out


class VmLab:
    """Some node machines with the same LUNs: /dev/disk/by-id/wwn-0x5000c50000000000 is the first."""

    machine = Machine

    def __init__(self, build: Path, name: str = "lab", programs: tuple[Path, ...] = (), lun_mib: tuple[int, ...] = (512,),
                 memory_mib: int = MEMORY_MIB, cpu: str = CPU, image: Path | None = None) -> None:
        self.folder = build / "vmlab" / f"{os.getpid()}-{name}"
        self.memory_mib = memory_mib
        self.cpu = cpu
        self.machines: list[Machine] = []
        forget_dead(self.folder.parent)
        self.image = image or vmlab_image.get(build / "cache/vmlab")
        self.folder.mkdir(parents=True)
        self.ports = free_ports(2)      # labs on one host do not hear each other
        self.luns = [self.folder / f"lun{number}" for number in range(len(lun_mib))]
        for lun, size in zip(self.luns, lun_mib):
            with open(lun, "wb") as file:
                file.truncate(size << 20)
        self.programs = self.pack(programs) if programs else None

    def lun_options(self, number: int, _: str) -> list[str]:
        """QEMU's, for a node of that name. Nodes share it on purpose, and a LUN has no cache of its own in each of them."""
        return ["-drive", f"if=none,id=lun{number},file={self.luns[number]},format=raw,cache=none,aio=threads,file.locking=off",
                "-device", f"scsi-hd,bus=scsi.0,lun={number},drive=lun{number},share-rw=on,serial=lun{number},wwn=0x5000c5000000000{number}"]

    def pack(self, programs: tuple[Path, ...]) -> Path:
        """The programs under test as a disk, which nodes mount at /opt."""
        files, disk = self.folder / "files", self.folder / "programs.ext4"
        files.mkdir()
        for program in programs:
            shutil.copy(program, files)
        size = DISK_SPARE_MIB + sum(program.stat().st_size + (1 << 20) for program in programs) // (1 << 20)
        subprocess.run(["mke2fs", "-q", "-t", "ext4", "-O", "^has_journal", "-d", files, disk, f"{size}M"], check=True, stdout=subprocess.DEVNULL,
                       stderr=subprocess.DEVNULL)
        shutil.rmtree(files)
        return disk

    def cable(self, number: int) -> str:
        """From one node to the other, as QEMU wants it. Not multicast: that gives a node its own frames back, and its bridge takes its guests for
        being elsewhere."""
        here, there = self.ports if number == 1 else reversed(self.ports)
        return ("dgram,id=net,local.type=inet,local.host=127.0.0.1,remote.type=inet,remote.host=127.0.0.1,"
                f"local.port={here},remote.port={there}")

    def up(self, nodes: int) -> list[Machine]:
        """Switches on so many nodes, two at most, and waits until all can be used."""
        self.machines = [self.machine(self, number) for number in range(1, nodes + 1)]
        for machine in self.machines:
            machine.power_on()
        for machine in self.machines:
            machine.up()
        return self.machines

    def down(self) -> None:
        """Ends all, and leaves nothing."""
        for machine in self.machines:
            machine.power_off()
        shutil.rmtree(self.folder, ignore_errors=True)


def free_ports(count: int) -> list[int]:
    """Of UDP on this host."""
    sockets = [socket.socket(socket.AF_INET, socket.SOCK_DGRAM) for _ in range(count)]
    for one in sockets:
        one.bind(("127.0.0.1", 0))
    ports = [one.getsockname()[1] for one in sockets]
    for one in sockets:
        one.close()
    return ports


def forget_dead(folder: Path) -> None:
    """Removes what labs of killed processes left: their machines died with them."""
    for old in folder.glob("*"):
        if not Path("/proc", old.name.partition("-")[0]).exists():
            shutil.rmtree(old, ignore_errors=True)
