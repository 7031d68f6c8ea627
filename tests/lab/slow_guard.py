# SPDX-License-Identifier: Apache-2.0
"""The guard in a cluster without fence devices: real agents, QEMUs and domus-guardd, and a played watchdog."""

from __future__ import annotations

import contextlib
import os
import signal
from pathlib import Path
from typing import Iterator

import pytest

from backupkit import Kept
from clusterkit import keeps
from conftest import FAILED, numbers, show_logs
from guardkit import RUNS, STILL, GuardedCluster, bites, freezes, guarded, killed_agents, state
from labboard import cgroup_of
from labkit import Checker, Lab, Node, domus, get_page, guest_address, wait_for
from labproc import arguments_of
from outagekit import Writer
from shellkit import Shell
from test_net import Nbd
from test_ways import own_pool


@pytest.fixture
def unwatched(request: pytest.FixtureRequest) -> Iterator[GuardedCluster]:
    """Three fresh guarded nodes."""
    lab = Lab(f"guard-{os.getpid()}-{next(numbers)}")
    try:
        yield guarded(lab)
    finally:
        if failed := request.node.stash.get(FAILED, False):
            show_logs(lab)
        lab.down(keep_logs=failed)


@pytest.fixture
def cluster(unwatched: GuardedCluster) -> Iterator[GuardedCluster]:
    """The same, and no guest may run twice. The checker takes the monitor that a backup needs."""
    checker = Checker(unwatched.lab).start()
    yield unwatched
    report = checker.stop()
    assert report["processes"] and report["double_runs"] == []


def wait_phase(node: Node, phase: int) -> None:
    wait_for(lambda: state(node).phase == phase, 20, f"{node.name} is not in phase {phase}", 0.02)


def cut_all(cluster: GuardedCluster) -> None:
    """The nodes lose each other and freeze. Clients and storage servers still reach them."""
    cluster.lab.set_cuts({(a.name, b.name) for a in cluster.lab.nodes for b in cluster.others(a.name)})
    for node in cluster.lab.nodes:
        wait_phase(node, STILL)


def total(cluster: GuardedCluster, what) -> int:
    return sum(map(what, cluster.lab.nodes))


def keeps_calm(cluster: GuardedCluster, seconds: float) -> None:
    keeps(lambda: not total(cluster, freezes) + total(cluster, bites), "a node was frozen or reset", seconds)


def marks(cluster: GuardedCluster) -> list[Path]:
    return [path for node in cluster.lab.nodes for path in Path(f"/proc/{node.life.pid}/root/run/domus/guests").iterdir()
            if path.suffix in (".frozen", ".thaws")]


def test_a_cut_off_node_freezes_and_ends_its_process_when_it_returns(cluster):
    first, n1 = cluster.run(on="n1"), cluster.node("n1")
    cluster.lab.isolate("n1")
    wait_phase(n1, STILL)
    wait_for(lambda: domus(n1, "guest", "show", "web1")["state"] == "frozen", 5, "n1 does not show the freeze")
    cluster.page(other_than=first.boot)
    assert len(cluster.processes()) == 2
    cluster.lab.heal()
    wait_phase(n1, RUNS)
    assert not n1.guests()
    cluster.settle()
    assert (total(cluster, bites), total(cluster, freezes)) == (0, 1)


def test_all_lose_each_other_and_go_on(cluster):
    """The freeze outlasts QMP's deadline. One agent is new by then, and a guest that a person has paused stays so."""
    boots = {name: cluster.run(name, on=node).boot for name, node in (("web1", "n1"), ("web2", "n2"), ("web3", "n2"))}
    cluster.ask("guest", "pause", "web3")
    cut_all(cluster)
    cluster.node("n2").agent("kill")
    keeps(lambda: not total(cluster, bites), "a still node was reset", 22)
    cluster.repair()
    assert all(cluster.page(name).boot == boots[name] for name in ("web1", "web2"))
    assert cluster.guest("web3")["state"] == "paused" and not get_page(cluster.lab, guest_address(3), limit_ms=2000).good
    cluster.ask("guest", "resume", "web3")
    assert cluster.page("web3").boot == boots["web3"]
    assert not marks(cluster) and not total(cluster, bites)


