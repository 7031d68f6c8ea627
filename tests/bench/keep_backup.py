# SPDX-License-Identifier: Apache-2.0
"""Backups and saved memory. Each time is that of the whole command, and each figure a ratio of medians.

backup.ratio_qemu_img   a full backup of a running guest with random data, by `qemu-img convert` of that disk and `sync` of its copy
backup.second_percent   the next backup, after the guest has overwritten 1 % in ten places
backup.stopped_percent  a backup of the stopped guest, which verifies the chain and compares all checksums
restore.ratio_qemu_img  a restore of the full backup, by `qemu-img convert` of its file and `sync`; the file is not cached
restore.golden_ratio    from `guest start` until the shell sees its card: a thin clone of a saved template, by a boot of that clone
"""

from __future__ import annotations

import os
import statistics
import subprocess
import sys
import time
from collections import defaultdict
from pathlib import Path
from typing import Callable

sys.path[:0] = [str(Path(__file__).parents[1] / "lab"), str(Path(__file__).parents[1])]

import figures  # noqa: E402
from backupkit import Kept  # noqa: E402
from clusterkit import Cluster  # noqa: E402
from host_memory import touch_free_memory  # noqa: E402
from labkit import Lab, domus, wait_for  # noqa: E402
from shellkit import Shell  # noqa: E402

RUNS = int(os.environ.get("RUNS") or 7)
MIB = 1000
RATIOS = {"backup.ratio_qemu_img": ("backup.full", "backup.qemu_img", 1), "backup.second_percent": ("backup.second", "backup.full", 100),
          "restore.ratio_qemu_img": ("restore.full", "restore.qemu_img", 1), "backup.stopped_percent": ("backup.stopped", "backup.full", 100),
          "restore.golden_ratio": ("restore.golden", "restore.boot", 1)}
Times = dict[str, list[float]]


def timed(deed: Callable[[], object]) -> float:
    began = time.monotonic()
    deed()
    return (time.monotonic() - began) * 1000


def timed_cold(guest: Kept, deed: Callable[[], object]) -> float:
    os.sync()
    for path in [*guest.place.glob("*/*/*.qcow2"), guest.cluster.disk(guest.name)]:
        with path.open() as file:
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
    touch_free_memory()
    return timed(deed)


def convert(guest: Kept, *arguments: object) -> float:
    copy = guest.place / "copy"
    took = timed_cold(guest, lambda: subprocess.run(["sh", "-c", 'qemu-img convert "$@" "$0" && sync "$0"', copy, *arguments], check=True))
    copy.unlink()
    return took


def take_turns(found: Times, deeds: dict[str, Callable[[], float]]) -> None:
    """The second of a pair meets a disk that has just been busy, so each goes first in turn."""
    for name in sorted(deeds, reverse=len(found[min(deeds)]) % 2 == 0):
        found[name].append(deeds[name]())


def restores(guest: Kept, found: Times) -> None:
    [file] = guest.place.glob("*/*/disk0.qcow2")
    order = (guest.cluster.node("n1"), "backup", "restore", guest.name, "--as", "twin")
    take_turns(found, {"restore.qemu_img": lambda: convert(guest, "-f", "qcow2", "-O", "raw", file),
                       "restore.full": lambda: timed_cold(guest, lambda: domus(*order))})
    guest.cluster.ask("guest", "delete", "twin", "--disks", "--yes")


def backups(guest: Kept, found: Times) -> None:
    """Both read the disk past the host's cache."""
    order = (guest.cluster.node("n1"), "backup", "create", guest.name, "--to", str(guest.place))
    take_turns(found, {"backup.qemu_img": lambda: convert(guest, "-U", "-T", "none", "-f", "raw", "-O", "qcow2", guest.cluster.disk(guest.name)),
                       "backup.full": lambda: timed_cold(guest, lambda: domus(*order, timeout=120))})
    restores(guest, found)
    guest(f"for i in $(seq 0 9); do dd if=/dev/vda of=/dev/vda bs=1M count={MIB // 1000} seek=$((i * {MIB // 10} + 9)) conv=fsync; done")
    found["backup.second"].append(timed(lambda: domus(*order)))
    guest.backup("delete", guest.backup("show")["full"])


def start(guest: Shell) -> None:
    def has_card() -> bool:
        try:
            return "eth0" in guest("ls /sys/class/net", 1)
        except TimeoutError:
            return False
    guest.do("start")
    wait_for(has_card, 120, "the guest sees no card")


def measure(cluster: Cluster) -> Times:
    found: Times = defaultdict(list)
    base = Kept(cluster, "base", MIB, nics=[])
    cluster.ask("repository", "create", "nas", str(base.place))
    for _ in range(RUNS):
        backups(base, found)
    base.do("save")
    base.backup("create")
    found["backup.stopped"] = [timed_cold(base, lambda: base.backup("create")) for _ in range(RUNS)]
    base.do("nic add", "br0")
    for number in range(RUNS):
        clone = Shell(cluster, f"clone{number}")
        base.do("clone", clone.name, "--thin")
        for name in ("restore.golden", "restore.boot"):
            found[name].append(timed(lambda: start(clone)))
            clone.do("destroy")
    return found


def main() -> None:
    cluster = Cluster(Lab(f"keep-{os.getpid()}"))
    try:
        cluster.lab.up(3)
        cluster.form()
        found = measure(cluster)
    finally:
        cluster.lab.down()
    median = {name: statistics.median(values) for name, values in found.items()}
    summed = {f"{name}_ms": {"value": round(median[name]), "unit": "ms", "runs": RUNS, "min": round(min(values)), "max": round(max(values))}
              for name, values in found.items()}
    summed |= {name: {"value": round(median[ours] / median[peer] * by, 2), "unit": f": {by}", "runs": RUNS} for name, (ours, peer, by) in RATIOS.items()}
    print(*(f"{name:28} {one}" for name, one in summed.items()), sep="\n")
    figures.write(cluster.lab.build, "keep", summed)


if __name__ == "__main__":
    main()
