# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The rules that give one service its verdict from one snapshot.

They follow swarmkit's update and restart supervisors. Each rule has a row in the unit tests.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from enum import Enum

from ..model.api import Api
from ..model.task_presence import GONE, is_there
from . import exits, replicas
from .snapshot import (
    Snapshot,
    changed_at,
    created_at,
    has_failed,
    is_job,
    mode_of,
    monitor_seconds,
    newest_by_slot,
    slot_of,
    state_of,
    update_status,
)
from .task_failure import error_of, last_failure

# A task's age is ignored if its node's clock is more seconds than this ahead of the manager's.
CLOCK_SKEW = 5.0
# After a task has stopped, a release waits this many seconds for Swarm to schedule a pending one.
SCHEDULER_DELAY = 2.0
ALL_RUN = "all tasks run"
WORK_ENDED = "its work has ended"


class Verdict(str, Enum):
    """The state of a service after a release, from the worst to the best."""

    FAILED = "failed"
    ROLLED_BACK = "rolled_back"
    PAUSED = "paused"
    PENDING = "pending"
    CONVERGED = "converged"

    def __str__(self) -> str:
        return self.value

    @classmethod
    def worst(cls, verdicts: Iterable[Verdict]) -> Verdict:
        """Return the worst of `verdicts`, or CONVERGED if there are none."""
        return min(verdicts, key=list(cls).index, default=cls.CONVERGED)


@dataclass(frozen=True)
class Result:
    """The verdict on one service. It is `final` if waiting cannot improve it."""

    verdict: Verdict
    final: bool
    desired: int
    running: int
    message: str
    nodes: tuple[str, ...] = ()
    image: str = ""
    update_state: str | None = None
    last_error: str | None = None
    failed_task: str | None = None  # the ID of the task behind `last_error`, if it has a log
    # Only a failed task's node knows the details. If that node is ready, these are the container's
    # ID and the host name, or the task's ID and the host name after a failed pull.
    ended: tuple[str, str] | None = None
    unpulled: tuple[str, str] | None = None
    done_task: str | None = None  # the ID of a job's last completed task
    placeless: bool = False  # whether every missing task waits for a suitable node
    stranded: bool = False  # the release has not touched it, and it waits for a node that is down
    monitored_until: float = 0.0  # when the wait should end, if only time is missing
    unwatched: bool = False  # it has converged only because the watch is skipped

    @property
    def converged(self) -> bool:
        return self.verdict == Verdict.CONVERGED


@dataclass(frozen=True)
class Evidence:
    """What the caller knows about a service beyond the snapshot."""

    unchanged: bool = False  # the deployment did not touch it, so its update status is stale
    rollback_reason: str | None = None
    settle: float = 3.0  # how many seconds new tasks must have run
    keeps_failing: bool = False
    # With either of these, `settle` also applies to an update that Swarm calls completed.
    had_failures: bool = False
    lacks_health_check: bool = False
    since: float = 0.0  # tasks that ended earlier do not explain why the service is not ready yet
    excuses_outage: bool = False  # replicas may be missing if they wait for a node that is down
    awaits_monitor: bool = True  # an update counts only once Swarm calls it completed


def evaluate(service: Api, snapshot: Snapshot, evidence: Evidence) -> Result:
    """Return the verdict on a service."""
    current = [task for task in snapshot.tasks_of(service) if task["ID"] in snapshot.current]
    return _Evaluation(service, current, snapshot, evidence).result()


def evaluate_strength(service: Api, snapshot: Snapshot, settle: float) -> Result:
    """Return the verdict on whether enough tasks run, whatever spec they have."""
    return _Evaluation(service, [], snapshot, Evidence(unchanged=True, settle=settle)).result()


