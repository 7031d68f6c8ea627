# SPDX-License-Identifier: Apache-2.0
"""A guest of one boot sector: it repeats its keyboard on the first serial port, and each of two serial ports on itself."""

from labkit import Node, wait_for

WAIT = bytes.fromhex("fb f4")                                       # sti; hlt
KEYBOARD = bytes.fromhex("b401 cd16 7408 b400 cd16 baf803 ee")      # if the BIOS has a key: out 0x3f8
SERIAL = "bafd{0} ec a801 7405 baf8{0} ec ee"                       # if the port has a byte: in, out


def disk() -> bytes:
    """A raw disk of 1 MiB."""
    code = WAIT + KEYBOARD + bytes.fromhex(SERIAL.format("03") + SERIAL.format("02"))
    code += bytes((0xeb, 254 - len(code)))                          # jump to the start
    return (code.ljust(510, b"\0") + b"\x55\xaa").ljust(1 << 20, b"\0")


def wait_for_echo(node: Node, guest: str) -> None:
    """Waits until the guest, which is on this node, has booted."""
    wait_for(lambda: "?" in node.exec("domus", "guest", "console", guest, stdin="?").stdout, 30, f"{guest} does not answer")
