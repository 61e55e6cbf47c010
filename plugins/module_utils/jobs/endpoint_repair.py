# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The program with which the leader repairs lost endpoints, one task at a time.

The timer of the scheduled jobs calls `tick`. A check takes longer than the jobs may wait, so it
runs as a unit of its own.
"""

from __future__ import annotations

import logging
import time
from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path

from ..engine import lock
from ..engine.client import Engine, EngineError, epoch
from ..engine.commands import run
from ..engine.specs import update_if_unchanged
from ..model.placement import Node, node_from_api
from . import endpoint_calls, endpoint_node
from . import endpoint_plan as plan
from .endpoint_node import Stop
from .endpoint_plan import Task, Views
from .endpoint_state import Outcome, Record, Repair, read_record, save
from .state import ConflictError

CHECKED = Path("/run/swarm-endpoints.checked")  # touched by a check that leaves nothing open
# Gossip repairs many losses by itself, in its full exchange every 30 s.
CONFIRM_SECONDS = 35
SETTLE_SECONDS = 60  # A check this long after the swarm's last change is the last one for it.
SWEEP_SECONDS = 900  # between two checks of a swarm that does not change
ROUNDS = 20
LOG = logging.getLogger(__name__)


@dataclass(frozen=True)
class Swarm:
    nodes: list[Node]
    tasks: list[Task]
    changed: float  # when a node or a task last changed


def read_swarm(engine: Engine, own_id: str) -> Swarm | None:
    """Return the swarm, or None if this node is not its leader or a playbook holds a lock."""
    nodes = engine.get("/nodes")
    leaders = [node["ID"] for node in nodes if (node.get("ManagerStatus") or {}).get("Leader")]
    if leaders != [own_id] or any(held.end > time.time() for held in lock.find_all(engine)):
        return None
    running = engine.get("/tasks", filters={"desired-state": ["running"]})
    up = {node["ID"] for node in nodes if node["Status"]["State"] != "down"}
    tasks = [one for one in plan.serving_tasks(engine.get("/services"), running) if one.node in up]
    times = [epoch(node["UpdatedAt"]) for node in nodes] + [task.since for task in tasks]
    return Swarm([node_from_api(node) for node in nodes], tasks, max(times))


def is_due(engine: Engine, own_id: str) -> bool:
    """Return whether there is a reason to ask all nodes. This only reads from the own engine."""
    if not (swarm := read_swarm(engine, own_id)):
        return False
    checked = CHECKED.stat().st_mtime if CHECKED.exists() else 0
    if checked < max(swarm.changed + SETTLE_SECONDS, time.time() - SWEEP_SECONDS):
        return True
    view = endpoint_node.respond(engine)
    return any(plan.lacks(view, task) for task in swarm.tasks)


def tick(engine: Engine, own_id: str) -> None:
    """Start a check if one is due and none is running. Raises EngineError."""
    if is_due(engine, own_id):
        run(["systemctl", "start", "--no-block", "swarm-endpoints.service"])


@dataclass
class Check:
    """One run of the program. `suspects` has the time at which each task was first seen lost."""

    engine: Engine
    own_id: str
    suspects: dict[str, float] = field(default_factory=dict)

    def run(self) -> None:
        """Look and repair until nothing is left to do. Raises ConflictError and EngineError."""
        CHECKED.unlink(missing_ok=True)
        for _round in range(ROUNDS):
            swarm = read_swarm(self.engine, self.own_id)
            if not swarm or not (pause := self._round(swarm, read_record(self.engine))):
                return
            time.sleep(pause)

    def _round(self, swarm: Swarm, record: Record) -> float:
        """Return the seconds until the next round, or 0 after the last one."""
        began, active = time.time(), record.active
        is_late = bool(active and began > active.started + plan.REPLACEMENT_SECONDS)
        new = plan.successor(active, swarm.tasks) if active else None
        if active and not (new or is_late):
            return 5
        views = self._look(swarm, record)
        lost = [task for task in swarm.tasks if plan.is_lost(task, views)]
        # A repair that the last check has postponed needs no second confirmation.
        recent = (one for one in record.postponed if one.started > began - 2 * SETTLE_SECONDS)
        known = {one.task: one.started - CONFIRM_SECONDS for one in recent} | self.suspects
        self.suspects = {task.id: known.get(task.id, time.time()) for task in lost}
        confirmed = [task for task in lost if self.suspects[task.id] <= began - CONFIRM_SECONDS]
        if active:
            if new and plan.is_intact(new, views):
                active.outcome = Outcome.REPAIRED
            elif is_late or new in confirmed:
                active.outcome, active.detail = Outcome.FAILED, "no new task got an endpoint"
            else:
                return 15
            LOG.info("%s on %s: %s", active.service, active.node, active.outcome.value)
        record.postponed = [one for one in record.postponed if one.task in self.suspects]
        self._repair_one(confirmed, views, record)
        save(self.engine, record)
        if record.active:
            return 5
        if len(confirmed) < len(lost):
            return CONFIRM_SECONDS
        # Swarm does not report when a task that it already counts as running turns healthy.
        is_complete = all(
            plan.is_healthy(task, views) for task in swarm.tasks if task.node in views
        )
        if is_complete and not (lost or record.unchecked):
            CHECKED.touch()
        return 0

    def _look(self, swarm: Swarm, record: Record) -> Views:
        endpoint_calls.remove_services(self.engine)  # those of a leader that failed in a check
        nodes = [node for node in swarm.nodes if node.available or node.node_id == self.own_id]
        views = endpoint_calls.call(self.engine, self.own_id, nodes)
        record.unchecked = sorted(node.name for node in nodes if node.node_id not in views)
        return views

    def _repair_one(self, lost: Sequence[Task], views: Views, record: Record) -> None:
        """Replace the first task that may go. Tasks that serve no node come first."""
        for seen in sorted(lost, key=lambda task: plan.is_listed(task, views)):
            # A release may have begun while the nodes responded.
            if not (swarm := read_swarm(self.engine, self.own_id)):
                return
            if not (task := next((one for one in swarm.tasks if one.id == seen.id), None)):
                continue
            node, now = next(one for one in swarm.nodes if one.node_id == task.node), time.time()
            repair = Repair(task.id, task.name, task.slot, node.name, int(now), Outcome.REPLACING)
            record.postponed = [one for one in record.postponed if one.task != task.id]
            reason = (
                plan.obstacle(task, swarm.tasks, swarm.nodes, views)
                or plan.exhausted(task, record.repairs, now)
                or plan.unreplaced(task, record.repairs, swarm.tasks, now)
            )
            if not reason:
                # The write comes first: it fails on a leader that has lost its quorum.
                record.repairs.insert(0, repair)
                save(self.engine, record)
                by_update = plan.needs_update(task, swarm.tasks, views)
                if not (reason := self._replace(task, node, by_update)):
                    LOG.info("%s on %s: replacing task %s", task.name, node.name, task.id)
                    return
                record.repairs.remove(repair)
            repair.outcome, repair.detail = Outcome.POSTPONED, reason
            record.postponed.append(repair)
            LOG.warning("%s on %s: postponed, because %s", task.name, node.name, reason)

    def _replace(self, task: Task, node: Node, by_update: bool) -> str:
        """Return why the task was not stopped. An unresponsive node may have stopped it."""
        if not by_update:
            expires = time.time() + endpoint_calls.STOP_SECONDS
            order = Stop(task.name, task.container, expires, task.grace_seconds)
            views = endpoint_calls.call(self.engine, self.own_id, [node], order)
            return views[task.node].refusal if views else ""
        spec, path = task.service["Spec"], f"/services/{task.service['ID']}"
        template = spec["TaskTemplate"]
        forced = {
            **spec,
            "TaskTemplate": {**template, "ForceUpdate": template.get("ForceUpdate", 0) + 1},
        }
        return (
            ""
            if update_if_unchanged(self.engine, path, task.service, forced)
            else "its service has changed"
        )


def main() -> None:
    logging.basicConfig(level=logging.INFO, format="%(message)s")
    engine = Engine()
    try:
        Check(engine, engine.get("/info")["Swarm"]["NodeID"]).run()
    except ConflictError:
        LOG.info("Another manager has taken over.")
    except EngineError as error:
        LOG.warning("The check ended early, and the timer will repeat it: %s", error)


if __name__ == "__main__":
    main()
