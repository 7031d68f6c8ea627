# SPDX-License-Identifier: Apache-2.0
"""What a cluster of the release 6b836c10 stored opens whole, and what its scripts use is still there."""

import json
import re
import shutil
import subprocess
from pathlib import Path

from clusterkit import Cluster
from labkit import domus, wait_for
from test_update import keys

STORED = Path(__file__).parents[1] / "released/2"
BACKUPS = "/srv/backups"
LEVEL = 8


def told(name):
    return json.loads((STORED / f"json_{name}.json").read_text())["result"]


def names(records):
    return {record["name"] for record in records}


def test_its_ledgers_open(make_lab):
    lab = make_lab(3, agents=False)
    shutil.copytree(STORED / "backups", lab.folder / BACKUPS.lstrip("/"))
    (lab.folder / "srv/pool").mkdir()
    for node in lab.nodes:
        shutil.copytree(STORED / node.name, node.folder / "lib/domus", dirs_exist_ok=True)
        node.agent("start")
    cluster = Cluster(lab)
    wait_for(lambda: all(cluster.status(node).get("current") for node in lab.nodes), 30, "the stored cluster does not come up")
    wait_for(lambda: cluster.ask("status")["level"] > LEVEL, 20, "the level does not rise")
    assert cluster.ask("status")["cluster"] == told("status")["cluster"]
    for noun in ("node", "guest", "volume", "pool", "alert"):
        assert names(cluster.ask(noun, "list")) == names(told(f"{noun}_list"))
    assert cluster.ask("template", "show", "base") == told("template_show_base")
    assert cluster.ask("snapshot", "list", "web1") == told("snapshot_list_web1")
    assert cluster.guest("web1")["spec"] == told("guest_show_web1")["spec"]
    assert cluster.ask("policy", "show")["text"] == told("policy_show")["text"]
    old, new = ({event["seq"]: event["text"] for event in said["events"]}
                for said in (told("events"), cluster.ask("events", "--after", "0")))
    assert old.items() <= new.items()
    for path in sorted(STORED.glob("json_*.json")):
        words = path.stem.split("_")[1:]
        words += ["--in", BACKUPS] if words[0] == "backup" else []
        said = json.loads(lab.node("n1").exec("domus", *words, "--json", check=False).stdout)
        lost = keys(json.loads(path.read_text())) - keys(said)
        assert not lost, f"domus {' '.join(words)} --json lacks {sorted(lost)}"


def test_its_export_is_imported(make_lab):
    node = make_lab(1).node("n1")
    wait_for(lambda: Cluster(node.lab).status(node).get("quorate"), 20, "the agent does not see corosync")
    assert domus(node, "ledger", "import", str(STORED / "export.json"), "--yes")["cluster"] == "office"
    wait_for(lambda: domus(node, "status")["current"], 20, "the imported cluster does not come up")
    assert names(domus(node, "guest", "list")) == names(told("guest_list"))


def test_its_backups_are_restored(make_lab, tmp_path):
    """The newest backup of web1 is incremental; qemu-img says what its disks hold."""
    cluster = Cluster(make_lab(1))
    cluster.form()
    shutil.copytree(STORED / "backups", cluster.lab.folder / BACKUPS.lstrip("/"))
    newest = STORED / "backups/web1" / cluster.ask("backup", "verify", "web1", "--in", BACKUPS)["id"]
    cluster.ask("backup", "restore", "web1", "--in", BACKUPS)
    for disk in told("backup_show_web1")["disks"]:
        cluster.ask("image", "export", disk["volume"], str(tmp_path / f"{disk['name']}.raw"))
        subprocess.run(["qemu-img", "compare", newest / f"{disk['name']}.qcow2", tmp_path / f"{disk['name']}.raw"], check=True)


def test_its_commands_options_and_methods_exist(build):
    def output(program, *words):
        return subprocess.run([build / "bin" / program, *words], capture_output=True, text=True, check=True).stdout

    def options(text):
        return set(re.findall(r"^  (--[a-z-]+)", text, re.MULTILINE))

    def methods(text):
        return {(name, word) for name, parameters in re.findall(r"^([a-z.-]+) \{(.*?)\}", text, re.MULTILINE)
                for word in ["", *re.findall(r"\w+", parameters)]}

    usages = (STORED / "help_verbs.txt").read_text().split("usage: domus ")[1:]
    assert len(usages) > 100
    for usage in usages:
        words = re.match(r"[a-z -]+", usage)[0].split()
        assert options(usage) <= options(output("domus", *words, "--help")), words
    assert methods((STORED / "methods.txt").read_text()) <= methods(output("domus-agentd", "--methods"))