class _Evaluation:
    """Sorts a service's tasks, and applies the rules. `current` tasks have the present spec."""

    def __init__(
        self, service: Api, current: Sequence[Api], snapshot: Snapshot, evidence: Evidence
    ) -> None:
        self.service, self.current = service, current
        self.snapshot, self.evidence = snapshot, evidence
        self.tasks = snapshot.tasks_of(service)
        self.update = update_status(service)
        self.state = None if evidence.unchanged else self.update.get("State")
        self.is_monitored = self.state == "updating" and evidence.awaits_monitor
        # An update that paused earlier leaves tasks of two specs, and both serve.
        self.counted = self.tasks if evidence.unchanged else current
        # A worker's completed run stands for its slot, also in the pause before the next one.
        runs = exits.ended_runs(service, self.counted)
        self.runs = {slot_of(run): run for run in runs if run.get("NodeID") in snapshot.ready_nodes}
        if is_job(service):
            self.one_off: list[Api] = []
            self.good = replicas.completed_job_tasks(service, self.counted)
        else:
            self.one_off = replicas.completed_one_off_tasks(service, self.counted)
            running = list(filter(snapshot.is_running, self.counted))
            pausing = [run for slot, run in self.runs.items() if slot not in map(slot_of, running)]
            self.good = running + pausing or self.one_off
        self.replicas = replicas.count(service, self.good, snapshot)
        outdated = self._outdated_tasks()
        self.frozen = [task for task in outdated if self._is_frozen(task)]
        self.to_replace = [task for task in outdated if task not in self.frozen]

    def result(self) -> Result:
        """Apply the first rule that matches."""
        message, reason = self.update.get("Message") or "", self.evidence.rollback_reason
        if self.state == "rollback_completed":
            text = reason or message or "the update was rolled back"
            return self._explained(Verdict.ROLLED_BACK, text, final=True)
        if self.state == "rollback_paused":
            text = f"the rollback itself stopped: {message}"
            return self._explained(Verdict.PAUSED, text, final=True)
        if self.state == "rollback_started":
            # The caller waits for the rollback's end, so that no task moves when it reports.
            return self._explained(
                Verdict.ROLLED_BACK, f"is being rolled back: {reason or message}"
            )
        if self.state and exits.has_crashed_in_update(self.service, self.current):
            return self._explained(Verdict.FAILED, "a new task has crashed", final=True)
        # Swarm takes the end of one-off work for a failure, and pauses the update.
        if self.one_off and self.replicas.as_desired:
            ended = self._plain(Verdict.CONVERGED, WORK_ENDED, final=True)
            return replace(ended, desired=0, running=0, nodes=())
        has_only_runs = self.runs and not any(has_failed(t, self.service) for t in self.current)
        if self.state == "paused" and not (has_only_runs and self.replicas.as_desired):
            return self._explained(Verdict.PAUSED, message or "the update is paused", final=True)
        if self.replicas.as_desired and not self.to_replace and not self.is_monitored:
            return self._at_full_strength()
        if note := self._outage_note():
            result = self._at_full_strength(note)
            return replace(result, final=False) if self._capacity_is_being_freed() else result
        if self.replicas.no_node_reason:
            return self._unscheduled(self.replicas.no_node_reason, placeless=True)
        stays_short = self.replicas.has_missing and self.state != "updating"
        if stays_short and (cause := replicas.no_restart_reason(self.service, self.current)):
            return self._explained(Verdict.FAILED, cause, final=True)
        if self.evidence.keeps_failing:
            return self._explained(Verdict.FAILED, "its tasks keep failing", final=True)
        return self._unfinished()

    def _outage_note(self) -> str:
        """Name the missing replicas, if all others run and these wait for a node that is down."""
        is_done = self.good and not self.to_replace and self.state != "updating"
        if (
            not (is_done and self.evidence.excuses_outage)
            or mode_of(self.service)[0] != "Replicated"
        ):
            return ""
        waiting = {
            slot_of(task)
            for task in self.current
            if state_of(task) == "pending" and error_of(task)
            if task.get("DesiredState") in ("ready", "running")
        } - set(map(slot_of, self.good))
        if not waiting or len(waiting) != self.replicas.desired - self.replicas.running:
            return ""
        if not (nodes := replicas.awaited_nodes(self.service, len(waiting), self.snapshot)):
            return ""
        names = ", ".join(f"{self.service['Spec']['Name']}.{slot}" for slot in sorted(waiting))
        verb = "is" if len(nodes) == 1 else "are"
        return f"missing until {' and '.join(nodes)} {verb} back: {names}; the other tasks run"

    def _capacity_is_being_freed(self) -> bool:
        """Return whether any task of the stack is stopping, or has just stopped.

        A task holds its CPU and memory reservations until it has stopped. A pending replica may be
        waiting for those, and not for the node that is down.
        """
        now = self.snapshot.now
        return any(
            is_there(task) or -CLOCK_SKEW <= now - changed_at(task) < SCHEDULER_DELAY
            for task in self.snapshot.tasks
            if task.get("DesiredState") in ("shutdown", "remove")
            if task.get("NodeID") in self.snapshot.ready_nodes
        )

    def _at_full_strength(self, state: str = ALL_RUN) -> Result:
        evidence = self.evidence
        doubtful = evidence.had_failures or evidence.lacks_health_check
        proven = is_job(self.service) or (self.state == "completed" and not doubtful)
        unproven = (task for task in self.good if slot_of(task) not in self.runs)
        ages = (self.snapshot.now - changed_at(task) for task in unproven)
        if proven or not any(-CLOCK_SKEW <= age < evidence.settle for age in ages):
            return self._plain(Verdict.CONVERGED, state + self._leftover_note(), final=True)
        text = f"{state}, but not for long yet"
        if evidence.had_failures:
            text += ", and some of this release ended before"
            return self._explained(Verdict.PENDING, text)
        return self._plain(Verdict.PENDING, text)

    def _unfinished(self) -> Result:
        """Return the verdict that stands if the time runs out now."""
        # A slot's newest task may belong to a rolled-back release, beside an older task that runs.
        served = {slot_of(task) for task in self.counted if self.snapshot.is_running(task)}
        unserved = {s: task for s, task in newest_by_slot(self.counted).items() if s not in served}
        stuck = [
            task for task in unserved.values() if state_of(task) == "pending" and error_of(task)
        ]
        if stuck:
            return self._unscheduled(error_of(stuck[0]), placeless=len(stuck) == len(unserved))
        recent = (task for task in self.counted if changed_at(task) >= self.evidence.since)
        if any(has_failed(task, self.service) for task in recent if slot_of(task) in unserved):
            return self._explained(Verdict.FAILED, "its tasks fail")
        if self.to_replace and not unserved:
            return self._plain(Verdict.PENDING, "is not done yet")
        if self.replicas.has_surplus and self.state != "updating":
            return self._plain(Verdict.PENDING, "has more running tasks than desired")
        text = "is being updated" if self.state == "updating" else "not all tasks run yet"
        if states := sorted({state_of(task) for task in unserved.values()}):
            text += f"; others are {', '.join(states)}"
        return self._explained(Verdict.PENDING, text)

    def _unscheduled(self, reason: str, placeless: bool) -> Result:
        result = self._explained(Verdict.PENDING, f"waits for a suitable node: {reason}")
        return replace(result, placeless=placeless)

    def _plain(self, verdict: Verdict, message: str, final: bool = False) -> Result:
        """Return a result that names no failed task."""
        serving = sum(map(self.snapshot.is_running, self.to_replace))
        if serving and verdict != Verdict.CONVERGED:
            message += f"; {serving} of the release before it still run"
        if verdict == Verdict.PENDING and (lost := self._lost_nodes()):
            message += f"; it has tasks on {', '.join(lost)}, which the swarm does not reach"
        has_completed = is_job(self.service) and self.good
        return Result(
            verdict=verdict,
            final=final,
            desired=self.replicas.desired,
            running=0 if self.good is self.one_off else self.replicas.running,
            message=message,
            nodes=tuple(self._host_names(self.good)),
            image=self.service["Spec"]["TaskTemplate"].get("ContainerSpec", {}).get("Image", ""),
            update_state=self.update.get("State"),
            done_task=max(self.good, key=created_at)["ID"] if has_completed else None,
            monitored_until=0.0 if final else self._monitored_until(),
        )

    def _explained(self, verdict: Verdict, message: str, final: bool = False) -> Result:
        """Return a result that names the failed task, if there is one."""
        result = self._plain(verdict, message, final)
        tasks, reason = self.tasks if self.state else self.current, self.evidence.rollback_reason
        since = 0.0 if final else self.evidence.since
        tasks = [task for task in tasks if state_of(task) not in GONE or changed_at(task) >= since]
        failure = last_failure(self.service, tasks, reason, self.snapshot.shown_names)
        if not failure:
            return result
        host = self.snapshot.ready_nodes.get(failure.node_id)
        return replace(
            result,
            last_error=failure.text,
            failed_task=failure.task_id if failure.container_id else None,
            ended=(failure.container_id, host) if failure.container_id and host else None,
            unpulled=(failure.task_id, host) if failure.lacks_image and host else None,
        )

    def _monitored_until(self) -> float:
        if not (self.good and self.replicas.as_desired):
            return 0.0
        wait = monitor_seconds(self.service) if self.is_monitored else self.evidence.settle
        return max(map(changed_at, self.good)) + wait

    def _outdated_tasks(self) -> list[Api]:
        """Return the tasks of earlier specs that Swarm still keeps."""
        if self.evidence.unchanged or is_job(self.service):
            return []
        kept = (task for task in self.tasks if task.get("DesiredState") == "running")
        return [task for task in kept if state_of(task) not in GONE and task not in self.current]

    def _is_frozen(self, task: Api) -> bool:
        """Return whether updates skip the task, as they do for a global one on a paused node."""
        return mode_of(self.service)[0] == "Global" and any(
            (node.get("Spec") or {}).get("Availability") == "pause"
            for node in self.snapshot.nodes
            if node["ID"] == task.get("NodeID")
        )

    def _lost_nodes(self) -> list[str]:
        """Return the unreachable nodes with a current task. An update keeps waiting for those."""
        used = {task.get("NodeID", "") for task in self.current if state_of(task) not in GONE}
        lost = used - set(self.snapshot.ready_nodes)
        return sorted({self.snapshot.shown_names.get(node, "") for node in lost} - {""})

    def _leftover_note(self) -> str:
        if self.frozen:
            names = self.snapshot.shown_names
            hosts = ", ".join(sorted({names.get(task["NodeID"], "?") for task in self.frozen}))
            return f"; the task of the release before stays on {hosts} (paused)"
        state, since = self.update.get("State"), self.update.get("StartedAt", "?")
        if self.evidence.unchanged and state not in (None, "completed", "updating"):
            return f"; an earlier update is {state.replace('_', ' ')} since {since}"
        return ""

    def _host_names(self, tasks: Iterable[Api]) -> list[str]:
        return sorted(self.snapshot.node_names.get(task.get("NodeID", ""), "?") for task in tasks)
