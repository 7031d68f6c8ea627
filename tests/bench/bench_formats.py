#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""define.formats: how many of the example files in libvirt's source `domus guest define` reads without a wrong word.

libvirt's tests keep beside each file the XML that libvirt makes of it. A file counts as wrong if Domus
- refuses it,
- differs from that XML in a fact (see `differences`), and no note tells of that change, or
- passes over a value in silence: with nonsense in its place the answer is the same, and no note covers its line.

apt fetches the source into BUILD/cache; none of it is part of Domus. All findings go to BUILD/figures/formats.txt."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Iterator
from xml.etree import ElementTree
from xml.parsers import expat

sys.path.insert(0, str(Path(__file__).parents[1]))
import figures

BUILD = Path(os.environ.get("BUILD", "build")).resolve()
# The files of each set, and the folder of libvirt's readings. libvirt 10 has joined the last two folders.
SETS = (("xlconfigdata/*.cfg", "xlconfigdata"), ("xmconfigdata/*.cfg", "xmconfigdata"), ("vmx2xmldata/*.vmx", "vmx2xmldata"),
        ("qemuxml2argvdata/*.xml", "qemuxml2xmloutdata"), ("qemuxmlconfdata/*.xml", "qemuxmlconfdata"))
VALUE = re.compile(r"""(?<==')[^'\n]+(?=')|(?<=>)[^<>\s][^<>\n]*(?=</)|(?<== ")[^"\n]+(?=")|(?<== )\d+|(?<=\w=)[\w/:.-]+""")
SAME_MODEL = {"netfront": "virtio", "virtio-transitional": "virtio", "virtio-non-transitional": "virtio"}

Fact = tuple[str, object, object, str]      # what, Domus's, libvirt's, and the note that would tell of a change


def fetch() -> Path:
    """libvirt's tests, by this host's mirror of Debian. The host's own lists of apt stay as they are."""
    done = BUILD / "cache/libvirt-tests"
    if done.exists():
        return done
    done.parent.mkdir(parents=True, exist_ok=True)
    line = "deb-src [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $(REPO_URI) $(RELEASE) main"
    mirrors = subprocess.check_output(["apt-get", "indextargets", "--format", line, "Label: Debian"], text=True)
    with tempfile.TemporaryDirectory(dir=done.parent) as work:
        Path(work, "lists/partial").mkdir(parents=True)
        Path(work, "sources.list").write_text("\n".join(set(mirrors.splitlines())))
        apt = ["apt-get", "-qq", f"-oDir::Etc::sourcelist={work}/sources.list", "-oDir::Etc::sourceparts=-",
               f"-oDir::State::lists={work}/lists", f"-oDir::Cache={work}"]
        subprocess.run([*apt, "update"], check=True)
        subprocess.run([*apt, "source", "--download-only", "libvirt"], cwd=work, check=True)
        subprocess.run(["tar", "xf", next(Path(work).glob("*.orig.tar.xz")), "--strip-components=1", "--wildcards", "*/tests"],
                       cwd=work, check=True)
        Path(work, "tests").rename(done)
    return done


def examples(tests: Path, pattern: str, folder: str) -> Iterator[tuple[Path, ElementTree.Element]]:
    """Each file that libvirt reads as a guest for x86."""
    for path in sorted(tests.glob(pattern)):
        readings = (tests / folder / f"{path.stem}{ending}" for ending in (".x86_64-latest.xml", ".xml"))
        reading = next((one for one in readings if one.exists() and one != path), None)
        if reading and attribute(domain := ElementTree.parse(reading).getroot(), "os/type", "arch") in ("x86_64", "i686"):
            yield path, domain


def read(text: str) -> dict | str:
    """The result, or the refusal. No agent has that socket."""
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "guest").write_text(text)
        done = subprocess.run([BUILD / "bin/domus", "guest", "define", "guest", "--dry-run", "--json", "--socket", "bench-formats"],
                              cwd=folder, capture_output=True, text=True, timeout=10, check=False)
    if done.returncode not in (0, 2):
        sys.exit(f"domus ended with {done.returncode}:\n{text}")
    return done.stderr.strip() if done.returncode else json.loads(done.stdout)["result"]


def attribute(element: ElementTree.Element, path: str, name: str) -> str | None:
    found = element.find(path)
    return None if found is None else found.get(name)


