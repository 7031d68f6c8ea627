# SPDX-License-Identifier: Apache-2.0
"""Guests whose disks a server in the network has: an NBD server, and an iSCSI target, which all nodes reach; open to all or not."""

from __future__ import annotations

import contextlib
import json
import os
import subprocess
import tempfile
from pathlib import Path
from typing import Iterator

import pytest

from clusterkit import REFUSED, Cluster, refusal
from labcore import SOURCE
from labkit import Lab, get_page, guest_address, guest_spec, lost_acknowledged, read_counter, wait_for
from labtext import SWITCH_ADDRESS

SIZE = 4 << 20
TARGET = "iqn.2026-01.org.example:disks"
PASSWORD = "open-sesame-4711"
CERTIFICATES = SOURCE.parent / "unit/kit/certs.sh"


class Server:
    """A server that runs where the lab's switch is, with one disk. It can be ended, and come again."""

    port = 0
    command: tuple[str, ...] = ()
    refuses = ""            # what it says to a node that has no secrets; "": it takes all

    def __init__(self, lab: Lab) -> None:
        self.lab = lab
        self.disk = lab.folder / f"{type(self).__name__}.disk"
        self.process: subprocess.Popen | None = None
        with open(self.disk, "wb") as file:
            file.truncate(SIZE)

    def environment(self) -> dict[str, str]:
        """What its programs find in their environment."""
        return {**os.environ, "TGT_IPC_SOCKET": str(self.lab.folder / "tgt")}

    def listens(self) -> bool:
        """Whether it takes connections."""
        return bool(self.lab.switch.exec("ss", "-Hltn", f"sport = :{self.port}").stdout)

    def start(self) -> None:
        """Returns when it takes connections."""
        with open(f"{self.disk}.log", "a") as log:
            self.process = subprocess.Popen(self.lab.switch.command(*self.command, *self.arguments()), stdin=subprocess.DEVNULL,
                                            stdout=log, stderr=log, env=self.environment())
        wait_for(self.listens, 10, "no server", 0.01)

    def arguments(self) -> tuple[str, ...]:
        """What it is told about its disk."""
        return ()

    def secrets(self) -> dict[str, str]:
        """The files with which a node is let in."""
        return {}

    def end(self) -> None:
        """At once, as if its computer had gone."""
        if self.process:
            self.process.kill()
            self.process.wait()
            self.process = None


class Nbd(Server):
    """An export called web."""

    port = 10809
    command = ("qemu-nbd", "-t", "--shared=0", "-f", "raw", "-x", "web")
    pool = ("--nbd", SWITCH_ADDRESS)
    volume = "web"

    def arguments(self) -> tuple[str, ...]:
        return (str(self.disk),)


class Iscsi(Server):
    """A target with a LUN 1."""

    port = 3260
    command = ("tgtd", "-f", "-C", "1")
    pool = ("--iscsi", f"{SWITCH_ADDRESS}/{TARGET}")
    volume = "lun1"

    def start(self) -> None:
        super().start()
        for words in (f"new --mode target -T {TARGET}", f"new --mode logicalunit --lun 1 -b {self.disk}", "bind --mode target -I ALL"):
            subprocess.run(["tgtadm", "-C", "1", "--lld", "iscsi", "--tid", "1", "--op", *words.split()], check=True, env=self.environment())


class Tls(Nbd):
    """Both ends have certificates."""

    refuses = "TLS"

    def __init__(self, lab: Lab) -> None:
        super().__init__(lab)
        self.folder = Path(tempfile.mkdtemp(prefix="certificates-", dir=lab.folder))
        subprocess.run([CERTIFICATES, self.folder, SWITCH_ADDRESS], check=True)

    def arguments(self) -> tuple[str, ...]:
        return ("--object", f"tls-creds-x509,id=tls,endpoint=server,verify-peer=on,dir={self.folder}/server", "--tls-creds", "tls", *super().arguments())

    def secrets(self) -> dict[str, str]:
        return {path.name: path.read_text() for path in (self.folder / "client").iterdir()}


class Chap(Iscsi):
    """It wants a password."""

    refuses = "Authentication failure"

    def start(self) -> None:
        super().start()
        for words in (f"new --user bob --password {PASSWORD}", "bind --tid 1 --user bob"):
            subprocess.run(["tgtadm", "-C", "1", "--lld", "iscsi", "--mode", "account", "--op", *words.split()], check=True, env=self.environment())

    def secrets(self) -> dict[str, str]:
        return {"user": "bob\n", "password": PASSWORD}


