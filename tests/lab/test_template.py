# SPDX-License-Identifier: Apache-2.0
"""Templates: versions keep what the disks held, and instances have an identity of their own."""

from __future__ import annotations

import subprocess
from pathlib import Path

from clusterkit import REFUSED, Cluster, refusal
from installkit import make_key

IDENTITY = Path(__file__).parents[2] / "agentd/cli/install/media/identity.sh"


def mark(cluster: Cluster, name: str, text: bytes) -> None:
    with open(cluster.disk(name), "r+b") as disk:
        disk.write(text)


def test_versions(cluster):
    ask = cluster.ask
    cluster.define("base", firmware="uefi")
    mark(cluster, "base", b"one")
    assert ask("template", "create", "web", "base", "--note", "the first")["version"] == 1
    mark(cluster, "base", b"two")
    ask("guest", "set", "base", "memory=192M")
    ask("volume", "resize", "base", "2M")
    ask("template", "create", "web", "base", "--note", "größer")
    assert ask("template", "diff", "web") == {
        "from": 1, "to": 2, "changed": ["disk0 size 1 MiB -> 2 MiB", "memory_mib 128 -> 192"], "notes": ["2: größer"]}

    ask("template", "instance", "web", "a", "vcpus=2")
    ask("template", "rollback", "web")
    assert cluster.node("n1").exec("domus", "template", "instance", "web", "b").stderr == ""
    ask("template", "instance", "web@2", "c", "--thin")
    guests = [cluster.guest(name) for name in ("a", "b", "c", "base")]
    assert [guest.get("template", {}).get("version") for guest in guests] == [2, 1, 2, None]
    assert [cluster.disk(name).read_bytes()[:3] for name in "ab"] == [b"two", b"one"]
    assert [guest["vcpus"] for guest in guests] == [2, 1, 1, 1]
    for part in (lambda spec: spec["uuid"], lambda spec: spec["nics"][0]["mac"], lambda spec: spec["uefi_vars"]["volume"]):
        assert len({part(guest["spec"]) for guest in guests}) == 4
    assert [version["instances"] for version in ask("template", "show", "web")["versions"]] == [["b"], ["a", "c"]]
    assert "web@2" in cluster.node("n3").exec("domus", "guest", "show", "a", "--current").stdout

    for command in ("volume delete web.v1", "volume resize web.v1 4M", "guest disk add base web.v1", "template instance web a",
                    "template delete web@1", "template delete web@2", "template delete web"):
        assert refusal(lambda: ask(*command.split())).status == REFUSED, command
    assert refusal(lambda: ask("template", "show", "web@3")).status == 3

    cluster.node("n1").agent("restart")
    cluster.settle()
    ask("guest", "delete", "c", "base", "--disks")
    ask("template", "delete", "web@2")
    assert ask("template", "create", "web", "a")["version"] == 3
    ask("template", "delete", "web")
    assert cluster.guest("a")["template"] == {"name": "web", "version": 2, "deleted": True}
    assert [volume["name"] for volume in ask("volume", "list")] == ["a", "a-uefi", "b", "b-uefi"]


def test_a_site_has_instances(cluster):
    cluster.run("origin")
    cluster.ask("template", "create", "shop", "origin")
    cluster.ask("guest", "stop", "origin", "--now")
    site = cluster.lab.folder / "srv/shops/site"
    site.parent.mkdir()
    site.write_text("guest shop1 running memory=160M --template shop@1 --thin\n")
    cluster.ask("apply", "/srv/shops", timeout=120)
    cluster.numbers["shop1"] = cluster.numbers["origin"]
    cluster.page("shop1")
    assert (cluster.guest("shop1")["memory_mib"], cluster.guest("shop1")["template"]) == (160, {"name": "shop", "version": 1, "deleted": False})
    assert {change["action"] for change in cluster.ask("diff", "/srv/shops")["changes"]} == {"other"}
    site.write_text("guest shop1 --template shop@2\n")
    assert "* guest shop1: it is an instance of shop@1" in cluster.node("n1").exec("domus", "diff", "/srv/shops", check=False).stdout

    cluster.ask("guest", "stop", "shop1", "--now")
    cluster.ask("guest", "delete", "shop1", "--disks")
    site.write_text("guest shop1 --template shop@1\n")
    cluster.ask("apply", "/srv/shops", timeout=120)
    cluster.ask("template", "delete", "shop")
    assert {change["action"] for change in cluster.ask("diff", "/srv/shops")["changes"]} == {"other"}
    cluster.ask("template", "create", "shop", "origin")
    assert "it is an instance of an earlier shop@1" in cluster.node("n1").exec("domus", "diff", "/srv/shops", check=False).stdout


