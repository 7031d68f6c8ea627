# SPDX-License-Identifier: Apache-2.0
"""A lab: nodes of a cluster on one machine, each with namespaces of its own, and a switch between them.

Everything of a lab lies in its folder, BUILD/lab/NAME:
    config.json        what `up` was asked for
    switch/ n1/ ...    life (pid and network namespace), control (socket of lab_node), holder.log
    n1/etc lib log     the node's /etc/corosync, /var/lib, /var/log; they outlive its boots
    n1/secrets         its /etc/domus
    n1/agentd.log      what the node's agent says;  n1/fault  how its power switch is to fail
    n1/board cgroup    with a guard: its watchdog (labboard.py, labwatch.py), and where it sees its cgroup
    srv/domus          seen by all nodes as /srv/domus: the shared storage
    cuts               cables that are cut;  power  the program by which fence_lab switches a node on
    nas/               with LAB_SHARE: the NAS (labnas.py). Then it and each node have a kernel of their own (labkernel.py)
Nothing of it is in the host's own namespaces but the processes, a cgroup for each node with a guard, and the views of those kernels' disks.
"""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import shlex
import shutil
import signal
import socket
import subprocess
import sys
from pathlib import Path
from typing import Iterator

import labboard
import labempty
import labkernel
import labnas
import labstate
import labtext
import labuml
from labproc import (Life, LabError, all_pids, arguments_of, ask_holder, connect_to, end_process, inner_pid, is_alive, is_fork, is_stopped,
                     is_traced, is_zombie, name_of, parent, patient, processes_in, read_life, send_signal, stat_fields, wait_for)

SOURCE = Path(__file__).resolve().parent
SWITCH = "switch"
DAEMONS = {"agent": "domus-agentd", "corosync": "corosync", "guardd": "domus-guardd", "webd": "domus-webd"}
WEB_USER = "www-data"       # every Debian has it
UNITS = {"corosync": "corosync", "domus-agentd": "agent"}
LOGS = {"agent": "agentd.log", "corosync": "corosync.out", "guardd": "guardd.log", "webd": "webd.log"}
DEFAULTS = {"nodes": 0, "token": 1000, "token_coefficient": 0, "agents": True, "agent_args": [],
            "links": 1, "link_mode": "active", "conf_edits": [], "quorate": True, "guard": False, "empty": False, "share": "", "kernel": ""}
SHARE_TOKEN = 3000          # as `domus setup` has it; a user-mode Linux has one CPU, and waits for its disk with it


def build_folder() -> Path:
    """Where the programs are and labs live: BUILD, or build in the source tree."""
    return Path(os.environ.get("BUILD") or SOURCE.parent.parent / "build").resolve()


def require_root() -> None:
    """Namespaces need it."""
    if os.geteuid() != 0:
        raise LabError("a lab needs root: it makes network namespaces")


def check_share(config: dict) -> None:
    """Refuses what a lab with kernels cannot do, and installs what it needs."""
    if config["share"] not in labnas.MOUNTS:
        raise LabError(f"{config['share']!r} is no share: {', '.join(labnas.MOUNTS)}")
    if config["guard"] or config["empty"] or config["links"] > 1:
        raise LabError("a lab with a share has no guard, no empty hosts and no second link")
    labuml.install()


