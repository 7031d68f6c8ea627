#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Measures the start of guests in a lab of three nodes. The figures go to BUILD/figures/guest.json.

start.own_ms: from the ledger's stamp on the order, which it gets before it is agreed on, to the moment at which the kernel opens QEMU's program
for the guest, as inotify tells. The guest has a disk and a card; each node orders, and each node runs it, in turn.
start.command_ms: the same, from before the program `domus` is loaded.

install.image_ratio: from the start of `domus guest install --image` to a login over ssh, by the time from the start of
a bare QEMU to the same login. Bare QEMU has the same image under an overlay, the same seed, memory, processor and
accelerator; its overlay and its seed are made before the clock starts.
"""

from __future__ import annotations

import ctypes
import os
import select
import shutil
import statistics
import subprocess
import sys
import time
from pathlib import Path

sys.dont_write_bytecode = True
sys.path[:0] = [str(Path(__file__).resolve().parent.parent / name) for name in ("lab", ".")]

import figures  # noqa: E402
from clusterkit import Cluster, cmdline  # noqa: E402
from installkit import BOOT_S, cloud_image, make_key, serve_dhcp, ssh  # noqa: E402
from labkit import Lab, LabError, Node, domus, wait_for  # noqa: E402
from labproc import parent  # noqa: E402

STARTS = 27
PAIRS = int(os.environ.get("RUNS") or 2)
QEMU = "/usr/bin/qemu-system-x86_64"
IN_OPEN = 0x20


def is_at_rest(node: Node) -> bool:
    """True when the last stop is over. A child of the agent removes the guest's tap, and a start would wait for that."""
    agent = node.daemon_pid("agent")
    return not node.exec("ip", "tuntap", "list").stdout and all(parent(pid) != agent for pid in node.processes())


def time_start(node: Node, owner: Node) -> tuple[float, float]:
    """Milliseconds from the order, and from the command, to QEMU's process. A shell waits in the node, so that entering the node does not count."""
    libc = ctypes.CDLL(None)
    script = f"echo; read go; exec domus guest start small --on {owner.name}"
    with open(libc.inotify_init1(os.O_CLOEXEC), "rb") as watch, \
            subprocess.Popen(node.command("sh", "-c", script), env=node.environment(), bufsize=0,
                             stdin=subprocess.PIPE, stdout=subprocess.PIPE) as order:
        libc.inotify_add_watch(watch.fileno(), bytes(node.lab.folder / "qemu"), IN_OPEN)
        order.stdout.readline()
        began = time.time()
        order.stdin.write(b"\n")
        opened = select.select([watch], [], [], 30)[0]
        ended = time.time()
        if order.wait() or not opened:
            raise LabError("the guest did not start")
    ordered = max(reason["time_us"] for reason in domus(node, "guest", "show", "small")["reasons"]
                  if reason["kind"] == "guest.start-requested") / 1e6
    domus(node, "guest", "stop", "small", "--now")
    wait_for(lambda: is_at_rest(owner), 10, "the guest's tap stays")
    return (ended - ordered) * 1000, (ended - began) * 1000


def measure_starts(cluster: Cluster) -> None:
    """The nodes get a copy of QEMU that nothing else on this host opens. Each node's first start probes QEMU, and is left out."""
    nodes = cluster.lab.nodes
    copy = shutil.copy(QEMU, cluster.lab.folder / "qemu")
    cluster.define("small")
    for node in nodes:
        node.exec("mount", "-n", "--bind", str(copy), QEMU)
        time_start(node, node)
    times = [time_start(nodes[run % 3], nodes[run // 3 % 3]) for run in range(STARTS)]
    record(cluster.lab, "start.own_ms", "ms", [own for own, _ in times])
    record(cluster.lab, "start.command_ms", "ms", [whole for _, whole in times])


def time_domus(cluster: Cluster, name: str, image: Path, key: Path) -> tuple[float, list[str]]:
    """Seconds to the login, and the options that bare QEMU needs to be the same computer."""
    node = cluster.node("n1")
    began = time.monotonic()
    guest = domus(node, "guest", "install", name, "--image", str(image), "--ssh-key", f"{key}.pub", "--on", "n1", timeout=BOOT_S)
    ssh(cluster.lab, key, guest["spec"]["nics"][0]["mac"], "hostname")
    took = time.monotonic() - began
    words = cmdline(guest["domain"]["pid"]).split("\0")
    domus(node, "guest", "stop", name, "--now")
    return took, ["-m", str(guest["memory_mib"]), "-smp", str(guest["vcpus"]), "-cpu", words[words.index("-cpu") + 1],
                  "-accel", words[words.index("-accel") + 1], "-drive", f"file={cluster.disk(name + '-seed')},format=raw,if=virtio,readonly=on"]


def time_bare(lab: Lab, run: int, image: Path, key: Path, options: list[str]) -> float:
    """Seconds to the login without Domus."""
    disk, tap, mac = lab.folder / f"bare{run}.qcow2", f"bare{run}", f"52:54:00:00:00:{run:02x}"
    subprocess.run(["qemu-img", "create", "-q", "-f", "qcow2", "-F", "qcow2", "-b", image, disk, "20G"], check=True)
    lab.switch.shell(f"ip tuntap add {tap} mode tap && ip link set {tap} master br0 up")
    command = lab.switch.command(QEMU, "-M", "q35", "-display", "none", "-drive", f"file={disk},if=virtio", *options, "-device", "virtio-rng-pci",
                                 "-nic", f"tap,ifname={tap},script=no,downscript=no,model=virtio-net-pci,mac={mac}")
    began = time.monotonic()
    with subprocess.Popen(command, env=lab.switch.environment(), stdin=subprocess.DEVNULL) as qemu:
        try:
            ssh(lab, key, mac, "hostname")
            return time.monotonic() - began
        finally:
            qemu.kill()


def record(lab: Lab, name: str, unit: str, values: list[float]) -> None:
    """Prints and writes one figure: the median."""
    figure = {"value": round(statistics.median(values), 2), "unit": unit, "runs": len(values),
              "min": round(min(values), 2), "max": round(max(values), 2)}
    print(name, figure, flush=True)
    figures.write(lab.build, "guest", {name: figure})


def measure_image(cluster: Cluster, image: Path) -> None:
    """Domus and bare QEMU take turns."""
    lab, ours, bare = cluster.lab, [], []
    key = make_key(lab.folder)
    serve_dhcp(lab)
    for run in range(PAIRS):
        seconds, options = time_domus(cluster, f"cloud{run}", image, key)
        ours.append(seconds)
        bare.append(time_bare(lab, run, image, key, options))
    record(lab, "install.image_s", "s", ours)
    record(lab, "install.bare_s", "s", bare)
    record(lab, "install.image_ratio", "ratio", [one / other for one, other in zip(ours, bare)])


def main() -> None:
    """Whatever happens, the lab is taken down."""
    lab = Lab("bench-guest")
    image = cloud_image.get(lab.build)
    try:
        lab.up(3)
        cluster = Cluster(lab)
        cluster.form()
        measure_starts(cluster)
        if PAIRS:
            measure_image(cluster, image)
    except LabError as error:
        sys.exit(f"bench: {error}")
    finally:
        lab.down()


if __name__ == "__main__":
    main()
