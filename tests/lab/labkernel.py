# SPDX-License-Identifier: Apache-2.0
"""A user-mode Linux in the namespaces of a place. So the place has caches, locks and mounts of its own, and a crash loses them.

    disk.img        its ext4 disk, which labview.py shows on this machine
    console.log     the kernel's messages
    kernel          the socket of labwire.py

It sees this machine's files, and has two NICs: `uplink` leads to the lab's switch, `lab` only to the place's namespace.
"""

from __future__ import annotations

import os
import shlex
import shutil
import subprocess
import time
from pathlib import Path
from typing import TYPE_CHECKING

import labuml
from labproc import ask_holder, call_kernel, inner_pid, wait_for
from labwire import SOCKET, Wire

if TYPE_CHECKING:
    from labcore import Place

SOURCE = Path(__file__).resolve().parent
PYTHON = "/usr/bin/python3"
DISK = "disk.img"
DISK_SIZE = "16G"       # sparse
MEMORY_MIB = 1536
GUESTS_MIB = 1024       # what a kernel keeps for itself differs from boot to boot, and would decide where guests go
OUTSIDE, INSIDE, PORT = "10.79.0.1", "10.79.0.2", 700
CLOCK_SAMPLES = 10

PLUGS = f"""set -e
echo 1 >/proc/sys/net/ipv6/conf/all/disable_ipv6
ip -batch - <<'EOF'
link add cable type bridge stp_state 0 forward_delay 0 mcast_snooping 0
tuntap add wire mode tap vnet_hdr
tuntap add lab mode tap vnet_hdr
link set uplink master cable up
link set wire master cable up
link set cable up
addr add {OUTSIDE}/30 dev lab
link set lab up
EOF
"""

OFF_AT_ITS_END = '"$@"; exec fence_lab "lab_dir=$LAB_DIR" "port=$0" faults=no action=off'

# The power switch works on this machine, so inside the kernel fence_lab only passes its request on.
FENCE_INSIDE = f"""#!/bin/bash
exec 3<>/dev/tcp/{OUTSIDE}/{PORT}
{{ if [ $# = 0 ]; then cat; else printf '%s\\n' "$@"; fi; printf '\\n.\\n'; }} >&3
read -r status <&3 && cat <&3
exit "${{status:-1}}"
"""
FENCE_OUTSIDE = """#!/bin/sh
said=$(sed '/^\\.$/Q' | fence_lab 2>&1)
printf '%s\\n%s\\n' $? "$said"
"""


def make_disk(folder: Path, content: Path) -> None:
    """Gives the place in @folder a disk, to which the files in @content move."""
    subprocess.run(["/usr/sbin/mke2fs", "-q", "-t", "ext4", "-m", "0", "-N", "20000", "-J", "size=16", "-E", "lazy_journal_init,nodiscard", "-d", content,
                    folder / DISK, DISK_SIZE], check=True, stdout=subprocess.DEVNULL)
    shutil.rmtree(content)
    content.mkdir()


def views_below(folder: Path) -> list[str]:
    """The mount points of labview.py."""
    entries = (line.split() for line in Path("/proc/self/mounts").read_text().splitlines())
    return [entry[1] for entry in entries if entry[0] == "labview" and Path(entry[1]).is_relative_to(folder)]


def remove_views(folder: Path) -> None:
    for view in views_below(folder):
        subprocess.run(["umount", "--no-canonicalize", "--lazy", view], check=True)