class Place:
    """A set of namespaces of the lab: a node, or the switch."""

    def __init__(self, lab: Lab, name: str) -> None:
        self.lab = lab
        self.name = name
        self.folder = lab.folder / name

    @property
    def life(self) -> Life:
        """The present life; fails when the power is off."""
        life = read_life(self.folder)
        if life is None or not is_alive(life):
            raise LabError(f"{self.name} is off: try lab boot {self.name}")
        return life

    @property
    def is_on(self) -> bool:
        """True while the place has its namespaces."""
        return is_alive(read_life(self.folder))

    @property
    def kernel(self) -> labkernel.Kernel | None:
        """Its own, if it does not run on this machine's."""
        return labkernel.Kernel(self) if (self.folder / labkernel.DISK).exists() else None

    def processes(self) -> list[int]:
        """All processes that run in the place."""
        return self.kernel.processes() if self.kernel else self.outer_processes()

    def outer_processes(self) -> list[int]:
        """Those that this machine can signal. A user-mode Linux traces its processes, and panics if one of them gets SIGCONT."""
        return [pid for pid in processes_in(self.life) if not is_zombie(pid) and not (self.kernel and is_traced(pid))]

    def command(self, *arguments: str) -> list[str]:
        """The command line that runs a command in the place."""
        if self.kernel:
            return self.kernel.command(*arguments)
        return ["nsenter", f"--net=/proc/{self.life.pid}/ns/net", "--", *arguments]

    def environment(self) -> dict[str, str]:
        """What programs in the lab find in their environment."""
        programs = self.lab.build / "bin"
        path = os.environ.get("PATH", "/usr/bin:/bin")
        return {**os.environ, "BUILD": str(self.lab.build), "LAB_DIR": str(self.lab.folder),
                "DOMUS_SSH": "",        # the caller's ssh may know real hosts by the names of our nodes
                "DOMUS_HOST": "",
                "PATH": f"{programs}:/usr/sbin:/sbin:{path}"}

    def exec(self, *arguments: str, check: bool = True, timeout: float = 60,
             stdin: str | None = None) -> subprocess.CompletedProcess:
        """Runs a command in the place; returns its output and status."""
        done = subprocess.run(self.command(*arguments), env=self.environment(), timeout=patient(timeout), text=True,
                              input=stdin, stdin=None if stdin is not None else subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        if check and done.returncode != 0:
            said = (done.stderr or done.stdout).strip()
            raise LabError(f"{self.name}: {shlex.join(arguments)}: status {done.returncode}: {said}")
        return done

    def shell(self, script: str) -> None:
        """Runs a shell script in the place."""
        self.exec("sh", "-s", stdin=script)

    def start(self, log: str, *arguments: str) -> int:
        """Starts a program that goes on by itself; returns its pid."""
        if self.kernel:
            return self.kernel.start(self.folder / log, list(arguments))
        return ask_holder(self.folder, self.folder / log, list(arguments))

    def pid_of(self, pid: int) -> int:
        """What the functions of labproc.py call a process that the place itself calls @pid."""
        return inner_pid(self.life.pid, pid) if self.kernel else pid

    @property
    def anchor(self) -> int:
        """A process that has the place's mounts and network for as long as the place is on."""
        return self.pid_of(1) if self.kernel else self.life.pid

    def connect(self, path: str, timeout_s: float | None = None) -> socket.socket:
        """A connection to one of its UNIX sockets."""
        return connect_to(self.anchor, path, timeout_s)

    def power_on(self, number: int) -> None:
        """Gives it fresh namespaces and a cable, and starts its kernel if it has one."""
        if self.is_on:
            raise LabError(f"{self.name} is on already")
        self.power_off()        # what an ended first process may have left
        old = read_life(self.folder)
        self.lab.switch.start("nodes.log", str(self.lab.program("lab_node")), str(self.folder), self.name)
        self.wait_for_life(old)
        self.lab.switch.shell(labtext.cable(self.name, number, self.life.pid))
        if self.kernel:
            self.kernel.power_on(number)

    def wait_for_life(self, old: Life | None) -> None:
        """Waits until lab_node has written down a new life."""
        wait_for(lambda: read_life(self.folder) not in (None, old) and self.is_on, 10,
                 f"{self.name}: its first process did not come up (see {self.folder}/holder.log)", 0.001)

    def power_off(self, faults: bool = False) -> None:
        """Ends all processes of the place at once."""
        subprocess.run([self.lab.program("fence_lab"), f"lab_dir={self.lab.folder}", f"port={self.name}",
                        "action=off", f"faults={'yes' if faults else 'no'}"], check=True)


class Nas(Place):
    """The file server of a lab with a share."""

    def __init__(self, lab: Lab) -> None:
        super().__init__(lab, labnas.NAME)

    def prepare(self) -> None:
        """What lies in the lab's srv moves to its disk."""
        self.folder.mkdir()
        labkernel.make_disk(self.folder, self.lab.folder / "srv")

    def boot(self) -> None:
        """Switches it on, and returns when it serves."""
        self.power_on(labnas.NUMBER)
        self.come_up()

    def come_up(self) -> None:
        """The rest of a boot, after power_on."""
        self.kernel.await_boot("/srv", self.lab.folder / "srv")
        self.shell(f"exec >>{shlex.quote(str(self.folder))}/servers.log 2>&1\n" + labnas.servers(self.folder, self.lab.config["share"]))

    def export(self, options: str = labnas.OPTIONS) -> None:
        """Changes the options of its NFS export; without any, it exports nothing."""
        self.shell(labnas.export(options))


class Node(Place):
    """One node of the cluster."""

    def __init__(self, lab: Lab, number: int) -> None:
        super().__init__(lab, f"n{number}")
        self.number = number
        self.address = labtext.address(number)
        self.board = self.folder / "board"
        self.slice = self.folder / "cgroup/guests"

    def command(self, *arguments: str) -> list[str]:
        if self.kernel:
            return super().command(*arguments)
        return ["nsenter", "-t", str(self.life.pid), "-m", "-u", "-n", "--", *arguments]

    def prepare(self, corosync_conf: str) -> None:
        """Makes the node's folders: they stand for its disk."""
        for folder in ("mnt", "etc", "lib/corosync", "lib/domus", "lib/pacemaker", "log/corosync"):
            (self.folder / folder).mkdir(parents=True, exist_ok=True)
        (self.folder / "etc/corosync.conf").write_text(corosync_conf)
        if self.lab.config["empty"]:
            labempty.prepare(self.folder, self.lab.name, self.number, self.lab.build)
        if Path("/var/lib/usbutils").is_dir():      # libosinfo reads its usb.ids
            shutil.copytree("/var/lib/usbutils", self.folder / "lib/usbutils", dirs_exist_ok=True)
        if self.lab.config["share"]:
            labkernel.make_disk(self.folder, self.folder / "lib")

    def boot(self) -> None:
        """Switches the node on: fresh namespaces, an empty /run, corosync and the agent."""
        self.power_on(self.number)
        self.come_up()

    def furnish(self) -> None:
        """Gives its namespaces their mounts and addresses."""
        if self.lab.config.get("guard"):
            self.fit_board()
        script = labtext.node_setup(self.folder, self.lab.folder / "srv", self.lab.build, self.number)
        self.shell(labempty.mounts(self.folder, self.lab.build) + script + labempty.NETWORK if self.lab.config.get("empty") else script)
        if self.lab.config["links"] > 1:
            self.lab.switch.shell(labtext.second_cable(self.name, self.number, self.life.pid))
            self.shell(labtext.second_setup(self.number))

    def furnish_kernel(self) -> None:
        """The same for a kernel of its own."""
        self.kernel.await_boot("/var/lib", self.folder / "lib")
        self.shell(labtext.kernel_setup(self.folder, self.number) + labnas.node_mounts(self.lab.config["share"], self.folder, self.lab.folder / "srv"))

    def come_up(self) -> None:
        """The rest of a boot, after power_on."""
        self.furnish_kernel() if self.kernel else self.furnish()
        if self.is_enabled("corosync"):
            self.daemon("corosync", "start")
        if self.lab.config.get("guard"):
            self.daemon("guardd", "start")
        if self.lab.config["agents"] and self.is_enabled("domus-agentd"):
            self.daemon("agent", "start")
        if self.lab.config.get("web"):
            self.daemon("webd", "start")

    def is_enabled(self, unit: str) -> bool:
        """Whether a boot starts the unit."""
        return not self.lab.config.get("empty") or (self.folder / "root/enabled" / unit).exists()

    def fit_board(self) -> None:
        """Gives this life a fresh cgroup, a watchdog, and the process outside that plays it."""
        cgroup = labboard.cgroup_of(self.folder)
        labboard.make_board(self.board)
        labboard.remove_cgroup(cgroup)
        cgroup.mkdir()
        self.slice.parent.mkdir(exist_ok=True)
        self.exec("mount", "-n", "--bind", str(cgroup), str(self.slice.parent))
        self.keep_down("guardd")
        self.keep_down("agent")
        self.lab.switch.start("watch.log", "/usr/bin/python3", "-B", str(SOURCE / "labwatch.py"), self.lab.name, self.name,
                              str(self.life.pid))

    def crash(self) -> None:
        """The power fails."""
        self.power_off()

    def daemon_pid(self, daemon: str) -> int:
        """The pid of the node's corosync or agent, 0 when it does not run. Their children do not count, even as orphans."""
        starter = self.kernel.starter() if self.kernel else self.life.pid
        pids = [pid for pid in self.processes() if name_of(pid) == DAEMONS[daemon] and not is_fork(pid) and parent(pid) == starter and not is_zombie(pid)]
        return pids[0] if pids else 0

    def daemon_command(self, daemon: str) -> list[str]:
        """How a daemon of the node is started."""
        if daemon == "corosync":
            return ["corosync", "-f"]
        if daemon == "webd" and (root := os.environ.get("LAB_WEBD_ROOT")):      # another release's libraries
            return ["chroot", f"--userspec={WEB_USER}:{WEB_USER}", root, "/var/tmp/domus/bin/domus-webd"]
        if daemon == "webd":        # the build directory may be closed to others
            return ["env", "-C", str(self.lab.build / "bin"), "setpriv", "--reuid", WEB_USER, "--regid", WEB_USER, "--clear-groups", "./domus-webd"]
        xen = ["--xen", str(self.lab.program("domus-xen-fake"))] if self.name in self.lab.config.get("xen", ()) else []
        if daemon == "guardd":
            return labboard.guardd_command(self.lab.build, self.board, Path("/run/domus"), self.slice) + xen
        cgroup = ["--cgroup", str(self.slice)] if self.lab.config.get("guard") else []
        web = ["--web-user", WEB_USER] if self.lab.config.get("web") else []
        memory = ["--memory-mib", str(labkernel.GUESTS_MIB)] if self.kernel else []
        return [str(self.agent_program()), *memory, *cgroup, *xen, *web, "--run-dir", "/run/domus", "--state-dir", "/var/lib/domus",
                "--fence-dir", str(self.lab.build / "bin"), "--secrets-dir", str(self.folder / "secrets"), *self.lab.config["agent_args"]]

    def agent_program(self) -> Path:
        """The agent of this build, unless `install` has named another one."""
        link = self.folder / "agent"
        return link.readlink() if link.is_symlink() else self.lab.program("domus-agentd")

    def install(self, agent: Path | None) -> None:
        """Which agent the node starts from now on; None: that of this build."""
        link = self.folder / "agent"
        link.unlink(missing_ok=True)
        if agent:
            link.symlink_to(agent)

    def daemon(self, daemon: str, verb: str) -> int:
        """start, stop, kill or restart; returns the pid that now runs, 0 for none."""
        if verb != "kill":
            self.keep_down(daemon)
        pid = self.daemon_pid(daemon)
        if verb in ("stop", "kill", "restart") and pid:
            end_process(pid, signal.SIGKILL if verb == "kill" else signal.SIGTERM, 20)
            pid = 0
        if verb in ("start", "restart") and not pid:
            pid = self.start(LOGS[daemon], *self.daemon_command(daemon))
        if verb in ("start", "restart"):
            (self.folder / f"{daemon}.stopped").unlink(missing_ok=True)
        return pid

    def keep_down(self, daemon: str) -> None:
        """A lab with a guard restarts its agents and guardds. This ends that until the daemon's next start."""
        (self.folder / f"{daemon}.stopped").touch()

    def revive(self, daemon: str) -> int:
        """Starts a daemon that should run and does not; returns its pid, or 0 if it is not to run now."""
        if (self.folder / f"{daemon}.stopped").exists() or is_stopped(self.life.pid):
            return 0
        return self.daemon_pid(daemon) or self.start(LOGS[daemon], *self.daemon_command(daemon))

    def agent(self, verb: str) -> int:
        """start, stop, kill or restart."""
        return self.daemon("agent", verb)

    def corosync(self, verb: str) -> int:
        """start, stop, kill or restart."""
        return self.daemon("corosync", verb)

    def pause(self) -> None:
        """Stops all of the node's processes where they stand, as a virtual machine can be stopped."""
        def stop() -> bool:
            running = [pid for pid in self.outer_processes() if not is_stopped(pid)]
            for pid in running:
                send_signal(pid, signal.SIGSTOP)
            return not running
        wait_for(stop, 10, f"{self.name} does not stop", 0.001)

    def resume(self) -> None:
        """Lets them go on; the holder last, so that it sees no more than it would have."""
        for pid in sorted(self.outer_processes(), key=lambda pid: pid == self.life.pid):
            send_signal(pid, signal.SIGCONT)

    def fault(self, kind: str) -> None:
        """How the node's power switch is to fail: fail, hang, lie, in-band (needs the cable); none."""
        path = self.folder / "fault"
        if kind == "none":
            path.unlink(missing_ok=True)
        else:
            path.write_text(kind + "\n")

    def quorum(self) -> tuple[bool, int]:
        """What corosync says on this node: whether it is quorate, and with how many members."""
        done = self.exec("corosync-quorumtool", "-s", check=False)
        words = dict(line.split(":", 1) for line in done.stdout.splitlines() if ":" in line)
        return words.get("Quorate", "").strip() == "Yes", int(words.get("Nodes", "0"))

    def logs(self) -> dict[str, Path]:
        """The node's logs by name."""
        return {"agentd": self.folder / "agentd.log", "corosync": self.folder / "log/corosync/corosync.log",
                "guardd": self.folder / "guardd.log",
                "corosync output": self.folder / "corosync.out", "first process": self.lab.switch.folder / "nodes.log"}

    def guests(self) -> list[int]:
        """The QEMU processes of the node's guests. Those with which an agent probes the host have no UUID."""
        def is_guest(arguments: list[str]) -> bool:
            return "-uuid" in arguments and os.path.basename(arguments[0]).startswith("qemu-system-")
        return [pid for pid in self.processes() if is_guest(arguments_of(pid))]

    def status(self) -> dict[str, object]:
        """What `lab status` shows of the node."""
        if not self.is_on:
            return {"power": "off"}
        paused = stat_fields(self.life.pid)[:1] == ["T"]
        return {"power": "paused" if paused else "on", "pid": self.life.pid,
                "corosync": self.daemon_pid("corosync"), "agent": self.daemon_pid("agent"),
                "guests": len(self.guests())}


class Lab:
    """A lab by its name. The object holds no state: all of it is in the lab's folder and in the kernel."""

    def __init__(self, name: str = "default", build: Path | None = None) -> None:
        if not name or not all(c.isalnum() or c in "-_" for c in name):
            raise LabError(f"{name!r} is no name for a lab: letters, digits, - and _")
        self.name = name
        self.build = build or build_folder()
        self.folder = self.build / "lab" / name
        self.switch = Place(self, SWITCH)

    def program(self, name: str) -> Path:
        """A program of the build."""
        path = self.build / "bin" / name
        if not path.exists():
            raise LabError(f"{path} is missing: run `make lab-programs`")
        return path

    @property
    def config(self) -> dict:
        """What `up` was asked for."""
        try:
            return json.loads((self.folder / "config.json").read_text())
        except OSError as error:
            raise LabError(f"there is no lab named {self.name}: try lab up 3") from error

    @property
    def is_up(self) -> bool:
        """True from `up` to `down`."""
        return (self.folder / "config.json").exists()

    @property
    def nodes(self) -> list[Node]:
        """All nodes, on or off."""
        return [Node(self, number) for number in range(1, self.config["nodes"] + 1)]

    def node(self, name: str) -> Node:
        """A node by its name."""
        for node in self.nodes:
            if node.name == name:
                return node
        raise LabError(f"{name} is no node of this lab: {', '.join(node.name for node in self.nodes)}")

    @property
    def nas(self) -> Nas | None:
        """Its file server, if it has one."""
        return Nas(self) if labnas.MOUNTS.get(self.config.get("share")) else None

    def place(self, name: str) -> Place:
        """A node, the NAS or the switch."""
        return self.switch if name == SWITCH else self.nas if name == labnas.NAME and self.nas else self.node(name)

    @contextlib.contextmanager
    def lock(self) -> Iterator[None]:
        """One change at a time. The lock's file stays: another may just be waiting for it."""
        self.folder.parent.mkdir(parents=True, exist_ok=True)
        with open(self.folder.parent / f".{self.name}.lock", "w") as file:
            fcntl.flock(file, fcntl.LOCK_EX)
            yield

    def up(self, nodes: int, **wishes: object) -> None:
        """Makes a lab of @nodes nodes and waits until corosync is quorate on all. An old one of this name goes.

        Wishes are those of DEFAULTS. "links" 2 gives the ring a second network; "conf_edits" are pairs of a text in
        corosync.conf and what stands there instead; with "quorate" False no ring is waited for; "guard" gives each node
        domus-guardd and a watchdog (see guardkit.py); "empty" hosts wait for `domus setup` (see labempty.py);
        "xen" names the nodes that run a fake Xen (tests/xen/fake.h); "web" starts domus-webd; "share" and "kernel" are LAB_SHARE and
        LAB_KERNEL unless given."""
        require_root()
        if not 1 <= nodes <= 16:
            raise LabError(f"{nodes} nodes: a lab has 1 to 16")
        config = {**DEFAULTS, "nodes": nodes, "share": os.environ.get("LAB_SHARE", ""), "kernel": os.environ.get("LAB_KERNEL", ""),
                  **wishes, "made_by": os.getpid()}
        if config["share"]:
            check_share(config)
            config["token"] = max(config["token"], SHARE_TOKEN)
        for name in ("lab_node", "fence_lab", *(["domus-agentd"] if config["agents"] else []),
                     *(["domus-guardd", "lab_board.so"] if config["guard"] else [])):
            self.program(name)
        with self.lock():
            self.take_down()
            self.prepare(config)
            self.start_switch()
            self.boot_all()
        if config["quorate"] and not config["empty"]:
            self.wait_quorate()

    def boot_all(self) -> None:
        """Kernels boot side by side. The NAS serves before a node mounts it."""
        if self.nas:
            self.nas.power_on(labnas.NUMBER)
        for node in self.nodes:
            node.power_on(node.number)
        for place in filter(None, (self.nas, *self.nodes)):
            place.come_up()

    def prepare(self, config: dict) -> None:
        """Makes the lab's folder."""
        (self.folder / SWITCH).mkdir(parents=True)
        (self.folder / "srv/domus").mkdir(parents=True)
        (self.folder / "config.json").write_text(json.dumps(config, indent=1) + "\n")
        (self.folder / "cuts").touch()
        power = self.folder / "power"
        arguments = ("/usr/bin/python3", str(SOURCE / "lab"), "--name", self.name, "boot")
        power.write_text(f"#!/bin/sh\nBUILD={shlex.quote(str(self.build))} exec {shlex.join(arguments)} \"$1\"\n")
        power.chmod(0o755)
        conf = labtext.corosync_conf(self.name, config["nodes"], config["token"], config["token_coefficient"], config["links"],
                                     config["link_mode"], resting=bool(os.environ.get("LAB_RESTING_TOKEN")))
        for old, new in config["conf_edits"]:
            if old not in conf:
                raise LabError(f"corosync.conf has no {old!r}")
            conf = conf.replace(old, new)
        for node in self.nodes:
            node.prepare(conf)
        if self.nas:
            self.nas.prepare()

    def start_switch(self) -> None:
        """Starts the process that holds the lab's network and is every node's parent."""
        with open(self.switch.folder / "holder.log", "w") as log:
            subprocess.Popen([self.program("lab_node"), self.switch.folder, SWITCH], stdin=subprocess.DEVNULL,
                             stdout=log, stderr=log, env=self.switch.environment(), start_new_session=True)
        self.switch.wait_for_life(None)
        self.switch.shell(labtext.switch_setup())

    def wait_quorate(self, nodes: list[Node] | None = None, deadline_s: float = 30) -> None:
        """Waits until corosync sees all of @nodes (all nodes, if not given) on each of them."""
        wanted = nodes or self.nodes
        for node in wanted:
            wait_for(lambda: node.quorum() == (True, len(wanted)), deadline_s,
                     f"{node.name}: corosync does not see {len(wanted)} nodes", 0.1)

    def down(self, keep_logs: bool = False) -> None:
        """Ends the lab: no process, and so no namespace, mount or link of it remains. Good when there is none, too.

        With @keep_logs, which is for failures, its state is saved first (labstate.py)."""
        require_root()
        if keep_logs and self.is_up:
            print(labstate.notice(labstate.save(self)), file=sys.stderr, flush=True)
        with self.lock():
            self.take_down(keep_logs)

    def take_down(self, keep_logs: bool = False) -> None:
        """Ends what runs, also what a killed `up` has left, and removes the folder (but the logs, if wished)."""
        labkernel.remove_views(self.folder)
        while True:
            places = sorted(path.parent.name for path in self.folder.glob("*/life"))
            # The switch last: it is the one that reaps.
            for name in sorted(places, key=lambda name: name == SWITCH):
                Place(self, name).power_off()
            left = self.holders()
            for pid, folder in left.items():
                if not (folder / "life").exists():
                    end_process(pid, signal.SIGKILL, 10)
            if not left:
                break
        for board in self.folder.glob("*/board"):
            labboard.remove_cgroup(labboard.cgroup_of(board.parent))
        for name in ("srv", "power", "config.json", "cuts") if keep_logs else ():
            path = self.folder / name
            shutil.rmtree(path) if path.is_dir() else path.unlink(missing_ok=True)
        for disk in self.folder.glob(f"*/{labkernel.DISK}"):
            disk.unlink()
        if not keep_logs and self.folder.exists():
            shutil.rmtree(self.folder)

    def holders(self) -> dict[int, Path]:
        """The first processes of this lab's places and their folders, whatever lies in these."""
        found = {}
        for pid in all_pids():
            arguments = arguments_of(pid)
            if len(arguments) == 3 and os.path.basename(arguments[0]) == "lab_node" and \
                    Path(arguments[1]).parent == self.folder and not is_zombie(pid):
                found[pid] = Path(arguments[1])
        return found

    @property
    def cuts(self) -> set[tuple[str, str]]:
        """Who does not reach whom: (from, to), * is everybody."""
        words = (line.split() for line in (self.folder / "cuts").read_text().splitlines())
        return {(source, target) for source, target in words}

    def set_cuts(self, cuts: set[tuple[str, str]]) -> None:
        """Makes these the only cuts, in one step."""
        self.switch.exec("nft", "-f", "-", stdin=labtext.cut_rules(cuts))
        (self.folder / "cuts").write_text("".join(f"{source} {target}\n" for source, target in sorted(cuts)))

    def cut(self, a: str, b: str, one_way: bool = False) -> None:
        """Nothing goes between two nodes any more, or (one way) nothing from @a to @b."""
        names = {self.node(a).name, self.node(b).name}
        if len(names) != 2:
            raise LabError("a cut is between two nodes")
        self.set_cuts(self.cuts | ({(a, b)} if one_way else {(a, b), (b, a)}))

    def isolate(self, name: str) -> None:
        """Pulls the cable of a node, or of the NAS."""
        node = self.place(name).name
        self.set_cuts(self.cuts | {(node, "*"), ("*", node)})

    def unplug(self, name: str, link: int) -> None:
        """Pulls the cable of one link of a node whose ring has two."""
        port = labtext.port(self.node(name).name, link)
        self.set_cuts(self.cuts | {(port, "*"), ("*", port)})

    def heal(self) -> None:
        """All cables are good again."""
        self.set_cuts(set())

    def boot(self, name: str) -> None:
        """Switches a node on, or the NAS."""
        with self.lock():
            self.place(name).boot()

    def status(self) -> dict[str, dict[str, object]]:
        """What each node does."""
        return {node.name: node.status() for node in self.nodes}


def labs(build: Path | None = None) -> list[str]:
    """The names of the labs that are up."""
    folder = (build or build_folder()) / "lab"
    return sorted(path.parent.name for path in folder.glob("*/config.json"))


if __name__ == "__main__":
    sys.exit("the program is lab")
