#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _swarm
short_description: "[PRIVATE] Change a swarm's settings, its nodes' labels and its owners"
description: Runs on one manager, for all nodes.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field
from functools import partial
from typing import Any, Literal

from ..module_utils.engine import swarm_spec
from ..module_utils.engine.calls import Calls, Changed
from ..module_utils.engine.client import Engine, EngineError
from ..module_utils.engine.owners import store_owners
from ..module_utils.engine.signatures import EMPTY, CallError
from ..module_utils.engine.specs import update
from ..module_utils.engine.transient import retried
from ..module_utils.engine.waiting import attempts
from ..module_utils.model.api import Api
from ..module_utils.model.node_names import node_name
from ..module_utils.model.nodes import (
    Desired,
    Heir,
    find_node,
    heirs,
    inherit,
    place_pins,
    read_desired,
    undecided,
    visible,
    wanted_spec,
)

# The wait until a demoted node has left the managers, or until an unknown one is listed as down.
STALE_SECONDS = 120

calls = Calls()


@dataclass(frozen=True)
class NodeEntry:
    """An entry of the variable `swarm_nodes`. Desired explains the fields."""

    hostname: str | None = None
    id: str | None = None
    labels: Mapping[str, object] = field(default_factory=dict)
    availability: Literal["active", "pause", "drain"] | None = None
    inherits: str | None = None
    pins: Sequence[str] = ()

    def __post_init__(self) -> None:
        if self.hostname is None and self.id is None:
            raise ValueError("a node needs a host name or an ID")


@dataclass(frozen=True)
class NodeChange:
    hostname: str | None
    id: str | None
    status: str
    changed: bool
    before: Mapping[str, object] | None
    after: Mapping[str, object]


@dataclass(frozen=True)
class Diff:
    before: Mapping[Any, object]
    after: Mapping[Any, object]


@dataclass(frozen=True)
class UpdatedNodes:
    changed: bool
    nodes: list[NodeChange]
    diff: Diff


@dataclass(frozen=True)
class UpdatedSettings:
    changed: bool
    lines: list[str]
    diff: Diff


@dataclass(frozen=True)
class StaleNode:
    hostname: str
    id: str
    role: str
    heir: str


@dataclass(frozen=True)
class RemovedNodes:
    changed: bool
    removed: list[StaleNode]
    diff: Diff


@calls.add(supports_check_mode=True, failure="the nodes could not be reconciled: {error}")
def update_nodes(
    engine: Engine,
    check_mode: bool,
    *,
    nodes: Sequence[NodeEntry],
    purge_labels: bool = False,
    protected: Sequence[str] = (),
    given_up: Sequence[str] = (),
    timeout: int = 60,
) -> UpdatedNodes:
    """Set labels and availability once the nodes are ready. A drained node's tasks move later."""
    desired = [read_desired(asdict(entry)) for entry in nodes]
    # In check mode a node may not have joined yet, and waiting would not help.
    found = _wait_until_ready(engine, desired, 0 if check_mode else timeout)
    problems = [problem for _node, problem in found if problem]
    if problems and not check_mode:
        raise CallError(
            f"after {timeout} s: {' '.join(problems)} The machine itself "
            "responds, so the managers may not reach it: doctor.yml shows which connections "
            "fail. If that persists, switch the machine off, so that the other nodes "
            "continue without it."
        )
    listed = engine.get("/nodes")
    there = [node for node, _problem in found]
    desired = place_pins(inherit(desired, there, listed), there, listed, given_up)
    results: list[NodeChange] = []
    for entry, node in zip(desired, there):
        wanted = partial(wanted_spec, desired=entry, purge_labels=purge_labels, protected=protected)
        before = node["Spec"] if node else {}
        after = wanted(before)
        changed = node is None or visible(after) != visible(before)
        if node and changed and not check_mode:
            after = update(engine, f"/nodes/{node['ID']}", wanted)
        results.append(
            NodeChange(
                hostname=entry.hostname or ((node or {}).get("Description") or {}).get("Hostname"),
                id=node["ID"] if node else None,
                status=node["Status"]["State"] if node else "unknown",
                changed=changed,
                before=visible(before) if node else None,
                after=visible(after),
            )
        )
    moved = [result for result in results if result.changed]
    diff = Diff(
        before={result.hostname: result.before for result in moved},
        after={result.hostname: result.after for result in moved},
    )
    return UpdatedNodes(bool(moved), results, diff)


def _wait_until_ready(
    engine: Engine, desired: list[Desired], timeout: float
) -> list[tuple[Api | None, str | None]]:
    """Return find_node's result for each node, once all are ready or `timeout` seconds are over."""
    found: list[tuple[Api | None, str | None]] = []
    for _last in attempts(timeout, 1):
        nodes = engine.get("/nodes")
        found = [find_node(wanted, nodes) for wanted in desired]
        if all(problem is None for _node, problem in found):
            break
    return found


