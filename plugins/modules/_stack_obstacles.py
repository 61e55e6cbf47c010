#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _stack_obstacles
short_description: "[PRIVATE] Remove what is in the way of a release"
description: Runs on a manager.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import time
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from typing import Any

from ..module_utils.engine.calls import Calls, Report
from ..module_utils.engine.client import Engine, EngineError, short_name, stack_filter
from ..module_utils.engine.lock import LockLostError, Renewal
from ..module_utils.engine.specs import update
from ..module_utils.model.api import Api
from ..module_utils.model.task_presence import still_there
from ..module_utils.nodes import drain
from ..module_utils.release import leftover_job
from ..module_utils.release.services import ServiceError, wait
from ..module_utils.rollout.ports import ports_of

# Seconds that Swarm gets for each part, beyond the stop_grace_period.
SPARE_SECONDS = 120
ERRORS = (ServiceError, EngineError, LockLostError)

calls = Calls()


@dataclass(frozen=True)
class Removals:
    """The part of `Obstacles.work` that must go."""

    services: list[str]
    ports: dict[str, list[str]]
    networks: list[str]


def without(ports: list[str], spec: dict[str, Any]) -> dict[str, Any]:
    """Return a service's Spec without these published ports (`80/tcp`)."""
    endpoint = spec.get("EndpointSpec") or {}
    before = endpoint.get("Ports") or []
    kept = [
        port for port in before if f"{port.get('PublishedPort')}/{port['Protocol']}" not in ports
    ]
    return spec if kept == before else {**spec, "EndpointSpec": {**endpoint, "Ports": kept}}


@calls.add(supports_check_mode=True, errors=ERRORS, failure="the stack {stack}: {error}")
def clear(
    engine: Engine, check_mode: bool, lock_owner: Api | None, *, stack: str, obstacles: Removals
) -> Report:
    """Remove what Swarm cannot update in place.

    The call returns when the removed services' containers have ended, so that no volume gets two
    writers.
    """
    mine = stack_filter(stack)
    there = {short_name(stack, drain.name_of(s)): s for s in engine.get("/services", filters=mine)}
    services = [there[name] for name in obstacles.services if name in there]
    ports = {name: ports for name, ports in obstacles.ports.items() if name in there}
    networks = [n for n in engine.get("/networks", filters=mine) if n["Name"] in obstacles.networks]
    lines = [f"removed the service {drain.name_of(service)}" for service in services]
    lines += [f"closed port {', '.join(ports[name])} of {stack}_{name}" for name in ports]
    lines += [f"removed the network {network['Name']}" for network in networks]
    if check_mode:
        return Report(bool(lines), lines)
    keep = Renewal(engine, lock_owner).keep
    containers = (
        service["Spec"]["TaskTemplate"].get("ContainerSpec") or {} for service in services
    )
    grace = max((spec.get("StopGracePeriod", 0) / 1e9 for spec in containers), default=0)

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
        ids = [service["ID"] for service in services]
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
    return Report(bool(lines), lines)


@calls.add(supports_check_mode=True, errors=ERRORS)
def remove_job(
    engine: Engine, check_mode: bool, lock_owner: Api | None, *, stack: str, service: str
) -> Report:
    """Remove an earlier run's job, by its short name, once it has ended.

    A job such as a migration must not be stopped halfway, nor run beside its successor.
    """
    keep = Renewal(engine, lock_owner).keep
    lines = leftover_job.remove(engine, stack, service, keep, dry=check_mode)
    return Report(bool(lines), lines)


main = calls.serve

if __name__ == "__main__":
    main()
