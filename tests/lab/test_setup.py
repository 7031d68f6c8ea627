# SPDX-License-Identifier: Apache-2.0
"""`domus setup` on empty hosts, with the real corosync and ifupdown. slow_setup.py has what waits for time limits."""

import os
import signal
from pathlib import Path

import labtext
from clusterkit import Cluster
from labempty import SAMPLE
from labkit import domus
from labproc import wait_for
from setupkit import block_ring, conf, expect_ring, network, refused, set_up, terminal


def test_from_one_host_to_three_and_back(make_lab) -> None:
    """A guest runs through all of it, and the first corosync is never restarted."""
    lab = make_lab(3, empty=True, links=2, guard=True)
    (n1, n2, n3), cluster = lab.nodes, Cluster(lab)
    options = ("--name", "office", "--pool", "/srv/domus", "--guard", "on", "--web")
    old = set_up(n1, *options)["token"]
    assert domus(n1, "web", "status")["on"]
    again = set_up(n1, *options)
    assert again["steps"] == [] and "does not share" in refused(n2, "--join", old)
    corosync, boot = n1.daemon_pid("corosync"), cluster.run().boot
    assert "web1 runs here" in refused(n1, "--leave")

    set_up(n2, "--join", again["token"], "--dry-run")
    assert conf(n2) == SAMPLE
    second = set_up(n2, "--join", again["token"])
    assert "add one more host" in str(second["left"]) and "two_node" not in str(second["left"])
    assert "used or has ended" in refused(n3, "--join", again["token"])
    third = set_up(n3, "--join", second["token"])
    expect_ring(n1, n2, n3)
    # The clock, KVM and the programs are those of the machine that runs the test.
    (left,) = [text for text in third["left"] if not text.startswith("this node:")]
    assert "n1, n2, n3" in left and "domus guard test" in left
    timing = domus(n3, "cluster", "timing")
    assert (timing["profile"], timing["token_ms"]) == ("steady", 3100)
    assert all(node["guard"]["armed"] for node in domus(n1, "guard", "status")["nodes"])
    assert n1.daemon_pid("corosync") == corosync
    assert (n3.folder / "etc/authkey").stat().st_mode & 0o777 == 0o400

    set_up(n1, "--leave")
    expect_ring(n2, n3)
    assert not list((n1.folder / "etc").iterdir()) and not n1.daemon_pid("corosync") and not n1.daemon_pid("agent")
    set_up(n2, "--leave")
    expect_ring(n3)
    set_up(n1, "--join", third["token"])
    expect_ring(n1, n3)
    assert cluster.page().boot == boot


def test_nothing_stays_without_a_yes(make_lab) -> None:
    (n1,) = make_lab(1, empty=True).nodes
    before = network(n1)
    assert "add --yes" in n1.exec("domus", "setup", check=False).stderr
    for wrong in (("--name", "a b"), ("--address", "10.9.9.9"), ("--bridge-on", "eth7"), ("--pool", "srv"), ("--pool", "/dev/null"),
                  ("--join", "10.77.0.1_12"), ("--arbiter",), ("--leave", "--name", "x"), ("--invite", "1801"), ("--guard",)):
        refused(n1, *wrong, status=2)
    with terminal(n1) as run:
        run.expect("Do this?", "no\n")
        assert run.process.wait() == 4 and "crypto_cipher: aes256" in run.seen
    n1.shell("echo domus-web:x:990:990::/:/bin/false >>/etc/passwd")       # the node's /etc is an overlay
    for answer in ("y\n", "\n"):
        with terminal(n1) as run:
            run.expect("serve HTTPS", answer)
            run.expect("Do this?", "no\n")
            assert run.process.wait() == 4 and ("domus web on" in run.seen) == (answer == "y\n")
    n1.shell("sed -i /^domus-web:/d /etc/passwd")
    for end in (signal.SIGINT, signal.SIGKILL):
        with terminal(n1) as run:
            run.expect("Do this?", "yes\nyes\n")
            run.expect("still work?")
            assert "dev br0" in network(n1)[1]
            run.process.send_signal(end)
            run.process.wait()
            wait_for(lambda: network(n1) == before, 60, "the network is not as it was", 0.05)
    assert conf(n1) == SAMPLE


def test_a_join_that_is_given_up(make_lab) -> None:
    """A firewall keeps the newcomer from the ring, and the person presses Ctrl-C."""
    n1, n2 = make_lab(2, empty=True).nodes
    token = set_up(n1, "--bridge-on", "none")["token"]
    before = conf(n1)
    n2.exec("hostname", "n1")
    assert "another host named n1" in refused(n2, "--join", token)
    n2.exec("hostname", "n2")
    block_ring(n2)
    with terminal(n2, "--join", token, "--yes") as run:
        run.expect("+ (wait for the other hosts")
        assert token[-64:] not in Path(f"/proc/{run.process.pid}/cmdline").read_text()
        assert "name: n2" in conf(n1) and n1.quorum() == (True, 1)
        run.process.send_signal(signal.SIGINT)
        assert run.process.wait() == 1
    assert (conf(n1), conf(n2)) == (before, SAMPLE) and not (n2.folder / "etc/authkey").exists()
    expect_ring(n1)


def test_a_certificate_is_no_proof(make_lab, tmp_path) -> None:
    """A TLS server at the token's address that does not know the secret."""
    n1, n2 = make_lab(2, empty=True).nodes
    pem = str(tmp_path / "server.pem")
    n1.exec("openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=n1", "-keyout", pem, "-out", pem)
    n1.start("server.log", "openssl", "s_server", "-www", "-accept", f"{n1.address}:61100", "-cert", pem)
    wait_for(lambda: ":61100" in n1.exec("ss", "-ltn").stdout, 20, "the server does not listen", 0.02)
    assert "does not share" in refused(n2, "--join", f"{n1.address}_{'0' * 64}")


def test_no_second_cluster_begins_in_a_ring(make_lab) -> None:
    """n2's agent is new, and n1's has not answered it yet."""
    n1, n2 = make_lab(2, empty=True).nodes
    for node in (n1, n2):
        (node.folder / "etc/corosync.conf").write_text(labtext.corosync_conf("theirs", 2, 1000, 0))
        node.corosync("start")
    set_up(n1)
    agent = n1.daemon_pid("agent")
    os.kill(agent, signal.SIGSTOP)
    assert "not every agent" in refused(n2, status=1)
    os.kill(agent, signal.SIGCONT)
    assert "has a ledger already" in refused(n2, status=1)
