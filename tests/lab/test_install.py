# SPDX-License-Identifier: Apache-2.0
"""`guest install` with an ISO of the tests' own: it ends with a guest that boots from its disk, or with nothing."""

import hashlib
import json
import signal
import subprocess
from pathlib import Path
from xml.etree import ElementTree

import pytest

from installkit import boot_image, console, make_drivers, make_iso, notes, wait_for_menu
from labkit import GUEST_CMDLINE, DomusFailed, Qmp, guest_address, wait_for
from taskkit import open_tasks

KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4f"
SMALL = ("--memory", "256M", "--disk-size", "64M", "--format", "raw")
QUICK = (*SMALL, "--os", "generic", "disk.bus=virtio", "nic.model=virtio")      # spares the second that libosinfo takes


@pytest.fixture(scope="module")
def iso(build, tmp_path_factory):
    return make_iso(build, tmp_path_factory.mktemp("iso"))


def volumes(cluster):
    return sorted(volume["name"] for volume in cluster.ask("volume", "list"))


@pytest.fixture(autouse=True)
def empty(cluster):
    cluster.numbers["new"] = 1
    yield
    for guest in cluster.ask("guest", "list"):
        cluster.ask("guest", "stop", guest["name"], "--now")
        cluster.ask("guest", "undefine", guest["name"])
    wait_for(lambda: not any(name.endswith("-answers") for name in volumes(cluster)), 20, "answers stay")
    for name in volumes(cluster):
        cluster.ask("volume", "delete", name)


def install(cluster, *words, name="new"):
    return cluster.ask("guest", "install", name, *map(str, words), timeout=240)


def wait_written(cluster):
    """Waits until the installer has written all; gives its node."""
    node = cluster.node(cluster.wait_guest("new", state="running")["node"])
    wait_for(lambda: notes(cluster.disk("new")), 120, "the installer has written nothing", 0.1)
    return node


def assert_nothing_left(cluster):
    assert (cluster.ask("guest", "list"), volumes(cluster)) == ([], [])
    assert not list(cluster.disk("new").parent.glob("*.raw"))


@pytest.mark.parametrize("firmware", ["bios", "uefi"])
def test_unattended_with_files_from_windows(cluster, iso, tmp_path, firmware):
    (tmp_path / "key").write_text(f"{KEY} me@pc\r\n", encoding="utf-16")
    (tmp_path / "password").write_text("top secret\r\n", encoding="utf-8-sig")
    said = cluster.node("n1").exec("domus", "guest", "install", "new", "--media", str(iso), *SMALL, f"firmware={firmware}",
                                   "--ssh-key", f"{tmp_path}/key", "--password-file", f"{tmp_path}/password", "--hostname", "shop",
                                   "--kernel-args", f"{GUEST_CMDLINE} a=$b;c", "guest_agent=off", timeout=240).stdout
    assert 'does not know "Debian 99.1.0 amd64 n": Domus takes Debian' in said and "new is installed" in said
    assert said.splitlines()[-1] == f"log in as domus@{'shop' if 'no address yet' in said else guest_address(1)}"
    cluster.page("new", deadline_s=120)
    answers, guest = notes(cluster.disk("new")), cluster.guest("new")
    assert all(text in answers for text in (f"{KEY} me@pc ", "password $6$", "hostname string shop\n", " a=$b;c"))
    assert "top secret" not in answers
    assert (guest["installation"]["phase"], guest["failures"], guest["spec"]["cdroms"][1]) == ("done", [], {})
    assert not cluster.disk("new-answers").exists()


def test_node_is_lost_and_then_an_agent_misses_the_end(cluster, iso):
    """The first disk would boot, so only an empty one makes the installer run again."""
    install(cluster, "--media", iso, *QUICK, "--no-wait")
    wait_written(cluster).crash()
    cluster.wait_guest("new", installation={"attempt": 2, "phase": "running"})
    node = wait_written(cluster)
    (kept,) = (name for name in volumes(cluster) if name.startswith("new-unfinished-"))
    assert notes(cluster.disk(kept))

    cluster.repair()
    with console(node, "new") as line:
        (pid,) = node.guests()
        monitor = next(word for word in open(f"/proc/{pid}/cmdline").read().split("\0") if "id=agent," in word)
        node.agent("kill")
        line.sendall(b"reboot\n")
        qmp = Qmp(f"/proc/{pid}/root" + monitor.split("path=")[1].split(",")[0])
        qmp.wait_for_status("shutdown")
        qmp.close()
    node.agent("start")
    cluster.wait_guest("new", state="running", installation={"attempt": 2, "phase": "done"})
    cluster.page("new", deadline_s=120)


