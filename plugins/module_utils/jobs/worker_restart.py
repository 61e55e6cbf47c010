# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Start a Compose service without `restart` again, if it was a worker and has exited with 0."""

from __future__ import annotations

import logging

from ..engine import lock
from ..engine.client import Engine, stack_filter
from ..engine.specs import update_if_unchanged
from ..model.run_labels import labels_of
from ..model.workers import UNDECLARED
from ..records.stored import current_record, read_records
from ..rollout import exits

LOG = logging.getLogger(__name__)


def tick(engine: Engine, now: float) -> None:
    """Restart the ended workers. Of several managers, one succeeds. Raises EngineError."""
    for service in engine.get("/services", filters={"label": [UNDECLARED]}):
        tasks = engine.get("/tasks", filters={"service": [service["ID"]]})
        # A forced update would also replace the running tasks, with the files that they wrote.
        if not tasks or any(task["DesiredState"] in ("ready", "running") for task in tasks):
            continue
        # A run of a scheduled job has the labels of its service, but no stack.
        if not (stack := labels_of(service).get(exits.STACK_LABEL)):
            continue
        good = current_record(read_records(engine.get("/configs", filters=stack_filter(stack))))
        if not exits.ended_workers(service, tasks, exits.recorded_at(good)):
            continue
        if any(held.stack == stack and held.end > now for held in lock.find_all(engine)):
            continue
        path = f"/services/{service['ID']}"
        if update_if_unchanged(engine, path, service, exits.forced(service["Spec"])):
            LOG.info("%s had exited with 0, and is started again", service["Spec"]["Name"])
