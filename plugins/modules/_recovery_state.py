#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _recovery_state
short_description: "[PRIVATE] Record the progress of a recovery, and remove its services"
description:
  - Runs on a manager. It removes services first, and then writes the record.
  - The result has the C(record).
extends_documentation_fragment:
  - monsterstack.swarm.internal.private
  - monsterstack.swarm.engine
options:
  project:
    description: The project's name, for a new record.
    type: str
    default: ""
  changes:
    description: Fields of the record. Lists are added to the recorded ones.
    type: dict
    default: {}
  anew:
    description: Begin a recovery. The record of a rehearsal keeps only its time.
    type: bool
    default: false
  clear:
    description: The stacks whose placeholders are removed.
    type: list
    elements: str
    default: []
  describe:
    description: Return each C(ContainerSpec) under C(placeholders). It may have a password.
    type: bool
    default: false
  discard:
    description: Remove all stacks but the registry. The swarm must be a rehearsal.
    type: bool
    default: false
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import time
from dataclasses import asdict
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.credential.plan import REGISTRY
from ..module_utils.engine import recovery_record
from ..module_utils.engine.client import ENGINE_OPTIONS, LOCK_LABEL, Engine, EngineError
from ..module_utils.engine.host import STACK_LABEL
from ..module_utils.engine.recovery_record import Record, is_placeholder
from ..module_utils.model.run_labels import RUN_STACK, labels_of


def read(engine: Engine) -> Record | None:
    return recovery_record.read(filter(None, [engine.find(f"/configs/{recovery_record.NAME}")]))


def discard(engine: Engine) -> None:
    """Remove the stacks' services, release records and secrets. Their networks can stay."""
    for kind in ("services", "configs", "secrets"):
        for item in engine.get(f"/{kind}"):
            labels = labels_of(item)
            stack = labels.get(STACK_LABEL) or labels.get(RUN_STACK)
            if stack and stack != REGISTRY and LOCK_LABEL not in labels:
                engine.delete(f"/{kind}/{item['ID']}")


def run(engine: Engine, params: dict[str, Any]) -> dict[str, Any]:
    record, changes, changed = read(engine), params["changes"], params["discard"]
    if (params["discard"] or (params["anew"] and record)) and not (record and record.is_rehearsal):
        raise EngineError(0, "another run has begun a real recovery here. Repeat this one.")
    if params["discard"]:
        discard(engine)
    placeholders = {}
    for service in filter(is_placeholder, engine.get("/services")):
        spec = service["Spec"]
        if labels_of(service)[STACK_LABEL] in params["clear"]:
            engine.delete(f"/services/{service['ID']}")
            changed = True
        elif params["describe"]:
            placeholders[spec["Name"]] = spec["TaskTemplate"]["ContainerSpec"]
    if params["anew"]:
        # A volume's time has whole seconds.
        began = record.began if record else int(time.time())
        changes = {**changes, "began": began, "replaces": bool(record)}
    if changes:
        changed |= recovery_record.store(engine, params["project"], changes, params["anew"])
    record = read(engine) or Record()
    return {"changed": changed, "record": asdict(record), "placeholders": placeholders}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "project": {"type": "str", "default": ""},
            "changes": {"type": "dict", "default": {}},
            "anew": {"type": "bool", "default": False},
            "clear": {"type": "list", "elements": "str", "default": []},
            "describe": {"type": "bool", "default": False},
            "discard": {"type": "bool", "default": False},
            **ENGINE_OPTIONS,
        },
    )
    try:
        module.exit_json(**run(Engine(module.params["docker_host"]), module.params))
    except EngineError as error:
        module.fail_json(msg=f"the recovery cannot go on: {error}")


if __name__ == "__main__":
    main()