def test_a_new_agent_ends_a_frozen_guest_that_was_given_away(cluster):
    n1 = cluster.node("n1")
    first = cluster.run(on="n1")
    cluster.lab.isolate("n1")
    wait_phase(n1, STILL)
    n1.agent("kill")
    cluster.page(other_than=first.boot)
    cluster.lab.heal()
    wait_phase(n1, RUNS)
    assert not n1.guests() and not bites(n1)


@pytest.fixture
def server(cluster) -> Iterator[Nbd]:
    """A server whose disk the guest `far` on n1 writes without end."""
    made = Nbd(cluster.lab)
    made.start()
    cluster.ask("pool", "create", "nbd", *made.pool)
    cluster.ask("volume", "adopt", "nbd/web")
    guest = Shell(cluster, "far").create(disks=[{"pool": "nbd", "volume": "web"}])
    guest("(while :; do dd if=/dev/urandom of=/dev/vda count=1 oflag=direct status=none; done) & true")
    wait_write(made)
    yield made
    made.end()


def wait_write(server: Nbd) -> None:
    before = server.disk.read_bytes()
    wait_for(lambda: server.disk.read_bytes() != before, 30, "the guest does not write", 0.1)


def test_a_write_that_hangs_gets_the_node_reset_before_the_guest_is_given_away(cluster, server):
    cluster.lab.isolate("n1")
    wait_for(lambda: any(node.guests() for node in cluster.others("n1")), 40, "the guest is not given away", 0.05)
    assert bites(cluster.node("n1")) == 1 and not cluster.node("n1").is_on


def test_all_lose_the_storage_and_no_node_is_blamed(cluster, server):
    mark = cluster.mark()
    server.process.send_signal(signal.SIGSTOP)
    keeps_calm(cluster, 15)
    server.process.send_signal(signal.SIGCONT)
    wait_write(server)
    assert not [event for event in cluster.events(mark) if "lost" in event or "fenc" in event]


def test_a_freeze_kills_a_copy_and_nothing_half_made_stays(unwatched):
    """The copy's source answers slowly."""
    cluster, source = unwatched, Nbd(unwatched.lab)
    pool = cluster.lab.folder / "srv/domus"
    source.disk.write_bytes(os.urandom(32 << 20))
    cluster.lab.switch.start("nbd.log", "qemu-nbd", "-t", "--shared=0", "-x", "web", "--object", "throttle-group,id=slow,x-bps-total=2000000",
                             "--image-opts", f"driver=throttle,throttle-group=slow,file.driver=file,file.filename={source.disk}")
    wait_for(source.listens, 10, "no server")
    cluster.ask("pool", "create", "nbd", *source.pool)
    cluster.ask("volume", "adopt", "nbd/web")
    before = set(pool.iterdir())
    cluster.ask("volume", "clone", "nbd/web", "default/copy", "--no-wait")

    def copiers() -> list[int]:
        return [pid for node in cluster.lab.nodes for pid in node.processes() if "convert" in arguments_of(pid)]
    wait_for(copiers, 20, "no copy begins", 0.1)
    cut_all(cluster)
    assert not copiers()
    cluster.repair()
    wait_for(lambda: set(pool.iterdir()) == before, 30, "a draft stays in the pool", 0.1)
    cluster.wait_event("its node was frozen", 0)
    assert not total(cluster, bites) + total(cluster, killed_agents)


def test_a_freeze_kills_a_backup_and_the_guests_file_systems_thaw(unwatched):
    cluster = unwatched
    guest, n1 = Kept(cluster, "kept", guest_agent=True), cluster.node("n1")
    guest.freezing()
    tools = guest.helpers("domus-keep")
    cut_all(cluster)
    assert tools and not set(tools) & set(n1.processes())
    cluster.repair()
    guest.until("rm -f /slow; tail -n 1 /said", "thaw")
    guest.outcome()
    guest.again()


def test_a_tpm_freezes_with_its_guest_and_adoption_moves_both_into_the_slice(cluster):
    kernel = next((cluster.lab.build / "cache/guest/root/boot").glob("vmlinuz-*"))      # the unpacked one does not boot beside a TPM
    guest, n1 = Shell(cluster, "trusty").create(kernel=str(kernel), tpm=True, memory_mib=256), cluster.node("n1")
    procs = cgroup_of(n1.folder) / f"guests/{guest.do('show')['uuid']}.guest/cgroup.procs"
    both = set(procs.read_text().split())
    assert len(both) == 2
    (outside := cgroup_of(n1.folder) / "outside").mkdir()
    for pid in both:
        (outside / "cgroup.procs").write_text(pid)
    n1.agent("kill")
    wait_for(lambda: set(procs.read_text().split()) == both, 10, "the processes stay outside")
    cluster.settle()
    cut_all(cluster)
    cluster.repair()
    assert guest("echo here") == "here" and set(procs.read_text().split()) == both


