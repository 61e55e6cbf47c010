#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _volume_services
short_description: "[PRIVATE] Stop services for a restore, and start them where they ran"
description:
  - Runs on a manager, and takes the services' full names.
  - A service that this module stops gets a label with the nodes of its tasks. It starts on these
    nodes again, also after an interrupted run. A service that was already stopped stays so.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import time
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass
from functools import partial

from ..module_utils.backup import restores
from ..module_utils.engine.calls import Calls
from ..module_utils.engine.client import Engine, EngineError
from ..module_utils.engine.lock import LockLostError, Renewal
from ..module_utils.engine.specs import update
from ..module_utils.jobs import runs as job_runs
from ..module_utils.model.api import Api
from ..module_utils.model.task_presence import still_there
from ..module_utils.nodes import drain
from ..module_utils.release.services import ServiceError, wait

WAIT_SECONDS = 300

calls = Calls()
call = calls.add(supports_check_mode=True, errors=(ServiceError, EngineError, LockLostError))


@dataclass(frozen=True)
class Switched:
    changed: bool
    services: list[str]
    lines: list[str]


@call
def stop(
    engine: Engine, check_mode: bool, lock_owner: Api | None, *, services: Sequence[str]
) -> Switched:
    """Stop the services and their jobs' runs, and wait until the containers have exited."""
    present, tasks = engine.get("/services"), engine.get("/tasks")
    named = [service for service in present if drain.name_of(service) in services]
    renewal = Renewal(engine, lock_owner)
    changes = {}
    for service in named:
        paused = partial(restores.paused, on=restores.nodes_of(service, tasks))
        if paused(service["Spec"]) != service["Spec"]:
            changes[drain.name_of(service)] = paused
    if check_mode:
        return switched(changes, "would be stopped")
    for name, change in changes.items():
        update(engine, f"/services/{name}", change)
    runs = job_runs.cancel(engine, present, services)
    names = {service["ID"]: drain.name_of(service) for service in named} | runs

    def exiting() -> str:
        left = still_there(engine.get("/tasks"), engine.get("/nodes"), names)
        return ", ".join(sorted({names[task["ServiceID"]] for task in left}))

    if left := until(exiting, renewal):
        raise ServiceError(f"{left}: still running after {WAIT_SECONDS} s.")
    return switched(changes, "stopped")


@call
def start(
    engine: Engine,
    check_mode: bool,
    lock_owner: Api | None,
    *,
    services: Sequence[str],
    first: Sequence[str] = (),
) -> Switched:
    """Start the services, and wait until they run. The others connect to those in `first`."""
    present, nodes = engine.get("/services"), engine.get("/nodes")
    renewal = Renewal(engine, lock_owner)
    resumed = partial(restores.resumed, nodes=[node["ID"] for node in nodes])
    names = [
        drain.name_of(service)
        for service in present
        if drain.name_of(service) in services
        and (resumed(service["Spec"]) != service["Spec"] or restores.is_paused(service))
    ]
    if check_mode:
        return switched(names, "would be started")
    specs = {name: update(engine, f"/services/{name}", resumed) for name in names if name in first}
    for name, spec in specs.items():
        until(partial(starting, engine, name, drain.replicas_of({"Spec": spec})), renewal)
    others = [name for name in names if name not in first]
    specs |= {name: update(engine, f"/services/{name}", resumed) for name in others}
    for name, spec in specs.items():
        if restores.is_paused({"Spec": spec}):
            until(partial(starting, engine, name, drain.replicas_of({"Spec": spec})), renewal)
            update(engine, f"/services/{name}", restores.released)
    return switched(names, "started")


def switched(names: Collection[str], outcome: str) -> Switched:
    return Switched(bool(names), list(names), [f"{name}: {outcome}" for name in names])


def until(complaint: Callable[[], str], renewal: Renewal) -> str:
    return wait(complaint, time.monotonic() + WAIT_SECONDS, renewal.keep)


def starting(engine: Engine, service: str, replicas: int) -> str:
    """Return the service's name while too few of its tasks run, else an empty string."""
    tasks = engine.get("/tasks", filters={"service": [service], "desired-state": ["running"]})
    running = sum(task["Status"]["State"] == "running" for task in tasks)
    return "" if running >= replicas else service


main = calls.serve

if __name__ == "__main__":
    main()
