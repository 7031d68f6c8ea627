# SPDX-License-Identifier: Apache-2.0
"""One real Xen host, and the life of its guests (make check-xen)."""

import json

import pytest

from clusterkit import keeps
from guardkit import STILL
from labproc import wait_for
from vmlab_guard import GUARDD, order
from vmlab_product import ORDER_S, domus, selftest, start_agent
from xenlab import DELAY_S, GUEST_ARGUMENTS, XenLab, define, define_hvm, form, slow_down, stamp, start_by_xl, tell

LEFT = "xl list | sed 1,2d; dmsetup ls | grep domus- ; losetup -a; ls /run/domus/guests"


@pytest.fixture(scope="module")
def machines(build):
    lab = XenLab(build)
    try:
        form(lab.up(1))
        domus(lab.machines[0], "volume create web 8M")
        yield lab.machines
    finally:
        lab.down()


@pytest.fixture
def host(machines):
    yield machines[0]
    domus(machines[0], "guest destroy web")
    assert machines[0].run(LEFT).out == ""


def shows(host, text):
    wait_for(lambda: text in tell(host, "web", "show"), ORDER_S, f"the guest shows {text}", 2)


def test_a_domu_starts_and_stops(host):
    assert 600 < domus(host, "node show n1")["memory_mib"] < 760
    define(host, "web")
    assert "xendomains saves" in host.run("/opt/domus check").out
    domus(host, "guest start web")
    assert host.lab.counts().errors == 0
    assert "br0" in host.sh("readlink /sys/class/net/vif*/master")
    assert "powered itself off" in domus(host, "guest stop web")["reason"]


def test_pause_adoption_reboot_and_crash(host):
    define(host, "web")
    domus(host, "guest start web")
    first = host.lab.counts()
    domus(host, "guest pause web")
    host.sh("pkill -9 domus-agentd")
    start_agent(host)
    wait_for(lambda: "found its process" in host.sh("cat /run/agent.log"), ORDER_S, "the agent adopts it", 2)
    assert " --p--- " in host.sh("xl list web")
    wait_for(lambda: host.run("/opt/domus guest resume web").status == 0, ORDER_S, "it is resumed", 2)
    assert host.lab.counts().boot == first.boot
    usage = json.loads(host.sh("/opt/domus-xen usage /run/domus $(basename /run/domus/guests/*.xen .xen)"))
    assert usage["disk_writes"] > 0 and usage["cpu_us"] > 0
    epoch = domus(host, "guest show web")["epoch"]
    for word in ("reboot", "crash"):
        boot = host.lab.record().boot
        tell(host, "web", word)
        wait_for(lambda: host.lab.record().boot != boot, ORDER_S, f"it boots after a {word}", 0.5)
        assert (domus(host, "guest show web")["epoch"] == epoch) == (word == "reboot")
    assert host.lab.counts()[2:] == (0, 0)


def test_hot_changes_and_saved_memory(host):
    define(host, "web", memory_max_mib=160, memory_mib=160, vcpus_max=2)
    domus(host, "guest start web")
    boot = host.lab.counts().boot
    domus(host, "guest set web vcpus=2 memory=140M")
    domus(host, "guest disk add web 4M")
    domus(host, "guest nic add web br0")
    domus(host, "volume resize web 12M")
    shows(host, "cpus=2 disks=2 nics=2 disk_mib=12")
    assert int(host.sh("xl list web").split()[-4]) <= 141
    domus(host, "guest disk remove web disk1")
    domus(host, "guest nic remove web net1")
    shows(host, "disks=1 nics=1")
    domus(host, "guest save web")
    assert host.run(LEFT).out == ""
    domus(host, "guest start web")
    assert host.lab.counts()[1:] == (boot, 0, 0)


def test_setup_turns_the_saving_of_xendomains_off(machines):
    said = machines[0].run("PATH=/opt:$PATH domus setup --dry-run")
    assert 'XENDOMAINS_SAVE=""' in said.out and "MiB for guests" in said.out, said


