# SPDX-License-Identifier: Apache-2.0
"""Three Debian hosts with systemd, from the packages over an update to their purge (make check-install K=debian12).

The tests of one release are one story on the same hosts, in the order of this file.
"""

from __future__ import annotations

import itertools
import re
import signal
import time
from typing import Iterator

import pytest

import debroot
import figures
from datakit import bare_guest
from hostkit import NAS, PATIENCE_S, Host, Site, side_by_side
from hostswitch import BEACON_PERIOD_S
from labproc import wait_for
from storykit import Told, chapter, tell  # noqa: F401

EARLIER = "HEAD~1"      # the update begins with the packages of this commit; they have to know the present ledger level
# What the test adds to the commands of docs/install.md. Emulated hosts that share two processors need the longest timeout.
ADDITIONS = {"apt-get": "-y", "domus setup": "--yes", "--name": "--ring-timeout 4000",
             "guest install": "--os generic --memory 32M --disk-size 16M nic.model=rtl8139 guest_agent=off"}
# What setup may leave to a person at this site.
EXPECTED = "is leased|one link only|clock is not synchronised|the token's time is|the wait for an expiry|test the watchdog"
GUEST_PID = "pgrep -f '^[^ ]*qemu-system-x86_64 -name guest=web1@'"       # an agent that starts runs a QEMU of its own
NETWORK = "ip -4 -o address | cut -d ' ' -f 2-7; ip route; cat /etc/network/interfaces; ls /etc/systemd/network /sys/class/net"


class Story(Told):
    """A site, and what a person has typed there."""

    def __init__(self, build, release: str, vlan: bool = False) -> None:
        self.build, self.release, self.suite = build, release, debroot.SUITES[release]
        self.packages = {"present": debroot.repository(build, self.suite), "earlier": debroot.repository(build, self.suite, EARLIER)}
        self.site = Site(build, self.suite, self.packages, vlan)
        self.typed: list[str] = []
        self.seconds = 0.0
        self.token = ""

    def type(self, name: str, command: str) -> str:
        command = re.sub(r"--image \S+", "--image beacon.raw", command.replace("TOKEN", self.token))
        command = " ".join([command, *(more for words, more in ADDITIONS.items() if words in command)])
        self.typed.append(command)
        said = self.host(name).sh(f"{command} 2>&1")
        print(f"{name}# {command}\n{said}")
        self.token = "".join(re.findall(r"^domus setup --join (\S+)$", said, re.M)) or self.token
        return said

    def install(self) -> None:
        """The manual's commands for apt, on all hosts at once."""
        side_by_side(lambda host: host.sh("apt-get update"), self.site.hosts)
        began = time.monotonic()
        side_by_side(lambda line: self.type(*line), [line for line in manual() if line[1].startswith("apt-get")])
        self.seconds += time.monotonic() - began

    def set_up(self) -> list[str]:
        """The manual's other commands, until the guest is heard and guarded. Returns what they have printed."""
        began = time.monotonic()
        said = [self.type(*line) for line in manual() if not line[1].startswith("apt-get")]
        self.hear()
        self.site.await_guard()
        self.seconds += time.monotonic() - began
        return said

    def host(self, name: str) -> Host:
        return next(host for host in self.site.hosts if host.name == name)

    def owner_and_others(self) -> list[Host]:
        """The hosts that are on. The guest's host comes first."""
        hosts = [host for host in self.site.hosts if host.is_on()]
        owner = hosts[0].domus("guest show web1")["node"]
        return sorted(hosts, key=lambda host: host.name != owner)

    def hear(self) -> float:
        """Waits for the guest's next frame, and returns its time."""
        now = time.time()
        return wait_for(lambda: self.site.switch.frames(now), PATIENCE_S, "the guest is not heard", 0.2)[0].time

    def has_run_since(self, since: float) -> bool:
        """Whether the guest runs, and has not booted since then."""
        self.hear()
        return all(one.count < other.count for one, other in itertools.pairwise(self.site.switch.frames(since)))

    def gap_ms(self, since: float) -> float:
        """How much later than its period the guest's latest frame came."""
        self.hear()
        return 1000 * (max(other.time - one.time for one, other in itertools.pairwise(self.site.switch.frames(since))) - BEACON_PERIOD_S)

    def figure(self, name: str, value: float, unit: str) -> None:
        """The plain name holds the figure of the release that ran last."""
        figures.write(self.build, "install", {key: {"value": round(value, 1), "unit": unit, "runs": 1} for key in (name, f"{name}.{self.release}")})


def manual() -> list[tuple[str, str]]:
    """Hosts and commands."""
    return re.findall(r"^(n\d)# (.*?) *(?:#.*)?$", (debroot.TOP / "docs/install.md").read_text(), re.M)


