#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _images_supply
short_description: "[PRIVATE] Resolve a release's images, and build the missing ones"
description:
  - Its action plugin reads the inputs of the role C(images), and sends the changed sources. The
    module looks up the images, and builds, pushes and tags the missing ones.
  - In check mode it prints what would be built.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  step:
    description:
      - With C(images_builder), V(resolve) returns no RV(resolved) if an image must be built. Then
        V(build) runs on that host, and V(push) on the first one.
      - V(forget) removes the contexts of C(images_stack).
    type: str
    choices: [resolve, build, push, forget]
    default: resolve
  order:
    description: Filled in by the action plugin. The masked C(Order).
    type: str
  key:
    description: Filled in by the action plugin. It masks the order and the outcome.
    type: str
  changes:
    description: Filled in by the action plugin. A small archive of sources, in base64.
    type: str
  archive:
    description: Filled in by the action plugin. The path of a large archive on the host.
    type: path
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
resolved:
  description: The value of the fact C(images_resolved).
  returned: success
  type: dict
sent:
  description: The bytes of compressed sources or images that the host has received.
  returned: success
  type: int
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine import progress
from ..module_utils.engine.client import ENGINE_OPTIONS, EngineError
from ..module_utils.images import order_options

STEPS = ["resolve", "build", "push", "forget"]


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "step": {"type": "str", "choices": STEPS, "default": "resolve"},
            **order_options.ORDER_OPTIONS,
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    try:
        outcome = order_options.carry_out(module)
    except (EngineError, OSError, ValueError) as error:
        module.fail_json(msg=str(error))
    sealed = order_options.sealed(module, outcome)
    module.exit_json(changed=outcome.pushed, outcome=sealed, **progress.unsent())


if __name__ == "__main__":
    main()
