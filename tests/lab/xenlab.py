# SPDX-License-Identifier: Apache-2.0
"""Emulated Xen hosts: node machines that boot Xen, with the product in dom0 and a guest that counts on the LUN.

Two of them fill two cores, and each program that dom0 starts costs 0.1 s. So tests read the LUN from outside.
"""

from __future__ import annotations

import json
import mmap
import os
import re
import shlex
import struct
from pathlib import Path
from typing import NamedTuple

import xenlab_image
from labproc import wait_for
from labtext import corosync_conf
from vmlab import HARDWARE_CPU, Machine, VmLab
from vmlab_product import BRIDGE, DISK, JOIN_S, ORDER_S, TOKEN_MS, domus, start_agent

MEMORY_MIB = 1400
# QEMU's emulation of SMEP does not satisfy Xen. Nor does that of SMAP, LA57, PKU, XSAVE and AVX, which no node machine has.
CPU = f"{HARDWARE_CPU},-smep"
XEN_ARGUMENTS = "console=com1 dom0_mem=640M,max:640M spec-ctrl=no xpti=no"
GUEST_ARGUMENTS = "console=hvc0 quiet mitigations=off cryptomgr.notests initcall_blacklist=init_kprobe_trace"
XEN_SERVICES = """set -e
modprobe -a xen_evtchn xen_gntdev xen_gntalloc xen_privcmd xen_blkback xen_netback xenfs loop
mount -t xenfs xenfs /proc/xen
mkdir -p /run/xen /run/xenstored /var/log/xen/console /var/lib/xen
cd /usr/lib/xen-4.*/bin
sed -i "s/^.*access-log-nb-files.*/access-log-nb-files = 0/" /etc/xen/oxenstored.conf
./oxenstored </dev/null >/dev/null 2>&1
./xen-init-dom0 >/dev/null
./xenconsoled --log=guest </dev/null >/dev/null 2>&1
"""
DELAY_S = 12
MAGIC = b"DOMUSXEN"


class Record(NamedTuple):
    """What tests/guest/domu.c has last written."""
    count: int
    boot: int
    foreign: int
    errors: int


class XenMachine(Machine):
    """Xen boots first, and takes dom0's kernel and initramfs as modules."""

    poll_s, poll_max_s = 0.2, 1.0

    def command_line(self) -> list[str]:
        """A comma in a module's arguments is doubled."""
        line = super().command_line()
        kernel, initrd, append = (line.index(option) + 1 for option in ("-kernel", "-initrd", "-append"))
        arguments = line[append].replace("ttyS0", "hvc0").replace(",", ",,")
        line[initrd] = f"{line[kernel]} {arguments},{line[initrd]}"
        line[kernel], line[append] = str(self.lab.image / "xen"), XEN_ARGUMENTS
        return line

    def up(self) -> None:
        """With Xen's services and a bridge."""
        super().up()
        self.sh(XEN_SERVICES + BRIDGE.replace(" kvm_amd", ""))


def built() -> tuple[Path, ...]:
    """The programs and the guest that make has named."""
    return tuple(map(Path, os.environ["VM_PROGRAMS"].split()))


class XenLab(VmLab):
    """Hosts that are cabled to each other."""

    machine = XenMachine

    def __init__(self, build: Path, programs: tuple[Path, ...] = (), image: Path | None = None,
                 lun_mib: tuple[int, ...] = (512,)) -> None:
        super().__init__(build, "xen", programs or built(), lun_mib, MEMORY_MIB, CPU, image or xenlab_image.get(build / "cache/xenlab"))
        self.record_at = -1

    def record(self) -> Record:
        """Of the guest on the LUN's first volume; zeros before its first write."""
        with open(self.luns[0], "rb") as file, mmap.mmap(file.fileno(), 0, prot=mmap.PROT_READ) as lun:
            if self.record_at < 0:
                self.record_at = lun.find(MAGIC, 0, 8 << 20)
            return Record(*struct.unpack_from("<4Q", lun, self.record_at + len(MAGIC))) if self.record_at >= 0 else Record(0, 0, 0, 0)

    def counts(self) -> Record:
        """Waits until the guest writes."""
        before = self.record().count
        wait_for(lambda: self.record().count > before + 2, ORDER_S, "the guest counts", 0.2)
        return self.record()


