# SPDX-License-Identifier: Apache-2.0
"""Each part of struct ledger is written by one file, and the ledger's files call only downwards.

The "Owner" comments of ledger_priv.h give the owners and their order. The compiler finds the writes:
each file is compiled with a header in which the parts of all other files are const. That also finds
memcpy and pointers to a part. It misses casts, and writes to heap memory that a part points to.

usage: ledger_owners.py --self-test|--check COMPILER [FLAG...]
"""

from __future__ import annotations

import re
import subprocess
import sys
from pathlib import Path

FOLDER = Path("agentd/cluster")
HEADER = "ledger_priv.h"
CODECS = ["ledger_msg.c", "ledger_record.c"]    # below all owners: they never see struct ledger
ROW_OWNER = "ledger_member.c"                   # clears whole rows of the members' table

STRUCT = re.compile(r"^struct (ledger|member) \{\n(.*?)^\};", re.MULTILINE | re.DOTALL)
OWNER = re.compile(r"/\* Owner: (\w+\.c)")
PART = re.compile(r"^\tstruct \{\n.*?^\t\}|^\t\w", re.MULTILINE | re.DOTALL)
NO_CODE = re.compile(r'/\*.*?\*/|"(?:\\.|[^"\\])*"', re.DOTALL)
EXPORTED = re.compile(r"^(?!static)\w[^\n(=]*?\b(\w+)\([^;{]*\{", re.MULTILINE)


def file_order(header: str) -> list[str]:
    """The ledger's files, from the top."""
    return OWNER.findall(dict(STRUCT.findall(header))["ledger"]) + CODECS


def const_part(part: str) -> str:
    """The rows of the members' table stay writable: their fields have owners of their own."""
    if "struct member v[" in part:
        return re.sub(r"^\t\t(?!struct member v\[)(?=\w)", "\t\tconst ", part, flags=re.MULTILINE)
    return "\tconst " + part[1:]


def header_for(name: str, header: str) -> str:
    """The header in which the file @name can write only its own parts."""
    def protect(struct: re.Match[str]) -> str:
        if struct[1] == "member" and name == ROW_OWNER:
            return struct[0]
        sections = re.split(r"(?=/\* Owner: )", struct[0])
        return "".join(text if OWNER.findall(text) == [name] else PART.sub(lambda part: const_part(part[0]), text)
                       for text in sections)
    return STRUCT.sub(protect, header)


def foreign_writes(name: str, source: str, header: str, compiler: list[str]) -> list[str]:
    """One complaint for each place where the file writes another file's part."""
    text = f'{header_for(name, header)}\n#line 1 "{FOLDER / name}"\n' + source.replace(f'#include "{HEADER}"', "")
    done = subprocess.run([*compiler, "-fsyntax-only", "-Werror", "-iquote", str(FOLDER), "-xc", "-"],
                          input=text, capture_output=True, text=True, check=False)
    if done.returncode == 0:
        return []
    errors = [line for line in done.stderr.splitlines() if "error:" in line] or [f"{name}: {done.stderr}"]
    return [f"{line}: only the owner writes a part, see {HEADER}" for line in errors]


def upward_calls(sources: dict[str, str], order: list[str]) -> list[str]:
    """One complaint for each function of a higher file that a file calls or takes the address of."""
    found = [f"{FOLDER / name}: struct ledger gives this file no place" for name in sources if name not in order]
    above: dict[str, str] = {}
    for name in order:
        code = NO_CODE.sub("", sources.get(name, ""))
        words = set(re.findall(r"(?<!struct )(?<!enum )\b\w+", code))
        found += [f"{FOLDER / name}: uses {word} of {above[word]}, which stands above it in struct ledger"
                  for word in sorted(words & above.keys())]
        above.update(dict.fromkeys(EXPORTED.findall(code), name))
    return found


def self_test(sources: dict[str, str], header: str, compiler: list[str]) -> list[str]:
    """Adds one statement at a time to ledger_pair.c, and expects the complaint that stands beside it."""
    name, wrong = "ledger_pair.c", []
    for statement, expected in {
        "l->pair.steady = l->log.failed && m->acked == log_last(l);": "",
        "struct ledger_status status; /* view_source(l) */": "",
        "l->log.durable = 0;": "only the owner",
        "l->term.next++;": "only the owner",
        "l->members.n--;": "only the owner",
        "m->acked |= 1;": "only the owner",
        "memset(l->voters.seen, 0, 1);": "only the owner",
        "struct repair *r = &l->repair;": "only the owner",
        "view_source(l);": "above it",
        "void (*later)(struct ledger *) = status_explain;": "above it",
    }.items():
        source = f'#include "{HEADER}"\nvoid probe(struct ledger *l, struct member *m)\n{{\n\t{statement}\n}}\n'
        found = foreign_writes(name, source, header, compiler)
        found += [line for line in upward_calls({**sources, name: source}, file_order(header))
                  if line.startswith(str(FOLDER / name))]
        if bool(found) != bool(expected) or not all(expected in line for line in found):
            wrong.append(f"{statement} should give {expected or 'no complaint'!r}, but gives {found}")
    if not upward_calls({"ledger_new.c": ""}, file_order(header)):
        wrong.append("a file without a place gives no complaint")
    return wrong


def main(mode: str, compiler: list[str]) -> int:
    """Prints one line for each complaint; the exit status says whether there was none."""
    header = (FOLDER / HEADER).read_text(encoding="utf-8")
    sources = {path.name: path.read_text(encoding="utf-8") for path in sorted(FOLDER.glob("ledger*.c"))}
    if mode == "--self-test":
        found = self_test(sources, header, compiler)
    else:
        found = upward_calls(sources, file_order(header))
        for name, source in sources.items():
            found += foreign_writes(name, source, header, compiler)
    print("\n".join([*found, f"ledger owners {mode}: {len(found)} complaints"]))
    return 1 if found else 0


if __name__ == "__main__":
    if len(sys.argv) < 3 or sys.argv[1] not in ("--self-test", "--check"):
        sys.exit(__doc__)
    sys.exit(main(sys.argv[1], sys.argv[2:]))
