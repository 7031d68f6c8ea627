# SPDX-License-Identifier: Apache-2.0
"""The README's commands, word for word, on three Debian hosts with an NFS server (make check-install K=real_readme).

The tests are one story on the same hosts, in the order of this file.
"""

from __future__ import annotations

import re
import shutil
import subprocess
import time
from pathlib import Path
from typing import Iterator

import pytest

import debroot
import figures
from hostkit import LONG_S, PATIENCE_S, Host, side_by_side
from hostswitch import WEB_URL
from hostuml import UmlSite
from installkit import cloud_image
from labproc import wait_for
from storykit import Told, chapter, tell  # noqa: F401

SUITE = "bookworm"
HOST_MIB = 2048         # room for a guest of the default size
DATA_MIB = 32
OLD_GUEST = 'type = "hvm"\nname = "old"\nmemory = 32\ndisk = [ "/root/beacon.raw,raw,hda,rw" ]\n'
# The option of docs/install.md. An idle corosync takes a quarter of such a host's CPU.
RESTING_TOKEN = "sed -i '/^totem {/a seqno_unchanged_const: 3' /etc/corosync/corosync.conf"
DISK = "/export/domus/web1.qcow2"


def readme() -> list[str]:
    """The commands under "Install it". One that a comment names after "then:" follows that of its line."""
    block = re.search(r"^## Install it\n.*?^```\n(.*?)^```", (debroot.TOP / "README.md").read_text(), re.M | re.S)[1]
    return [command for pair in re.findall(r"^(.+?) *(?:# then: (.*)|#.*)?$", block, re.M) for command in pair if command]


class Story(Told):
    """A site, and the README's commands that nobody has typed there yet."""

    def __init__(self, build: Path) -> None:
        self.build, self.image = build, cloud_image.get(build, WEB_URL)
        self.site = UmlSite(build, SUITE, {"present": debroot.repository(build, SUITE)}, memory_mib=HOST_MIB)
        self.untyped = readme()
        self.address = ""
        self.checksum = ""

    def take(self, beginning: str) -> str:
        """The README's next command, which has to begin so."""
        command = self.untyped.pop(0)
        assert command.startswith(beginning), "the README has changed; let this story follow it"
        return command

    def type(self, command: str, host: Host | None = None) -> str:
        host, began = host or self.site.hosts[0], time.monotonic()
        shown = host.type(command)
        print(f"{host.name}# {command}\n{shown}({time.monotonic() - began:.0f} s)")
        return shown

    def follow(self, beginning: str) -> str:
        """Types the README's next command on the first host."""
        return self.type(self.take(beginning))

    def guest(self) -> dict:
        return next(host for host in self.site.hosts if host.is_on()).domus("guest show web1")

    def owner_and_others(self) -> list[Host]:
        owner = self.guest()["node"]
        return sorted(self.site.hosts, key=lambda host: host.name != owner)

    def await_guest(self) -> None:
        """Until its agent answers, and its ssh server."""
        wait_for(lambda: self.guest()["ready"], LONG_S, "web1 has no guest agent", 10)
        self.address = wait_for(lambda: re.search(r"\b10\.\d+\.\d+\.\d+", self.site.hosts[0].sh("domus guest show web1")), PATIENCE_S, "no address", 5)[0]
        wait_for(lambda: self.ssh("true").returncode == 0, PATIENCE_S, "no login to web1", 5)

    def ssh(self, script: str) -> subprocess.CompletedProcess:
        return subprocess.run([*self.site.switch.enter(), "ssh", "-F", "/dev/null", "-i", self.site.folder / "key", "-oBatchMode=yes",
                               "-oIdentitiesOnly=yes", "-oIdentityAgent=none", "-oStrictHostKeyChecking=no", "-oUserKnownHostsFile=/dev/null",
                               f"domus@{self.address}", script], stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=PATIENCE_S)

    def inside(self, script: str) -> str:
        """Runs a script in the guest. It has to succeed."""
        done = self.ssh(script)
        assert done.returncode == 0, done.stderr
        return done.stdout

    def taken_mib(self) -> float:
        """What the guest's disk takes in the NAS's own file system."""
        return int(self.site.nas.sh(f"stat -c %b {DISK}")) / 2048

    def figure(self, name: str, seconds: float) -> None:
        figures.write(self.build, "install", {f"readme.{name}": {"value": round(seconds, 1), "unit": "s", "runs": 1}})


