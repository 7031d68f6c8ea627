# SPDX-License-Identifier: Apache-2.0
"""`domus cluster update` over three hosts, and its apt program. slow_update.py has the troubles."""

from __future__ import annotations

import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from clusterkit import Cluster
from labkit import Lab
from updatekit import SOURCE, hosts


def test_each_host_gets_what_it_needs(lab: Lab) -> None:
    """The leader reboots and gets its guest back. The next host's agent restarts under its program and under the person's command."""
    cluster = Cluster(lab)
    cluster.form()
    boot = cluster.run("web1", on="n1").boot
    n1, n2, n3 = hosts(cluster, "keep vim\nreboot linux-image\n", "keep domus-agent\n", "")
    assert [" ".join(line.split()) for line in n3.update("--dry-run").stdout.splitlines()[-4:-1]] == [
        "n1 1 would leave and return yes linux-image, vim", "n2 - no domus-agent", "n3 - no nothing new"]
    assert not n1.changes()
    n2.hold.touch()
    assert n1.update("--no-wait").returncode == 0
    watcher = ThreadPoolExecutor().submit(n2.update)
    n1.reboot()
    n2.await_call("install all keep")
    assert "UPDATE: n2 (2 of 3) installs" in n2.node.exec("domus", "status").stdout
    n2.node.agent("restart")
    n2.hold.unlink()
    assert watcher.result().stdout.endswith("the update is done\n"), watcher.result()
    assert [host.changes() for host in (n1, n2, n3)] == [["install all empty", "reboot"], ["install all keep"], []]
    assert (cluster.guest()["node"], cluster.page().boot, cluster.settle()["alarms"]) == ("n1", boot, [])


def test_the_apt_program(tmp_path: Path) -> None:
    """It finds only stand-ins for apt and dpkg, and has a /run of its own."""
    plan, calls = tmp_path / "plan", tmp_path / "calls"
    for name, text in {"apt-get": f'case $* in *--simulate*) cat {plan} ;; *) echo "$*" >{calls} ;; esac', "dpkg": "",
                       "systemctl": f'echo "$*" >{calls}',
                       "dpkg-query": "echo installed domus-agent; echo config-files domus-resource-agents"}.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{text}\n")
        (tmp_path / name).chmod(0o755)
    for name in ("cat", "grep", "sed", "sort", "touch"):
        (tmp_path / name).symlink_to(f"/bin/{name}")

    def run(words: str) -> tuple[int, list[str]]:
        script = f"mount -n -t tmpfs run /run && PATH={tmp_path} {SOURCE}/agentd/daemon/update/domus-update-apt {words}"
        done = subprocess.run(["unshare", "--mount", "sh", "-c", script], capture_output=True, text=True, check=False)
        return done.returncode, done.stdout.splitlines()

    assert run("look all") == (1, [])
    plan.write_text("Reading package lists...\nInst vim:i386 [1] (2 Debian [i386])\nInst linux-image-6.1 (2 Debian [amd64])\n"
                    "Conf vim:i386 (2 Debian [i386])\nConf qemu-system-x86 (2 Debian [amd64])\n")
    assert run("look all") == (0, ["reboot linux-image-6.1", "empty qemu-system-x86", "keep vim"])
    assert run("install all keep") == (1, []) and calls.read_text().endswith(" update\n")
    assert run("install all empty") == (0, ["reboot"]) and calls.read_text().endswith("confold --with-new-pkgs upgrade\n")
    plan.write_text("Inst domus-agent [1] (2 local [amd64])\n")
    assert run("install domus keep") == (0, []) and calls.read_text().endswith("--only-upgrade install domus-agent\n")
    plan.write_text("Inst libknet1 [1] (2 Debian [amd64])\n")
    assert run("install all empty") == (0, []) and calls.read_text() == "try-restart corosync.service\n"
    assert run("install vim") == (2, [])
