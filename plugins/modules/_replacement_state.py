#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _replacement_state
short_description: "[PRIVATE] Record what dead nodes held, and keep its services from starting"
description: Runs on a manager.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import time
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ..module_utils.engine import replacement_record, specs
from ..module_utils.engine.calls import Calls, Changed
from ..module_utils.engine.client import Engine, EngineError
from ..module_utils.engine.replacement_record import DeadNode, LostData, Replacement
from ..module_utils.model.api import Api
from ..module_utils.nodes import drain
from ..module_utils.records.stored import RELEASE_LABEL, Record
from ..module_utils.registry import refill
from ..module_utils.registry.refill import Image
from ..module_utils.volumes import lost_data
from ..module_utils.volumes.lost_data import Homes

FAILURE = "the dead node's data cannot be brought back: {error}"

calls = Calls()


@dataclass(frozen=True)
class Inspected:
    loss: Replacement


@dataclass(frozen=True)
class Recorded:
    changed: bool
    record: Replacement


@dataclass(frozen=True)
class Previewed(Recorded):
    """The record as it would be after a real run."""

    skipped: bool = True


@dataclass(frozen=True)
class Needed:
    images: list[Image]
    exact: bool  # the nodes have several platforms, so a push must keep the digest
    is_due: bool


@dataclass(frozen=True)
class Push:
    """A node's result of _registry_refill."""

    digests: dict[str, str]


@dataclass(frozen=True)
class Followed:
    changed: bool
    lost: list[Image]
    rebuilds: list[Image]  # the lost images that can be built
    releases: list[Record]  # those that run the rebuilds


@dataclass(frozen=True)
class Placed:
    homes: Homes
    record: Replacement


@dataclass(frozen=True)
class Filled:
    """A volume or folder, with the `time` of its snapshot if it was restored."""

    name: str
    time: float | None = None


@calls.add(supports_check_mode=True, failure=FAILURE)
def inspect(engine: Engine, *, nodes: Sequence[DeadNode], kept: Sequence[str]) -> Inspected:
    """The loss includes the record's undecided data. `kept` are volumes still on the disks."""
    dead = [node.node_id for node in nodes]
    loss = lost_data.loss_of(dead, engine.get("/services"), engine.get("/nodes"), kept)
    names = {item.name for item in loss.data}
    earlier = [item for item in replacement_record.load(engine).undecided if item.name not in names]
    loss = replace(loss, data=[*loss.data, *earlier])
    # A volume's time has whole seconds.
    return Inspected(replace(loss, nodes=nodes, began=int(time.time())))


@calls.add(supports_check_mode=True, failure=FAILURE)
def hold(engine: Engine, check_mode: bool, *, loss: Replacement) -> Recorded | Previewed:
    """Stop the services before the record lets any run give their labels to another node."""
    if check_mode:
        return Previewed(True, extended_record(engine, loss))
    changed = update(engine, loss.services, lost_data.held)
    record = extended_record(engine, loss)
    return Recorded(replacement_record.store(engine, record) or changed, record)


@calls.add(failure=FAILURE)
def list_images(engine: Engine, *, registry: str, only_for: Sequence[LostData]) -> Needed:
    """List the images of the services of `only_for`, or without any, all of the `registry`."""
    configs = engine.get("/configs", filters={"label": [RELEASE_LABEL]})
    services, nodes = engine.get("/services"), engine.get("/nodes")
    images = refill.needed(services, configs, registry)
    if only_for:
        names = {name for item in only_for for name in item.services}
        images = refill.used_by(images, named(services, names))
    # The registry has a new node only once the dead ones have left, which a failed join prevents.
    dead = {node.node_id for node in replacement_record.load(engine).nodes}
    has_node = not any(node["ID"] in dead for node in nodes)
    platforms = {node["Description"]["Platform"]["Architecture"] for node in nodes}
    return Needed(images, len(platforms) > 1, is_due=has_node and bool(images or not only_for))


@calls.add(failure=FAILURE)
def follow(
    engine: Engine,
    *,
    images: Sequence[Image],
    pushes: Sequence[Push],
    only_for: Sequence[LostData],
    ends: bool = False,
) -> Followed:
    """Give records and services the pushed digests. With `ends`, no further build follows."""
    digests = {reference: digest for push in pushes for reference, digest in push.digests.items()}
    lost = [image for image in images if image.reference not in digests]
    changed = refill.follow(engine, digests, [image.reference for image in lost])
    rebuilds = [image for image in lost if image.build_tags]
    if (ends or not rebuilds) and not only_for:
        record = replace(replacement_record.load(engine), lacks_images=False)
        changed |= replacement_record.store(engine, record)
    configs = engine.get("/configs", filters={"label": [RELEASE_LABEL]}) if rebuilds else []
    releases = refill.releases_with([image.reference for image in rebuilds], configs)
    return Followed(changed, lost, rebuilds, releases)


@calls.add(failure=FAILURE)
def place(engine: Engine) -> Placed:
    record = replacement_record.load(engine)
    return Placed(lost_data.homes_of(record, engine.get("/services"), engine.get("/nodes")), record)


@calls.add(failure=FAILURE)
def record_ages(engine: Engine, *, data: Sequence[Filled]) -> Changed:
    """Fail afterwards if a volume did not get its backup."""
    record = replacement_record.load(engine)
    ages = {item.name: item.time for item in data if item.time}
    changed = replacement_record.store(engine, replace(record, ages={**record.ages, **ages}))
    # A folder may keep what it has.
    volumes = {item.name for item in record.data if not item.is_folder}
    if empty := volumes & {item.name for item in data} - ages.keys():
        raise EngineError(0, f"no snapshot of {', '.join(sorted(empty))} fits. Choose another.")
    return Changed(changed)


@calls.add(failure=FAILURE)
def start(engine: Engine, *, homes: Homes) -> Changed:
    return Changed(update(engine, homes.starting, lost_data.let_go))


@calls.add(failure=FAILURE)
def end(engine: Engine, *, homes: Homes) -> Recorded:
    """Record whether everything is back."""
    record = replacement_record.load(engine)
    record = replace(record, is_back=not (homes.waiting or record.lacks_images))
    return Recorded(replacement_record.store(engine, record), record)


def extended_record(engine: Engine, loss: Replacement) -> Replacement:
    record = replacement_record.load(engine).extended(loss)
    return replace(record, is_back=not (record.data or record.lacks_images))


def named(services: Sequence[Api], names: Collection[str]) -> list[Api]:
    return [service for service in services if drain.name_of(service) in names]


def update(engine: Engine, names: Collection[str], wanted: Callable[[Api], dict[str, Any]]) -> bool:
    services = named(engine.get("/services"), names)
    changing = [service for service in services if wanted(service["Spec"]) != service["Spec"]]
    for service in changing:
        specs.update(engine, f"/services/{service['ID']}", wanted)
    return bool(changing)


main = calls.serve

if __name__ == "__main__":
    main()
