#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""make demo-xen: a real domU is started, migrated live, and recovered after its host's crash."""

import signal
import sys
import time

from demo import interrupted, on_signals
from demo_text import heading, say, shown, tell
from labcore import build_folder
from labproc import wait_for
from vmlab_product import ORDER_S
from xenlab import define
from xenlab_site import XenSite


def run(host, command):
    shown(host.name, command, host.sh(f"PATH=/opt:$PATH; {command}", ORDER_S))


def show_counter(site):
    record = site.counts()
    say(f"read from outside: the guest has counted to {record.count}, in its boot {record.boot % 0x10000:04x}", "green")
    return record


def demonstrate(site):
    heading("1. Two Xen hosts and an arbiter")
    tell("The hosts are emulated, so all takes many times as long as on hardware. They share a volume group, and have no "
         "fence device: their watchdogs guard them. They need about two minutes to boot.")
    first, second = site.boot()
    site.form()
    site.ask("volume", "create", "web", "8M")
    run(first, "domus node list")

    heading("2. A domU starts")
    tell("It is a PVH guest that counts on its disk, and notices any other writer.")
    define(first, "web")
    run(first, "domus guest start web --on n1")
    run(first, "xl list")
    started = show_counter(site)

    heading("3. It migrates live, encrypted")
    run(first, "domus guest migrate web n2")
    run(second, "xl list")
    moved = show_counter(site)

    heading("4. Its host crashes")
    second.power_off()
    crashed = time.monotonic()
    tell("n2 has lost its power. n1 waits until n2's watchdog must have reset it, and then starts the guest.")
    wait_for(lambda: site.record().boot != moved.boot, ORDER_S, "the guest boots again", 0.5)
    say(f"the guest writes again {time.monotonic() - crashed:.0f} s after the crash")
    run(first, "domus guest list")
    recovered = show_counter(site)

    faults = (site.witness.double_runs, site.witness.late_writes, recovered.errors)
    heading("Double runs: %d. Late writes: %d. Disk errors: %d." % faults)
    return moved.boot == started.boot and not any(faults)


def main():
    site = XenSite(build_folder())
    on_signals(interrupted)
    try:
        return 0 if demonstrate(site) else 1
    except KeyboardInterrupt:
        print("demo-xen: interrupted", file=sys.stderr)
        return 128 + signal.SIGINT
    finally:
        on_signals(signal.SIG_IGN)
        site.down()


if __name__ == "__main__":
    sys.exit(main())
