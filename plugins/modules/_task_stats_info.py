#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _task_stats_info
short_description: "[PRIVATE] CPU, memory and I/O of the containers on this node, with their limits"
description:
  - Samples every running container twice, two seconds apart, as C(docker stats) does.
  - Needs no manager.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  stack:
    description: Name of one stack. Default is all containers.
    type: str
    default: ""
  service:
    description: Short or full name of one service. Default is all.
    type: str
    default: ""
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
exists:
  description: Whether this node knows O(stack) and O(service), by a container or as a manager.
  returned: success
  type: bool
tasks:
  description:
    - One entry for each container, with C(stack), C(service) and C(task).
    - C(cpus) is in cores, C(memory) in bytes, C(pids) counts processes and threads. Each has a
      limit beside it, such as C(memory_limit), which is null where none is set.
    - C(net_in), C(net_out), C(disk_read) and C(disk_written) are bytes since the container started.
  returned: success
  type: list
  elements: dict
"""

import time
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.diagnostics import stats
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.known_names import is_deployed

SAMPLE_SECONDS = 2.0


def read(engine: Engine, stack: str, service: str) -> list[dict[str, Any]]:
    """Return each container's usage, without those that end meanwhile. Raises EngineError."""

    def sample(container: str) -> Any:
        # Without one-shot the engine waits a second for each container.
        query = {"stream": "false", "one-shot": "true"}
        try:
            return engine.find(f"/containers/{container}/stats", **query) or {}
        except ValueError:  # an empty response, of a container that has just ended
            return {}

    every = {one["Id"]: stats.identity(one) for one in engine.get("/containers/json")}
    wanted = {key: one for key, one in every.items() if stats.is_wanted(one, stack, service)}
    first = {container: sample(container) for container in wanted}
    time.sleep(SAMPLE_SECONDS if wanted else 0)
    tasks = []
    for container, identity in wanted.items():
        second, about = sample(container), engine.find(f"/containers/{container}/json")
        if about and (numbers := stats.measure(first[container], second, about["HostConfig"])):
            tasks.append({**identity, **numbers})
    return tasks


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "stack": {"type": "str", "default": ""},
            "service": {"type": "str", "default": ""},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    params = module.params
    try:
        tasks = read(Engine(params["docker_host"]), params["stack"], params["service"])
    except EngineError as problem:
        module.fail_json(msg=str(problem))
    names = params["stack"], params["service"]
    exists = bool(tasks) or not any(names) or is_deployed(params["docker_host"], *names)
    module.exit_json(changed=False, tasks=tasks, exists=exists)


if __name__ == "__main__":
    main()