@pytest.mark.parametrize("disks", [False, True], ids=["memory", "disks"])
def test_a_freeze_in_a_migration(cluster, disks):
    """The guest lives on, on one node."""
    if disks:
        own_pool(cluster)
        cluster.ask("volume", "create", "own/big", "64M")
        (cluster.node("n1").folder / "lib/own/big.raw").write_bytes(os.urandom(64 << 20))
    guest = Shell(cluster, "mover").create(**({"disks": [{"pool": "own", "volume": "big"}]} if disks else {}))
    guest("echo same >/boot-mark")
    guest.do("migrate", "n2", "--no-wait", "--bandwidth", "8M", *(["--with-disks"] if disks else []))
    wait_for(lambda: "bytes_received" in cluster.node("n2").exec("ss", "-ti").stdout, 30, "nothing is sent", 0.1)
    cut_all(cluster)
    cluster.lab.heal()
    cluster.settle(120)
    cluster.wait_guest("mover", 120, state="running")
    wait_for(lambda: len(cluster.processes("mover")) == 1, 30, "the other process stays", 0.1)
    assert guest("cat /boot-mark") == "same" and not total(cluster, bites)


@pytest.mark.parametrize("number", [signal.SIGKILL, signal.SIGSTOP], ids=["dead", "hung"])
def test_a_node_without_its_guardd_is_reset(cluster, number):
    first, n1 = cluster.run(on="n1"), cluster.node("n1")
    n1.keep_down("guardd")
    os.kill(n1.daemon_pid("guardd"), number)
    cluster.page(other_than=first.boot, deadline_s=60)
    assert bites(n1) == 1
    cluster.repair()
    cluster.wait_armed()


def test_restarts_freeze_nothing(cluster):
    """guardd crashes and is reloaded; the agent crashes, hangs and is stopped; corosync restarts."""
    first, n1 = cluster.run(on="n1"), cluster.node("n1")
    for deed in (lambda: n1.daemon("guardd", "kill"), lambda: os.kill(n1.daemon_pid("guardd"), signal.SIGHUP),
                 lambda: n1.agent("kill"), lambda: os.kill(n1.daemon_pid("agent"), signal.SIGSTOP),
                 lambda: n1.agent("stop"), lambda: n1.exec("corosync-cfgtool", "-H", "--force")):
        deed()
        keeps_calm(cluster, 5)
        cluster.repair()
        cluster.wait_armed()
    assert killed_agents(n1) == 1 and cluster.page().boot == first.boot


def test_the_last_node_does_not_freeze_when_the_others_are_stopped(cluster):
    first = cluster.run(on="n1")
    for node in cluster.others("n1"):
        node.agent("stop")
    keeps_calm(cluster, 10)
    assert cluster.page().boot == first.boot


def test_steady_rides_out_a_switch_that_is_away_with_the_storage_behind_it(cluster):
    cluster.ask("cluster", "timing", "steady")
    with contextlib.closing(Writer(cluster)) as writer:
        assert writer.survives(30, everywhere=True) and not total(cluster, freezes)


def test_steady_rides_out_a_system_disk_that_stalls(cluster):
    """The agent hangs in it, and so does a reload of guardd."""
    cluster.ask("cluster", "timing", "steady")
    first, n1 = cluster.run(on="n1"), cluster.node("n1")
    cluster.devices = True
    cluster.set_fence("n1")
    life, agent = n1.life, n1.daemon_pid("agent")
    (n1.board / "slow-disk").touch()
    os.kill(agent, signal.SIGSTOP)
    os.kill(n1.daemon_pid("guardd"), signal.SIGHUP)
    keeps_calm(cluster, 20)
    (n1.board / "slow-disk").unlink()
    os.kill(agent, signal.SIGCONT)
    cluster.settle()
    cluster.wait_armed()
    assert n1.life == life and cluster.page().boot == first.boot and not total(cluster, freezes)
