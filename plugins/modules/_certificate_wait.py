#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _certificate_wait
short_description: "[PRIVATE] Wait for the certificates that the edge orders by ACME"
description:
  - Runs on a manager. It returns when every proxy serves a certificate for each name, when the CA
    has refused the others, or after O(timeout). A missing certificate is no failure.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  names:
    description: The host names.
    type: list
    elements: str
    required: true
  timeout:
    description: The longest wait, in seconds. A DNS-01 challenge takes over two minutes.
    type: int
    default: 180
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
pending:
  description: The names without a certificate, each with the CA's reason or an empty text.
  returned: success
  type: dict
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.edge import first_certificates
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "names": {"type": "list", "elements": "str", "required": True},
            "timeout": {"type": "int", "default": 180},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    engine, seconds = Engine(module.params["docker_host"]), module.params["timeout"]
    pending = first_certificates.wait(engine, module.params["names"], seconds)
    lines = first_certificates.lines(pending, seconds)
    module.exit_json(changed=False, pending=pending, lines=lines)


if __name__ == "__main__":
    main()
