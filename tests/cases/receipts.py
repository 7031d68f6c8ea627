# SPDX-License-Identifier: Apache-2.0
"""What clients were promised, and how that is counted. Nothing here knows a lab."""

from __future__ import annotations

import json
import math
from collections import defaultdict
from pathlib import Path
from typing import Iterable, NamedTuple


class Receipt(NamedTuple):
    """One acknowledged request: the service has to hold @value under @key from then on.

    @start is the first try and @end the acknowledgement, in seconds of CLOCK_MONOTONIC."""
    start: float
    end: float
    tries: int
    key: str
    value: str

    @property
    def wait(self) -> float:
        """Seconds."""
        return self.end - self.start


class Tally(NamedTuple):
    """The keys that have no intact copy, and the keys that have several copies."""
    acknowledged: int
    lost: list[str]
    doubled: list[str]


def read(path: Path) -> list[Receipt]:
    """The receipts in a file to which a client may just be writing."""
    return [Receipt(*json.loads(line)) for line in path.read_text().split("\n")[:-1]] if path.exists() else []


def tally(receipts: list[Receipt], found: Iterable[tuple[str, str]]) -> Tally:
    """Compares receipts with the keys and values that a service holds. What was never acknowledged may be there or not."""
    copies = defaultdict(list)
    for key, value in found:
        copies[key].append(value)
    return Tally(len(receipts), [one.key for one in receipts if one.value not in copies[one.key]],
                 [one.key for one in receipts if len(copies[one.key]) > 1])


def during(receipts: Iterable[Receipt], begin: float, end: float) -> list[Receipt]:
    """A request belongs to the phase in which it is answered, since it may begin a moment before a crash."""
    return [one for one in receipts if begin < one.end <= end]


def percentile(receipts: Iterable[Receipt], percent: int) -> float:
    """The shortest wait that so many percent of the requests did not exceed."""
    waits = sorted(one.wait for one in receipts)
    return waits[math.ceil(len(waits) * percent / 100) - 1]
