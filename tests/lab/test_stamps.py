# SPDX-License-Identifier: Apache-2.0
"""The torture's judge finds each kind of fault, and none in a clean fail-over."""

from __future__ import annotations

from pathlib import Path

import pytest
from stamps import Record, Stamp

OLD = [Stamp(count, 0, 7, 1) for count in (1, 2, 3)]
NEW = Stamp(3, 2, 8, 2)


@pytest.mark.parametrize("disk, console, twice, lost", [
    ([*OLD[:2], NEW], [*OLD[:2], NEW], False, False),
    ([*OLD[:2], NEW, OLD[2]], [], True, False),
    ([*OLD, OLD[1]], [], True, False),
    (OLD, [*OLD, OLD[2]], True, False),
    ([*OLD[:2], NEW], OLD, False, True),
    (OLD[:2], OLD, False, True),
], ids=["clean", "old-boot-writes", "count-falls", "printed-twice", "next-boot-lacks-it", "disk-lacks-it"])
def test_verdicts(disk: list[Stamp], console: list[Stamp], twice: bool, lost: bool) -> None:
    record = Record(Path())
    for stamp in disk:
        record.on_disk(stamp)
    for stamp in console:
        record.on_console(stamp)
    assert (bool(record.twice), bool(record.lost())) == (twice, lost)
