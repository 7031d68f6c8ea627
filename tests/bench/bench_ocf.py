# SPDX-License-Identifier: Apache-2.0
"""ocf:domus:guest beside ocf:heartbeat:VirtualDomain with libvirt: one lab, one Pacemaker, one kind of guest. The moves take turns.

move            from `crm_resource --move` until Pacemaker's DC has the result of the first monitor on the target
dummy_move      the same for ocf:pacemaker:Dummy, which does nothing: Pacemaker's own share
migrate_to, migrate_from, stop      the agent's actions in these moves, from Pacemaker's log
crash_to_page   from the loss of the node's power to the first page of the guest's next boot; the node is never Pacemaker's DC
monitor         one call of the agent, as a whole process
failed_migration_outage     a client's longest gap, from the order until Pacemaker has cleaned up; the stream is reset in the middle
"""

from __future__ import annotations

import os
import re
import statistics
import sys
import time
from collections import defaultdict
from pathlib import Path

sys.path[:0] = [str(Path(__file__).parents[1] / "lab"), str(Path(__file__).parents[1])]

import figures  # noqa: E402
from clusterkit import Cluster  # noqa: E402
from labkit import Lab, Node, guest_cmdline, longest_gap, wait_for  # noqa: E402
from pcmkkit import OCF_DIR, OPERATIONS, Pacemaker, primitive  # noqa: E402

RUNS = int(os.environ.get("RUNS") or 7)
MONITORS = 20
PREFIXES = {"peer": "ocf.virtualdomain_", "web1": "ocf."}
PEER = {"config": "/srv/peer.xml", "hypervisor": "qemu:///system", "migration_transport": "tcp", "migrate_options": "--unsafe"}
DOMAIN = """<domain type='qemu'>
<name>peer</name>
<uuid>0d000000-0000-4000-8000-000000000002</uuid>
<memory unit='MiB'>128</memory><vcpu>1</vcpu><features><acpi/></features>
<os><type machine='q35'>hvm</type><kernel>{guest}/vmlinux</kernel><initrd>{guest}/initrd.img</initrd><cmdline>{cmdline}</cmdline></os>
<devices><controller type='usb' model='none'/><memballoon model='none'/><serial type='null'/>
<disk type='file'><driver name='qemu' type='raw' cache='none'/><source file='/srv/peer.raw'/><target dev='vda' bus='virtio'/>
<address type='pci' bus='0' slot='3'/></disk>
<interface type='bridge'><source bridge='br0'/><mac address='02:0d:00:00:02:02'/><model type='virtio'/><rom enabled='no'/>
<address type='pci' bus='0' slot='4'/></interface></devices></domain>"""


class WithLibvirt(Pacemaker):
    """Each node runs libvirtd too, with settings of its own. It listens in the lab's network only."""

    def start_on(self, node: Node) -> None:
        self.start_libvirt(node)
        super().start_on(node)

    def start_libvirt(self, node: Node, qemu_conf: str = "") -> None:
        hosts = "".join(f"{each.address} {each.name}\n" for each in self.lab.nodes)
        node.shell(f"""set -e
mount -n -t tmpfs lab /etc/libvirt && cd /etc/libvirt
mkdir -p /var/lib/cache && mount -n --bind /var/lib/cache /var/cache
printf '127.0.0.1 localhost\\n{hosts}' >hosts
sed '/^libvirt-qemu:/d' /etc/passwd >passwd && echo libvirt-qemu:x:64055:64055::/:/bin/false >>passwd
sed '/^libvirt-qemu:/d' /etc/group >group && echo libvirt-qemu:x:64055: >>group
for file in hosts passwd group; do mount -n --bind $file /etc/$file; done
printf '%s\\n' listen_tls=0 listen_tcp=1 'auth_tcp="none"' 'auth_unix_rw="none"' \\
    'host_uuid="0d000000-0000-4000-8000-00000000010{node.number}"' >libvirtd.conf
printf '%s\\n' 'user="root"' 'group="root"' 'security_driver="none"' dynamic_ownership=0 'cgroup_controllers=[]' 'namespaces=[]' \\
    'stdio_handler="file"' '{qemu_conf}' >qemu.conf
""")
        node.start("libvirtd.out", "libvirtd", "--listen")
        wait_for(lambda: node.exec("virsh", "capabilities", check=False).returncode == 0, 60, f"{node.name}: no libvirtd", 0.2)

    def write_peer(self) -> None:
        """The same guest for libvirt."""
        number = self.cluster.numbers["peer"] = len(self.cluster.numbers) + 1
        (self.lab.folder / "srv/peer.raw").write_bytes(bytes(1 << 20))
        (self.lab.folder / "srv/peer.xml").write_text(DOMAIN.format(guest=self.lab.build / "guest", cmdline=guest_cmdline("peer", number)))

    def add_peer(self) -> None:
        """That guest under VirtualDomain."""
        self.write_peer()
        self.create(primitive("peer", "ocf:heartbeat:VirtualDomain", PEER, {"allow-migrate": "true"}, OPERATIONS))