def test_installer_powers_off_after_a_change_and_a_migration(cluster, iso):
    install(cluster, "--media", iso, *QUICK, "--kernel-args", f"{GUEST_CMDLINE} lab=wait", "--no-wait", "--on", "n1")
    wait_written(cluster)
    cluster.ask("guest", "set", "new", "clock=local")
    cluster.ask("guest", "migrate", "new", "n2")
    with console(cluster.node("n2"), "new") as line:
        line.sendall(b"poweroff\n")
        spec = cluster.wait_guest("new", state="running", node="n2", installation={"attempt": 1, "phase": "done"})["spec"]
    assert (spec["clock"], spec["cdroms"][1]) == ("local", {})


def test_installer_that_never_ends(cluster, iso):
    with pytest.raises(DomusFailed, match="has not ended after 1"):
        install(cluster, "--netboot", iso.with_suffix(".tree"), "--kernel-args", "lab=wait", *QUICK, "--uefi", "--timeout", "1s")
    assert_nothing_left(cluster)


@pytest.mark.parametrize("moment, ending", [("new: memory", signal.SIGINT), ("the ISO becomes", signal.SIGTERM),
                                            ("Ctrl-C", signal.SIGINT), ("Ctrl-C", signal.SIGHUP)])
def test_signals(cluster, iso, tmp_path, moment, ending):
    node = cluster.node("n1")
    command = node.command("env", "--default-signal", f"TMPDIR={tmp_path}", "domus", "guest", "install", "new", "--media", str(iso),
                           "--kernel-args", "lab=wait", "--timeout", "1min", *QUICK)
    with subprocess.Popen(command, env=node.environment(), stdout=subprocess.PIPE, text=True) as process:
        assert any(moment in line for line in process.stdout)
        process.send_signal(ending)
        assert process.wait(60) == -ending
    assert not list(tmp_path.iterdir())
    if ending == signal.SIGHUP:
        (task,) = open_tasks(cluster)
        assert cluster.guest("new")["installation"]["phase"] == "running"
        cluster.ask("task", "cancel", str(task["id"]))
    assert_nothing_left(cluster)


def test_guests_share_an_iso_and_none_writes_it(cluster, iso):
    assert cluster.ask("image", "import", str(iso), "cd")["read_only"]
    for name, node in (("a", "n1"), ("b", "n1"), ("c", "n2")):
        install(cluster, "--media", "cd", *QUICK, "--no-wait", "--on", node, name=name)
        cluster.wait_guest(name, state="running")
    cluster.ask("guest", "migrate", "a", "n2")
    assert cluster.guest("a")["installation"] == {"attempt": 1, "phase": "running"}
    with pytest.raises(DomusFailed, match="must not be written"):
        cluster.ask("guest", "define", "-", stdin=json.dumps({"name": "d", "memory_mib": 64, "disks": [{"volume": "cd"}]}))
    with pytest.raises(DomusFailed, match="exists already"):
        install(cluster, "--media", "cd", name="a")


@pytest.mark.parametrize("text, label, name", [
    ("rootpw --lock\n", "OEMDRV", "ks.cfg"),
    ('<unattend xmlns="urn:schemas-microsoft-com:unattend"/>\n', "DOMUS", "autounattend.xml"),
    ("KEYMAPOPTS=us\n", "OEMDRV", "mine.txt")])
