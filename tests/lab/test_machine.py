# SPDX-License-Identifier: Apache-2.0
"""Machines and their changes, as the guest itself sees them."""

from __future__ import annotations

import json
import time
from typing import Iterator

import pytest

from clusterkit import Cluster, cmdline, refusal
from labkit import guest_address, wait_for
from shellkit import Shell

DISKS = "cd /sys/block; echo $(ls -d [sv]d* 2>/dev/null)"
CARDS = "cd /sys/class/net; echo eth*"


@pytest.fixture
def guest(request: pytest.FixtureRequest, cluster: Cluster) -> Iterator[Shell]:
    """A guest that is yet to be created. Afterwards nothing of it may be left on any node."""
    yield Shell(cluster, request.node.name.split("_")[1])
    cluster.ask("guest", "destroy", "*")
    for node in cluster.lab.nodes:
        assert not [pid for pid in node.processes() if "swtpm" in cmdline(pid)]
        wait_for(lambda: not [link for link in json.loads(node.exec("ip", "-j", "link").stdout) if link["ifname"][:3] in ("dom", "dif")], 10, "taps are left")


def volumes(cluster: Cluster, prefix: str) -> set[str]:
    return {volume["name"] for volume in cluster.ask("volume", "list") if volume["name"].startswith(prefix)}


def at_once(answer: dict) -> list[str]:
    assert answer["pending"] == [] and answer["next_spec"] is None
    return answer["changed"]


def test_live_changes(cluster: Cluster, guest: Shell) -> None:
    guest.create(memory_mib=160, memory_max_mib=256, vcpus_max=2)
    assert guest.do("show")["layout"] == 3
    assert at_once(guest.do("disk add", "2M", "serial=abc")) == ["disk1 (default/live-disk1) added"]
    at_once(guest.do("disk add", "3M", "bus=scsi", "--format", "qcow2"))
    at_once(guest.do("nic add", "br0", "link=down"))
    guest.until("awk '/MemTotal/ { print ($2 < 160000) }' /proc/meminfo", "1")
    assert at_once(guest.do("set", "memory=256M", "vcpus=2")) == ["memory_mib 160 -> 256", "vcpus 1 -> 2"]
    guest.until("awk '/MemTotal/ { print ($2 > 160000) }' /proc/meminfo", "1")
    guest.until("echo 1 >/sys/devices/system/cpu/cpu1/online; grep -c ^processor /proc/cpuinfo", "2")
    guest.until(DISKS, "sda vda vdb")
    guest.until("ip link set eth1 up; cat /sys/class/net/eth1/carrier /sys/block/vdb/serial", "0\nabc")
    guest("echo one >/dev/vdb; echo two >/dev/sda; sync")
    guest.survive()
    assert guest("head -c 3 /dev/vdb; head -c 3 /dev/sda; grep -c ^processor /proc/cpuinfo") == "onetwo2"

    at_once(guest.do("nic set", "net1", "link=up"))
    guest.until("cat /sys/class/net/eth1/carrier", "1")
    at_once(guest.do("disk remove", "disk1"))
    at_once(guest.do("nic remove", "net0"))
    assert (guest(DISKS), guest(CARDS)) == ("sda vda", "eth1")
    assert cluster.disk("live-disk1").read_bytes()[:3] == b"one"
    cluster.ask("volume", "resize", "live-disk2", "5M")       # the second disk of the list, in slot 2
    guest.until("cat /sys/block/sda/size", str(5 * 2048))
    guest.survive()

    at_once(guest.do("disk add", "live-disk1"))               # the restarted agent has seen it under a later epoch
    at_once(guest.do("disk remove", "live-disk2"))
    guest.until(DISKS, "vda vdb")
    assert guest.do("set", "tablet=on")["pending"] == ["tablet false -> true"]
    assert cluster.node("n1").exec("domus", "guest", "set", guest.name, "tablet=").stdout == f"the pending changes of {guest.name} are cancelled\n"
    assert guest.do("set", "vcpus=1", "tablet=on", "stop_timeout_s=50")["pending"] == ["tablet false -> true", "vcpus 2 -> 1"]
    guest.survive()
    boot, node, address = guest.boot(), guest.do("show")["node"], guest("readlink -f /sys/class/net/eth1/device/..")
    shown = guest.do("reboot")
    assert (shown["node"], shown["vcpus"], shown["next_spec"]) == (node, 1, None)
    assert guest.boot() != boot
    assert guest("readlink -f /sys/class/net/eth0/device/..") == address


