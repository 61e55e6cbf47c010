#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _database_password
short_description: "[PRIVATE] Test and set the passwords of a stack's own databases"
description:
  - A release's steps read C(stack_plan), and run on the node of the database.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  step:
    description:
      - V(checked) asks whether the server accepts the release's passwords.
      - V(changed) sets them. V(undone) sets the old ones again.
      - V(ended) leaves the server with the passwords of the container that runs.
      - V(judged) fails or prints, on the controller, for the O(results) of the first two.
      - V(described) returns the option C(passwords) of _volume_restore under C(volumes).
    type: str
    choices: [checked, changed, undone, ended, judged, described]
  service:
    description: The database's service, without its stack's name.
    type: str
  may_change:
    description: A server that rejects the passwords gets them. A rollback needs no consent.
    type: bool
    default: false
  results:
    description: For V(judged), the result of each service.
    type: list
    elements: dict
  planned:
    description: For V(described), the stack of C(stack_plan). Without it, the services count.
    type: str
  request:
    description: Set by the action plugin, as JSON for the backup program.
    type: str
  program:
    description: Set by the action plugin, because the node may lack the backup program.
    type: str
  key:
    description: Set by the action plugin, to read the services from a manager.
    type: str
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.backup.archive_dumps import run_zipped
from ..module_utils.backup.tar_files import ArchiveError
from ..module_utils.engine import envelope
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError

STEPS = ["checked", "changed", "undone", "ended", "judged", "described"]


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "step": {"type": "str", "choices": STEPS},
            "service": {"type": "str"},
            "may_change": {"type": "bool", "default": False},
            "results": {"type": "list", "elements": "dict"},
            "planned": {"type": "str"},
            "request": {"type": "str", "no_log": True},
            "program": {"type": "str", "no_log": True},
            "key": {"type": "str", "no_log": True},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    params = module.params
    try:
        if params["key"]:
            specs = [one["Spec"] for one in Engine(params["docker_host"]).get("/services")]
            module.exit_json(changed=False, sealed=envelope.seal(specs, params["key"]))
        verdict = run_zipped(params["program"], "passwords", text=params["request"]).strip()
    except (ArchiveError, EngineError, OSError) as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=verdict == "changed", verdict=verdict)


if __name__ == "__main__":
    main()
