# SPDX-License-Identifier: Apache-2.0
"""Alerts that take their time."""

from __future__ import annotations

from alertkit import Inbox
from clusterkit import Cluster


def test_a_failed_backup_and_a_node_that_is_cut_off(cluster: Cluster) -> None:
    """The node tells by itself, also with an agent that has never had a majority."""
    inbox = Inbox(cluster, "pager")
    cluster.ask("alert", "set", "pager", str(inbox.program))
    cluster.define("web1")
    cluster.ask("backup", "create", "web1", "--to", str(cluster.lab.folder / "no/place"), "--no-wait")
    assert inbox.wait("backup-failed")["subject"] == "web1"
    cluster.lab.isolate("n3")
    assert inbox.wait("cut-off")["sender"] == "n3"
    inbox.file.write_text("")
    cluster.node("n3").agent("restart")
    assert inbox.wait("cut-off", 80)["sender"] == "n3"
