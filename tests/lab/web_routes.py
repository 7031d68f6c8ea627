# SPDX-License-Identifier: Apache-2.0
"""Every route, every role on every route, conditions, tasks, and requests that name a host's file."""

from __future__ import annotations

import re
import subprocess
import tarfile
from pathlib import Path

import echoguest
import installkit
import updatekit
from labkit import domus, guest_spec, wait_for
from taskkit import await_none, belongings, held, workers
from webkit import ASYNC, KEY, PREFIX, ROLES

# These succeed only with a watchdog, or a fourth node; web_backups.py has those that need libguestfs.
ONLY_REFUSED = {"guard_on", "guard_test", "node_replace", "backup_files", "backup_download"}
SAMPLES = {"string": "none", "integer": 1, "boolean": False, "object": {"none": "none"}}
RULES = "apart tour twin\n"
QUICK = {"ssh_key": KEY, "memory": "32M", "disk_size": "2M", "no_wait": True}


def sample_request(path, operation, name="none"):
    """A valid one about objects that do not exist: the path with its query, and the body."""
    def sample(key, schema):
        return name if key == "name" else SAMPLES[schema.get("type", "object")]
    given = [one for one in operation["parameters"] if one.get("required")]
    path = path.format(**{one["name"]: sample(one["name"], one["schema"]) for one in given})
    query = "".join(f"{one['name']}={sample(one['name'], one['schema'])}&" for one in given if one["in"] == "query")
    body = next(iter(operation.get("requestBody", {}).get("content", {}).values()), {"schema": {"required": []}})["schema"]
    return f"{path}?{query}", {key: sample(key, body["properties"][key]) for key in body["required"]} if "required" in body else SAMPLES["object"]


def tour_storage(web, api):
    volume = "/volumes/default/v"
    api("POST /volumes", pool="default", name="v", size="1M", format="qcow2")
    api(f"POST {volume}/resize", size="2M")
    api(f"POST {volume}/snapshots", snapshot="s")
    assert (lambda shown: (shown["size"], shown["snapshots"][0]["name"]))(api(f"GET {volume}")) == (2 << 20, "s")
    api(f"POST {volume}/snapshots/s/revert")
    api(f"DELETE {volume}/snapshots/s")
    api(f"POST {volume}/clone", to="w")
    api("POST /volumes/default/w/rename", to="x")
    api("POST /volumes/default/x/forget")
    assert api("GET /pools/default/check")["strange"]
    with held(web.srv / "domus/v.qcow2"):
        assert api(f"POST {volume}/clone", to="y", status=202, headers=ASYNC)["task"]["kind"] == "copy"
        api("POST /volumes/default/y/cancel")
        task = api(f"POST {volume}/clone", to="y", status=202, headers=ASYNC)["task"]["id"]
        assert api(f"POST /tasks/{task}/cancel")["state"] == "cancelled"
    wait_for(lambda: not api("GET /volumes?name=y"), 30, "the copy stays")
    api(f"DELETE {volume}")
    (web.srv / "spare").mkdir()
    web.cluster.ask("pool", "create", "spare", "/srv/spare")
    assert api("GET /pools/spare")["path"] == "/srv/spare"
    api("POST /volumes", pool="default", name="mover", size="1M")
    assert api("POST /volumes/default/mover/move", to="spare", bandwidth="50M")["pool"] == "spare"
    web.cluster.ask("guest", "define", "-", stdin='{"name": "mover", "memory_mib": 32, "disks": [{"pool": "spare", "volume": "mover"}]}')
    assert api("POST /guests/mover/disks/disk0/move", to="default")["guest"] == "mover"
    assert api("POST /volumes/default/mover/resize", size="+1M")["size"] == 2 << 20
    api("DELETE /guests/mover?disks=true")
    assert "is empty" in api("POST /pools/spare/drain", to="default")["output"]
    api("DELETE /pools/spare")
    assert [pool["name"] for pool in api("GET /pools")] == ["default"]


def tour_networks(api):
    api("POST /networks", name="dmz", bridge="br0", vlan=20)
    assert api("GET /networks/dmz")["vlan"] == 20
    assert [network["name"] for network in api("GET /networks?bridge=br0")] == ["dmz"]
    api("DELETE /networks/dmz")


