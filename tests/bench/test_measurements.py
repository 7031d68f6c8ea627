# SPDX-License-Identifier: Apache-2.0
"""The table of figures shows what was measured, and which aims it misses."""

import measurements

ROWS = """| `a.time_ms` | a time | 1,200 ms (900 to 1,300) | 5 | **≤ 1,000** | `bench-a` |
| `a.rate` | a rate | 7 | 1 | ≥ 5 | `bench-a` |
| `b.time_s` | not measured again | 2 s | 3 |  | `bench-b` |
"""


def test_new_results_replace_old_ones():
    figures = {"a.time_ms": {"value": 950.4, "runs": 7, "min": 12.345, "max": 2000}, "a.rate": {"value": 4}, "other": {"value": 1}}
    assert measurements.rewrite(ROWS, figures).splitlines() == [
        "| `a.time_ms` | a time | 950 ms (12.3 to 2,000) | 7 | ≤ 1,000 | `bench-a` |",
        "| `a.rate` | a rate | 4 | 1 | **≥ 5** | `bench-a` |",
        ROWS.splitlines()[2]]


def test_each_figure_stands_once_and_its_aim_is_judged():
    lines = [line for line in measurements.PAGE.read_text(encoding="utf-8").splitlines() if line.startswith("| `")]
    rows = [measurements.ROW.fullmatch(line) for line in lines]
    assert rows and all(rows) and len({row["name"] for row in rows}) == len(rows)
    for row in rows:
        assert row["aim"].strip() == measurements.judged(row["aim"], float(row["value"].replace(",", ""))), row["name"]
