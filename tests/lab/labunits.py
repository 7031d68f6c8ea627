# SPDX-License-Identifier: Apache-2.0
"""The systemctl of an empty host: labunits.py LAB NODE VERB [--now] UNIT..."""

import sys

from labcore import UNITS, Lab, Node
from labproc import wait_for


def control(node: Node, verb: str, unit: str) -> None:
    """start, stop or restart. corosync's unit returns when the daemon is ready."""
    if unit == "domus-node-shutdown":
        return
    node.daemon(UNITS[unit], verb)
    if unit == "corosync" and verb != "stop":
        wait_for(lambda: node.quorum()[1], 20, "corosync does not start", 0.02)


def main(lab: str, name: str, verb: str, *words: str) -> None:
    """Does what the verb says to each unit."""
    node = Lab(lab).node(name)
    now = {"enable": "start", "disable": "stop"}
    if verb not in ("start", "stop", "restart", "daemon-reload", *now):
        sys.exit(f"the lab's systemctl has no verb {verb}: try lab status")
    for unit in (word for word in words if not word.startswith("-")):
        if verb == "enable":
            (node.folder / "root/enabled" / unit).touch()
        if verb == "disable":
            (node.folder / "root/enabled" / unit).unlink(missing_ok=True)
        if verb not in now or "--now" in words:
            control(node, now.get(verb, verb), unit)


if __name__ == "__main__":
    main(*sys.argv[1:])
