#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _service_spread
short_description: "[PRIVATE] Spread, restart, stop and start a stack's services within one release"
description: Runs on a manager. Without C(services), a call means all services of the stack.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ..module_utils.engine.calls import Calls, Report
from ..module_utils.engine.client import Engine, EngineError, stack_filter
from ..module_utils.engine.lock import LockLostError, Renewal
from ..module_utils.engine.specs import update
from ..module_utils.jobs import runs as job_runs
from ..module_utils.model import stopped
from ..module_utils.model.api import Api
from ..module_utils.model.task_presence import still_there
from ..module_utils.nodes import drain
from ..module_utils.release.respread import Moved, Mover
from ..module_utils.release.services import ServiceError, choose, roll_over, wait
from ..module_utils.rollout.snapshot import Snapshot
from ..module_utils.rollout.spread import Layout, Spread

# Between equal nodes Swarm picks the one with fewer tasks of other services, so both of two tasks
# may land on the new node (seen in one of three runs). The service is then rolled again.
ROUNDS = 3
ERRORS = (ServiceError, EngineError, LockLostError)

calls = Calls()


@dataclass(frozen=True)
class Rebalanced(Report):
    spread: list[str]


@dataclass(frozen=True)
class Restarted(Report):
    restarted: list[str]


@dataclass(frozen=True)
class Places:
    nodes: Sequence[str]
    running: int


@dataclass(frozen=True)
class RestoredSpread(Report):
    services: dict[str, Places]  # of those whose tasks were moved
    problems: list[str]  # a line for each service that is not healthy afterwards


@calls.add(supports_check_mode=True, errors=ERRORS)
def rebalance(
    engine: Engine,
    check_mode: bool,
    lock_owner: Api | None,
    *,
    stack: str,
    services: Sequence[str] = (),
) -> Rebalanced:
    """Replace the tasks of uneven services, one service at a time.

    Swarm leaves running tasks where they are, so a node that is new or has been away stays empty.
    """
    renewal = Renewal(engine, lock_owner)
    snapshot = Snapshot.read(engine, stack_filter(stack))
    lines: list[str] = []
    done: list[str] = []
    for name, service in choose(stack, services, snapshot).items():
        before = drain.places_line(service, snapshot)
        if problems := drain.unread(service):
            lines.append(f"{name}: left alone, {'; '.join(problems)} ({before})")
            continue
        if not drain.is_uneven(service, snapshot):
            lines.append(
                f"{name}: is spread evenly ({before})" if before else f"{name}: has no task"
            )
            continue
        if not drain.starts_first(service):
            lines.append(f"{name}: left alone, its updates stop the old task first ({before})")
            continue
        done.append(name)
        if check_mode:
            lines.append(f"{name}: would be spread again ({before})")
            continue
        rounds = 0
        while rounds < ROUNDS and drain.is_uneven(service, snapshot):
            roll_over(engine, stack, service, name, None, renewal.keep)
            snapshot = Snapshot.read(engine, stack_filter(stack))
            rounds += 1
        line = f"{name}: {before} -> {drain.places_line(service, snapshot)}"
        if drain.is_uneven(service, snapshot):
            line += f", still uneven after {rounds} rounds"
        lines.append(line)
    return Rebalanced(bool(done), lines, done)


@calls.add(errors=(EngineError, LockLostError))
def restore_spread(
    engine: Engine, lock_owner: Api | None, *, stack: str, before: Mapping[str, Spread]
) -> RestoredSpread:
    """Give services the spread that they had `before` a release, by short name."""
    renewal = Renewal(engine, lock_owner)
    moved: dict[str, Moved] = {}
    problems: list[str] = []
    for name, spread in before.items():
        try:
            if done := Mover(engine, stack, name, renewal.keep).restore(spread):
                moved[name] = done
        except EngineError as error:
            problems.append(f"{name}: {error}")
    results = {name: done.result for name, done in moved.items()}
    problems += [
        f"{name}: {result.message}"
        for name, result in results.items()
        if result.verdict != "converged"
    ]
    return RestoredSpread(
        changed=bool(moved),
        lines=[done.line for done in moved.values()],
        services={name: Places(result.nodes, result.running) for name, result in results.items()},
        problems=problems,
    )


