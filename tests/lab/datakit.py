# SPDX-License-Identifier: Apache-2.0
"""Disks with a marker in their first sector. Only qemu-img and qemu-io read and write them, never Domus."""

from __future__ import annotations

import json
import subprocess
from contextlib import contextmanager
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Iterator

from clusterkit import Cluster
from labkit import wait_for

OWN = "/var/lib/own"
EMPTY = ""


class Images:
    """Reads each state of a file once."""

    def __init__(self, scratch: Path) -> None:
        self.scratch = scratch / "marker.raw"
        self.known: dict[Path, tuple[tuple, dict]] = {}
        self.states: dict[Path, tuple] = {}     # see Disks.surveyed

    def exists(self, path: Path) -> bool:
        return path in self.states if self.states else path.exists()

    def glob(self, directory: Path, pattern: str) -> list[Path]:
        if not self.states:
            return list(directory.glob(pattern))
        top, depth = f"{directory}/", len(directory.parts) + pattern.count("/") + 1
        return [path for path in self.states if len(path.parts) == depth and fnmatchcase(str(path), top + pattern)]

    def cache(self, file: Path) -> dict:
        state = self.states.get(file) or ((stat := file.stat()).st_ino, stat.st_mtime_ns, stat.st_ctime_ns, stat.st_size)
        if self.known.get(file, (None,))[0] != state:
            self.known[file] = (state, {})
        return self.known[file][1]

    def read(self, file: Path, snapshot: str = "") -> str:
        """The marker of a raw or qcow2 file, or of a snapshot inside it."""
        cache = self.cache(file)
        if snapshot not in cache:
            subprocess.run(["qemu-img", "convert", "-U", "-f", file.suffix[1:], "-O", "raw", *(["-l", snapshot] if snapshot else []),
                            file, self.scratch], check=True)
            with self.scratch.open("rb") as raw:
                cache[snapshot] = raw.read(64).rstrip(b"\0").decode()
        return cache[snapshot]

    def snapshots(self, file: Path) -> list[str]:
        cache = self.cache(file)
        if None not in cache:
            info = subprocess.run(["qemu-img", "info", "-U", "--output=json", file], check=True, capture_output=True).stdout
            cache[None] = [one["name"] for one in json.loads(info).get("snapshots", [])]
        return cache[None]

    def write(self, file: Path, marker: str) -> None:
        self.scratch.write_bytes(marker.encode().ljust(512, b"\0"))
        subprocess.run(["qemu-io", "-f", file.suffix[1:], "-c", f"write -q -s {self.scratch} 0 512", file], check=True)
        self.known.pop(file, None)


class Disks:
    """The volumes of the shared pool `default`, and of the pool `own` on each node's own disk."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.images = Images(cluster.lab.folder)

    def create_own_pool(self) -> None:
        for node in self.cluster.lab.nodes:
            (node.folder / "lib/own").mkdir(exist_ok=True)
        self.cluster.ask("pool", "create", "own", OWN)
        wait_for(lambda: len(self.cluster.ask("pool", "show", "own")["sites"]) == len(self.cluster.lab.nodes), 40, "not all nodes see the pool", 0.1)

    @contextmanager
    def surveyed(self) -> Iterator[None]:
        """For checks that change nothing. A lab's kernels are slow to answer, so each lists all its files once."""
        lab = self.cluster.lab
        places = [(lab.nas, "/srv", lab.folder / "srv"), *((node, OWN, node.folder / "lib/own") for node in lab.nodes)] if lab.nas else []
        self.images.states = {view / name: state for place, top, view in places for name, state in place.kernel.call("survey", top).items()}
        try:
            yield
        finally:
            self.images.states = {}

    def directories(self, pool: str) -> list[Path]:
        lab = self.cluster.lab
        return [node.folder / "lib/own" for node in lab.nodes] if pool == "own" else [lab.folder / "srv/domus"]

    def files(self, volume: str) -> list[Path]:
        pool, name = volume.split("/") if "/" in volume else ("default", volume)
        return [file for directory in self.directories(pool) for kind in ("raw", "qcow2") if self.images.exists(file := directory / f"{name}.{kind}")]

    def file(self, volume: str) -> Path:
        """The copy that a migration has left goes a moment later."""
        found = self.files(volume)
        assert found, f"{volume} has no file"
        if len(found) > 1:
            self.images.states = {}
            found = wait_for(lambda: len(now := self.files(volume)) == 1 and now, 30, f"{volume} has several files", 0.05)
        return found[0]

    def read(self, volume: str) -> str:
        return self.images.read(self.file(volume))

    def write(self, volume: str, marker: str) -> None:
        self.images.write(self.file(volume), marker)

    def seen_by(self, guest: str) -> list[str]:
        return [self.read(volume) for volume in volumes_of(self.cluster.guest(guest))]


def volumes_of(guest: dict) -> list[str]:
    """POOL/NAME of the disks of a guest as `guest show` gives it."""
    return [f"{disk.get('pool', 'default')}/{disk['volume']}" for disk in guest["spec"].get("disks", [])]


def bare_guest(name: str, *volumes: str, **wishes: object) -> str:
    """A definition that starts at once, since it has nothing to boot."""
    disks = [dict(zip(("pool", "volume"), volume.split("/"))) if "/" in volume else {"volume": volume} for volume in volumes]
    return json.dumps({"name": name, "memory_mib": 32, "vnc": False, "disks": disks, **wishes})


def end_chains(directory: Path) -> None:
    """The next backup of each stopped guest is a full one, which retention judges by itself."""
    for path in directory.glob("*/*[0-9]/*.sums"):
        path.unlink()


def age_backups(directory: Path, hours: float) -> None:
    """Moves the clock, as retention sees it."""
    for path in directory.glob("*/*/backup.json"):
        manifest = json.loads(path.read_text())
        manifest["time_us"] -= int(hours * 3600e6)
        path.write_text(json.dumps(manifest))
