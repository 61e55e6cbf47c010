#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _task_cause_info
short_description: "[PRIVATE] What a node knows of a task that failed"
description:
  - A node that cannot be reached returns nothing. The run goes on, and releases its lock.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  container:
    description: The ID of the task's container.
    type: str
  task:
    description: The ID of a task whose image could not be pulled.
    type: str
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
faults:
  description: Why the program of O(container) cannot start, such as Windows line endings.
  returned: when the node has it
  type: list
  elements: str
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine import commands
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.rollout import task_ends
from ..module_utils.rollout.ended import JOURNAL


def main() -> None:
    module = AnsibleModule(
        argument_spec={"container": {"type": "str"}, "task": {"type": "str"}, **ENGINE_OPTIONS},
        supports_check_mode=True,
    )
    result: dict[str, Any] = {"changed": False}
    if task := module.params["task"]:
        result["stdout"] = commands.run([*JOURNAL, f"--grep={task}"])[1]
    if container := module.params["container"]:
        try:
            engine = Engine(module.params["docker_host"])
            found = engine.get(f"/containers/{container}/json")
            if found["Id"] in task_ends.killed_containers():
                found["State"]["OOMKilled"] = True
            result["faults"] = task_ends.faults_of(engine, found)
            result["container"] = {key: found[key] for key in ("State", "HostConfig")}
        except EngineError as error:
            result["msg"] = str(error)
    module.exit_json(**result)


if __name__ == "__main__":
    main()
