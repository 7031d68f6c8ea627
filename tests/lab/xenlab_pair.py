# SPDX-License-Identifier: Apache-2.0
"""Two real Xen hosts with a shared volume group, an arbiter and the guard (make check-xen).

After each test the guest runs once, and has seen neither another writer nor an error of its disk.
"""

import pytest

import figures
from labproc import wait_for
from vmlab_product import ORDER_S, domus, start_agent
from xenlab import define_hvm, slow_down, stamp, start_by_xl
from xenlab_site import XenSite

LEFT = "xl list | sed 1,2d; dmsetup ls | grep domus-xen"
# Each ends when the migration has come to that step. A shell would start too many programs for that.
PHASE = """perl -e 'select(undef, undef, undef, 0.02) until grep { open(F, $_) && <F> =~ /"%s"/ } glob(q(/run/domus/guests/*.phase))'"""
STREAM = """perl -e 'select(undef, undef, undef, 0.02) until grep { open(F, $_) && <F> =~ /xen\\0%s/ } glob(q(/proc/*/cmdline))'"""
SUSPENDED = """perl -MPOSIX -e 'open(W, q(/opt/domus-xen watch /run/domus |)); 1 until <W> =~ /\\.3"/; POSIX::_exit(0)'"""
KILL_AGENT = "pkill -9 -x domus-agentd"
CUTS = {
    "prepared-target-agent": ("target", PHASE % "incoming", KILL_AGENT),
    "first-pass-sender": ("source", STREAM % "send" + "; sleep 2", "pkill -9 -f 'domus-xe[n] send'"),
    "first-pass-receiver": ("target", STREAM % "receive" + "; sleep 2", "pkill -9 -f 'domus-xe[n] receive'"),
    "last-pass-sender": ("source", SUSPENDED, "pkill -9 -f 'domus-xe[n] send'"),
    "sent-source-agent": ("source", PHASE % "sent", KILL_AGENT),
    "loaded-target-agent": ("target", PHASE % "loaded", KILL_AGENT),
}


@pytest.fixture(scope="module")
def machines(build):
    lab = XenSite(build)
    try:
        first, _ = both = lab.boot()
        first.sh("lvcreate -L 8M -n web vg0")
        start_by_xl(first, "web", "web")    # beside the ring, Xen's block script can exceed libxl's 40 s
        lab.counts()
        first.sh("xl pause web")            # it shares one emulated CPU with dom0
        lab.form()
        first.sh("xl unpause web")
        domus(first, "guest adopt web")
        yield both
        figures.write(build, "xen", {"xen.double_runs": {"value": lab.witness.double_runs, "unit": "runs"},
                                     "xen.late_writes": {"value": lab.witness.late_writes, "unit": "writes"}})
    finally:
        lab.down()


@pytest.fixture
def site(machines):
    lab = machines[0].lab
    lab.repair()
    yield lab
    wait_for(lambda: lab.ask("guest", "show", "web")["state"] == "running", ORDER_S, "it runs", 1)
    owner, other = lab.owner()
    wait_for(lambda: not other.is_on() or not other.run(LEFT).out, ORDER_S, "the other host has cleared up", 2)
    assert lab.counts().errors == 0 and owner.runs_a_domain()
    assert (lab.witness.double_runs, lab.witness.late_writes) == (0, 0)


def test_a_cancelled_migration_leaves_it_running(site):
    source, target = site.owner()
    boot = site.record().boot
    site.ask("guest", "migrate", "web", target.name, "--bandwidth", "1M", "--no-wait")
    wait_for(lambda: "web" in target.sh("xl list"), ORDER_S, "the stream has begun", 2)
    site.ask("guest", "migrate", "web", "--cancel")
    assert site.counts().boot == boot and site.owner()[0] is source


def test_the_adopted_domain_migrates_live(site):
    source, target = site.owner()
    boot = site.record().boot
    site.ask("guest", "migrate", "web", target.name, "--no-wait")
    source.sh(STREAM % "send", ORDER_S)
    slow_down(source, "web", 1)  # not earlier: Domus shares no volume whose table is not LVM's
    moved = wait_for(lambda: site.ask("guest", "show", "web")["last_move"], ORDER_S, "it has moved", 1)
    assert 0 < moved["downtime_ms"] < moved["total_ms"]
    assert site.counts().boot == boot and site.owner()[0] is target


@pytest.mark.parametrize("cut", CUTS)
def test_a_migration_is_cut(site, cut):
    source, target = site.owner()
    end, moment, deed = CUTS[cut]
    host = source if end == "source" else target
    boot = site.record().boot
    trap = host.start(f"{moment}; {deed}")
    site.ask("guest", "migrate", "web", target.name, "--no-wait")
    assert wait_for(lambda: host.status(trap), ORDER_S, "the cut", 1).status == 0
    if deed == KILL_AGENT:
        start_agent(host)
    wait_for(lambda: site.ask("guest", "show", "web")["state"] == "running", ORDER_S, "the migration ends", 1)
    assert site.counts().boot == boot


def test_an_hvm_guest_migrates_live(site):
    """Alone, since the witness cannot tell two guests from one that runs twice."""
    first, second = site.machines
    site.ask("guest", "stop", "web")
    define_hvm(first, "hvm")
    try:
        site.ask("guest", "start", "hvm", "--on", "n1")
        count, boot = stamp(first, "hvm")
        site.ask("guest", "migrate", "hvm", "n2")
        later, same = stamp(second, "hvm")
    finally:
        site.ask("guest", "destroy", "hvm")
        site.ask("guest", "start", "web")
    assert later > count and same == boot


def restarts_on(site, host, before):
    wait_for(lambda: site.record().boot != before.boot, ORDER_S, "it boots again", 0.5)
    assert site.counts().count > before.count and site.owner()[0] is host


def test_a_host_is_cut_off_with_writes_under_way(site):
    lost, other = site.owner()
    before = site.counts()
    slow_down(lost, "web", 3)
    site.plug(lost, False)
    restarts_on(site, other, before)
    assert lost.is_on() and " --p--- " in lost.sh("xl list web")
    site.plug(lost)


def test_it_runs_on_the_other_host_after_a_crash(site):
    lost, other = site.owner()
    before = site.counts()
    lost.power_off()
    restarts_on(site, other, before)
