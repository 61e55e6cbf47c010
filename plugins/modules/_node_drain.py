#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _node_drain
short_description: "[PRIVATE] Move the work off a node, wait for it, and give it back"
description: Runs on a manager. The node's label C(monsterstack.swarm.maintenance) keeps its earlier
  availability, so the next run continues an interrupted one.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import dataclasses
import functools
import re
import time
from collections.abc import Callable, Collection, Mapping, Sequence
from typing import Any

from ..module_utils.engine import progress
from ..module_utils.engine.calls import Calls
from ..module_utils.engine.client import Engine, EngineError
from ..module_utils.engine.host import summarise_node
from ..module_utils.engine.lock import LockLostError, Renewal
from ..module_utils.engine.specs import same_node, update
from ..module_utils.model import quorum
from ..module_utils.model.node_names import node_name
from ..module_utils.model.nodes import MAINTENANCE
from ..module_utils.nodes import drain
from ..module_utils.release.services import roll, wait
from ..module_utils.rollout.snapshot import Snapshot
from ..module_utils.rollout.time_limits import restart_seconds
from ..module_utils.stackfile.schedule import is_run


class DrainError(Exception):
    """The node cannot be drained or reactivated; the message is for the user."""


ERRORS = (DrainError, EngineError, LockLostError)
calls = Calls()


@dataclasses.dataclass(frozen=True)
class Outcome:
    changed: bool
    was: str  # the availability before the maintenance
    availability: str
    seconds: float


@dataclasses.dataclass(frozen=True)
class Drained(Outcome):
    moves: list[str]
    lines: list[str]


def availability(node: Mapping[str, Any]) -> str:
    return str(node["Spec"].get("Availability") or "active")


def find(engine: Engine, wanted: str) -> dict[str, Any]:
    """Return the one node with this ID or name. Raises DrainError."""
    found = [node for node in engine.get("/nodes") if same_node(node, wanted)]
    if len(found) != 1:
        text = "does not list it" if not found else "lists it more than once"
        raise DrainError(
            f"{wanted}: the swarm {text}. See 'docker node ls', and name it by its ID."
        )
    return found[0]  # type: ignore[no-any-return]


def set_availability(engine: Engine, node_id: str, value: str, was: str | None) -> None:
    """Set a node's availability, and store `was` in its maintenance label; None removes it."""

    def wanted(spec: dict[str, Any]) -> dict[str, Any]:
        labels = {k: v for k, v in (spec.get("Labels") or {}).items() if k != MAINTENANCE}
        if was:
            labels[MAINTENANCE] = was
        return {**spec, "Availability": value, "Labels": labels}

    update(engine, f"/nodes/{node_id}", wanted)


def overlays(engine: Engine) -> list[dict[str, Any]]:
    """Return the overlay networks, with the services that this manager knows in them."""
    listed = engine.get("/networks", filters={"driver": ["overlay"]})
    found = (engine.find(f"/networks/{network['Id']}", verbose="true") for network in listed)
    return [network for network in found if network]