def test_an_instance_gets_its_own_seed(cluster, tmp_path):
    def volumes():
        return {volume["name"] for volume in cluster.ask("volume", "list")}

    def instance(name, *words):
        cluster.ask("template", "instance", "cloud", name, *words)
        spec = cluster.guest(name)["spec"]
        _, seed = spec["disks"]
        return spec["nics"][0]["mac"].encode(), cluster.disk(seed["volume"]).read_bytes()

    key = make_key(tmp_path).with_suffix(".pub")
    cluster.ask("volume", "create", "image", "1M")
    cluster.ask("guest", "install", "first", "--image", "image", "--ssh-key", str(key), "--ip", "192.0.2.7/24", "--os", "generic",
                "--memory", "32M", "--disk-size", "1M", "--no-wait")
    cluster.ask("guest", "stop", "first", "--now")
    cluster.ask("template", "create", "cloud", "first")
    before = volumes()
    for words in ("--ip 192.0.2.8", "--dns 192.0.2.1", "--user ann", "--ip 192.0.2.8/24 nics=[]", "--ip 192.0.2.8/24 --gateway 10.0.0.1"):
        assert refusal(lambda: instance("bad", *words.split())).status == 2, words

    mac, seed = instance("fixed", "--ip", "192.0.2.8/24", "--gateway", "192.0.2.1", "--ssh-key", str(key), "--thin")
    assert all(text in seed for text in (b"CIDATA", mac, b"192.0.2.8/24", key.read_bytes().split()[1]))
    assert "gets no address from fixed-ip-seed" in cluster.node("n1").exec("domus", "guest", "clone", "fixed", "twin").stderr
    cluster.ask("guest", "delete", "twin", "--disks")
    _, seed = instance("leased")
    assert b"192.0.2." not in seed and b"users: {}" in seed and b"qemu-guest-agent" in seed
    cluster.ask("guest", "delete", "fixed", "leased", "--disks")
    assert volumes() == before


def test_a_copy_renews_its_identity_once(tmp_path):
    """The guest's program, in a root of this machine's programs with other files. real_systems.py boots it."""
    def boot(uuid: str, *command: str) -> dict[str, str]:
        (tmp_path / "dmi/product_uuid").write_text(f"{uuid * 8}-0000-4000-8000-000000000000\n")
        (tmp_path / "dmi/product_serial").write_text(f"ds=nocloud;dsmode=net;i=x;h=web_{uuid.lower()}\n")
        subprocess.run(["bwrap", "--unshare-all", "--ro-bind", "/usr", "/usr", "--dev", "/dev", "--proc", "/proc",
                        *(word for name in ("bin", "lib", "lib64") for word in ("--symlink", f"usr/{name}", f"/{name}")),
                        "--bind", tmp_path / "etc", "/etc", "--bind", tmp_path / "local", "/usr/local",
                        "--ro-bind", tmp_path / "dmi", "/sys/class/dmi/id", *command], input=IDENTITY.read_bytes(), check=True)
        return {name: (tmp_path / "etc" / name).read_text() for name in files}

    files = {"machine-id": "old\n", "hostname": "base\n", "hosts": "127.0.1.1\tbase.example base\n10.0.0.1 base\n",
             "ssh/ssh_host_ed25519_key.pub": "old\n", "passwd": "root:x:0:0::/:/bin/sh\n"}
    for folder in ("etc/ssh", "local", "dmi"):
        (tmp_path / folder).mkdir(parents=True)
    for name, text in files.items():
        (tmp_path / "etc" / name).write_text(text)
    program = "/usr/local/sbin/domus-identity"
    assert boot("A", "sh") == boot("A", program) == files
    copy = boot("B", program)
    assert (copy["machine-id"], copy["hostname"]) == ("bbbbbbbb000040008000000000000000\n", "web-b\n")
    assert copy["hosts"] == "127.0.1.1\tweb-b.example web-b\n10.0.0.1 base\n"
    assert copy["ssh/ssh_host_ed25519_key.pub"].startswith("ssh-ed25519 ")
    assert boot("B", program) == copy
