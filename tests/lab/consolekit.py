# SPDX-License-Identifier: Apache-2.0
"""A small site for the web console's demo, tests and pictures, and Playwright on the lab's switch, from where it reaches nothing else."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

from guestfskit import lend_package_database
from labcore import SOURCE
from labkit import wait_for
from webkit import Web

WISHES = {"web": True, "agent_args": ["--memory-mib", "2048"]}
SPECS = SOURCE.parent / "console"
RULES = "# The two web servers never share a node.\napart web1 web2\nprefer db1 on node n3 weight 50\n"
# name: node, MiB. These are boot sectors, which cost no CPU time.
GUESTS = {"web2": ("n2", 128), "db1": ("n3", 512), "mail": ("n2", 256), "files": ("n1", 256), "wiki": (None, 128)}


def switch_on(cluster) -> Web:
    web = Web(cluster)
    web.await_nodes()
    return web


def populate(web: Web) -> None:
    """Six guests, of which web1 runs Linux, with rules, racks, a template and backups."""
    cluster = web.cluster
    (web.srv / "nas").mkdir()
    cluster.ask("repository", "create", "nas", "/srv/nas")
    (web.srv / "spare").mkdir()
    cluster.ask("pool", "create", "spare", "/srv/spare")
    for node, rack in (("n1", "a"), ("n2", "a"), ("n3", "b")):
        cluster.ask("node", "set", node, f"rack={rack}")
    for name, (_, mib) in GUESTS.items():
        web.echo_guest(name, nics=[{"bridge": "br0"}])
        cluster.ask("guest", "set", name, f"memory_mib={mib}")
    cluster.define("web1")
    cluster.ask("template", "create", "base", "wiki", "--note", "first version")
    cluster.ask("guest", "group", "mail", "shop")
    cluster.ask("usage", "on")
    cluster.ask("job", "create", "hello", "-", "operators=yes", "param.who=text:world", stdin='#!/bin/sh\necho "hello $DOMUS_PARAM_WHO"\n')
    cluster.ask("job", "run", "hello")
    cluster.ask("policy", "apply", "-", stdin=RULES)
    cluster.ask("backup", "job", "set", "nightly", "guests=*", "daily=7", "at=02:30")
    wait_for(lambda: all(guest["backups"]["last"] for guest in cluster.ask("guest", "list")), 120, "the job makes no first backups", 0.2)
    for name, (node, _) in GUESTS.items():
        if node:
            cluster.ask("guest", "start", name, "--on", node)
    cluster.run("web1", on="n1")


def allow_backup_files(web: Web) -> None:
    lend_package_database(web.cluster.node("n1"))


def make_history(web: Web) -> None:
    """A node's crash, and migrations."""
    cluster = web.cluster
    cluster.node("n3").crash()
    wait_for(lambda: (db1 := cluster.guest("db1"))["state"] == "running" and db1["node"] != "n3", 90, "db1 does not restart", 0.2)
    cluster.repair()
    web.await_nodes()
    cluster.ask("guest", "migrate", "db1", "n3", timeout=120)


def playwright(web: Web, spec: str, **variables: object) -> None:
    """Runs tests/console/SPEC.spec.js. ONLY in the environment chooses among its tests."""
    lab = web.cluster.lab
    modules = Path(os.environ.get("NODE_MODULES") or lab.build / "npm/node_modules")
    variables = {"NODE_PATH": modules, "BUILD": lab.build, "LAB_NAME": lab.name, "LAB_URL": web.url(), "LAB_PID": os.getpid(), "SPEC": spec, **variables}
    command = ["nsenter", f"--net=/proc/{lab.switch.life.pid}/ns/net", modules / ".bin/playwright", "test", f"/{spec}.spec.js",
               "--grep", os.environ.get("ONLY", ".")]
    done = subprocess.run(command, cwd=SPECS, env=os.environ | {name: str(value) for name, value in variables.items()},
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    print(done.stdout)
    assert done.returncode == 0, done.stdout[done.stdout.find("  1) "):]
