# SPDX-License-Identifier: Apache-2.0
"""Two real Xen hosts that share no disk, and a domU on a volume that DRBD replicates (make check-xen)."""

import pytest

from copieskit import succeeds, wait_good
from vmlab_product import ORDER_S, domus
from xenlab import XenLab, define, form_cluster


@pytest.fixture(scope="module")
def machines(build):
    lab = XenLab(build, lun_mib=(512, 512))
    try:
        for host in lab.up(2):
            host.sh(f"echo 1 | tee /sys/bus/scsi/devices/*:0:0:{2 - host.number}/delete; "
                    f"vgcreate vg0 /dev/disk/by-id/wwn-0x5000c5000000000{host.number - 1}")
        form_cluster(lab.machines)
        domus(lab.machines[0], "pool create fast --drbd vg0:n1,n2")
        yield lab.machines
    finally:
        lab.down()


def test_a_domu_on_drbd_migrates(machines):
    """The counter is read from n1's disk, so after the migration it has come by DRBD."""
    first, second = machines
    domus(first, "volume create fast/web 8M")
    wait_good(first, "web")
    define(first, "web", disks=[{"pool": "fast", "volume": "web"}])
    domus(first, "guest start web --on n1")
    boot = first.lab.counts().boot
    domus(first, "guest migrate web n2")
    succeeds(first, "grep -q ro:Secondary/Primary /proc/drbd", ORDER_S)
    assert first.lab.counts()[1:] == (boot, 0, 0)
    domus(first, "guest destroy web")
    succeeds(second, "grep -q ro:Secondary/Secondary /proc/drbd", ORDER_S)
