# SPDX-License-Identifier: Apache-2.0
"""A program that keeps what it is given, as a recipient of alerts."""

from __future__ import annotations

import json

from clusterkit import Cluster
from labkit import wait_for


class Inbox:
    """The program and its file."""

    def __init__(self, cluster: Cluster, name: str) -> None:
        self.program = cluster.lab.folder / name
        self.file = self.program.with_suffix(".got")
        self.file.write_text("")
        self.program.write_text('#!/bin/sh\ncat >>"$0.got"\n')
        self.program.chmod(0o755)

    def alerts(self) -> list[dict]:
        """All that have come."""
        return [json.loads(line) for line in self.file.read_text().splitlines()]

    def wait(self, kind: str, deadline_s: float = 30) -> dict:
        """The first one of a kind."""
        return wait_for(lambda: next((alert for alert in self.alerts() if alert["kind"] == kind), None), deadline_s, f"no alert {kind}")
