# SPDX-License-Identifier: Apache-2.0
"""The times that `domus plan` predicted, beside those that followed."""

from __future__ import annotations

import math
import statistics


class Errors:
    """One series of predictions. The names of its figures begin with @prefix."""

    def __init__(self, prefix: str) -> None:
        self.prefix = prefix
        self.percents: list[float] = []
        self.hits = 0

    def add(self, plan: dict, took_ms: float) -> None:
        """@plan is the result of `domus plan --json`."""
        self.percents.append(100 * abs(plan["ends_ms"] - took_ms) / took_ms)
        self.hits += plan["ends_low_ms"] <= took_ms <= plan["ends_high_ms"]

    def summary(self) -> dict[str, dict[str, object]]:
        """Empty without a run."""
        if not (errors := sorted(self.percents)):
            return {}
        values = {"error_percent": statistics.median(errors), "error_p90_percent": errors[math.ceil(0.9 * len(errors)) - 1],
                  "time_in_range_percent": 100 * self.hits / len(errors)}
        summed = {self.prefix + name: {"value": round(value, 1), "unit": "%", "runs": len(errors)} for name, value in values.items()}
        summed[f"{self.prefix}error_percent"] |= {"min": round(errors[0], 1), "max": round(errors[-1], 1)}
        return summed


def describe(plan: dict, took_ms: float) -> str:
    """For the log of a run."""
    return f"took {took_ms:.0f} ms, {'guessed' if plan['guessed'] else 'predicted'} {plan['ends_ms']} ({plan['ends_low_ms']} to {plan['ends_high_ms']})"
