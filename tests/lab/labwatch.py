# SPDX-License-Identifier: Apache-2.0
"""Plays the watchdog and systemd for one life of a guarded node, from outside of it: labwatch.py LAB NODE PID.

In the node's folder:  bites  gets a line for each reset;  toothless  keeps the watchdog from biting;
sluggish  makes it take twice its timeout;  agent.stopped and guardd.stopped  keep that daemon from being started again.
"""

from __future__ import annotations

import contextlib
import os
import select
import sys
import threading
import time

from labboard import DEVICE
from labcore import Lab, Node
from labproc import LabError

RESTART_S = 0.1         # RestartSec of the units


def supervise(node: Node, daemon: str) -> None:
    """Starts a daemon again whenever it has ended."""
    while True:
        time.sleep(RESTART_S)
        with contextlib.suppress(LabError, OSError):        # the node is off, or the daemon has ended already
            if pid := node.revive(daemon):
                ended = os.pidfd_open(pid)
                select.select([ended], [], [])
                os.close(ended)


def watch(node: Node, life: int) -> None:
    """Cuts the power when a feed is overdue. Returns when the node is off."""
    device = os.open(node.board / DEVICE, os.O_RDWR)
    timeout = None
    with contextlib.suppress(PermissionError):
        os.sched_setscheduler(0, os.SCHED_RR, os.sched_param(99))
    while life not in (ready := select.select([device, life], [], [], timeout)[0]):
        if ready:
            last = os.read(device, 65536).split()[-1]
            timeout = None if last.endswith(b"V") else int(last.lstrip(b"V")) * (2 if (node.folder / "sluggish").exists() else 1)
        elif not (node.folder / "toothless").exists():
            with open(node.folder / "bites", "a") as bites:
                print(time.time(), file=bites)
            node.power_off()


def main(lab: str, name: str, pid: str) -> None:
    """Serves the life whose first process is @pid."""
    node = Lab(lab).node(name)
    for daemon in ("guardd", "agent"):
        threading.Thread(target=supervise, args=(node, daemon), daemon=True).start()
    watch(node, os.pidfd_open(int(pid)))


if __name__ == "__main__":
    main(*sys.argv[1:])
