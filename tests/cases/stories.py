# SPDX-License-Identifier: Apache-2.0
"""What happens to the shop and to the office. Each manager is put through the same story."""

from __future__ import annotations

from demo_text import say
from labkit import PYTHON, LabError, Node
from stage import HERE, Stage


def calm(stage: Stage, requests: int) -> None:
    """The waits that the emulated processors cause by themselves."""
    with stage.phase("calm", f"The clients are at work: {', '.join(stage.clients)}"):
        stage.serve(requests)


def other_host(stage: Stage, *guests: str) -> Node:
    """The first host that runs none of these guests."""
    taken = {stage.manager.host_of(guest).name for guest in guests}
    return next(node for node in stage.lab.nodes if node.name not in taken)


def holder(stage: Stage) -> str:
    """The web server that has the shop's address."""
    return stage.clients["pages"].receipts()[-1].value


def check_apart(stage: Stage) -> None:
    """The rule about the web servers."""
    if stage.manager.host_of("web1").name == stage.manager.host_of("web2").name:
        raise LabError("web1 and web2 run on one host")


def web(stage: Stage) -> None:
    """The crash is the worst single one: it takes the database and the web server that has the address."""
    stage.start()
    check_apart(stage)
    calm(stage, 20)
    with stage.phase("migrations", "Each guest migrates", "migration"):
        for guest in ("web1", "web2"):
            stage.migrate(guest, other_host(stage, "web1", "web2"))
        stage.migrate("db1", other_host(stage, "db1", holder(stage)))
        stage.migrate("db1", stage.manager.host_of(holder(stage)))
    node, before = stage.manager.host_of("db1"), holder(stage)
    with stage.phase("crash", f"{node.name} crashes, with db1 and with {before}, which has the shop's address", "crash"):
        stage.crash(node)
        say(f"{holder(stage)} has the shop's address now")
        check_apart(stage)
    with stage.phase("update", "All hosts are updated, one after the other"):
        stage.manager.update()
        for guest in stage.example.guests:
            stage.check_migrated(guest)
        check_apart(stage)


def office(stage: Stage) -> None:
    """Each guest goes through a crash of its own, since each service keeps its word in another way."""
    stage.lab.switch.start("printer.log", PYTHON, "-B", str(HERE / "printer.py"), stage.example.address("printer"),
                           str(stage.lab.folder / "printed"))
    stage.start()
    calm(stage, 10)
    homes = {guest: stage.manager.host_of(guest) for guest in stage.example.guests}
    if len({node.name for node in homes.values()}) != len(homes):
        raise LabError("the guests do not have a host each")
    with stage.phase("drains", "Each host is drained, and gets its guest back", "migration"):
        for guest, node in homes.items():
            stage.manager.drain(node)
            if node.guests():
                raise LabError(f"{node.name} is drained, but has a guest")
            stage.check_migrated(guest)
            stage.serve()
            stage.manager.activate(node)
            stage.migrate(guest, node)
    for guest, node in homes.items():
        with stage.phase(f"crash of {guest}", f"{node.name} crashes with {guest}, and comes back", "crash"):
            stage.crash(node)
            stage.migrate(guest, node)


STORIES = {"web": web, "office": office}
