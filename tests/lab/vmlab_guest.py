# SPDX-License-Identifier: Apache-2.0
"""Guests on logical volumes that node machines share: they grow, migrate, and outlive their node (make check-vm).

Guests run under KVM, which an emulated processor of AMD's kind offers.
"""

from __future__ import annotations

import json
import re
import shlex
import time
from typing import Iterator

import pytest

from conftest import FAILED
from labkit import guest_address, guest_cmdline
from labproc import wait_for
from vmlab import Machine
from vmlab_product import domus, form, selftest

MACHINES = {"memory_mib": 768, "lun_mib": (2048,)}
START_S = 600           # a nested guest boots in two minutes on an idle host
BOOT_POLL_S = 3         # each try takes CPU time from the guest that boots
LOST_S = 180
FILL_S = 400
# Plain bash, since an emulated processor takes a second to start anything larger.
FETCH = r"""exec 3<>/dev/tcp/{address}/80 && printf 'GET {page} HTTP/1.0\r\n\r\n' >&3 && while read -r -t {limit} line <&3; do echo "$line"; done"""
COUNT = r"""while [ ! -e /run/counted ]; do (""" + FETCH + r""") 2>/dev/null | grep boot= || sleep 0.2; done >/run/counts; touch /run/counting-ended"""
PAGE = re.compile(r"boot=(\S+) count=(\d+) ")


@pytest.fixture(scope="module")
def cluster(machines: list[Machine]) -> list[Machine]:
    """Both nodes are one cluster, with a pool fast and room for guests."""
    return form(machines, guests=True)


@pytest.fixture(autouse=True)
def no_guest_outlives_a_failure(request: pytest.FixtureRequest, cluster: list[Machine]) -> Iterator[None]:
    """It would take the memory and CPU time that the next tests need."""
    yield
    if request.node.stash.get(FAILED, False) and all(machine.is_on() for machine in cluster):
        for machine in cluster:
            machine.sh("touch /run/counted")
        for guest in domus(cluster[0], "guest list"):
            cluster[0].run(f"/opt/domus guest destroy {guest['name']}", START_S)


def pages(text: str) -> list[tuple[str, int]]:
    """The boots and counts that a client was shown."""
    return [(boot, int(count)) for boot, count in PAGE.findall(text)]


def fetch(machine: Machine, number: int, page: str = "/") -> tuple[str, int] | None:
    """One page of a guest, as its boot and count; None if there was no answer."""
    script = FETCH.format(address=guest_address(number), page=page, limit=10)
    found = pages(machine.run(f"timeout 15 bash -c {shlex.quote(script)}").out)
    return found[0] if found else None


class Client:
    """Counts at a guest, one after the other, until it is stopped."""

    def __init__(self, machine: Machine, number: int) -> None:
        self.machine = machine
        machine.sh("rm -f /run/count*; touch /run/counts")
        machine.start("exec bash -c " + shlex.quote(COUNT.format(address=guest_address(number), page="/count", limit=5)))
        self.wait_for_more()

    def seen(self) -> list[tuple[str, int]]:
        """All that was acknowledged."""
        return pages(self.machine.sh("cat /run/counts"))

    def wait_for_more(self) -> None:
        """Until three more counts have been acknowledged."""
        before = len(self.seen())
        wait_for(lambda: len(self.seen()) > before + 2, START_S, "the guest counts on", 0.5)

    def stop(self) -> list[tuple[str, int]]:
        """All that was acknowledged in the end."""
        self.machine.sh("touch /run/counted; while [ ! -e /run/counting-ended ]; do sleep 0.2; done")
        return self.seen()


