# SPDX-License-Identifier: Apache-2.0
"""Files of other programs become guests that boot, their disks become volumes, and a failure leaves nothing."""

from __future__ import annotations

import json
import os
import re
import signal
import subprocess
import tarfile
from pathlib import Path
from typing import Iterator

import pytest

import echoguest
from clusterkit import REFUSED, Cluster
from labkit import wait_for

SAMPLES = Path(__file__).parents[1] / "formats"
OLD = "/srv/domus/old"          # the other program's folder, as the nodes see it


def say(cluster: Cluster, words: str, status: int = 0) -> subprocess.CompletedProcess:
    done = cluster.node("n1").exec("env", "-C", OLD, "domus", *words.split(), check=False)
    assert done.returncode == status, done.stderr
    return done


def belongings(cluster: Cluster) -> tuple:
    files = {name for name in os.listdir(cluster.disk().parent) if not name.startswith(".domus-pool")}
    return cluster.ask("guest", "list"), cluster.ask("volume", "list"), files


def xl_file(old: Path, *disks: str, more: str = "") -> None:
    listed = [f"file:{disk},xvd{letter},w" for disk, letter in zip(disks, "abcd")]
    (old / "a.cfg").write_text(f"name = 'a'\r\nbuilder = 'hvm'\r\nmemory = 32\r\ndisk = {listed}\r\n{more}")


def boots(cluster: Cluster, guest: str) -> None:
    say(cluster, f"guest start {guest} --on n1")
    echoguest.wait_for_echo(cluster.node("n1"), guest)


@pytest.fixture(name="old")
def _old(formed: Cluster) -> Iterator[Path]:
    """That folder, with a disk that boots."""
    folder = formed.lab.folder / OLD[1:]
    folder.mkdir(exist_ok=True)
    (folder / "disk.img").write_bytes(echoguest.disk())
    yield folder
    if formed.ask("guest", "list"):
        say(formed, "guest destroy *")
        say(formed, "guest undefine *")
    for volume in formed.ask("volume", "list"):
        say(formed, f"volume delete {volume['name']}")


def test_a_guest_of_xen_is_adopted(formed: Cluster, old: Path) -> None:
    xl_file(old, f"{OLD}/disk.img", more="nestedhvm = 1\r\nserial = ['pty', 'pty']\r\nvif = ['bridge=xenbr0']")
    before = belongings(formed)
    assert f"line 4: disk {OLD}/disk.img: specify --adopt" in say(formed, "guest define a.cfg", REFUSED).stderr
    assert json.loads(say(formed, "guest define a.cfg --adopt --dry-run").stdout)["disks"][0]["volume"] == "a-disk"
    assert belongings(formed) == before
    assert "line 5: nestedhvm=1 is left out" in say(formed, "guest define a.cfg --adopt").stderr
    assert formed.disk("a-disk").samefile(old / "disk.img")
    assert "second name" in say(formed, "guest define a.cfg --adopt --name b", REFUSED).stderr
    say(formed, "guest create a.cfg --bridge xenbr0=br0 --on n1")
    echoguest.wait_for_echo(formed.node("n1"), "a")
    say(formed, "guest migrate a n2")
    formed.node("n2").agent("restart")
    formed.settle()
    assert formed.node("n2").exec("domus", "guest", "console", "a", "1", stdin="second").stdout == "second"


@pytest.mark.parametrize("form", ["json", "xl", "libvirt", "proxmox", "vmx", "ovf"])
def test_out_and_in_again(formed: Cluster, old: Path, form: str) -> None:
    xl_file(old, "disk.img", more="vif = ['bridge=br0,model=e1000']")
    say(formed, "guest define a.cfg --import")
    mac = formed.guest("a")["spec"]["nics"][0]["mac"]
    exported = say(formed, f"guest export a --format {form}")
    (old / "file").write_text(exported.stdout)
    copies = re.findall(r"domus (image export \S+ (\S+))", exported.stderr)
    for command, file in copies:
        (old / file).unlink(missing_ok=True)
        say(formed, command)
    say(formed, "guest undefine a")
    say(formed, "guest define file" + (" --import" if copies else ""))
    assert formed.guest("a")["spec"]["nics"][0]["mac"] == mac
    boots(formed, "a")