def test_limits_hold(cluster: Cluster, guest: Shell) -> None:
    """Only lower bounds of time are asserted: a slow machine cannot fail them."""
    def seconds(call) -> float:
        began = time.monotonic()
        call()
        return time.monotonic() - began

    guest.create()
    assert guest("readlink -f /sys/class/net/eth0/device/..").endswith("00:03.0")      # as in layout 1
    at_once(guest.do("disk set", "disk0", "iops=20"))
    at_once(guest.do("nic set", "net0", "mbit_per_s=2"))
    guest.survive()
    assert seconds(lambda: guest("dd if=/dev/vda of=/dev/null bs=4k count=30 iflag=direct")) > 1
    guest("head -c 400000 /dev/zero >/big; httpd -h /")
    url = f"http://{guest_address(cluster.numbers['limits'])}/big"
    assert seconds(lambda: cluster.lab.switch.exec("curl", "-sf", "--noproxy", "*", "-o", "/dev/null", url)) > 1

    node = cluster.node(guest.do("show")["node"])
    assert "no bridge br9" in refusal(lambda: guest.do("nic set", "net0", "bridge=br9")).text
    assert "no bridge br9" in refusal(lambda: guest.do("nic add", "br9")).text
    assert "vlan_filtering" in refusal(lambda: guest.do("nic set", "net0", "vlan=7")).text
    node.shell("ip link add name br9 up type bridge")
    at_once(guest.do("nic set", "net0", "bridge=br9", "mbit_per_s="))
    assert "dom" in node.exec("ip", "link", "show", "master", "br9").stdout and "tbf" not in node.exec("tc", "qdisc").stdout
    wait_for(lambda: guest.do("show")["lacking"] == [{"node": other.name, "what": "bridge:br9"} for other in cluster.others(node.name)], 20, "no word of br9")
    assert guest.do("nic remove", "net0")["changed"] == ["net0 link up -> down"]       # it sits on the main bus
    boot = guest.boot()
    guest.do("reset")
    assert guest.boot() != boot


def test_old_buses_and_media(cluster: Cluster, guest: Shell) -> None:
    for name in ("red", "blue", "old-sata"):
        cluster.ask("volume", "create", name, "1M")
        with cluster.disk(name).open("r+b") as file:
            file.write(name.encode())
    guest.create("8250.nr_uarts=4", disks=[{"volume": "old", "bus": "ide", "cache": "writethrough"}, {"volume": "old-sata", "bus": "sata", "iops": 99}],
                 cdroms=[{"volume": "red"}], serials=3, tablet=True, vnc=True, nics=[{"bridge": "br0", "model": model} for model in ("e1000", "rtl8139")])
    guest.until("cat /sys/block/sda/queue/write_cache; grep -c 16550A /proc/tty/driver/serial; head -c 3 /dev/sr0", "write through\n3\nred")
    assert at_once(guest.do("media", "insert", "blue")) == ["cdrom0 default/red -> default/blue"]
    cluster.ask("volume", "delete", "red")
    for model in ("e1000e", "vmxnet3"):
        at_once(guest.do("nic add", "br0", f"model={model}"))
    guest.until("grep -cE '8086(100e|10d3|2922|7020)|10ec8139|15ad07b0' /proc/bus/pci/devices", "6")
    guest.survive()
    guest.until("head -c 4 /dev/sr0", "blue")
    at_once(guest.do("media", "eject"))
    guest.survive()
    guest.until("head -c 1 /dev/sr0 2>&1 | grep -c 'No medium'", "1")


def test_gold_is_cloned_renamed_and_deleted(cluster: Cluster, guest: Shell) -> None:
    wait_for(lambda: all(node["offers"] for node in map(cluster.node_state, ("n1", "n2", "n3"))), 20, "nodes do not say what they offer")
    guest.create(cloud_init=True)
    guest("echo gold >/dev/vda; sync")
    gold = guest.do("show")
    assert f"cpu:{gold['default_cpu'].split(',')[0]}" in cluster.node_state("n2")["offers"] and gold["default_cpu"] != "Nehalem"
    assert {"vendor", "feature"} <= {word.split(":")[0] for word in cluster.node_state("n2")["offers"]}
    assert "leave out --thin" in refusal(lambda: guest.do("clone", "thin", "--thin")).text
    guest.do("stop")
    assert "no node could run" in refusal(lambda: guest.do("clone", "thin", "machine=pc-q35-99.0")).text
    assert not volumes(cluster, "thin")
    guest.do("clone", "thin", "--thin", "memory=144")
    assert "thin copy" in refusal(lambda: guest.do("start")).text
    assert "linked clone" in refusal(lambda: guest.do("delete", "--disks")).text
    cluster.ask("guest", "rename", "thin", "slim")
    cluster.node("n1").exec("env", "EDITOR=sed -i '/memory_mib/s/144/152/'", "domus", "guest", "edit", "slim")
    clone = Shell(cluster, "slim")
    shown = clone.do("start")
    clone.survive()
    assert shown["memory_mib"] == 152 and shown["uuid"] != gold["uuid"] and shown["spec"]["nics"][0]["mac"] != gold["spec"]["nics"][0]["mac"]
    assert clone("head -c 5 /dev/vda; cat /sys/class/dmi/id/product_serial") == f"gold\nds=nocloud;dsmode=net;i={shown['uuid']};h=slim"
    assert clone.do("set", "os=linux", "tier=web", "memory=128")["memory_mib"] == 128
    assert '"uefi"' in refusal(lambda: clone.do("set", "firmware=efi")).text
    clone.do("fact", "boot=late")
    clone.do("set", "boot=early")         # a fact, as in earlier versions
    assert clone.do("show")["facts"] == {"os": "linux", "tier": "web", "boot": "early"}
    assert '"vcpus"' in refusal(lambda: clone.do("set", "memory=140", "vcups=2")).text
    clone.do("destroy")
    clone.do("delete", "--disks")
    assert guest.do("start")["state"] == "running"
