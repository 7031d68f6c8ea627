# SPDX-License-Identifier: Apache-2.0
"""Tests that are one story on the same hosts, in the order of their file. That file has the fixture `told`, which yields from tell()."""

from __future__ import annotations

from typing import Iterator

import pytest

from conftest import FAILED
from hostkit import NAS, Site


class Told:
    site: Site
    broken = False


def tell(story: Told) -> Iterator[Told]:
    try:
        story.site.up(NAS)
        yield story
    finally:
        story.site.down()


@pytest.fixture(name="story")
def chapter(request: pytest.FixtureRequest, told: Told) -> Iterator[Told]:
    assert not told.broken, "an earlier test of this story has failed"
    yield told
    told.broken = request.node.stash.get(FAILED, False)
    for host in told.site.hosts if told.broken else ():
        print(f"==> {host.name}\n{host.console()[-2000:]}{host.run('journalctl -n 80; tail /run/terminal').out if host.is_on() else 'is off'}")