def tour_definition(web, api, guest):
    web.echo_guest("tour", cdroms=[{}])
    assert api(f"PATCH {guest}", memory="48M")["memory_mib"] == 48
    api(f"PUT {guest}/definition", api(f"GET {guest}/definition") | {"memory_mib": 32})
    assert len(api(f"POST {guest}/disks", disk="1M")["spec"]["disks"]) == 2
    assert api(f"PATCH {guest}/disks/disk1", iops=500)["changed"]
    assert len(api(f"DELETE {guest}/disks/disk1")["spec"]["disks"]) == 1
    api(f"POST {guest}/nics", bridge="br0")
    assert api(f"PATCH {guest}/nics/net0", model="e1000")["changed"]
    assert api(f"DELETE {guest}/nics/net0")["changed"]
    api("PUT /uploads/cd.iso", subprocess.run(["xorrisofs", "-quiet", __file__], capture_output=True, check=True).stdout)
    api("POST /volumes/default/cd/import", image="/uploads/cd.iso")
    assert api(f"PUT {guest}/media", volume="cd")["changed"] and api(f"DELETE {guest}/media")["changed"]
    api(f"PATCH {guest}/facts", tier="web", rank=2)
    api(f"PATCH {guest}/facts", rank=None)
    api(f"PUT {guest}/group", group="tourists")
    api(f"PUT {guest}/manager", manager="domus")
    assert api(f"GET {guest}")["facts"] == {"tier": "web"}
    assert "<domain" in str(api(f"GET {guest}/export?format=libvirt"))
    api(f"POST {guest}/clone", to="copy")
    api("POST /guests/copy/rename", to="twin")
    api("PUT /uploads/old_1_.raw", echoguest.disk())
    api("PUT /uploads/old.cfg", b'name = "old"\ntype = "hvm"\nmemory = 32\ndisk = ["/var/lib/xen/old (1),raw,hda,rw"]\n')
    assert api("POST /guests/old/import?plan=true", file="/uploads/old.cfg")["definition"]["name"] == "old"
    api("POST /guests/old/import", file="/uploads/old.cfg")
    assert "default/old-1" in api("DELETE /guests/old?disks=true")["output"]
    assert api("POST /guests/new/install?plan=true", image="/uploads/echo.raw", os="generic", **QUICK)["spec"]["nics"][0]["bridge"] == "br0"
    api("POST /guests/new/install", image="/uploads/echo.raw", os="generic", bridge="br0", **QUICK)
    assert api("POST /guests/new/stop", now=True)["spec"]["nics"][0]["bridge"] == "br0"
    api("DELETE /guests/new")
    assert api("GET /uploads/cd.iso") in api("GET /uploads")
    api("DELETE /uploads/cd.iso")


def tour_templates(api):
    for _ in range(2):
        api("POST /templates/t/versions", guest="tour", note="<b>")
    api("POST /templates/t/rollback")
    assert api("GET /templates/t")["current"] == api("GET /templates")[0]["current"] == 1
    api("GET /templates/t/diff?from=1&to=2")
    api("POST /templates/t/instances", name="instance", version=2, ip="dhcp", settings={"memory": "48M"})
    assert api("GET /guests/instance")["template"]["version"] == 2
    api("POST /volumes", pool="default", name="own", size="1M")
    api("POST /templates/t/define", definition={"name": "t", "memory_mib": 32, "disks": [{"volume": "own"}]})
    api("DELETE /templates/t")


