#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _database_handover
short_description: "[PRIVATE] Stop the service that a database's copy replaces"
description:
  - The same update stores the copy's fingerprint in a label. It does not wait for the task's end.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  service:
    description: The full name of the old service.
    type: str
    required: true
  fingerprint:
    description: The result of C(_database_copy).
    type: str
    required: true
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from functools import partial

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.specs import update
from ..module_utils.engine.transient import retried
from ..module_utils.model import stopped


def handed_over(fingerprint: str, spec: stopped.Spec) -> dict[str, object]:
    spec = stopped.stopped(spec)
    return {**spec, "Labels": {**spec["Labels"], stopped.COPIED: fingerprint}}


def main() -> None:
    text = {"type": "str", "required": True}
    module = AnsibleModule({"service": text, "fingerprint": text, **ENGINE_OPTIONS})
    service, wanted = module.params["service"], partial(handed_over, module.params["fingerprint"])
    try:
        engine = Engine(module.params["docker_host"])
        retried(partial(update, engine, f"/services/{service}", wanted))
    except EngineError as error:
        module.fail_json(msg=f"service {service}: it cannot be stopped: {error}")
    module.exit_json(changed=True)


if __name__ == "__main__":
    main()