def is_let_in(cluster: Cluster, server: Server, pool: str) -> None:
    """Without its secrets no node makes a pool of the server; then all get them."""
    if not server.refuses:
        return
    assert server.refuses in refusal(lambda: cluster.ask("pool", "create", pool, *server.pool)).text
    for node in cluster.lab.nodes:
        folder = node.folder / "secrets/pools" / pool
        folder.mkdir(parents=True)
        for name, text in server.secrets().items():
            (folder / name).touch(0o600)
            (folder / name).write_text(text)


def refers_to_password() -> bool:
    """No process has it among its arguments or in its environment; whether one, a guest, refers to it."""
    shown = 0
    for process in Path("/proc").glob("[0-9]*"):
        for name in ("cmdline", "environ"):
            with contextlib.suppress(OSError):
                text = (process / name).read_bytes()
                assert PASSWORD.encode() not in text, text
                shown += b"password-secret=" in text
    return shown > 0


@pytest.fixture(params=[Nbd, Iscsi, Tls, Chap], ids=["nbd", "iscsi", "tls", "chap"])
def server(request: pytest.FixtureRequest, cluster: Cluster) -> Iterator[Server]:
    """One of either kind, with a pool of its disks."""
    server = request.param(cluster.lab)
    name = request.node.callspec.id
    missing = refusal(lambda: cluster.ask("pool", "create", name, *server.pool))
    assert "refused" in missing.text or "connect" in missing.text
    server.start()
    try:
        is_let_in(cluster, server, name)
        cluster.ask("pool", "create", name, *server.pool)
        yield server
    finally:
        server.end()


def test_a_guest_on_a_servers_disk(cluster: Cluster, server: Server, request: pytest.FixtureRequest) -> None:
    """It migrates, its server restarts, its node is lost: no count that was acknowledged is. Its disk is copied, and never deleted."""
    pool = name = request.node.callspec.id
    disk = f"{pool}/{server.volume}"
    assert refusal(lambda: cluster.ask("volume", "create", f"{pool}/new", "4M")).status == REFUSED
    assert cluster.check_pool(pool)["strange"] == [server.volume]
    cluster.ask("volume", "adopt", disk)
    assert cluster.ask("volume", "show", disk)["size"] == SIZE
    cluster.numbers[name] = len(cluster.numbers) + 1
    spec = guest_spec(cluster.lab, name, cluster.numbers[name], disks=[{"pool": pool, "volume": server.volume}])
    cluster.ask("guest", "define", "-", stdin=json.dumps(spec))
    before = cluster.run(name, on="n1")
    client = cluster.client(name)
    client.wait_for_page()
    cluster.ask("guest", "migrate", name, "n2", timeout=120)
    high = cluster.page(name)
    assert high.boot == before.boot
    assert refers_to_password() == isinstance(server, Chap)

    server.end()
    server.start()
    wait_for(lambda: cluster.page(name).count > high.count, 30, "it does not go on when its server is back")
    cluster.wait_guest(name, state="running", node="n2")

    cluster.node("n2").crash()
    after = cluster.page(name, other_than=before.boot)
    assert after.count > high.count
    cluster.wait_guest(name, state="running")
    assert lost_acknowledged(client.stop()) == 0
    cluster.repair()
    is_copied_and_forgotten(cluster, server, name, disk)


@pytest.mark.parametrize("server", [Tls, Chap], ids=["plug-tls", "plug-chap"], indirect=True)
def test_a_disk_with_secrets_is_plugged(cluster: Cluster, server: Server, request: pytest.FixtureRequest) -> None:
    """QEMU is no longer root when it needs the secrets."""
    disk = f"{request.node.callspec.id}/{server.volume}"
    cluster.ask("volume", "adopt", disk)
    cluster.run("web1")
    for verb, connected in (("add", True), ("remove", False)):
        cluster.ask("guest", "disk", verb, "web1", disk)
        wait_for(lambda wanted=connected: bool(cluster.lab.switch.exec("ss", "-Htn", f"sport = :{server.port}").stdout) == wanted,
                 20, f"disk {verb} has not reached the server")
    cluster.ask("guest", "stop", "web1", "--now")
    cluster.ask("volume", "forget", disk)
    cluster.ask("pool", "delete", request.node.callspec.id)


def cut_off(port: int) -> str:
    """For nft: nothing goes to the server that listens there, and nothing comes from it."""
    return (f"table inet cut {{ chain o {{ type filter hook output priority 0; tcp dport {port} drop; }}\n"
            f"chain i {{ type filter hook input priority 0; tcp sport {port} drop; }}\n}}")


