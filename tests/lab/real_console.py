# SPDX-License-Identifier: Apache-2.0
"""The browser tests that CI leaves out, and the pictures of all views: make check-console."""

import json
import os
import shutil
import subprocess

import pytest

import consolekit
import echoguest
import guardkit
import installkit
import test_console
import updatekit
from labkit import Lab, guest_address, wait_for
from recoverykit import install_guestfish
from shellkit import Shell
from slow_hung import START_AGENT, pack_agent

LAB_WISHES, empty, site = test_console.LAB_WISHES, test_console.empty, test_console.site


def test_pictures(site, cluster):
    consolekit.make_history(site)
    consolekit.playwright(site, "pictures")


def start_talking_guests(cluster, tmp_path):
    """One has Debian's guest agent and a host name of markup; the other reports on request that it is ready."""
    cluster.ask("volume", "create", "talker", "16M")
    pack_agent(tmp_path, cluster.disk("talker"))
    Shell(cluster, "talker").create(guest_agent=True, memory_mib=192)(f"hostname '<img src=x onerror=alert(1)>'; {START_AGENT}")
    cluster.define("ready", guest_agent=True)
    cluster.run("ready", on="n1")


def back_up_files(site, tree):
    install_guestfish()
    consolekit.allow_backup_files(site)
    (tree / "etc").mkdir(parents=True)
    (tree / "etc/<b>a & b #?%.txt").write_text("kept")
    site.admin("POST /volumes", pool="default", name="docs", size="8M")
    site.admin("POST /guests", name="docs", memory_mib=32, disks=[{"volume": "docs"}])
    subprocess.run(["mkfs.ext4", "-qF", "-d", tree, site.cluster.disk("docs")], check=True)
    site.admin("POST /guests/docs/backups", to="nas")


def test_sources(site, cluster, build, tmp_path):
    shutil.copy(installkit.make_iso(build, tmp_path), site.srv / "installer.iso")
    (site.srv / "old disk.raw").write_bytes(echoguest.disk())
    (site.srv / "old.cfg").write_text('name = "old"\ntype = "hvm"\nmemory = 32\ndisk = ["/var/lib/xen/old disk.raw,raw,hda,rw"]\n')
    (site.srv / "large.raw").write_bytes(echoguest.disk() + os.urandom(47 << 20))
    start_talking_guests(cluster, tmp_path)
    back_up_files(site, tmp_path / "tree")
    consolekit.playwright(site, "sources", READY_URL=f"http://{guest_address(cluster.numbers['ready'])}/ready")
    cluster.ask("guest", "destroy", "talker", "ready", "old")


def test_admin(site, cluster):
    updatekit.hosts(cluster, "", "", "empty qemu\n")
    consolekit.playwright(site, "admin")


@pytest.fixture
def guarded():
    lab = Lab(f"console-{os.getpid()}")
    try:
        yield guardkit.guarded(lab, web=True, xen=["n1", "n2", "n3"], token=1000)
    finally:
        lab.down()


def test_xen_with_the_guard(guarded):
    cluster = guarded
    wait_for(lambda: cluster.node_state("n2")["offers"], 60, "n2 offers nothing", 0.1)
    cluster.ask("volume", "create", "pv", "1M")
    spec = {"name": "pv", "hypervisor": "xen", "type": "pv", "memory_mib": 32, "disks": [{"volume": "pv"}]}
    cluster.ask("guest", "create", "-", "--on", "n2", stdin=json.dumps(spec))
    consolekit.playwright(consolekit.switch_on(cluster), "xen")