@calls.add(supports_check_mode=True, errors=ERRORS)
def drain_node(
    engine: Engine,
    check_mode: bool,
    lock_owner: Mapping[str, object] | None,
    *,
    node: str,
    force: bool = False,
    demoted: bool = False,
    resting: Sequence[str] = (),
) -> Drained:
    """Move the tasks of the node with this ID or name to other nodes, and drain it.

    Docker's own drain stops tasks before it starts others, and waits for nothing (moby#34139).
    `force` never overrides the quorum. A node that is `demoted` afterwards does not count for it.
    The action gives `resting`: the nodes that the inventory drains or pauses.
    """
    began = time.monotonic()
    target = find(engine, node)
    name = progress.shown_name(node_name(target))
    snapshot = Snapshot.read(engine)
    nodes = [_for_messages(entry) for entry in snapshot.nodes]
    refuse = quorum.refuse_demotion if demoted else quorum.refuse_away
    if refusal := refuse(nodes, _for_messages(target)):
        raise DrainError(refusal)
    label = (target["Spec"].get("Labels") or {}).get(MAINTENANCE)
    was = label or availability(target)
    moves = drain.plan_moves(snapshot, target, drain.forgotten(snapshot.tasks, overlays(engine)))
    moved = [move.service for move in moves if move.how in ("roll", "drain")]
    here = {move.service_id for move in moves}
    problems = [
        problem
        for service in snapshot.services
        if service["ID"] in here
        for problem in drain.unread(service)
    ]
    problems += drain.without_place(moves, snapshot, target, resting)
    room = drain.without_room(snapshot.services, snapshot.nodes, target)
    problems += room
    stuck = _services(problems)
    problems += drain.without_data(moves, snapshot)
    # Before the drain, a service counts as healthy however recently its tasks started.
    problems += drain.not_whole(moved, snapshot, settle=0)
    if problems and not force:
        more = (
            (" (another node, fewer replicas or smaller reservations free capacity)")
            if room
            else ""
        )
        raise DrainError(
            f"{name} is not drained: {'; '.join(problems)}. Repair that first{more}, or use "
            "-e force=true."
        )
    told = [str(move) for move in moves]
    lines = told or [f"{name}: no task to move"]
    rest = drain.left_on(target["ID"], snapshot.tasks)
    if availability(target) == "drain" and not rest and not moved:
        return Drained(False, was, "drain", _since(began), told, lines)
    if check_mode:
        return Drained(True, was, "drain", _since(began), told, lines)
    keep = Renewal(engine, lock_owner).keep
    progress.event(f"{name}: draining")
    try:
        needed = {
            service["ID"]: restart_seconds([service], len(snapshot.nodes))
            for service in snapshot.services
        }
        move_all(engine, target["ID"], moves, was, needed, keep, _services(problems), stuck)
        recheck_quorum(engine, target["ID"], refuse)
    except ERRORS as problem:
        set_availability(engine, target["ID"], was, None)
        raise DrainError(
            f"{name} was not drained, and its availability is {was} again: {problem}"
        ) from problem
    progress.event(f"{name}: drained")
    return Drained(True, was, "drain", _since(began), told, lines)


def _since(began: float) -> float:
    return round(time.monotonic() - began, 1)


def _for_messages(node: Mapping[str, Any]) -> dict[str, Any]:
    """Return a node's summary for the quorum's checks, whose errors name it."""
    return {**summarise_node(node), "hostname": progress.shown_name(node_name(node))}


def _services(problems: Sequence[str]) -> set[str]:
    """Return the names of the services that these problems begin with."""
    return {re.split("[: ]", problem, maxsplit=1)[0] for problem in problems}


def move_all(
    engine: Engine,
    node_id: str,
    moves: Sequence[drain.Move],
    was: str,
    needed: Mapping[str, float],
    keep: Callable[[], None],
    forced: Collection[str] = (),
    stuck: Collection[str] = (),
) -> None:
    """Roll services off the node, drain it, and wait; `needed` has seconds by service ID. The
    `forced` services need not reach full strength, and the `stuck` ones fit on no other node."""
    rolled = [move for move in moves if move.how == "roll" and move.service not in stuck]
    if rolled:
        set_availability(engine, node_id, "pause", was)  # no new tasks; the old ones keep running
    for move in rolled:
        progress.event(f"{move.service}: starting its replicas on other nodes")
        roll(engine, move.service_id)
        whole = [] if move.service in forced else [move.service]
        rest = functools.partial(still_here, engine, node_id, whole, [move.service_id])
        timeout = needed[move.service_id]
        complaint = wait(rest, time.monotonic() + timeout, keep)
        if complaint and whole:
            raise DrainError(f"after {timeout:.0f} s {complaint}")
    timeout = max((needed[move.service_id] for move in moves), default=0.0)
    set_availability(engine, node_id, "drain", was)
    if stopped := [move.service for move in moves if move not in rolled]:
        progress.event(f"stopping the node's tasks of {', '.join(stopped)}")
    moved = [m.service for m in moves if m.how in ("roll", "drain") and m.service not in forced]
    complaint = wait(lambda: still_here(engine, node_id, moved), time.monotonic() + timeout, keep)
    if complaint:
        raise DrainError(f"after {timeout:.0f} s {complaint}")


