# SPDX-License-Identifier: Apache-2.0
"""A site of emulated computers: three empty Debian hosts with systemd and a watchdog, an NFS server, and two repositories of Domus's packages."""

from __future__ import annotations

import json
import shlex
import shutil
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Callable, Iterable

import hostimage
from debroot import run
from hostswitch import Switch
from installkit import make_key
from labproc import LabError, wait_for
from labtext import NETWORK, SWITCH_ADDRESS, address
from vmlab import HARDWARE_CPU, KERNEL_ARGUMENTS, Machine, VmLab

PATIENCE_S = 900        # a deadline for emulated processors of a busy host, not a measure
LONG_S = 3600           # likewise, for a whole system that runs nested, or a copy of its disk
NAS = 4
HOST_ARGUMENTS = f"{KERNEL_ARGUMENTS} no_timer_check net.ifnames=0 cryptomgr.notests"
INTERFACES = "etc/network/interfaces"
LOOPBACK = "source /etc/network/interfaces.d/*\n\nauto lo\niface lo inet loopback\n\n"
NETWORKD = "etc/systemd/network"
IFUPDOWN_DHCP = {INTERFACES: f"{LOOPBACK}allow-hotplug eth0\niface eth0 inet dhcp\n"}      # as Debian's installer writes it
NETWORKD_DHCP = {f"{NETWORKD}/wired.network": "[Match]\nName=eth*\n\n[Network]\nDHCP=ipv4\n"}
IFUPDOWN_BOND = {INTERFACES: f"{LOOPBACK}auto bond0\niface bond0 inet static\n\taddress {address(3)}/24\n\tgateway {SWITCH_ADDRESS}\n"
                             "\tbond-slaves eth0\n\tbond-mode active-backup\n"}
NETWORKD_BOND = {f"{NETWORKD}/bond0.netdev": "[NetDev]\nName=bond0\nKind=bond\n\n[Bond]\nMode=active-backup\n",
                 f"{NETWORKD}/eth0.network": "[Match]\nName=eth0\n\n[Network]\nBond=bond0\n",
                 f"{NETWORKD}/bond0.network": f"[Match]\nName=bond0\n\n[Network]\nAddress={address(3)}/24\nGateway={SWITCH_ADDRESS}\n"}
NETWORKS = {"bookworm": (IFUPDOWN_DHCP, NETWORKD_DHCP, IFUPDOWN_BOND), "trixie": (IFUPDOWN_DHCP, NETWORKD_DHCP, NETWORKD_BOND)}
# The switch does not speak on this VLAN, so the NFS server is named as the gateway.
VLAN = 7
ON_VLAN = ({INTERFACES: f"{LOOPBACK}auto eth0.{VLAN}\niface eth0.{VLAN} inet static\n\taddress {address(1)}/24\n\tgateway {address(NAS)}\n"},
           {f"{NETWORKD}/lan.netdev": f"[NetDev]\nName=lan\nKind=vlan\n\n[VLAN]\nId={VLAN}\n",
            f"{NETWORKD}/eth0.network": "[Match]\nName=eth0\n\n[Network]\nVLAN=lan\nLinkLocalAddressing=no\n",
            f"{NETWORKD}/lan.network": f"[Match]\nName=lan\n\n[Network]\nAddress={address(2)}/24\nGateway={address(NAS)}\n"},
           {INTERFACES: f"{LOOPBACK}auto bond0\niface bond0 inet manual\n\tbond-slaves eth0\n\tbond-mode active-backup\n\n"
                        f"auto bond0.{VLAN}\niface bond0.{VLAN} inet static\n\taddress {address(3)}/24\n\tgateway {address(NAS)}\n"})
# These need drivers that the image lacks, or only cost an emulated processor time. So do the generators of units, at each daemon-reload.
MASKED = ("systemd-binfmt.service proc-sys-fs-binfmt_misc.automount modprobe@.service dev-hugepages.mount dev-mqueue.mount "
          "sys-kernel-debug.mount sys-kernel-tracing.mount")
