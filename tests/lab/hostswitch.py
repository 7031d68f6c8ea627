# SPDX-License-Identifier: Apache-2.0
"""The network of emulated hosts: a bridge in a namespace of its own, which is also their gateway, DHCP server and web server.

It notes each frame of tests/guest/beacon.s, with the time at which this machine's kernel has received it. Run as a program, this file is the
first process of that namespace.
"""

from __future__ import annotations

import socket
import struct
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

from labproc import wait_for
from labtext import NETWORK, SWITCH_ADDRESS, address

BEACON_TYPE = 0x88b5
BEACON_PERIOD_S = 65536 / 1193182
SO_TIMESTAMPNS = 35
WEB_PORT = 8000
WEB_URL = f"http://{SWITCH_ADDRESS}:{WEB_PORT}/"


class Frame(NamedTuple):
    """@time is that of time.time()."""
    time: float
    count: int


def mac(number: int) -> str:
    return f"52:54:00:88:00:{number:02x}"


class Switch:
    """Has the taps tap1 to tap@ports. It ends with this process. WEB_URL serves the files in @web, and @web_log has the requests."""

    def __init__(self, folder: Path, ports: int) -> None:
        self.folder, self.web, self.web_log = folder, folder / "web", folder / "web.log"
        self.web.mkdir()
        self.process = subprocess.Popen(["setpriv", "--pdeathsig", "KILL", "unshare", "--net", "--pid", "--kill-child",
                                         sys.executable, __file__, str(ports)], cwd=folder, stdin=subprocess.DEVNULL, start_new_session=True)
        wait_for((folder / "frames").exists, 60, "the switch starts", 0.05)

    def enter(self) -> list[str]:
        """The words before a command that shall run there."""
        return ["nsenter", "--net", "--target", str(self.process.pid)]

    def frames(self, since: float = 0) -> list[Frame]:
        lines = (self.folder / "frames").read_text().split("\n")[:-1]
        return [frame for when, count in map(str.split, lines) if (frame := Frame(float(when), int(count))).time >= since]

    def down(self) -> None:
        self.process.kill()
        self.process.wait()


def serve(ports: int) -> None:
    numbers = range(1, ports + 1)
    lines = ["link add switch address 02:00:00:00:00:fe up type bridge", f"address add {SWITCH_ADDRESS}/24 dev switch"]
    for number in numbers:
        lines += [f"tuntap add tap{number} mode tap", f"link set tap{number} master switch up"]
    subprocess.run(["ip", "-batch", "-"], input="\n".join(lines) + "\n", text=True, check=True)
    subprocess.run(["dnsmasq", "--conf-file=/dev/null", "--pid-file=", "--port=0", "--interface=switch", "--leasefile-ro", "--dhcp-authoritative",
                    f"--log-facility={Path.cwd()}/dhcp.log", f"--dhcp-range={NETWORK}.100,{NETWORK}.200", "--no-ping",
                    *(f"--dhcp-host={mac(number)},{address(number)}" for number in numbers)], check=True)
    with open("web.log", "wb") as log:
        subprocess.Popen([sys.executable, "-u", "-m", "http.server", "-b", SWITCH_ADDRESS, "-d", "web", str(WEB_PORT)], stdout=log, stderr=log)
    ear = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM)
    ear.bind(("switch", BEACON_TYPE))
    ear.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMPNS, 1)
    with open("frames", "w", buffering=1, encoding="ascii") as out:
        while True:
            data, ((_, _, stamp),), _, _ = ear.recvmsg(64, 64)
            seconds, nanoseconds = struct.unpack("qq", stamp)
            print(f"{seconds}.{nanoseconds:09}", *struct.unpack_from("<I", data), file=out)


if __name__ == "__main__":
    serve(int(sys.argv[1]))
