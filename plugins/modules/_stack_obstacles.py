#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _stack_obstacles
short_description: "[PRIVATE] Remove what Swarm cannot update in place"
description:
  - Takes C(obstacles) of C(_stack_release). Returns when the containers of the
    removed services have ended, so that no volume gets two writers.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  stack:
    description: Name of the stack.
    type: str
    required: true
  obstacles:
    description: The C(services), C(ports) and C(networks) that must go.
    type: dict
    required: true
  lock_owner:
    description: The run whose locks are renewed meanwhile. Filled in by the action plugin.
    type: dict
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import time
from collections.abc import Callable
from functools import partial
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import (
    ENGINE_OPTIONS,
    Engine,
    EngineError,
    short_name,
    stack_filter,
)
from ..module_utils.engine.lock import LockLostError, Renewal
from ..module_utils.engine.specs import update
from ..module_utils.model.task_presence import still_there
from ..module_utils.nodes import drain
from ..module_utils.release.services import ServiceError, wait
from ..module_utils.rollout.ports import ports_of

# Seconds that Swarm gets for each part, beyond the stop_grace_period.
SPARE_SECONDS = 120


def without(ports: list[str], spec: dict[str, Any]) -> dict[str, Any]:
    """Return a service's Spec without these published ports (`80/tcp`)."""
    endpoint = spec.get("EndpointSpec") or {}
    before = endpoint.get("Ports") or []
    kept = [one for one in before if f"{one.get('PublishedPort')}/{one['Protocol']}" not in ports]
    return spec if kept == before else {**spec, "EndpointSpec": {**endpoint, "Ports": kept}}


def clear(module: AnsibleModule, engine: Engine) -> list[str]:
    """Remove the obstacles, and return a line for each. Raises ServiceError on a timeout."""
    stack, work = module.params["stack"], module.params["obstacles"]
    mine = stack_filter(stack)
    there = {short_name(stack, drain.name_of(s)): s for s in engine.get("/services", filters=mine)}
    services = [there[name] for name in work["services"] if name in there]
    ports = {name: ports for name, ports in work["ports"].items() if name in there}
    networks = [n for n in engine.get("/networks", filters=mine) if n["Name"] in work["networks"]]
    lines = [f"removed the service {drain.name_of(one)}" for one in services]
    lines += [f"closed port {', '.join(ports[name])} of {stack}_{name}" for name in ports]
    lines += [f"removed the network {one['Name']}" for one in networks]
    if module.check_mode:
        return lines
    keep = Renewal(engine, module.params["lock_owner"]).keep
    containers = (one["Spec"]["TaskTemplate"].get("ContainerSpec") or {} for one in services)
    grace = max((one.get("StopGracePeriod", 0) / 1e9 for one in containers), default=0)

    def until(complaint: Callable[[], str]) -> None:
        if last := wait(complaint, time.monotonic() + grace + SPARE_SECONDS, keep):
            raise ServiceError(f"after {grace + SPARE_SECONDS:.0f} s, {last}.")

    def removed(path: str, name: str) -> str:
        try:
            engine.delete(path)
        except EngineError as error:
            return "" if error.status == 404 else f"{name} cannot be removed: {error}"
        return "" if engine.find(path) is None else f"{name} still exists"

    def closed(name: str) -> str:
        path = f"/services/{there[name]['ID']}"
        update(engine, path, partial(without, ports[name]))
        held = {f"{port}/{protocol}" for port, protocol, _mode in ports_of(engine.get(path))}
        return f"{name} still publishes its port" if held.intersection(ports[name]) else ""

    def ended() -> str:
        # No API filter finds the tasks of a removed service.
        ids = [one["ID"] for one in services]
        left = still_there(engine.get("/tasks"), engine.get("/nodes"), ids)
        return "tasks of the removed services still run" if left else ""

    for item in services:
        until(partial(removed, f"/services/{item['ID']}", drain.name_of(item)))
    for name in ports:
        until(partial(closed, name))
    if services:
        until(ended)
    for item in networks:
        until(partial(removed, f"/networks/{item['Id']}", item["Name"]))
    return lines


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "stack": {"type": "str", "required": True},
            "obstacles": {"type": "dict", "required": True},
            "lock_owner": {"type": "dict"},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    try:
        lines = clear(module, Engine(module.params["docker_host"]))
    except (ServiceError, EngineError, LockLostError) as problem:
        module.fail_json(msg=f"the stack {module.params['stack']}: {problem}")
    module.exit_json(changed=bool(lines), lines=lines)


if __name__ == "__main__":
    main()
