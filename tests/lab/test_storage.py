# SPDX-License-Identifier: Apache-2.0
"""Disks of guests that run: they grow, and what they held at one moment comes back; images go out and come in."""

from __future__ import annotations

import json
import subprocess

import pytest

from clusterkit import REFUSED, Cluster, refusal
from labkit import Fetch, get_page, guest_address, guest_spec, lost_acknowledged, read_counter, wait_for

NAME = "kept"


@pytest.fixture
def kept(cluster: Cluster) -> Fetch:
    """A guest that runs with a qcow2."""
    if NAME not in cluster.numbers:
        cluster.ask("volume", "create", NAME, "4M", "--format", "qcow2")
        number = len(cluster.numbers) + 1
        cluster.ask("guest", "define", "-", stdin=json.dumps(guest_spec(cluster.lab, NAME, number)))
        cluster.numbers[NAME] = number
    return cluster.run(NAME)


def seen_size(cluster: Cluster, name: str) -> int:
    """How large the guest's kernel takes its disk to be, in bytes."""
    return get_page(cluster.lab, guest_address(cluster.numbers[name]), "/size").count


def volume(cluster: Cluster, name: str) -> dict:
    """A volume as the cluster knows it."""
    return cluster.ask("volume", "show", name)


def test_a_disk_grows_under_a_running_guest(cluster: Cluster, kept: Fetch) -> None:
    """Raw or qcow2: its kernel sees the new size at once, its process stays, and nothing that it wrote is lost."""
    cluster.run("web1")
    for name in ("web1", NAME):
        before = cluster.page(name)
        size = volume(cluster, name)["size"] + 2 * 2**20
        client = cluster.client(name)
        client.wait_for_page()
        cluster.ask("volume", "resize", name, str(size))
        fetches = client.stop()
        assert volume(cluster, name)["size"] == size
        wait_for(lambda: seen_size(cluster, name) == size, 5, f"{name} does not see its disk grow")
        assert cluster.page(name).boot == before.boot and lost_acknowledged(fetches) == 0
        assert refusal(lambda: cluster.ask("volume", "resize", name, "1M")).status == REFUSED


@pytest.mark.parametrize("name", [NAME, "web1"])
def test_a_running_guest_is_kept_and_reverted(cluster: Cluster, kept: Fetch, name: str) -> None:
    """Its disk, a qcow2 or raw, is again what it was at that moment: no older than the last count before, no newer than the first after."""
    before = cluster.run(name)
    client = cluster.client(name)
    client.wait_for_page()
    low = cluster.page(name).count
    cluster.ask("snapshot", "create", name, "now")
    high = cluster.page(name).count
    wait_for(lambda: cluster.page(name).count > high + 5, 10, "it does not count on")
    assert lost_acknowledged(client.stop()) == 0 and cluster.page(name).boot == before.boot
    assert [one["name"] for one in volume(cluster, name)["snapshots"]] == ["now"]
    assert refusal(lambda: cluster.ask("snapshot", "revert", name, "now")).status == REFUSED
    cluster.ask("guest", "stop", name, "--now")
    cluster.wait_guest(name, state="stopped")
    cluster.ask("snapshot", "revert", name, "now")
    assert low <= cluster.run(name).count <= high
    cluster.ask("snapshot", "delete", name, "now")
    assert volume(cluster, name)["snapshots"] == []


def test_a_qcow2_moves(cluster: Cluster, kept: Fetch) -> None:
    """Kept at one node, migrated live, it is enlarged and rid of the snapshot at the other: both know its image as it is."""
    here = cluster.guest(NAME)["node"]
    there = cluster.others(here)[0].name
    cluster.ask("snapshot", "create", NAME, "before")
    client = cluster.client(NAME)
    client.wait_for_page()
    cluster.ask("guest", "migrate", NAME, there, timeout=120)
    size = volume(cluster, NAME)["size"] + 2**20
    cluster.ask("volume", "resize", NAME, str(size))
    cluster.ask("snapshot", "delete", NAME, "before")
    wait_for(lambda: seen_size(cluster, NAME) == size, 5, "it does not see its disk grow")
    assert lost_acknowledged(client.stop()) == 0 and cluster.page(NAME).boot == kept.boot


