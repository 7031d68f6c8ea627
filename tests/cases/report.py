# SPDX-License-Identifier: Apache-2.0
"""The tables at the end of a run, and its figures."""

from __future__ import annotations

from demo_measure import Figures
from demo_text import heading, say, table
from receipts import Receipt, Tally, percentile
from stage import Phase, Stage


def milliseconds(receipts: list[Receipt], percent: int) -> str:
    """A cell."""
    return f"{1000 * percentile(receipts, percent):,.0f}"


def show_waits(stage: Stage) -> None:
    """A row for each phase and client."""
    heading("Which request waited how long, in ms from its first try to the acknowledgement")
    width = max(len(phase.name) for phase in stage.phases)
    table((f"{'phase':{width}}  client", "requests", "repeated", "median", "p99", "longest", "which was"),
          [(f"{phase.name if at == 0 else '':{width}}  {name}", str(len(receipts)), str(sum(one.tries > 1 for one in receipts)),
            *(milliseconds(receipts, percent) for percent in (50, 99, 100)), max(receipts, key=lambda one: one.wait).key)
           for phase in stage.phases for at, (name, receipts) in enumerate(phase.receipts.items())])


def show_count(stage: Stage, counted: dict[str, dict]) -> bool:
    """The tallies and their controls; true if each service has kept its word."""
    heading("All that was acknowledged, counted from outside")
    rows = [(stage.clients[name], Tally(*result["tally"]), result.get("noticed")) for name, result in counted.items()]
    table(("client", "acknowledged", "lost", "twice", "counted as"),
          [(client.name, str(found.acknowledged), str(len(found.lost)), str(len(found.doubled)), client.counted) for client, found, _ in rows])
    faults = []
    for client, found, noticed in rows:
        if noticed:
            say(f"control: {client.spoiled}, and a second count reports exactly that", "dim")
        if noticed is False:
            faults.append(f"control: {client.spoiled}, but a second count does not report exactly that")
        if found.lost:
            faults.append(f"lost: {', '.join(found.lost[:8])}")
        if found.doubled and client.once:
            faults.append(f"twice: {', '.join(found.doubled[:8])}")
    for fault in faults:
        say(fault, "red")
    if not faults:
        say("nothing that was acknowledged is lost", "green")
    return not faults


def all_of(phases: list[Phase]) -> list[Receipt]:
    """The receipts of all clients."""
    return [one for phase in phases for receipts in phase.receipts.values() for one in receipts]


def add_figures(figures: Figures, prefix: str, phases: list[Phase], counted: dict[str, dict]) -> None:
    """Each crash is one run of the gap."""
    figures.add(f"{prefix}lost", "requests", sum(len(Tally(*result["tally"]).lost) for result in counted.values()))
    figures.add(f"{prefix}acknowledged", "requests", sum(Tally(*result["tally"]).acknowledged for result in counted.values()))
    figures.add_ms(f"{prefix}migration_p99_ms", percentile(all_of([phase for phase in phases if phase.kind == "migration"]), 99))
    for phase in phases:
        if phase.kind == "crash":
            figures.add(f"{prefix}crash_gap_s", "s", percentile(all_of([phase]), 100))


def show_figures(figures: Figures, prefixes: dict[str, str]) -> None:
    """A column for each manager."""
    heading("Figures")
    found = figures.summary()
    meanings = {"lost": "acknowledged, and not there afterwards", "migration_p99_ms": "of all requests while guests migrate",
                "crash_gap_s": "the longest wait in a crash; of several, the median"}
    table(("", *prefixes, ""), [(name, *(f"{found[prefix + name]['value']:g}" for prefix in prefixes.values()), meaning)
                                for name, meaning in meanings.items()])
