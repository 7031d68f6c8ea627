# SPDX-License-Identifier: Apache-2.0
"""The guest of `domus selftest`, in a bare QEMU: each of its disk drivers works, and it notices damage."""

from __future__ import annotations

import select
import shutil
import subprocess
import time
from contextlib import contextmanager

import pytest

WRITE, ZERO, TRIM, CHECK = 1, 2, 3, 4       # as in agentd/proto/probe.h
OK, UNSUPPORTED, WRONG_DATA = 0, 1, 4
CLUSTER = 65536
DEVICES = {"virtio": "virtio-blk-pci", "ide": "ide-hd,bus=ide.0"}      # Xen emulates the second


@contextmanager
def probe(disk, device):
    """Gives a function that sends an order, and returns the status and the value of its answer."""
    command = ["qemu-system-x86_64", "-machine", "pc", "-m", "32", "-nodefaults", "-display", "none", "-serial", "stdio",
               "-drive", f"file={disk},format=raw,if=none,id=d,discard=unmap", "-device", f"{device},drive=d"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0) as qemu:
        tags = iter(range(1, 100))

        def ask(order, value=0):
            tag, heard, until = f"{next(tags):05x}".encode(), b"", time.monotonic() + 120
            while not (answers := [one for one in heard.split(b":") if len(one) == 14 and one[1:6] == tag]):
                assert time.monotonic() < until, heard
                if select.select([qemu.stdout], [], [], 0.05)[0]:
                    heard += qemu.stdout.read(4096)
                else:
                    qemu.stdin.write(b":%x%s%08x" % (order, tag, value))
            return int(answers[0][:1], 16), int(answers[0][6:], 16)
        try:
            yield ask
        finally:
            qemu.kill()


@pytest.mark.parametrize("bus", DEVICES)
def test_it_proves_its_data(build, tmp_path, bus):
    disk = shutil.copy(build / "share/domus/selftest.raw", tmp_path)
    with probe(disk, DEVICES[bus]) as ask:
        assert ask(CHECK) == (OK, 0)
        assert [ask(WRITE, value)[0] for value in (7, 9)] == [OK, OK]
        assert [ask(order)[0] for order in (ZERO, TRIM)] == 2 * [OK if bus == "virtio" else UNSUPPORTED]
    with probe(disk, DEVICES[bus]) as ask, open(disk, "r+b", buffering=0) as file:
        # The part that was zeroed, the first write, and the block behind the second.
        for at in (3 * CLUSTER - 1, 4 * CLUSTER + 5 * 4096, 5 * CLUSTER + 6 * 4096):
            assert ask(CHECK) == (OK, 9)
            file.seek(at)
            byte = file.read(1)[0]
            for value, status in ((byte ^ 1, WRONG_DATA), (byte, OK)):
                file.seek(at)
                file.write(bytes([value]))
                assert ask(CHECK)[0] == status
