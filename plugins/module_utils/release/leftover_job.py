# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Remove the job that an interrupted release has left, once it has ended."""

from __future__ import annotations

import time
from collections.abc import Callable

from ..engine.client import Engine, stack_filter
from ..model.task_presence import still_there
from ..rollout.snapshot import is_job
from .services import ServiceError, wait

SECONDS = 300


def remove(
    engine: Engine,
    stack: str,
    service: str,
    keep: Callable[[], None],
    seconds: float = SECONDS,
    dry: bool = False,
) -> list[str]:
    """Return the report, which is empty without such a job. An ordinary service goes at once.

    The job has `seconds` to end, and its containers as long to go. Raises ServiceError after
    that, EngineError, and what `keep` raises.
    """
    name = f"{stack}_{service}"
    services = engine.get("/services", filters=stack_filter(stack))
    job = next((entry for entry in services if entry["Spec"]["Name"] == name), None)
    if job is None:
        return []
    if dry:
        return [f"{name} of an earlier run would be removed"]

    def complaint() -> str:
        # No API filter finds the tasks of a removed service.
        left = still_there(engine.get("/tasks"), engine.get("/nodes"), [job["ID"]])
        return f"{name} of an earlier run is still running" if left else ""

    if is_job(job) and wait(complaint, time.monotonic() + seconds, keep):
        raise ServiceError(
            f"{name} of an earlier run is still running after {seconds} s, and must not be "
            f"stopped halfway. 'docker service logs {name}' on a manager tells what it does. When "
            "it has ended, run this again; if it hangs, end it yourself: 'docker service rm "
            f"{name}'."
        )
    engine.delete(f"/services/{job['ID']}")
    if wait(complaint, time.monotonic() + seconds, keep):
        raise ServiceError(f"{name} of an earlier run has not ended after {seconds} s.")
    return [f"{name} of an earlier run is removed"]
