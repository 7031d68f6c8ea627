# SPDX-License-Identifier: Apache-2.0
"""`domus apply` and `domus diff`: a folder becomes a cluster, and the second time nothing changes."""

from __future__ import annotations

import json
import subprocess

import pytest

from clusterkit import REFUSED, Cluster
from labkit import guest_spec

SITE = """# The web server stands first, and has to start last.
pool default /srv/domus/
volume image --image disk.img
volume web1 --from image --thin
volume default/db1 2M --image disk.img
volume data 1M --format qcow2
guest web1 running description="the shop's # 1"
guest db1 running
fact db1 tier=db
node n1 rack=r1
fence n3 fence_lab lab_dir={lab} \\
    port=@outlet
alert night /bin/true token=@secret
"""
DISK = bytes(510) + b"\x55\xaa" + bytes((1 << 20) - 512)


class Folder:
    """A site's folder that the nodes see, saved as Windows does."""

    def __init__(self, cluster: Cluster, name: str, **files: str) -> None:
        self.cluster = cluster
        self.here = cluster.lab.folder / "srv" / name
        self.here.mkdir()
        for file, text in files.items():
            self.write(file, text)

    def write(self, name: str, text: str) -> None:
        (self.here / name).write_bytes(text.replace("\n", "\r\n").encode("utf-8-sig"))

    def define(self, name: str, number: int, **wishes: object) -> None:
        self.write(f"{name}.json", json.dumps(guest_spec(self.cluster.lab, name, number, **wishes), indent=1))

    def run(self, verb: str, *words: str) -> subprocess.CompletedProcess:
        return self.cluster.node("n2").exec("domus", verb, f"/srv/{self.here.name}", *words, check=False, timeout=180)

    def changes(self, verb: str, status: int) -> dict[tuple[str, str, str], list[str]]:
        """The details by action, kind and name."""
        done = self.run(verb, "--json")
        assert done.returncode == status, done.stderr
        found = json.loads(done.stdout)["result"]["changes"]
        assert all(c["done"] == (verb == "apply" and not status and c["action"] in ("add", "change", "remove")) for c in found)
        return {(c["action"], c["kind"], c["name"]): c["details"] for c in found if c["action"] != "other"}

    def stays(self) -> None:
        mark = self.cluster.mark()
        assert self.changes("diff", 0) == {} and self.run("apply").stdout.endswith("nothing to change\n")
        assert not [event for event in self.cluster.events(mark) if "(by root" in event]


def test_a_site_comes_and_changes(cluster):
    site = SITE.format(lab=cluster.lab.folder)
    shop = Folder(cluster, "shop", site=site, rules="order guests where tier == \"db\" started then web1\n", outlet="n3\n", secret="hush\n")
    (shop.here / "disk.img").write_bytes(DISK)
    shop.define("web1", 1)
    shop.define("db1", 2, disks=[{"volume": "db1"}, {"volume": "data"}])

    foretold = shop.run("diff")
    assert (foretold.returncode, foretold.stderr) == (1, "")
    assert shop.run("apply", "--dry-run").stdout == foretold.stdout and cluster.ask("volume", "list") == []
    done = shop.run("apply")
    assert (done.returncode, done.stderr) == (0, "")
    assert done.stdout.startswith(foretold.stdout) and "hush" not in done.stdout
    web1, db1 = cluster.guest("web1"), cluster.guest("db1")
    assert (web1["state"], db1["state"], db1["facts"]) == ("running", "running", {"tier": "db"})
    assert db1["epoch"] < web1["epoch"] and web1["spec"]["description"] == "the shop's # 1"
    assert cluster.ask("volume", "show", "db1")["size"] == 2 << 20
    shop.stays()

    cluster.ask("node", "set", "n1", "rack=r2")
    shop.write("secret", "other\n")
    shop.write("site", site.replace("data 1M", "data 3M").replace("guest web1 running", "guest web1 stopped stop_timeout_s=1"))
    shop.define("db1", 2, disks=[{"volume": "db1"}, {"volume": "data"}], memory_mib=160, restart_max=5)
    cluster.ask("guest", "stop", "web1", "--now")
    assert shop.changes("apply", 0) == {
        ("change", "node", "n1"): ["rack r2 -> r1"],
        ("change", "alert", "night"): ["parameters: token"],
        ("change", "volume", "default/data"): ["size 1 MiB -> 3 MiB"],
        ("change", "guest", "web1"): ["stop_timeout_s 60 -> 1"],
        ("change", "guest", "db1"): ["memory_mib 128 -> 160", "restart_max 3 -> 5"]}
    assert cluster.guest("db1")["epoch"] == db1["epoch"]
    assert shop.changes("diff", 1)["differs", "guest", "db1"][1:] == ["memory_mib 128 -> 160"]
    cluster.ask("guest", "reboot", "db1", "--now")
    shop.stays()

    shop.define("db1", 2, memory_mib=160, restart_max=5, disks=[{"volume": "db1"}, {"volume": "more"}])
    shop.write("site", "volume more 1M\n")
    (shop.here / "web1.json").unlink()
    assert "which was created empty" in shop.changes("apply", REFUSED)["obstacle", "guest", "db1"][0]
    shop.write("site", "volume more --image disk.img\n")
    assert shop.run("apply").returncode == 0
    assert [disk["volume"] for disk in cluster.guest("db1")["spec"]["disks"]] == ["db1", "data"]

    # A new system disk behind the data disk would leave the guest without its root.
    shop.define("db1", 2, memory_mib=160, restart_max=5, disks=[{"volume": "system"}, {"volume": "more"}])
    shop.write("site", "volume system --image disk.img\n")
    assert shop.run("apply").returncode == 0
    cluster.ask("guest", "reboot", "db1", "--now")
    assert cluster.guest("db1")["spec"]["disks"] == [{**disk, "volume": new} for disk, new in zip(db1["spec"]["disks"], ("system", "more"))]
    shop.stays()

    cluster.ask("volume", "create", "odd", "65540K")
    odd = Folder(cluster, "odd", site="volume odd 64M\n").changes("diff", 1)
    assert odd["differs", "volume", "default/odd"] == ["it has 67112960 bytes, not 67108864 bytes, and shrinking is not supported"]
    cluster.ask("volume", "delete", "odd")

    cluster.ask("guest", "set", "db1", "stop_timeout_s=1")
    gone = Folder(cluster, "gone", site="guest db1 absent\nguest web1 absent\nalert night absent\nnode n1 rack=\n")
    assert gone.run("apply").returncode == 0
    assert cluster.ask("guest", "list") == cluster.ask("alert", "list") == [] and len(cluster.ask("volume", "list")) == 6
    gone.stays()


