#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""An Ansible inventory of the guests that should run, in the groups guests, node_NAME and group_NAME.

A guest reports its own address, so ssh looks its host key up under the guest's name."""

import json
import os
import re
import ssl
import urllib.request
from typing import Any


def fetch_guests() -> Any:
    request = urllib.request.Request(f"{os.environ['DOMUS_URL']}/api/v1/guests?desired=running")
    request.add_unredirected_header("Authorization", f"Bearer {os.environ['DOMUS_TOKEN']}")
    with urllib.request.urlopen(request, timeout=30, context=ssl.create_default_context(cafile=os.environ.get("DOMUS_CA_FILE"))) as answer:
        return json.load(answer)


def main() -> None:
    groups: dict[str, list[str]] = {}
    variables = {}
    for guest in fetch_guests():
        name = guest["name"]
        for group in ("guests", *(f"{key}_{guest[key]}" for key in ("node", "group") if guest.get(key))):
            groups.setdefault(re.sub(r"\W", "_", group), []).append(name)
        if guest["info"] and guest["info"]["addresses"]:
            variables[name] = {"ansible_host": guest["info"]["addresses"][0], "ansible_ssh_common_args": f"-o HostKeyAlias={name}"}
    print(json.dumps({**groups, "_meta": {"hostvars": variables}}))


if __name__ == "__main__":
    main()
