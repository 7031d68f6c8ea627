# SPDX-License-Identifier: Apache-2.0
"""What the ledger knows of a node from before its boot is not used afterwards."""

from clusterkit import Cluster, keeps
from labkit import wait_for

QEMU = "/usr/bin/qemu-system-x86_64"
# Holds back the QEMU that the agent asks for the node's offers. Those hold the migration key.
SLOW_QEMU = """#!/bin/sh
case "$*" in *"-machine none"*)
    touch "{hold}.waits"
    while [ -e "{hold}" ]; do sleep 0.02; done ;;
esac
exec /run/qemu-system-x86_64 "$@"
"""


def start_agent_without_offers(node):
    """Returns a file. The agent reports its offers once that is removed."""
    hold, script = node.folder / "hold", node.folder / "slow-qemu"
    hold.touch()
    script.write_text(SLOW_QEMU.format(hold=hold))
    script.chmod(0o755)
    node.shell(f"set -e; touch /run/qemu-system-x86_64; mount -n --bind {QEMU} /run/qemu-system-x86_64;"
               f"mount -n --bind {script} {QEMU}")
    node.agent("start")
    wait_for(hold.with_suffix(".waits").exists, 30, "the agent does not ask QEMU")
    node.exec("umount", "-n", "-l", QEMU)
    return hold


def key_of(cluster, name):
    return [word for word in cluster.node_state(name)["offers"] if word.startswith("key:")]


def test_a_migration_waits_for_the_new_key(make_lab):
    """With the key from before the source's boot, the target would refuse the TLS handshake."""
    lab = make_lab(3, agents=False)
    for node in lab.nodes:
        node.agent("start")
    cluster = Cluster(lab)
    cluster.form()
    cluster.define("web1")
    old = wait_for(lambda: key_of(cluster, "n3"), 30, "n3 reports no key")
    cluster.node("n3").crash()
    lab.boot("n3")
    hold = start_agent_without_offers(cluster.node("n3"))
    cluster.settle()
    cluster.ask("guest", "start", "web1", "--on", "n3")
    mark = cluster.mark()
    cluster.ask("guest", "migrate", "web1", "n2", "--no-wait")
    wait_for(lambda: cluster.guest()["move"], 30, "the migration does not begin")
    keeps(lambda: not cluster.node("n2").guests(), "the target does not wait for the key", seconds=1)
    hold.unlink()
    events = cluster.wait_event("migrated to", mark, 60)
    assert not [event for event in events if "TLS" in event]
    assert key_of(cluster, "n3") not in ([], old)
