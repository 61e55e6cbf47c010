# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _stack
short_description: "[PRIVATE] Prepare a stack's services and volumes for a release"
description: Runs on a manager.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from collections.abc import Mapping
from dataclasses import dataclass, replace
from functools import partial

from ..module_utils.engine.calls import Calls
from ..module_utils.engine.client import Engine, short_name, stack_filter
from ..module_utils.engine.signatures import EMPTY
from ..module_utils.engine.specs import update
from ..module_utils.engine.transient import retried
from ..module_utils.model.held import Hold, held_spec, resumed

calls = Calls()


@dataclass(frozen=True)
class Versions:
    changed: bool
    versions: dict[str, int]  # by short service name


@calls.add(failure="the replicas of the stack {stack}: {error}. Repeat the run.")
def hold(engine: Engine, *, stack: str, holds: Mapping[str, Hold] = EMPTY) -> Versions:
    """Give services their settings for an outage. Without `holds`, all get their own back."""
    return retried(partial(_apply_holds, engine, stack, holds))


def _apply_holds(engine: Engine, stack: str, holds: Mapping[str, Hold]) -> Versions:
    before = _read_versions(engine, stack)
    for name in before:
        path = f"/services/{stack}_{name}"
        if name in holds:
            # No pending task may stay: it would take the capacity that the release needs.
            replicas = min(holds[name].replicas, _count_placed(engine, f"{stack}_{name}"))
            update(engine, path, partial(held_spec, hold=replace(holds[name], replicas=replicas)))
        elif not holds:
            # This must be the release's last write: Swarm never schedules a pending task of an
            # earlier spec (swarmkit, manager/scheduler: noSuitableNode).
            update(engine, path, resumed)
    after = _read_versions(engine, stack)
    return Versions(after != before, after)


def _read_versions(engine: Engine, stack: str) -> dict[str, int]:
    return {
        short_name(stack, service["Spec"]["Name"]): service["Version"]["Index"]
        for service in engine.get("/services", filters=stack_filter(stack))
    }


def _count_placed(engine: Engine, service: str) -> int:
    filters = {"service": [service], "desired-state": ["ready", "running"]}
    return sum(bool(task.get("NodeID")) for task in engine.get("/tasks", filters=filters))


main = calls.serve

if __name__ == "__main__":
    main()
