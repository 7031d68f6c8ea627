# SPDX-License-Identifier: Apache-2.0
"""Single files of a backup. libguestfs starts slowly without KVM, so one test does all that needs it."""

import os
import re
import shutil
import subprocess
from pathlib import Path
from urllib.parse import quote

from consolekit import allow_backup_files
from labkit import wait_for
from recoverykit import install_guestfish
from webkit import PREFIX

PATH = "filesystem=/dev/sda&path"       # the search for an operating system takes seconds; test_recovery.py has it
ODD = "<b> \"ä' $(x);%\\"
FILES = {"empty": b"", "large": bytes(range(251)) * 8000, ODD: b"odd", "two\nlines": b"", os.fsdecode(b"\xff"): b""}


def back_up(web, tree):
    """Returns the route of a backup with FILES in /etc."""
    (tree / "etc").mkdir()
    for name, data in FILES.items():
        (tree / "etc" / name).write_bytes(data)
        os.utime(tree / "etc" / name, (1000, 1000))
    (tree / "link").symlink_to("/etc")
    (tree / "outside").symlink_to("../usr/bin/bash")
    os.mkfifo(tree / "pipe")
    web.admin("POST /volumes", pool="default", name="files", size="8M", format="qcow2")
    web.admin("POST /guests", name="files", memory_mib=32, disks=[{"volume": "files"}])
    subprocess.run(["mkfs.ext4", "-qF", "-d", tree, web.srv / "files.raw", "8M"], check=True)
    subprocess.run(["qemu-img", "convert", "-nO", "qcow2", web.srv / "files.raw", web.srv / "domus/files.qcow2"], check=True)
    web.admin("POST /guests/files/start")
    route = [f"/guests/files/backups/{web.admin('POST /guests/files/backups', to='nas')['last']}" for _ in range(2)][-1]
    web.admin("POST /guests/files/stop", now=True)
    assert web.admin(f"GET {route}")["parent"]
    return route


def jailed(web):
    """The node's guestfish and its QEMU. The jail keeps the node's host name."""
    found = subprocess.run(["pgrep", "--ns", str(web.cluster.node("n1").life.pid), "--nslist", "uts", "-f", "guestfish --listen|/appliance/kernel"],
                           capture_output=True, text=True, check=False)
    return [Path("/proc", pid) for pid in found.stdout.split()]


class TestBackupFiles:
    def test_files_of_a_backup(self, web, tmp_path):
        install_guestfish()
        n1, api, backup = web.cluster.node("n1"), web.client("operator"), back_up(web, tmp_path)
        api(f"GET {backup}/files?path=etc", status=400)
        api(f"GET {backup}/files?path=/&in=/srv/nas", status=400)
        api(f"GET {backup}/files?path=/&in=none", status=404)
        n1.exec("mount", "--bind", "/dev/null", "/usr/bin/guestfish")
        try:
            assert "apt-get install guestfish" in api(f"GET {backup}/files?path=/", status=422)["detail"]
        finally:
            n1.exec("umount", "/usr/bin/guestfish")
        allow_backup_files(web)

        first = api.begin("GET", f"{PREFIX}{backup}/files?{PATH}=/")
        first.sock.settimeout(330)
        answer = first.getresponse()
        assert answer.status == 200, answer.read()
        first.close()
        processes = jailed(web)
        assert processes
        for process in processes:
            assert re.search(r"Uid:\t[1-9].*CapEff:\t0+\n", (process / "status").read_text(), re.S) and "br0" not in (process / "net/dev").read_text()
            assert not any((process / "root" / path).exists() for path in ("etc/passwd", "srv", "var/lib/domus"))

        assert [(one["name"], one["type"]) for one in api(f"GET {backup}/files?{PATH}=/")] == [
            ("etc", "directory"), ("link", "link"), ("lost+found", "directory"), ("outside", "link"), ("pipe", "other")]
        assert api(f"GET {backup}/files?{PATH}=/link/") == [
            {"name": os.fsencode(name).decode(errors="replace"), "type": "file", "size": len(FILES[name]), "time_us": 10 ** 9} for name in sorted(FILES)]
        cancelled = api.begin("GET", f"{PREFIX}{backup}/file?{PATH}=/etc/large")
        cancelled.getresponse().close()
        cancelled.close()
        for name in ("empty", "large", ODD):
            answer = api.request("GET", f"{backup}/file?{PATH}=/etc/{quote(name)}")
            assert (answer.body, answer.headers.get_content_disposition(), answer.headers.get_filename()) == (FILES[name], "attachment", name)
        for query, status in ((f"file?{PATH}=/pipe", 409), (f"files?{PATH}=/etc/empty", 409), (f"file?{PATH}=/outside", 409), (f"file?{PATH}=/none", 404)):
            api(f"GET {backup}/{query}", status=status)
        assert re.search("backup.download.*/etc/large", n1.exec("domus", "audit").stdout)

        assert jailed(web) == processes
        api(f"DELETE /guests/files/backups/{api(f'GET {backup}')['full']}")
        wait_for(lambda: not jailed(web), 30, "the deleted backup stays open", 0.05)
        api(f"GET {backup}/files?{PATH}=/", status=404)
        api("DELETE /guests/files?disks=true")
        shutil.rmtree(n1.folder / "lib/domus/uploads/domus-guestfs")
