# SPDX-License-Identifier: Apache-2.0
"""Jobs inside guests and in instances of templates, with a real guest agent."""

from datakit import bare_guest
from installkit import boot_image
from jobkit import agent_initrd, create, create_example, ended, output, run, snapshots, start_with_agent
from labkit import GUEST_CMDLINE
from recoverykit import create_repository
from shellkit import Shell


def define_on_disk(cluster, name):
    """A job's token cannot define a guest that boots a kernel of the host."""
    lab = cluster.lab
    image = boot_image(lab.build, lab.folder / f"{name}.iso", name, agent_initrd(lab).read_bytes(), GUEST_CMDLINE)
    cluster.ask("volume", "create", name, "64M")
    with cluster.disk(name).open("r+b") as disk:
        disk.write(image.read_bytes())
    cluster.ask("guest", "define", "-", stdin=bare_guest(name, name, memory_mib=256, guest_agent=True, nics=[{"bridge": "br0"}]))


def test_patching_stops_at_the_first_failure(cluster):
    start_with_agent(cluster, "app1", "app2")
    create_example(cluster, "patch", "guests=app*", "paused=yes")
    run(cluster, "patch", states="done done")
    assert output(cluster, "patch").count(" upgrade") == 2
    Shell(cluster, "app1")("touch /broken")
    run(cluster, "patch", states="failed skipped")
    assert [len(snapshots(cluster, name)) for name in ("app1", "app2")] == [2, 1]


def test_a_program_runs_once_across_a_migration(cluster):
    start_with_agent(cluster, "app1")
    guest = Shell(cluster, "app1")
    guest("touch /starts; chmod 666 /starts")
    create(cluster, "long", "id -u >>/starts; until [ -e /go ]; do sleep 0.2; done; echo ended", "guests=app1")
    cluster.ask("job", "run", "long", "--no-wait")
    guest.until("cat /starts", "65534")
    guest.do("migrate", cluster.others(cluster.guest("app1")["node"])[0].name)
    guest("touch /go")
    assert ended(cluster, "long")["state"] == "done"
    assert "ended" in output(cluster, "long") and guest("cat /starts") == "65534"


def test_a_backup_goes_off_site_and_is_tried(cluster):
    define_on_disk(cluster, "shop")
    create_repository(cluster)
    restic = ("restic", "--no-cache", "-r", "/srv/far", "-p", "/srv/passphrase")
    cluster.node("n1").exec(*restic, "init")
    create_example(cluster, "offsite", "batch=1s", "param.from=text:/srv/nas", "param.to=text:/srv/far", "param.password_file=text:/srv/passphrase")
    cluster.ask("backup", "create", "shop", "--to", "nas")
    assert ended(cluster, "offsite")["state"] == "done", output(cluster, "offsite")
    assert "backup.json" in cluster.node("n1").exec(*restic, "ls", "latest").stdout

    for node in cluster.lab.nodes:
        node.shell("ip link add isolated up type bridge")
    volumes = [volume["name"] for volume in cluster.ask("volume", "list")]
    create_example(cluster, "restore-test", "param.guest=guest:shop", "paused=yes", "user=root")
    run(cluster, "restore-test")
    assert "shop boots" in output(cluster, "restore-test")
    assert [volume["name"] for volume in cluster.ask("volume", "list")] == volumes


def test_a_refresh_makes_the_next_version(cluster):
    define_on_disk(cluster, "gold")
    cluster.ask("template", "create", "base", "gold")
    guests = [guest["name"] for guest in cluster.ask("guest", "list")]
    create(cluster, "mark", "echo refreshed | dd of=/dev/vda bs=1M seek=63", "template=base", "refresh=yes", "user=root",
           "check=dd if=/dev/vda bs=1M skip=63 | grep -q refreshed")
    run(cluster, "mark")
    assert [guest["name"] for guest in cluster.ask("guest", "list")] == guests
    cluster.ask("template", "instance", "base", "fresh")
    assert cluster.disk("fresh").read_bytes()[63 << 20:].startswith(b"refreshed")