def tour_jobs(web, api):
    def ended(started):
        return wait_for(lambda: (task := api(f"GET /tasks/{started['index']}/wait?timeout_ms=5000"))["ended_us"] and task, 90, "the run does not end")

    api("PUT /usage", on=True, prices="hour=1")
    api("PUT /jobs/hours", settings={"guests": "none", "window": "08:00-18:00"})
    api("POST /jobs/hours/pause")
    assert api("GET /jobs")[0]["paused"]
    api("POST /jobs/hours/resume")
    assert len(api("GET /jobs/hours/plan")["times_us"]) == 5
    web.cluster.ask("job", "create", "echo", "-", "operators=yes", "param.n=number", stdin="#!/bin/sh\necho $DOMUS_PARAM_N\n")
    assert ended(api("POST /jobs/echo/run", params={"n": "7"}))["state"] == api("GET /jobs/echo")["runs"][0]["state"] == "done"
    assert api("GET /jobs/echo/log")["logs"][0]["text"] == "7\n"
    for line in ("POST /jobs/echo/pause", "DELETE /jobs/echo"):
        web.admin(line, status=403)
    web.admin("PUT /jobs/echo", settings={"guests": "*", "snapshots": "1"}, status=403)
    web.cluster.ask("job", "create", "echo", "-", "operators=yes", "guests=*", stdin="#!/bin/sh\n")
    api("POST /templates/bare/define", definition={"name": "bare", "memory_mib": 32})
    assert "no guest agent" in ended(api("POST /templates/bare/refresh", name="echo"))["result"]
    api("DELETE /templates/bare")
    api("DELETE /jobs/hours")
    api("PUT /guests/tour/expiry", expires_us=4 * 10**15)
    api("PUT /discovery", on=False)
    assert "br0" in [one["name"] for one in api("GET /discovery")["found"]]
    assert '"tour"' in api("GET /usage?csv=true")["csv"]
    api("PUT /usage", on=False)
    assert api("GET /plan/balance")["mode"] == "off" and api("GET /capacity/forecast")["memory"]


def tour_power(api, guest):
    api(f"POST {guest}/snapshots", snapshot="s")
    api(f"POST {guest}/snapshots/s/revert")
    assert api(f"POST {guest}/start?plan=true", on="n2")["steps"]
    assert api(f"POST {guest}/start")["node"]
    for action, state in (("pause", "paused"), ("resume", "running"), ("reset", "running")):
        assert api(f"POST {guest}/{action}")["state"] == state
    assert api(f"GET {guest}/screenshot").startswith(b"\x89PNG")
    api(f"POST {guest}/keys", keys="a")
    api.console("tour", "serial0").close()
    assert api(f"POST {guest}/migrate?plan=true")["steps"]
    api(f"POST {guest}/migrate", bandwidth="1M", status=202, headers=ASYNC)
    api(f"GET {guest}")
    api(f"GET {guest}/migration")
    api(f"POST {guest}/stay")
    wait_for(lambda: api(f"GET {guest}")["state"] == "running", 30, "it migrates on")
    assert api(f"POST {guest}/migrate", to="n3")["last_move"]["to"] == "n3"
    for path in ("/why/tour", "/why/n3", "/capacity", "/guests?usage=true", "/nodes?usage=true", "/status", f"{guest}/history", "/history?kind=node"):
        api(f"GET {path}")
    assert api("POST /plan/fail", nodes="n3")["steps"] and api("POST /nodes/n3/drain?plan=true")["steps"]
    for action in ("drain", "shutdown"):
        api(f"POST /nodes/n3/{action}")
        assert api("GET /nodes/n3")["guests"] == 0
        api("POST /nodes/n3/activate")
    api(f"POST {guest}/reboot", now=True)
    assert api(f"POST {guest}/memory-snapshots", snapshot="m")["memories"]
    assert api(f"POST {guest}/save")["saved"]
    api(f"DELETE {guest}/saved-memory")
    for name in "sm":
        api(f"DELETE {guest}/snapshots/{name}")
    api(f"POST {guest}/clear")


def tour_backups(web, api, guest):
    with held(web.cluster.disk("tour")):
        api(f"POST {guest}/backups", to="nas", status=202, headers=ASYNC)
        api(f"POST {guest}/backups/cancel")
    first = api(f"POST {guest}/backups", to="nas")["last"]
    api("PUT /backup-jobs/j", repository="nas", guests="tour", keep_last=5, at="02:30")
    api("POST /backup-jobs/j/run")
    assert api("GET /backup-jobs/j")["name"] == api("GET /backup-jobs")[0]["name"]
    assert api(f"GET {guest}/backups/{first}")["id"] in [backup["id"] for backup in api("GET /backups?guest=tour")]
    api(f"POST {guest}/backups/{first}/verify")
    api(f"POST {guest}/restore?plan=true")
    task = api(f"POST {guest}/restore", {"id": first, "as": "restored"})
    assert api(f"GET /tasks/{task['id']}/log")["text"] == task["output"]
    assert api(f"GET /tasks/{task['id']}") == api(f"GET /tasks/{task['id']}/wait?timeout_ms=1") == api("GET /tasks?kind=restore")[-1]
    api(f"PATCH {guest}/backup-schedule?to=nas", daily=7)
    api("GET /status")
    api(f"DELETE {guest}/backup-schedule")
    api("POST /backups/prune?plan=true")
    api("POST /backups/prune")
    assert api(f"DELETE {guest}/backups/{first}?plan=true")["id"] == first
    api(f"DELETE {guest}/backups/{first}")
    assert api("POST /repositories/nas/check")["name"] == api("GET /repositories/nas")["name"] == api("GET /repositories")[0]["name"]
    api("POST /backup-jobs/j/verify")
    api("DELETE /backup-jobs/j")


