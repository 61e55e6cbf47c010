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

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.stack_deploy import Deployment
from ..module_utils.engine.transient import retried
from ..module_utils.images.publishing import Publisher
from ..module_utils.images.supply_order import BuildError
from ..module_utils.release.stage_call import StageCall
from ..module_utils.stackfile.compose_values import ComposeError


def run(module: AnsibleModule, call: dict[str, Any]) -> dict[str, Any]:
    docker_host, stage = module.params["docker_host"], StageCall(**call["stage"])
    publisher = Publisher.of(module, docker_host, call["pending"], call["push_login"])
    try:
        publisher.before_deploy()
        has_staged = retried(lambda: stage.run(Engine(docker_host)))
    except (BuildError, EngineError, ComposeError, OSError) as error:
        return {**failure(stage.stack, error), "is_unstaged": True}
    result: dict[str, Any] = {"changed": False}
    if call["deployment"]:
        docker = module.get_bin_path("docker", required=True)
        result = Deployment(**call["deployment"]).run(docker_host, docker)
    try:
        publisher.after_deploy()
    except (BuildError, EngineError) as error:
        result = {**failure(stage.stack, error), **result}
    return {**result, "changed": has_staged or bool(call["pending"]) or result["changed"]}


def failure(stack: str, error: Exception) -> dict[str, Any]:
    problem = str(error)
    if isinstance(error, BuildError):
        problem = f"{error} {error.log}".rstrip()
    elif isinstance(error, OSError):
        problem = f"{error.filename} cannot be written: {error.strerror}"
    return {"failed": True, "msg": f"the stack {stack}: {problem}"}


def main() -> None:
    module = AnsibleModule(argument_spec={"call": {"type": "dict"}, **ENGINE_OPTIONS})
    # No result may repeat the secrets in `call`, and no_log would also mask the stack file.
    module.exit_json(**run(module, module.params.pop("call")))


if __name__ == "__main__":
    main()
