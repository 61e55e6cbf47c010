#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _release_step
short_description: "[PRIVATE] Run a job, or start the services that others wait for"
description:
  - Deploys one step of C(stack_plan) and waits for it. A job is removed when it has ended.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  number:
    description: The step's number, from 1.
    type: int
  call:
    description: Filled in by the action plugin.
    type: dict
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS
from ..module_utils.model.codec import decode
from ..module_utils.release.early_steps import StepCall, run_steps


def main() -> None:
    module = AnsibleModule(
        argument_spec={"number": {"type": "int"}, "call": {"type": "dict"}, **ENGINE_OPTIONS}
    )
    call = module.params.pop("call")  # no result may repeat its passwords
    step, docker = decode(StepCall, call["step"]), module.get_bin_path("docker", required=True)
    (result,) = run_steps([step], module.params["docker_host"], docker, call["owner"])
    if result.pop("failed", False):
        module.fail_json(**{"msg": "Swarm has rejected the step.", **result})
    module.exit_json(**result)


if __name__ == "__main__":
    main()
