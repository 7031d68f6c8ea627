# SPDX-License-Identifier: Apache-2.0
"""Fence levels with real agents' processes: a board that dies with its node, two power supplies, a storage switch."""

from __future__ import annotations

import json
import os
from pathlib import Path
from typing import Iterator

import pytest

from clusterkit import Cluster, refusal
from labkit import domus, wait_for

# Its outlet is off while the file $plug is there.
AGENT = """#!/bin/sh
while read -r line; do export "$line"; done
[ -e "$plug.dead" ] && exec sleep 60
[ -e "$plug.fails" ] && exit 1
case $action in
metadata) echo '<resource-agent><actions><action name="on" automatic="%d"/><action name="status"/></actions></resource-agent>';;
list) echo 1,rack left; echo 2,;;
off) touch "$plug";;
on) rm -f "$plug";;
status) [ ! -e "$plug" ] || exit 2;;
esac
"""
STRIP, SAN = f"fence_strip{os.getpid()}", f"fence_san{os.getpid()}"


@pytest.fixture(autouse=True)
def agents(build: Path) -> Iterator[None]:
    """An agent that switches power, and a fabric agent."""
    paths = [build / "bin" / name for name in (STRIP, SAN)]
    for fabric, path in enumerate(paths):
        path.write_text(AGENT % fabric)
        path.chmod(0o755)
    yield
    for path in paths:
        path.unlink()


def build_levels(cluster: Cluster) -> Path:
    """n2 gets a board at level 1, and two outlets at level 2. Returns the folder of the outlets."""
    at = cluster.lab.folder
    cluster.ask("fence", "set", "n2", STRIP, f"plug={at}/board")
    cluster.ask("fence", "add", "n2", "2", STRIP, f"plug={at}/left", "password=sesame")
    cluster.ask("fence", "add", "n2", "2", "fence_lab", f"lab_dir={at}", "port=n2")
    cluster.ask("fence", "tune", "n2", "patience=1s")
    return at


def test_levels_and_unfencing(cluster: Cluster) -> None:
    """The second level gives the proof. After its boot the node starts no guest before it is unfenced."""
    at = build_levels(cluster)
    assert cluster.ask("fence", "outlets", STRIP) == [{"outlet": "1", "name": "rack left"}, {"outlet": "2", "name": ""}]
    assert "the node runs on" in refusal(lambda: cluster.ask("fence", "add", "n2", "3", SAN, "--force")).text
    cluster.ask("fence", "add", "n2", "fabric", SAN, f"plug={at}/san")
    assert [device["power"] for device in cluster.ask("fence", "test", "n2")["further"]] == ["on"] * 3
    (at / "board.dead").touch()
    cluster.ask("node", "fence", "n2", "--yes")
    [line] = cluster.ask("fence", "history", "n2")
    assert "level 2" in line["text"] and "root" in line["why"] and 1e6 <= line["ended_us"] - line["began_us"] < 15e6, line
    assert (at / "left").exists() and (at / "san").exists() and not cluster.node("n2").is_on

    (at / "san.fails").touch()
    cluster.lab.boot("n2")
    cluster.wait_event("unfencing failed", 0)
    cluster.define("web1")
    cluster.ask("guest", "start", "web1", "--on", "n2", "--no-wait")
    cluster.wait_event("the node is not unfenced", 0)
    (at / "san.fails").unlink()
    cluster.node("n2").agent("restart")
    wait_for(lambda: cluster.ask("fence", "show", "n2")["unfenced"], 20, "n2 stays cut off")
    assert not (at / "san").exists()
    cluster.ask("fence", "remove", "n2", "4")
    assert [device["level"] for device in cluster.ask("fence", "show", "n2")["devices"]] == [1, 2, 2]
    assert "sesame" not in json.dumps([cluster.ask(*verb.split()) for verb in ("fence list", "events", "export", "status")])


def test_half_of_a_pair_uses_levels(make_lab) -> None:
    """Without a majority too, a dead board does not hold up the proof."""
    pair = Cluster(make_lab(2))
    pair.form()
    at = build_levels(pair)
    wait_for(lambda: all(domus(node, "ledger", "status").get("pair") for node in pair.lab.nodes), 20, "the two are no pair")
    (at / "board.dead").touch()
    pair.node("n2").crash()
    pair.wait_node("n2", "fenced", 15)
    assert (at / "left").exists() and pair.ask("fence", "history")[-1]["by"] == "n1"
