# SPDX-License-Identifier: Apache-2.0
"""The HTTPS API, on one shared lab. The tests are in web_*.py; the tour of all routes comes last, since it takes the cluster apart."""

import pytest

from web_limits import TestLimits  # noqa: F401
from web_streams import TestStreams  # noqa: F401
from web_clients import TestClients  # noqa: F401
from web_backups import TestBackupFiles  # noqa: F401
from web_routes import TestRoutes  # noqa: F401
from webkit import Web

LAB_WISHES = {"web": True}


@pytest.fixture(scope="module")
def switched_on(formed):
    (formed.lab.folder / "srv/nas").mkdir()
    formed.ask("repository", "create", "nas", "/srv/nas")
    return Web(formed)


@pytest.fixture
def web(switched_on, cluster):
    """No domus-webd may crash, and no guest runs afterwards."""
    switched_on.await_nodes()
    yield switched_on
    assert all(node.daemon_pid("webd") for node in cluster.lab.nodes if node.is_on)
    cluster.lab.heal()
    cluster.ask("arm")
    if running := [guest["name"] for guest in cluster.ask("guest", "list") if guest["desired"] != "stopped"]:
        cluster.ask("guest", "destroy", *running)