@pytest.fixture(name="told", scope="module", params=debroot.SUITES)
def _told(request, build) -> Iterator[Story]:
    yield from tell(Story(build, request.param))


def migrate_after_boot(host: Host, target: Host) -> None:
    """An agent starts before its shares are mounted. Until it sees the pool, the migration is refused; it never fails."""
    def migrated() -> bool:
        result = host.run(f"domus guest migrate web1 {target.name}", PATIENCE_S)
        assert result.status == 0 or re.search("refused: .* pool default", result.err), result.err
        return result.status == 0
    wait_for(migrated, PATIENCE_S, f"{target.name} does not see the pool", 5)


def test_the_manual_on_a_vlan(build):
    """One VLAN is on a bond. The bridges have to come back after a reboot.

    It stands before the stories, whose last site stays up until the end of this file and would starve this one.
    """
    story = Story(build, "debian12", vlan=True)
    try:
        story.site.up(NAS)
        story.install()
        story.set_up()
        story.host("n1").sh("domus guest stop web1 --now")
        side_by_side(Host.reboot, story.site.hosts)
        story.site.await_guard()
        assert [host.sh("ls /sys/class/net/br0/brif").strip() for host in story.site.hosts] == ["eth0.7", "lan", "bond0.7"]
        story.host("n1").sh("domus guest start web1")
        story.hear()
    finally:
        story.site.down()


@pytest.mark.parametrize("suite", debroot.SUITES.values(), ids=debroot.SUITES)
def test_lintian_of_that_release_has_no_error_and_no_warning(build, suite):
    debroot.inside(debroot.builder(build, suite), f"{debroot.LINTIAN} *.changes", debroot.repository(build, suite))


def test_installing_starts_nothing(story):
    story.install()
    for host in story.site.hosts:
        assert host.run("systemctl is-active domus-agentd domus-guardd domus-node-shutdown").out.split() == ["inactive"] * 3


def test_a_bridge_without_a_yes_is_taken_back(story):
    def try_it(host: Host) -> None:
        before = host.sh(NETWORK)
        said = host.run("mkfifo keys; exec 3<>keys; echo yes >&3; script -qec 'domus setup' /dev/null <&3", PATIENCE_S).out
        assert "still work?" in said and "was not confirmed" in said, said
        wait_for(lambda: host.sh(NETWORK) == before, 120, f"{host.name}'s network is not as it was:\n{before}\n{said}", 2)
    side_by_side(try_it, story.site.hosts)


def test_the_manual_leads_to_a_protected_guest(story):
    said = story.set_up()
    assert [line for line in re.findall(r"^- .*", said[2], re.M) if not re.search(EXPECTED, line)] == []
    assert len(story.typed) <= 7
    story.figure("install.commands", len(story.typed), "commands")
    story.figure("install.minutes", story.seconds / 60, "min")
    for host in story.site.hosts:
        assert " dev br0" in host.sh("ip route show default")
        assert host.sh("cd /sys/class/watchdog/watchdog0; cat identity state") == "i6300ESB timer\nactive\n"
        assert "[info]" not in host.sh("journalctl -u domus-agentd")        # each line names its level itself
    qemu = story.owner_and_others()[0].sh("ps -ww -o label,args -C qemu-system-x86_64")
    assert "domus-launch//qemu (enforce)" in qemu and "-accel kvm" in qemu


def test_an_update_from_earlier_packages_touches_no_guest(story):
    """The guest's host goes back to those packages first, since the manual's commands had to be this tree's."""
    since, (owner, other, _) = story.hear(), story.owner_and_others()
    guest = owner.sh(GUEST_PID)
    owner.sh("dpkg -i /opt/earlier/domus_*.deb /opt/earlier/domus-agent_*.deb")
    story.site.await_guard()
    began = story.hear()
    other.sh("domus cluster update --dry-run")
    story.figure("update.control_gap_ms", story.gap_ms(began), "ms")
    began = story.hear()
    print(other.sh("domus cluster update"))
    story.figure("update.guest_gap_ms", story.gap_ms(began), "ms")
    counts = [frame.count for frame in story.site.switch.frames(since)]
    assert counts == list(range(counts[0], counts[-1] + 1)) and owner.sh(GUEST_PID) == guest
    assert owner.sh("domus-agentd --version").split()[1] == debroot.version(story.packages["present"])
    running = owner.sh("for unit in agentd guardd; do readlink /proc/$(systemctl show -P MainPID domus-$unit)/exe; done")
    assert running == "/usr/sbin/domus-agentd\n/usr/sbin/domus-guardd\n"       # no file that was "(deleted)"
    story.site.await_guard()


def test_a_host_sends_its_guest_away_before_it_reboots(story):
    since, (owner, other, _) = story.hear(), story.owner_and_others()
    owner.reboot()
    story.site.await_guard()
    assert other.domus("guest show web1")["node"] != owner.name and story.has_run_since(since)
    assert "Failed unmounting" not in owner.console()
    migrate_after_boot(other, owner)
    assert story.has_run_since(since)


