# SPDX-License-Identifier: Apache-2.0
"""The guard, on three lab nodes with Linux guests.

steady.failover_guard_s, steady.failover_device_s     from the cut of a node's power until another node's QEMU has answered `cont`;
                                all watchdogs were tested before
steady.outage_device_s          the longest cut of one node's cable, in whole seconds, after which its host is still on
steady.outage_guard_s           the same for all cables, storage included, with the guard alone and a guest that writes, in steps of 4 s

With the profile fast:
guard.failover_no_device_s, guard.failover_device_s   as above
guard.freeze_ms                 from corosync's line about the ring of one until guardd holds that node's three guests for still
guard.freeze_after_expiry_ms    the same from the end of the lease
guard.false_alarms              freezes, resets, killed agents and lost nodes of a healthy cluster whose processors are busy
"""

from __future__ import annotations

import argparse
import contextlib
import itertools
import os
import signal
import statistics
import sys
import time
from datetime import datetime
from pathlib import Path

sys.path[:0] = [str(Path(__file__).parents[1] / "lab"), str(Path(__file__).parents[1])]

import figures  # noqa: E402
from guardkit import STILL, GuardedCluster, bites, freezes, guarded, killed_agents, state  # noqa: E402
from labkit import Lab, Node, wait_for  # noqa: E402
from outagekit import Writer  # noqa: E402

RUNS = int(os.environ.get("RUNS") or 5)
GUESTS = ("web1", "web2", "web3")
LOOK_S = 5


def record(lab: Lab, name: str, unit: str, values: list[float], **more: object) -> None:
    """Writes one figure with the ring's timings."""
    figure = {"value": round(statistics.median(values), 2), "unit": unit, "runs": len(values), "min": round(min(values), 2),
              "max": round(max(values), 2), "token": lab.config["token"], "coefficient": lab.config["token_coefficient"],
              "load": round(os.getloadavg()[0], 1), **more}
    figures.write(lab.build, "guard", {name: figure})
    print(name, figure, flush=True)


def has_run(run_record: Path) -> bool:
    """Whether a run record says that its guest was set running."""
    return run_record.exists() and '"ran":true' in run_record.read_text()


def test_watchdogs(cluster: GuardedCluster) -> None:
    """As a site does before it has guests."""
    for node in cluster.lab.nodes:
        cluster.ask("guard", "test", node.name, "--yes", "--no-wait")
        wait_for(lambda: not node.is_on, 60, f"{node.name} is not reset", 0.1)
        cluster.repair()
        cluster.wait_armed()


def outage(lab: Lab, name: str, lengths: range, devices: bool) -> None:
    """Each run tries ever longer cuts, up to the first that does harm."""
    cluster, longest = guarded(lab, token=3000, devices=devices, profile="steady"), []
    with contextlib.closing(Writer(cluster)) as writer:
        for _ in range(RUNS):
            survived = itertools.takewhile(lambda seconds: writer.survives(seconds, everywhere=not devices), lengths)
            longest.append(max(survived, default=0))
    record(lab, name, "s", longest, tried=[lengths[0], lengths[-1], lengths.step])


def fail_over(lab: Lab, name: str, token: int, devices: bool, profile: str = "fast") -> None:
    """Cuts the power of the guest's node, again and again."""
    cluster, times = guarded(lab, token=token, devices=devices, profile=profile), []
    if not devices:
        test_watchdogs(cluster)
    for _ in range(RUNS):
        cluster.run()
        guest = cluster.guest()
        records = [Path(f"/proc/{node.life.pid}/root/run/domus/guests/{guest['uuid']}.json") for node in cluster.others(guest["node"])]
        began = time.monotonic()
        cluster.node(guest["node"]).crash()
        wait_for(lambda: any(map(has_run, records)), 120, "the guest does not run elsewhere")
        times.append(time.monotonic() - began)
        cluster.repair()
        cluster.wait_armed()
    record(lab, name, "s", times)


def verdict(node: Node) -> float:
    """When corosync last told of a new ring, by the wall clock."""
    line = [line for line in node.logs()["corosync"].read_text().splitlines() if "A new membership" in line][-1]
    return datetime.strptime(" ".join([str(datetime.now().year), *line.split()[:3]]), "%Y %b %d %H:%M:%S.%f").timestamp()


