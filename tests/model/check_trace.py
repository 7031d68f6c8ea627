# SPDX-License-Identifier: Apache-2.0
"""Plays cases and seeds in the simulator, and replays what the ledgers did against the models' rules.

    check_trace.py --build FOLDER [--first SEED] [--seeds N]

All cases of tests/sim/cases, and N seeds for each of three numbers of nodes. Of each trace that is refused, or that
cannot be had, it prints why and the command that repeats it; the exit status is 1 then.
"""
import argparse
import os
import subprocess
import sys
import tempfile

import replay

CASES = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../sim/cases")
NODES = (2, 3, 5)


def runs(options):
    """The simulator's arguments, one list for each trace."""
    for case in sorted(os.listdir(CASES)):
        yield ["--script", os.path.normpath(os.path.join(CASES, case))]
    for seed in range(options.first, options.first + options.seeds):
        for nodes in NODES:
            yield ["--seed", str(seed), "--nodes", str(nodes)]


def play(program, arguments, path):
    """What is wrong, or None; and the number of lines."""
    done = subprocess.run([program, "--quiet", "--trace", path, *arguments], stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, check=False)
    if done.returncode:
        return 0, done.stdout.strip()
    with open(path, encoding="utf-8") as file:
        number, why = replay.replay(file)
    if why:
        return number, f"line {number}: {why}"
    return number, None if number else "an empty trace"


def main():
    """All of them; says how many lines there were."""
    parser = argparse.ArgumentParser()
    parser.add_argument("--build", required=True)
    parser.add_argument("--first", type=int, default=1)
    parser.add_argument("--seeds", type=int, default=12)
    options = parser.parse_args()
    program = os.path.join(options.build, "domus-sim")
    traces = lines = bad = 0
    with tempfile.TemporaryDirectory() as folder:
        path = os.path.join(folder, "trace")
        for arguments in runs(options):
            number, why = play(program, arguments, path)
            traces, lines, bad = traces + 1, lines + number, bad + (why is not None)
            if why:
                print(f"{why}\nagain: {program} --quiet --trace FILE {' '.join(arguments)}; tests/model/replay.py FILE")
    print(f"traces: {traces}, {lines:,} lines, {bad} refused")
    return 1 if bad else 0


if __name__ == "__main__":
    sys.exit(main())
