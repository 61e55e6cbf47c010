# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What must exist on the manager and in Swarm before a stack is deployed."""

from __future__ import annotations

import base64
from collections.abc import Collection, Iterable, Mapping
from typing import Any

from ..engine.client import IMAGE_LABEL, Engine, EngineError, stack_filter
from ..engine.specs import update
from ..model import subnets
from ..model.modes import mode_name
from ..stackfile import objects


def create_objects(
    engine: Engine,
    stack: str,
    kind: str,
    names: Mapping[str, str],
    values: Mapping[str, Any],
    dry: bool = False,
) -> list[str]:
    """Create the missing secrets or configs (`kind`); returns their full names.

    `names` and `values` are by short name. Raises EngineError.
    """
    existing = {item["Spec"]["Name"] for item in engine.get(f"/{kind}s")}
    missing = {name: names[name] for name in values if names[name] not in existing}
    for name, full in missing.items():
        data = base64.b64encode(objects.content_bytes(values[name])).decode()
        labels = {**objects.content_labels(values[name]), **objects.labels(stack, kind, name)}
        body = {"Name": full, "Labels": labels, "Data": data}
        if driver := objects.template_driver(values[name]):
            body["Templating"] = {"Name": driver}
        if not dry:
            engine.post(f"/{kind}s/create", body)
    return list(missing.values())


def create_networks(engine: Engine, names: Collection[str], encrypted: bool) -> list[str]:
    """Create the missing ones of the networks that stacks share; returns their names.

    An existing one is left alone, because a change would disconnect its containers.
    """

    def missing() -> list[str]:
        existing = {one["Name"] for one in engine.get("/networks")}
        return [name for name in names if name not in existing]

    body = {"Driver": "overlay", "Attachable": True, "CheckDuplicate": True}
    options = {"encrypted": "true"} if encrypted else {}
    created = missing()
    for name in created:
        ipam = _large_subnet(engine, name) if name in subnets.LARGE else {}
        try:
            engine.post("/networks/create", {**body, **ipam, "Name": name, "Options": options})
        except EngineError:
            if name in missing():  # else the release of another stack was faster
                raise
    return created


def _large_subnet(engine: Engine, name: str) -> dict[str, Any]:
    """Return the part of a request that gives a network its large subnet, if that is free."""
    pool = subnets.Pool.of(engine.get("/swarm"))
    subnet = pool.large_subnet(name, subnets.held(*engine.get("/networks")))
    return {"IPAM": {"Driver": "default", "Config": [{"Subnet": str(subnet)}]}} if subnet else {}


def relabel(engine: Engine, stack: str, wanted: Iterable[str], dry: bool) -> bool:
    """Label the running images for docker/cli's deployServices (cli/command/stack/swarm)."""

    def relabelled(spec: dict[str, Any]) -> dict[str, Any]:
        image = (spec["TaskTemplate"].get("ContainerSpec") or {}).get("Image", "")
        return {**spec, "Labels": {**(spec.get("Labels") or {}), IMAGE_LABEL: image}}

    names = {f"{stack}_{name}" for name in wanted}
    services = engine.get("/services", filters=stack_filter(stack))
    chosen = [one for one in services if one["Spec"]["Name"] in names]
    others = [one for one in chosen if relabelled(one["Spec"]) != one["Spec"]]
    for service in others if not dry else ():
        place = f"/services/{service['ID']}"
        if mode_name(service["Spec"]).endswith("Job"):
            engine.delete(place)  # any update would start the job with the wrong image
        else:
            update(engine, place, relabelled)
    return bool(others)