def freeze(lab: Lab) -> None:
    """Pulls the cable of a node with all guests, and mends it before they are given away."""
    cluster, from_verdict, from_expiry = guarded(lab), [], []
    node = cluster.node("n1")
    for _ in range(RUNS):
        for guest in GUESTS:
            cluster.run(guest, on=node.name)
        lab.isolate(node.name)
        wait_for(lambda: state(node).phase == STILL, 20, "the node does not freeze", 0.001)
        wall, boot = time.time(), time.clock_gettime(time.CLOCK_BOOTTIME)
        from_verdict.append((wall - verdict(node)) * 1000)
        from_expiry.append((boot - state(node).ends) * 1000)
        cluster.repair()
        cluster.wait_armed()
        for guest in GUESTS:
            cluster.page(guest)
    record(lab, "guard.freeze_ms", "ms", from_verdict)
    record(lab, "guard.freeze_after_expiry_ms", "ms", from_expiry)


def processor_ticks() -> tuple[int, int]:
    """Idle ones, and all."""
    ticks = [int(word) for word in Path("/proc/stat").read_text().split()[1:9]]
    return ticks[3] + ticks[4], sum(ticks)


def false_alarms(lab: Lab, seconds: int, yielding: bool) -> None:
    """Leaves a cluster alone beside one endless loop for each processor."""
    cluster, loads = guarded(lab), []
    for guest, node in zip(GUESTS, lab.nodes):
        cluster.run(guest, on=node.name)
    for _ in os.sched_getaffinity(0):
        pid = lab.switch.start("burners.log", *(["chrt", "--idle", "0"] if yielding else []), "sh", "-c", "while :; do :; done")
        if yielding and (group := Path(f"/proc/{pid}/autogroup")).exists():     # the kernel shares among sessions first
            wait_for(lambda: os.getsid(pid) == pid, 10, "the loop has no session")
            group.write_text("19")
    mark, before, end = cluster.mark(), processor_ticks(), time.monotonic() + seconds
    while time.monotonic() < end:
        time.sleep(LOOK_S)
        loads.append(os.getloadavg()[0])
        cluster.boot_dead()
    idle, ticks = (now - then for now, then in zip(processor_ticks(), before))
    counts = {count.__name__: sum(map(count, lab.nodes)) for count in (freezes, bites, killed_agents)}
    counts["lost_nodes"] = sum(event.startswith(f"{node.name}: lost") for event in cluster.events(mark) for node in lab.nodes)
    record(lab, "guard.false_alarms", "alarms", [sum(counts.values())], **counts, seconds=seconds, yielding=yielding,
           busy_percent=round(100 - 100 * idle / ticks, 1), load=round(statistics.median(loads), 1), load_max=round(max(loads), 1))


def main() -> None:
    """After a failure the lab's state is saved."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", choices=("outages", "steady", "times", "alarms"))
    parser.add_argument("--seconds", type=int, default=3600, help="of the wait for false alarms")
    parser.add_argument("--yielding", action="store_true", help="the loops take only the time that other programs leave")
    args, lab = parser.parse_args(), Lab("bench-guard")
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        if args.only in (None, "outages"):
            outage(lab, "steady.outage_device_s", range(8, 15), devices=True)
            outage(lab, "steady.outage_guard_s", range(30, 59, 4), devices=False)
        if args.only in (None, "steady"):
            fail_over(lab, "steady.failover_device_s", 3000, devices=True, profile="steady")
            fail_over(lab, "steady.failover_guard_s", 3000, devices=False, profile="steady")
        if args.only in (None, "times"):
            fail_over(lab, "guard.failover_no_device_s", 600, devices=False)
            fail_over(lab, "guard.failover_device_s", 300, devices=True)
            freeze(lab)
        if args.only in (None, "alarms"):
            false_alarms(lab, args.seconds, args.yielding)
    finally:
        lab.down(keep_logs=sys.exc_info()[0] is not None)


if __name__ == "__main__":
    main()
