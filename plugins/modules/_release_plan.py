#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _release_plan
short_description: "[PRIVATE] Plan, lint and stage a release"
description:
  - Its action plugin reads the inputs of the role C(stack), renders the stack file, decides the
    plan, and prints or rejects it. The module only observes the manager, and C(_release_act)
    stages.
  - In check mode it stages nothing.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  step:
    description:
      - V(release) plans, lints and stages. V(lint) stages nothing, and V(evaluate) only
        compares. V(render) returns the stack file as C(text).
      - The others continue with C(stack_plan). V(inspected) lints and stages after the nodes were
        inspected, V(objects) and V(files) stage what was postponed.
    type: str
    choices: [release, lint, evaluate, render, inspected, objects, files]
    default: release
  inspected:
    description: For V(inspected), the options C(probes) and C(images) of the lint.
    type: dict
    default: {}
  call:
    description: Filled in by the action plugin.
    type: dict
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
work:
  description: The C(ReleasePlan). Beside it are the results of the comparison.
  returned: success
  type: dict
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.comparison.observing import observe
from ..module_utils.engine.client import ENGINE_OPTIONS, EngineError
from ..module_utils.stackfile.compose_values import ComposeError

STEPS = ["release", "lint", "evaluate", "render", "inspected", "objects", "files"]


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "step": {"type": "str", "choices": STEPS, "default": "release"},
            "inspected": {"type": "dict", "default": {}},
            "call": {"type": "dict"},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    # No result may repeat the secrets in `call`, and no_log would also mask the stack file.
    call = module.params.pop("call")
    try:
        module.exit_json(**observe(module, call))
    except (EngineError, ComposeError) as error:
        module.fail_json(msg=f"the stack {call['stack']}: {error}")


if __name__ == "__main__":
    main()