def ms_since(start: float) -> float:
    """Milliseconds."""
    return (time.monotonic() - start) * 1000


def dc_of(pcmk: Pacemaker) -> str:
    """The node on which Pacemaker decides."""
    return pcmk.status().find("summary/current_dc").get("name")


def next_node(pcmk: Pacemaker, name: str) -> str:
    """The node after the one that has the resource."""
    return f"n{int(pcmk.wait_on(name)[1:]) % 3 + 1}"


def monitors(pcmk: Pacemaker, name: str, agent: str, params: dict[str, str]) -> list[float]:
    """Timed within the node, so that entering it does not count."""
    timer = ("import subprocess, sys, time\nfor _ in range(int(sys.argv[1])):\n    start = time.monotonic()\n"
             "    subprocess.run(sys.argv[2:], check=True, capture_output=True)\n    print((time.monotonic() - start) * 1000)")
    keys = [f"OCF_RESKEY_{key}={value}" for key, value in {**params, "CRM_meta_interval": "10000"}.items()]
    said = pcmk.lab.node(pcmk.wait_on(name)).exec("env", "OCF_ROOT=/usr/lib/ocf", f"OCF_RESOURCE_INSTANCE={name}", *keys, "/usr/bin/python3",
                                                  "-c", timer, str(MONITORS), f"{OCF_DIR}/{agent}", "monitor").stdout
    return [float(line) for line in said.split()]


def move_resource(pcmk: Pacemaker, name: str) -> float:
    """One move to the next node. The DC's log tells its end: polling crm_mon takes CPU time from it, and has steps of 125 ms."""
    def is_confirmed() -> bool:
        lines.append(log.read())
        return bool(re.search(rf"\({name}_monitor_[1-9]\d* on {target}\) confirmed: ok", "".join(lines)))

    target, lines = next_node(pcmk, name), []
    pcmk.run("crm_resource", "--wait")
    with open(pcmk.lab.node(dc_of(pcmk)).folder / "log/pacemaker/pacemaker.log") as log:
        log.seek(0, os.SEEK_END)
        start = time.monotonic()
        pcmk.run("crm_resource", "--move", "-r", name, "--node", target)
        wait_for(is_confirmed, 60, f"Pacemaker does not move {name} to {target}", 0.005)
        took = ms_since(start)
    pcmk.wait_on(name, target)
    pcmk.run("crm_resource", "--clear", "-r", name)
    return took


def move(pcmk: Pacemaker, name: str) -> float:
    """One live migration."""
    boot = pcmk.cluster.page(name).boot
    took = move_resource(pcmk, name)
    assert pcmk.cluster.page(name).boot == boot, f"{name} was restarted"
    return took


def action_times(pcmk: Pacemaker, name: str, action: str) -> list[float]:
    """In milliseconds, of all nodes."""
    log = "".join(node.exec("cat", "/var/log/pacemaker/pacemaker.log").stdout for node in pcmk.lab.nodes)
    return [float(number) * (1000 if unit == "s" else 1)
            for number, unit in re.findall(rf"{name} {action} \(call .*execution time ([\d.]+)(m?s)", log)]


def crash(pcmk: Pacemaker, name: str) -> float:
    """One loss of its node."""
    if pcmk.wait_on(name) == dc_of(pcmk):
        move(pcmk, name)
    pcmk.run("crm_resource", "--wait")
    client = pcmk.cluster.client(name, page="/", every_ms=50)
    boot, node = client.wait_for_page().boot, pcmk.lab.node(pcmk.wait_on(name))
    start = time.monotonic()
    node.crash()
    took = (client.wait_for_page(90, other_than=boot).end - start) * 1000
    client.stop()
    pcmk.cluster.repair()
    pcmk.repair()
    return took