def tour_rules(api):
    assert api("POST /policy/check", rules="apart nonsense nonsense")["problems"]
    api("PUT /policy", rules="")
    api("POST /policy/diff", rules=RULES)
    api("PUT /policy?plan=true", rules=RULES)
    api("PUT /policy", rules=RULES)
    assert api("GET /policy")["text"] == RULES
    api("POST /policy/rollback")
    assert len(api("GET /policy/history")) == 3
    files = {"site": "volume applied --image /uploads/echo.raw\n", "applied.json": '{"name": "applied", "memory_mib": 32, "disks": [{"volume": "applied"}]}'}
    assert api("POST /site/apply?plan=true", files=files) == api("POST /site/diff", files=files)
    assert "made 2 of 2" in api("POST /site/apply", files=files)["output"]


def tour_access(web, api):
    api("POST /users", name="tourist")
    api("PATCH /users/tourist", role="user")
    api("PUT /users/tourist/password", password="long enough to pass")
    cookie = {"Cookie": web.client(None).request("POST", "/session", {"user": "tourist", "password": "long enough to pass"}).headers["Set-Cookie"]}
    web.client(None)("DELETE /session", headers=cookie)
    assert api("POST /users/tourist/totp")["secret"]
    assert web.client(api("POST /tokens", name="t", user="tourist")["secret"])("GET /session")["role"] == "user"
    assert len(api("GET /users?name=tourist")) == len(api("GET /tokens?user=tourist")) == 1
    api("DELETE /tokens/tourist/t")
    api("DELETE /users/tourist")
    web.cluster.ask("allow", "add", "/bin/true")
    assert api("GET /devices") == []
    api("PUT /alerts/a", program=api("GET /allowed")[0])
    api("POST /alerts/a/test")
    assert api("GET /alerts")[0]["tested"]
    api("DELETE /alerts/a")
    assert api("POST /call/guest.show", name="tour")["result"]["name"] == "tour"


def tour_cluster(web, api):
    api("POST /selftest", status=202, headers=ASYNC)
    task = str(api("GET /tasks?kind=selftest")[-1]["id"])
    wait_for(lambda: re.search("write +n1 +passed", api(f"GET /tasks/{task}/log")["text"]), 120, "the jailed self-test takes no step", 0.2)
    web.cluster.ask("task", "cancel", task)
    await_none(web.cluster)
    assert [api(f"GET /nodes/{node}/check?current=true")["node"] for node in ("n1", "n2")] == ["n1", "n2"]
    api("GET /nodes/n9/check", status=404)
    api("POST /cluster/disarm")
    assert api("GET /status")["disarmed"]
    api("POST /cluster/arm")
    assert not api("POST /ledger/verify")["differs"]
    for profile in ("steady", "fast"):
        assert api("PUT /cluster/timing", profile=profile)["profile"] == api("GET /cluster/timing")["profile"] == profile
    api("PATCH /nodes/n1/facts", rack="r1")
    web.validate_as(api("POST /guard/on", status=422)["result"], "GuardStatus")
    assert api("GET /guard")["on"] and api("GET /nodes")
    api("POST /nodes/n3/guard-test", status=422)
    api("POST /guard/off")
    hosts = updatekit.hosts(web.cluster, "", "", "")
    assert api("POST /cluster/update", dry_run=True)["state"] == api("GET /cluster/update")["state"] == "done"
    with held(hosts[0].pending):
        api("POST /cluster/update", status=202, headers=ASYNC)
        api("DELETE /cluster/update")
    web.cluster.ask("fence", "add", "n3", "2", "fence_lab", f"lab_dir={web.cluster.lab.folder}/.", "port=n3")
    api("PUT /fences/n3", retries=1)
    api("POST /fences/n3/test")
    assert len(api("GET /fences/n3")["devices"]) == 2 and api("GET /fences?node=n3")
    api("DELETE /fences/n3/devices/2")
    api("POST /nodes/n3/replace", successor="n4", status=409)
    assert api("POST /nodes/n3/fence")["state"] == "fenced" and api("GET /fencings")
    assert "fence" in [step["step"] for step in api("GET /plan/history")["steps"]]
    web.cluster.repair()
    web.cluster.ask("fence", "set", "n3", "none")
    api("POST /nodes/n2/leave")
    domus(web.cluster.node("n2"), "cluster", "join")
    web.cluster.node("n3").crash()
    web.cluster.wait_node("n3", "lost")
    assert "n3" in api("GET /nodes/n3/check", status=502)["detail"]
    api("POST /nodes/n3/confirm-off")
    api("DELETE /nodes/n3")


