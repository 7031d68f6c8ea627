# SPDX-License-Identifier: Apache-2.0
"""Five guarded nodes under random trouble: torture.py ROUNDS SEED, with the timing profile in $PROFILE (default: fast).

Each round strikes the node of a guest, and often a second one, mends all, and waits until the guests write again. Every
other round has fence devices. stamps.py judges. At the end the guard of one node is put out of action, and stamps.py has
to find the double run.
"""

from __future__ import annotations

import collections
import contextlib
import json
import os
import random
import signal
import subprocess
import sys
import time
from pathlib import Path

sys.path[:0] = [str(Path(__file__).parent), str(Path(__file__).parents[1])]

import figures  # noqa: E402
import guardkit  # noqa: E402
from clusterkit import ANSWER_S, NOT_QUORATE  # noqa: E402
from labkit import DomusFailed, Lab, LabError, Node, wait_for  # noqa: E402
from labproc import send_signal  # noqa: E402
from stamps import Reader  # noqa: E402

PROFILE = os.environ.get("PROFILE") or "fast"
TOKEN, LONGEST_S = {"fast": (600, 16), "steady": (3000, 75)}[PROFILE]      # the longest fault outlasts the wait for an expiry
COEFFICIENT = 0
GUESTS = ("one", "two")
LOG_LINES = 6
FAULTS = {"isolate": 4, "mute": 2, "deaf": 2, "split": 2, "switch": 1, "flap": 2, "lossy": 2, "stop-corosync": 2, "stop-agent": 1,
          "stop-guardd": 2, "stop-qemu": 1, "stop-node": 2, "kill-corosync": 1, "kill-agent": 1, "kill-guardd": 1, "kill-qemu": 1, "crash": 1,
          "reload-guardd": 1}
SIGNALS = {"stop": signal.SIGSTOP, "kill": signal.SIGKILL, "reload": signal.SIGHUP}
LOSSY = "add table bridge lossy; add chain bridge lossy f { type filter hook forward priority 0; }; add rule bridge lossy f "