def run_guest(cluster: list[Machine], name: str, number: int, volume: str, **keys: object) -> tuple[str, int]:
    """A guest with a new volume runs on the first node; its first page."""
    first = cluster[0]
    first.sh(f"/opt/domus volume create fast/{name} {volume}")
    spec = {"name": name, "memory_mib": 128, "vcpus": 1, "vnc": False, "kernel": "/opt/vmlinux", "initrd": "/opt/initrd.img",
            "cmdline": guest_cmdline(name, number), "disks": [{"pool": "fast", "volume": name}], "nics": [{"bridge": "br0"}], **keys}
    first.sh(f"echo {shlex.quote(json.dumps(spec))} >/run/spec && /opt/domus guest define /run/spec && /opt/domus guest start {name} --on n1", START_S)
    return wait_for(lambda: fetch(first, number), START_S, f"{name} serves pages", BOOT_POLL_S)


def active(machine: Machine, name: str) -> bool:
    """Whether the kernel there has the volume mapped."""
    return f"vg0-{name}:" in machine.sh("dmsetup table")


def stored_count(machine: Machine, name: str) -> int:
    """What the guest has written to a volume that is not in use."""
    return int(machine.sh(f"rm -f /run/out.raw; /opt/domus image export fast/{name} /run/out.raw >/dev/null && od -An -tu8 -j8 -N8 /run/out.raw", START_S))


def migrate(cluster: list[Machine], name: str, number: int, how: str = "--plain") -> None:
    """It goes to the second node while a client counts there: nothing is lost, and the volume goes with it."""
    first, second = cluster
    client = Client(second, number)
    domus(first, f"guest migrate {name} n2 {how}")
    client.wait_for_more()
    seen = client.stop()
    counts = [count for _, count in seen]
    assert len({boot for boot, _ in seen}) == 1
    assert counts == sorted(set(counts))
    assert fetch(first, number)[1] >= counts[-1]
    wait_for(lambda: not active(first, name), 30, "the first node lets the volume go", 0.5)
    assert active(second, name)
    wait_for(lambda: "domus.owner=2:" in first.sh(f"lvs --noheadings -o tags vg0/{name}"), 90, "lvs tells the new owner", 0.5)


def test_nodes_find_their_kvm(cluster: list[Machine]) -> None:
    """By themselves, however slowly QEMU starts."""
    for machine in cluster:
        wait_for(lambda: machine.run("grep -qx kvm /run/domus/accel").status == 0, START_S, f"{machine.name} has an accelerator", 1)


def test_the_selftest_passes_on_lvm(cluster: list[Machine]) -> None:
    assert {"start (kvm)", "zero", "migrate", "revert", "clone", "reach"} <= selftest(cluster)


def test_a_disk_moves_and_is_cloned(cluster: list[Machine]) -> None:
    """Out of the group and into it, in both formats, while the guest counts. Nothing else stays mapped."""
    first, second = cluster
    first.sh("mkdir /srv/aside && /opt/domus pool create aside /srv/aside")
    run_guest(cluster, "mover", 9, "6M")
    client = Client(second, 9)
    for kind in ("qcow2", "raw"):
        domus(first, "guest disk move mover disk0 aside")
        assert not active(first, "mover") and "mover" not in first.sh("lvs vg0")
        domus(first, f"guest disk move mover disk0 fast --format {kind}")
        client.wait_for_more()
        least = client.seen()[-1][1]
        for words in ("snapshot create mover s", f"guest clone mover then-{kind} --snapshot s", "snapshot delete mover s", f"guest clone mover now-{kind}"):
            domus(first, words)
        for name in (f"then-{kind}", f"now-{kind}"):
            assert not active(first, name.replace("-", "--")) and stored_count(first, name) >= least
            domus(first, f"guest delete {name} --disks --yes")
    client.wait_for_more()
    seen = client.stop()
    for words in ("guest destroy mover", "pool drain fast aside", "pool drain aside fast --bandwidth 4M"):
        domus(first, words)
    assert len({boot for boot, _ in seen}) == 1 and stored_count(first, "mover") >= seen[-1][1]
    domus(first, "guest delete mover --disks --yes")