@calls.add(supports_check_mode=True, errors=ERRORS)
def restart(
    engine: Engine,
    check_mode: bool,
    lock_owner: Api | None,
    *,
    stack: str,
    services: Sequence[str] = (),
    timeout: int | None = None,
    watch: bool = True,
) -> Restarted:
    """Replace the tasks of one service at a time. A recorded release is still what runs.

    Each service gets `timeout` seconds, or as long as its own settings need. `watch` is as for
    stack_verdict.
    """
    renewal = Renewal(engine, lock_owner)
    snapshot = Snapshot.read(engine, stack_filter(stack))
    if not snapshot.services:
        raise ServiceError(f"the stack {stack} has no services.")
    # Preflight ran before the lock, so it missed a stop.yml that this run has waited for.
    if any(stopped.is_stopped(service["Spec"]) for service in snapshot.services):
        raise ServiceError(f"the stack {stack} is stopped, so nothing of it is restarted.")
    lines: list[str] = []
    done: list[str] = []
    for name, service in choose(stack, services, snapshot).items():
        mode = drain.mode_of(service)
        if mode.endswith("Job") and not services:
            lines.append(f"{name}: left alone, it is a job and would run once more")
        elif mode == "Replicated" and not drain.replicas_of(service):
            lines.append(f"{name}: left alone, it has 0 replicas")
        else:
            done.append(name)
            if check_mode:
                places = drain.places_line(service, snapshot)
                lines.append(f"{name}: would be restarted ({places or 'no task runs'})")
                continue
            lines.append(roll_over(engine, stack, service, name, timeout, renewal.keep, watch))
            before = Layout.of(service, snapshot).spread
            if before.nodes > 1 and (
                moved := Mover(engine, stack, name, renewal.keep).restore(before)
            ):
                lines.append(moved.line)
                if moved.result.verdict != "converged":
                    raise ServiceError(f"{name}: {moved.result.message}")
    return Restarted(bool(done), lines, done)


@calls.add(supports_check_mode=True, errors=ERRORS)
def stop(
    engine: Engine,
    check_mode: bool,
    lock_owner: Api | None,
    *,
    stack: str,
    services: Sequence[str] = (),
    timeout: int = 300,
) -> Report:
    """Stop services, and wait up to `timeout` seconds until their containers have ended.

    A stopped service keeps its secrets, networks and published ports, and remembers its replicas.
    Deploying the stack starts it again.
    """
    chosen = _read_services(engine, stack, services)
    report = _switch(engine, chosen, stops=True, dry=check_mode)
    if check_mode:
        return report
    renewal = Renewal(engine, lock_owner)
    names = [drain.name_of(service) for service in chosen.values()]
    runs = job_runs.cancel(engine, engine.get("/services"), names)
    # Wait for already stopped services too: an interrupted run may have left writing containers.
    ending = {
        service["ID"]: name for name, service in chosen.items() if stopped.can_stop(service["Spec"])
    }
    ending |= runs

    def complaint() -> str:
        # No filter finds the tasks of a removed service.
        there = still_there(engine.get("/tasks"), engine.get("/nodes"), ending)
        left = {ending[task["ServiceID"]] for task in there}
        return f"{', '.join(sorted(left))}: still ending" if left else ""

    if problem := wait(complaint, time.monotonic() + timeout, renewal.keep):
        raise ServiceError(f"{problem} after {timeout} s.")
    ended = [f"{name}: its run was ended" for name in runs.values()]
    return Report(report.changed, report.lines + ended)


@calls.add(supports_check_mode=True, errors=ERRORS)
def start(engine: Engine, check_mode: bool, *, stack: str, services: Sequence[str] = ()) -> Report:
    """Start stopped services again. The call does not wait; stack_verdict does."""
    chosen = _read_services(engine, stack, services)
    is_unsettled = any(stopped.is_upgrading(service["Spec"]) for service in chosen.values())
    if is_unsettled and not check_mode:
        raise ServiceError(
            "a database's upgrade was interrupted. Run: "
            f"ansible-playbook playbooks/start.yml -e stack={stack}"
        )
    return _switch(engine, chosen, stops=False, dry=check_mode)


def _read_services(engine: Engine, stack: str, names: Sequence[str]) -> dict[str, Api]:
    services = choose(stack, names, Snapshot.read(engine, stack_filter(stack)))
    if not services:
        raise ServiceError(f"the stack {stack} has no services.")
    return services


def _switch(engine: Engine, services: Mapping[str, Api], *, stops: bool, dry: bool) -> Report:
    """Stop or start the services that are in the other state."""
    lines: list[str] = []
    changed = False
    for name, service in services.items():
        spec = service["Spec"]
        if not stopped.can_stop(spec):
            lines.append(f"{name}: left alone, it is a job")
        elif stopped.is_stopped(spec) == stops:
            lines.append(f"{name}: {'is stopped already' if stops else 'was not stopped'}")
        else:
            changed = True
            kept = drain.replicas_of({"Spec": spec if stops else stopped.started(spec)})
            tasks = "one on each node" if drain.mode_of(service) == "Global" else str(kept)
            would = "would be " if dry else ""
            label = "stopped, tasks before" if stops else "started, tasks"
            lines.append(f"{name}: {would}{label}: {tasks}")
            if not dry:
                wanted = stopped.stopped if stops else stopped.started
                update(engine, f"/services/{service['ID']}", wanted)
    return Report(changed, lines)


main = calls.serve

if __name__ == "__main__":
    main()
