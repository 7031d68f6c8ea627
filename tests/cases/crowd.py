# SPDX-License-Identifier: Apache-2.0
"""All clients of a case, as one process in the lab's switch.

    crowd.py CASE LAB work      until the standard input ends
    crowd.py CASE LAB count     prints each client's tally, and the tally after its control, as JSON
"""

from __future__ import annotations

import json
import os
import sys
import threading
import time
import traceback
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parents[1] / "lab"))

from client import Client  # noqa: E402
from clients_files import Locks, NfsFiles, SmbFiles  # noqa: E402
from clients_mail import Fetches, Mails  # noqa: E402
from clients_print import Jobs  # noqa: E402
from clients_web import Orders, Pages  # noqa: E402
from example import Example  # noqa: E402
from labcore import Lab  # noqa: E402
from receipts import Tally, tally  # noqa: E402

KINDS = {"web": (Orders, Pages), "office": (Mails, Fetches, SmbFiles, Locks, NfsFiles, Jobs)}
QUEUE_S = 120       # a queue that has delivered nothing for so long holds nothing more


def clients_of(example: Example, lab: Lab) -> list[Client]:
    """Their receipts lie in the lab's folder."""
    return [kind(example, lab.folder / "clients") for kind in KINDS[example.name]]


def die(failure: threading.ExceptHookArgs) -> None:
    """A client that has a fault must not look like a service that is down."""
    traceback.print_exception(failure.exc_value)
    os._exit(1)


def work(clients: list[Client]) -> None:
    """Each client ends after its next acknowledgement."""
    threading.excepthook = die
    stop = threading.Event()
    for client in clients:
        threading.Thread(target=client.work, args=(stop,)).start()
    sys.stdin.read()
    stop.set()


def count_now(client: Client) -> Tally:
    """One look at the service."""
    receipts = client.receipts()
    return tally(receipts, client.find([one.key for one in receipts]))


def count_delivered(client: Client) -> Tally:
    """Mails and print jobs are acknowledged from a queue, so the count goes on while more of them arrive."""
    found, changed = count_now(client), time.monotonic()
    while found.lost and not client.once and time.monotonic() < changed + QUEUE_S:
        time.sleep(1)
        before, found = found, count_now(client)
        if found != before:
            changed = time.monotonic()
    return found


def count(client: Client) -> dict:
    """The control destroys the last thing that was acknowledged, and counts again."""
    result = {"tally": count_delivered(client)}
    last = client.receipts()[-1].key
    if client.spoiled and not result["tally"].lost:
        client.spoil(last)
        result["noticed"] = count_now(client).lost == [last]
    client.hang_up()
    return result


def main(case: str, name: str, verb: str) -> None:
    """See above."""
    lab = Lab(name)
    clients = clients_of(Example(lab.build, case), lab)
    if verb == "work":
        work(clients)
    else:
        counted = [client for client in clients if client.counted]
        with ThreadPoolExecutor() as pool:
            print(json.dumps({client.name: result for client, result in zip(counted, pool.map(count, counted))}))


if __name__ == "__main__":
    main(*sys.argv[1:])