def test_the_selftest_passes_under_xen(machines):
    assert {"start (xen)", "write", "revert", "clone"} <= selftest(machines)


def test_pv_on_a_file(host):
    host.sh("mkdir -p /srv/files")
    domus(host, "pool create files /srv/files")
    domus(host, "volume create files/web 8M")
    define(host, "web", type="pv", disks=[{"pool": "files", "volume": "web"}])
    domus(host, "guest start web")
    shows(host, "disk_mib=8")
    assert host.sh("losetup -n -O DIO").strip() == "1"
    domus(host, "volume resize files/web 12M")
    shows(host, "disk_mib=12")
    assert host.sh("head -c 8 /srv/files/web.raw") == "DOMUSXEN"


@pytest.mark.parametrize("kind", ["pv", "pvh"])
def test_grub_reads_the_guests_own_disk(host, kind):
    """GRUB takes a tar archive for a file system. For PVH it loads only compressed kernels, which take minutes here."""
    boot = f"linux /boot/vmlinux {GUEST_ARGUMENTS}; initrd /boot/domu.img; boot" if kind == "pv" else "sleep 600"
    domus(host, f"volume create {kind} 64M")
    host.sh(f"mkdir -p /run/boot/grub; ln -sf /opt/vmlinux /opt/domu.img /run/boot; echo 'echo own grub.cfg; {boot}' >/run/boot/grub/grub.cfg\n"
            f"lvchange -ay vg0/{kind} && tar --format=ustar -chf /dev/vg0/{kind} -C /run boot && udevadm settle && lvchange -an vg0/{kind}")
    define(host, "web", type=kind, kernel=None, initrd=None, cmdline=None, memory_mib=256, disks=[{"volume": "web"}, {"volume": kind}])
    domus(host, "guest start web")
    wait_for(lambda: "own grub.cfg" in host.sh("cat /var/log/xen/console/guest-web.log; true"), ORDER_S, "GRUB has read it", 2)
    if kind == "pv":
        assert host.lab.counts().errors == 0
    host.sh(": >/var/log/xen/console/guest-web.log")


def test_a_nic_is_in_its_vlan_alone(host):
    host.sh("ip link add br1 up type bridge vlan_filtering 1")
    define(host, "web", nics=[{"bridge": "br1", "vlan": 7}])
    domus(host, "guest start web")
    ports = json.loads(host.sh("bridge -j vlan show dev $(basename /sys/class/net/vif*)"))
    assert ports[0]["vlans"] == [{"vlan": 7, "flags": ["PVID", "Egress Untagged"]}]


def test_hvm_boots_from_its_disk(host):
    domus(host, "volume create seed 4M")
    define_hvm(host, "web", cloud_init=True, disks=[{"volume": "sector"}, {"volume": "seed", "readonly": True}])
    domus(host, "guest start web")
    stamp(host, "web")
    assert host.sh("timeout 20 socat -u UNIX-CONNECT:$(ls /run/domus/consoles/*.vnc),readbytes=3 -") == "RFB"
    assert host.sh("cat /sys/fs/cgroup/domus-guests/*.model/cgroup.procs").split()
    assert host.sh("xenstore-read /local/domain/$(xl domid web)/bios-strings/system-serial-number").endswith(";h=web\n")
    domus(host, "guest pause web")
    domus(host, "guest resume web")
    epoch = domus(host, "guest show web")["epoch"]
    host.sh("kill -9 $(cat /sys/fs/cgroup/domus-guests/*.model/cgroup.procs)")
    wait_for(lambda: domus(host, "guest show web")["epoch"] > epoch, ORDER_S, "it is restarted", 2)
    assert "device model" in host.sh("/opt/domus events")