def test_own_answers_lie_where_installers_look(cluster, iso, tmp_path, text, label, name):
    (tmp_path / "mine.txt").write_text(text, encoding="utf-8-sig", newline="\r\n")
    guest = install(cluster, "--media", iso, *QUICK, "--answers", tmp_path / "mine.txt", "--no-wait")
    cluster.wait_guest("new", state="running")
    read = subprocess.run(["xorriso", "-osirrox", "on", "-indev", cluster.disk(guest["spec"]["cdroms"][1]["volume"]),
                           "-concat", "append", "-", name], capture_output=True, check=True)
    assert read.stdout == text.encode() and f"'{label}'" in read.stderr.decode()


def test_image_from_a_volume(cluster, tmp_path):
    (tmp_path / "key").write_text(KEY)
    (tmp_path / "network").write_text("version: 2\n")
    cluster.ask("volume", "create", "base", "1M")
    cluster.disk("base").write_bytes((cluster.lab.build / "guest/announcer").read_bytes().ljust(1 << 20, b"\0"))
    said = cluster.node("n1").exec("domus", "guest", "install", "new", "--image", "base", "--ssh-key", f"{tmp_path}/key", "--timeout", "5s",
                                   "--network-config", f"{tmp_path}/network", *SMALL, "--os", "generic", "nic.model=rtl8139", timeout=240)
    assert said.stdout.splitlines()[-1] == "log in as domus@192.0.2.7"
    assert "for its guest agent" in said.stdout and "new has no guest agent yet" in said.stderr and cluster.guest("new")["ready"] is False
    assert cluster.disk("new").stat().st_size == 64 << 20
    assert all(text.encode() in cluster.disk("new-seed").read_bytes() for text in ("CIDATA", KEY, "network-config", "version: 2", "vendor-data"))
    cluster.ask("guest", "stop", "new", "--now")
    cluster.ask("guest", "delete", "new", "--disks")
    assert volumes(cluster) == ["base"]


def test_dry_run_shows_what_windows_needs(cluster, iso):
    spec = install(cluster, "--media", iso, "--os", "win11", "--dry-run", "--sha256", hashlib.sha256(iso.read_bytes()).hexdigest())["spec"]
    assert (spec["secure_boot"], spec["tpm"], spec["disks"][0]["bus"]) == (True, True, "sata")
    assert spec["nics"] == [{"bridge": "br0", "model": "e1000e"}]
    spec = install(cluster, "--media", iso, "--os", "win10", "--dry-run", "hypervisor=xen")["spec"]
    assert spec["hyperv"] and "guest_agent" not in spec
    assert_nothing_left(cluster)


def test_windows_is_as_under_virt_install(cluster, iso, tmp_path):
    """virt-install only prints, for libvirt's built-in mock of a host. The golden file has our command line under KVM."""
    (tmp_path / "host").write_text('<capabilities><host><cpu><arch>x86_64</arch></cpu></host><guest><os_type>hvm</os_type>'
                                   '<arch name="x86_64"><machine>q35</machine><domain type="kvm"/></arch></guest></capabilities>')
    theirs = ElementTree.fromstring(subprocess.check_output([
        "virt-install", "--connect", f"__virtinst_test__test:///default,fakeuri=qemu:///system,caps={tmp_path}/host", "--print-xml",
        "--osinfo", "win10", "--import", "--disk", f"{tmp_path}/host", "--network", "bridge=br0", "--graphics", "vnc", "--check", "all=off"],
        env={"PATH": "/usr/bin", "HOME": str(tmp_path)}))
    spec = install(cluster, "--media", iso, "--os", "win10", "--dry-run")["spec"]
    for path in (f"disk/target[@bus='{spec['disks'][0]['bus']}']", f"interface/model[@type='{spec['nics'][0]['model']}']",
                 f"clock[@offset='{spec['clock']}time']", "input[@type='tablet']"):
        assert theirs.find(f".//{path}") is not None, path
    assert spec["hyperv"] and spec["tablet"]

    ours = (Path(__file__).parents[1] / "golden/machines.txt").read_text().split("'hyperv':true")[1]
    timers = {"rtc catchup": "driftfix=slew", "hpet no": "hpet=off", "hypervclock yes": "hv-time=on", "pit delay": ""}    # the last is QEMU's default
    wanted = [timers[" ".join(timer.attrib.values())] for timer in theirs.iter("timer")]
    wanted += [f"hv-{feature.tag}=" for feature in theirs.iterfind("features/hyperv/*")]
    assert "hv-time=on" in wanted and [option for option in wanted if option not in ours] == []