class TestRoutes:
    def test_a_definition_comes_back_as_it_was_sent(self, web):
        api, sent = web.admin, {"memory_mib": 32, "name": "plain", "nics": [{"bridge": "br0"}], "firmware": "uefi"}
        api("POST /guests", sent)
        assert api("POST /guests", sent, status=409)["code"] == "exists"
        assert web.client("viewer", "n2")("GET /guests/plain/definition?current=true") == sent
        api("POST /guests/plain/start")
        for change in ({"memory_mib": 64}, {"vcpus": 1}):
            sent |= change
            api("PUT /guests/plain/definition", sent)
            assert api("GET /guests/plain/definition") == sent
        api("POST /guests/plain/stop", now=True)
        assert api("GET /guests/plain/definition") == sent
        domus(web.cluster.node("n1"), "guest", "set", "plain", "vcpus=2")
        assert api("GET /guests/plain/definition?current=true")["vcpus"] == 2

    def test_conditions_hold_on_every_node(self, web):
        api, other = web.admin, web.client(node="n2")
        web.echo_guest("once")
        old = {"If-Match": api.request("GET", "/guests/once").headers["ETag"]}
        assert len(api("POST /guests/once/disks", disk="1M", headers={"Idempotency-Key": "a", **old})["volumes"]) == 2
        other("GET /status?current=true")
        assert other("POST /guests/once/disks", disk="1M", headers={"Idempotency-Key": "a", **old})["repeated"]
        assert other("POST /guests/once/disks", disk="2M", headers={"Idempotency-Key": "a"}, status=422)["code"] == "key-reused"
        for line in ("POST /guests/once/start", "POST /guests/once/clear", "DELETE /guests/once", "DELETE /guests/once?disks=true"):
            other(line, headers=old, status=412)
        api("POST /guests/once/disks", disk="1M", settings={"iops": "many"}, headers={"Idempotency-Key": "b"}, status=400)
        first, second = (client("POST /guests/once/clone", to="twice", headers={"Idempotency-Key": "b"}) for client in (api, other))
        assert first == second
        for headers in (old, {"Idempotency-Key": ""}):
            api("POST /cluster/disarm", headers=headers, status=400)
        api("DELETE /guests/twice?disks=true", headers={"If-Match": api.request("GET", "/guests/twice").headers["ETag"]})

    def test_pages_and_filters(self, web):
        path, names = "/users?limit=2&role=*r", []
        while path:
            page = web.admin.request("GET", path)
            names += [user["name"] for user in page.body]
            path = (re.findall(f"<{PREFIX}(.*)>", page.headers["Link"] or "") or [None])[0]
        assert names[:4] == ["viewer", "user", "operator", "limited"] and int(page.headers["X-Total-Count"]) == len(names)

    def test_the_agent_cuts_the_same_pages_as_the_server(self, web):
        for name in ("page1", "page2", "page3"):
            web.echo_guest(name)
        names = [guest["name"] for guest in web.admin("GET /guests")]
        for offset in (0, 2, len(names)):
            for pattern in ("", "&name=*"):
                page = web.admin.request("GET", f"/guests?limit=2&offset={offset}{pattern}")
                assert [guest["name"] for guest in page.body] == names[offset:offset + 2]
                assert int(page.headers["X-Total-Count"]) == len(names) and bool(page.headers["Link"]) == (offset + 2 < len(names))

    def test_a_task_is_jailed_and_outlives_its_client_and_the_server(self, web):
        n1 = web.cluster.node("n1")
        web.echo_guest("source")
        with held(web.cluster.disk("source")):
            connection = web.admin.begin("POST", f"{PREFIX}/guests/source/clone", {"to": "outliving"})
            wait_for(lambda: web.admin("GET /volumes?state=creating"), 30, "no copy begins", 0.05)
            worker = Path(f"/proc/{workers(n1)[0]}")
            assert re.search(r"Uid:\t[1-9].*CapEff:\t0+\n", (worker / "status").read_text(), re.S) and "br0" not in (worker / "net/dev").read_text()
            assert not any((worker / "root" / path).exists() for path in ("etc/passwd", "srv", "run", "var/lib/domus"))
            connection.close()
            n1.daemon("webd", "restart")
        await_none(web.cluster)
        assert web.cluster.guest("outliving")["state"] == "stopped"
        wait_for(lambda: not list(n1.folder.glob("lib/domus/uploads/.*")), 30, "its scratch directory stays")

    def test_an_uploaded_iso_and_an_ova(self, web, build, tmp_path):
        api = web.client("operator")
        api("PUT /uploads/installer.iso", installkit.make_iso(build, tmp_path).read_bytes())
        api("POST /guests/installed/install", media="/uploads/installer.iso", os="debian11", **QUICK)
        assert api("POST /guests/installed/stop", now=True)["installation"]
        ovf = Path(__file__).parent.parent / "formats/router.ovf"
        (tmp_path / "disk").write_bytes(echoguest.disk())
        with tarfile.open(tmp_path / "router.ova", "w") as archive:
            archive.add(ovf, ovf.name)
            for name in re.findall('href="(.*?)"', ovf.read_text()):
                archive.add(tmp_path / "disk", name)
        api("PUT /uploads/router.ova", (tmp_path / "router.ova").read_bytes())
        api("POST /guests/router/import", file="/uploads/router.ova", bridge="br0")
        assert web.cluster.disk(api("GET /guests/router")["volumes"][0]["name"]).read_bytes() == echoguest.disk()

    def test_no_request_names_a_hosts_file(self, web):
        """One file is readable for all, and the other is even inside the jail."""
        api, n1 = web.admin, web.cluster.node("n1")
        (web.srv / "open.raw").write_bytes(echoguest.disk())
        web.client("operator")("PUT /uploads/theirs.raw", echoguest.disk())
        web.echo_guest("source")
        web.cluster.define("booted")
        domus(n1, "backup", "create", "booted", "--to", "nas")
        ovf = (Path(__file__).parent.parent / "formats/router.ovf").read_text()
        before = belongings(web.cluster)

        def refused(line, **members):
            answer = api.request(*line.split(), members)
            assert answer.status >= 400 and re.search("root|host's file|not on this node|[Nn]o such file|neither a file", str(answer.body)), (members, answer)
        for path in ("/srv/open.raw", "/usr/bin/qemu-img", "../usr/bin/qemu-img", "/uploads/../operator/theirs.raw"):
            refused("POST /volumes/default/stolen/import", image=path)
            refused("POST /guests/stolen/install", image=path, os="generic", **QUICK)
            refused("POST /guests/stolen/import", file=path)
        for path in ("/srv/open.raw", "/usr/bin/qemu-img"):
            refused("POST /call/image.import", name="stolen", path=path)
            refused("PATCH /guests/source", kernel=path)
            refused("POST /guests/source/clone", to="stolen", settings={"kernel": path})
            refused("PUT /alerts/stolen", program=path)
            for name, text in {
                    "a.cfg": f'name = "a"\ntype = "hvm"\nmemory = 32\ndisk = ["{path},raw,hda,rw"]\n',
                    "k.cfg": f'name = "a"\nmemory = 32\nkernel = "{path}"\n',
                    "a.xml": f"<domain type='kvm'><name>a</name><memory>32768</memory><devices><disk type='file'><source file='{path}'/>"
                             "<target dev='vda'/></disk></devices></domain>",
                    "100.conf": f"name: a\nmemory: 32\ncores: 1\nscsi0: {path}\n",
                    "a.vmx": f'config.version = "8"\nmemsize = "32"\nide0:0.present = "TRUE"\nide0:0.fileName = "{path}"\n',
                    "a.ovf": re.sub('href=".*?"', f'href="{path}"', ovf)}.items():
                api(f"PUT /uploads/{name}", text.encode())
                refused("POST /guests/stolen/import", file=f"/uploads/{name}", bridge="br0")
            for statement in (f"volume stolen --image {path}", f"template stolen {path}", f"guest source kernel={path}", f"alert stolen {path}",
                              f"alert stolen mail to=@{path}", f"fence n1 fence_other port=@{path}", f"repository stolen /srv --passphrase-file {path}"):
                refused("POST /site/apply", files={"site": f"volume first 1M\n{statement}\n"})
            for statement in (f"fence n1 fence_lab port=@{path}", f"fence-device n1 2 fence_lab port=@{path}"):
                assert "only root can compare" in api("POST /site/apply", files={"site": statement})["output"]
        for statement in ("pool stolen /srv", "repository stolen /srv", "backup source daily=1 --to /srv", "volume stolen --adopt",
                          "volume stolen --image http://127.0.0.1:1/disk.raw"):
            refused("POST /site/apply", files={"site": f"volume first 1M\n{statement}\n"})
        refused("POST /guests", **guest_spec(web.cluster.lab, "stolen", 9))
        refused("POST /guests/booted/restore", **{"as": "stolen"})
        api("POST /site/apply", files={"../site": ""}, status=400)
        api("POST /call/web.config", status=403)
        await_none(web.cluster)
        assert belongings(web.cluster) == before

    def test_roles_on_all_routes(self, web):
        """Each role below a route's own is refused, and so is a user of another group. The tour shows that the route's own role is enough."""
        web.echo_guest("source")
        for (verb, path), operation in web.operations.items():
            target, body = sample_request(path, operation, "source")
            line, role = f"{verb} {target.rstrip('?&')}", operation["x-role"]
            if role != "none":
                web.client(None)(line, body, status=401)
            for lower in ROLES[:ROLES.index(role) if role in ROLES else 0]:
                web.client(lower)(line, body, status=403)
            if role in ("viewer", "user") and path != "/events/stream":
                answer = web.client("limited").request(*line.split(), body)
                assert answer.status in (400, 403, 404) or (answer.status == 200 and '"source"' not in str(answer.body).replace("'", '"')), line

    def test_plan_changes_nothing_on_any_route(self, web):
        web.echo_guest("source")
        mark = web.cluster.mark()
        for (verb, path), operation in web.operations.items():
            target, body = sample_request(path, operation, "source")
            if any(one.get("name") == "plan" for one in operation["parameters"]):
                assert "a plan cannot" not in str(web.admin.request(verb, f"{target}plan=true".replace("nodes/none", "nodes/n2"), body).body)
            else:
                assert "has no plan" in web.admin(f"{verb} {target}plan=true", body, status=400)["detail"]
        kinds = {event["kind"] for event in web.admin(f"GET /events?after={mark}&current=true")["events"] if event["actor"]["name"] == "admin"}
        assert kinds <= {"repository.task-done"}        # a listing of backups is noted

    def test_every_route(self, web):
        api, guest = web.least_role(), "/guests/tour"
        web.seen.clear()
        events = api.events(by_websocket=True)
        tour_storage(web, api)
        tour_networks(api)
        tour_definition(web, api, guest)
        assert next(events)
        tour_templates(api)
        tour_jobs(web, api)
        tour_power(api, guest)
        tour_backups(web, api, guest)
        tour_rules(api)
        tour_access(web, web.admin)
        tour_cluster(web, api)
        for path in ("/check", "/outline", "/ledger", "/audit", "/web", "/metrics", "/openapi.json", "/events?max=200", "/volumes", "/tasks"):
            api(f"GET {path}")
        assert api(f"GET /requests/99:{api('GET /nodes/n1')['incarnation']}:1")["outcome"] == "not-seen"
        assert {one["operationId"] for key, one in web.operations.items() if min(web.seen.get(key, [999])) >= 400} == ONLY_REFUSED
        assert len({one["operationId"] for one in web.operations.values()}) == len(web.operations)
