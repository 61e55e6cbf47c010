#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _stored_login
short_description: "[PRIVATE] Store a registry login without contacting the registry"
description: The command C(docker login) needs a registry that responds.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import json

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine import private_files
from ..module_utils.engine.calls import Calls, Changed
from ..module_utils.engine.signatures import CallError, Secret
from ..module_utils.images.docker_config import config_path, read_config, with_login

calls = Calls()


@calls.add(supports_check_mode=True)
def store(module: AnsibleModule, *, address: str, username: str, password: Secret[str]) -> Changed:
    """Add the login to the Docker client's configuration of the user who runs the module."""
    path, before = config_path(), read_config(module)
    after = with_login(before, {"address": address, "username": username, "password": password})
    if after != before:
        try:
            private_files.ensure(path, json.dumps(after, indent=4), dry=module.check_mode)
        except OSError as error:
            raise CallError(f"{path} cannot be written: {error.strerror}.") from error
    return Changed(after != before)


main = calls.serve

if __name__ == "__main__":
    main()
