#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _stack_logs_info
short_description: "[PRIVATE] What the containers of a stack on this node wrote"
description:
  - Reads the logs of a stack's tasks that run or ran on this node, as long as their containers are
    there. C(_merged_logs) merges those of all nodes.
  - Needs no manager.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  stack:
    description: Name of the stack.
    type: str
    required: true
  service:
    description: Short name of one service. Default is all.
    type: str
    default: ""
  since:
    description: How far back to look, such as V(90s), V(10m) or V(2h). Default is all that is kept.
    type: str
  grep:
    description: Text that a line must have in it. Upper and lower case differ.
    type: str
    default: ""
  lines:
    description: How many lines to return, the newest ones.
    type: int
    default: 200
  timeout:
    description: Seconds after which the module ends with what it has.
    type: int
    default: 60
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import itertools
import time
from collections.abc import Iterator, Mapping
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.diagnostics import logs
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError, stack_filter
from ..module_utils.engine.known_names import is_deployed
from ..module_utils.stackfile.compose_values import ComposeError, seconds


def read(params: Mapping[str, Any], engine: Engine) -> dict[str, Any]:
    """Read the stack's container logs on this node. Raises EngineError and ComposeError."""
    query = {"stdout": "true", "stderr": "true", "timestamps": "true"}
    if params["since"]:
        query["since"] = f"{time.time() - seconds(params['since'], 'since'):.0f}"
    if not params["grep"]:
        query["tail"] = str(params["lines"])
    end = time.monotonic() + params["timeout"]
    notes: list[str] = []

    def lines_of(container: str, task: str) -> Iterator[logs.Line]:
        try:
            left = max(0.1, end - time.monotonic())
            pieces = engine.stream(f"/containers/{container}/logs", query, left)
            yield from logs.read_lines(pieces, task)
        except TimeoutError:
            notes.append(
                f"the logs were not fully read in {params['timeout']} s, and newer lines may be "
                "missing. Shorten the period with -e since=10m."
            )
        except EngineError as error:
            notes.append(f"the log of {task} cannot be read: {error}")

    found = engine.get("/containers/json", all="true", filters=stack_filter(params["stack"]))
    tasks = {one["Id"]: logs.task_name(params["stack"], one["Labels"]) for one in found}
    every = itertools.chain.from_iterable(
        lines_of(container, task)
        for container, task in tasks.items()
        if params["service"] in ("", task.partition(".")[0])
    )
    return {
        "lines": logs.newest(every, params["lines"], params["grep"]),
        "services": sorted({task.partition(".")[0] for task in tasks.values()}),
        "notes": list(dict.fromkeys(notes)),
    }


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "stack": {"type": "str", "required": True},
            "service": {"type": "str", "default": ""},
            "since": {"type": "str"},
            "grep": {"type": "str", "default": ""},
            "lines": {"type": "int", "default": 200},
            "timeout": {"type": "int", "default": 60},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    try:
        found = read(module.params, Engine(module.params["docker_host"]))
    except (EngineError, ComposeError) as problem:
        module.fail_json(msg=str(problem))
    stack, service = module.params["stack"], module.params["service"]
    exists = service in found["services"] if service else bool(found["services"])
    # Unlike `docker service logs`, this module takes only the short name.
    full_name = service and f"{stack}_{service}"
    exists = exists or is_deployed(module.params["docker_host"], stack, full_name)
    module.exit_json(changed=False, exists=exists, **found)


if __name__ == "__main__":
    main()
