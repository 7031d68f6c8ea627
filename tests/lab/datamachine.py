# SPDX-License-Identifier: Apache-2.0
"""Random sequences of an operator's commands, against a model of where each marker must still be.

Any command may be refused, and must then change nothing. Rules draw only numbers, so that a seed gives the same draws
whatever the cluster answers. With the programs of an earlier release, the commands that it lacks are just refused.
"""

from __future__ import annotations

import itertools
import json
import shutil
import subprocess
import time
from collections import Counter, deque
from dataclasses import dataclass, field

from hypothesis import HealthCheck, Phase, Verbosity, seed, settings, strategies
from hypothesis.stateful import RuleBasedStateMachine, rule, run_state_machine_as_test

from clusterkit import Cluster
from datakit import EMPTY, Disks, age_backups, bare_guest, end_chains, volumes_of
from labkit import DomusFailed, domus, wait_for
from labproc import patient
from taskkit import await_none, begin, strike

NAMES = ("web", "db", "mail", "files", "print", "wiki")
DAY_US = 86400 * 10**6
DAILY = 2
STEPS_OF_A_CLUSTER = 500
STEPS_OF_AN_EXAMPLE = 40
STEPS_OF_A_REPORT = 100
LIMIT = {"disks": 3, "snapshots": 3, "loose": 8, "backups": 12}
pick = strategies.integers(0, 59)


class Lost(AssertionError):
    """Data is gone, or a guest sees the wrong data."""


@dataclass
class Guest:
    uuid: str
    volumes: list[str]
    markers: list[str]
    snapshots: dict[str, dict[str, str]] = field(default_factory=dict)      # name -> volume -> marker


@dataclass
class Backup:
    directory: str
    uuid: str
    markers: list[str]
    scheduled: bool
    time_us: int
    full: str


@dataclass
class Tally:
    """What a whole run has done."""
    steps: int = 0
    done: Counter = field(default_factory=Counter)
    history: deque = field(default_factory=lambda: deque(maxlen=40))


class Over(BaseException):
    """Ends a run at once. After an Exception, Hypothesis would replay the failure, and so take its lab away."""


def choose(items, number):
    items = list(items)
    return items[number % len(items)] if items else None


def step(**draws):
    """Makes a rule of a method that returns whether it has had its effect."""
    def decorate(act):
        act.draws = draws
        return act
    return decorate


