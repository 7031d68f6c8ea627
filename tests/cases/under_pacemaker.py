# SPDX-License-Identifier: Apache-2.0
"""The same guests under Pacemaker, VirtualDomain and libvirt, in a lab without any agent of Domus."""

from __future__ import annotations

import itertools
import re
import signal
import subprocess
import xml.etree.ElementTree as ET

from bench_ocf import PEER, WithLibvirt
from clusterkit import Cluster
from demo_text import say
from example import Example
from labkit import LabError, Node
from labproc import end_process, name_of
from manager import PATIENCE_S, TOKEN_MS, Exported, Manager, until
from pcmkkit import primitive

DATA_SIZE = "2G"
LIMIT = {"timeout": f"{PATIENCE_S}s"}
OPERATIONS = {"start": LIMIT, "stop": LIMIT, "migrate_to": LIMIT, "migrate_from": LIMIT, "monitor": {**LIMIT, "interval": "10s"}}


def apart(first: str, second: str, score: str) -> ET.Element:
    """A colocation."""
    return ET.Element("rsc_colocation", {"id": f"{first}-{second}", "rsc": first, "with-rsc": second, "score": score})


def order(first: str, then: str) -> ET.Element:
    """An optional one: a mandatory order would restart the web servers with the database, which Domus's rule does not."""
    return ET.Element("rsc_order", id=f"{first}-{then}", first=first, then=then, kind="Optional")


CONSTRAINTS = {"web": [apart("web2", "web1", "-INFINITY"), order("db1", "web1"), order("db1", "web2")],
               "office": [apart(*pair, "-50") for pair in itertools.combinations(("print1", "files1", "mail1"), 2)]}


def for_the_lab(exported: Exported) -> ET.Element:
    """A domain of `guest export`, with what Domus gives each guest here: its processor, randomness, and its name."""
    domain = ET.fromstring(exported.xml)
    if not exported.kvm:
        domain.set("type", "qemu")
        domain.find("features").append(ET.fromstring("<tcg><tb-cache unit='MiB'>64</tb-cache></tcg>"))
    model = re.sub(r"-v\d+$", "", exported.cpu.split(",")[0])      # libvirt knows no versions of models
    domain.append(ET.fromstring(f"<cpu check='none'><model>{model}</model></cpu>"))
    domain.append(ET.fromstring(f"<sysinfo type='smbios'><system><entry name='serial'>;h={domain.findtext('name')}</entry></system></sysinfo>"))
    ET.SubElement(domain.find("os"), "smbios", mode="sysinfo")
    devices = domain.find("devices")
    devices.append(ET.fromstring("<rng model='virtio'><backend model='random'>/dev/urandom</backend></rng>"))
    ET.SubElement(devices, "controller", type="usb", model="none")
    ET.SubElement(devices.find("interface"), "rom", enabled="no")
    ET.indent(domain)       # VirtualDomain finds the name only on a line of its own
    return domain


class UnderPacemaker(Manager):
    """It starts from fresh disks of the same image."""
    name = "Pacemaker"

    def __init__(self, example: Example, domains: dict[str, Exported]) -> None:
        super().__init__(example)
        self.domains = domains
        self.pcmk = WithLibvirt(Cluster(self.lab))

    def make_disks(self, domain: ET.Element) -> None:
        """A thin copy of the image, and an empty data disk."""
        for number, disk in enumerate(domain.findall("devices/disk")):
            path = self.lab.folder / disk.find("source").get("file").lstrip("/")
            content = [DATA_SIZE] if number else ["-b", str(self.example.image), "-F", "qcow2"]
            subprocess.run(["qemu-img", "create", "-q", "-f", disk.find("driver").get("type"), path, *content], check=True)

    def bring_up(self) -> None:
        self.lab.up(3, token=TOKEN_MS, agents=False)
        self.pcmk.start()
        say("n1, n2 and n3 run Pacemaker and libvirt, with a shared folder and a power switch each")
        self.pcmk.set_property("stop-all-resources", "true")
        for guest, exported in self.domains.items():
            domain = for_the_lab(exported)
            self.make_disks(domain)
            ET.ElementTree(domain).write(self.lab.folder / f"srv/{guest}.xml")
            self.pcmk.create(primitive(guest, "ocf:heartbeat:VirtualDomain", {**PEER, "config": f"/srv/{guest}.xml"},
                                       {"allow-migrate": "true"}, OPERATIONS))
        for constraint in CONSTRAINTS[self.example.name]:
            self.pcmk.create(constraint, "constraints")
        self.pcmk.set_property("stop-all-resources", "false")
        self.settle()
        self.type("crm_resource", "--list")

    def settle(self) -> None:
        """Waits until Pacemaker has nothing more to do; fails if one of its actions has."""
        self.lab.nodes[0].exec("crm_resource", "--wait", f"--timeout={PATIENCE_S}s", timeout=2 * PATIENCE_S)
        if failures := self.pcmk.failures():
            raise LabError(f"an action of Pacemaker has failed: {failures[0]}")

    def migrate(self, guest: str, node: Node) -> None:
        self.type("crm_resource", "--move", "-r", guest, "--node", node.name)
        until(lambda: self.host_of(guest).name == node.name or self.pcmk.failures(), f"{guest} does not move")
        self.settle()
        self.pcmk.run("crm_resource", "--clear", "-r", guest)

    def drain(self, node: Node) -> None:
        self.type("crm_standby", "--node", node.name, "-v", "on")
        until(lambda: not node.guests() or self.pcmk.failures(), f"{node.name} is not emptied")
        self.settle()

    def activate(self, node: Node) -> None:
        self.type("crm_standby", "--node", node.name, "-v", "off")
        self.settle()

    def boot(self, node: Node) -> None:
        self.lab.boot(node.name)
        self.pcmk.start_on(node)
        self.pcmk.wait_online()
        self.settle()

    def update(self) -> None:
        """What an administrator does by hand."""
        for node in self.lab.nodes:
            guests = [guest for guest in self.example.guests if self.host_of(guest).name == node.name]
            self.drain(node)
            end_process(next(pid for pid in node.processes() if name_of(pid) == "pacemakerd"), signal.SIGTERM, PATIENCE_S)
            node.crash()
            self.boot(node)
            say(f"{node.name} has rebooted")
            self.activate(node)
            for guest in guests:
                if self.host_of(guest).name != node.name:
                    self.migrate(guest, node)
