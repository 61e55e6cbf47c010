#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _release_plan
short_description: "[PRIVATE] Plan, lint and stage a release"
description:
  - Its action plugin reads the inputs of the role C(stack), renders the stack file, decides the
    plan, and prints or rejects it. The module only observes the manager and stages.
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
  description: The C(ReleasePlan). Beside it are the results of C(_stack_release).
  returned: success
  type: dict
"""

from contextlib import suppress
from dataclasses import asdict
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.edge.route_requests import request_before
from ..module_utils.engine import envelope
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.manager_tools import Tools
from ..module_utils.engine.transient import retried
from ..module_utils.model.codec import encode
from ..module_utils.release.manager_calls import ObserveCall, StageCall
from ..module_utils.stackfile.compose_values import ComposeError
from ..module_utils.volumes.container_writes import SCAN_SECONDS, ScanError, Scanner

STEPS = ["release", "lint", "evaluate", "render", "inspected", "objects", "files"]


def run(module: AnsibleModule, call: dict[str, Any]) -> dict[str, Any]:
    """Stage or observe, and return the module's result."""
    engine = Engine(module.params["docker_host"])
    if "stage" in call:
        return {"changed": retried(lambda: StageCall(**call["stage"]).run(engine))}
    observe = ObserveCall(**call["observe"])
    docker = module.get_bin_path("docker", required=True) if observe.tool_calls else ""
    # The routes come first, so that a slow page does not age the observation.
    routes = request_before(engine, call["stack"]) if call.get("routes") else []
    scan = rescan(engine, call["stack"]) if call.get("scan") else {}
    sealed = envelope.seal(vars(observe.run(engine, Tools(engine, docker))), call["key"])
    return {"changed": False, "sealed": sealed, "routes": list(map(encode, routes)), **scan}


def rescan(engine: Engine, stack: str) -> dict[str, Any]:
    """Find what this node's tasks have written by the end of the build; else preflight's holds."""
    with suppress(ScanError):
        return {"writes": list(map(asdict, Scanner.of(engine).tasks(SCAN_SECONDS, [stack])))}
    return {}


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
    what = f"the stack {call['stack']}"
    try:
        module.exit_json(**run(module, call))
    except (EngineError, ComposeError) as error:
        module.fail_json(msg=f"{what}: {error}")
    except OSError as error:
        module.fail_json(msg=f"{what}: {error.filename} cannot be written: {error.strerror}")


if __name__ == "__main__":
    main()