def guest_facts(ours: dict, domain: ElementTree.Element) -> Iterator[Fact]:
    def mib(tag: str) -> int:
        return -(-int(domain.findtext(tag)) // 1024)

    uefi = attribute(domain, "os", "firmware") == "efi" or attribute(domain, "os/loader", "type") == "pflash"
    vcpus = ours.get("vcpus", 1)
    yield "name", ours["name"], domain.findtext("name"), "is called"
    yield "uuid", ours.get("uuid", "00000000-0000-0000-0000-000000000000"), domain.findtext("uuid"), "uuid"
    yield "memory", ours["memory_mib"], mib("currentMemory"), "all of its memory|sched mem.max"
    yield "most memory", ours.get("memory_max_mib", ours["memory_mib"]), mib("memory"), "memory_max_mib"
    yield "processors", vcpus, int(attribute(domain, "vcpu", "current") or domain.findtext("vcpu")), '"vcpus"'
    yield "most processors", ours.get("vcpus_max", vcpus), int(domain.findtext("vcpu")), "vcpus_max"
    yield "UEFI", ours.get("firmware") == "uefi", uefi, "firmware=|bios="
    for key in ("kernel", "initrd", "cmdline"):
        yield key, ours.get(key), domain.findtext(f"os/{key}"), f"({key}|extra|root).* left out|needs a boot loader"


def disk_facts(result: dict, domain: ElementTree.Element) -> Iterator[Fact]:
    drives = domain.findall("devices/disk")
    left = [source for source in result["sources"] if source["list"] == "disks"]
    for disk in (one for one in drives if one.get("device") in ("disk", "lun")):
        path = attribute(disk, "source", "file") or attribute(disk, "source", "dev") or ""
        name = re.split(r"/|\] ", path)[-1]                 # libvirt puts a datastore before VMware's paths
        source = next((one for one in left if name and one.get("path", "").split("/")[-1] == name), None)
        yield f"disk {path}", bool(source), bool(path), "^$"
        if source:
            left.remove(source)
            ours = result["definition"]["disks"][source["index"]]
            yield "bus", ours.get("bus", "virtio"), attribute(disk, "target", "bus"), "becomes an? \\w+ disk|instead of|bus="
            yield "readonly", ours.get("readonly", False), disk.find("readonly") is not None, "access="
            yield "format", source.get("format", "raw"), attribute(disk, "driver", "type"), "^$"
    for key, kinds in (("disks", ("disk", "lun")), ("cdroms", ("cdrom",))):
        yield key, len(result["definition"].get(key, [])), sum(one.get("device") in kinds for one in drives), f"at most . {key}"


def nic_facts(nics: list[dict], domain: ElementTree.Element) -> Iterator[Fact]:
    cards = domain.findall("devices/interface")
    yield "cards", len(nics), len(cards), "at most . nics"
    for ours, card in zip(nics, cards):
        model = attribute(card, "model", "type")
        yield "MAC", ours.get("mac", "").lower(), attribute(card, "mac", "address"), "new MAC address"
        yield "bridge", ours["bridge"], attribute(card, "source", "bridge"), "gets bridge"
        yield "model", ours.get("model", "virtio"), SAME_MODEL.get(model, model), "the NIC is .* instead of"
        yield "VLAN", str(ours.get("vlan")), attribute(card, "vlan/tag", "id"), "vlan|trunk"


def differences(result: dict, domain: ElementTree.Element) -> Iterator[str]:
    ours = result["definition"]
    notes = [note["text"] for note in result["notes"] if not note.get("minor")]
    for what, mine, theirs, told in (*guest_facts(ours, domain), *disk_facts(result, domain), *nic_facts(ours.get("nics", []), domain)):
        if theirs is not None and mine != theirs and not any(re.search(told, note) for note in notes):
            yield f"{what} is {mine!r}, and for libvirt {theirs!r}"


def covered_lines(text: str, notes: list[dict]) -> set[int]:
    """The lines of notes. An element of XML that is left out covers all of its lines."""
    lines = {note["line"] for note in notes}
    parser, starts = expat.ParserCreate(), []

    def end(tag: str) -> None:
        start = starts.pop()
        whole = rf"(\S+ )?{tag.split(':')[-1]}( \(.*\))?( is left out.*)?|the device is left out.*"
        if any(note["line"] == start and re.fullmatch(whole, note["text"]) for note in notes):
            lines.update(range(start, parser.CurrentLineNumber + 1))

    if text.startswith("<"):
        parser.StartElementHandler = lambda *_: starts.append(parser.CurrentLineNumber)
        parser.EndElementHandler = end
        parser.Parse(text, True)
    return lines


def silences(text: str, result: dict, heard: set[tuple[str, str]]) -> Iterator[str]:
    """A value is tried once for all files that have its line. The mere names of devices are not tried."""
    covered, lines = covered_lines(text, result["notes"]), text.split("\n")
    for value in VALUE.finditer(text):
        number = text.count("\n", 0, value.start()) + 1
        line = lines[number - 1].strip()
        if number in covered or (line, value[0]) in heard or line.startswith(("#", "<!--", "<?")) or \
                re.search(r"(target dev|vdev|xmlns:\w+)='?$", text[:value.start()]):
            continue
        if read(f"{text[:value.start()]}9z{text[value.end():]}") == result:
            yield f"{value[0]} makes no difference in {line}"
        else:
            heard.add((line, value[0]))


def main() -> None:
    tests, sets, findings, heard = fetch(), {}, [], set()
    for pattern, folder in SETS:
        for path, domain in examples(tests, pattern, folder):
            text = path.read_text(errors="replace")
            result = read(text)
            wrong = [result] if isinstance(result, str) else [*differences(result, domain), *silences(text, result, heard)]
            findings += [f"{path.relative_to(tests)}: {one}\n" for one in wrong]
            count = sets.setdefault(f"libvirt/tests/{pattern}", {"right": 0, "refused": 0, "tried": 0})
            count["tried"] += 1
            count["right"] += not wrong
            count["refused"] += isinstance(result, str)
    right, tried = (sum(count[key] for count in sets.values()) for key in ("right", "tried"))
    figures.write(BUILD, "guest", {"define.formats": {"value": right, "of": tried, "unit": "files", "sets": sets}})
    (BUILD / "figures/formats.txt").write_text("".join(findings))
    print(f"define.formats: {right} of {tried} files")
    for name, count in sets.items():
        print(f"  {name}: {count['right']} of {count['tried']}, {count['refused']} refused")


if __name__ == "__main__":
    main()
