# SPDX-License-Identifier: Apache-2.0
"""For tests of updates: released agents, and hosts whose package manager is played by the test."""

from __future__ import annotations

import fcntl
import os
import subprocess
from pathlib import Path

import pytest

import history
from clusterkit import Cluster
from labkit import Node, wait_for

SOURCE = Path(__file__).parents[2]
PROGRAM = """#!/bin/sh
cd "${0%/*}" || exit
echo "$*" >>calls
case $1 in
look) cat pending ;;
install)
    while [ -e hold ]; do sleep 0.05; done
    if [ -e broken ]; then cat broken >&2; exit 100; fi
    : >pending ;;
esac
"""


def released_agent(build: Path, commit: str, *helpers: str) -> Path:
    """A released agent and the programs that it starts, built once from the project's own history."""
    if not history.has(commit):
        pytest.skip(f"the commit {commit} is not in this checkout's history")
    folder = build / "released" / commit
    targets = [f"build/bin/{name}" for name in ("domus-agentd", "domus-dm", *helpers)]
    folder.parent.mkdir(exist_ok=True)
    with open(folder.with_suffix(".lock"), "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not folder.exists():
            history.unpack(commit, folder)
        own = {name: value for name, value in os.environ.items() if name not in ("MAKEFLAGS", "SAN")}
        subprocess.run(["make", "-s", "-j2", "BUILD=build", f"CC={history.COMPILER}", *targets], cwd=folder, env=own, check=True, stdout=subprocess.DEVNULL)
    return folder / targets[0]


class Host:
    """A node with a site's update program. Its installation waits while `hold` is there, and fails with the text in `broken`."""

    def __init__(self, node: Node, pending: str) -> None:
        self.node = node
        folder = node.folder / "secrets"
        folder.mkdir(exist_ok=True)
        self.program, self.pending, self.hold, self.broken, self.log = (folder / name for name in ("update", "pending", "hold", "broken", "calls"))
        self.program.write_text(PROGRAM)
        self.program.chmod(0o755)
        self.pending.write_text(pending)
        self.log.write_text("")

    def changes(self) -> list[str]:
        """The calls of the program so far, without its looks."""
        return [call for call in self.log.read_text().splitlines() if not call.startswith("look")]

    def await_call(self, call: str) -> None:
        """Waits until the program has got these arguments."""
        wait_for(lambda: call in self.changes(), 60, f"{self.node.name} is not told: {call}")

    def reboot(self) -> None:
        """Waits for the order, and carries it out."""
        self.await_call("reboot")
        assert not self.node.guests()
        self.node.agent("stop")
        self.node.crash()
        self.node.lab.boot(self.node.name)

    def update(self, *words: str) -> subprocess.CompletedProcess:
        """Types the command on this host."""
        return self.node.exec("domus", "cluster", "update", *words, check=False, timeout=120)


def hosts(cluster: Cluster, *pending: str) -> list[Host]:
    """Gives each node its program, and what that is to find."""
    return [Host(node, text) for node, text in zip(cluster.lab.nodes, pending, strict=True)]