@pytest.mark.parametrize("server", [Nbd, Iscsi], ids=["late-nbd", "late-iscsi"], indirect=True)
def test_no_write_outlives_its_process(cluster: Cluster, server: Server, request: pytest.FixtureRequest) -> None:
    """A guest ends while its node cannot reach its disk: what it wrote last must not arrive later, over what it writes elsewhere."""
    name = request.node.callspec.id
    disk = f"{name}/{server.volume}"
    cluster.ask("volume", "adopt", disk)
    cluster.numbers[name] = len(cluster.numbers) + 1
    spec = guest_spec(cluster.lab, name, cluster.numbers[name], disks=[{"pool": name, "volume": server.volume}])
    cluster.ask("guest", "define", "-", stdin=json.dumps(spec))
    cluster.run(name, on="n1")
    node = cluster.node("n1")
    unsent = ("ss", "-Htn", "state", "fin-wait-1", "state", "closing", "state", "last-ack", "dport", "=", f":{server.port}")
    node.exec("nft", "-f", "-", stdin=cut_off(server.port))
    try:
        with contextlib.suppress(OSError):
            get_page(cluster.lab, guest_address(cluster.numbers[name]), "/count", 1500)
        cluster.ask("guest", "stop", name, "--now")
        cluster.wait_guest(name, state="stopped")
        assert node.exec(*unsent).stdout == ""
    finally:
        node.exec("nft", "delete", "table", "inet", "cut")
    cluster.ask("guest", "undefine", name)
    cluster.ask("volume", "forget", disk)
    cluster.ask("pool", "delete", name)


def test_a_disk_of_two_targets(cluster: Cluster) -> None:
    """Storage boxes with two controllers show a disk in a target of each: the second one is no pool of its own."""
    server = Iscsi(cluster.lab)
    server.start()
    try:
        for words in (f"new --mode target --tid 2 -T {TARGET}-b", f"new --mode logicalunit --tid 2 --lun 1 -b {server.disk}", "bind --mode target --tid 2 -I ALL",
                      *(f"update --mode logicalunit --tid {tid} --lun 1 --params scsi_sn=disk-4711" for tid in (1, 2))):
            subprocess.run(["tgtadm", "-C", "1", "--lld", "iscsi", "--op", *words.split()], check=True, env=server.environment())
        cluster.ask("pool", "create", "one", *server.pool)
        other = f"{SWITCH_ADDRESS}/{TARGET}-b"

        def is_refused() -> bool:
            """Once a node has told the ledger what is in the first pool."""
            done = cluster.node("n1").exec("domus", "pool", "create", "two", "--iscsi", other, check=False)
            if done.returncode == 0:
                cluster.ask("pool", "delete", "two")
            return "is pool one already" in done.stderr
        wait_for(is_refused, 20, "the same disk is in two pools", 0.5)
        assert "is pool one already" in refusal(lambda: cluster.ask("pool", "create", "two", "--iscsi", f"{SWITCH_ADDRESS}:{Iscsi.port}/{TARGET}")).text
        cluster.ask("pool", "delete", "one")
    finally:
        server.end()


def is_copied_and_forgotten(cluster: Cluster, server: Server, name: str, disk: str) -> None:
    """What is on it goes into another pool; then the cluster forgets it, and the server still has it."""
    assert refusal(lambda: cluster.ask("volume", "forget", disk)).status == REFUSED
    cluster.ask("guest", "stop", name, "--now")
    cluster.wait_guest(name, state="stopped")
    cluster.ask("volume", "clone", disk, f"default/of-{name}")
    copy = Path(cluster.disk(f"of-{name}"))
    assert copy.read_bytes() == server.disk.read_bytes() and read_counter(copy) > 0
    cluster.ask("guest", "undefine", name)
    assert refusal(lambda: cluster.ask("volume", "delete", disk)).status == REFUSED
    cluster.ask("volume", "forget", disk)
    cluster.ask("volume", "delete", f"default/of-{name}")
    cluster.ask("pool", "delete", disk.split("/")[0])
    assert read_counter(server.disk) > 0


def test_what_lies_there_is_adopted(cluster: Cluster) -> None:
    """A file that was put into a pool of files becomes a volume; one that is no volume does not."""
    path = cluster.disk("found")
    with open(path, "wb") as file:
        file.truncate(SIZE)
    assert "nothing of that name" in refusal(lambda: cluster.ask("volume", "adopt", "lost")).text
    cluster.ask("volume", "adopt", "found")
    assert cluster.ask("volume", "show", "found")["size"] == SIZE
    cluster.ask("volume", "forget", "found")
    assert path.exists()
    cluster.ask("volume", "adopt", "found")
    cluster.ask("volume", "delete", "found")
    assert not path.exists()
