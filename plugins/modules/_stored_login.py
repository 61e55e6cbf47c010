#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _stored_login
short_description: "[PRIVATE] Store a registry login without contacting the registry"
description:
  - Adds the login to the Docker client's configuration of the user who runs the module, as
    C(docker login) would. That command needs a registry that responds.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  address:
    description: The registry's host and port.
    type: str
    required: true
  username:
    description: The user.
    type: str
    required: true
  password:
    description: The user's password.
    type: str
    required: true
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import json

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine import private_files
from ..module_utils.images.docker_config import config_path, read_config, with_login


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "address": {"type": "str", "required": True},
            "username": {"type": "str", "required": True},
            "password": {"type": "str", "required": True, "no_log": True},
        },
        supports_check_mode=True,
    )
    path, before = config_path(), read_config(module)
    after = with_login(before, module.params)
    if after != before:
        try:
            private_files.ensure(path, json.dumps(after, indent=4), dry=module.check_mode)
        except OSError as error:
            module.fail_json(msg=f"{path} cannot be written: {error.strerror}.")
    module.exit_json(changed=after != before)


if __name__ == "__main__":
    main()
