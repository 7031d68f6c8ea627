# SPDX-License-Identifier: Apache-2.0
"""The examples of docs/examples/api with their real clients, and types that are generated from the description: make check-web."""

from __future__ import annotations

import json
import os
import re
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import pytest

import debroot
import test_web
from labkit import domus, wait_for
from labproc import end_process
from web_clients import EXAMPLES, as_client, need
from webkit import Screen, until

LAB_WISHES, switched_on, web = test_web.LAB_WISHES, test_web.switched_on, test_web.web
NPM_PACKAGES = ("openapi-typescript@7", "typescript@5",     # the latest that openapi-typescript accepts
                "openapi-fetch@0.17", "@types/node@26", "@seriousme/openapi-schema-validator@2")
CLIENT = """
import createClient from "openapi-fetch";
import type { paths } from "./domus.js";

const api = createClient<paths>({ baseUrl: `${process.env.DOMUS_URL}/api/v1`, headers: { Authorization: `Bearer ${process.env.DOMUS_TOKEN}` } });
const params = { path: { name: "typed" } };
await api.POST("/guests", { body: { name: "typed", memory_mib: 32 } });
await api.POST("/guests/{name}/start", { params, body: { on: "n2" } });
// @ts-expect-error: now is a boolean
const { error } = await api.POST("/guests/{name}/stop", { params, body: { now: "yes" } });
const { data } = await api.GET("/guests/{name}", { params });
console.log(data?.node?.toUpperCase(), data?.memory_mib.toFixed(), error?.code);
"""


def test_debian13(build, tmp_path):
    """All of test_web.py and test_console.py, with a domus-webd that is built and runs there."""
    root = debroot.builder(build, "trixie")
    debroot.compile_inside(root, "make -s BUILD=/var/tmp/domus /var/tmp/domus/bin/domus-webd /var/tmp/domus/bin/domus-https", debroot.TOP)
    debroot.run("env", f"LAB_WEBD_ROOT={root}", sys.executable, "-m", "pytest", "-q", "-p", "no:cacheprovider", "--tb=short", "--show-capture=no",
                f"--basetemp={tmp_path}", test_web.__file__, Path(__file__).with_name("test_console.py"))


def test_opentofu(web, tmp_path):
    tofu = Path(shutil.which("tofu") or "/none/bin/tofu")
    provider = next(tofu.parent.parent.glob("plugins/*/*/restapi"), None)
    if not provider:
        pytest.skip("PATH has no environment with opentofu and terraform-provider-restapi from conda-forge")
    shutil.copytree(provider, tmp_path / "plugins/registry.opentofu.org/mastercard/restapi")
    shutil.copy(EXAMPLES / "main.tf", tmp_path)

    def run(*words, status=0):
        done = web.cluster.lab.switch.exec(*as_client(web, f"TF_VAR_url={web.url()}", f"TF_VAR_token={web.tokens['operator']}",
                                                      f"TF_VAR_ca_file={web.authority}", tofu, f"-chdir={tmp_path}", *words, "-no-color"),
                                           check=False, timeout=300)
        assert done.returncode == status, done.stdout + done.stderr
    run("init", f"-plugin-dir={tmp_path}/plugins")
    for memory in (256, 320):
        run("apply", "-auto-approve", f"-var=memory_mib={memory}")
        assert web.cluster.guest("tofu1")["memory_mib"] == memory
        run("plan", "-detailed-exitcode", f"-var=memory_mib={memory}")
    web.admin("PATCH /guests/tofu1", memory="64M")
    run("plan", "-detailed-exitcode", "-var=memory_mib=320", status=2)
    run("destroy", "-auto-approve")
    assert not web.admin("GET /guests?name=tofu1") and not web.admin("GET /volumes?name=tofu1")


