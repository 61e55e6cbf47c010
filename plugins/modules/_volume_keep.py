#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _volume_keep
short_description: "[PRIVATE] Copy data from the containers of tasks into volumes"
description:
  - V(found) returns the node's C(tasks) with data and the C(node) itself, as
    module_utils/volumes/keep_plan.py defines them. A manager adds the task C(history) limit, and
    the volumes that are C(mounted) by service, and the C(halted) services.
extends_documentation_fragment:
  - monsterstack.swarm.internal.private
  - monsterstack.swarm.engine
options:
  state:
    description: V(halted) runs on a manager. The tasks of O(services) end, and their containers
      stay.
    type: str
    choices: [found, halted, copied]
    required: true
  stack:
    description: Name of the stack.
    type: str
    default: ""
  services:
    description: Short names. With V(found), the service that has O(paths); by default any.
    type: list
    elements: str
    default: []
  paths:
    description: Paths that count as data, besides those that the scan finds.
    type: list
    elements: str
    default: []
  to_folder:
    description: The folder for files that lie among the sources.
    type: str
    default: ""
  copy:
    description: With V(copied), C(Copy) of module_utils/volumes/container_copy.py.
    type: dict
  lock_owner:
    description: The run whose locks are renewed meanwhile. Filled in by the action plugin.
    type: dict
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import tarfile
import time
from dataclasses import asdict
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.backup.node_program import BackupError
from ..module_utils.engine import progress
from ..module_utils.engine.client import (
    ENGINE_OPTIONS,
    Engine,
    EngineError,
    short_name,
    stack_filter,
)
from ..module_utils.engine.lock import LockLostError, Renewal
from ..module_utils.engine.specs import update
from ..module_utils.model import stopped
from ..module_utils.model.api import Api
from ..module_utils.model.task_presence import still_there
from ..module_utils.release import halt
from ..module_utils.release.services import wait
from ..module_utils.stackfile import mounts
from ..module_utils.volumes import container_copy, keep_facts
from ..module_utils.volumes.keep_plan import RejectedError

STOP_SECONDS = 900


def services_of(engine: Engine, stack: str) -> dict[str, Api]:
    services = engine.get("/services", filters=stack_filter(stack))
    return {short_name(stack, one["Spec"]["Name"]): one for one in services}


def find(engine: Engine, params: Api) -> dict[str, Any]:
    stack, service = params["stack"], next(iter(params["services"]), "")
    paths = [mounts.normal(path) for path in params["paths"]]
    tasks = keep_facts.tasks_of(engine, stack, service, paths, mounts.normal(params["to_folder"]))
    found = {"tasks": list(map(asdict, tasks)), "node": asdict(keep_facts.node_of(engine))}
    if not (swarm := engine.get("/info")["Swarm"].get("Cluster")):
        return found
    specs = {name: one["Spec"] for name, one in services_of(engine, stack).items()}
    mounted = {name: [one.name for one in mounts.of_spec(spec)] for name, spec in specs.items()}
    halted = [name for name, spec in specs.items() if stopped.is_halted(spec)]
    history = swarm["Spec"]["Orchestration"].get("TaskHistoryRetentionLimit", 0)
    return {**found, "mounted": mounted, "halted": halted, "history": history}


def stop(engine: Engine, params: Api) -> bool:
    """End the services' tasks, and return whether any of them was not halted yet."""
    services = services_of(engine, params["stack"])
    named = [services[name] for name in params["services"] if name in services]
    for service in named:
        update(engine, f"/services/{service['ID']}", halt.halted)

    def running() -> str:
        left = still_there(engine.get("/tasks"), engine.get("/nodes"), [one["ID"] for one in named])
        return ", ".join(task["ID"] for task in left)

    renewal = Renewal(engine, params["lock_owner"])
    if left := wait(running, time.monotonic() + STOP_SECONDS, renewal.keep):
        raise RejectedError(f"the tasks {left} still run after {STOP_SECONDS} s.")
    return not all(stopped.is_halted(one["Spec"]) for one in named)


def run(engine: Engine, params: Api, dry: bool) -> dict[str, Any]:
    if params["state"] == "found":
        return {"changed": False, **find(engine, params)}
    if dry:
        return {"changed": True}
    if params["state"] == "halted":
        return {"changed": stop(engine, params)}
    copy = container_copy.Copy(**params["copy"])
    progress.event(f"copying into the volume {copy.volume}")
    aside = container_copy.fill(engine, copy)
    lines = [f"volume {copy.volume}: its earlier data is set aside in {aside}."] if aside else []
    return {"changed": aside is not None, "lines": lines}


def main() -> None:
    names = {"type": "list", "elements": "str", "default": []}
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": ["found", "halted", "copied"], "required": True},
            "stack": {"type": "str", "default": ""},
            "services": names,
            "paths": names,
            "to_folder": {"type": "str", "default": ""},
            "copy": {"type": "dict"},
            "lock_owner": {"type": "dict"},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    problems = (BackupError, EngineError, LockLostError, OSError, RejectedError, tarfile.TarError)
    try:
        engine = Engine(module.params["docker_host"])
        module.exit_json(**run(engine, module.params, module.check_mode))
    except problems as problem:
        module.fail_json(msg=str(problem))


if __name__ == "__main__":
    main()
