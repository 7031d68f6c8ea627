# SPDX-License-Identifier: Apache-2.0
"""Installations in a volume group that node machines share (make check-vm)."""

from labproc import wait_for
from vmlab_product import domus, form

MACHINES = {"memory_mib": 768}
WAIT_S = 180
# The head of a bootable ISO is enough here: no installer has to run.
MAKE_ISO = r"""
put() { printf "$2" | dd of=/run/cd.iso bs=1 seek="$1" conv=notrunc status=none; }
truncate -s 1026K /run/cd.iso
put 32768 '\001CD001'; put 34816 '\000CD001\001EL TORITO SPECIFICATION'; put 34887 '\022'; put 36864 '\001'; put 36896 '\210'
"""


def test_guests_share_an_iso_and_one_begins_anew(machines):
    def runs(name, attempt):
        guest = domus(first, f"guest show {name}")
        return guest["state"] == "running" and guest["installation"] == {"attempt": attempt, "phase": "running"}

    first, second = form(machines, guests=True)
    first.sh(MAKE_ISO)
    domus(first, "image import /run/cd.iso fast/cd")
    for name, node in (("a", "n1"), ("b", "n2")):
        first.sh(f"/opt/domus guest install {name} --media cd --os generic --memory 32M --disk-size 16M --on {node} --no-wait vnc=off", WAIT_S)
        wait_for(lambda: runs(name, 1), WAIT_S, f"{name} runs", 1)
    second.power_off()
    wait_for(lambda: first.run("/opt/domus ledger force --verified-off n2 --yes").status == 0, WAIT_S, "n1 goes on alone", 2)
    wait_for(lambda: runs("b", 2), WAIT_S, "b begins anew", 1)
    assert "b-unfinished-" in first.sh("lvs vg0")
