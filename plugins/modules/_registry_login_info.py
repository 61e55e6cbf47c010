#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _registry_login_info
short_description: "[PRIVATE] Ask registries whether they take some logins"
description:
  - Asks through the engine, with its certificates and proxies, all registries at the same time.
  - Nobody is logged in by it, and nothing is stored.
  - A login that is refused is an answer, not a failure.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  logins:
    description: The logins.
    type: list
    elements: dict
    required: true
    suboptions:
      address:
        description: The registry as it stands at the beginning of images' names.
        type: str
        required: true
      username:
        description: The user.
        type: str
        required: true
      password:
        description: The password or token.
        type: str
        required: true
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.model import references, registries

TIMEOUT = 10  # seconds that a registry may take
SOON = 14 * registries.DAY


def ask(engine: Engine, login: dict[str, str]) -> dict[str, Any]:
    """Try one registry login, and return its entry of the result."""
    address, username, password = login["address"], login["username"], login["password"]
    kind, message = None, None
    try:
        key = references.login_key(address)
        engine.post("/auth", {"username": username, "password": password, "serveraddress": key})
    except EngineError as error:
        kind, message = references.classify(error.status, str(error)), str(error)
    return {
        "address": address,
        "username": username,
        "error": kind,
        "message": message,
        "ending": registries.ending(username, password, time.time(), SOON),
    }


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "logins": {
                "type": "list",
                "elements": "dict",
                "required": True,
                "options": {
                    "address": {"type": "str", "required": True},
                    "username": {"type": "str", "required": True},
                    "password": {"type": "str", "required": True, "no_log": True},
                },
            },
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    engine = Engine(module.params["docker_host"], timeout=TIMEOUT)
    with ThreadPoolExecutor(max_workers=8) as pool:
        found = list(pool.map(lambda login: ask(engine, login), module.params["logins"]))
    module.exit_json(changed=False, logins=found)


if __name__ == "__main__":
    main()
