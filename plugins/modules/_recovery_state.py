#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _recovery_state
short_description: "[PRIVATE] Record the progress of a recovery, and remove its services"
description:
  - Runs on a manager. It removes services first, and then writes the record.
  - The result has the C(record), and under C(running) each stack's last good release.
extends_documentation_fragment:
  - monsterstack.swarm.private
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
  reopen:
    description: The stacks that lose their services, and await their data again.
    type: list
    elements: str
    default: []
  describe:
    description: Return the C(nodes), and the services' C(loaders), which may have passwords.
    type: bool
    default: false
  discard:
    description:
      - Remove the stacks in O(reopen) with their records and secrets.
      - Without O(reopen), remove all stacks but the registry. The swarm must be a rehearsal.
    type: bool
    default: false
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import time
from collections.abc import Collection, Sequence
from dataclasses import asdict
from functools import partial
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.credential.plan import REGISTRY
from ..module_utils.engine import recovery_record
from ..module_utils.engine.client import (
    ENGINE_OPTIONS,
    LOCK_LABEL,
    Engine,
    EngineError,
    stack_filter,
)
from ..module_utils.engine.host import STACK_LABEL
from ..module_utils.engine.recovery_record import Record, is_placeholder
from ..module_utils.model.api import Api
from ..module_utils.model.run_labels import RUN_STACK, labels_of
from ..module_utils.records.stored import current_record, read_records
from ..module_utils.recovery.mounted import loader_of

AGAIN = "Wait until it has ended. Then run recover.yml again, with the same options."


def read(engine: Engine) -> Record | None:
    return recovery_record.read(filter(None, [engine.find(f"/configs/{recovery_record.NAME}")]))


def stack_of(item: Api) -> str:
    """Return an object's stack, or "" for those of the registry and of no stack."""
    labels = labels_of(item)
    stack = labels.get(STACK_LABEL) or labels.get(RUN_STACK) or ""
    return "" if stack == REGISTRY else str(stack)


def remove(engine: Engine, kinds: Sequence[str], stacks: Collection[str] = ()) -> None:
    """Remove objects of these stacks, or of all. Their networks and locks can stay."""
    for kind in kinds:
        for item in engine.get(f"/{kind}"):
            stack = stack_of(item)
            if stack and (stack in stacks or not stacks) and LOCK_LABEL not in labels_of(item):
                engine.delete(f"/{kind}/{item['ID']}")


def released(engine: Engine, record: Record) -> dict[str, Api]:
    """Return the stacks' last good releases, without the stack files, which have values."""
    found: dict[str, Api] = {}
    for stack in record.ready:
        if good := current_record(
            read_records(engine.get("/configs", filters=stack_filter(stack)))
        ):
            found[stack] = {key: value for key, value in good.items() if key != "compose"}
    return found


def check(engine: Engine, record: Record | None, params: dict[str, Any]) -> None:
    """Raise EngineError unless the swarm is still as the plan has found it."""
    ends_rehearsal = (params["discard"] and not params["reopen"]) or (params["anew"] and record)
    if ends_rehearsal and not (record and record.is_rehearsal):
        raise EngineError(0, f"another run has begun a real recovery here. {AGAIN}")
    if params["anew"] and not record:
        running = sorted({stack_of(service) for service in engine.get("/services")} - {""})
        if running:
            raise EngineError(0, f"this cluster runs {', '.join(running)}, so it is not empty.")
    elif not record and (params["changes"] or params["reopen"]):
        raise EngineError(0, "this swarm has no record of a recovery.")
    elif record and params["reopen"]:
        live = {*record.done, *([] if params["discard"] else released(engine, record))}
        if taken := sorted(live & {*params["reopen"]}):
            raise EngineError(0, f"another run has released {', '.join(taken)}. {AGAIN}")


def changed_record(record: Record, params: dict[str, Any]) -> Record:
    if params["anew"]:
        now = int(time.time())  # a volume's time has whole seconds
        record = Record(began=record.began or now, since=now, replaces=bool(record.began))
    return record.reopened(params["reopen"]).merged(params["changes"])


def run(engine: Engine, params: dict[str, Any]) -> dict[str, Any]:
    check(engine, read(engine), params)
    changed = bool(params["discard"] or params["reopen"])
    if changed:
        kinds = ["services", *(["configs", "secrets"] if params["discard"] else [])]
        remove(engine, kinds, params["reopen"])
    if params["changes"] or params["reopen"]:
        # An interrupted recovery of version 1 has left these.
        for service in filter(is_placeholder, engine.get("/services")):
            engine.delete(f"/services/{service['ID']}")
        change = partial(changed_record, params=params)
        changed |= recovery_record.store(engine, params["project"], change)
    record = read(engine) or Record()
    result = {"changed": changed, "record": asdict(record), "running": released(engine, record)}
    if not params["describe"]:
        return result
    specs = [service["Spec"] for service in engine.get("/services")]
    loaders = {spec["Name"]: loader_of(spec) for spec in specs}
    return {**result, "nodes": engine.get("/nodes"), "loaders": loaders}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "project": {"type": "str", "default": ""},
            "changes": {"type": "dict", "default": {}},
            "anew": {"type": "bool", "default": False},
            "reopen": {"type": "list", "elements": "str", "default": []},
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