class Torture:
    """The rounds of one cluster."""

    def __init__(self, cluster: guardkit.GuardedCluster, seed: int) -> None:
        self.cluster, self.lab, self.random = cluster, cluster.lab, random.Random(seed)
        self.proofs: collections.Counter[str] = collections.Counter()
        for name in GUESTS:
            cluster.ask("volume", "create", name, "1M")
            with open(cluster.disk(name), "r+b") as disk:
                disk.write((self.lab.build / "guest/stamp").read_bytes())
            spec = {"name": name, "memory_mib": 32, "vnc": False, "restart_window_s": 1, "disks": [{"volume": name}]}
            cluster.ask("guest", "create", "-", stdin=json.dumps(spec))
        self.reader = self.read()

    def read(self) -> Reader:
        reader = Reader(self.lab, [self.cluster.disk(name) for name in GUESTS])
        reader.start()
        return reader

    def cuts(self, fault: str, node: Node) -> set[tuple[str, str]]:
        others = [other.name for other in self.cluster.others(node.name)]
        mate, *rest = self.random.sample(others, len(others))
        out, into = {(node.name, other) for other in others}, {(other, node.name) for other in others}
        return {"isolate": out | into, "flap": out | into, "mute": out, "deaf": into,
                "split": {cut for a in (node.name, mate) for b in rest for cut in ((a, b), (b, a))},
                "switch": {(one.name, "*") for one in self.lab.nodes}}[fault]

    def strike(self, fault: str, node: Node) -> None:
        how, _, whom = fault.partition("-")
        if fault == "crash":
            node.crash()
        elif fault == "stop-node":
            node.pause()
        elif whom:
            for pid in filter(None, node.guests() if whom == "qemu" else [node.daemon_pid(whom)]):
                send_signal(pid, SIGNALS[how])
        elif fault == "lossy":
            self.lab.switch.exec("nft", f"{LOSSY} iifname {node.name} numgen random mod 100 < {self.random.randint(20, 80)} drop")
        else:
            self.lab.set_cuts(self.lab.cuts | self.cuts(fault, node))

    def hold(self, name: str, flaps: bool) -> None:
        """Lets the trouble last for a random time, or until the guest has booted anew."""
        record, cuts = self.reader.records[name], self.lab.cuts
        boots, end = len(record.boots), time.monotonic() + min(self.random.uniform(0.2, 1.5 * LONGEST_S), LONGEST_S)
        while time.monotonic() < end and len(record.boots) == boots:
            time.sleep(self.random.uniform(0.1, 2.5 if flaps else 0.3))
            if flaps:
                self.lab.set_cuts(set() if self.lab.cuts else cuts)

    def unrest(self) -> str:
        """What is not yet whole, or nothing. A watchdog or a fence device may strike after the trouble is over."""
        try:
            self.cluster.boot_dead()
            for node in self.lab.nodes:
                node.resume()
                node.corosync("start")
            if not (status := self.cluster.agreed()):
                return "the nodes do not agree"
            if {guest["state"] for guest in status["guests"]} != {"running"}:
                return "a guest does not run"
            if sum(len(node.guests()) for node in self.lab.nodes) != len(GUESTS):
                return "the number of QEMUs is wrong"
            return "" if all(node["guard"]["armed"] for node in self.cluster.ask("guard", "status")["nodes"]) else "a guard is not armed"
        except LabError as error:
            return str(error)

    def tell(self) -> None:
        """Prints what a reader needs who does not have the lab's folder."""
        for node in self.lab.nodes:
            print(f"==> {node.name}: {node.status()}")
            with contextlib.suppress(LabError, subprocess.TimeoutExpired):
                print(node.exec("domus", "status", check=False, timeout=ANSWER_S).stdout)
            for name in ("corosync", "guardd", "agentd"):
                with contextlib.suppress(OSError):
                    print(*node.logs()[name].read_text(errors="replace").splitlines()[-LOG_LINES:], sep="\n", flush=True)

    def mend(self) -> None:
        self.lab.heal()
        self.lab.switch.exec("nft", "add table bridge lossy; delete table bridge lossy")
        try:
            wait_for(lambda: not self.unrest(), 120, "the cluster does not come to rest", 0.3)
        except LabError as error:
            self.tell()
            raise LabError(f"{error}: {self.unrest()}") from error
        for name, record in self.reader.records.items():
            before = record.acknowledged()
            wait_for(lambda: record.acknowledged() > before, 60, f"{name} does not write", 0.02)

    def set_devices(self, wanted: bool) -> bool:
        """False while a ring forms anew."""
        self.cluster.devices = wanted
        try:
            for node in self.cluster.ask("node", "list"):
                if wanted and not node["fence_agent"]:
                    self.cluster.set_fence(node["name"])
                elif node["fence_agent"] and not wanted:
                    self.cluster.ask("fence", "set", node["name"], "none")
        except DomusFailed as failed:
            if failed.status != NOT_QUORATE:
                raise
            return False
        return True

    def round(self, number: int) -> None:
        wait_for(lambda: self.set_devices(number % 2 == 1), 60, "the fence devices cannot be set", 0.3)
        name, mark = self.random.choice(GUESTS), self.cluster.mark()
        owner = self.cluster.node(self.cluster.wait_guest(name, 60, state="running")["node"])
        faults = self.random.choices(list(FAULTS), list(FAULTS.values()), k=self.random.randint(1, 2))
        strikes = list(zip(faults, [owner, self.random.choice([owner, owner, *self.lab.nodes])]))
        if self.random.random() < 0.2:
            owner.exec("domus", "guest", "migrate", name, "--no-wait", check=False)
        print(f"round {number}:", ", ".join(f"{fault} {node.name}" for fault, node in strikes), flush=True)
        for fault, node in strikes:
            time.sleep(self.random.random() * 0.4)
            with contextlib.nullcontext() if node.is_on else contextlib.suppress(LabError):
                self.strike(fault, node)
        self.hold(name, "flap" in faults)
        self.mend()
        events = self.cluster.events(mark)
        self.proofs.update(proof for proof in ("guard has expired", "by its fence device") if any(proof in event for event in events))

    def without_guard(self) -> list[str]:
        """The others believe in a guard whose daemon stands still and whose watchdog does not bite."""
        wait_for(lambda: self.set_devices(False), 60, "the fence devices cannot be set", 0.3)
        owner, reader = self.cluster.node(self.cluster.guest(GUESTS[0])["node"]), self.read()
        guardkit.set_toothless(owner, True)
        self.strike("stop-guardd", owner)
        self.strike("isolate", owner)
        wait_for(lambda: reader.records[GUESTS[0]].twice, 90 + LONGEST_S, "without a guard no double run is found", 0.1)
        return reader.verdict()[0]


def main(rounds: int, seed: int) -> int:
    """Returns the exit status."""
    lab = Lab(f"guarded-{os.getpid()}")
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    failed = True
    try:
        torture = Torture(guardkit.guarded(lab, 5, TOKEN, COEFFICIENT, profile=PROFILE), seed)
        torture.mend()
        for number in range(rounds):
            torture.round(number)
        twice, lost = torture.reader.verdict()
        print(f"{PROFILE}: {rounds} rounds; twice: {twice}; lost: {lost}; of {sum(r.acknowledged() for r in torture.reader.records.values())} writes;",
              f"{sum(map(guardkit.freezes, lab.nodes))} freezes, {sum(map(guardkit.bites, lab.nodes))} resets; proofs: {dict(torture.proofs)}")
        print(f"without a guard: {torture.without_guard()}")
        failed = bool(twice or lost)
    finally:
        lab.down(keep_logs=failed)
    prefix = "torture" if PROFILE == "fast" else f"{PROFILE}.torture"
    figures.write(lab.build, "guard", {f"{prefix}.{name}": {"value": value, "unit": name.replace("_", " "), "runs": 1, "token": TOKEN, "coefficient": COEFFICIENT}
                                       for name, value in (("rounds", rounds), ("double_runs", len(twice)), ("lost_writes", len(lost)))})
    return int(failed)


if __name__ == "__main__":
    sys.exit(main(int(sys.argv[1]), int(sys.argv[2])))
