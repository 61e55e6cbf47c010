# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare a stack with its last release, replace a service's tasks, and wait for the result."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any

from ..engine import progress
from ..engine.client import Engine, EngineError, short_name, stack_filter
from ..engine.specs import update
from ..engine.waiting import attempts
from ..records.stored import Record, current_record, late_failure
from ..rollout import events, exits, time_limits, timing, verdict
from ..rollout.snapshot import Snapshot
from ..rollout.task_logs import read_crash_log
from ..stackfile import objects, relay
from . import changes, unjudged, volumes

PAUSE = 1.0  # the longest pause between two polls, in seconds


class ServiceError(Exception):
    """The work on a stack's services cannot go on. The text is for the user."""


def standing(
    engine: Engine,
    stack: str,
    records: Sequence[Record],
    running: Mapping[str, Any],
    secrets: Iterable[str],
) -> dict[str, Any] | None:
    """Return the short Comparison of a healthy stack with its own last release, as JSON.

    Returns None if a full comparison is needed. `secrets` are the names of all secrets in Swarm.
    """
    good = current_record(records)
    if not good or not good.get("compose") or not good.get("given_sha256"):
        return None
    existing, used = set(secrets), set(good["secrets"])
    if not used <= existing or unjudged.failing_urls(good) or late_failure(records):
        return None
    entries = changes.entries_of(good["compose"], running, good)
    if any(entry["action"] != "unchanged" for entry in entries.values()):
        return None
    try:
        # Earlier releases may have left secrets. Check labels: shop_eu's names begin like shop's.
        if left := {name for name in existing - used if objects.short_name(stack, name)}:
            own = engine.get("/secrets", filters=stack_filter(stack))
            if any(secret["Spec"]["Name"] in left for secret in own):
                return None
        snapshot = Snapshot.read(engine, stack_filter(stack))
    except EngineError:
        return None  # for example during a leader change
    if with_ended_workers(stack, good, snapshot):
        return None
    cluster = volumes.cluster_of(stack, snapshot.nodes, snapshot.services, snapshot.tasks)
    with_pins = volumes.pinned(stack, good["compose"], cluster)
    if with_pins != good["compose"] or volumes.unplaced(with_pins, cluster):
        return None
    versions = {name: int(entry["version"]) for name, entry in running.items()}
    settled = verdict.settled(verdict.Watch(stack, versions, started=snapshot.now), snapshot)
    relay_nodes = relay.placed_on(good["compose"])
    return settled and {
        "given_sha256": good["given_sha256"],
        "stands": True,
        **({"relay_nodes": relay_nodes} if relay_nodes else {}),
        "deploy_needed": False,
        "ill": {},
        "services": sorted(entries),
        "seconds_needed": timing.seconds_needed(good["compose"], entries),
        "settled": settled,
    }


def with_ended_workers(stack: str, good: Record | None, snapshot: Snapshot) -> list[str]:
    """Return the short names of the services with a task that has exited with 0, but should run."""
    return [
        name
        for name, service in snapshot.by_short_name(stack).items()
        if exits.ended_workers(service, snapshot.tasks_of(service), exits.recorded_at(good))
    ]


def roll(engine: Engine, service_id: str) -> None:
    """Make Swarm replace all tasks of a service, following its update settings."""
    update(engine, f"/services/{service_id}", exits.forced)


def choose(stack: str, wanted: Sequence[str] | None, snapshot: Snapshot) -> dict[str, Any]:
    """Return the `wanted` services (short or full names), or else all, by short name.

    Raises ServiceError for a name that none of them has.
    """
    services = {short_name(stack, s["Spec"]["Name"]): s for s in snapshot.services}
    names = sorted({short_name(stack, name) for name in wanted or services})
    if unknown := [name for name in names if name not in services]:
        raise ServiceError(
            f"the stack {stack} has no service {', '.join(unknown)}: it has "
            f"{', '.join(sorted(services)) or 'none at all'}."
        )
    return {name: services[name] for name in names}


def roll_over(
    engine: Engine,
    stack: str,
    service: Mapping[str, Any],
    name: str,
    timeout: float | None,
    keep: Callable[[], None],
    watches: bool = True,
) -> str:
    """Replace the tasks of one service, wait for its verdict, and return a summary line.

    Raises ServiceError unless it converges within `timeout` seconds (None: as long as its own
    settings need), with the last lines of the log of the task that explains it.
    """
    if timeout is None:
        timeout = time_limits.restart_seconds([service], len(engine.get("/nodes")))
    roll(engine, service["ID"])
    watch = verdict.Watch(stack=stack, wanted=[name], started=time.time(), watches=watches)
    final: dict[str, verdict.Result] = {}
    rollout = events.Rollout(stack, watches)
    snapshot: Snapshot | None = None

    def complaint() -> str:
        nonlocal snapshot
        snapshot = Snapshot.read(engine, stack_filter(stack))
        final.update(watch.evaluate(snapshot))
        rollout.report(final, snapshot)
        return rollout.status(final)

    wait(complaint, time.monotonic() + timeout, keep)
    result = final.get(name)
    text = verdict.describe(name, result, watch.seconds(name)) if result else f"{name}: no answer"
    if result is None or not result.converged:
        task = snapshot.task(result.failed_task) if snapshot and result else None
        log = read_crash_log(engine, task).lines
        lines = [f"{text}. The services after it were left alone."]
        raise ServiceError("\n".join(lines + [f"    {name} | {line}" for line in log]))
    return text


def wait(
    condition: Callable[[], str], deadline: float, keep: Callable[[], None] = lambda: None
) -> str:
    """Poll `condition` until it returns "" or the deadline passes, and return its last text.

    An EngineError counts as "not yet", because a leader change interrupts the API for a few
    seconds. `keep` is called in every round (`lock.Renewal.keep`).
    """
    complaint = ""
    for last in attempts(deadline - time.monotonic(), PAUSE):
        keep()
        try:
            complaint = condition()
        except EngineError as error:
            complaint = f"a manager does not respond: {error}"
        if not complaint or last:
            break
        progress.status(complaint)
    return complaint
