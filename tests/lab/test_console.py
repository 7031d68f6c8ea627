# SPDX-License-Identifier: Apache-2.0
"""The web console in Chromium, on one shared lab. The tests themselves are in tests/console; real_console.py runs those that CI leaves out."""

import pytest

import consolekit
import echoguest

LAB_WISHES = consolekit.WISHES


@pytest.fixture(scope="module")
def empty(formed):
    return consolekit.switch_on(formed)


@pytest.fixture(scope="module")
def site(empty):
    consolekit.populate(empty)
    return empty


def test_a_first_hour(empty, cluster):
    """The image takes two pieces."""
    (empty.srv / "My <b>disk (1).raw").write_bytes(echoguest.disk().ljust(9 << 20, b"\0"))
    consolekit.playwright(empty, "first")


@pytest.mark.parametrize("spec", ["site", "failures"])
def test_on_a_site(site, cluster, spec):
    consolekit.playwright(site, spec)
