# SPDX-License-Identifier: Apache-2.0
"""The ladder for busy guests, rung by rung (make check-slow)."""

from __future__ import annotations

from clusterkit import Cluster
from shellkit import Shell


def test_a_busy_guest_is_slowed_down(cluster: Cluster) -> None:
    """It rewrites 40 MiB without end, and 20 MiB can be sent in the longest downtime."""
    guest = Shell(cluster, "busy").create(memory_mib=192)
    boot, mark = guest.boot(), cluster.mark()
    guest("yes | head -c 1048576 >/one; (while :; do for i in $(seq 40); do cat /one 1<>/f$i; done; done) >/dev/null 2>&1 &")
    cluster.ask("guest", "migrate", "busy", "n2", "--bandwidth", "20M", "--plain", timeout=600)
    assert any("begins anew with several streams" in event for event in cluster.events(mark))
    assert guest.boot() == boot