def test_the_pool_is_as_it_should_be(cluster: Cluster, kept: Fetch) -> None:
    """What lies there is what the ledger says, and all know how full it is."""
    found = cluster.ask("pool", "check", "default")
    assert [found[key] for key in ("missing", "strange", "larger", "smaller")] == [[], [], [], []]
    [pool] = wait_for(lambda: [pool for pool in cluster.ask("pool", "list") if pool["total"]], 40, "nobody has measured it", 1)
    assert 0 < pool["free"] <= pool["total"] and pool["promised"] >= volume(cluster, NAME)["size"]
    (cluster.lab.folder / "srv/domus/stray.raw").write_bytes(bytes(512))
    assert cluster.check_pool("default")["strange"] == ["stray"]
    (cluster.lab.folder / "srv/domus/stray.raw").unlink()


def test_a_disk_goes_out_and_comes_in(cluster: Cluster, kept: Fetch) -> None:
    """Exported, imported and copied, a guest's disk has its count; a guest that runs keeps its disk to itself."""
    image = cluster.lab.folder / "srv/domus/out.vmdk"
    assert refusal(lambda: cluster.ask("image", "export", NAME, "/srv/domus/out.vmdk")).status == REFUSED
    cluster.ask("guest", "stop", NAME, "--now")
    cluster.wait_guest(NAME, state="stopped")
    cluster.ask("image", "export", NAME, "/srv/domus/out.vmdk")
    assert image.exists()
    cluster.ask("image", "import", "/srv/domus/out.vmdk", "back")
    assert volume(cluster, "back")["size"] == volume(cluster, NAME)["size"]
    cluster.ask("volume", "clone", "back", "thin", "--thin")
    assert refusal(lambda: cluster.ask("volume", "delete", "back")).status == REFUSED
    for name in ("thin", "back"):
        cluster.ask("volume", "delete", name, "--zero")
    image.unlink()


def test_a_disk_is_copied_into_another_pool(cluster: Cluster, kept: Fetch) -> None:
    """Byte for byte, and its guest may have it again at once."""
    folder = cluster.lab.folder / "srv"
    (folder / "second").mkdir()
    cluster.ask("pool", "create", "second", "/srv/second")
    assert refusal(lambda: cluster.ask("volume", "clone", NAME, "second/copy")).status == REFUSED
    cluster.ask("guest", "stop", NAME, "--now")
    cluster.wait_guest(NAME, state="stopped")
    assert refusal(lambda: cluster.ask("volume", "clone", NAME, "second/copy", "--thin")).status == REFUSED
    cluster.ask("volume", "clone", NAME, "second/copy", "--format", "raw")
    cluster.ask("image", "export", NAME, "/srv/as-it-was.raw")
    assert (folder / "as-it-was.raw").read_bytes() == (folder / "second/copy.raw").read_bytes()
    cluster.run(NAME)
    cluster.ask("volume", "delete", "second/copy")
    cluster.ask("pool", "delete", "second")
    (folder / "as-it-was.raw").unlink()
    wait_for(lambda: not list((folder / "second").iterdir()), 10, "its folder is not empty", 0.05)
    (folder / "second").rmdir()