def test_a_raw_volume_migrates(cluster: list[Machine], figure) -> None:
    """The whole of its space is there from the start."""
    began = time.monotonic()
    run_guest(cluster, "raw1", 1, "16M")
    figure("vmlab.guest_start_s", time.monotonic() - began, "s", 1)
    migrate(cluster, "raw1", 1, how="")     # one is encrypted: that takes an emulated processor long
    cluster[0].sh("/opt/domus guest stop raw1 --now")


def test_plugged_volumes_and_vlans(cluster: list[Machine]) -> None:
    """What a namespace cannot show: logical volumes that come and go, and a bridge that knows VLANs."""
    first, second = cluster
    for machine in cluster:
        machine.sh("ip link set br0 type bridge vlan_filtering 1")
    run_guest(cluster, "plug1", 9, "8M")
    shown = domus(first, "guest show plug1")
    cgroup = f"/sys/fs/cgroup/domus-guests/{shown['uuid']}.guest"
    assert first.sh(f"cat {cgroup}/cpu.weight").strip() == "100"
    assert str(shown["domain"]["pid"]) in first.sh(f"cat {cgroup}/cgroup.procs").split()    # KVM adds a thread of the kernel
    domus(first, "guest disk add plug1 8M")
    domus(first, "guest nic add plug1 br0 vlan=8")
    domus(first, "guest pause plug1")
    domus(first, "snapshot create plug1 paused")
    assert not active(first, "plug1+paused")
    domus(first, "guest resume plug1")
    migrate(cluster, "plug1", 9)
    assert active(second, "plug1--disk1") and first.run(f"test -e {cgroup}").status
    domus(first, "guest disk remove plug1 disk1")
    assert not active(second, "plug1--disk1")
    domus(first, "guest nic set plug1 net0 vlan=7")
    taps = [port["vlans"] for port in json.loads(second.sh("bridge -j vlan")) if port["ifname"].startswith("dom")]
    assert taps == [[{"vlan": vlan, "flags": ["PVID", "Egress Untagged"]}] for vlan in (7, 8)]
    assert not fetch(second, 9)
    domus(first, "guest nic set plug1 net0 vlan=")
    wait_for(lambda: fetch(second, 9), START_S, "the guest is back in the usual VLAN", 0.5)
    domus(first, "guest destroy plug1")


def test_tagged_frames_between_nodes(cluster: list[Machine]) -> None:
    """The client sits behind a port of VLAN 20 on the first node."""
    def answers() -> bool:
        return not first.run(f"ip netns exec client ping -c 1 -W 3 {guest_address(12)}").status

    first, second = cluster
    for machine in cluster:
        machine.sh("ip link set br0 type bridge vlan_filtering 1 && bridge vlan add dev eth0 vid 2-4094")
    first.sh("ip netns add client && ip link add port up master br0 type veth peer name wire netns client && "
             "bridge vlan add dev port vid 20 pvid untagged && bridge vlan del dev port vid 1 && "
             f"ip -n client address add {guest_address(13)}/24 dev wire && ip -n client link set wire up")
    run_guest(cluster, "tagged", 12, "8M")
    assert not answers()
    domus(first, "network create dmz br0 --vlan 20")
    domus(first, "guest nic set tagged net0 bridge=dmz trunk=30-31")
    domus(first, f"guest migrate tagged {second.name}")
    wait_for(answers, START_S, "the guest answers in its VLAN")
    assert not fetch(second, 12)
    (tap,) = (port["vlans"] for port in json.loads(second.sh("bridge -j vlan")) if port["ifname"].startswith("dom"))
    assert tap == [{"vlan": 20, "flags": ["PVID", "Egress Untagged"]}, {"vlan": 30}, {"vlan": 31}]
    domus(first, f"guest nic set tagged net0 ips={guest_address(14)}")
    assert not answers()
    domus(first, f"guest nic set tagged net0 ips={guest_address(12)}")
    wait_for(answers, START_S, "the guest answers from its own address")
    domus(first, "guest destroy tagged")
    first.sh("ip netns delete client")


