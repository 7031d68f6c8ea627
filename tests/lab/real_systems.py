# SPDX-License-Identifier: Apache-2.0
"""`guest install` with real systems: Debian's installer, and a cloud image. The guests have no route out of the lab."""

from pathlib import Path

import pytest

from installkit import BOOT_S, PATIENT, cloud_image, make_key, serve_dhcp, ssh
from jobkit import create, output
from labkit import PYTHON, guest_address, wait_for
from labtext import SWITCH_ADDRESS

LAB_WISHES = PATIENT


@pytest.fixture(scope="module", autouse=True)
def dhcp(formed):
    serve_dhcp(formed.lab)


def run_jobs(cluster, name: str) -> None:
    """An update of qemu-guest-agent restarts it, which the program has to survive."""
    for user, script in (("nobody", "id -un"), ("root", "systemctl restart qemu-guest-agent && id -un")):
        create(cluster, "inside", script, f"guests={name}", f"user={user}")
        cluster.ask("job", "run", "inside", timeout=BOOT_S)
        assert output(cluster, "inside").split() == [user]


def migrate_back_up_and_restore(cluster, name: str, key: Path) -> None:
    """For a Debian with qemu-guest-agent on n1. It never syncs the note, so only the freeze gets that into a backup."""
    def ask(command):
        return ssh(cluster.lab, key, cluster.guest(name)["spec"]["nics"][0]["mac"], f"{command} && echo").strip()

    def back_up(note):
        assert ask(f"echo {note} >{note}.note") == ""
        cluster.ask("backup", "create", name, "--to", str(repository), timeout=BOOT_S)
        backup = cluster.ask("backup", "show", name, "--in", str(repository))
        assert backup["frozen"]
        return backup["disks"][0]["file_bytes"]

    repository = cluster.lab.folder / f"backups-{name}"
    repository.mkdir()
    boot = ask("cat /proc/sys/kernel/random/boot_id")
    assert ask("sudo -n sysctl -q vm.dirty_writeback_centisecs=0") == ""
    wait_for(lambda: "Debian" in ((cluster.guest(name)["info"] or {}).get("os") or ""), BOOT_S, "the guest agent is silent", 1)
    run_jobs(cluster, name)
    full = back_up("first")
    cluster.ask("guest", "migrate", name, "n2", timeout=BOOT_S)
    assert (cluster.guest(name)["node"], ask("cat /proc/sys/kernel/random/boot_id")) == ("n2", boot)
    assert back_up("second") < full / 4
    assert ask("rm *.note && sync") == ""
    cluster.ask("guest", "stop", name, "--now")
    cluster.ask("backup", "restore", name, "--in", str(repository), "--yes", timeout=BOOT_S)
    cluster.ask("guest", "start", name, timeout=BOOT_S)
    assert ask("cat *.note; hostname").split() == ["first", "second", name]
    cluster.ask("guest", "stop", name, "--now")


def test_a_real_guest_agent(cluster, build, tmp_path):
    key = make_key(tmp_path)
    cluster.ask("guest", "install", "db1", "--image", str(cloud_image.get(build)), "--ssh-key", f"{key}.pub", "--disk-size", "2G",
                "--vcpus", "1", "--on", "n1", timeout=BOOT_S)
    migrate_back_up_and_restore(cluster, "db1", key)


def test_debians_installer_takes_our_answers(cluster, tmp_path):
    """The installer asks the lab's mirror for its release only after language, keyboard, network, hostname and mirror are answered."""
    images = tmp_path / "mirror/dists/lab/main/installer-amd64/current/images"
    images.mkdir(parents=True)
    (images / "netboot").symlink_to(max(Path("/usr/lib/debian-installer/images").glob("*/amd64/text")))
    switch = cluster.lab.switch
    switch.start("mirror.log", PYTHON, "-u", "-m", "http.server", "-b", SWITCH_ADDRESS, "-d", str(tmp_path), "8000")
    log = switch.folder / "mirror.log"
    wait_for(lambda: "Serving" in log.read_text(), 30, "no mirror")
    cluster.ask("guest", "install", "real", "--netboot", f"http://{SWITCH_ADDRESS}:8000/mirror/dists/lab", "--no-wait",
                "--ssh-key", f"{make_key(tmp_path)}.pub", "--memory", "1G",
                "--kernel-args", f"no_timer_check netcfg/no_default_route=true netcfg/get_nameservers={SWITCH_ADDRESS}")
    try:
        wait_for(lambda: "/Release " in log.read_text(), BOOT_S, "the installer has not asked the mirror", 1)
    finally:
        cluster.ask("guest", "stop", "real", "--now")


def test_cloud_image_and_its_instance(cluster, build, tmp_path):
    def ask(name, command):
        return ssh(cluster.lab, key, cluster.guest(name)["spec"]["nics"][0]["mac"], command).splitlines()

    key, identity = make_key(tmp_path), "hostname; cat /etc/machine-id; cut -d' ' -f2 /etc/ssh/ssh_host_ed25519_key.pub"
    (tmp_path / "password").write_bytes(b"top secret\r\n")
    cluster.ask("guest", "install", "web1", "--image", str(cloud_image.get(build)), "--ssh-key", f"{key}.pub",
                "--password-file", f"{tmp_path}/password", "--hostname", "shop", "--disk-size", "3G", timeout=BOOT_S)
    name, machine_id, host_key = ask("web1", identity)
    assert name == "shop"
    assert ask("web1", "echo $SHELL; echo top secret | sudo -S blockdev --getsize64 /dev/vda; sync") == ["/bin/bash", str(3 << 30)]

    cluster.ask("guest", "stop", "web1", "--now")
    cluster.ask("template", "create", "web", "web1", timeout=BOOT_S)
    cluster.ask("template", "instance", "web", "web2", "--thin", timeout=BOOT_S)
    cluster.ask("guest", "start", "web2")
    name, other_id, other_key = ask("web2", identity)
    assert name == "web2" and other_key != host_key
    assert machine_id != other_id == cluster.guest("web2")["uuid"].replace("-", "")

    cluster.ask("guest", "stop", "web2", "--now")
    cluster.ask("template", "instance", "web", "web3", "--thin", "--ip", f"{guest_address(3)}/24", timeout=BOOT_S)
    cluster.ask("guest", "start", "web3")
    assert ssh(cluster.lab, key, "", "hostname; ls /home", guest_address(3)).split() == ["web3", "domus"]
