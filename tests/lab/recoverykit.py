# SPDX-License-Identifier: Apache-2.0
"""A small site with a repository, and the loss of its cluster."""

from __future__ import annotations

import json
import shutil
import subprocess
from pathlib import Path

from clusterkit import Cluster
from datakit import Disks, bare_guest
from guestfskit import make_appliance
from labkit import wait_for

PASSPHRASE = "correct horse battery"
SECRET = "it's a \"secret\" # 1"
MARKERS = {"web": ["web data"], "db": ["db system", "db data"], "app": ["app data"]}
RUNNING = ("app", "db", "web")


def say(cluster: Cluster, *words: str, node: str = "n1") -> subprocess.CompletedProcess:
    """libguestfs would try KVM, which a test machine may offer although it does not work."""
    guestfs = ("LIBGUESTFS_BACKEND_SETTINGS=force_tcg", f"LIBGUESTFS_PATH={cluster.lab.folder}/appliance")
    return cluster.node(node).exec("env", *guestfs, "domus", *words, check=False, timeout=300)


def install_guestfish() -> None:
    subprocess.run([Path(__file__).parents[2] / "packaging/deps.sh", "install", "files"], check=True)


def build_appliance(cluster: Cluster) -> None:
    install_guestfish()
    make_appliance(cluster.lab.folder / "appliance")


def create_repository(cluster: Cluster, name: str = "nas", passphrase: bool = True) -> Path:
    directory = cluster.lab.folder / "srv" / name
    directory.mkdir()
    (cluster.lab.folder / "srv/passphrase").write_bytes(f"{PASSPHRASE}\xa0 \r\n".encode("utf-8-sig"))
    cluster.ask("repository", "create", name, f"/srv/{name}", *(["--passphrase-file", "/srv/passphrase"] if passphrase else []))
    return directory


def await_stored(cluster: Cluster, directory: Path, holds) -> dict:
    """Waits for a complete configuration of which @holds is true."""
    def newest():
        files = sorted(directory.glob(".domus/*/2*.json"), key=lambda file: file.name)
        stored = json.loads(files[-1].read_text())["content"]["configuration"] if files else None
        return stored and holds(stored) and cluster.ask("repository", "list")[0]["configuration"]["complete"] and stored
    return wait_for(newest, 90, "the configuration is not stored", 0.2)


def build_site(cluster: Cluster) -> Path:
    """Three running guests, one of them an instance, with all that a configuration holds. Returns the repository."""
    disks, directory = Disks(cluster), create_repository(cluster)
    for volume in ("web", "db", "db-data", "base"):
        cluster.ask("volume", "create", volume, "1M", "--format", "qcow2" if volume == "db" else "raw")
    for guest, volumes in (("web", ["web"]), ("db", ["db", "db-data"]), ("base", ["base"])):
        cluster.ask("guest", "define", "-", stdin=bare_guest(guest, *volumes, nics=[{"bridge": "br0"}]))
    for number in (1, 2):
        disks.write("base", f"template {number}")
        cluster.ask("template", "create", "gold", "base", "--note", f"it's # {number}")
    cluster.ask("template", "rollback", "gold")
    cluster.ask("guest", "delete", "base", "--disks", "--yes")
    cluster.ask("template", "instance", "gold", "app", "--thin")
    for volume, marker in (("web", "web data"), ("db", "db system"), ("db-data", "db data"), ("app", "app data")):
        disks.write(volume, marker)
    cluster.ask("guest", "fact", "db", "tier=db", "weight=2", "roles=[a, b]", 'owner="the shop"')
    cluster.ask("node", "set", "n1", "rack=r1")
    cluster.ask("policy", "apply", "-", stdin="# why\nprefer db on node n1 weight 1\n")
    cluster.ask("alert", "set", "night", "/bin/true", f"token={SECRET}")
    cluster.ask("fence", "tune", "n1", "retries=2")
    cluster.ask("backup", "job", "set", "nightly", "guests=*", "daily=7", "at=02:30", "zone=Europe/Berlin")
    wait_for(lambda: len(list(directory.glob("*/*[0-9]/backup.json"))) == len(RUNNING), 90, "the job makes no first backups", 0.2)
    cluster.ask("guest", "start", *RUNNING)
    await_stored(cluster, directory, lambda stored: {guest["desired"] for guest in stored["guests"]} == {"running"})
    return directory


def lose_cluster(cluster: Cluster, keeps: tuple[str, ...]) -> None:
    """New hosts form a new cluster. Of the NAS only @keeps, below /srv, are left."""
    lab, aside = cluster.lab, cluster.lab.folder.with_name(f"{cluster.lab.name}-nas")
    for node in lab.nodes:
        node.crash()
    if lab.nas:
        lab.nas.exec("rpc.nfsd", "0")       # or each file would wait for a dead node's delegation
    aside.mkdir()
    for name in keeps:
        shutil.move(lab.folder / "srv" / name, aside / name)
    lab.up(len(lab.nodes))
    for name in keeps:
        shutil.rmtree(lab.folder / "srv" / name, ignore_errors=True)
        shutil.move(aside / name, lab.folder / "srv" / name)
    aside.rmdir()
    cluster.form_empty()


def is_back(cluster: Cluster) -> bool:
    disks = Disks(cluster)
    return ({guest["name"]: guest["state"] for guest in cluster.ask("guest", "list")} == dict.fromkeys(RUNNING, "running") and
            {name: disks.seen_by(name) for name in RUNNING} == MARKERS)
