# SPDX-License-Identifier: Apache-2.0
"""Real clients: curl, domus --url, fence_redfish and Prometheus. real_web.py has the others."""

from __future__ import annotations

import json
import os
import re
import shutil
import signal
import subprocess
from pathlib import Path

import pytest

import echoguest
from labkit import domus, wait_for
from labproc import end_process
from taskkit import await_none, held
from webkit import KEY

SOURCE = Path(__file__).parent.parent.parent
EXAMPLES = SOURCE / "docs/examples/api"
MONITORING = SOURCE / "agentd/webd/monitoring"


def need(program):
    if not shutil.which(program, path=f"{os.environ['PATH']}:/usr/sbin"):
        pytest.skip(f"{program} is missing: run packaging/deps.sh install clients")


def as_client(web, *words, user="operator"):
    return ("env", "no_proxy=*", "NO_PROXY=*", f"DOMUS_URL={web.url()}", f"DOMUS_TOKEN={web.tokens[user]}", f"DOMUS_CA_FILE={web.authority}", *map(str, words))


class TestClients:
    def test_the_curl_example(self, web, tmp_path):
        (tmp_path / "disk.raw").write_bytes(echoguest.disk())
        said = web.cluster.lab.switch.exec(*as_client(web, EXAMPLES / "curl.sh", "curled", tmp_path / "disk.raw")).stdout
        assert "migration.done" in said and re.search('domus_guest_running.*"curled"} 1', said)

    def test_domus_from_another_machine(self, web, tmp_path):
        switch, n2 = web.cluster.lab.switch, web.cluster.node("n2")
        (tmp_path / "my disk.raw").write_bytes(data := echoguest.disk() + os.urandom(9 << 20))
        (tmp_path / "key").write_text(KEY)
        (tmp_path / "site").write_text("volume far-site --image 'my disk.raw'\n")
        # This machine must not look like a node.
        far = ("unshare", "-m", "sh", "-c", 'mount -t tmpfs lab /var/lib && exec "$@"', "sh", "env", "--default-signal", "-C", str(tmp_path), "no_proxy=*",
               f"XDG_CONFIG_HOME={tmp_path}/config", "domus")

        def run(*words, status=0, stdin=None):
            done = switch.exec(*far, *words, check=False, stdin=stdin)
            assert done.returncode == status, done.stderr
            return done.stderr if status else done.stdout

        def answer(keys, *words, status=0):
            ours, theirs = os.openpty()
            with open(ours, "wb", 0) as keyboard, open(theirs, "rb") as terminal:
                keyboard.write(keys)
                done = subprocess.run(switch.command(*far, *words), env=switch.environment(), stdin=terminal, capture_output=True, text=True, timeout=60)
            assert done.returncode == status, done.stderr
            return done.stdout + done.stderr
        token, fingerprint = f"\ufeff{web.tokens['operator']}\r\n", web.admin("GET /web")["certificate"]["fingerprint"]
        assert "domus login" in run("--url", web.url(), "status", status=8)
        assert fingerprint in run("login", web.url(), stdin=token, status=4)
        run("login", web.url("n2"), "--sha256", fingerprint, stdin=token, status=4)
        run("login", web.cluster.node("n1").address, "--sha256", fingerprint.lower(), stdin=token)
        run("login", web.url(), stdin=token)
        assert "before the command" in run("status", "--url", web.url(), status=2)
        assert (tmp_path / "config/domus/logins.json").stat().st_mode & 0o077 == 0
        uploads = web.client("operator")("GET /uploads")
        run("apply", ".")
        assert web.cluster.disk("far-site").read_bytes() == data
        installed = run("guest", "install", "far", "--image", "my disk.raw", "--ssh-key", "key", "--os", "generic", "--memory", "32M", "--disk-size", "16M",
                        "--on", "n2", "--no-wait", "--json")
        assert json.loads(installed)["result"]["name"] == "far" and web.client("operator")("GET /uploads") == uploads
        web.cluster.wait_guest("far", state="running")
        wait_for(lambda: "?" in run("guest", "console", "far", stdin="?"), 30, "the console does not answer")

        def console_after(action, *words):
            with subprocess.Popen(switch.command(*far, "guest", "console", "far"), env=switch.environment(), stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                  bufsize=0) as console:
                console.stdin.write(b"?")
                assert console.stdout.read(1)
                action(*words)
                return console.wait(60)
        for node in (web.cluster.node("n1"), n2):
            status = console_after(node.daemon, "webd", "kill")
            node.daemon("webd", "start")
            web.await_nodes()
            assert status == 7
        run("guest", "screenshot", "far", "far.png")
        assert (tmp_path / "far.png").read_bytes().startswith(b"\x89PNG")
        assert console_after(run, "guest", "destroy", "far") == 0
        assert "no such guest" in run("guest", "clone", "none", "other", status=3)
        run("pool", "accept", "default", status=8)
        (tmp_path / "cut off.qcow2").write_bytes(b"QFI\xfb\0\0\0\3" + bytes(4096))
        for words in (("image", "import", "cut off.qcow2", "cut"),
                      ("guest", "install", "unmade", "--image", "cut off.qcow2", "--ssh-key", "key", "--os", "generic", "--memory", "32M")):
            said = run(*words, status=1)
            assert "cut off.qcow2" in said and "uploads" not in said, said
        run("volume", "delete", "cut")

        web.echo_guest("source")
        for number, state in ((signal.SIGINT, "cancelled"), (signal.SIGHUP, "done")):
            command = switch.command(*far, "guest", "clone", "source", "afar")
            with held(web.cluster.disk("source")), subprocess.Popen(command, env=switch.environment()) as clone:
                wait_for(lambda: web.admin("GET /volumes?state=creating"), 30, "no copy begins", 0.05)
                clone.send_signal(number)
            await_none(web.cluster)
            assert domus(n2, "task", "list", "--current")[-1]["state"] == state

        web.admin("POST /guests/afar/backups", to="nas")
        said = answer(b"y\n", "backup", "restore", "afar")
        assert said.count("restoring guest afar") == 1 and "restored" in said, said
        said = answer(b"y\nn\n", "guest", "delete", "*far", "--disks", status=4)
        assert re.findall(r"Delete (\w+) and all data on default/\1", said) == ["afar", "far"] and len(web.admin("GET /guests?name=*far&current=true")) == 2
        answer(b"y\ny\n", "guest", "delete", "far", "afar", "--disks")
        assert not web.admin("GET /guests?name=*far&current=true")
        assert json.loads(run("logout", "--json"))["result"] == {"url": web.url()}
        run("status", status=7)

    def test_domus_does_not_continue_another_senders_upload(self, web, tmp_path):
        api, switch, size = web.client("operator"), web.cluster.lab.switch, 1 << 30
        with open(tmp_path / "twin.raw", "wb") as disk:
            disk.truncate(size)
        command = switch.command(*as_client(web, "domus", "--url", web.url(), "image", "import", tmp_path / "twin.raw", "replaced"))
        with subprocess.Popen(command, env=switch.environment(), stderr=subprocess.PIPE, text=True) as sender:
            ours = wait_for(lambda: next((one for one in api("GET /uploads") if one["size"] == size), None), 30, "no upload begins", 0.02)
            other = api.request("PUT", f"/uploads/{ours['name']}?id=2", b"other", {"Content-Range": f"bytes 0-4/{size}"}).body
            said = sender.communicate(timeout=60)[1]
        assert ours["id"] and (other["id"], other["received"]) == (2, 5)
        assert sender.returncode and re.search("another sender|replaced meanwhile", said), said
        api("GET /volumes/default/replaced", status=404)
        api(f"PUT /uploads/a?id={1 << 32}", b"a", status=400)

    def test_fence_redfish(self, web):
        need("fence_redfish")

        def fence(action, user="fenced"):
            options = f"ip={web.cluster.node('n1').address}\nipport=8443\nusername={user}\npassword={web.tokens['limited']}\naction={action}\n"
            return web.cluster.lab.switch.exec(*as_client(web, f"REQUESTS_CA_BUNDLE={web.authority}", "fence_redfish"), stdin=options, check=False).returncode

        def power():
            return web.admin("GET /redfish/v1/Systems/fenced")["PowerState"]
        web.echo_guest("echo")
        web.echo_guest("fenced", on="n3")
        web.admin("PUT /guests/fenced/group", group="shop")
        assert fence("status") == 0 and fence("off", "echo") == fence("off", "mistyped") == 1
        for action in ("pause", "resume", "save"):
            web.admin(f"POST /guests/fenced/{action}")
            assert power() == "On"
        assert fence("off") == 0 and "saved" not in web.cluster.guest("fenced") and fence("status") == 2
        assert fence("on") == 0
        web.cluster.wait_guest("fenced", state="running")
        assert fence("off") == 0 and not any(node.guests() for node in web.cluster.lab.nodes)

        n3 = web.cluster.node("n3")
        web.echo_guest("fenced", on="n3")
        n3.fault("fail")
        web.cluster.lab.isolate("n3")
        web.cluster.wait_guest("fenced", state="lost")
        web.admin("POST /redfish/v1/Systems/fenced/Actions/ComputerSystem.Reset", ResetType="ForceOff", status=204)
        assert power() == "On" and n3.guests()
        n3.fault("none")
        wait_for(lambda: power() == "Off", 60, "it stays on", 0.1)
        assert not n3.is_on

    def test_prometheus(self, web, tmp_path):
        """Each query of the dashboard has a result, and each metric of a rule exists."""
        need("promtool")
        switch = web.cluster.lab.switch
        web.echo_guest("echo", on="n2")
        web.admin("POST /guests/echo/backups", to="nas")
        web.cluster.ask("fence", "set", "n2", "none")
        text = wait_for(lambda: (lambda said: 'guests_down{cluster="lab",node="n2"} 1' in said and said)(web.admin("GET /metrics").decode()), 30, "no risk")
        assert 'guests_down{cluster="lab",node="n1"} 0' in text and 'scrape_errors{cluster="lab"} 0' in text
        switch.exec("promtool", "check", "metrics", stdin=text)
        switch.exec("promtool", "test", "rules", str(Path(__file__).with_name("web_alerts.yml")))
        assert set(re.findall(r"domus_\w+", (MONITORING / "alerts.yml").read_text())) <= set(re.findall(r"TYPE (\w+)", text))

        config = (MONITORING / "prometheus.yml").read_text().replace("30s", "1s").replace("/usr/share/domus/monitoring", str(MONITORING))
        (tmp_path / "prometheus.yml").write_text(re.sub(r"\b(n\d):", lambda name: f"{web.cluster.node(name[1]).address}:", config))
        (tmp_path / "domus.token").write_text(web.tokens["viewer"])
        shutil.copy(web.authority, tmp_path / "domus-ca.pem")
        server = switch.start("prometheus.log", "prometheus", f"--config.file={tmp_path}/prometheus.yml", f"--storage.tsdb.path={tmp_path}/data",
                              "--web.listen-address=127.0.0.1:9090")
        try:
            for panel in json.loads((MONITORING / "dashboard.json").read_text())["panels"]:
                query = panel["targets"][0]["expr"].replace("$cluster", "lab").replace("$__rate_interval", "1m")
                wait_for(lambda: '"value"' in switch.exec("curl", "-s", "--noproxy", "*", "--data-urlencode", f"query={query}", "127.0.0.1:9090/api/v1/query",
                                                          check=False).stdout, 60, f"no result: {query}", 0.3)
        finally:
            end_process(server, signal.SIGKILL, 10)