def test_a_running_guest_is_backed_up(host):
    define(host, "web")
    domus(host, "guest start web")
    before = host.lab.counts()
    host.sh("mkdir -p /srv/backup")
    domus(host, "backup create web --to /srv/backup")
    after = host.lab.counts()
    assert after[1:] == before[1:] and "snapshot" not in host.sh("dmsetup table") and not host.sh("losetup -a")
    host.sh("qemu-img convert /srv/backup/web/*/disk0.qcow2 /run/copy")
    assert before.count <= int(host.sh("od -An -j8 -N8 -tu8 /run/copy; rm /run/copy")) < after.count


def test_a_backup_whose_snapshot_overflows_fails_alone(host):
    define(host, "web")
    domus(host, "guest start web")
    boot = host.lab.counts().boot
    host.sh("mkdir -p /srv/backup /run/slow; mount -t tmpfs -o size=1M tmpfs /var/tmp; cp /usr/bin/qemu-img /run/slow\n"
            "printf '#!/bin/sh\\ndd if=$(ls /dev/mapper/domus-xen-*-0) of=$(ls /dev/mapper/domus-xen-*-0) bs=1M skip=1 seek=1 count=2 "
            "oflag=direct status=none; exec /run/slow/qemu-img \"$@\"' >/run/slow/busy; chmod +x /run/slow/busy\n"
            "mount --bind /run/slow/busy /usr/bin/qemu-img")
    said = host.run("/opt/domus backup create web --to /srv/backup; umount /usr/bin/qemu-img /var/tmp")
    assert "more than /var/tmp can hold" in said.err
    assert host.lab.counts()[1:] == (boot, 0, 0)


def test_a_domain_of_xl_is_adopted(host):
    host.run("/opt/domus guest undefine web")
    start_by_xl(host, "web", "web")
    boot = host.lab.counts().boot
    assert "domain web was not started by Domus" in host.run("/opt/domus check").out
    spec = domus(host, "guest adopt web")["spec"]
    assert (spec["memory_mib"], spec["vcpus"], spec["type"]) == (128, 1, "pvh") and spec["nics"][0]["mac"].startswith("00:16:3e")
    assert host.lab.counts()[1:] == (boot, 0, 0) and host.run("pgrep -x xl").status == 1
    domus(host, "guest disk add web 4M")
    domus(host, "volume resize web 16M")
    shows(host, "disks=2 nics=1 disk_mib=16")
    assert "reboot or migrate it once" in host.run("/opt/domus backup create web --to /srv").err
    tell(host, "web", "reboot")
    wait_for(lambda: host.lab.record().boot != boot, ORDER_S, "it boots again", 0.5)
    assert host.lab.counts()[2:] == (0, 0) and "BORROWED" not in host.sh("dmsetup info -c; ls -a /dev")


def test_no_write_of_an_adopted_domain_lands_after_a_destroy(host):
    host.run("/opt/domus guest undefine web")
    start_by_xl(host, "web", "web")
    host.lab.counts()
    domus(host, "guest adopt web")
    slow_down(host, "web")
    domus(host, "guest destroy web")
    writes_no_more(host)


def writes_no_more(host):
    last = host.lab.record()
    keeps(lambda: host.lab.record() == last, "a write has landed late", DELAY_S + 2)


def test_no_write_lands_after_a_destroy(host):
    define(host, "web")
    domus(host, "guest start web")
    host.lab.counts()
    slow_down(host, "web")
    domus(host, "guest destroy web")
    writes_no_more(host)


def test_no_write_lands_once_the_guard_calls_it_still(machines):
    """The last test: the watchdog stays armed. One host is no three voters, so a script plays the agent."""
    host = machines[0]
    define(host, "web")
    domus(host, "guest start web")
    host.lab.counts()
    host.sh("pkill -STOP domus-agentd; modprobe i6300esb")
    host.start(GUARDD)
    wait_for(lambda: order(host, watchdog_s=120).watchdog_s, ORDER_S, "the guard arms", 2)
    slow_down(host, "web")
    wait_for(lambda: order(host, 1, watchdog_s=120).phase == STILL, ORDER_S, "all is still", 0.2)
    writes_no_more(host)
    assert " --p--- " in host.sh("xl list web")
