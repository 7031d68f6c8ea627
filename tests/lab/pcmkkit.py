# SPDX-License-Identifier: Apache-2.0
"""A real Pacemaker on the nodes of a lab, with Domus's resource agents and the lab's power switch."""

from __future__ import annotations

import json
import shutil
import xml.etree.ElementTree as ET
from pathlib import Path

from clusterkit import VOLUME_SIZE, Cluster
from labkit import Node, guest_spec, wait_for
from labproc import name_of

AGENTS = Path(__file__).parents[2] / "resource-agents"
OCF_DIR = "/usr/lib/ocf/resource.d"
OPERATIONS = {"start": {"timeout": "60s"}, "stop": {"timeout": "30s"}, "monitor": {"timeout": "20s", "interval": "2s"},
              "migrate_to": {"timeout": "60s", "on-fail": "block"}, "migrate_from": {"timeout": "20s"}}


def write_config(cluster: Cluster, name: str, **wishes: object) -> str:
    """Writes a test guest's definition where all nodes see it, and makes its volume. Gives the path in the nodes."""
    if name not in cluster.numbers:
        cluster.ask("volume", "create", name, VOLUME_SIZE)
        cluster.numbers[name] = len(cluster.numbers) + 1
    (cluster.lab.folder / f"srv/{name}.json").write_text(json.dumps(guest_spec(cluster.lab, name, cluster.numbers[name], **wishes)))
    return f"/srv/{name}.json"


def pairs(parent: ET.Element, kind: str, values: dict[str, str]) -> None:
    """Adds a set of name and value pairs."""
    block = ET.SubElement(parent, kind, id=f"{parent.get('id')}-{kind}")
    for name, value in values.items():
        ET.SubElement(block, "nvpair", id=f"{block.get('id')}-{name}", name=name, value=value)


def primitive(name: str, agent: str, params: dict[str, str], meta: dict[str, str] | None = None,
              operations: dict[str, dict[str, str]] | None = None) -> ET.Element:
    """A resource; @agent as in pcs: ocf:domus:guest, stonith:fence_lab."""
    words = agent.split(":")
    element = ET.Element("primitive", {"id": name, "class": words[0], "type": words[-1], **({"provider": words[1]} if len(words) == 3 else {})})
    pairs(element, "instance_attributes", params)
    pairs(element, "meta_attributes", meta or {})
    block = ET.SubElement(element, "operations")
    for action, wishes in (operations or {}).items():
        ET.SubElement(block, "op", {"id": f"{name}-{action}", "name": action, "interval": "0", **wishes})
    return element


class Pacemaker:
    """Pacemaker beside a cluster of Domus. Nothing of it is on the host: each node mounts what it needs."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster, self.lab = cluster, cluster.lab

    def start_on(self, node: Node) -> None:
        """Starts Pacemaker on a node that has just booted."""
        added = self.lab.folder / "added"
        if not added.exists():
            shutil.copytree(AGENTS, added / "ocf/domus")
            (added / "sbin").mkdir()
            shutil.copy(self.lab.program("fence_lab"), added / "sbin")
        node.shell(f"""set -e
mount -n -t overlay -o ro,lowerdir={added}/ocf:{OCF_DIR} lab {OCF_DIR}
mount -n -t overlay -o ro,lowerdir={added}/sbin:/usr/sbin lab /usr/sbin
cd /var/lib && mkdir -p pacemaker/cib pacemaker/pengine pacemaker/cores pacemaker/blackbox /var/log/pacemaker
chown -R hacluster:haclient pacemaker /var/log/pacemaker
""")
        wait_for(lambda: node.quorum()[1], 20, f"{node.name}: corosync does not run", 0.05)
        node.start("pacemakerd.out", "pacemakerd", "-f")

    def start(self) -> None:
        """Starts it on all nodes, set up as docs/pacemaker.md says, with the lab's power switches."""
        for node in self.lab.nodes:
            self.start_on(node)
        self.wait_online()
        self.set_property("no-quorum-policy", "freeze")
        self.set_property("stonith-action", "off")
        self.run("crm_attribute", "-t", "rsc_defaults", "-n", "resource-stickiness", "-v", "100")
        for node in self.lab.nodes:
            self.create(primitive(f"power-{node.name}", "stonith:fence_lab",
                                  {"lab_dir": str(self.lab.folder), "port": node.name, "pcmk_host_list": node.name}))

    def own_devices(self) -> None:
        """Has Domus fence through Pacemaker, once its fencer knows the devices."""
        for node in self.lab.nodes:
            self.wait_on(f"power-{node.name}")
            self.cluster.ask("fence", "set", node.name, "pacemaker")

    def repair(self) -> None:
        """Starts Pacemaker on nodes that have booted again."""
        for node in self.lab.nodes:
            if "pacemakerd" not in map(name_of, node.processes()):
                self.start_on(node)
        self.wait_online()
        self.run("crm_resource", "--wait")

    def run(self, *arguments: str, stdin: str | None = None, check: bool = True) -> str:
        """Runs one of Pacemaker's tools on the first node that is on."""
        return next(node for node in self.lab.nodes if node.is_on).exec(*arguments, stdin=stdin, check=check).stdout

    def set_property(self, name: str, value: str) -> None:
        """Of the whole cluster."""
        self.run("crm_attribute", "-t", "crm_config", "-n", name, "-v", value)

    def create(self, element: ET.Element, section: str = "resources") -> None:
        """Adds a resource or a constraint."""
        self.run("cibadmin", "--create", "--scope", section, "--xml-pipe", stdin=ET.tostring(element, encoding="unicode"))

    def add_guest(self, name: str, **params: str) -> None:
        """A test guest as a resource of ocf:domus:guest."""
        self.create(primitive(name, "ocf:domus:guest", {"config": write_config(self.cluster, name), **params},
                              {"allow-migrate": "true"}, OPERATIONS))

    def status(self) -> ET.Element:
        """What crm_mon says."""
        return ET.fromstring(self.run("crm_mon", "--output-as=xml", check=False) or "<none/>")

    def wait_online(self) -> None:
        """Waits until Pacemaker has all nodes."""
        wait_for(lambda: len(self.status().findall("nodes/node[@online='true']")) == len(self.lab.nodes), 90,
                 "Pacemaker does not have all nodes", 0.3)

    def where(self, resource: str) -> str | None:
        """The one node on which the resource runs without a failure."""
        found = self.status().find(f"resources//resource[@id='{resource}'][@role='Started'][@failed='false'][@nodes_running_on='1']")
        return None if found is None or found.get("pending") else found[0].get("name")

    def wait_on(self, resource: str, *nodes: str, deadline_s: float = 60) -> str:
        """Waits until the resource runs on one of these nodes, or on any."""
        def find() -> str | None:
            node = self.where(resource)
            return node if node in nodes or not nodes else None
        return wait_for(find, deadline_s, f"Pacemaker does not have {resource} on {nodes or 'any node'}", 0.1)

    def move(self, resource: str, node: str) -> None:
        """Moves it, and leaves no constraint."""
        if self.wait_on(resource) != node:
            self.run("crm_resource", "--move", "-r", resource, "--node", node)
            self.wait_on(resource, node)
            self.run("crm_resource", "--clear", "-r", resource)

    def failures(self) -> list[dict[str, str]]:
        """Failed actions: task, node, exitcode, exitreason."""
        return [failure.attrib for failure in self.status().findall("failures/failure")]
