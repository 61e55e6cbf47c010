#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _task_cause_info
short_description: "[PRIVATE] What a node knows of a task that failed"
description: A node that cannot be reached returns nothing. The run goes on, and releases its lock.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from collections.abc import Mapping

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine import commands
from ..module_utils.engine.calls import Calls
from ..module_utils.engine.client import Engine, EngineError
from ..module_utils.rollout import task_ends
from ..module_utils.rollout.ended import JOURNAL

calls = Calls()


@calls.add(supports_check_mode=True)
def read_cause(
    module: AnsibleModule, *, container: str | None = None, task: str | None = None
) -> Mapping[str, object]:
    """Take the ID of a task's `container`, or that of a `task` whose image could not be pulled.

    The result's `faults` say why the program cannot start, such as Windows line endings.
    """
    result: dict[str, object] = {}
    if task:
        result["stdout"] = commands.run([*JOURNAL, f"--grep={task}"])[1]
    if container:
        try:
            engine = Engine(module.params["docker_host"])
            found = engine.get(f"/containers/{container}/json")
            if found["Id"] in task_ends.killed_containers():
                found["State"]["OOMKilled"] = True
            result["faults"] = task_ends.faults_of(engine, found)
            result["container"] = {key: found[key] for key in ("State", "HostConfig")}
        except EngineError as error:
            result["msg"] = str(error)
    return result


main = calls.serve

if __name__ == "__main__":
    main()