class Kernel:
    """The kernel of one place. It holds no state."""

    def __init__(self, place: Place) -> None:
        self.place = place

    @property
    def holder(self) -> int:
        return self.place.life.pid

    def call(self, name: str, *arguments: object):
        """A function of labinit.py."""
        return call_kernel(self.holder, name, *arguments)

    def command(self, *arguments: str) -> list[str]:
        return [PYTHON, "-BS", str(SOURCE / "labwire.py"), str(self.holder), *arguments]

    def start(self, log: Path, arguments: list[str]) -> int:
        log.touch()
        return inner_pid(self.holder, self.call("start", str(log), arguments, self.place.environment()))

    def processes(self) -> list[int]:
        holder = self.holder
        return [inner_pid(holder, pid) for pid in self.call("processes")]

    def starter(self) -> int:
        """The parent of what start() has started."""
        return inner_pid(self.holder, self.call("getpid"))

    def outside(self, *arguments: str) -> None:
        """Starts a program beside the kernel, which ends with the place's power."""
        ask_holder(self.place.folder, self.place.folder / "console.log", list(arguments))

    def power_on(self, number: int) -> None:
        """Starts the kernel in a place that has its namespaces and its cable. It does not wait."""
        folder, lab = self.place.folder, self.place.lab
        # A kernel that looked at its own view would wait for itself.
        views = "".join(f"umount --no-canonicalize --lazy {shlex.quote(view)} 2>/dev/null || :\n" for view in views_below(lab.build))
        subprocess.run(["nsenter", "-t", str(self.holder), "-m", "-n", "sh", "-c", views + PLUGS], env=self.place.environment(), check=True)
        (folder / "fence").write_text(FENCE_OUTSIDE)
        (folder / "fence").chmod(0o755)
        self.outside("env", "-C", str(folder), "socat", f"UNIX-LISTEN:{SOCKET},fork,unlink-early,backlog=128", f"TCP:{INSIDE}:{PORT},nodelay")
        self.outside("env", "-C", str(folder), "socat", "-t", "3600", f"TCP-LISTEN:{PORT},bind={OUTSIDE},fork", "EXEC:./fence")
        uml = labuml.get(lab.build, lab.config["kernel"])
        self.outside("env", "-C", str(folder), "sh", "-c", OFF_AT_ITS_END, self.place.name, *labuml.on_one_cpu(number),
                     *uml.command, f"mem={MEMORY_MIB}M", f"ubd0={DISK}", "uml_dir=uml", "umid=kernel",
                     "rootfstype=hostfs", "rw", "con=null", "con0=null,fd:1", "quiet", "ipv6.disable=1",
                     f"vec0:transport=tap,ifname=wire,gro=1,mac=02:0d:00:00:03:{number:02x}", "vec1:transport=tap,ifname=lab,gro=1",
                     f"init={SOURCE}/labinit.sh", "--", self.place.name, str(lab.build), INSIDE, str(PORT), str(uml.modules))

    def answers(self) -> bool:
        try:
            wire = Wire.to(self.holder, 1)
            with wire.socket:
                return bool(wire.call("getpid"))
        except OSError:
            return False

    def set_clock(self) -> None:
        """The checker compares times of several nodes. The quickest exchange tells the offset best."""
        def sample() -> tuple[float, float]:
            before, inside, after = time.time(), self.call("time"), time.time()
            return after - before, (before + after) / 2 - inside
        self.call("set_time", min(sample() for _ in range(CLOCK_SAMPLES))[1])

    def await_boot(self, disk_at: str, view: Path) -> None:
        """Then its disk is mounted at @disk_at, and this machine sees it at @view."""
        wait_for(self.answers, 60, f"{self.place.name}: its kernel does not come up (see {self.place.folder}/console.log)", 0.1)
        self.set_clock()
        fence = shlex.quote(str(self.place.lab.program("fence_lab")))
        self.place.shell(f"""set -e
mount -o noatime,noinit_itable /dev/ubda {disk_at}
rm -rf {disk_at}/lost+found {fence}
printf %s {shlex.quote(FENCE_INSIDE)} >{fence}
chmod 755 {fence}
""")
        if str(view) not in views_below(view):
            self.place.lab.switch.start("views.log", PYTHON, "-B", str(SOURCE / "labview.py"), str(self.place.folder), disk_at, str(view))
            wait_for(lambda: os.path.ismount(view), 20, f"{view} is not mounted (see {self.place.lab.switch.folder}/views.log)", 0.05)
