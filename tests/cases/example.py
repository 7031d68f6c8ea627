# SPDX-License-Identifier: Apache-2.0
"""A copy of a folder of docs/examples, as a site would make one. Its images and secrets stay between runs."""

from __future__ import annotations

import shutil
from pathlib import Path

EXAMPLES = Path(__file__).resolve().parents[2] / "docs/examples"
KEPT = ("images", "secrets")


class Example:
    """BUILD/cases/NAME."""

    def __init__(self, build: Path, name: str) -> None:
        self.name = name
        self.folder = build / "cases" / name
        self.image = self.folder / "images/system.qcow2"

    def copy(self) -> None:
        """Makes it equal to the example again."""
        for old in self.folder.glob("*"):
            if old.name not in KEPT:
                shutil.rmtree(old) if old.is_dir() else old.unlink()
        shutil.copytree(EXAMPLES / self.name, self.folder, dirs_exist_ok=True, ignore=shutil.ignore_patterns(*KEPT))

    @property
    def guests(self) -> list[str]:
        """Their names."""
        return sorted(path.stem for path in self.folder.glob("*.json"))

    def address(self, host: str) -> str:
        """By the guests' own /etc/hosts."""
        lines = (self.folder / "image/files/etc/hosts").read_text().splitlines()
        return next(words[0] for words in map(str.split, lines) if host in words[1:])

    def password(self, name: str) -> str:
        """One that make-image has drawn."""
        return (self.folder / "secrets" / name).read_text().strip()
