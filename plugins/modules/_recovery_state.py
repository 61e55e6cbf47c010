#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _recovery_state
short_description: "[PRIVATE] Record the progress of a recovery, and remove its services"
description: Runs on a manager. A call removes services first, and then writes the record.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import time
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass

from ..module_utils.credential.plan import REGISTRY
from ..module_utils.engine import recovery_record
from ..module_utils.engine.calls import Calls
from ..module_utils.engine.client import LOCK_LABEL, Engine, EngineError, stack_filter
from ..module_utils.engine.host import STACK_LABEL
from ..module_utils.engine.recovery_record import Record, is_placeholder
from ..module_utils.model.api import Api
from ..module_utils.model.run_labels import RUN_STACK, labels_of
from ..module_utils.records.stored import current_record, read_records
from ..module_utils.recovery.mounted import loader_of

AGAIN = "Wait until it has ended. Then run recover.yml again, with the same options."
FAILURE = "the recovery cannot go on: {error}"
WHOLE_STACK = ("services", "configs", "secrets")

calls = Calls()


@dataclass(frozen=True)
class Progress:
    changed: bool
    record: Record
    running: dict[str, Api]  # each stack's last good release


@dataclass(frozen=True)
class Cluster:
    record: Record
    nodes: list[Api]
    loaders: dict[str, Api]  # by service; they may have passwords


@calls.add(failure=FAILURE)
def read(engine: Engine) -> Progress:
    return progress(engine, changed=False)


@calls.add(failure=FAILURE)
def describe(engine: Engine) -> Cluster:
    record = load(engine) or Record()
    specs = [service["Spec"] for service in engine.get("/services")]
    loaders: dict[str, Api] = {spec["Name"]: loader_of(spec) for spec in specs}
    return Cluster(record, engine.get("/nodes"), loaders)


@calls.add(failure=FAILURE)
def begin(
    engine: Engine,
    *,
    project: str,
    anew: bool,
    changes: Mapping[str, object],
    reopen: Sequence[str],
) -> Progress:
    """Begin or continue a recovery, if the swarm is still as the plan has found it.

    With `anew`, the record of a rehearsal keeps only its time. The stacks in `reopen` lose their
    services, and await their data again.
    """
    found = load(engine)
    if anew and not found:
        running = sorted({stack_of(service) for service in engine.get("/services")} - {""})
        if running:
            raise EngineError(0, f"this cluster runs {', '.join(running)}, so it is not empty.")
    else:
        earlier = require_rehearsal(found) if anew else require_record(found)
        if reopen:
            reject_live(reopen, {*earlier.done, *released(engine, earlier)})
    if reopen:
        remove(engine, ["services"], reopen)

    def begun(record: Record) -> Record:
        if anew:
            now = int(time.time())  # a volume's time has whole seconds
            record = Record(began=record.began or now, since=now, replaces=bool(record.began))
        return record.reopened(reopen).merged(changes)

    return progress(engine, store(engine, begun, project) or bool(reopen))


@calls.add(failure=FAILURE)
def amend(engine: Engine, *, changes: Mapping[str, object]) -> Progress:
    """`changes` are fields of the record. Lists are added to the recorded ones."""
    require_record(load(engine))
    return progress(engine, store(engine, lambda record: record.merged(changes)))


@calls.add(failure=FAILURE)
def discard_stack(engine: Engine, *, stack: str) -> Progress:
    """Remove a stack with its records and secrets, so that it awaits its data again."""
    reject_live([stack], require_record(load(engine)).done)
    remove(engine, WHOLE_STACK, [stack])
    store(engine, lambda record: record.reopened([stack]))
    return progress(engine, changed=True)


@calls.add(failure=FAILURE)
def discard_rehearsal(engine: Engine) -> Progress:
    """Remove all stacks but the registry."""
    require_rehearsal(load(engine))
    remove(engine, WHOLE_STACK)
    return progress(engine, changed=True)


def require_record(record: Record | None) -> Record:
    if not record:
        raise EngineError(0, "this swarm has no record of a recovery.")
    return record


def require_rehearsal(record: Record | None) -> Record:
    if not (record and record.is_rehearsal):
        raise EngineError(0, f"another run has begun a real recovery here. {AGAIN}")
    return record


def reject_live(stacks: Collection[str], live: Collection[str]) -> None:
    if taken := sorted({*live} & {*stacks}):
        raise EngineError(0, f"another run has released {', '.join(taken)}. {AGAIN}")


def store(engine: Engine, change: Callable[[Record], Record], project: str = "") -> bool:
    """Return whether the record changed. Only a new record gets the name of the `project`."""
    # An interrupted recovery of version 1 has left these.
    for service in filter(is_placeholder, engine.get("/services")):
        engine.delete(f"/services/{service['ID']}")
    return recovery_record.store(engine, project, change)


def progress(engine: Engine, changed: bool) -> Progress:
    record = load(engine) or Record()
    return Progress(changed, record, released(engine, record))


def load(engine: Engine) -> Record | None:
    return recovery_record.read(filter(None, [engine.find(f"/configs/{recovery_record.NAME}")]))


def stack_of(item: Api) -> str:
    """Return an object's stack, or "" for those of the registry and of no stack."""
    labels = labels_of(item)
    stack = labels.get(STACK_LABEL) or labels.get(RUN_STACK) or ""
    return "" if stack == REGISTRY else str(stack)


def remove(engine: Engine, kinds: Sequence[str], stacks: Collection[str] = ()) -> None:
    """Remove objects of these stacks, or of all. Their networks and locks can stay."""
    for kind in kinds:
        for item in engine.get(f"/{kind}"):
            stack = stack_of(item)
            if stack and (stack in stacks or not stacks) and LOCK_LABEL not in labels_of(item):
                engine.delete(f"/{kind}/{item['ID']}")


def released(engine: Engine, record: Record) -> dict[str, Api]:
    """Return the stacks' last good releases, without the stack files, which have values."""
    found: dict[str, Api] = {}
    for stack in record.ready:
        if good := current_record(
            read_records(engine.get("/configs", filters=stack_filter(stack)))
        ):
            found[stack] = {key: value for key, value in good.items() if key != "compose"}
    return found


main = calls.serve

if __name__ == "__main__":
    main()
