#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _volume_backup_info
short_description: "[PRIVATE] List the snapshots, and the volumes that services mount"
description: Reads the repository with the program that the role C(volume_backup) installs.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import json
from collections.abc import Mapping

from ..module_utils.backup import node_program, restores
from ..module_utils.engine.calls import Calls
from ..module_utils.engine.client import Engine, EngineError, epoch

ERRORS = (node_program.BackupError, EngineError)

calls = Calls()


@calls.add(supports_check_mode=True, errors=ERRORS)
def read(
    engine: Engine, *, snapshots: bool = True, volumes: bool = True, fail: bool = True
) -> Mapping[str, object]:
    """`volumes` needs a manager. Without `fail`, the result has a failure's cause as `error`.

    The backup program gives these keys, of which an older one lacks the last four:
    - `snapshots`, oldest first. `used` is when a container last used that copy, and `cluster` is
      empty if it is unknown.
    - `max_age`: the seconds after which a backup is too old.
    - `releases`: their notes by ID. A snapshot's `release` is such an ID, or empty.
    - `cluster`: this swarm's ID.
    - `joined`, also in each snapshot: when the cluster began to use the repository.
    - `writes`: whether this swarm may write to the repository.
    """
    result: dict[str, object] = {}
    try:
        if volumes:
            services, tasks, nodes = map(engine.get, ("/services", "/tasks", "/nodes"))
            result["volumes"] = restores.mounted(services, tasks, nodes)
            result["active"] = restores.active(services, tasks)
            result["updated"] = {
                service["Spec"]["Name"]: epoch(service.get("UpdatedAt", "")) for service in services
            }
            result["founded"] = epoch(engine.get("/swarm")["CreatedAt"])
        if snapshots:
            result.update(json.loads(node_program.program("snapshots")))
    except ERRORS as error:
        if fail:
            raise
        result["error"] = str(error)
    return result


main = calls.serve

if __name__ == "__main__":
    main()