def test_ansible(web, tmp_path):
    need("ansible-playbook")

    def run(program, *words):
        return web.cluster.lab.switch.exec(*as_client(web, "LC_ALL=C.UTF-8", f"ANSIBLE_HOME={tmp_path}", program, "-i", EXAMPLES / "inventory.py", *words),
                                           timeout=300).stdout
    assert "changed=2" in run("ansible-playbook", EXAMPLES / "playbook.yml")
    assert "changed=0" in run("ansible-playbook", EXAMPLES / "playbook.yml")
    web.admin("PATCH /guests/ansible1", memory="512M")
    assert "changed=1" in run("ansible-playbook", EXAMPLES / "playbook.yml")
    web.cluster.run("web1", "n2")
    address = wait_for(lambda: (web.admin("GET /guests/web1")["info"] or {}).get("addresses"), 90, "web1 has no address", 0.5)[0]
    inventory = json.loads(run("ansible-inventory", "--list"))
    assert "web1" in inventory["node_n2"]["hosts"] and inventory["_meta"]["hostvars"]["web1"]["ansible_host"] == address


def test_typescript(web, tmp_path):
    if not shutil.which("npm"):
        pytest.skip("npm is missing")
    (tmp_path / "openapi.json").write_text(json.dumps(web.admin("GET /openapi.json")))
    (tmp_path / "package.json").write_text('{"type": "module"}')
    (tmp_path / "client.ts").write_text(CLIENT)
    for command in (f"npm install --ignore-scripts --no-audit {' '.join(NPM_PACKAGES)}", "npx validate-api openapi.json",
                    "npx openapi-typescript openapi.json -o domus.d.ts", "npx tsc --strict --module nodenext client.ts"):
        done = subprocess.run(command.split(), cwd=tmp_path, capture_output=True, text=True)
        assert done.returncode == 0, done.stdout + done.stderr
    assert web.cluster.lab.switch.exec(*as_client(web, f"NODE_EXTRA_CA_CERTS={web.authority}", "node", tmp_path / "client.js")).stdout == "N2 32 bad-request\n"


def test_behind_nginx(web, tmp_path):
    need("nginx")
    n1, n3 = web.cluster.node("n1"), web.cluster.node("n3")
    domus(n1, "web", "on", "names=domus.example.org", f"proxies={n3.address}")
    subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=proxy", "-addext", f"subjectAltName=IP:{n3.address}",
                    "-keyout", "proxy.key", "-out", "proxy.pem"], cwd=tmp_path, capture_output=True, check=True)
    web.tls.load_verify_locations(tmp_path / "proxy.pem")
    shutil.copy(web.authority, tmp_path / "domus-ca.pem")
    site = re.sub(r"\b(n\d):", lambda name: f"{web.cluster.node(name[1]).address}:", (EXAMPLES / "nginx.conf").read_text())
    (tmp_path / "nginx.conf").write_text(f"daemon off; master_process off; events {{}} http {{ access_log off;\n{site}}}")
    n3.exec("mkdir", "-p", "/var/lib/nginx")
    wait_for(lambda: "domus.example.org" in str(web.admin.connect().getpeercert()), 30, "the certificate lacks the name", 0.1)
    proxy = n3.start("nginx.log", "nginx", "-e", "stderr", "-c", str(tmp_path / "nginx.conf"))
    try:
        wait_for(lambda: n3.exec("ss", "-Hltn", "sport = 443").stdout, 30, "nginx does not listen", 0.05)
        api = web.client(node="n3", port=443)
        stream = api.events()
        web.echo_guest("echo", on="n2")
        until(stream, lambda message: message["data"].get("subject") == "echo")
        assert api("PUT /uploads/proxied", os.urandom(8 << 20), headers={"X-Forwarded-For": "192.0.2.9"})["complete"]
        assert api("GET /audit?name=proxied")["records"][0]["from"].endswith(".254")
        assert Screen(api.console("echo", "vnc")).picture()
    finally:
        end_process(proxy, signal.SIGKILL, 10)
