#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""make demo-web: three nodes with a few guests and some history, and the console of n1 on the loopback until Ctrl-C."""

from __future__ import annotations

import contextlib
import os
import signal
import socket
import sys
import threading

sys.dont_write_bytecode = True

import consolekit  # noqa: E402
import echoguest  # noqa: E402
from clusterkit import Cluster  # noqa: E402
from demo import interrupted, on_signals  # noqa: E402
from labcore import SOURCE  # noqa: E402
from labkit import Lab, LabError  # noqa: E402

GREETING = """
Open this one-time link. The browser warns of the certificate, which is from the lab's own authority.

    https://127.0.0.1:{port}/login#{secret}

Another link (put its #... after the address above):  {lab} exec n1 domus web login
Crash a node, and boot it again:  {lab} crash n2;  {lab} boot n2
A disk image for a new guest:  {image}

Ctrl-C ends the lab."""


def copy(source, target):
    with contextlib.suppress(OSError):
        while data := source.recv(1 << 16):
            target.sendall(data)
    with contextlib.suppress(OSError):
        target.shutdown(socket.SHUT_RDWR)


def relay(browser, client):
    with browser, contextlib.suppress(OSError), client.plain() as node:
        node.settimeout(None)
        for end in (browser, node):
            end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        back = threading.Thread(target=copy, args=(node, browser), daemon=True)
        back.start()
        copy(browser, node)
        back.join()


def serve(lab, listener):
    print("Starting three nodes and six guests; one node crashes for the timeline. This takes about a minute.", flush=True)
    lab.up(3, **consolekit.WISHES)
    cluster = Cluster(lab)
    cluster.form()
    web = consolekit.switch_on(cluster)
    consolekit.populate(web)
    consolekit.allow_backup_files(web)
    consolekit.make_history(web)
    image = lab.folder / "sample.raw"
    image.write_bytes(echoguest.disk())
    print(GREETING.format(port=listener.getsockname()[1], secret=cluster.ask("web", "login")["secret"], image=image,
                          lab=f"{os.path.relpath(SOURCE / 'lab')} --name {lab.name}"), flush=True)
    while True:
        threading.Thread(target=relay, args=(listener.accept()[0], web.admin), daemon=True).start()


def main():
    lab = Lab("demo-web")
    on_signals(interrupted)
    try:
        serve(lab, socket.create_server(("127.0.0.1", int(os.environ.get("PORT") or 0))))
    except KeyboardInterrupt:
        pass
    except (LabError, OSError) as error:
        sys.exit(f"demo-web: {error}")
    finally:
        on_signals(signal.SIG_IGN)
        lab.down()


if __name__ == "__main__":
    main()
