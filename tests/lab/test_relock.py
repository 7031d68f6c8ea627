# SPDX-License-Identifier: Apache-2.0
"""A guest that is recovered beside its own frozen process, or a dead host's locks, has no image locks, says so, and takes them later."""

from __future__ import annotations

import fcntl
import os
import subprocess
from pathlib import Path

import pytest

from clusterkit import Cluster
from conftest import numbers
from datakit import Images, bare_guest
from guardkit import guarded
from labkit import Lab, wait_for
from shellkit import Shell


@pytest.fixture
def cluster():
    lab = Lab(f"relock-{os.getpid()}-{next(numbers)}")
    try:
        yield guarded(lab, token=1000)
    finally:
        lab.down()


def is_locked(image):
    form = "qcow2" if image.suffix == ".qcow2" else "raw"
    done = subprocess.run(["qemu-io", "-f", form, "-c", "length", image], capture_output=True, text=True, check=False)
    assert done.returncode == 0 or '" lock' in done.stderr, done.stderr
    return done.returncode != 0


def open_files(cluster, guest):
    (pid,) = cluster.node(guest.do("show")["node"]).guests()
    return {Path(os.readlink(fd)).name for fd in Path(f"/proc/{pid}/fd").iterdir()}


def test_a_start_passes_the_locks_of_a_host_that_is_proven_off(make_lab):
    """qemu-io keeps the lock, as an NFS server does for a host that is dead."""
    cluster = Cluster(make_lab(3))
    cluster.form()
    cluster.ask("volume", "create", "web", "1M")
    cluster.ask("guest", "create", "-", "--on", "n1", stdin=bare_guest("web", "web"))
    n1, image = cluster.node("n1"), cluster.disk("web")
    n1.fault("fail")
    n1.crash()
    with subprocess.Popen(["qemu-io", "-f", "raw", image], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as holder:
        holder.stdout.read(len("qemu-io> "))
        n1.fault("none")
        wait_for(lambda: cluster.guest("web").get("image_locks") is False, 60, "the guest does not start without its locks", 0.1)
        cluster.ask("guest", "stop", "web", "--now")
        (cluster.lab.folder / "srv/backup").mkdir()
        cluster.ask("backup", "create", "web", "--to", "/srv/backup")
        cluster.ask("guest", "start", "web")
        cluster.ask("guest", "migrate", "web")
        wait_for(lambda: cluster.guest("web").get("image_locks") is False, 60, "the guest claims locks that it cannot have", 0.1)
    cluster.node(cluster.guest("web")["node"]).agent("restart")     # it tries at once
    wait_for(lambda: "image_locks" not in cluster.guest("web"), 60, "the guest does not take its locks", 0.1)
    assert is_locked(image)


def test_a_start_after_a_persons_word_waits_for_a_lock_that_qemu_does_not_see(make_lab):
    """On a local disk QEMU misses flock's lock, as it misses another host's on some servers of NFS 3."""
    cluster = Cluster(make_lab(3))
    cluster.form()
    cluster.ask("volume", "create", "web", "1M")
    cluster.ask("guest", "create", "-", "--on", "n1", stdin=bare_guest("web", "web"))
    n1, mark = cluster.node("n1"), cluster.mark()
    with cluster.disk("web").open() as holder:
        fcntl.flock(holder, fcntl.LOCK_SH)
        n1.fault("fail")
        n1.crash()
        cluster.wait_node("n1", "lost")
        cluster.ask("node", "confirm-off", "n1", "--yes")
        cluster.wait_event("is locked by another process", mark)
        assert cluster.guest("web")["state"] == "starting" and not cluster.processes("web")
    cluster.wait_guest("web", state="running")


@pytest.mark.parametrize("form", ["raw", "qcow2"])
def test_work_on_a_stopped_disk_passes_those_locks_too(make_lab, form):
    cluster = Cluster(make_lab(3))
    cluster.form()
    srv, disks = cluster.lab.folder / "srv", Images(cluster.lab.folder)
    (srv / 'a "b\\').mkdir()
    cluster.ask("pool", "create", "odd", '/srv/a "b\\')
    cluster.ask("volume", "create", "odd/web", "1M", "--format", form)
    n1, image = cluster.node("n1"), srv / f'a "b\\/web.{form}'
    disks.write(image, "kept")
    cluster.ask("guest", "create", "-", "--on", "n1", stdin=bare_guest("web", "odd/web"))
    n1.fault("fail")
    n1.crash()
    with subprocess.Popen(["qemu-io", "-f", form, image], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as holder:
        holder.stdout.read(len("qemu-io> "))
        n1.fault("none")
        wait_for(lambda: cluster.guest("web").get("image_locks") is False, 60, "the guest does not start without its locks", 0.1)
        for words in ("guest stop web --now", "snapshot create web one", "volume resize odd/web 2M", "volume clone odd/web odd/near",
                      "volume clone odd/web default/far", "image export odd/web /srv/out.raw", "snapshot revert web one", "snapshot delete web one"):
            cluster.ask(*words.split())
    copies = [image, *image.parent.glob("near.*"), *srv.glob("domus/far.*"), srv / "out.raw"]
    assert [disks.read(file) for file in copies] == ["kept"] * 4


def test_the_locks_come_back_and_the_disks_work_as_before(cluster):
    pool = cluster.lab.folder / "srv/domus"
    for base, clone in (("base", "linked"), ("other", "plugged")):
        cluster.ask("volume", "create", base, "8M")
        cluster.ask("volume", "clone", base, clone, "--thin")
    guest = Shell(cluster, "one").create(disks=[{"volume": "one"}, {"volume": "linked"}])
    images = [pool / name for name in ("one.raw", "linked.qcow2", "plugged.qcow2")]

    cluster.lab.isolate("n1")
    wait_for(lambda: guest.do("show").get("image_locks") is False, 60, "the guest is not shown without its locks", 0.2)
    owner, boot = cluster.node(guest.do("show")["node"]), guest.boot()
    assert "warning: guest one: it runs without image locks" in owner.exec("domus", "check", check=False).stdout
    assert "image locks" in owner.exec("domus", "guest", "show", "one").stdout
    guest.do("disk add", "plugged")
    owner.agent("restart")
    guest.until("echo before | dd of=/dev/vdb conv=fsync status=none; ls /dev/vdc", "/dev/vdc")
    assert guest.do("show")["image_locks"] is False and not is_locked(images[2])

    cluster.lab.heal()
    wait_for(lambda: "image_locks" not in guest.do("show"), 60, "the guest does not take its locks", 0.2)
    assert not cluster.node("n1").guests() and all(map(is_locked, images))
    owner.agent("restart")
    cluster.settle()
    guest("echo after | dd of=/dev/vda conv=fsync status=none")
    assert images[0].read_bytes().startswith(b"after")
    guest.do("disk remove", "disk2")
    assert not {"plugged.qcow2", "other.raw"} & open_files(cluster, guest)
    place = cluster.lab.folder / "backups"
    place.mkdir()
    cluster.ask("backup", "create", "one", "--to", str(place), timeout=120)
    cluster.ask("snapshot", "create", "default/linked", "kept")
    guest.survive()
    assert guest("dd if=/dev/vdb iflag=direct count=1 status=none | head -n 1") == "before" and guest.boot() == boot
    assert all(map(is_locked, images[:2])) and "image_locks" not in guest.do("show")
