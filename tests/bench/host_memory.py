# SPDX-License-Identifier: Apache-2.0
"""Gives each timed run the same free memory.

A virtual machine may return its free pages to its host. The next program that needs them waits for each, and which run that is, is chance.
"""

import mmap

TOUCHED_GIB = 4


def touch_free_memory() -> None:
    """Call it just before a run: the pages are returned again within seconds."""
    mmap.mmap(-1, TOUCHED_GIB << 30, mmap.MAP_PRIVATE | mmap.MAP_ANONYMOUS | mmap.MAP_POPULATE).close()
