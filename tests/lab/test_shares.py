# SPDX-License-Identifier: Apache-2.0
"""Two nodes with kernels of their own, a pool on NFS 4.2 and a repository on SMB. `make check-nas` has the long cases."""

from __future__ import annotations

import pytest

import labnas
from clusterkit import refusal
from datakit import bare_guest
from labkit import domus, wait_for
from sharekit import MIB, Writer, await_alarm, holds, on_share, taken, through_qemu

ANOTHER_QEMU = ("setpriv", "--reuid", "1900000001", "--regid", "1900000001", "--clear-groups")


@pytest.fixture(name="cluster", scope="module")
def _cluster():
    with on_share("smb", 2, token=20000) as cluster:
        yield cluster


def write_zero_and_trim(cluster, disk, file, at):
    through_qemu(cluster, "web", disk, f"write -P 7 {at} 512", f"write -P 8 {at + MIB} 2M", "flush")
    assert holds(cluster, file, 7, at) and holds(cluster, file, 8, at + MIB)
    before = taken(cluster, file)
    through_qemu(cluster, "web", disk, f"write -z {at + MIB} 1M", f"discard {at + 2 * MIB} 1M", "flush")
    assert holds(cluster, file, 0, at + MIB) and taken(cluster, file) <= before - MIB // 2


def test_a_guest_writes_zeroes_and_trims_on_nfs(cluster):
    n1, n2 = cluster.lab.nodes
    pool = cluster.lab.folder / "srv/domus"
    cluster.ask("volume", "create", "web", "16M", "--format", "qcow2", "--sparse")
    cluster.ask("volume", "create", "data", "16M", "--sparse")
    cluster.ask("guest", "create", "-", "--on", "n1", stdin=bare_guest("web", "web", "data"))
    write_zero_and_trim(cluster, 0, "domus/web.qcow2", MIB)
    assert "Permission denied" in n2.exec(*ANOTHER_QEMU, "head", "-c1", "/srv/domus/data.raw", check=False).stderr

    # As the last release has left it, under a running guest.
    (pool / "data.raw").chmod(0o600)
    pool.chmod(0o755)
    n1.agent("restart")
    wait_for(lambda: (pool / "data.raw").stat().st_mode & 0o777 == 0o666, 60, "the volume stays closed to its QEMU", 0.2)
    assert pool.stat().st_mode & 0o777 == 0o700
    write_zero_and_trim(cluster, 1, "domus/data.raw", MIB)
    cluster.ask("guest", "destroy", "web")


def test_a_guest_starts_on_the_disk_that_came_back_from_smb(cluster):
    """n1 renames the files, and n2 has their names in its cache."""
    n1, n2 = cluster.lab.nodes
    (cluster.lab.folder / "srv/backup").mkdir()
    domus(n1, "repository", "create", "nas", "/srv/backup")
    cluster.ask("volume", "create", "db", "1M")
    cluster.ask("guest", "create", "-", "--on", "n2", stdin=bare_guest("db", "db"))
    through_qemu(cluster, "db", 0, "write -P 1 512 512")
    domus(n2, "backup", "create", "db")
    through_qemu(cluster, "db", 0, "write -P 2 512 512")
    cluster.ask("guest", "destroy", "db")

    domus(n1, "backup", "restore", "db")
    cluster.ask("guest", "start", "db", "--on", "n2")
    through_qemu(cluster, "db", 0, "write -P 3 1024 512")
    assert holds(cluster, "domus/db.raw", 1, 512) and holds(cluster, "domus/db.raw", 3, 1024)
    assert holds(cluster, "domus/db-replaced.raw", 2, 512) and holds(cluster, "domus/db-replaced.raw", 0, 1024)

    # n1 has just read the backup, and Samba does not tell it of a change on the server.
    [file] = (cluster.lab.folder / "srv/backup/db").glob("*/disk0.qcow2")
    file.write_bytes(file.read_bytes()[:-6] + b"damage")
    assert "damaged" in refusal(lambda: domus(n1, "backup", "verify", "db")).text
    cluster.ask("backup", "delete", "db", cluster.guest("db")["backups"]["last"])
    assert not list((cluster.lab.folder / "srv/backup/db").iterdir())


def test_a_guest_waits_while_the_share_is_read_only(cluster):
    writer = Writer(cluster, "mail", "n1")
    before = writer.writes()
    cluster.lab.nas.export("ro,no_root_squash,fsid=1")
    cluster.wait_guest("mail", state="io-error")
    await_alarm(cluster, "pool default is read-only")
    cluster.lab.nas.export()
    cluster.wait_guest("mail", state="running")
    assert writer.writes().boot == before.boot


def test_a_share_that_cannot_keep_data_safe_is_refused(cluster):
    n1 = cluster.node("n1")
    n1.shell(f"mkdir /run/open && mount -t cifs -o guest //{labnas.ADDRESS}/srv /run/open")
    for directory in ("smb", "domus/nfs"):
        (cluster.lab.folder / "srv" / directory).mkdir()
    for noun in ("pool", "repository"):
        assert "file_mode=0600" in refusal(lambda: domus(n1, noun, "create", "second", "/run/open/smb")).text
    assert not list((cluster.lab.folder / "srv/smb").iterdir())
    domus(n1, "repository", "create", "second", "/srv/smb")
    domus(n1, "repository", "delete", "second")
    assert "every account of this host can read" in n1.exec("domus", "repository", "create", "second", "/run/open/smb").stderr
    cluster.lab.nas.export("rw,root_squash,fsid=1")
    try:
        assert "no_root_squash" in refusal(lambda: cluster.ask("pool", "create", "second", "/srv/domus/nfs")).text
    finally:
        cluster.lab.nas.export()
