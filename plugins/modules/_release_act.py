#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _release_act
short_description: "[PRIVATE] Stage a release, and deploy new images and values"
description:
  - Pushes the images and creates the networks, secrets and configs that C(stack_plan) has left,
    writes the stack file, and runs C(docker stack deploy) on it.
  - C(_release_plan) calls the module without a deployment.
  - A failure with C(is_unstaged) has changed no service.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  call:
    description: Filled in by the action plugin.
    type: dict
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS
from ..module_utils.release import act


def main() -> None:
    module = AnsibleModule(argument_spec={"call": {"type": "dict"}, **ENGINE_OPTIONS})
    # No result may repeat the secrets in `call`, and no_log would also mask the stack file.
    module.exit_json(**act.run(module, module.params.pop("call")))


if __name__ == "__main__":
    main()