def test_what_cannot_be_done_changes_nothing(cluster):
    folder = Folder(cluster, "blocked", site="volume fine 1M\npool default /elsewhere\nvolume a --image nowhere.img\nvolume b --from c\n"
                                             "volume slow/d 1M\nnode n9 rack=r1\nguest ghost running\npool new /srv/nowhere\n"
                                             "backup first daily=1 --to /srv/nowhere\n", rules="reserve capacity for 3 node failures\n")
    folder.define("first", 5, volume="fine")
    folder.define("second", 6, volume="fine")
    folder.define("lame", 3)
    found = folder.changes("apply", REFUSED)
    assert {key[1:] for key in found if key[0] == "obstacle"} == {
        ("pool", "default"), ("volume", "default/a"), ("volume", "default/b"), ("volume", "slow/d"), ("node", "n9"),
        ("guest", "ghost"), ("guest", "lame"), ("guest", "second"), ("pool", "new"), ("backup", "first"), ("rules", "")}
    assert "fine" not in [volume["name"] for volume in cluster.ask("volume", "list")]


@pytest.mark.parametrize("name, text, said", [
    ("site", "\n\nvolum a 1M", 'site:3: no statement begins with "volum": did you mean "volume"?'),
    ("site", "volume a 1M\nvolume default/a 2M", "site:1 also describes volume a"),
    ("site", "volume a ten", "site:1: ten is not a valid disk size"),
    ("site", "volume a 1M --thin", "--thin cannot be combined with an empty volume"),
    ("site", "volume a --form b", "did you mean --from?"),
    ("site", "volume a 1M –sparse", "word 4 holds"),
    ("site", 'alert a mail "to=secret', "site:1: a quote is not closed"),
    ("site", "guest a runing", "write running, stopped, absent"),
    ("site", "guard maybe", "guard on"),
    ("site", "timing slow", "timing steady"),
    ("site", "# nothing", "holds no NAME.json"),
    ("site.txt", "guard on", "would not be read"),
    ("a.json", '{"name": "a", "memory": 1}', "a.json"),
    ("b.json", '{"name": "a", "memory_mib": 64}', "b.json defines a"),
    ("rules", "apart", "rules:1")])
def test_errors_name_their_place(formed, request, name, text, said):
    folder = Folder(formed, f"bad{request.node.callspec.indices['name']}", **{name: text})
    done = folder.run("apply")
    assert (done.returncode, done.stdout) == (2, "") and said in done.stderr and "secret" not in done.stderr


def test_a_guest_that_does_not_start_is_told(cluster):
    folder = Folder(cluster, "astray", site="volume lost 1M\nguest lost running\nbackup lost daily=2 --to /srv\n")
    folder.define("lost", 4, cpu="nosuch")
    done = folder.run("apply")
    assert done.returncode == REFUSED and "lost is held" in done.stderr and "made 3 of 4 changes" in done.stderr
    assert list(folder.changes("diff", 1)) == [("change", "guest", "lost"), ("change", "backup", "lost")]
    folder.write("site", "guest lost stopped\nbackup lost daily=2 at=03:15 --to /srv\n")
    assert folder.run("apply").returncode == 0
    assert folder.changes("diff", 0) == {} and cluster.guest("lost")["backups"]["minute"] == 195
    cluster.ask("backup", "schedule", "lost", "weekly=1")
    assert list(folder.changes("diff", 1)) == [("differs", "backup", "lost")]


def test_a_second_apply_waits_again(cluster):
    folder = Folder(cluster, "stuck", site="volume early 1M\nvolume late 1M\nguest early running\nguest late running\n",
                    rules="order early stopped then late\n")
    folder.define("early", 7)
    folder.define("late", 8)
    assert folder.run("apply").returncode == REFUSED
    again = folder.run("apply")
    assert again.returncode == REFUSED and "~ guest late: waiting -> running" in again.stdout
