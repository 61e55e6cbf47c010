#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _release_step
short_description: "[PRIVATE] Run a job, or start the services that others wait for"
description:
  - Deploys one step of C(stack_plan) and waits for it. A job is removed when it has ended.
  - C(_release_act) calls this larger module in place of its own if it has steps to run.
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

from functools import partial

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine import progress
from ..module_utils.engine.client import ENGINE_OPTIONS
from ..module_utils.model.codec import decode
from ..module_utils.release import act
from ..module_utils.release.early_steps import StepCall, run_steps


def main() -> None:
    module = AnsibleModule(
        argument_spec={"number": {"type": "int"}, "call": {"type": "dict"}, **ENGINE_OPTIONS}
    )
    call = module.params.pop("call")  # no result may repeat its passwords
    calls = [decode(StepCall, step) for step in call["steps"]]
    docker = module.get_bin_path("docker", required=True)
    steps = partial(run_steps, calls, module.params["docker_host"], docker, call["owner"])
    result = act.run(module, call, steps) if "stage" in call else {"steps": steps()}
    module.exit_json(**result, **progress.unsent())


if __name__ == "__main__":
    main()