def failed_migration(pcmk: Pacemaker) -> float:
    """The target resets the stream."""
    target = pcmk.lab.node(next_node(pcmk, "web1"))
    pcmk.run("crm_resource", "--wait")
    client = pcmk.cluster.client(page="/", every_ms=10)
    boot = client.wait_for_page().boot
    pcmk.run("crm_resource", "--move", "-r", "web1", "--node", target.name)
    wait_for(lambda: ":610" in target.exec("ss", "-tn").stdout, 30, "no stream", 0.05)
    target.exec("nft", "add table ip cut; add chain ip cut in { type filter hook input priority 0; };"
                       "add rule ip cut in tcp dport 61000-61099 reject with tcp reset")
    pcmk.run("crm_resource", "--clear", "-r", "web1")
    wait_for(pcmk.failures, 60, "the migration does not fail", 0.2)
    target.exec("nft", "delete table ip cut")
    wait_for(lambda: not pcmk.failures(), 60, "no cleanup", 0.2)
    pcmk.run("crm_resource", "--wait")
    client.wait_for_page(boot=boot, since=time.monotonic())
    return longest_gap(client.stop()) * 1000


def moves(pcmk: Pacemaker) -> dict[str, list[float]]:
    """In turns, since a shared machine's speed drifts by a third within minutes."""
    found: dict[str, list[float]] = defaultdict(list)
    pcmk.create(primitive("dummy", "ocf:pacemaker:Dummy", {}, {"allow-migrate": "true"}, OPERATIONS))
    for _ in range(2 * RUNS):
        found["ocf.dummy_move_ms"].append(move_resource(pcmk, "dummy"))
        for name, prefix in PREFIXES.items():
            found[f"{prefix}move_ms"].append(move(pcmk, name))
    pcmk.run("crm_resource", "--delete", "-r", "dummy", "-t", "primitive")
    return found | {f"{prefix}{action}_ms": action_times(pcmk, name, action)
                    for name, prefix in PREFIXES.items() for action in ("migrate_to", "migrate_from", "stop")}


def measure(pcmk: WithLibvirt) -> dict[str, list[float]]:
    """All figures, by name."""
    def alone(name: str, agent: str, params: dict[str, str]) -> None:
        pcmk.run("crm_resource", "--wait")
        pcmk.cluster.page(name, deadline_s=90)
        found[f"{PREFIXES[name]}monitor_ms"] = monitors(pcmk, name, agent, params)
        found[f"{PREFIXES[name]}crash_to_page_ms"] = [crash(pcmk, name) for _ in range(RUNS)]

    pcmk.add_peer()
    pcmk.add_guest("web1", cleanup_delay="2")
    for name in PREFIXES:
        pcmk.cluster.page(name, deadline_s=90)
    found = moves(pcmk)
    pcmk.run("crm_resource", "-r", "web1", "--meta", "-p", "target-role", "-v", "Stopped")
    alone("peer", "heartbeat/VirtualDomain", PEER)
    pcmk.run("crm_resource", "--delete", "-r", "peer", "-t", "primitive")
    pcmk.run("crm_resource", "-r", "web1", "--meta", "-d", "target-role")
    alone("web1", "domus/guest", {"config": "/srv/web1.json"})
    pcmk.run("crm_resource", "-r", "web1", "-p", "migration_speed", "-v", "8")
    found["ocf.failed_migration_outage_ms"] = [failed_migration(pcmk) for _ in range(RUNS)]
    return found


def main() -> None:
    """Measures, prints, and writes the figures."""
    lab = Lab(f"ocf-{os.getpid()}")
    pcmk = WithLibvirt(Cluster(lab))
    try:
        lab.up(3)
        pcmk.cluster.form()
        pcmk.start()
        pcmk.own_devices()
        found = measure(pcmk)
    finally:
        pcmk.cluster.stop_clients()
        lab.down(keep_logs=sys.exc_info()[0] is not None)
    summed = {name: {"value": round(statistics.median(values), 1), "unit": "ms", "runs": len(values), "min": round(min(values), 1),
                     "max": round(max(values), 1)} for name, values in found.items()}
    for name, one in summed.items():
        print(f"{name:36} {one['value']:8g} ms (of {one['runs']}: {one['min']:g} to {one['max']:g})")
    figures.write(lab.build, "ocf", summed)


if __name__ == "__main__":
    main()
