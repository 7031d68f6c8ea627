# SPDX-License-Identifier: Apache-2.0
"""A backup is interrupted in each way. The next one is restored and compared block by block."""

from __future__ import annotations

import json
import signal
import subprocess
from typing import Callable, Iterator

import pytest

from backupkit import Kept, same
from clusterkit import Cluster, refusal
from labkit import Lab, domus, wait_for
from labproc import send_signal


@pytest.fixture
def guest(request: pytest.FixtureRequest, cluster: Cluster) -> Iterator[Kept]:
    kept = Kept(cluster, request.node.name.split("_")[1], guest_agent=True)
    kept.again()
    kept.write(1)
    yield kept
    kept.do("destroy")


def restored(guest: Kept) -> None:
    guest.backup("restore", "--only", "disk0", "--as", "probe")
    assert same(guest.cluster.disk("probe").read_bytes(), guest.cluster.disk(guest.name).read_bytes())
    guest.cluster.ask("volume", "delete", "probe")


def test_hanging_place(guest: Kept) -> None:
    guest.hanging()
    guest.write(100)
    guest.write(101)
    assert guest.do("show")["backups"]["wanted"], "the writes have waited for the backup's end"
    assert "taken nothing" in guest.outcome()["failed"] and guest.do("show")["state"] == "running"
    assert guest.again() == [True]
    restored(guest)


def test_sync_fails_during_the_copy(cluster: Cluster) -> None:
    """Only the writer's syncing thread calls fdatasync. The delay moves its error past the last write."""
    guest = Kept(cluster, "unsynced", mib=128, guest_agent=True)
    for delay in ("", ":delay_exit=5s"):
        guest.freezing()
        inject = ["strace", "-f", "-o", "/dev/null", "-e", "trace=fdatasync", "-e", f"inject=fdatasync:error=EIO{delay}"]
        with subprocess.Popen([*inject, "-p", str(guest.keepers("backup-writer")[0])], stderr=subprocess.PIPE, text=True) as strace:
            assert "attached" in strace.stderr.readline()
            guest("rm /slow")
            assert "Input/output error" in guest.outcome()["failed"]
        assert not list(guest.place.glob("*/*/backup.json"))
    assert guest.again() == [False]
    guest.do("destroy")


def test_helpers_end(guest: Kept) -> None:
    ends = (lambda writer: send_signal(writer, signal.SIGKILL), lambda _: send_signal(guest.keepers("domus-keep")[-1], signal.SIGKILL), lambda _: guest.backup("cancel"))
    for number, end in enumerate(ends):
        last = guest.outcome()["last"]
        guest.write(10 + number)
        end(guest.hanging())
        assert guest.outcome()["last"] == last
        guest.write(20 + number)
        assert guest.again() == [True]
        restored(guest)
    other = guest.place / "other"
    other.mkdir()
    guest.write(30)
    guest.cluster.ask("backup", "create", guest.name, "--to", str(other))
    assert guest.again() == [True]


def test_agent_dies_while_the_guest_is_frozen(cluster: Cluster, guest: Kept) -> None:
    guest.freezing()
    cluster.node("n1").agent("kill")
    cluster.node("n1").agent("start")
    cluster.settle()
    guest.until("rm -f /slow; echo $(cat /said)", "freeze thaw freeze thaw")
    assert not guest.outcome()["failed"] and guest.compare() == [True]
    restored(guest)


def test_qemu_ends(cluster: Cluster, guest: Kept) -> None:
    guest.hanging()
    guest.do("disk add", "1M")
    assert not guest.outcome()["failed"] and guest.compare() == [True, False]
    guest.write(2)
    guest.hanging()
    send_signal(cluster.processes(guest.name)["n1"][0], signal.SIGKILL)
    guest.outcome()
    wait_for(lambda: guest.do("show")["state"] == "running" and cluster.processes(guest.name), 30, "no restart")
    guest.again()
    restored(guest)


def test_one_moment_on_all_kinds_of_disks(cluster: Cluster) -> None:
    """The guest writes a counter to one disk and then to the other."""
    for name in ("second", "ide", "sata", "fixed"):
        cluster.ask("volume", "create", name, "1028K", "--format", "qcow2")
    guest = Kept(cluster, "kinds", disks=[{"volume": "kinds"}, {"volume": "second", "iops": 5000}, {"volume": "ide", "bus": "ide"},
                                          {"volume": "sata", "bus": "sata"}, {"volume": "fixed", "readonly": True}])
    guest("(while :; do i=$((i+1)); for d in a b; do printf %09d $i >/dev/vd$d; done; touch /began; done) & true")
    guest.until("ls /began", "/began")
    for _ in range(5):
        guest.backup("create")
        assert int(guest.stored()[:9]) - int(guest.stored("disk1")[:9]) in (0, 1)
    small = guest.place / "small"
    small.mkdir()
    cluster.node("n1").exec("mount", "-t", "tmpfs", "-o", "size=4M", "none", str(small))
    assert "No space" in str(refusal(lambda: cluster.ask("backup", "create", "kinds", "--to", str(small))))
    cluster.node("n1").exec("umount", str(small))
    guest.do("pause")
    guest.backup("create")
    restored(guest)
    guest.do("destroy")


def test_node_is_lost(cluster: Cluster, guest: Kept) -> None:
    guest.hanging()
    domus(cluster.node("n2"), "node", "fence", "n1", "--yes")
    assert not guest.outcome()["failed"] and guest.compare() == [True]
    restored(guest)


def test_firmware_and_a_new_cluster(cluster: Cluster, make_lab: Callable[..., Lab]) -> None:
    guest = Kept(cluster, "firm", firmware="uefi", tpm=True, memory_mib=256)
    assert guest.again() == [False, False, False]
    guest.write(1)
    assert guest.again() == [True, True, True]
    guest.do("destroy")
    fresh = Cluster(make_lab(3))
    fresh.form()
    for volume in fresh.ask("backup", "restore", "firm", "--in", str(guest.place))["volumes"]:
        assert same(fresh.disk(volume["name"]).read_bytes(), cluster.disk(volume["name"]).read_bytes())
    assert fresh.ask("guest", "start", "firm")["uuid"] == guest.do("show")["uuid"]


def test_slow_removal(guest: Kept) -> None:
    """One file takes longer than a repository may otherwise stand still."""
    [directory] = (guest.place / guest.name).iterdir()
    request = {"action": "delete", "path": str(guest.place), "guest": guest.name, "backup": directory.name}
    delay = ("strace", "-f", "-o", "/dev/null", "-e", "trace=unlinkat", "-e", "inject=unlinkat:delay_enter=35s:when=1")
    guest.cluster.node("n1").exec("bash", "-c", 'exec "$@" 3< <(exec sleep 120 2>&-)', "bash", *delay, "domus-keep", "", stdin=json.dumps(request), timeout=120)
    assert not directory.exists()
