# SPDX-License-Identifier: Apache-2.0
"""What the tests of `domus setup` share."""

from __future__ import annotations

import contextlib
import json
import os
import select
import subprocess
from typing import Iterator

from labcore import Node
from labkit import domus
from labproc import wait_for


def set_up(node: Node, *options: str) -> dict:
    """The result of a run that succeeds."""
    return json.loads(node.exec("domus", "setup", "--yes", "--json", *options, timeout=150).stdout)["result"]


def refused(node: Node, *options: str, status: int = 4) -> str:
    """What a run says that fails."""
    done = node.exec("domus", "setup", "--yes", *options, check=False, timeout=150)
    assert done.returncode == status, done.stdout + done.stderr
    return done.stderr


def chain(nodes: list[Node], *options: str) -> str:
    """Makes a cluster of the nodes; returns the last one's token."""
    token = set_up(nodes[0], *options)["token"]
    for node in nodes[1:]:
        token = set_up(node, "--join", token)["token"]
    return token


def conf(node: Node) -> str:
    """Its corosync.conf."""
    return (node.folder / "etc/corosync.conf").read_text()


def network(node: Node) -> tuple[str, str]:
    """Its file of interfaces, and its routes."""
    return (node.folder / "root/network/interfaces").read_text(), node.exec("ip", "route").stdout


def block_ring(node: Node) -> None:
    """A firewall that passes the join, but not the ring."""
    node.exec("nft", "add table inet wall; add chain inet wall in { type filter hook input priority 0; }; "
              "add rule inet wall in udp dport 5405 drop")


def expect_ring(*nodes: Node) -> None:
    """Just these nodes are in the files, the ring and the cluster."""
    for node in nodes:
        wait_for(lambda: f"Expected votes:   {len(nodes)}" in node.exec("corosync-quorumtool", "-s", check=False).stdout
                 and node.quorum() == (True, len(nodes)) and domus(node, "status")["current"], 30, f"{node.name} has another ring", 0.05)
        assert conf(node) == conf(nodes[0]) and conf(node).count("nodeid") == len(nodes)
        assert {voter["name"] for voter in domus(node, "status")["voters"]} == {each.name for each in nodes}


class Terminal:
    """A run at which a person sits."""

    def __init__(self, process: subprocess.Popen, keys: int) -> None:
        self.process, self.keys, self.seen = process, keys, ""

    def expect(self, text: str, answer: str = "") -> None:
        """Reads up to @text, then types."""
        while text not in self.seen:
            assert select.select([self.process.stdout], [], [], 90)[0], self.seen
            more = os.read(self.process.stdout.fileno(), 4096)
            assert more, self.seen
            self.seen += more.decode()
        os.write(self.keys, answer.encode())


@contextlib.contextmanager
def terminal(node: Node, *options: str) -> Iterator[Terminal]:
    """Starts `domus setup` with a terminal as its input."""
    keys, inner = os.openpty()
    with subprocess.Popen(node.command("domus", "setup", *options), env=node.environment(), stdin=inner,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as process:
        try:
            yield Terminal(process, keys)
        finally:
            process.kill()
            os.close(keys)
            os.close(inner)
