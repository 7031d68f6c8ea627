# SPDX-License-Identifier: Apache-2.0
"""Writes the results in BUILD/figures into the table of docs/measurements.md (make measurements).

A row is found by its figure's name. It keeps its unit and its text, and all of it if there is no new result.
"""

from __future__ import annotations

import json
import os
import re
from pathlib import Path

PAGE = Path(__file__).resolve().parents[2] / "docs/measurements.md"
ROW = re.compile(r"\| `(?P<name>[^`]+)` \| (?P<what>[^|]+) \| (?P<value>[\d.,]+)(?P<unit> [^ (|]+)?[^|]*\|[^|]*\|(?P<aim>[^|]*)\|(?P<rest>.*)")


def number(value: float) -> str:
    """Three digits, or all before the point."""
    return f"{value:,.0f}" if value >= 100 else f"{value:.3g}"


def judged(aim: str, value: float) -> str:
    """An aim such as "≤ 5", in bold if @value misses it."""
    aim = aim.strip(" *")
    if not aim:
        return ""
    limit = float(aim[1:].replace(",", ""))
    return aim if {"≤": value <= limit, "≥": value >= limit}[aim[0]] else f"**{aim}**"


def updated(row: re.Match, figures: dict[str, dict]) -> str:
    """A row with its new result."""
    if not (figure := figures.get(row["name"])):
        return row[0]
    runs = figure.get("runs", 1)
    spread = f" ({number(figure['min'])} to {number(figure['max'])})" if runs > 1 and "min" in figure else ""
    result = f"{number(figure['value'])}{row['unit'] or ''}{spread}"
    return f"| `{row['name']}` | {row['what']} | {result} | {runs} | {judged(row['aim'], figure['value'])} |{row['rest']}"


def read_figures(directory: Path) -> dict[str, dict]:
    """Of two results with one name, that in the newer file."""
    files = sorted(directory.glob("*.json"), key=lambda path: path.stat().st_mtime)
    return {name: figure for path in files for name, figure in json.loads(path.read_text()).items()}


def rewrite(page: str, figures: dict[str, dict]) -> str:
    """The page with these results."""
    return ROW.sub(lambda row: updated(row, figures), page)


if __name__ == "__main__":
    PAGE.write_text(rewrite(PAGE.read_text(encoding="utf-8"), read_figures(Path(os.environ["BUILD"]) / "figures")), encoding="utf-8")