@pytest.fixture(name="told", scope="module")
def _told(build) -> Iterator[Story]:
    yield from tell(Story(build))


def test_three_hosts_become_a_cluster(story):
    install = story.take("apt-get install")
    side_by_side(lambda host: host.sh("apt-get update") and story.type(install, host), story.site.hosts)
    shown, join = story.follow("domus setup --pool"), story.take("domus setup --join TOKEN")
    for host in story.site.hosts[1:]:
        shown = story.type(join.replace("TOKEN", re.search(r"^domus setup --join (\S+)$", shown, re.M)[1]), host)
    side_by_side(lambda host: host.sh(RESTING_TOKEN), story.site.hosts)
    story.site.hosts[0].sh("corosync-cfgtool -R")
    story.site.await_guard()
    assert [host.sh("findmnt -no SOURCE,FSTYPE /srv/domus").split() for host in story.site.hosts] == [["nas:/export/domus", "nfs4"]] * 3


def test_the_selftest_passes(story):
    """The last host has only just joined."""
    began = time.monotonic()
    shown = story.follow("domus selftest")
    story.figure("selftest_s", time.monotonic() - began)
    assert set(re.findall(r"start \(tcg\) +(n\d) +passed", shown)) == {"n1", "n2", "n3"}
    assert set(re.findall(r"migrate to (n\d) +n\d +passed", shown)) == {"n1", "n2", "n3"}


def test_a_cloud_image_boots_and_fetches_its_agent(story):
    web = story.site.switch.web
    shutil.copytree(story.image.with_name("mirror"), web, dirs_exist_ok=True)
    (web / "debian.qcow2").symlink_to(story.image)
    story.site.hosts[0].sh(f"curl -fsSO {WEB_URL}debian.qcow2 && cp .ssh/id_ed25519.pub key.pub")
    story.follow("domus guest install web1")
    story.await_guest()
    assert re.search(rf'^{story.address} .*"GET /{cloud_image.AGENT}.deb \S+ 200', story.site.switch.web_log.read_text(), re.M)
    assert story.inside("hostname") == "web1\n"
    qemu = story.owner_and_others()[0].sh("ps -ww -o label,args -C qemu-system-x86_64")
    assert "domus-launch//qemu (enforce)" in qemu


def test_the_guest_writes_and_trims(story):
    """The first trim frees what the boot has deleted, so that this cannot stand in for the data."""
    story.inside("sync && sudo fstrim /")
    before = story.taken_mib()
    story.inside(f"dd if=/dev/urandom of=scratch bs=1M count={DATA_MIB} conv=fsync")
    written = story.taken_mib()
    story.inside("rm scratch && sync && sudo fstrim /")
    trimmed = story.taken_mib()
    print(f"the disk takes {before}, {written} and {trimmed} MiB")
    assert written - before > 0.9 * DATA_MIB and written - trimmed > 0.9 * DATA_MIB


def test_an_import_and_a_network(story):
    first = story.site.hosts[0]
    first.sh(f"echo '{OLD_GUEST}' >old.cfg")
    story.follow("domus guest define old.cfg")
    story.site.nas.sh("ls /export/domus/old*")
    story.follow("domus network create dmz")
    story.follow("domus guest nic add web1 dmz")
    added = story.guest()["spec"]["nics"][1]["mac"]
    wait_for(lambda: added in story.inside("cat /sys/class/net/*/address"), PATIENCE_S, "web1 does not see its new NIC", 5)


