# SPDX-License-Identifier: Apache-2.0
"""What a story asks of a cluster manager, be it Domus or Pacemaker."""

from __future__ import annotations

import shlex
import textwrap
from typing import Callable, NamedTuple

from demo_text import WIDTH, say, shown
from example import Example
from labkit import Lab, LabError, Node, wait_for
from labproc import arguments_of

PATIENCE_S = 900    # of each wait: it ends a run that hangs, and judges nothing
TOKEN_MS = 3000     # corosync's own default


class Exported(NamedTuple):
    """A guest of Domus as libvirt's XML, and what the cluster has chosen for it."""
    xml: str
    cpu: str
    kvm: bool


def until(condition: Callable[[], object], what: str):
    """Waits without taking much processor time from the guests."""
    return wait_for(condition, PATIENCE_S, what, 0.25)


class Manager:
    """Three hosts with the guests of an example. Each method returns when its work is done."""
    name = ""

    def __init__(self, example: Example) -> None:
        self.example = example
        self.lab = Lab(f"{example.name}-{self.name.lower()}")

    def bring_up(self) -> None:
        """Makes the lab and the cluster, and starts the guests."""
        raise NotImplementedError

    def migrate(self, guest: str, node: Node) -> None:
        """Moves a running guest."""
        raise NotImplementedError

    def drain(self, node: Node) -> None:
        """Moves all guests off a host."""
        raise NotImplementedError

    def activate(self, node: Node) -> None:
        """Lets a drained host take guests again."""
        raise NotImplementedError

    def boot(self, node: Node) -> None:
        """Switches a host on, and waits until it is a member."""
        raise NotImplementedError

    def update(self) -> None:
        """Empties and reboots one host after the other; each gets its guests back."""
        raise NotImplementedError

    def crash(self, node: Node) -> None:
        """Cuts a host's power."""
        node.crash()

    def explain(self) -> None:
        """Shows what the manager has to tell after a crash."""

    def type(self, *words: str) -> str:
        """Runs a command on the first host that is on, and shows it with its answer."""
        node = next(node for node in self.lab.nodes if node.is_on)
        shown(node.name, shlex.join(words).replace(f"{self.example.folder.parent}/", ""))
        done = node.exec(*words, check=False, timeout=PATIENCE_S)
        said = (done.stdout + done.stderr).replace(f"{self.example.folder.parent}/", "")
        for line in said.rstrip().splitlines():
            for part in textwrap.wrap(line, WIDTH, subsequent_indent=8 * " ") or [""]:
                say(part)
        if done.returncode:
            raise LabError(f"{node.name}: {shlex.join(words)}: status {done.returncode}")
        return said

    def processes(self, guest: str) -> list[tuple[Node, list[str]]]:
        """The host and the arguments of each QEMU of a guest. No manager is asked."""
        found = [(node, arguments_of(pid)) for node in self.lab.nodes if node.is_on for pid in node.guests()]
        return [(node, words) for node, words in found if any(word.startswith((f"guest={guest}@", f"guest={guest},")) for word in words)]

    def host_of(self, guest: str) -> Node:
        """The host of the guest's only process."""
        return until(lambda: len(found := self.processes(guest)) == 1 and found[0][0], f"{guest} has not exactly one process")
