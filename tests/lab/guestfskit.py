# SPDX-License-Identifier: Apache-2.0
"""libguestfs in a lab. It makes its appliance of the files of the host's packages, whose database a node does not see."""

from __future__ import annotations

import shutil
import subprocess
from pathlib import Path

# A GCC from outside Debian may point this link to a file of its own. No package lists that, so the appliance would lack it.
LIBSTDCXX = Path("/usr/lib/x86_64-linux-gnu/libstdc++.so.6").resolve()


def lend_package_database(node) -> None:
    """Lets the product build the appliance on @node."""
    copy = node.folder / "lib/dpkg"
    shutil.copytree("/var/lib/dpkg", copy, ignore=shutil.ignore_patterns("*.md5sums", "*.symbols"))
    with open(copy / "info/libstdc++6:amd64.list", "a") as files:
        print(LIBSTDCXX, file=files)


def make_appliance(appliance: Path) -> None:
    """A directory for LIBGUESTFS_PATH."""
    hostfiles = appliance.with_suffix(".hostfiles")
    hostfiles.write_text(f"{LIBSTDCXX}\n")
    subprocess.run(["supermin", "--build", "--copy-kernel", "-f", "ext2", "-o", appliance, *Path("/usr/lib").glob("*/guestfs/supermin.d"), hostfiles],
                   check=True)
    (appliance / "README.fixed").touch()
