# SPDX-License-Identifier: Apache-2.0
"""The site of hostkit.py with user-mode Linux as each computer's kernel.

Its hosts have no KVM. But only their guests are emulated, so a whole system boots there much sooner than nested.
"""

from __future__ import annotations

import socket
import subprocess
from pathlib import Path

import labuml
from hostkit import Host, Site
from hostswitch import mac
from vmlab import Port

KERNEL = "forky"
# The kernel's modules, a terminal for qemu-ga, and what the guard needs: a board with a watchdog, and lab_diag.c.
# The watchdog is softdog, which this kernel's sysfs does not describe.
BOARD = """
line='--method isa-serial --path /dev/tty1'
mount -t hostfs -o ro,{modules} modules /lib/modules
ip link set vec0 name eth0
mount -t sysfs sys /sys; mount -t tmpfs -o mode=755 run /run
sed 's/ hypervisor\\b//' /proc/cpuinfo >/run/cpuinfo; mount --bind /run/cpuinfo /proc/cpuinfo
modprobe softdog nowayout=1; mv -n /dev/watchdog1 /dev/watchdog0
mount -t tmpfs board /sys/class/watchdog; mkdir /sys/class/watchdog/watchdog0
echo 'Lab board' >/sys/class/watchdog/watchdog0/identity; echo 1 >/sys/class/watchdog/watchdog0/nowayout
printf '[Service]\\nExecStart=qemu-ga %s\\nLogLevelMax=notice\\nRestart=always\\n' "$line" >/etc/systemd/system/line.service
ln -sf ../line.service /etc/systemd/system/multi-user.target.wants/
mount -t hostfs -o ro,{programs} programs /mnt; cp /mnt/lab_diag.so /usr/lib; umount /mnt
mkdir -p /etc/systemd/system/domus-guardd.service.d
printf '[Service]\\nEnvironment=LD_PRELOAD=lab_diag.so\\n' >/etc/systemd/system/domus-guardd.service.d/lab.conf
"""


class Line(Port):
    """A terminal of the kernel, which stays connected for as long as that runs."""

    def __init__(self, path: Path) -> None:
        super().__init__(path)
        self.near, self.far = socket.socketpair()

    def connect(self) -> socket.socket:
        return self.near.dup()


class UmlHost(Host):
    poll_s, poll_max_s = 0.05, 1

    def command_line(self) -> list[str]:
        lab, line = self.lab, self.port.far.fileno()
        # The shell is the first process of the namespace, whose end takes the kernel's helpers along.
        return [*lab.switch.enter(), "setpriv", "--pdeathsig", "KILL", "unshare", "--pid", "--kill-child", "sh", "-c", '"$@"; exit', "sh",
                *labuml.on_one_cpu(self.number), *lab.uml.command, f"mem={lab.memory_mib}M", f"ubd0=root.cow,{lab.image}/root.ext4",
                f"ubd1r={lab.programs}", "root=/dev/ubda", "rw", "uml_dir=.", "umid=kernel", "con=null", "ssl=null", "con0=null,fd:1",
                f"con1=fd:{line},fd:{line}", f"vec0:transport=tap,ifname=tap{self.number},gro=1,mac={mac(self.number)}", "quiet",
                "net.ifnames=0", "lsm=apparmor", "apparmor=1", "init=/sbin/vmlab-init", "files=/dev/ubdb", f"vmlab={self.name}"]

    def power_on(self) -> None:
        self.port = Line(self.port.path)
        with open(self.folder / "console.log", "wb") as console, open(self.folder / "qemu.log", "ab") as log, self.port.far as far:
            self.process = subprocess.Popen(self.command_line(), cwd=self.folder, stdin=subprocess.DEVNULL, stdout=console, stderr=log,
                                            pass_fds=[far.fileno()], start_new_session=True)


class UmlSite(Site):
    machine = UmlHost

    def __init__(self, build: Path, suite: str, repositories: dict[str, Path], memory_mib: int) -> None:
        labuml.install()
        self.uml = labuml.get(build, KERNEL)
        super().__init__(build, suite, repositories, memory_mib=memory_mib, board=BOARD.format(modules=self.uml.modules, programs=build / "bin"))
