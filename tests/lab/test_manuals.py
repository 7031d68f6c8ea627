# SPDX-License-Identifier: Apache-2.0
"""Each command and option that a manual or a guide names exists."""

from __future__ import annotations

import re
import subprocess
from functools import cache
from pathlib import Path

import pytest

TOP = Path(__file__).parents[2]
PAGES = sorted({TOP / "README.md", *TOP.glob("docs/**/*.md"), *(page for top in ("agentd", "hypervisor", "policy", "resource-agents", "storage")
                                                                for page in TOP.glob(f"{top}/**/*.scd"))})
WORD = re.compile(r"[a-z][a-z-]*")
ALIASES = {"ls": ("list",), "rm": ("delete", "remove")}


class Program:
    """What `domus help` says."""

    def __init__(self, path: Path) -> None:
        self.path = path
        self.commands = {tuple(name.split()) for name in re.findall(r"^  ([a-z-]+(?: [a-z-]+(?= |$))?)", self.help("help", "all"), re.M)}
        self.nouns = {command[0] for command in self.commands}

    @cache
    def help(self, *words: str) -> str:
        return subprocess.check_output([self.path, *words], text=True).partition("\ncommon options:")[0]

    def command_of(self, words: list[str]) -> tuple[str, ...] | None:
        pairs = [(words[0], verb) for word in words[1:2] for verb in (word, *ALIASES.get(word, ()))]
        return next((one for one in (*pairs, (words[0],)) if one in self.commands), None)

    def complaints(self, phrase: str) -> list[str]:
        """Without `domus` before it, a phrase counts only if it begins with a whole command."""
        before, _, rest = re.sub(r"'[^']*'|\"[^\"]*\"", "TEXT", phrase).rpartition("domus ")
        words = re.split(r" [|;&#>]|[;)]| -- ", rest)[0].split()
        is_named = not before and rest != phrase and "domus " in phrase
        if not words or not (command := self.command_of(words)):
            known = 1 if words and words[0] in self.nouns else 0
            is_wrong = is_named and len(words) > known and WORD.fullmatch(words[known]) and not {"help", "ls", "version"} & set(words)
            return [f"no command: {phrase}"] if is_wrong else []
        options = {"--host", "--url", *re.findall(r"^  (--[a-z-]+)", self.help(*command, "--help"), re.M)}
        return [f"no option {option}: {phrase}" for option in re.findall(r"(?<![\w-])--[a-z-]+", " ".join(words)) if option not in options]


def phrases(page: Path) -> list[str]:
    """The lines of its examples, and what it marks as typed."""
    parts = re.split(r"^\s*```.*$", page.read_text(), flags=re.M)
    examples = [re.sub(r"^\s*(\S*[$#] )?", "", line) for part in parts[1::2] for line in part.splitlines() if re.match(r"\s*(\S*[$#] )?domus ", line)]
    mark = "`" if page.suffix == ".md" else "*"
    prose = "".join(parts[::2]).replace("\\*", "X")
    return examples + re.findall(rf"[{mark}]([^{mark}\n]+)[{mark}]", prose)


@pytest.fixture(name="program", scope="module")
def _program(build):
    return Program(build / "bin/domus")


def test_a_wrong_command_or_option_is_found(program):
    right = ("domus node drain n1 --with-disks", "guest ls --json", "domus guest", "guest agent", "domus status | grep --quiet ALARM")
    wrong = ("node drain --stop", "domus node empty n1", "domus frobnicate", "domus status --all-of-it")
    assert [bool(program.complaints(phrase)) for phrase in (*right, *wrong)] == [False] * len(right) + [True] * len(wrong)


def test_the_pages_name_only_what_exists(program):
    assert len(PAGES) > 40
    assert [f"{page.relative_to(TOP)}: {complaint}" for page in PAGES for phrase in phrases(page) for complaint in program.complaints(phrase)] == []
