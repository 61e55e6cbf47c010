# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decides which images a node keeps on standby, so that tasks can move without the registry.

An engine does not contact the registry for a digest that it has (moby, pullImage of the executor).
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from ..engine.client import Engine, stack_filter
from ..model import placement
from ..model.api import Api
from ..model.references import parse_reference
from ..records import history
from ..records.migration import read_migrated
from ..records.stored import Record, current_record


def by_hostname(
    records: Sequence[Record], nodes: Sequence[Api], tasks: Sequence[Api]
) -> dict[str, list[str]]:
    """Return the images of a stack's current and previous release that each node may have to run.

    Images are `name@digest`, the current ones first. Those that a node runs now are left out.
    A drained node counts, because it takes tasks again later.
    """
    releases = (current_record(records), history.previous_record(records))
    candidates = [entry for record in releases if record for entry in _constrained_images(record)]
    running = {
        (task.get("NodeID"), _without_tag(task["Spec"]["ContainerSpec"].get("Image", "")))
        for task in tasks
        if task.get("Status", {}).get("State") == "running"
        and "ContainerSpec" in task.get("Spec", {})
    }
    standby = {}
    for node in map(placement.node_from_api, nodes):
        images = [
            image
            for image, constraints in candidates
            if all(placement.satisfies(node, constraint) for constraint in constraints)
            and (node.node_id, image) not in running
        ]
        if images and not node.down:
            standby[node.name] = list(dict.fromkeys(images))
    return standby


def read(engine: Engine, stack: str) -> dict[str, list[str]]:
    """Return `by_hostname` for a stack as it runs now. Raises EngineError."""
    records = read_migrated(engine.get("/configs", filters=stack_filter(stack)))
    tasks = engine.get("/tasks", filters=stack_filter(stack))
    return by_hostname(records, engine.get("/nodes"), tasks)


def missing(
    standby: Mapping[str, Sequence[str]], facts: Mapping[str, Api], registry: str
) -> dict[str, list[str]]:
    """Return the standby images from one registry that each host lacks, by inventory name."""
    lacking = {
        name: [
            image
            for image in standby.get(host.get("hostname", ""), ())
            if image.startswith(f"{registry}/") and image not in host.get("digests", ())
        ]
        for name, host in facts.items()
    }
    return {name: images for name, images in lacking.items() if images}


def _constrained_images(record: Record) -> Iterator[tuple[str, list[placement.Constraint]]]:
    """Yield the image and the constraints of each service whose image has a digest."""
    services = (record.get("compose") or {}).get("services") or {}
    for name, image in record["images"].items():
        deploy = (services.get(name) or {}).get("deploy") or {}
        constraints = (deploy.get("placement") or {}).get("constraints") or ()
        if parse_reference(image).digest:
            yield _without_tag(image), placement.read_constraints(constraints)[0]


def _without_tag(image: str) -> str:
    return str(parse_reference(image)._replace(tag=""))