def test_a_host_boots_before_its_nas(story):
    """The bare mount point takes no file, and the share is mounted when the server answers."""
    since, (_, late, other) = story.hear(), story.owner_and_others()
    nas, boot = story.site.nas.process, late.boot_id()
    late.sh("umount -l /srv/domus")
    nas.send_signal(signal.SIGSTOP)
    try:
        late.start("systemctl reboot")
        wait_for(lambda: late.boot_id() not in (None, boot), PATIENCE_S, f"{late.name} starts", 1)
        wait_for(lambda: late.run("domus status").status in (0, 1), PATIENCE_S, f"{late.name} waits for the NAS", 2)
        wait_for(lambda: late.run("systemctl is-active domus-node-shutdown").status == 0, PATIENCE_S, "a shutdown would not move guests", 2)
        assert "not permitted" in late.run("touch /srv/domus/stray").err
    finally:
        nas.send_signal(signal.SIGCONT)
    late.up(boot)
    story.site.await_guard()
    migrate_after_boot(other, late)
    assert story.has_run_since(since)


def test_an_update_empties_reboots_and_fills_a_host(story):
    host, other = story.host("n3"), story.host("n1")
    if story.owner_and_others()[0] is not host:
        other.sh("domus guest migrate web1 n3")
    since, boot = story.hear(), host.boot_id()
    host.sh("touch /run/reboot-required")
    other.sh("domus cluster update n3")
    host.up(boot)
    assert story.owner_and_others()[0] is host and story.has_run_since(since)
    story.site.await_guard()


def test_a_disk_migrates_and_is_backed_up_to_the_nas(story):
    """The relays and the backup's writer meet AppArmor, systemd and NFS only here."""
    _, source, target = story.owner_and_others()
    side_by_side(lambda host: host.sh("mkdir -p /var/own /srv/domus/backups"), story.site.hosts)
    source.sh("domus pool create own /var/own && domus repository create nas /srv/domus/backups")
    wait_for(lambda: source.sh("domus events").count("has its own") == 2, PATIENCE_S, "the hosts do not find their directories", 2)
    source.sh("domus volume create own/db1 8M --format raw")
    [source] = [host for host in story.site.hosts if host.run("test -e /var/own/db1.raw").status == 0]
    target = next(host for host in (target, *story.site.hosts) if host is not source)
    data = source.sh("dd if=/dev/urandom of=/var/own/db1.raw bs=1M seek=1 count=7 conv=notrunc status=none && md5sum </var/own/db1.raw")
    source.sh(f"echo '{bare_guest('db1', 'own/db1')}' | domus guest define - && domus guest start db1 && domus backup create db1 --compress")
    target.sh(f"domus guest migrate db1 {target.name} --with-disks && domus backup create db1")
    target.sh("domus guest stop db1 --now && domus backup create db1 && domus guest delete db1 --disks --yes")
    assert [backup["disks"][0]["changes"] for backup in target.domus("backup list db1")].count(True) == 2
    target.sh("domus backup restore db1 --pool default --yes")
    assert target.sh("md5sum <$(find /srv/domus -name db1.raw)") == data
    target.sh("domus guest delete db1 --disks --yes && domus repository delete nas && domus pool delete own")


def test_the_guest_survives_a_host_that_hangs(story):
    since, (owner, other, _) = story.hear(), story.owner_and_others()
    owner.expect_no_complaint()
    owner.start("sleep 2; echo c >/proc/sysrq-trigger")      # its answer has to get out first
    owner.wait_off(60)
    assert not story.has_run_since(since)
    other.sh(f"domus setup --forget {owner.name} --yes")


def test_hosts_leave_and_are_purged(story):
    def purge(host: Host) -> None:
        host.sh("dpkg --remove domus-agent && test -e /var/lib/domus/left-*/ledger.db")
        host.sh("echo 'domus-agent domus-agent/purge-state boolean true' | debconf-set-selections; apt-get purge -y domus-agent domus")
        left = "find /etc /usr/bin /usr/sbin /lib/systemd /var/lib -path '*domus*' ! -name '0-domus-*' ! -name domus.list; grep domus /etc/fstab || :"
        assert host.sh(left) == ""
        host.expect_no_complaint()

    since, (owner, other) = story.hear(), story.owner_and_others()
    assert "guests run on this host: web1" in owner.run("apt-get remove -y domus-agent 2>&1", PATIENCE_S).out
    assert "is a member of a cluster" in other.run("dpkg --remove domus-agent", PATIENCE_S).err
    owner.sh("domus setup --leave --yes")
    assert story.has_run_since(since)
    other.sh("domus guest stop web1 --now && domus setup --leave --yes")
    side_by_side(purge, (owner, other))
