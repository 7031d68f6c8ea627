# SPDX-License-Identifier: Apache-2.0
"""domus-guardd with the kernel's watchdog drivers and with KVM (make check-vm). Two machines are no three voters, so a script plays the agent."""

from __future__ import annotations

import pytest

from clusterkit import keeps
from guardkit import STILL, State
from labproc import wait_for
from vmlab import HARDWARE_CPU, Machine

MACHINES = {"cpu": HARDWARE_CPU}
WATCHDOG_S = 4
SLACK_S = 2
UUID = "00000000-0000-4000-8000-000000000001"
GUARDD = "exec /opt/domus-guardd </dev/null >>/run/agent.log 2>&1"
# Arms, under a lease that began with the boot, and prints the state that shows this order.
AGENT = """perl -MSocket -e 'socket(S, AF_UNIX, SOCK_SEQPACKET, 0); until (connect(S, pack_sockaddr_un("/run/domus/guard.sock"))) { sleep 1 }
send(S, pack("Q5LCCx2QL", $$, 0, 0, $ARGV[0], 0, 0, 1, $ARGV[1], 0, $ARGV[2]), 0);
do { sysread(S, $state, 1024) or die } until unpack("Q", $state) == $$; print unpack("H*", $state)'"""


def order(machine: Machine, lease_us: int = 0, softdog: bool = False, watchdog_s: int = 0) -> State:
    return State.of(bytes.fromhex(machine.sh(f"{AGENT} {lease_us} {int(softdog)} {watchdog_s}")))


def boot(machine: Machine, driver: str = "i6300esb") -> int:
    """Only a new boot frees a watchdog. Returns guardd's pid."""
    machine.power_off()
    machine.power_on()
    machine.up()
    machine.sh(f"udevadm settle; modprobe -r i6300esb; modprobe {driver}; mount -t cgroup2 none /sys/fs/cgroup")
    return machine.start(GUARDD)


def lives_on(machine: Machine) -> None:
    keeps(machine.is_on, "the node was reset", WATCHDOG_S + SLACK_S)


@pytest.fixture
def node(machines: list[Machine]) -> Machine:
    return machines[0]


def test_a_held_watchdog_is_taken_later_and_resets_when_guardd_is_killed(node):
    guardd = boot(node)
    holder = node.start("exec perl -e '$0 = q(rival); open(W, q(>/dev/watchdog)); sleep 1 while syswrite(W, q(V))'")
    node.sh("until grep -qx active /sys/class/watchdog/watchdog0/state; do sleep 0.1; done")
    assert f"rival (pid {holder}) holds /dev/watchdog0" in order(node).text
    node.sh(f"kill {holder}")
    wait_for(lambda: order(node).watchdog_s == WATCHDOG_S, 20, "the free device is not taken")
    assert node.sh(f"cd /sys/class/watchdog/watchdog0; cat timeout nowayout /proc/{guardd}/oom_score_adj").split() == ["4", "1", "-1000"]
    assert "without" not in node.sh("cat /run/agent.log")
    lives_on(node)
    node.sh(f"kill -KILL {guardd}")
    node.wait_off(WATCHDOG_S + SLACK_S)


def test_a_kernel_that_hangs_is_reset(node):
    boot(node)
    assert order(node).text == "i6300ESB timer"
    node.start("echo 0 >/proc/sys/kernel/panic; sleep 1; echo c >/proc/sysrq-trigger")
    wait_for(lambda: "end Kernel panic" in node.console(), 30, "the kernel does not hang")
    assert node.is_on()
    node.wait_off(WATCHDOG_S + SLACK_S)


def test_softdog_needs_consent_and_the_death_of_a_hung_guardd_is_no_feed(node):
    guardd = boot(node, "softdog")
    assert "--softdog" in order(node).text
    assert order(node, softdog=True).watchdog_s == WATCHDOG_S
    lives_on(node)
    node.start(f"kill -STOP {guardd}; echo hung >/dev/console; sleep 3; kill -KILL {guardd}")
    wait_for(lambda: "hung" in node.console(), 30, "guardd is not stopped")
    node.wait_off(WATCHDOG_S + SLACK_S)


def test_a_kvm_guest_freezes_and_neither_a_crash_nor_a_shutdown_of_guardd_resets(node):
    guardd, cgroup = boot(node), f"/sys/fs/cgroup/domus-guests/{UUID}.guest"
    assert order(node).watchdog_s
    node.sh(f"modprobe kvm_amd; mkdir /run/domus/guests {cgroup}; echo 0 >{cgroup}/cgroup.procs\n"
            "qemu-system-x86_64 -accel kvm -m 16 -nodefaults -display none -daemonize "
            f"-qmp unix:/run/domus/guests/{UUID}.guard.qmp,server=on,wait=off >/dev/null 2>&1")
    wait_for(lambda: order(node, lease_us=1).phase == STILL, 20, "the guest is not still")
    node.sh(f"test -e /run/domus/guests/{UUID}.frozen")
    guardd = node.start(f"kill -KILL {guardd}; sleep 0.1; {GUARDD}")
    lives_on(node)
    node.sh(f"kill {guardd}")
    lives_on(node)
    assert node.status(guardd).status == 0 and int(node.sh("cat /sys/class/watchdog/watchdog0/timeout")) > 1900


def test_an_armed_host_cannot_sleep_and_takes_another_timeout(node):
    boot(node)
    assert "freeze" in node.sh("cat /sys/power/state")
    assert order(node, watchdog_s=10).watchdog_s == 10
    assert node.sh("cat /sys/class/watchdog/watchdog0/timeout").strip() == "10"
    assert "Read-only" in node.sh("sh -c 'echo freeze >/sys/power/state' 2>&1 || :")


def test_a_host_that_forbids_ptrace_is_not_armed(node):
    boot(node)
    node.sh("echo 3 >/proc/sys/kernel/yama/ptrace_scope")
    assert "ptrace_scope" in order(node).text
    assert node.sh("cat /sys/class/watchdog/watchdog0/state").strip() == "inactive"


def test_the_agent_stays_in_memory(node):
    boot(node)
    agent = node.start("exec /opt/domus-agentd --accel tcg --state-dir /run/state </dev/null >>/run/agent.log 2>&1")
    wait_for(lambda: node.sh(f"cat /proc/{agent}/oom_score_adj").strip() == "-1000", 60, "the OOM killer may take the agent")
    assert int(node.sh(f"awk '/VmLck/ {{ print $2 }}' /proc/{agent}/status")) > 0