def test_the_backup_job_covers_the_guest(story):
    """The guest writes nothing back by itself from here on. Under emulation such a write can wait so long that it ends a backup."""
    def ended() -> dict | None:
        backups = story.guest()["backups"]
        return backups if backups["last"] or backups["failed"] else None

    story.inside("sudo sysctl -q vm.dirty_writeback_centisecs=0 && sync")
    side_by_side(lambda host: host.sh("mkdir /mnt/backup && echo 'nas:/export/backup /mnt/backup nfs hard,_netdev 0 0' >>/etc/fstab && "
                                      "mount /mnt/backup"), story.site.hosts)
    story.follow("domus repository create nas")
    story.follow("domus backup job set nightly")
    assert not wait_for(ended, LONG_S, "the new job makes no backup", 10)["failed"]
    assert story.site.hosts[0].domus("backup show web1")["frozen"]


def test_the_job_patches_the_guest(story):
    shutil.copy(debroot.TOP / "docs/examples/jobs/patch", story.site.switch.web)
    story.site.hosts[0].sh(f"curl -fsSO {WEB_URL}patch")
    story.follow("domus job create patch")
    story.type("domus job run patch")
    assert story.inside(f"dpkg-query -W {cloud_image.UPDATED}").endswith(f"{cloud_image.UPDATE}\n")
    assert "patch-" in story.type("domus snapshot list web1")


def test_the_other_commands(story):
    first = story.site.hosts[0]
    first.sh("mkdir site && echo 'fact web1 tier=web' >site/site && useradd anna")
    story.follow("domus apply site/")
    assert story.guest()["facts"]["tier"] == "web"
    story.follow("domus user create anna")
    assert "anna" in first.sh("runuser -u anna domus user whoami")
    side_by_side(lambda host: story.type("apt-get install domus-web", host), story.site.hosts)
    story.follow("domus web on")
    first.sh("domus web authority >authority.pem")
    wait_for(lambda: first.run("curl -fsS --cacert authority.pem --resolve n1:8443:127.0.0.1 https://n1:8443/").status == 0, PATIENCE_S, "no console", 2)
    story.follow("domus cluster update")
    assert story.untyped == []


def test_a_ruined_guest_is_restored_on_another_host(story):
    """Nothing syncs the data, so only the freeze gets them into the backup. The host that starts it has seen the disk that is replaced."""
    owner, restorer, target = story.owner_and_others()
    story.checksum = story.inside("head -c 8M /dev/urandom >data && md5sum data")
    story.type("domus backup job run nightly")
    story.inside("echo ruined >data && sync && sudo dd if=/dev/zero of=/dev/vda bs=1M count=2 conv=fsync")
    story.type("domus guest stop web1 --now", owner)
    target.sh("head -c 1M /srv/domus/web1.qcow2 >/dev/null")
    story.type("domus backup restore web1", restorer)
    story.type(f"domus guest start web1 --on {target.name}", restorer)
    story.await_guest()
    assert (story.guest()["node"], story.inside("md5sum data")) == (target.name, story.checksum)


def test_the_guest_survives_that_hosts_crash(story):
    def runs_elsewhere() -> bool:
        guest = other.domus("guest show web1")
        return guest["state"] == "running" and guest["node"] != owner.name

    owner, other, third = story.owner_and_others()
    checksums = story.checksum + story.inside("dd if=/dev/urandom of=later bs=1M count=1 conv=fsync && sync && md5sum later")
    owner.expect_no_complaint()
    story.site.await_guard()
    owner.power_off()
    began = time.monotonic()
    wait_for(runs_elsewhere, PATIENCE_S, "web1 does not start elsewhere", 1)
    story.figure("failover_s", time.monotonic() - began)
    story.await_guest()
    assert story.inside("md5sum data later") == checksums
    side_by_side(Host.expect_no_complaint, (other, third))
