#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The part of bench_scale.py that runs in a node, so that entering the node is not measured. It prints JSON.

    scale_client.py fill FROM TO    defines the guests of these numbers, with a volume each
    scale_client.py orders N        gives N orders, one after the other
    scale_client.py watch           asks the next agent that starts here until that agent is current and at rest
    scale_client.py time WORD...    runs domus with these words; {} stands for the number of the run
    scale_client.py once WORD...    runs it once, and tells the size of its output too
"""

from __future__ import annotations

import json
import statistics
import subprocess
import sys
import time
import uuid
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "lab"))

from bad_client import REQUEST, USER_START, Client  # noqa: E402
from labkit import wait_for  # noqa: E402

BATCH = 8               # orders under way
PATIENCE_S = 90
AFTERMATH_S = 0.5       # the executor begins its work only when the agent is current
ASK_EVERY_S = 0.005
COMMANDS = 3


def ask_all(client: Client, method: str, all_params: list[dict]) -> list[dict]:
    """Sends all requests at once; returns the answers in their order."""
    for number, params in enumerate(all_params, 1):
        text = json.dumps({"id": number, "method": method, "params": params}).encode()
        client.send(REQUEST.pack(USER_START, REQUEST.size + len(text)) + text)
    answers = [wait_for(client.reply, PATIENCE_S, f"no answer to {method}") for _ in all_params]
    return sorted(answers, key=lambda answer: answer["id"])


def order(client: Client, method: str, all_params: list[dict]) -> None:
    """Repeats the orders that are refused for now: a volume may not be ready yet."""
    def try_rest() -> bool:
        answers = ask_all(client, method, all_params)
        for answer in answers:
            if answer.get("code") not in (None, "busy", "not-found"):
                raise SystemExit(f"{method}: {answer['error']}")
        all_params[:] = [params for params, answer in zip(all_params, answers) if not answer["ok"]]
        return not all_params
    wait_for(try_rest, PATIENCE_S, f"{method} is refused", ASK_EVERY_S)


def definition(name: str) -> dict:
    """The parameters of guest.define. The uuid is that of bench_tasks.uuid_of."""
    return {"spec": {"name": name, "uuid": str(uuid.uuid5(uuid.NAMESPACE_OID, name[1:])), "memory_mib": 64, "disks": [{"volume": name}], "nics": [{"bridge": "br0"}]}}


def fill(first: str, end: str) -> None:
    """Defines each batch of guests while the volumes of the next batch are made."""
    client, names = Client(), [f"g{number}" for number in range(int(first), int(end))]
    for at in range(0, len(names) + BATCH, BATCH):
        order(client, "volume.create", [{"pool": "default", "name": name, "size": 1 << 20, "sparse": True}
                                        for name in names[at:at + BATCH]])
        order(client, "guest.define", [definition(name) for name in names[max(at - BATCH, 0):at]])
    client.close()


def orders(count: str) -> None:
    """Undefines a guest and defines it again."""
    client = Client()
    for _ in range(int(count) // 2):
        order(client, "guest.undefine", [{"name": "g1"}])
        order(client, "guest.define", [definition("g1")])
    client.close()


def connect() -> Client | None:
    """A connection, once an agent listens."""
    try:
        return Client()
    except OSError:
        return None


def watch() -> dict:
    """The monotonic times of all answers, and of the first one that was current."""
    print("watching", flush=True)
    client = wait_for(connect, PATIENCE_S, "no agent", ASK_EVERY_S)
    answers: list[float] = []
    current: list[float] = []

    def ask() -> bool:
        answer, = ask_all(client, "guest.show", [{"name": "g0"}])
        answers.append(time.monotonic())
        if answer["ok"] and answer["current"]:
            current.append(answers[-1])
        return bool(current) and answers[-1] > current[0] + AFTERMATH_S
    wait_for(ask, PATIENCE_S, "the agent is not current", ASK_EVERY_S)
    client.close()
    return {"answers": answers, "current": current[0]}


def time_command(*words: str) -> float:
    """The median of the seconds that domus takes."""
    took = []
    for number in range(COMMANDS):
        began = time.monotonic()
        subprocess.run(["domus", *(word.format(number) for word in words)], check=True, stdout=subprocess.DEVNULL)
        took.append(time.monotonic() - began)
    return statistics.median(took)


def run_once(*words: str) -> tuple[float, int]:
    began = time.monotonic()
    output = subprocess.check_output(["domus", *words], stdin=subprocess.DEVNULL)
    return time.monotonic() - began, len(output)


if __name__ == "__main__":
    print(json.dumps({"fill": fill, "orders": orders, "watch": watch, "time": time_command, "once": run_once}[sys.argv[1]](*sys.argv[2:])))
