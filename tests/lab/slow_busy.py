# SPDX-License-Identifier: Apache-2.0
"""The ladder for busy guests, rung by rung (make check-slow)."""

from __future__ import annotations

from clusterkit import Cluster
from shellkit import Shell


def test_a_busy_guest_is_slowed_down(cluster: Cluster) -> None:
    """It rewrites 12 MiB without end, and 8 MiB can be sent in the longest downtime."""
    guest = Shell(cluster, "busy").create(memory_mib=192)
    cluster.ask("node", "set", "n1", "migration_streams=true")
    boot, mark = guest.boot(), cluster.mark()
    guest("yes $(seq 999) | dd of=/one bs=1M count=12 iflag=fullblock; (while :; do dd if=/one of=/dev/null bs=12M; done) >/dev/null 2>&1 &")
    cluster.ask("guest", "migrate", "busy", "n2", "--bandwidth", "8M", "--plain", timeout=600)
    assert any("starts again with several streams" in event for event in cluster.events(mark))
    assert guest.boot() == boot
