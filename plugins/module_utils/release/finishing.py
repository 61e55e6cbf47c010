# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The manager's last work in a release: record it, prune what it replaced, and unlock."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Any

from ..engine import lock, specs
from ..engine.client import Engine, EngineError
from ..engine.transient import retried
from ..images import standby
from ..records import pipelines
from ..records import store as records
from . import cleanup

ENABLE = "traefik.enable"
KINDS = ("secret", "config")


@dataclass
class FinishCall:
    """The controller's call of the module _release_finish. A default skips its part."""

    stack: str
    folder: str
    record: dict[str, Any] | None = None  # the options of store.record
    pipeline: int = 0
    leaving: list[str] = field(default_factory=list)  # the services to remove
    keep: list[str] | None = None  # the secrets that pruning keeps
    lock_owner: Any = None
    withheld: list[str] = field(default_factory=list)  # the services that lose their routes
    unwatched: list[str] = field(default_factory=list)  # the manager watches these services

    @property
    def has_work(self) -> bool:
        return self != FinishCall(self.stack, self.folder)


def _without_routes(spec: dict[str, Any]) -> dict[str, Any]:
    """Return a service's spec that the edge ignores. A label restarts no task."""
    labels = {key: text for key, text in spec["Labels"].items() if key.lower() != ENABLE}
    return {**spec, "Labels": {**labels, ENABLE: "false"}}


def finish(engine: Engine, call: FinishCall, dry: bool) -> dict[str, Any]:
    """Do the parts of `call`, and return the module's result. Raises EngineError and OSError."""
    stack = call.stack
    result: dict[str, Any] = {}
    done: list[object] = []
    for name in call.withheld:
        retried(partial(specs.update, engine, f"/services/{stack}_{name}", _without_routes))
        done.append(name)
    if call.record:
        # An operator could mistake this temporary file for the stack's own.
        Path(call.folder, "rollout.json").unlink(missing_ok=True)
        result = retried(partial(records.record, engine, call.record, dry))
        done.append(result["changed"])
    if call.pipeline:
        done.append(retried(partial(pipelines.mark, engine, stack, call.pipeline, dry)))
    for name in call.leaving:
        done.append(retried(partial(specs.remove_service, engine, f"{stack}_{name}")))
    if call.keep is not None:
        done += retried(partial(cleanup.prune, engine, stack, KINDS, call.keep, dry))
    if call.lock_owner is not None:
        with suppress(EngineError):  # the task that unlocks tries again
            lock.give_back(engine, stack, call.lock_owner)
            result["unlocked"] = True
    if call.record and not dry:
        with suppress(EngineError):  # the next site.yml finds the missing images
            result["standby"] = standby.read(engine, stack)
    return {**result, "changed": any(done)}