@calls.add(supports_check_mode=True, failure="the stale nodes could not be removed: {error}")
def remove_stale_nodes(engine: Engine, check_mode: bool) -> RemovedNodes:
    """Remove each Down node whose host name a ready node has. That one inherits its labels."""
    nodes = []
    for _last in attempts(STALE_SECONDS, 1):
        nodes = engine.get("/nodes")
        if not undecided(nodes):
            break
    found = heirs(nodes)
    removed: list[StaleNode] = []
    before, after = {}, {}
    for heir in found:
        name = node_name(heir.node)
        before[name] = dict(sorted((heir.node["Spec"].get("Labels") or {}).items()))
        after[name] = dict(sorted(heir.spec["Labels"].items()))
        # Copy the labels first: after an interruption, the next call finds the stale node again.
        if not check_mode:
            path = f"/nodes/{heir.node['ID']}"
            update(engine, path, partial(_with_labels, heir))
        for twin in heir.twins:
            if not check_mode:
                _remove_node(engine, twin)
            removed.append(StaleNode(name, twin["ID"], twin["Spec"]["Role"], heir.node["ID"]))
    return RemovedNodes(bool(found), removed, Diff(before, after))


def _with_labels(heir: Heir, spec: dict[str, Any]) -> dict[str, Any]:
    """Return a new node's Spec with the labels of its stale nodes; its own labels win."""
    return {
        **spec,
        "Labels": {**heir.spec["Labels"], **(spec.get("Labels") or {})},
        "Availability": heir.spec["Availability"],
    }


def _remove_node(engine: Engine, twin: Api) -> None:
    """Demote and remove a node; the managers need a moment to let a demoted one go."""
    # After --force-new-cluster a manager that is none of the quorum's members cannot be demoted,
    # and need not be.
    if twin.get("ManagerStatus"):
        update(engine, f"/nodes/{twin['ID']}", lambda spec: {**spec, "Role": "worker"})
    for last in attempts(STALE_SECONDS, 1):
        try:
            engine.raw("DELETE", f"/nodes/{twin['ID']}", {"force": "1"})
            return
        except EngineError as error:
            if error.status == 404:
                return
            if last:
                raise


@calls.add(supports_check_mode=True, failure="the swarm's settings could not be changed: {error}")
def update_settings(
    engine: Engine,
    check_mode: bool,
    *,
    autolock: bool | None = None,
    heartbeat_period: int = 0,
    repair: bool = False,
) -> UpdatedSettings:
    """Change only the given settings. `repair` gives those that are 0 by accident their defaults.

    The engine sets every setting that a post lacks to 0, so community.docker.docker_swarm would
    damage an existing swarm. A `heartbeat_period` of 0 keeps the present one.
    """
    if not 0 <= heartbeat_period <= 3600:
        raise CallError(f"the heartbeat period is {heartbeat_period}: use 1 to 3600 seconds.")
    seen: dict[str, Api] = {}

    def wanted(spec: dict[str, Any]) -> dict[str, Any]:
        seen.update(before=spec)
        after = swarm_spec.repaired(spec) if repair else spec
        after = swarm_spec.with_heartbeat(after, heartbeat_period)
        return after if autolock is None else swarm_spec.autolocked(after, autolock)

    after = wanted(engine.get("/swarm")["Spec"]) if check_mode else update(engine, "/swarm", wanted)
    changes = {
        key: tuple(swarm_spec.in_words(key, value) for value in pair)
        for key, pair in swarm_spec.differences(seen["before"], after).items()
    }
    lines = [f"{key}: {old} -> {new}" for key, (old, new) in changes.items()]
    diff = Diff(
        before={key: old for key, (old, _new) in changes.items()},
        after={key: new for key, (_old, new) in changes.items()},
    )
    return UpdatedSettings(bool(changes), lines, diff)


@calls.add(
    supports_check_mode=True,
    errors=(EngineError, ValueError),
    failure="the project's stacks cannot be recorded: {error}. Repeat the run.",
)
def record_owners(
    engine: Engine, check_mode: bool, *, wanted: Mapping[str, str], seen: Mapping[str, str] = EMPTY
) -> Changed:
    """Record which projects own the cluster and its stacks. `seen` is what the run has read.

    Each record is a Swarm config that no service mounts, so no task restarts.
    """
    if check_mode:
        return Changed(not wanted.items() <= seen.items())
    return Changed(retried(partial(store_owners, engine, wanted, seen)))


main = calls.serve

if __name__ == "__main__":
    main()
