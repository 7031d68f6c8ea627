# SPDX-License-Identifier: Apache-2.0
"""Debian 13's packages of Domus on its Xen 4.20 (make check-xen)."""

import pytest

import debroot
import xenlab_image
from vmlab_product import domus
from xenlab import XenLab, built, form, start_by_xl


@pytest.fixture(scope="module")
def machines(build, tmp_path_factory):
    root, libraries = tmp_path_factory.mktemp("root"), set()
    for deb in debroot.repository(build, "trixie").glob("*.deb"):
        debroot.run("dpkg-deb", "-x", deb, root)
        libraries |= {name for name in debroot.named("Depends", debroot.run("dpkg-deb", "-f", deb)) if name.startswith("lib")}
    programs = tuple(next(root.glob(f"usr/*bin/{ours.name}")) if ours.parent.name == "bin" else ours for ours in built())
    lab = XenLab(build, programs, xenlab_image.get(build / "cache/xenlab-trixie", "trixie", tuple(sorted(libraries))))
    try:
        form(lab.up(1))
        yield lab.machines
    finally:
        lab.down()


def test_a_domain_is_adopted_saved_backed_up_and_stopped(machines):
    host = machines[0]
    assert "xen-version:4.20" in domus(host, "node show n1")["offers"]
    domus(host, "volume create web 8M")
    start_by_xl(host, "web", "web")
    boot = host.lab.counts().boot
    for words in ("guest adopt web", "guest save web", "guest start web", "backup create web --to /srv"):
        domus(host, words)
    assert host.lab.counts()[1:] == (boot, 0, 0)
    assert "powered itself off" in domus(host, "guest stop web")["reason"]
