# SPDX-License-Identifier: Apache-2.0
"""A guest with new NICs moves between a node without vhost-net and one with it (make check-vm K=vhost).

The guest is tests/guest/virtio_beacon.s. It takes no features, so the test compares those that its NIC offers.
"""

from __future__ import annotations

import json
import shlex

from labproc import wait_for
from vmlab import Machine
from vmlab_product import ORDER_S, domus, form

MACHINES = {"memory_mib": 768, "lun_mib": (2048,)}
SPEC = {"name": "beacon", "memory_mib": 16, "vnc": False, "disks": [{"pool": "fast", "volume": "beacon"}], "nics": [{"bridge": "br0"}]}
# The nodes have no Python.
ASK = """$s = IO::Socket::UNIX->new((glob "/run/domus/guests/*.keep.qmp")[0]);
print $s '{"execute":"qmp_capabilities"}{"execute":"x-query-virtio-status","arguments":{"path":"/machine/peripheral/nic0/virtio-backend"}}';
while (<$s>) { print, last if /host-features|"error"/ }"""


def vhost_threads(node: Machine) -> int:
    return node.sh("cat /proc/[0-9]*/task/*/comm 2>/dev/null; true").count("vhost-")


def sending_nic(node: Machine) -> dict:
    """Waits for more frames of the guest there. Returns QEMU's view of its first NIC."""
    def frames() -> int:
        return int(node.sh("cat /sys/class/net/dom*0/statistics/rx_packets"))

    before = frames()
    wait_for(lambda: frames() > before + 10, ORDER_S, f"the guest sends nothing on {node.name}", 1)     # QEMU announces it five times
    return json.loads(node.sh(f"perl -MIO::Socket::UNIX -e {shlex.quote(ASK)}"))["return"]


def test_vhost_where_the_node_has_it(machines: list[Machine]) -> None:
    for node in machines:
        node.sh("mkdir -p /run/domus && echo kvm >/run/domus/accel")        # on a busy host the probe can find KVM too slow
    first, second = form(machines, guests=True)
    second.sh("modprobe vhost_net")
    for node in machines:
        node.sh("chrt --all-tasks --other --pid 0 $(pidof corosync)")      # or it takes most of the emulated CPU
    first.sh("cp /opt/virtio_beacon /run/beacon.raw && truncate -s 1M /run/beacon.raw && /opt/domus image import /run/beacon.raw fast/beacon", ORDER_S)
    first.sh(f"echo {shlex.quote(json.dumps(SPEC))} | /opt/domus guest create - --on n1", ORDER_S)
    domus(first, "guest nic add beacon br0")
    without = sending_nic(first)
    assert not without["vhost-started"] and vhost_threads(first) == 0

    domus(first, "guest migrate beacon n2 --plain")
    with_vhost = sending_nic(second)
    assert with_vhost["vhost-started"] and with_vhost["host-features"] == without["host-features"]
    domus(first, "guest nic add beacon br0")
    assert vhost_threads(second) == 3

    domus(first, "guest migrate beacon n1 --plain")
    assert not sending_nic(first)["vhost-started"]