def join(machine: Machine, nodes: int) -> None:
    """Starts corosync and the agent."""
    conf = shlex.quote(corosync_conf("xenlab", nodes, TOKEN_MS, 0, resting=True))
    machine.sh(f"mkdir -p /var/log/corosync /var/lib/corosync; printf %s {conf} >/etc/corosync/corosync.conf")
    machine.start("exec corosync -f </dev/null >/run/corosync.log 2>&1")
    start_agent(machine)


def form_cluster(machines: list[Machine]) -> None:
    """Makes them one cluster."""
    for machine in machines:
        join(machine, len(machines))
    for machine in machines:
        wait_for(lambda: '"quorate":true' in machine.run("/opt/domus status --json").out.replace(" ", ""), JOIN_S,
                 f"{machine.name} has an agent", 2)
    domus(machines[0], "cluster init xen")
    for machine in machines[1:]:
        domus(machine, "cluster join")
    wait_for(lambda: all("hypervisor:xen" in domus(machines[0], f"node show {machine.name}").get("offers", ())
                         for machine in machines), JOIN_S, "all nodes offer Xen", 2)


def form(machines: list[Machine]) -> None:
    """The same, with the LUN as the pool default."""
    machines[0].sh(f"vgcreate vg0 {DISK}")
    form_cluster(machines)
    domus(machines[0], "pool create default --lvm vg0")


def define(machine: Machine, name: str, **keys: object) -> None:
    """The test guest, on the volume of its name. An emulated CPU cannot emulate a time stamp counter."""
    spec = {"name": name, "hypervisor": "xen", "memory_mib": 128, "kernel": "/opt/vmlinux", "initrd": "/opt/domu.img",
            "cmdline": GUEST_ARGUMENTS, "tsc_mode": "native", "disks": [{"volume": name}], "nics": [{"bridge": "br0"}]}
    spec = {key: value for key, value in (spec | keys).items() if value is not None}
    machine.sh(f"printf %s {shlex.quote(json.dumps(spec))} | /opt/domus guest define -")


def define_hvm(machine: Machine, name: str, **keys: object) -> None:
    """tests/guest/stamp.s on the new volume sector: an HVM guest without Xen's drivers."""
    domus(machine, "volume create sector 4M")
    machine.sh("lvchange -ay vg0/sector && dd if=/opt/stamp of=/dev/vg0/sector conv=fsync && lvchange -an vg0/sector")
    define(machine, name, **{"type": "hvm", "kernel": None, "initrd": None, "cmdline": None, "memory_mib": 64,
                             "disks": [{"volume": "sector"}]} | keys)


def stamp(machine: Machine, name: str) -> tuple[int, int]:
    """Waits until that guest prints its counter, and returns it with its boot's number."""
    line = wait_for(lambda: re.search(r"(?m)^([0-9a-f]{32})\s", tell(machine, name, "")), ORDER_S, "it prints its counter", 2)
    count, _, boot, _ = struct.unpack("<4I", bytes.fromhex(line[1]))
    return count, boot


def start_by_xl(machine: Machine, name: str, volume: str, more: str = "") -> None:
    """The same guest, as a site without Domus runs it. Its file is /etc/xen/NAME.cfg."""
    cfg = (f"name = '{name}'\ntype = 'pvh'\nmemory = 128\nkernel = '/opt/vmlinux'\nramdisk = '/opt/domu.img'\n"
           f"extra = '{GUEST_ARGUMENTS}'\ntsc_mode = 'native'\ndisk = ['/dev/vg0/{volume},raw,xvda,rw']\nvif = ['bridge=br0']\n{more}")
    machine.sh(f"printf %s {shlex.quote(cfg)} >/etc/xen/{name}.cfg; lvchange -ay vg0/{volume} && xl create -q /etc/xen/{name}.cfg")


def slow_down(machine: Machine, volume: str, seconds: int = DELAY_S) -> None:
    """From now on each write takes so long below the valve, so that one is nearly always under way."""
    slow = f"s/linear \\(.*\\)/delay \\1 0 \\1 {seconds * 1000}/"
    machine.sh(f"dmsetup table vg0-{volume} | sed '{slow}' | dmsetup reload vg0-{volume} && dmsetup resume vg0-{volume}")


def tell(machine: Machine, name: str, word: str) -> str:
    """Types a word on the guest's console, and returns what came."""
    return machine.sh(f"echo {word} | /opt/domus guest console {name}", ORDER_S)
