#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _volume_services
short_description: "[PRIVATE] Stop services for a restore, and start them where they ran"
description:
  - Runs on a manager.
  - A service that this module stops gets a label with the nodes of its tasks. It starts on these
    nodes again, also after an interrupted run. A service that was already stopped stays so.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  state:
    description: Both wait, until the containers have exited or run.
    type: str
    choices: [stopped, started]
    required: true
  services:
    description: Full names of the services to stop or start.
    type: list
    elements: str
    default: []
  first:
    description: Those of them that start first, because the others connect to them.
    type: list
    elements: str
    default: []
  timeout:
    description: Seconds to wait.
    type: int
    default: 300
  lock_owner:
    description: The run whose locks are renewed meanwhile. Filled in by the action plugin.
    type: dict
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import functools
import time
from collections.abc import Callable
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.backup import restores
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.lock import LockLostError, Renewal
from ..module_utils.engine.specs import update
from ..module_utils.jobs import runs as job_runs
from ..module_utils.model.task_presence import still_there
from ..module_utils.nodes import drain
from ..module_utils.release.services import ServiceError, wait


def run(module: AnsibleModule, engine: Engine) -> dict[str, Any]:
    state = module.params["state"]
    services, tasks, nodes = (engine.get(path) for path in ("/services", "/tasks", "/nodes"))
    named = [one for one in services if drain.name_of(one) in module.params["services"]]
    renewal = Renewal(engine, module.params["lock_owner"])

    def until(complaint: Callable[[], str]) -> str:
        return wait(complaint, time.monotonic() + module.params["timeout"], renewal.keep)

    def exiting() -> str:
        names = {one["ID"]: drain.name_of(one) for one in named} | runs
        left = still_there(engine.get("/tasks"), engine.get("/nodes"), names)
        return ", ".join(sorted({names[task["ServiceID"]] for task in left}))

    changes: dict[str, Callable[[dict[str, Any]], dict[str, Any]]] = {}
    for svc in named:
        if state == "stopped":
            wanted = functools.partial(restores.paused, on=restores.nodes_of(svc, tasks))
        else:
            wanted = functools.partial(restores.resumed, nodes=[node["ID"] for node in nodes])
        if wanted(svc["Spec"]) != svc["Spec"] or (state == "started" and restores.is_paused(svc)):
            changes[drain.name_of(svc)] = wanted
    lines = [f"{name}: {'would be ' * module.check_mode}{state}" for name in changes]
    if module.check_mode:
        return {"changed": bool(changes), "services": list(changes), "lines": lines}
    first = [name for name in changes if name in module.params["first"]]
    specs = {name: update(engine, f"/services/{name}", changes[name]) for name in first}
    for name, spec in specs.items():
        until(functools.partial(starting, engine, name, drain.replicas_of({"Spec": spec})))
    others = [name for name in changes if name not in first]
    specs |= {name: update(engine, f"/services/{name}", changes[name]) for name in others}
    runs = job_runs.cancel(
        engine, services, module.params["services"] if state == "stopped" else ()
    )
    if state == "stopped" and (left := until(exiting)):
        raise ServiceError(f"{left}: still running after {module.params['timeout']} s.")
    for name, spec in specs.items():
        if state == "started" and restores.is_paused({"Spec": spec}):
            until(functools.partial(starting, engine, name, drain.replicas_of({"Spec": spec})))
            update(engine, f"/services/{name}", restores.released)
    return {"changed": bool(changes), "services": list(changes), "lines": lines}


def starting(engine: Engine, service: str, replicas: int) -> str:
    """Return the service's name while too few of its tasks run, else an empty string."""
    tasks = engine.get("/tasks", filters={"service": [service], "desired-state": ["running"]})
    return "" if sum(one["Status"]["State"] == "running" for one in tasks) >= replicas else service


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": ["stopped", "started"], "required": True},
            "services": {"type": "list", "elements": "str", "default": []},
            "first": {"type": "list", "elements": "str", "default": []},
            "timeout": {"type": "int", "default": 300},
            "lock_owner": {"type": "dict"},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    try:
        module.exit_json(**run(module, Engine(module.params["docker_host"])))
    except (ServiceError, EngineError, LockLostError) as problem:
        module.fail_json(msg=str(problem))


if __name__ == "__main__":
    main()