def test_windows_with_drivers_and_a_prompt(cluster, build, iso, tmp_path):
    """No key is pressed while `os` names no Windows, so the reset comes before the first write."""
    def installer_runs(before=None):
        guest = cluster.guest("new")
        return guest["reason_kind"] == "guest.started" and guest["since_us"] != before and guest

    initrd = (iso.with_suffix(".tree") / "install.amd/initrd.gz").read_bytes()
    (tmp_path / "password").write_text("top <secret>\n")
    words = ("--media", boot_image(build, tmp_path / "win.iso", "WIN", initrd, GUEST_CMDLINE, waits=True), "--os", "win11", *SMALL,
             "--vcpus", "1", "--password-file", tmp_path / "password", "secure_boot=off", "tpm=off", "os=none", "--drivers")
    drivers = make_drivers(tmp_path)
    with pytest.raises(DomusFailed, match="has no viostor/w11"):
        install(cluster, *words, iso)
    assert "secret" not in install(cluster, *words, drivers, "--dry-run")["answers"]
    assert_nothing_left(cluster)

    spec = install(cluster, *words, drivers, "--no-wait")["spec"]
    assert spec["hyperv"] and spec["guest_agent"] and spec["cdroms"][1]["volume"].startswith("virtio-win-")
    guest = wait_for(installer_runs, 60, "no installer")
    wait_for_menu(cluster.node(guest["node"]), "new")       # an earlier reset can deadlock QEMU: see domus-guest(5)
    for verb in (("reset",), ("reboot", "--now")):
        cluster.ask("guest", *verb, "new")
        guest = wait_for(lambda: installer_runs(guest["since_us"]), 60, "the installer does not start again")
        assert guest["installation"] == {"attempt": 1, "phase": "running"}
    assert b"top &lt;secret&gt;" in cluster.disk("new-answers").read_bytes()

    cluster.ask("guest", "set", "new", "os=win11")
    wait_written(cluster)
    guest = cluster.wait_guest("new", state="running", installation={"attempt": 1, "phase": "done"})
    assert guest["spec"]["cdroms"] == [*spec["cdroms"][:2], {}]


def test_bad_input_leaves_nothing(cluster, iso, tmp_path):
    page, cut, key = tmp_path / "page.iso", tmp_path / "cut.iso", tmp_path / "key"
    page.write_text("<html>404</html>")
    cut.write_bytes(iso.read_bytes()[:1 << 20])
    key.write_text(KEY)
    for words, why in [
            ((), "give --media"),
            (("--media", page), "is not an ISO"),
            (("--media", cut), "truncated"),
            (("--media", tmp_path / "none.iso"), "neither a file"),
            (("--media", iso, "--image", iso), "cannot be combined with"),
            (("--media", iso, "--sha256", "0" * 64), "another SHA-256"),
            (("--media", iso, "--ssh-key", key), "no answers for this system"),
            (("--media", iso, "vcpu=2"), "vcpus"),
            (("--media", iso, "disk.volume=other"), "follow from NAME"),
            (("--media", iso, "--on", "n9"), "n9"),
            (("--media", iso, "--bridge", "br9"), "br9"),
            (("--media", iso, "--drivers", page), "is not an ISO"),
            (("--media", iso, "--drivers", "none"), "neither a file"),
            (("--media", iso, "--edition", "2"), "is for Windows"),
            (("--image", page, "--ssh-key", key, "--ip", "192.0.2.7"), "such as 192.0.2.7/24"),
            (("--image", page), "has no password"),
            (("--image", page, "--ssh-key", key), "web page"),
            (("--image", iso, "--ssh-key", key), "is an ISO"),
            (("--netboot", tmp_path), "no installer's kernel"),
            (("--netboot", "http://127.0.0.1:1/"), "connect")]:
        with pytest.raises(DomusFailed) as failed:
            install(cluster, *words, *QUICK)
        assert why in failed.value.text.partition("domus: ")[2]
        assert_nothing_left(cluster)
