# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""How long a rollout may take, as far as that needs no stack file."""

from __future__ import annotations

import math
from collections.abc import Iterable

from ..model.api import Api

# SPARE_SECONDS covers delays outside the plan, such as image pulls or a busy manager. LEAST_SECONDS
# is the minimum timeout of any release.
SPARE_SECONDS, LEAST_SECONDS = 120.0, 300.0


def restart_seconds(services: Iterable[Api], nodes: int = 1) -> int:
    """Like timing.seconds_needed, but for restarting services, given as the engine's entries.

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
        batches = batch_count(tasks, update.get("Parallelism", 1))
        pause, monitor = (update.get(key, 0) / 1e9 for key in ("Delay", "Monitor"))
        most = max(most, batches * (start + stop + pause) + monitor)
    return math.ceil(max(LEAST_SECONDS, most + SPARE_SECONDS))


def batch_count(tasks: int, at_once: int) -> int:
    """Return the number of batches of `at_once` tasks; 0 means all tasks in one batch."""
    return math.ceil(tasks / at_once) if at_once else 1
