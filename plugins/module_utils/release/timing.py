# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The update settings of one rollout, and how long it may take."""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping
from typing import Any

from ..model import compose
from ..model.api import Api

# Seconds for what a plan does not name: pulling an image onto a node, a busy manager. And the least
# that is waited for any release.
SPARE_SECONDS, LEAST_SECONDS = 120.0, 300.0


def pace(
    document: Api, entries: Mapping[str, Api], canary_seconds: float = 0.0, serial: int = 0
) -> dict[str, dict[str, Any]] | None:
    """What to lay over a compose file for one rollout that goes at another pace than usual.

    With `canary_seconds` one task is updated and watched before the next, else `serial` tasks at
    once. Concerns what has more than one replica, or one on each node, and gets another image or
    configuration; None when nothing does, or when the usual pace is meant.
    """
    if not canary_seconds and not serial:
        return None
    other: dict[str, Any] = (
        {"parallelism": 1, "delay": f"{canary_seconds:g}s"}
        if canary_seconds
        else {"parallelism": serial}
    )
    overlay: dict[str, Any] = {}
    parsed = compose.parse(document).services
    for name, entry in entries.items():
        if entry["action"] != "changed" or not {"image", "config"} & set(entry["reasons"]):
            continue
        if parsed[name].mode != "global" and (entry["replicas_to"] or 0) < 2:
            continue
        usual = (document["services"][name].get("deploy") or {}).get("update_config") or {}
        overlay[name] = {"deploy": {"update_config": {**usual, **other}}}
    return {"services": overlay} if overlay else None


def seconds_needed(
    document: Api, entries: Mapping[str, Api], overlay: Api | None = None, nodes: int = 1
) -> int:
    """Seconds after which a good release must be done, at the pace of its plan.

    A service that is updated takes its tasks by so many at once (`parallelism`), each lot until its
    last task is healthy at the latest (start period, then interval x retries + timeout), then the
    delay, where old tasks stop first their time to stop too, and after the last lot the monitor's
    time. New tasks start all at once. A global service has as many as there are `nodes`. Nobody
    waits so long for a release that fails: that is said as soon as it is known.
    """
    most = 0.0
    for name, service in compose.parse(document).services.items():
        entry = entries.get(name)
        if entry is None or entry["action"] == "unchanged":
            continue
        pace = ((overlay or {}).get("services") or {}).get(name)
        update = compose.rollout(pace["deploy"]["update_config"]) if pace else service.update
        start = _start_seconds(service)
        tasks = service.replicas if service.mode == "replicated" else nodes
        at_once = 0 if entry["action"] == "new" else update.parallelism
        stop = service.stop_grace_period if update.order == "stop-first" else 0.0
        most = max(most, _lots(tasks, at_once) * (start + stop + update.delay) + update.monitor)
    return math.ceil(max(LEAST_SECONDS, most + SPARE_SECONDS))


def restart_seconds(services: Iterable[Api], nodes: int = 1) -> int:
    """As seconds_needed, for new tasks of services that run; each is the engine's entry.

    An image's own health check is not known here: what it may take has to fit into LEAST_SECONDS.
    """
    most = 0.0
    for service in services:
        spec = service["Spec"]
        container = spec["TaskTemplate"].get("ContainerSpec") or {}
        check, update = container.get("Healthcheck") or {}, spec.get("UpdateConfig") or {}
        interval, start_period, timeout = (
            check.get(key, 0) / 1e9 for key in ("Interval", "StartPeriod", "Timeout")
        )
        start = 5.0 + start_period + interval * check.get("Retries", 0) + timeout
        stop = 0.0
        if update.get("Order") != "start-first":
            stop = container.get("StopGracePeriod", 10e9) / 1e9
        mode = spec.get("Mode") or {"Replicated": {}}
        tasks = (mode["Replicated"] or {}).get("Replicas", 1) if "Replicated" in mode else nodes
        lots = _lots(tasks, update.get("Parallelism", 1))
        pause, monitor = (update.get(key, 0) / 1e9 for key in ("Delay", "Monitor"))
        most = max(most, lots * (start + stop + pause) + monitor)
    return math.ceil(max(LEAST_SECONDS, most + SPARE_SECONDS))


def _lots(tasks: int, at_once: int) -> int:
    """How many times tasks are replaced, `at_once` of them each time; 0 is all."""
    return math.ceil(tasks / at_once) if at_once else 1


def first_seconds(document: Api, entries: Mapping[str, Api]) -> int:
    """Seconds after which the first task of a good release must be healthy."""
    services = compose.parse(document).services
    touched = [s for n, s in services.items() if entries[n]["action"] != "unchanged"]
    return math.ceil(SPARE_SECONDS + max(map(_start_seconds, touched), default=0.0))


def _start_seconds(service: compose.Service) -> float:
    """Until a task is healthy at the latest."""
    check = service.healthcheck
    if not check or check.disabled or not check.test:
        return 5.0
    return 5.0 + check.start_period + check.interval * check.retries + check.timeout
