# SPDX-License-Identifier: Apache-2.0
"""For tests of updates: released agents, and hosts whose package manager is played by the test."""

from __future__ import annotations

import shutil
import subprocess
from pathlib import Path

import pytest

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
    folder = build / "released" / commit
    agent = folder / "build/bin/domus-agentd"
    if subprocess.run(["git", "-C", SOURCE, "cat-file", "-e", f"{commit}^{{commit}}"], capture_output=True, check=False).returncode:
        pytest.skip(f"the commit {commit} is not in this checkout's history")
    if not agent.exists():
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        archive = subprocess.run(["git", "-C", SOURCE, "archive", commit], capture_output=True, check=True).stdout
        subprocess.run(["tar", "x", "-C", folder], input=archive, check=True)
        targets = [f"build/bin/{name}" for name in ("domus-agentd", "domus-dm", *helpers)]
        subprocess.run(["make", "-s", "-j2", "BUILD=build", *targets], cwd=folder, check=True, stdout=subprocess.DEVNULL)
    return agent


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
