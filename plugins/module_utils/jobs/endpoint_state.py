# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The record of endpoint repairs. Like a job's state, it is a label of a Swarm config."""

from __future__ import annotations

import base64
import json
from collections.abc import Iterable
from dataclasses import dataclass, field
from enum import Enum

from ..engine.client import Engine
from ..engine.specs import update_if_unchanged
from ..model.api import Api
from ..model.codec import decode, encode
from ..model.run_labels import labels_of
from .state import ConflictError

NAME = "monsterstack.swarm.repairs"  # of the config and of its label
SWITCH = "/usr/local/lib/swarm-jobs/repair-endpoints"  # exists on the nodes while repairs are on
REPAIRS_KEPT = 30


class Outcome(str, Enum):
    POSTPONED = "postponed"
    REPLACING = "replacing"
    REPAIRED = "repaired"
    FAILED = "failed"


@dataclass
class Repair:
    """What was done about one task. `slot` is a replica's number, or a global task's node ID."""

    task: str
    service: str
    slot: str
    node: str
    started: int
    outcome: Outcome
    detail: str = ""


@dataclass
class Record:
    """The attempts, newest first, and what the last check left undone."""

    repairs: list[Repair] = field(default_factory=list)
    postponed: list[Repair] = field(default_factory=list)
    unchecked: list[str] = field(default_factory=list)  # the names of nodes that did not respond
    config: Api | None = None

    @property
    def active(self) -> Repair | None:
        return next((one for one in self.repairs if one.outcome is Outcome.REPLACING), None)

    def to_json(self) -> Api:
        return {
            "repairs": [encode(repair) for repair in self.repairs[:REPAIRS_KEPT]],
            "postponed": [encode(repair) for repair in self.postponed[:REPAIRS_KEPT]],
            "unchecked": self.unchecked,
        }

    @classmethod
    def from_json(cls, data: Api, config: Api | None = None) -> Record:
        repairs, postponed = (
            [decode(Repair, entry) for entry in data.get(key, ())]
            for key in ("repairs", "postponed")
        )
        return cls(repairs, postponed, data.get("unchecked", []), config)


def find_record(configs: Iterable[Api]) -> Record:
    config = next((config for config in configs if NAME in labels_of(config)), None)
    return Record.from_json(json.loads(labels_of(config)[NAME]), config) if config else Record()


def read_record(engine: Engine) -> Record:
    return find_record(engine.get("/configs", filters={"label": [NAME]}))


def save(engine: Engine, record: Record) -> None:
    """Store a changed record. Raises ConflictError, and EngineError without a quorum."""
    config = record.config
    if record.to_json() == find_record([config] if config else []).to_json():
        return
    spec = {"Name": NAME, "Labels": {NAME: json.dumps(record.to_json())}}
    if not config:
        engine.post("/configs/create", {**spec, "Data": base64.b64encode(NAME.encode()).decode()})
    elif not update_if_unchanged(
        engine, f"/configs/{config['ID']}", config, {**config["Spec"], **spec}
    ):
        raise ConflictError
    record.config = read_record(engine).config
