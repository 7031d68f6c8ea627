#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Domus beside xl on the same two emulated Xen hosts, in turns. The figures go to BUILD/figures/xen.json.

Both run the same PVH guest of 128 MiB, with one logical volume and one NIC. xl's volume is active beforehand; Domus maps its own.
create: the whole command, `domus guest start` or `xl create`. migrate: `domus guest migrate` with TLS, or `xl migrate` over ssh.
downtime: the longest pause of the guest's counter during a migration, read from outside.
"""

import os
import statistics
import sys
from pathlib import Path

sys.dont_write_bytecode = True
sys.path[:0] = [str(Path(__file__).resolve().parent.parent / name) for name in ("lab", ".")]

import figures  # noqa: E402
from labcore import build_folder  # noqa: E402
from labproc import wait_for  # noqa: E402
from labtext import address  # noqa: E402
from vmlab_product import ORDER_S  # noqa: E402
from xenlab import define, start_by_xl  # noqa: E402
from xenlab_site import XenSite  # noqa: E402

RUNS = int(os.environ.get("RUNS") or 3)
SSHD = """mkdir -p /run/sshd /root/.ssh; cd /root/.ssh; cp /etc/ssh/ssh_host_ed25519_key id_ed25519
cp /etc/ssh/ssh_host_ed25519_key.pub authorized_keys; echo StrictHostKeyChecking no >config; /usr/sbin/sshd"""


def timed(host, command):
    """Seconds, by the host's own clock."""
    out = host.sh(f"read a _ </proc/uptime; {command} >&2 || exit; read b _ </proc/uptime; echo $a $b", ORDER_S)
    began, ended = map(float, out.split())
    return ended - began


def time_migration(site, source, command):
    site.counts()
    site.witness.longest_gap_s = 0
    took = timed(source, command)
    site.counts()
    return took, site.witness.longest_gap_s


def run_domus(site):
    first, second = site.machines
    created = timed(first, "/opt/domus guest start web --on n1")
    migrated = time_migration(site, first, "/opt/domus guest migrate web n2")
    site.ask("guest", "destroy", "web")
    wait_for(lambda: not first.run("dmsetup ls | grep vg0").out, ORDER_S, "the source has cleared up", 1)
    return created, *migrated


def run_xl(site):
    first, second = site.machines
    for host in site.machines:
        host.sh("lvchange -ay vg0/web; udevadm settle")
    created = timed(first, "xl create -q /etc/xen/peer.cfg")
    migrated = time_migration(site, first, f"xl migrate peer {address(2)}")
    second.sh("xl destroy peer")
    for host in site.machines:
        host.sh("lvchange -an vg0/web")
    return created, *migrated


def figure(values, unit):
    return {"value": round(statistics.median(values), 2), "unit": unit, "runs": len(values),
            "min": round(min(values), 2), "max": round(max(values), 2)}


def measure(site, build):
    first, _ = site.boot()
    site.form()
    site.ask("volume", "create", "web", "8M")
    for host in site.machines:
        host.sh(SSHD)
    define(first, "web")
    start_by_xl(first, "peer", "web")
    first.sh("xl destroy peer; lvchange -an vg0/web")
    site.ask("guest", "start", "web", "--on", "n1")     # neither pays for the first reading of the kernel and the programs
    site.ask("guest", "destroy", "web")
    ours, theirs = zip(*((run_domus(site), run_xl(site)) for _ in range(RUNS)))
    found = {}
    for column, name in enumerate(("create", "migrate", "downtime")):
        found[f"xen.{name}_s"] = figure([run[column] for run in ours], "s")
        found[f"xen.{name}_xl_s"] = figure([run[column] for run in theirs], "s")
        found[f"xen.{name}_ratio"] = figure([one[column] / other[column] for one, other in zip(ours, theirs)], "ratio")
    for name, value in found.items():
        print(name, value)
    figures.write(build, "xen", found)


def main():
    site = XenSite(build_folder())
    try:
        measure(site, build_folder())
    finally:
        site.down()


if __name__ == "__main__":
    main()
