# SPDX-License-Identifier: Apache-2.0
"""The office's printer, in the lab's switch: printer.py ADDRESS FOLDER. Each connection to port 9100 becomes a file."""

import socketserver
import sys
import time
from pathlib import Path


class Job(socketserver.StreamRequestHandler):
    """The connection is closed only when the file is there: CUPS takes that as the job's end."""

    def handle(self) -> None:
        draft = Path(sys.argv[2]) / f"{time.monotonic_ns()}.draft"
        draft.write_bytes(self.rfile.read())
        draft.rename(draft.with_suffix(".job"))


if __name__ == "__main__":
    Path(sys.argv[2]).mkdir(parents=True, exist_ok=True)
    socketserver.ThreadingTCPServer((sys.argv[1], 9100), Job).serve_forever()
