#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _client_ports
short_description: "[PRIVATE] Refuse clients on the edge's ports, or admit them again"
description:
  - Rules that do not load are only a warning, because the node has to join anyway.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  state:
    description: Whether clients reach the ports 80 and 443.
    type: str
    choices: [closed, open]
    required: true
  nodes:
    description: The addresses that reach the closed ports.
    type: list
    elements: str
    default: []
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.hosts import client_ports
from ..module_utils.hosts.closed_ports import LoadError


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": ["closed", "open"], "required": True},
            "nodes": {"type": "list", "elements": "str", "default": []},
        },
        supports_check_mode=True,
    )
    closes = module.params["state"] == "closed"
    changed = closes != client_ports.MARK.exists()
    if module.check_mode:
        module.exit_json(changed=changed)
    try:
        if closes:
            client_ports.close(module.params["nodes"])
        else:
            client_ports.reopen()
    except (LoadError, OSError, ValueError) as error:
        if not closes:
            module.fail_json(msg=f"the ports 80 and 443 stay closed until a reboot: {error}")
        module.warn(f"Clients may reach the node before its proxy can serve them: {error}")
    module.exit_json(changed=changed)


if __name__ == "__main__":
    main()