def test_a_raw_volume_is_kept_while_its_guest_runs(cluster: list[Machine]) -> None:
    """Its copy holds one moment, and is as large as the volume, which ends within an extent. Nothing stays mapped but what the guest has."""
    first = cluster[0]
    boot, _ = run_guest(cluster, "raw2", 3, "18M")
    _, low = fetch(first, 3, "/count")
    domus(first, "snapshot create raw2 now")
    _, high = fetch(first, 3)
    assert not active(first, "raw2+now") and active(first, "raw2")
    assert "domus.old-from" not in first.sh("lvs --noheadings -o tags vg0/raw2+now")
    again, last = wait_for(lambda: fetch(first, 3, "/count"), START_S, "the guest counts on", 0.5)
    assert again == boot and last > high
    first.sh("/opt/domus guest stop raw2 --now")
    wait_for(lambda: domus(first, "guest show raw2")["state"] == "stopped", START_S, "raw2 stops", 0.5)
    domus(first, "snapshot revert raw2 now")
    first.sh("/opt/domus guest start raw2 --on n1", START_S)
    _, count = wait_for(lambda: fetch(first, 3), START_S, "raw2 serves pages", BOOT_POLL_S)
    assert low <= count <= high
    first.sh("/opt/domus guest stop raw2 --now")


def test_a_guest_waits_while_the_group_is_full(cluster: list[Machine]) -> None:
    """Somebody else has taken all that was left. When there is space again it goes on where it stood."""
    first = cluster[0]
    boot, _ = run_guest(cluster, "greedy", 4, "128M --format qcow2 --sparse")
    first.sh("lvcreate -q -an -Zn -Wn -l 100%FREE -n others vg0")
    fill = FETCH.format(address=guest_address(4), page="/fill", limit=10)
    first.sh("bash -c " + shlex.quote(f"while ({fill}) | grep -q boot=; do :; done"), FILL_S)
    wait_for(lambda: domus(first, "guest show greedy")["state"] == "io-error", 60, "it stands", 1)
    first.sh("lvremove -q -f vg0/others")
    wait_for(lambda: domus(first, "guest show greedy")["state"] == "running", 60, "it goes on", 1)
    again, written = wait_for(lambda: fetch(first, 4, "/fill"), START_S, "it writes on", 0.5)
    assert again == boot and written > 1
    first.sh("/opt/domus guest stop greedy --now")


def size_mib(machine: Machine, name: str) -> int:
    """Of the logical volume."""
    return int(machine.sh(f"lvs --noheadings --nosuffix --units m -o size vg0/{name}").split(".")[0])


def test_an_image_grows_migrates_and_outlives_its_node(cluster: list[Machine]) -> None:
    """It gets more space before its guest has filled what there is; what that has counted is there after the power has gone."""
    first, second = cluster
    boot, _ = run_guest(cluster, "web1", 2, "512M --format qcow2 --sparse")
    before = size_mib(first, "web1")
    one = FETCH.format(address=guest_address(2), page="/fill", limit=10)
    # More is asked for when a quarter is left. How fast it comes is the host's affair, so the guest does not write on meanwhile.
    for part in (before * 4 // 5, before // 5):
        first.sh("bash -c " + shlex.quote(f"for i in $(seq {part}); do ({one}) | grep -q boot= || exit 1; done"), FILL_S)
        wait_for(lambda: size_mib(first, "web1") > before, 60, "its volume grows", 1)
    assert domus(first, "guest show web1")["state"] == "running"
    assert "io-error" not in first.sh("/opt/domus events | grep web1")
    migrate(cluster, "web1", 2)
    _, count = fetch(first, 2, "/count")
    second.power_off()
    # Of two nodes, neither goes on without a device or a person.
    wait_for(lambda: first.run("/opt/domus ledger force --verified-off n2 --yes").status == 0, LOST_S, "n1 goes on alone", 2)
    again = wait_for(lambda: fetch(first, 2), START_S, "web1 runs again", BOOT_POLL_S)
    assert again[0] != boot and again[1] >= count
    assert active(first, "web1")
