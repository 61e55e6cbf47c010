# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Store in a Swarm config what dead nodes held, and how much of it is back."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from typing import Any, TypeVar

from ..model.api import Api
from ..model.codec import decode
from ..model.run_labels import labels_of
from . import specs
from .client import PROJECT_LABEL, Engine

NAME = "monsterstack.swarm.replacement"  # of the config, and of its label with the record
FACT = "replacement"  # in a manager's result of host_info
_DATA = "Cg=="  # a line break, because a config cannot be empty


@dataclass(frozen=True)
class DeadNode:
    """`name` is the one that the user has typed, and `address` the one that the swarm had."""

    name: str
    node_id: str
    address: str = ""
    is_replaced: bool = False


@dataclass(frozen=True)
class LostData:
    """A volume or host folder that only a dead node had. `services` are all that mount it.

    While the snapshots cannot be listed, it `is_undecided` and counts as having a backup, so that
    no version starts it empty.
    """

    stack: str
    name: str
    services: Sequence[str]
    is_folder: bool = False
    has_backup: bool = False
    is_undecided: bool = False


@dataclass(frozen=True)
class Replacement:
    """The work for dead nodes. It `began` at that time of a manager's clock.

    `pins` are the nodes' labels that stood for data. `lacks_images` is set until a new registry
    has been filled, and `is_back` once the services of `data` have been started. `ages` are the
    times of the restored snapshots, by name.
    """

    nodes: Sequence[DeadNode] = ()
    began: float = 0
    data: Sequence[LostData] = ()
    pins: Sequence[str] = ()
    lacks_images: bool = False
    is_back: bool = False
    ages: Mapping[str, float] = field(default_factory=dict)

    @classmethod
    def of(cls, content: Mapping[str, Any]) -> Replacement:
        nodes = [decode(DeadNode, node) for node in content.get("nodes", ())]
        data = [decode(LostData, item) for item in content.get("data", ())]
        return replace(decode(cls, content), nodes=nodes, data=data)

    @classmethod
    def in_facts(cls, facts: Api) -> Replacement:
        """Read a manager's result of host_info. Without a record, nothing is left to do."""
        return cls.of(facts.get(FACT) or {"is_back": True})

    @property
    def services(self) -> list[str]:
        return sorted({service for item in self.data for service in item.services})

    @property
    def undecided(self) -> list[LostData]:
        return [] if self.is_back else [item for item in self.data if item.is_undecided]

    @property
    def command(self) -> str:
        """The command that continues the work."""
        replaced = [node.name for node in self.nodes if node.is_replaced]
        if replaced:
            return f"ansible-playbook playbooks/node_replace.yml -e node={','.join(replaced)}"
        names = ",".join(node.name for node in self.nodes)
        return f"ansible-playbook playbooks/node_remove.yml -e node={names} -e dead=true"

    def extended(self, loss: Replacement) -> Replacement:
        """Return the record with a further loss. A finished record gives way to it."""
        if self.is_back:
            return loss
        return replace(
            self,
            nodes=_last_by_name([*self.nodes, *loss.nodes]),
            data=_last_by_name([*self.data, *loss.data]),
            pins=sorted({*self.pins, *loss.pins}),
            lacks_images=self.lacks_images or loss.lacks_images,
        )


T = TypeVar("T", DeadNode, LostData)


def _last_by_name(entries: Sequence[T]) -> list[T]:
    return list({entry.name: entry for entry in entries}.values())


def read(configs: Iterable[Api]) -> Replacement | None:
    texts = (labels_of(config).get(NAME) for config in configs)
    return next((Replacement.of(json.loads(text)) for text in texts if text), None)


def load(engine: Engine) -> Replacement:
    """Return the swarm's record, or a finished one. Raises EngineError."""
    config = engine.find(f"/configs/{NAME}")
    return read([config] if config else []) or Replacement(is_back=True)


def store(engine: Engine, record: Replacement) -> bool:
    """Write the record, and return whether it changed. Raises EngineError.

    The record has the label of projects, with which every run lists it.
    """
    labels = {PROJECT_LABEL: "", NAME: json.dumps(asdict(record))}
    if config := engine.find(f"/configs/{NAME}"):
        specs.update(engine, f"/configs/{config['ID']}", lambda spec: {**spec, "Labels": labels})
        return labels_of(config) != labels
    engine.post("/configs/create", {"Name": NAME, "Labels": labels, "Data": _DATA})
    return True