def test_a_locked_disk_is_waited_for(cluster: Cluster) -> None:
    """A server keeps a lost node's locks for a while. The guest waits, says for what, and no node counts as one where it cannot start."""
    name = "locked"
    cluster.ask("volume", "create", name, "4M")
    define_with(cluster, name, name)
    node = cluster.lab.nodes[-1]
    holder = subprocess.Popen(node.command("qemu-io", "-f", "raw", f"/srv/domus/{name}.raw"), env=node.environment(),
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    try:
        holder.stdin.write(b"length\n")
        holder.stdin.flush()
        holder.stdout.readline()
        cluster.ask("guest", "start", name, "--no-wait")
        wait_for(lambda: "locked by another process" in str(cluster.ask("why", name)["reasons"]), 20, "it does not say what it waits for", 0.1)
        assert cluster.ask("guest", "show", name)["state"] == "starting"
    finally:
        holder.communicate()
    cluster.wait_guest(name, state="running")
    assert "failed" not in str(cluster.ask("why", name)["reasons"])
    cluster.ask("guest", "stop", name, "--now")
    cluster.wait_guest(name, state="stopped")
    cluster.ask("guest", "undefine", name)
    cluster.ask("volume", "delete", name)


def test_a_pool_made_again_is_marked_at_once(cluster: Cluster) -> None:
    """Its folder had another pool of the same name before: the new one's mark does not wait for anything."""
    folder = cluster.lab.folder / "srv/again"
    folder.mkdir()
    for _ in range(2):
        cluster.ask("pool", "create", "again", "/srv/again")
        wait_for((folder / ".domus-pool").exists, 5, "the folder is not marked", 0.02)
        assert refusal(lambda: cluster.ask("pool", "create", "other", "/srv/./again/../again")).status == REFUSED
        (folder.parent / "link").symlink_to("again")
        assert "pool again" in refusal(lambda: cluster.ask("pool", "create", "other", "/srv/link")).text
        (folder.parent / "link").unlink()
        cluster.ask("pool", "delete", "again")
        wait_for(lambda: not list(folder.iterdir()), 10, "the mark does not go", 0.02)
    folder.rmdir()


def test_a_stranger_of_the_same_name(cluster: Cluster, kept: Fetch) -> None:
    """A file that was there before a volume is nobody's to delete, and a guest never gets a file with another ending for its disk."""
    folder = cluster.lab.folder / "srv/domus"
    stranger = folder / "precious.qcow2"
    stranger.write_text("precious")
    assert "that name already" in refusal(lambda: cluster.ask("volume", "create", "precious", "1M")).text
    cluster.ask("volume", "delete", "precious")
    assert stranger.read_text() == "precious"
    stranger.unlink()
    other = folder / f"{NAME}.raw"      # its own is NAME.qcow2
    cluster.ask("volume", "create", "plain", "64K")
    assert "a pool's directory" in refusal(lambda: cluster.ask("image", "export", "plain", f"/srv/domus/{NAME}.raw")).text
    cluster.ask("volume", "delete", "plain")
    other.write_bytes(bytes(4 << 20))
    assert cluster.check_pool("default")["strange"] == [f"{NAME}.raw"]
    there = cluster.others(cluster.guest(NAME)["node"])[0].name
    cluster.ask("guest", "migrate", NAME, there, timeout=120)
    assert cluster.page(NAME).boot == kept.boot
    cluster.ask("guest", "stop", NAME, "--now")
    cluster.wait_guest(NAME, state="stopped")
    assert cluster.run(NAME).count >= kept.count
    assert other.read_bytes() == bytes(4 << 20)
    other.unlink()


def test_a_failed_import_deletes_no_stranger(cluster: Cluster) -> None:
    """The import fails before it comes to the name. The file of that name outlives the volume, and the next order too."""
    folder = cluster.lab.folder / "srv/domus"
    strangers = [folder / "dear.raw", folder / "dear@old.raw"]
    for stranger in strangers:
        stranger.write_text("precious")
    for options in ([], ["--zero"]):
        for _ in range(2):
            refusal(lambda: cluster.ask("image", "import", "/srv/domus/dear.raw", "dear", "--sha256", "0" * 64))
        cluster.ask("volume", "delete", "dear", *options)
        assert [stranger.read_text() for stranger in strangers] == ["precious"] * 2
    for stranger in strangers:
        stranger.unlink()


def test_a_place_has_one_name(cluster: Cluster) -> None:
    """A second pool in the same folder would make two volumes of each disk: one deletes what the other one's guest runs with."""
    folder = cluster.lab.folder / "srv"
    mark = folder / "domus/.domus-pool"
    wait_for(mark.exists, 10, "the pool's folder is not marked", 0.05)
    (folder / "link").symlink_to("domus")
    (folder / "domus/below").mkdir()
    for path in ("/srv/domus", "/srv/link", "/srv/domus/below", "/srv"):
        refused = refusal(lambda path=path: cluster.ask("pool", "create", "other", path))
        assert (refused.status, "pool default" in refused.text) == (REFUSED, True), refused.text
    assert ".domus-pool" not in str(cluster.check_pool("default"))
    (folder / "link").unlink()
    (folder / "domus/below").rmdir()


def test_a_bare_mount_point_is_not_the_pool(cluster: Cluster) -> None:
    """The agents start while the share is away. They create nothing in its place, until a person accepts the empty directory."""
    folder = cluster.lab.folder / "srv/late"
    folder.mkdir()
    cluster.ask("pool", "create", "late", "/srv/late")
    wait_for(lambda: cluster.ask("pool", "show", "late")["sites"] == [["n1", "n2", "n3"]], 20, "not all nodes have looked", 0.05)
    cluster.ask("volume", "create", "late/old", "1M")
    assert "nothing was changed" in refusal(lambda: cluster.ask("pool", "accept", "late")).text
    for name in (".domus-pool", "old.raw"):
        (folder / name).unlink()
    for node in cluster.lab.nodes:
        node.agent("restart")
    cluster.settle()
    n1 = cluster.node("n1")
    wait_for(lambda: "pool late is missing on n1, n2, n3" in n1.exec("domus", "status", "--exit-code", check=False).stdout, 20, "no alarm", 0.1)
    assert "warning: pool late: /srv/late is missing on n1, n2, n3" in n1.exec("domus", "check", check=False).stdout
    assert "bare mount point" in refusal(lambda: cluster.ask("pool", "check", "late")).text
    assert "pool accept late" in refusal(lambda: cluster.ask("volume", "create", "late/v", "1M")).text
    assert "has 1 volume outside" in n1.exec("domus", "pool", "accept", "late", check=False).stderr
    assert not list(folder.iterdir())
    cluster.ask("pool", "accept", "late", "--yes")
    wait_for(lambda: cluster.ask("pool", "show", "late")["sites"] == [["n1", "n2", "n3"]], 40, "the pool is not back", 0.1)
    assert not [alarm for alarm in cluster.ask("status")["alarms"] if "pool late" in alarm]
    for volume in ("late/v", "late/old"):
        cluster.ask("volume", "delete", volume)
    assert [path.name for path in folder.iterdir()] == [".domus-pool"]
    cluster.ask("pool", "delete", "late")


def test_a_folder_that_had_a_pool(cluster: Cluster) -> None:
    """It can have another one at once; if another cluster has left it, the refusal says what to do."""
    folder = cluster.lab.folder / "srv/once"
    folder.mkdir()
    for name in ("once", "again"):
        cluster.ask("pool", "create", name, "/srv/once")
        wait_for((folder / ".domus-pool").exists, 10, "its folder is not marked", 0.05)
        cluster.ask("pool", "delete", name)
    wait_for(lambda: not list(folder.iterdir()), 10, "its folder is not empty", 0.05)
    (folder / ".domus-pool").write_text("00000000-0000-4000-8000-000000000009:5\n")
    refused = refusal(lambda: cluster.ask("pool", "create", "once", "/srv/once"))
    assert "rm '/srv/once/.domus-pool'" in refused.text
    (folder / ".domus-pool").unlink()
    cluster.ask("pool", "create", "once", "/srv/once")
    cluster.ask("pool", "delete", "once")


def count_on(cluster: Cluster, name: str, file: str) -> int:
    """Lets a guest count once more, and sees that it has written that to this volume."""
    count = get_page(cluster.lab, guest_address(cluster.numbers[name]), "/count").count
    assert read_counter(cluster.lab.folder / "srv/domus" / file) == count
    return count


def define_with(cluster: Cluster, name: str, volume_name: str) -> None:
    """Defines a guest whose disk is a volume that is there."""
    number = len(cluster.numbers) + 1
    cluster.ask("guest", "define", "-", stdin=json.dumps(guest_spec(cluster.lab, name, number, volume_name)))
    cluster.numbers[name] = number


def test_guests_share_a_disk(cluster: Cluster) -> None:
    """Two write to one from two nodes. One joins the other at its node, and goes back; one ends there, and the other writes on."""
    cluster.define("web1")
    assert refusal(lambda: define_with(cluster, "left", "web1")).status == REFUSED
    cluster.ask("volume", "create", "both", "1M", "--shared")
    here, there = (node.name for node in cluster.lab.nodes[:2])
    boots = {}
    for name, node in (("left", here), ("right", there)):
        define_with(cluster, name, "both")
        boots[name] = cluster.run(name, on=node).boot
    count_on(cluster, "left", "both.raw")           # one more than the other: so their numbers always differ
    for node in (here, there, here, there):
        cluster.run("left", on=node)
        assert count_on(cluster, "left", "both.raw") != count_on(cluster, "right", "both.raw")
        shown = volume(cluster, "both")
        assert (shown["access"], set(shown["nodes"]), shown["guests"]) == ("shared", {node, there}, ["left", "right"])
    assert {name: cluster.page(name).boot for name in boots} == boots
    cluster.ask("guest", "stop", "left", "--now")
    cluster.wait_guest("left", state="stopped")
    count_on(cluster, "right", "both.raw")
    assert refusal(lambda: cluster.ask("volume", "resize", "both", "2M")).status == REFUSED
    cluster.ask("guest", "stop", "right", "--now")
    cluster.wait_guest("right", state="stopped")
    cluster.ask("volume", "resize", "both", "2M")
