# SPDX-License-Identifier: Apache-2.0
"""What a person can do with a lab that was kept."""

from __future__ import annotations

import os
import shlex

from demo_text import heading, say
from example import EXAMPLES, Example
from labcore import SOURCE
from labkit import Lab
from manager import Manager


def short(path: object) -> str:
    """A path as it is best typed here."""
    return shlex.quote(min(str(path), os.path.relpath(str(path)), key=len))


def uses(example: Example, lab: Lab) -> list[tuple[str, str]]:
    """Commands that reach the services, and what each does."""
    at, secrets = example.address, short(example.folder / "secrets")
    if example.name == "web":
        return [(f"curl -i http://{at('shop')}/", "Served-By names the web server"),
                (f"curl -d reference=mine -d item=tea http://{at('shop')}/order", ""),
                (f"env PGPASSWORD=$(cat {secrets}/shop) psql -h {at('db1')} -U shop -c 'TABLE orders'", "")]
    return [(f"curl smtp://{at('mail1')} --mail-rcpt anna@office.example -T README.md", ""),
            (f"curl -k -u anna:$(cat {secrets}/anna) imaps://{at('mail1')} -X 'EXAMINE INBOX'", ""),
            (f"smbclient //{at('files1')}/shared -U anna%$(cat {secrets}/anna)", ""),
            (f"nfs-ls 'nfs://{at('files1')}/?version=4'", ""),
            (f"lp -h {at('print1')} -d hall -o raw README.md", f"needs apt-get install cups-client; prints into {short(lab.folder / 'printed')}")]


def how_to_play(manager: Manager, image_option: str) -> None:
    """The services are reached from the lab's switch only."""
    example, lab = manager.example, manager.lab
    setting = "" if lab.build == SOURCE.parent.parent / "build" else f"BUILD={shlex.quote(str(lab.build))} "
    guest = example.guests[0]
    host = next((node.name for node, _ in manager.processes(guest)), "n1")
    other = "n2" if host == "n1" else "n1"
    heading("The lab is still up (KEEP=1). Some things to try, as root:")
    say(f'lab() {{ {setting}{short(SOURCE / "lab")} --name {lab.name} "$@"; }}')
    for words, what in (*((f"exec switch {command}", what) for command, what in uses(example, lab)),
                        ("exec n1 domus guest list", ""),
                        (f"exec {host} domus guest console {guest}", "on the guest's host; Ctrl-] exits"),
                        (f"exec n1 domus apply {example.folder}", "after you have edited that folder"),
                        (f"crash {host}", ""), (f"exec {other} domus why {guest}", ""), (f"boot {host}", ""),
                        ("isolate n3", "pulls its cable; lab heal mends it")):
        say(f"lab {words}" + (f"    # {what}" if what else ""))
    say(f"{short(EXAMPLES / 'make-image')} {image_option} {short(example.folder)}    # after you have edited its image/")
    say()
    say("and to end it, without a trace:")
    say("lab down", "bold")
