#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _volume_backup_info
short_description: "[PRIVATE] List the snapshots, and the volumes that services mount"
description:
  - Reads the repository with the program that the role C(volume_backup) installs.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  snapshots:
    description: List the snapshots.
    type: bool
    default: true
  volumes:
    description: List the volumes. The host must be a manager.
    type: bool
    default: true
  fail:
    description: Fail if the repository cannot be read. Otherwise set RV(error).
    type: bool
    default: true
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
snapshots:
  description:
    - Oldest first, each with C(id), C(time), C(volume), C(stack), C(host), C(node), C(path), and
      C(used), the time at which a container last used that copy.
  returned: with O(snapshots)
  type: list
  elements: dict
releases:
  description: The notes of releases by ID. A snapshot's C(release) is such an ID, or empty.
  returned: with O(snapshots), unless the node's program is older
  type: dict
cluster:
  description:
    - This swarm's ID. Each snapshot has its C(cluster) too, which is empty if it is unknown.
    - The time when a cluster began to use the repository is C(joined), here and in each snapshot.
  returned: with O(snapshots), unless the node's program is older
  type: str
writes:
  description: Whether this swarm may write to the repository.
  returned: with RV(cluster)
  type: bool
active:
  description: By stack, its running services, and whether a restore has stopped each.
  returned: with O(volumes)
  type: dict
founded:
  description: When the swarm was created, in seconds since 1970.
  returned: with O(volumes)
  type: float
max_age:
  description: Seconds after which a backup is too old.
  returned: with O(snapshots)
  type: int
error:
  description: Why the repository cannot be read.
  returned: with O(fail=false), if it cannot
  type: str
volumes:
  description:
    - The named volumes and host paths of all services, each with its C(stacks) and C(services),
      those that an C(interrupted) restore left stopped, and the IDs of the nodes with C(running)
      tasks and of the C(eligible) ones. C(users) has the same for each service.
    - Also its C(driver), its C(path) on the host, whether it is C(remote), and the request to
      C(create) it.
  returned: with O(volumes)
  type: dict
"""

import json
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.backup import node_program, restores
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError, epoch


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "snapshots": {"type": "bool", "default": True},
            "volumes": {"type": "bool", "default": True},
            "fail": {"type": "bool", "default": True},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    result: dict[str, Any] = {}
    try:
        if module.params["volumes"]:
            engine = Engine(module.params["docker_host"])
            services, tasks, nodes = map(engine.get, ("/services", "/tasks", "/nodes"))
            result["volumes"] = restores.mounted(services, tasks, nodes)
            result["active"] = restores.active(services, tasks)
            result["updated"] = {
                service["Spec"]["Name"]: epoch(service.get("UpdatedAt", "")) for service in services
            }
            result["founded"] = epoch(engine.get("/swarm")["CreatedAt"])
        if module.params["snapshots"]:
            result.update(json.loads(node_program.program("snapshots")))
    except (node_program.BackupError, EngineError) as error:
        if module.params["fail"]:
            module.fail_json(msg=str(error))
        result["error"] = str(error)
    module.exit_json(changed=False, **result)


if __name__ == "__main__":
    main()
