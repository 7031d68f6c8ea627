# SPDX-License-Identifier: Apache-2.0
"""The packages in a root of their own, without systemd (make check-packages). The root holds only what they depend on."""

from __future__ import annotations

import platform
import re
import shutil
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

import debroot
from debroot import inside, run

UPDATE = "apt-get update -o Dir::Etc::SourceList=sources.list.d/domus.list -o APT::Get::List-Cleanup=0"
# The compiler takes a third of its time. The hosts of `make check-install` get optimized packages.
UNOPTIMIZED = "DEB_CFLAGS_MAINT_APPEND=-O0 DEB_CPPFLAGS_APPEND=-U_FORTIFY_SOURCE"
# Debian's sample corosync.conf is a ring of one node, on the loopback of this script's own network.
GUEST = """
soon() { timeout 60 sh -c "until $1; do sleep 0.1; done"; }
counts() { seen=$(od -An -j512 -N4 /srv/tally.raw); soon "[ \\"\\$(od -An -j512 -N4 /srv/tally.raw)\\" != '$seen' ]"; }
corosync -f >/run/corosync.log 2>&1 &
domus-agentd --accel tcg &
soon "domus status --json | grep -q 'quorate.: true'"
domus cluster init packed
domus pool create default /srv
setpriv --reuid domus-web --regid domus-web --clear-groups domus-webd &
domus web on --no-wait
domus web authority >/run/ca.pem
soon "curl -s -o /dev/null --cacert /run/ca.pem https://127.0.0.1:8443/"
useradd anna
echo anna:of-the-host | chpasswd
echo '{"pam": "anna", "password": "of-the-host"}' | domus-login | grep -q '"ok":true'
echo '{"pam": "anna", "password": "wrong"}' | domus-login | grep -q '"ok":false'
dpkg --purge domus-web
domus guest install tally --image /root/tally.raw --os generic --memory 32M --disk-size 16M --format raw --bridge none --password-file /root/password
counts
if apt-get remove -y domus; then exit 1; fi
test -z "$(dpkg --audit)"
counts
domus guest stop tally --now
printf '#!/bin/sh\\ndomus status >/dev/null && id -un\\n' | domus job create who -
domus job run who
domus job log who | grep -q domus-job
domus audit | grep -q pool.create
"""


@pytest.fixture(name="place", scope="module")
def _place(tmp_path_factory):
    """Holds deb, the repository, and root. The two are made side by side."""
    place = tmp_path_factory.mktemp("packages")
    needed = debroot.named("Depends", debroot.control().partition("Package: domus-xen")[0])
    try:
        with ThreadPoolExecutor() as pool:
            root = pool.submit(debroot.bootstrap, place / "root", platform.freedesktop_os_release()["VERSION_CODENAME"], needed)
            run("sh", "-c", f'{debroot.WITHOUT_SYMBOLS} {UNOPTIMIZED} packaging/build.sh deb "$0"', place)
            root.result()
        (place / "root/etc/apt/sources.list.d/domus.list").write_text("deb [trusted=yes] file:/mnt ./\n")
        sh(place, UPDATE)
        yield place
    finally:
        shutil.rmtree(place)


@pytest.fixture(name="lintian", scope="module", autouse=True)
def _lintian(place):
    """It works beside the other tests."""
    with ThreadPoolExecutor() as pool:
        yield pool.submit(run, "sh", "-c", f"{debroot.LINTIAN} *.changes", cwd=place / "deb")


def sh(place: Path, script: str, online: bool = False) -> str:
    return inside(place / "root", script, place / "deb", online)


def test_the_command_line_alone_brings_no_cluster_along(place):
    plan = sh(place, "apt-get install -s --install-recommends -o Dir::State::status=/dev/null domus")
    assert "Inst openssh-client" in plan and not re.search(r"^Inst \S*(corosync|qemu|pacemaker|domus-agent)", plan, re.M)


def test_from_installation_over_a_guest_to_purge(place, build):
    root = place / "root"
    for old in ("usr/share/man/man8/domus.8", "usr/bin/domus"):
        (root / old).write_text("of make install")
    sh(place, "apt-get install -y domus-agent domus-web; getent group domus; test -s /etc/pam.d/domus", online=True)
    assert sh(place, "domus --version; domus-agentd --version").split()[1::2] == [debroot.version(place / "deb")] * 2
    assert "Build ID" in run("readelf", "--notes", root / "usr/sbin/domus-agentd")
    assert [page.name for page in root.glob("usr/share/man/man8/domus.8*")] == ["domus.8.gz"]
    assert not list(root.glob("etc/systemd/system/*/domus*"))

    (root / "root/tally.raw").write_bytes((build / "guest/tally").read_bytes().ljust(1 << 20, b"\0"))
    (root / "root/password").write_text("not used\n")
    assert "since guests run on this host: tally" in sh(place, GUEST)

    assert "/var/lib/domus is kept" in sh(place, "dpkg --purge domus-agent; test -s /var/lib/domus/ledger.db")
    (root / "var/lib/domus/uploads/anna").mkdir(parents=True)
    (root / "var/lib/domus/uploads/anna/old.iso").touch()
    asked = sh(place, "dpkg -i domus-agent_*.deb; touch /var/lib/domus/disk.raw; echo yes | DEBIAN_FRONTEND=teletype dpkg --purge domus-agent domus")
    assert "Delete this host's ledger" in asked
    assert sh(place, "find /etc /usr /var/lib/domus/* -path '*domus*' ! -name domus.list").split() == ["/var/lib/domus/disk.raw"]


def test_the_resource_agents_describe_themselves(place):
    said = sh(place, "dpkg -x domus-resource-agents_*.deb /run/x; for a in guest node; do /run/x/usr/lib/ocf/resource.d/domus/$a meta-data; done")
    assert said.count("</resource-agent>") == 2


def test_the_web_server_is_confined():
    """The threshold is in tenths: systemd calls anything below 5.0 OK."""
    run("systemd-analyze", "security", "--offline=true", "--threshold=20", "packaging/systemd/domus-webd.service")


def test_lintian_has_no_error_and_no_warning(lintian):
    lintian.result()