# The image's init runs this. The NFS server needs no systemd, and is up sooner without.
BOOT = f"""
if [ "$vmlab" = n{NAS} ]; then
	mountpoint -q /sys || {{ mount -t sysfs sys /sys; mount -t tmpfs run /run; }}
	modprobe -a virtio_net virtio_console nfsd 8021q; mount -t nfsd nfsd /proc/fs/nfsd
	ip link set lo up; ip link set eth0 up; ip link add link eth0 name tagged up type vlan id {VLAN}
	ip address add {address(NAS)}/24 dev $wire
	for share in /export/domus /export/backup; do
		mkdir -p $share; echo "$share {NETWORK}.0/24(rw,no_root_squash,no_subtree_check)"
	done >/etc/exports
	exportfs -r; rpc.mountd -N 3; nfsdcld; rpc.nfsd -N 3 -G 10 && echo "VMLAB-UP $vmlab"
	exec qemu-ga ${{line:---path /dev/vport*}} --statedir /run --retry-path
fi
if [ ! -e /root/beacon.raw ]; then
	cp -r /opt/$vmlab/. /
	tr -d - </proc/sys/kernel/random/uuid >/etc/machine-id
	for unit in {MASKED}; do ln -s /dev/null /etc/systemd/system/$unit; done
	find /lib/systemd/system-generators -type f ! -name '*fstab*' -delete
	[ -z "$(ls /{NETWORKD})" ] || systemctl -q enable systemd-networkd
fi
"""
# When a bridge gains its first guest or loses its last, Debian 12's kernel rewrites the NIC's address filter once for each
# VLAN and waits each time. On one emulated CPU that can outlast the ring's timeout, so its NICs have no filter.
NIC_OPTIONS = {"bookworm": ",ctrl_rx=off,ctrl_rx_extra=off", "trixie": ""}
ENVIRONMENT = "export HOME=/root LC_ALL=C.UTF-8 DEBIAN_FRONTEND=noninteractive PATH=/usr/sbin:/usr/bin:/sbin:/bin; cd; "
# A question ends without a newline, so the shell's read cannot wait for it. Perl is in every Debian.
TYPIST = r"""open KEYS, "+<", "/run/keys";
while (sysread STDIN, $more, 4096) {
    print $more; $shown .= $more;
    syswrite KEYS, "yes\n" if $shown =~ m,(Type yes.*:|\[y/n\]) \z,i;
    syswrite KEYS, "a passphrase for tests\n" if $shown =~ /(New passphrase.*|Repeat it): \z/;
}"""


class Host(Machine):
    """It reboots as a real one does. Its watchdog switches it off, so that a bite cannot be overlooked."""

    poll_s, poll_max_s = 0.3, 2     # each question costs the host a line for its journal

    def command_line(self) -> list[str]:
        line = [word.replace("watchdog=reset", "watchdog=poweroff") for word in super().command_line() if word != "-no-reboot"]
        line[line.index("-append") + 1] = f"{HOST_ARGUMENTS} vmlab={self.name}"
        line = [word + self.lab.nic_options if word.startswith("virtio-net-pci,") else word for word in line]
        return [*self.lab.switch.enter(), *line]

    def start(self, script: str) -> int:
        return super().start(ENVIRONMENT + script)

    def sh(self, script: str, deadline_s: float = PATIENCE_S) -> str:
        return super().sh(script, deadline_s)

    def domus(self, words: str) -> dict | list:
        return json.loads(self.sh(f"domus {words} --json"))["result"]

    def type(self, command: str) -> str:
        """Runs it on a terminal, and answers its questions. It has to succeed. Returns what the terminal has shown, as /run/terminal has it."""
        return self.sh(f"""mkfifo /run/keys; {{ script -qefc {shlex.quote(command)} /run/terminal <>/run/keys; echo $? >/run/status; }} |
                           perl -e {shlex.quote(TYPIST)}; rm /run/keys; exit $(cat /run/status)""", LONG_S).replace("\r\n", "\n")

    def expect_no_complaint(self) -> None:
        """In all boots so far. A lease counts only in this boot, since each shutdown ends it."""
        complaints = self.sh("systemctl --failed --no-legend; journalctl -q -g 'apparmor=\"DENIED|ordering\\scycle' || :; "
                             "journalctl -qb -g 'lease\\shas run out' || :")
        assert not complaints, complaints

    def boot_id(self) -> str | None:
        """None while it cannot be asked."""
        if not self.is_on():
            raise LabError(f"{self.name} is off: {(self.folder / 'qemu.log').read_text()[-500:]}{self.console()[-2000:]}")
        try:
            self.port.close()
            self.port.open(5)
            return self.sh("cat /proc/sys/kernel/random/boot_id", 30)
        except (OSError, LabError):
            return None

    def reboot(self) -> None:
        """Returns when it is up again."""
        boot = self.boot_id()
        self.start("systemctl reboot")
        self.up(boot)

    def up(self, old_boot: str | None = None) -> None:
        """Waits until systemd has started all units without a failure, in another boot than that."""
        if self.number == NAS:
            wait_for(lambda: "VMLAB-UP" in self.console(), PATIENCE_S, "the NFS server starts", 0.5)
            return
        wait_for(lambda: self.boot_id() not in (None, old_boot), PATIENCE_S, f"{self.name} starts", 1)
        self.sh("systemctl is-system-running --wait || { systemctl --failed; exit 1; }")


