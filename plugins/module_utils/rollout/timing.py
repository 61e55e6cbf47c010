# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The update settings of one rollout, and how long it may take."""

from __future__ import annotations

import math
from collections.abc import Mapping
from typing import Any

from ..model.api import Api
from ..stackfile import compose
from .time_limits import LEAST_SECONDS, SPARE_SECONDS, batch_count


def pace(
    document: Api, entries: Mapping[str, Api], canary_seconds: float = 0.0, serial: int = 0
) -> dict[str, dict[str, Any]] | None:
    """Return a compose overlay with the update settings for a canary or serial rollout.

    With `canary_seconds`, each task is watched before the next is updated; else `serial` tasks are
    updated at once. The overlay covers global and multi-replica services whose image or
    configuration changes. It is None without such a service, or without either option.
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
    """Return the timeout in seconds for a good release, from its update settings.

    Tasks are updated in batches of `parallelism`. A batch takes the longest time to become healthy
    (start period + interval x retries + timeout), the delay and, with stop-first, the stop grace
    period. The monitor time follows the last batch. A new service starts all tasks at once, and a
    global one has `nodes` tasks. A failure is reported as soon as it is known, before the timeout.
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
        most = max(
            most, batch_count(tasks, at_once) * (start + stop + update.delay) + update.monitor
        )
    return math.ceil(max(LEAST_SECONDS, most + SPARE_SECONDS))


def first_seconds(document: Api, entries: Mapping[str, Api]) -> int:
    """Seconds after which the first task of a good release must be healthy."""
    services = compose.parse(document).services
    touched = [s for n, s in services.items() if entries[n]["action"] != "unchanged"]
    return math.ceil(SPARE_SECONDS + max(map(_start_seconds, touched), default=0.0))


def _start_seconds(service: compose.Service) -> float:
    """Return the longest time that a task may take to become healthy."""
    check = service.healthcheck
    if not check or check.disabled or not check.test:
        return 5.0
    return 5.0 + check.start_period + check.interval * check.retries + check.timeout