def recheck_quorum(
    engine: Engine, node_id: str, refuse: Callable[[Sequence[quorum.Node], quorum.Node], str | None]
) -> None:
    """Check the quorum again after the drain, which may have taken minutes, because the engine is
    stopped next."""
    nodes = [_for_messages(entry) for entry in engine.get("/nodes")]
    own = next(entry for entry in nodes if entry["id"] == node_id)
    if refusal := refuse(nodes, own):
        raise DrainError(refusal)


def still_here(
    engine: Engine, node_id: str, names: Sequence[str], ids: Sequence[str] | None = None
) -> str:
    """Describe what the drain still waits for: tasks on the node, or degraded services."""
    snapshot = Snapshot.read(engine)
    left = [
        task
        for task in drain.left_on(node_id, snapshot.tasks)
        if ids is None or task["ServiceID"] in ids
    ]
    if left:
        states = ", ".join(sorted({task["Status"]["State"] for task in left}))
        return f"{len(left)} tasks are still on the node ({states})"
    return "; ".join(drain.not_whole(names, snapshot))


@calls.add(supports_check_mode=True, errors=ERRORS)
def reactivate_node(
    engine: Engine, check_mode: bool, lock_owner: Mapping[str, object] | None, *, node: str
) -> Outcome:
    """Restore the node's earlier availability once it is ready, and wait for its services."""
    began = time.monotonic()
    target = find(engine, node)
    name = progress.shown_name(node_name(target))
    snapshot = Snapshot.read(engine)
    timeout = restart_seconds([], len(snapshot.nodes))
    label = (target["Spec"].get("Labels") or {}).get(MAINTENANCE)
    was = label or availability(target)
    keep = Renewal(engine, lock_owner).keep
    if check_mode:
        return Outcome(label is not None, was, was, _since(began))
    complaint = wait(lambda: not_ready(engine, target["ID"]), time.monotonic() + timeout, keep)
    if complaint:
        raise DrainError(
            f"{name} was not reactivated: after {timeout} s {complaint}. Check 'journalctl -u "
            f"docker' there. It keeps its availability ({availability(target)})."
        )
    if label:
        set_availability(engine, target["ID"], was, None)
        progress.event(f"{name}: ready, and its availability is {was} again")
    timeout = restart_seconds(snapshot.services, len(snapshot.nodes))
    complaint = wait(lambda: not_back(engine, target["ID"]), time.monotonic() + timeout, keep)
    if complaint:
        raise DrainError(f"{name} was reactivated, but after {timeout} s {complaint}")
    return Outcome(label is not None, was, was, _since(began))


def not_ready(engine: Engine, node_id: str) -> str:
    """Return why a node cannot take tasks yet, or "". A manager must also be reachable."""
    node = summarise_node(engine.get(f"/nodes/{node_id}"))
    if node["status"] != "ready":
        return f"the swarm lists it as {node['status']}"
    if node["role"] == "manager" and not quorum.answers(node):
        return f"the other managers do not reach it ({node['reachability'] or 'unknown'})"
    count = quorum.managers([summarise_node(entry) for entry in engine.get("/nodes")])
    return "" if count.enough else str(count)


def not_back(engine: Engine, node_id: str) -> str:
    """Describe the global services, and those bound to this node, that do not run yet."""
    snapshot = Snapshot.read(engine)
    node = next(entry for entry in snapshot.nodes if entry["ID"] == node_id)
    if availability(node) == "drain":
        return ""
    everywhere = [
        drain.name_of(service)
        for service in snapshot.services
        if drain.mode_of(service) == "Global" and drain.places(service, [node])
    ]
    here = [
        drain.name_of(service)
        for service in snapshot.services
        if drain.only_here(service, node, snapshot.nodes) and not is_run(service)
    ]
    # Ignore tasks on other nodes, whose failures would otherwise abort every maintenance.
    own = [task for task in snapshot.tasks if task.get("NodeID") == node_id]
    part = dataclasses.replace(snapshot, nodes=[node], tasks=own)
    alone = [name for name in here if name not in everywhere]
    return "; ".join(drain.not_whole(everywhere, part) + drain.not_whole(alone, snapshot))


main = calls.serve

if __name__ == "__main__":
    main()