class Site(VmLab):
    """@repositories: the folders of packages, by the names under which hosts find them in /opt. apt knows "present". @vlan: all is tagged.

    @board: a script that each computer runs first when it boots.
    """

    machine = Host

    def __init__(self, build: Path, suite: str, repositories: dict[str, Path], vlan: bool = False, memory_mib: int = 768, board: str = "") -> None:
        super().__init__(build, suite, lun_mib=(), memory_mib=memory_mib, cpu=HARDWARE_CPU,
                         image=hostimage.get(build, suite, list(repositories.values())))
        self.nic_options = NIC_OPTIONS[suite]
        files, self.programs = self.folder / "files", self.folder / "files.ext4"
        for name, place in repositories.items():
            shutil.copytree(place, files / name)
        common = {"etc/systemd/system/qemu-guest-agent.service.d/quiet.conf": "[Service]\nLogLevelMax=notice\n",
                  "etc/hosts": f"127.0.0.1 localhost\n{address(NAS)} nas\n", INTERFACES: LOOPBACK,
                  "etc/apt/sources.list.d/domus.list": "deb [trusted=yes] file:/opt/present ./\n",
                  "root/.ssh/id_ed25519.pub": make_key(self.folder).with_suffix(".pub").read_text()}
        for number, network in enumerate(ON_VLAN if vlan else NETWORKS[suite], 1):
            for path, text in {**common, "etc/hostname": f"n{number}\n", **network}.items():
                (files / f"n{number}" / path).parent.mkdir(parents=True, exist_ok=True)
                (files / f"n{number}" / path).write_text(text)
            (files / f"n{number}/root/beacon.raw").write_bytes((build / "guest/beacon").read_bytes().ljust(1 << 20, b"\0"))
        (files / "boot").write_text(f"wire={'tagged' if vlan else 'eth0'}{board}{BOOT}")
        run("mke2fs", "-q", "-t", "ext4", "-O", "^has_journal", "-d", files, self.programs, "128M")
        self.switch = Switch(self.folder, NAS)

    @property
    def hosts(self) -> list[Host]:
        return self.machines[:NAS - 1]

    @property
    def nas(self) -> Host:
        return self.machines[NAS - 1]

    def await_guard(self) -> None:
        def armed() -> bool:
            asked = self.hosts[0].run("domus guard status --json", PATIENCE_S)        # fails while that agent starts
            guards = [] if asked.status else [node["guard"] for node in json.loads(asked.out)["result"]["nodes"]]
            return len(guards) == 3 and all(guard["armed"] and guard["settled"] for guard in guards)
        wait_for(armed, PATIENCE_S, "not all hosts are guarded", 2)

    def cable(self, number: int) -> str:
        return f"tap,id=net,ifname=tap{number},script=no,downscript=no"

    def down(self) -> None:
        self.switch.down()
        super().down()


def side_by_side(action: Callable, items: Iterable) -> list:
    with ThreadPoolExecutor() as pool:
        return list(pool.map(action, items))