class Operator:
    """One life of a cluster."""

    def __init__(self, cluster: Cluster, tally: Tally) -> None:
        self.cluster, self.tally = cluster, tally
        cluster.rebuild()
        self.node = cluster.lab.nodes[0]
        self.disks = Disks(cluster)
        self.disks.create_own_pool()
        self.place = cluster.lab.folder / "srv/backup"
        self.site = cluster.lab.folder / "srv/site"
        self.place.mkdir()
        self.run("repository", "create", "nas", "/srv/backup")
        self.numbers = itertools.count(1)
        self.guests: dict[str, Guest] = {}
        self.loose: set[str] = set()        # markers that some volume must hold
        self.backups: dict[str, Backup] = {}
        self.template: list[str] = []
        self.unmounted = False
        self.volumes: dict[str, dict] = {}

    # ---- the cluster ----

    def run(self, *words: str, stdin: str | None = None):
        """The result, or None after a refusal."""
        try:
            result = domus(self.node, *words, stdin=stdin, timeout=180)
            self.tally.history.append(f"{self.node.name}: {' '.join(words)}")
            return result or True
        except DomusFailed as failed:
            self.tally.history.append(str(failed))
            if not 0 < failed.status < 5:
                raise
            return None

    def ask(self, *words: str):
        return domus(self.cluster.lab.nodes[0], *words)

    def fetch(self, name: str) -> Guest:
        shown = self.ask("guest", "show", name)
        return Guest(shown["uuid"], volumes_of(shown), [self.disks.read(volume) for volume in volumes_of(shown)])

    def names(self) -> set[str]:
        return {guest["name"] for guest in self.ask("guest", "list")}

    def await_rest(self) -> None:
        def rests():
            self.volumes = {f"{v['pool']}/{v['name']}": v for v in self.ask("volume", "list")}
            return not any(v["doing"] or v["state"] in ("creating", "deleting") for v in self.volumes.values())
        wait_for(rests, 90, "a volume stays busy", 0.05)

    def expect(self, name: str, markers: list[str]) -> None:
        """The guest has to see these from now on. What it no longer sees must stay in some volume."""
        self.await_rest()
        with self.disks.surveyed():
            now, before = self.fetch(name), self.guests.get(name)
            apart = self.held_apart(name, now)
        if now.markers != markers:
            raise Lost(f"{name} sees {now.markers}, not {markers}")
        if before:
            self.loose |= set(before.markers)
            now.snapshots = before.snapshots
        self.loose -= {EMPTY, *markers} - apart
        self.loose.discard(EMPTY)
        self.guests[name] = now

    def held_apart(self, name: str, now: Guest) -> set[str]:
        used = {v for other, guest in self.guests.items() if other != name for v in guest.volumes} | set(now.volumes)
        return {self.disks.read(v) for v in self.unused() if v not in used}

    def unused(self) -> list[str]:
        return [name for name, v in self.volumes.items() if v["state"] == "ready" and not v["guest"] and not v.get("templates")]

    def new_backups(self) -> None:
        with self.disks.surveyed():
            paths = self.disks.images.glob(self.place, "*/*[0-9]/backup.json")
        for path in paths:
            if path.parent.name not in self.backups:
                manifest = json.loads(path.read_text())
                self.backups[manifest["id"]] = Backup(manifest["guest"], manifest["definition"]["uuid"], list(self.guests[manifest["guest"]].markers),
                                                      manifest["scheduled"], manifest["time_us"], manifest["full"])
                self.compare_backup(path.parent, manifest)

    def compare_backup(self, directory, manifest) -> None:
        """These guests write nothing, so each disk still is as it was."""
        self.await_rest()
        for disk in manifest["disks"]:
            file = self.disks.file(f"{disk['pool']}/{disk['volume']}")
            if subprocess.run(["qemu-img", "compare", "-qU", "-f", file.suffix[1:], file, directory / f"{disk['name']}.qcow2"]).returncode:
                raise Lost(f"{directory} differs from {file}")

    def delete_chain(self, full: str) -> None:
        if self.run("backup", "delete", self.backups[full].directory, full, "--in", "/srv/backup"):
            self.backups = {key: backup for key, backup in self.backups.items() if backup.full != full}

    def backups_of(self, uuid: str) -> list[str]:
        return sorted(key for key, backup in self.backups.items() if backup.uuid == uuid)

    def may_expire(self, key: str) -> bool:
        backup = self.backups[key]
        last_of_day = {self.backups[one].time_us // DAY_US: one for one in self.backups_of(backup.uuid) if self.backups[one].scheduled}
        return (backup.scheduled and time.time() * 1e6 - backup.time_us >= DAY_US and
                key not in [last_of_day[day] for day in sorted(last_of_day)[-DAILY:]])

    # ---- what must hold ----

    def nothing_is_lost(self) -> None:
        self.await_rest()
        with self.disks.surveyed():
            self.check_volumes()
            self.check_backups()

    def check_volumes(self) -> None:
        for name, guest in self.guests.items():
            attached = {volume for volume, v in self.volumes.items() if v["guest"] == name}
            if attached != set(guest.volumes) or not all(map(self.disks.files, attached)):
                raise Lost(f"{name} has {attached}, not {guest.volumes}, or a file is gone")
            if (seen := [self.disks.read(volume) for volume in guest.volumes]) != guest.markers:
                raise Lost(f"{name} sees {seen}, not {guest.markers}")
            self.check_snapshots(guest)
        ready = [name for name, v in self.volumes.items() if v["state"] == "ready" and self.disks.files(name)]
        if missing := (self.loose | set(self.template)) - {EMPTY, *map(self.disks.read, ready)}:
            raise Lost(f"no volume holds {missing}")

    def check_snapshots(self, guest: Guest) -> None:
        directories, images = self.disks.directories("default") + self.disks.directories("own"), self.disks.images
        for name, parts in guest.snapshots.items():
            found = {images.read(file) for directory in directories for file in images.glob(directory, f"*@{name}.raw")}
            found |= {images.read(file, f"s-{name}") for directory in directories for file in images.glob(directory, "*.qcow2")
                      if f"s-{name}" in images.snapshots(file)}
            if missing := set(parts.values()) - found:
                raise Lost(f"snapshot {name} has lost {missing}")

    def check_backups(self) -> None:
        images = self.disks.images
        for key, backup in list(self.backups.items()):
            directory = self.place / backup.directory / key
            if not images.exists(directory) and self.may_expire(key):
                self.tally.done["expired"] += 1
                del self.backups[key]
            elif not images.exists(directory):
                raise Lost(f"backup {key} of {backup.directory} is gone")
            elif sorted(map(images.read, images.glob(directory, "disk*.qcow2"))) != sorted(backup.markers):
                raise Lost(f"backup {key} of {backup.directory} does not hold {backup.markers}")

    # ---- guests and disks ----

    def fill(self, name: str, disk: int) -> None:
        guest = self.guests[name]
        guest.markers[disk] = f"marker-{next(self.numbers)}"
        self.disks.write(guest.volumes[disk], guest.markers[disk])
        self.tally.history.append(f"write {guest.markers[disk]} to {guest.volumes[disk]} of {name}")

    @step(which=pick, kind=pick)
    def create(self, which, kind):
        name = choose([name for name in NAMES if name not in self.guests], which)
        volume = f"{'own' if kind % 3 == 2 else 'default'}/{name}"
        volume += f"-{next(self.numbers)}" if volume in self.volumes else ""
        if not name or not self.run("volume", "create", volume, "1M", "--format", "qcow2" if kind % 2 else "raw"):
            return False
        if not self.run("guest", "define", "-", stdin=bare_guest(name, volume)):
            return False
        self.expect(name, [EMPTY])
        self.fill(name, 0)
        return True

    @step(which=pick, disk=pick)
    def write(self, which, disk):
        name = choose(self.guests, which)
        self.fill(name, disk % len(self.guests[name].volumes))
        return True

    @step(which=pick)
    def add_disk(self, which):
        name = choose(self.guests, which)
        if len(self.guests[name].volumes) == LIMIT["disks"] or not self.run("guest", "disk", "add", name, "1M"):
            return False
        self.expect(name, self.guests[name].markers + [EMPTY])
        self.fill(name, -1)
        self.check_together(name)
        return True

    def check_together(self, name: str) -> None:
        if len({self.disks.file(volume).parent for volume in self.guests[name].volumes if volume.startswith("own/")}) > 1:
            raise Lost(f"no node reaches all disks of {name}")

    @step(which=pick)
    def remove_disk(self, which):
        name = choose(self.guests, which)
        guest = self.guests[name]
        if len(guest.volumes) == 1 or not self.run("guest", "disk", "remove", name, guest.volumes[-1]):
            return False
        self.expect(name, guest.markers[:-1])
        return True

    @step(which=pick, to=pick)
    def rename(self, which, to):
        name, new = choose(self.guests, which), choose([name for name in NAMES if name not in self.guests], to)
        if not new or not self.run("guest", "rename", name, new):
            return False
        self.guests[new] = self.guests.pop(name)
        return True

    @step(which=pick, to=pick)
    def clone(self, which, to):
        name, new = choose(self.guests, which), choose([name for name in NAMES if name not in self.guests], to)
        if not new or not self.run_beside(name, to % 3 == 0, "guest", "clone", name, new):
            return False
        self.expect(new, self.guests[name].markers)
        return True

    def run_beside(self, name: str, runs: bool, *words: str):
        """Runs a command, with @runs while that guest runs."""
        if runs:
            self.run("guest", "start", name)
        done = self.run(*words)
        if runs:
            self.ask("guest", "destroy", name)
        return done

    def follow_moves(self) -> None:
        self.await_rest()
        for name, guest in list(self.guests.items()):
            if not all(volume in self.volumes and self.volumes[volume]["guest"] == name for volume in guest.volumes):
                self.expect(name, guest.markers)
                self.check_together(name)

    @step(which=pick, disk=pick, kind=pick)
    def move(self, which, disk, kind):
        name = choose(self.guests, which)
        volume = choose(self.guests[name].volumes, disk)
        done = self.run_beside(name, kind % 2 == 0, "guest", "disk", "move", name, volume, "default" if volume.startswith("own/") else "own")
        self.follow_moves()
        return done

    @step()
    def drain_pool(self):
        done = self.run("pool", "drain", "own", "default")
        self.follow_moves()
        return done

    @step(which=pick, to=pick)
    def use_template(self, which, to):
        name, new = choose(self.guests, which), choose([name for name in NAMES if name not in self.guests], to)
        if not self.template:
            self.template = list(self.guests[name].markers) if self.run("template", "create", "base", name) else []
            return False
        if not new or not self.run("template", "instance", "base", new, *["--thin"][:which % 2]):
            return False
        self.expect(new, self.template)
        return True

    def forget_snapshots_on(self, volumes: list[str]) -> None:
        names = {one["name"] for volume in volumes for one in self.volumes[volume]["snapshots"]}
        for guest in self.guests.values():
            guest.snapshots = {name: parts for name, parts in guest.snapshots.items() if name not in names}

    @step(which=pick, kind=pick)
    def delete(self, which, kind):
        name = choose(self.guests, which)
        if len(self.guests) < 3 or not self.run("guest", "delete", name, *(["--disks", "--yes"] if kind % 2 else [])):
            return False
        guest = self.guests.pop(name)
        if kind % 2:
            self.forget_snapshots_on(guest.volumes)
        else:
            self.loose |= set(guest.markers) - {EMPTY}
        return True

    @step(which=pick)
    def tidy(self, which):
        unused = self.unused()
        doomed = [unused[(which + i) % len(unused)] for i in range(max(len(unused) - LIMIT["loose"], len(unused) > 2))]
        for volume in doomed:
            marker = self.disks.read(volume)
            if self.run("volume", "delete", volume):
                self.loose.discard(marker)
                self.forget_snapshots_on([volume])
        return doomed

    # ---- snapshots ----

    @step(which=pick)
    def snapshot(self, which):
        name, snapshot = choose(self.guests, which), f"s{next(self.numbers)}"
        guest = self.guests[name]
        if len(guest.snapshots) == LIMIT["snapshots"] and self.run("snapshot", "delete", name, oldest := next(iter(guest.snapshots))):
            del guest.snapshots[oldest]
        if len(guest.snapshots) == LIMIT["snapshots"] or not self.run("snapshot", "create", name, snapshot):
            return False
        guest.snapshots[snapshot] = dict(zip(guest.volumes, guest.markers))
        return True

    @step(which=pick, number=pick)
    def revert(self, which, number):
        name = choose([name for name, guest in self.guests.items() if guest.snapshots], which)
        if not name:
            return False
        guest = self.guests[name]
        snapshot = choose(guest.snapshots, number)
        parts = guest.snapshots[snapshot]
        overwritten = {self.disks.read(volume) for volume in parts if self.disks.files(volume)}
        if not self.run("snapshot", "revert", name, snapshot):
            return False
        self.expect(name, list(parts.values()))
        self.loose -= overwritten
        return True

    # ---- backups ----

    @step(which=pick)
    def back_up(self, which):
        name = choose(self.guests, which)
        if len(self.backups) >= LIMIT["backups"]:
            self.delete_chain(min(self.backups))
        done = self.run_beside(name, which % 7 == 2, "backup", "create", name, "--to", "/srv/backup", *["--compress"] * (which % 7 < 2))
        self.new_backups()
        return done

    @step(which=pick)
    def back_up_by_schedule(self, which):
        """A first schedule makes a backup at once, and retention follows it. Its daily time is far from now."""
        name = choose(self.guests, which)
        if which % 7 < 4:
            end_chains(self.place)
        self.run("backup", "schedule", name, "off")
        at = time.strftime("at=%H:%M", time.gmtime(time.time() + 43200))
        order = self.run("backup", "schedule", name, f"daily={DAILY}", at, "--to", "/srv/backup")
        if not order:
            return False

        def outcome():
            state = self.ask("guest", "show", name)["backups"]
            return not state["wanted"] and (state["fulfilled"] > order["index"] or state["retry_us"]) and state
        failed = wait_for(outcome, 90, "the schedule makes no backup", patient(0.05))["retry_us"]
        self.new_backups()
        return not failed

    @step(hours=strategies.sampled_from((1, 23, 25, 49)))
    def prune(self, hours):
        age_backups(self.place, hours)
        for backup in self.backups.values():
            backup.time_us -= hours * 3600 * 10**6
        return self.run("backup", "prune")

    def choose_restore(self, which: int, number: int) -> tuple[str, list[str], Backup] | None:
        """The guest, the command, and the backup that it must take."""
        key = choose(sorted(self.backups), which)
        if not key:
            return None
        backup = self.backups[key]
        name = next((name for name, guest in self.guests.items() if guest.uuid == backup.uuid), None)
        if name and number % 2:
            return name, ["backup", "restore", name], self.backups[self.backups_of(backup.uuid)[-1]]
        return name or backup.directory, ["backup", "restore", name or backup.directory, key, "--in", "/srv/backup"], backup

    @step(which=pick, number=pick)
    def restore(self, which, number):
        if not (chosen := self.choose_restore(which, number)) or not self.run(*chosen[1]):
            return False
        name, _, backup = chosen
        self.expect(name, backup.markers)
        self.check_together(name)
        if self.guests[name].uuid != backup.uuid:
            raise Lost(f"{name} is not the guest of its backup")
        return True

    @step(which=pick, number=pick, after_ms=strategies.integers(0, 400), how=pick)
    def interrupt_restore(self, which, number, after_ms, how):
        """The guest is as before, or wholly restored."""
        if not (chosen := self.choose_restore(which, number)):
            return False
        name, words, backup = chosen
        self.tally.history.append(f"{self.node.name}: {' '.join(words)}, interrupted in way {how % 4} after {after_ms} ms")
        child = begin(self.node, *words, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        try:
            child.wait(after_ms / 1000)
        except subprocess.TimeoutExpired:
            strike(self.cluster, self.node, child, ("agent", "ctrl-c", "command", "task")[how % 4])
        child.wait(180)
        self.cluster.settle(90)
        await_none(self.cluster)
        self.await_rest()
        if name in self.names():
            now = self.fetch(name).markers
            self.expect(name, now if name in self.guests and now == self.guests[name].markers else backup.markers)
        return child.returncode != 0

    # ---- sites ----

    @step()
    def export(self):
        """Leaves a site that later commands make stale."""
        shutil.rmtree(self.site, ignore_errors=True)
        if self.run("export", "site", "/srv/site"):
            changes = self.run("apply", "/srv/site", "--dry-run")
            if not changes or any(change["action"] in ("add", "change", "remove") for change in changes["changes"]):
                raise Lost(f"an exported site differs from its cluster: {changes}")
            lines = (self.site / "site").read_text().splitlines(keepends=True)
            (self.site / "site").write_text("".join(line for line in lines if not line.startswith("backup ")))
            return True
        self.site.mkdir()
        for name in self.guests:
            (self.site / f"{name}.json").write_text(self.node.exec("domus", "guest", "export", name).stdout)
        (self.site / "site").write_text("".join(f"volume {volume} 1M\n" for guest in self.guests.values() for volume in guest.volumes))
        return True

    @step()
    def apply(self):
        """A stale site may add and detach disks, and define guests. It swaps no disk for an older or empty one."""
        if not self.site.exists():
            return False
        volumes = set(self.volumes)
        done = self.run("apply", "/srv/site", "--yes")
        self.await_rest()
        for name in sorted(self.names()):
            now, before = self.fetch(name), self.guests.get(name)
            if before:
                self.check_swap(name, before, now)
            elif any(b.directory == name for b in self.backups.values()) and any(
                    marker == EMPTY and volume not in volumes for volume, marker in zip(now.volumes, now.markers)):
                raise Lost(f"apply has given {name}, which has a backup, an empty disk")
            self.expect(name, now.markers)
        return done

    def check_swap(self, name: str, before: Guest, now: Guest) -> None:
        born = {volume: self.volumes[volume].get("created", 0) for volume in before.volumes + now.volumes}
        for added, gone in itertools.product(set(now.volumes) - set(before.volumes), set(before.volumes) - set(now.volumes)):
            if born[added] <= born[gone] or self.disks.read(added) == EMPTY:
                raise Lost(f"apply has swapped {gone} of {name} for {added}")

    # ---- nodes ----

    @step(which=pick)
    def drain(self, which):
        name = choose(self.guests, which)
        started = self.run("guest", "start", name)
        node = self.ask("guest", "show", name)["node"]
        done = started and self.run("node", "drain", node, "--with-disks")
        self.ask("guest", "destroy", name)
        if node:
            self.ask("node", "activate", node)
        self.cluster.settle(90)
        return done

    @step()
    def toggle_mount(self):
        """The last node sees the bare mount point instead of the share."""
        self.cluster.lab.nodes[-1].exec("sh", "-c", "umount -n -l /srv/domus" if self.unmounted else
                                        "mkdir -p /var/lib/bare && mount -n --bind /var/lib/bare /srv/domus")
        self.unmounted = not self.unmounted
        self.tally.history.append(f"the last node's share is {'gone' if self.unmounted else 'back'}")
        return True

    @step(number=pick)
    def leave(self, number):
        """A host that has left is wiped, and joins again."""
        self.node = self.cluster.lab.nodes[1]
        if number % 3 or not self.run("cluster", "leave"):
            return False
        for file in (self.node.folder / "lib/own").glob("[!.]*"):
            file.unlink()
        domus(self.node, "cluster", "join")
        self.cluster.repair()
        return True

    @step(number=pick)
    def crash(self, number):
        self.tally.history.append(f"{self.node.name} {'loses its agent' if number % 4 else 'crashes'}")
        if number % 4:
            self.node.agent("kill")
        else:
            self.node.crash()
            self.unmounted &= self.node.name != self.cluster.lab.nodes[-1].name
        self.cluster.repair()
        return True


RULES = sorted(name for name, member in vars(Operator).items() if hasattr(member, "draws"))


def play(cluster: Cluster, steps: int, chosen_seed: int, tally: Tally, rules: list[str] = RULES) -> None:
    """Plays so many steps. Raises Lost, or what else has gone wrong; tally.history has the last commands.

    A new cluster takes seconds, so one serves many examples. Hypothesis picks other rules for each.
    """
    operator = None

    def take(name: str, node: int, **drawn: int) -> None:
        nonlocal operator
        if tally.steps % STEPS_OF_A_CLUSTER == 0:
            operator = Operator(cluster, tally)
            print(f"step {tally.steps}: a new cluster", flush=True)
        if len(operator.guests) < 2:
            name, drawn = "create", {"which": tally.steps, "kind": node}
        operator.node = choose(cluster.lab.nodes, node // 6)
        tally.steps += 1
        tally.done[name] += bool(getattr(operator, name)(**drawn))
        operator.nothing_is_lost()
        if tally.steps % STEPS_OF_A_REPORT == 0:
            print(f"seed {chosen_seed}: {tally.steps} steps", flush=True)

    def as_rule(name: str):
        def run(_, **drawn):
            try:
                take(name, **drawn)
            except Exception as error:
                raise Over(error) from error
            if tally.steps == steps:
                raise Over()
        run.__name__ = name
        return rule(node=pick, **getattr(Operator, name).draws)(run)

    machine = seed(chosen_seed)(type("Commands", (RuleBasedStateMachine,), {name: as_rule(name) for name in rules}))
    try:
        run_state_machine_as_test(machine, settings=settings(
            max_examples=steps, stateful_step_count=STEPS_OF_AN_EXAMPLE, deadline=None, database=None, phases=[Phase.generate],
            suppress_health_check=HealthCheck.all(), verbosity=Verbosity.quiet))
    except Over as over:
        if over.args:
            raise over.args[0] from None