@pytest.mark.skipif(not os.access("/dev/loop-control", os.W_OK), reason="this host lends no loop devices")
def test_a_block_device_is_copied(formed: Cluster, old: Path) -> None:
    device = subprocess.check_output(["losetup", "--find", "--show", old / "disk.img"], text=True).strip()
    try:
        xl_file(old, device)
        assert "only --import" in say(formed, "guest define a.cfg --adopt", REFUSED).stderr
        say(formed, "guest define a.cfg --import")
    finally:
        subprocess.run(["losetup", "--detach", device], check=True)
    boots(formed, "a")


def test_media(formed: Cluster, old: Path) -> None:
    """An ISO is copied; one that is gone leaves its drive empty."""
    subprocess.run("xorriso -as mkisofs -quiet -o tools.iso disk.img".split(), cwd=old, check=True)
    xl_file(old, "disk.img", more="disk += ['tools.iso,,hdc,cdrom', 'gone.iso,,hdd,cdrom']")
    assert "line 5: the drive is empty" in say(formed, "guest define a.cfg --adopt").stderr
    assert [drive.get("volume") for drive in formed.guest("a")["spec"]["cdroms"]] == ["a-tools", None]
    boots(formed, "a")


def test_an_appliance(formed: Cluster, old: Path) -> None:
    subprocess.run("qemu-img convert -f raw -O vmdk -o subformat=streamOptimized disk.img packed".split(), cwd=old, check=True)
    with tarfile.open(old / "router.ova", "w") as archive:
        archive.add(SAMPLES / "router.ovf", "router.ovf")
        archive.add(old / "packed", "router-disk1.vmdk")
    (old / "cut.ova").write_bytes((old / "router.ova").read_bytes()[:20000])
    before = belongings(formed)
    assert "cut off" in say(formed, "guest define cut.ova --import", 1).stderr
    assert belongings(formed) == before
    say(formed, "guest define router.ova --import")
    assert sorted(volume["size"] for volume in formed.ask("volume", "list")) == [1 << 20, 4 << 20]
    boots(formed, "router")


def test_a_flat_disk_of_esxi(formed: Cluster, old: Path) -> None:
    subprocess.run("qemu-img convert -f raw -O vmdk -o subformat=monolithicFlat disk.img e.vmdk".split(), cwd=old, check=True)
    (old / "e.vmx").write_text('memsize = "32"\nide0:0.present = "TRUE"\nide0:0.fileName = "C:\\VMs\\e.vmdk"\n', "utf-16")
    say(formed, "guest define e.vmx --adopt")
    boots(formed, "e")


def test_a_failure_leaves_nothing(formed: Cluster, old: Path) -> None:
    """One disk is adopted, one is linked, one is copied; the fourth is no disk."""
    formed.disk("lying").write_bytes(echoguest.disk())
    subprocess.run("qemu-img convert -f raw -O vdi disk.img good.vdi".split(), cwd=old, check=True)
    (old / "bad.vmdk").write_text("<html>")
    xl_file(old, "/srv/domus/lying.raw", "disk.img", "good.vdi", "bad.vmdk")
    before = belongings(formed)
    assert "web page" in say(formed, "guest define a.cfg --adopt --import", 1).stderr
    assert belongings(formed) == before
    assert (old / "disk.img").read_bytes() == formed.disk("lying").read_bytes() == echoguest.disk()


def test_ctrl_c_leaves_nothing(formed: Cluster, old: Path) -> None:
    """The archive's disk is a hole, and takes many seconds to read."""
    member = tarfile.TarInfo("router-disk1.vmdk")
    member.size = 200 << 30
    with open(old / "large.ova", "wb") as file:
        tarfile.open(fileobj=file, mode="w").add(SAMPLES / "router.ovf", "router.ovf")
        file.write(member.tobuf(tarfile.GNU_FORMAT))
        file.truncate(file.tell() + member.size)
    before, node = belongings(formed), formed.node("n1")
    command = node.command("env", "--default-signal", "domus", "guest", "define", f"{OLD}/large.ova", "--import")
    with subprocess.Popen(command, env=node.environment()) as define:
        try:
            wait_for(lambda: belongings(formed) != before, 10, "the copy does not begin")
        finally:
            define.send_signal(signal.SIGINT)
            (old / "large.ova").unlink()
    assert define.returncode == -signal.SIGINT
    assert belongings(formed) == before
