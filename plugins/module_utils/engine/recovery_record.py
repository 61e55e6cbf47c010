# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Store in a Swarm config how far recover.yml has come, and whether the swarm is a rehearsal."""

from __future__ import annotations

import json
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass, field, fields, replace
from typing import Any

from ..model.api import Api
from ..model.run_labels import labels_of
from . import specs
from .client import PROJECT_LABEL, REHEARSAL_LABEL, Engine

NAME = "monsterstack.swarm.recovery"  # of the config, and of its label with the record
# The label of a container that only names a dump's image. Version 1 also gave it to services.
PLACEHOLDER = "monsterstack.swarm.placeholder"
_DATA = "Cg=="  # a line break, because a config cannot be empty


@dataclass(frozen=True)
class Record:
    """A recovery that `began` at that time of a manager's clock. The lists have stacks.

    The repository has snapshots of those in `backed_up`. Those in `ready` have their data back,
    and those in `done` are released too. `is_open` is set once PostgreSQL is back. `filled` has a
    stack's `volumes`, and the `choice` of snapshots that they got.

    `replaces` says that the swarm was a rehearsal until the time `since`, whose data may be left.
    Records of version 1 lack `since` and `filled`.
    """

    began: float = 0
    is_rehearsal: bool = False
    replaces: bool = False
    is_open: bool = False
    backed_up: Sequence[str] = field(default_factory=list)
    ready: Sequence[str] = field(default_factory=list)
    done: Sequence[str] = field(default_factory=list)
    since: float = 0
    filled: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)

    @classmethod
    def of(cls, data: Mapping[str, Any]) -> Record:
        return cls(**{one.name: data[one.name] for one in fields(cls) if one.name in data})

    @property
    def only_reads(self) -> bool:
        """Whether the swarm must not write to the repository."""
        return self.is_rehearsal or not self.is_open

    @property
    def start(self) -> float:
        """The time after which all data is this recovery's, and not an earlier rehearsal's."""
        return self.since or self.began

    def may_have_run(self, stack: str) -> bool:
        """Whether a stack's tasks may have written to data that was restored after `start`."""
        return stack in self.filled or (self.replaces and not self.since)

    def live_volumes(self) -> list[str]:
        return [name for stack in self.ready for name in self._of(stack).get("volumes", ())]

    def choice_of(self, stack: str) -> Mapping[str, str]:
        return dict(self._of(stack).get("choice", {}))

    def _of(self, stack: str) -> Mapping[str, Any]:
        return self.filled.get(stack, {})

    def reopened(self, stacks: Collection[str]) -> Record:
        """Return the record in which these stacks await their data again."""
        ready = [stack for stack in self.ready if stack not in stacks]
        filled = {**{stack: {} for stack in stacks}, **self.filled}
        return replace(self, ready=ready, filled=filled)

    def awaits_data(self, stack: str) -> bool:
        return stack not in self.ready and (stack in self.backed_up or not self.is_open)

    def merged(self, changes: Mapping[str, Any]) -> Record:
        """Return the record with the changes. Lists only grow, as projects recover side by side."""
        own = asdict(self)
        new: dict[str, Any] = {
            name: sorted({*own[name], *value}) if isinstance(own[name], list) else value
            for name, value in changes.items()
        }
        return replace(self, **{**new, "filled": {**self.filled, **changes.get("filled", {})}})


def read(configs: Iterable[Api]) -> Record | None:
    texts = (labels_of(config).get(NAME) for config in configs)
    return next((Record.of(json.loads(text)) for text in texts if text), None)


def is_placeholder(service: Api) -> bool:
    return PLACEHOLDER in labels_of(service)


def as_fact(record: Record, services: Iterable[Api]) -> dict[str, Any]:
    """Return host_info's fact `recovery`, with the full names of the placeholders."""
    names = sorted(one["Spec"]["Name"] for one in services if is_placeholder(one))
    return {**asdict(record), "only_reads": record.only_reads, "placeholders": names}


def store(engine: Engine, project: str, change: Callable[[Record], Record]) -> bool:
    """Apply a change to the record, or to a new one. Return whether it changed.

    The record has the label of projects, with which every run lists it. Raises EngineError.
    """

    def wanted(spec: dict[str, Any]) -> dict[str, Any]:
        record = change(read([{"Spec": spec}]) or Record())
        labels = {
            PROJECT_LABEL: (spec.get("Labels") or {}).get(PROJECT_LABEL, project),
            NAME: json.dumps(asdict(record)),
            **({REHEARSAL_LABEL: "true"} if record.is_rehearsal else {}),
        }
        return {**spec, "Labels": labels}

    if config := engine.find(f"/configs/{NAME}"):
        return bool(specs.update(engine, f"/configs/{config['ID']}", wanted) != config["Spec"])
    engine.post("/configs/create", wanted({"Name": NAME, "Data": _DATA}))
    return True
