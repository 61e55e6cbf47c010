# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lints a stack file against a running swarm, as its manager describes it."""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping, Sequence
from functools import partial
from typing import Any

from ..engine import host
from ..engine.client import Engine, EngineError, stack_filter
from ..model import bundled, placement, references, subnets
from ..model.findings import Finding
from ..model.run_labels import labels_of
from ..records.stored import current_record, read_records
from ..release import volumes
from ..stackfile import compose, relay
from ..stackfile.route_claims import claims
from ..stackfile.route_labels import are_read
from . import (
    data,
    database_versions,
    dropped,
    first_content,
    lost_variables,
    neighbours,
    new_volumes,
    runner,
    swarmkit,
)
from .capacity import room_lines
from .data_facts import Release, good_files
from .facts import Image, Swarm
from .labels import middlewares_of


def references_of(image: dict[str, Any]) -> list[str]:
    """Return the names by which a compose file may refer to an entry of image_info."""
    names = [f"{image.get('name')}:{image.get('tag')}", image.get("reference"), image.get("ref")]
    return [name for name in names if name]


def image_facts(engine: Engine, image: str, platforms: frozenset[str] | None) -> Image:
    """Return the facts about an image; only `platforms` where this node does not have it."""
    try:
        found = engine.get(f"/images/{image}/json")
    except EngineError as problem:
        # The engine responded, so an error about one image is no reason to reject a release.
        if not problem.status:
            raise
        return Image(platforms)
    config = found.get("Config") or {}
    volumes = tuple(config.get("Volumes") or ())
    return Image(platforms, bool(config.get("Healthcheck")), volumes, _environment(config))


def image_environment(engine: Engine, image: str) -> dict[str, str]:
    """Return an image's variables; none where this node does not have it."""
    inspected = (
        engine.find(f"/images/{image}/json") if references.REFERENCE.fullmatch(image) else {}
    )
    return _environment((inspected or {}).get("Config") or {})


def _environment(config: dict[str, Any]) -> dict[str, str]:
    entries = config.get("Env") or ()
    return {name: value for name, _equals, value in (entry.partition("=") for entry in entries)}


def containerd_version(engine: Engine) -> str:
    """The version of this node's containerd, or an empty text."""
    parts = engine.get("/version").get("Components") or []
    return next((part["Version"] for part in parts if part.get("Name") == "containerd"), "")


def address_pool(engine: Engine) -> subnets.Pool:
    """Return the swarm's pool, which is empty where the engine does not report it."""
    try:
        return subnets.Pool.of(engine.get("/swarm"))
    except EngineError:
        return subnets.Pool.of({})


def used_by_others(engine: Engine, stack: str) -> dict[str, subnets.Use]:
    """Return by network what the services outside a stack use."""
    return subnets.uses(
        engine.get("/networks", filters={"scope": ["swarm"]}),
        [one for one in engine.get("/services") if labels_of(one).get(host.STACK_LABEL) != stack],
        engine.get("/tasks", filters={"desired-state": ["running"]}),
        engine.get("/nodes"),
    )


def look(engine: Engine, params: Mapping[str, Any], document: compose.Compose) -> Swarm:
    """Gather the facts about the swarm that the lint rules need."""
    stack = params["stack"]
    services = engine.get("/services")
    tasks = engine.get("/tasks", filters={"desired-state": ["running"]})
    reserved = host.summarise_reserved(tasks, services)
    free: list[placement.Node] = []
    for entry in engine.get("/nodes"):
        node = placement.node_from_api(entry)
        others = [use for name, use in reserved.get(node.node_id, {}).items() if name != stack]
        free.append(
            dataclasses.replace(
                node,
                cpus=node.cpus - sum(use["cpus"] for use in others),
                memory=int(node.memory - sum(use["memory_bytes"] for use in others)),
            )
        )
    taken: dict[str, dict[tuple[int, str], str]] = {"ingress": {}, "host": {}}
    for other, body in host.summarise_services(services).items():
        for name, service in body["services"].items():
            if other == stack:
                continue  # a release frees the ports of its own stack first
            for port in service["ports"]:
                owner = f"the service {name} of the stack {other}"
                taken[port["mode"]][port["published"], port["protocol"]] = owner
    foreign = [
        service
        for service in services
        if (service["Spec"].get("Labels") or {}).get(host.STACK_LABEL) != stack
    ]
    images = {service.image for service in document.services.values()}
    running = {
        ((entry["Spec"].get("TaskTemplate") or {}).get("ContainerSpec") or {}).get("Image", "")
        for entry in services
    }
    read = are_read(images | running)
    routes = {
        claim: service["Spec"]["Name"]
        for service in foreign
        for claim in claims(service["Spec"].get("Labels") or {})
        if read
    }
    nodes: dict[str, set[str]] = {}
    for task in tasks:
        nodes.setdefault(task["ServiceID"], set()).add(task.get("NodeID", ""))
    data = {
        (mount["Source"], references.image_name(container["Image"])): (
            service["Spec"]["Name"],
            frozenset(nodes.get(service["ID"], ())),
        )
        for service in foreign
        if (container := (service["Spec"].get("TaskTemplate") or {}).get("ContainerSpec"))
        for mount in container.get("Mounts") or ()
        if mount.get("Type") == "volume" and mount.get("Source")
    }
    platforms = {
        reference: frozenset(image["platforms"])
        for image in params["images"]
        if image.get("platforms")
        for reference in references_of(image)
    }
    networks = engine.get("/networks", filters={"scope": ["swarm"]})
    coming = frozenset(params["to_come"])
    return Swarm(
        free=free,
        taken_ports=taken["ingress"],
        taken_on_nodes=taken["host"],
        taken_routes=routes,
        taken_data=data,
        secrets=coming | {item["Spec"]["Name"] for item in engine.get("/secrets")},
        configs=coming | {item["Spec"]["Name"] for item in engine.get("/configs")},
        networks={name: {} for name in coming}
        | {one["Name"]: one for one in networks if one["Name"] not in params["replaced"]},
        images={
            reference: image.get("error")
            for image in params["images"]
            for reference in references_of(image)
        },
        facts={
            image: image_facts(engine, image, platforms.get(image))
            for image in filter(references.REFERENCE.fullmatch, images)
        },
        ssh_ports=frozenset(params["ssh_ports"]),
        unnamed_volumes=params.get("unnamed_volumes") or {},
        containerd=containerd_version(engine),
        said=params["client_warnings"],
        # A bundled stack's network has its name, and is created before any stack is released.
        stacks=frozenset(host.summarise_services(foreign))
        | {name for name in coming if bundled.describe(name).reads_labels},
        middlewares=frozenset(middlewares_of(one["Spec"].get("Labels") or {} for one in foreign)),
    )


def release_of(engine: Engine, params: Mapping[str, Any], document: compose.Compose) -> Release:
    """Combine the stack file with the running services and the nodes' volume probes."""
    stack, touched = params["stack"], params["touched"]
    mine = stack_filter(stack)
    services, tasks = engine.get("/services", filters=mine), engine.get("/tasks", filters=mine)
    return Release(
        stack,
        document,
        set(document.services if touched is None else touched),
        volumes.cluster_of(stack, (), services, tasks),
        {one["node"]: one for one in params["probes"]},
        good_files(read_records(engine.get("/configs", filters=mine))),
    )


def _check_names(engine: Engine, stack: str, given: Mapping[str, Any]) -> list[Finding]:
    """Return the names that would be ambiguous between a stack file and the running stacks."""
    networks = engine.get("/networks", filters={"scope": ["swarm"]})
    running = neighbours.running_members(engine.get("/services"), networks)
    internal = {one["Name"] for one in networks if one.get("Internal")}
    members = [one for one in running if one.stack != stack]
    return neighbours.check_names(
        members + neighbours.planned_members(stack, given, internal), stack
    )


def _first_content(
    engine: Engine,
    params: Mapping[str, Any],
    document: compose.Compose,
    nodes: Sequence[placement.Node],
) -> first_content.Outcome:
    """Only the controller's planner passes `data_folders`. A recovery restores the volumes."""
    if not params.get("data_folders") or params.get("returns"):
        return first_content.Outcome()
    release = release_of(engine, params, document)
    release = dataclasses.replace(
        release, cluster=dataclasses.replace(release.cluster, nodes=nodes)
    )
    good = current_record(read_records(engine.get("/configs", filters=stack_filter(release.stack))))
    released = ((good or {}).get("compose") or {}).get("volumes") or ()
    answers = params.get("import_answers") or {}
    return first_content.check(release, params["data_folders"], released, answers)


def run(engine: Engine, params: Mapping[str, Any]) -> dict[str, Any]:
    """Return runner.outcome, and the data to prepare. Raises ComposeError and EngineError."""
    stack, given, said, hooked = (params[key] for key in ("stack", "compose", "volumes", "hooked"))
    # The rules are about what the user wrote.
    document = compose.parse(relay.without_relay(given))
    updating = frozenset(params["updating"])
    swarm = dataclasses.replace(look(engine, params, document), updating=updating)
    if said is None:
        found, prepared = runner.lint(document, stack, swarm), data.Outcome(swarm.free)
    else:
        release = release_of(engine, params, document)
        found, prepared = runner.with_data(release, swarm, said, hooked)
        release = dataclasses.replace(
            release, cluster=dataclasses.replace(release.cluster, nodes=prepared.nodes)
        )
        found += database_versions.check(release, partial(image_environment, engine))
    pool, others = address_pool(engine), used_by_others(engine, stack)
    found += swarmkit.check(
        stack, given, swarm.free, swarm.networks, hooked, pool.size, others, pool
    )
    found += _check_names(engine, stack, given)
    if not params.get("restores"):  # a recorded release has its values
        found += lost_variables.check(engine, stack, given)
    seeded = _first_content(engine, params, document, prepared.nodes)
    found += seeded.findings
    has_workers = any(node.role == "worker" for node in swarm.free)
    wishes = {key: params[key] for key in runner.WISHES if key in params}
    skip = params.get("skip_checks", ())
    force, returns = bool(params.get("force")), bool(params.get("returns"))
    found += first_content.without_forecasts(map(Finding.from_json, params["remarks"]))
    found = dropped.against_running(engine, stack, given, found)
    judged = runner.judge(found, wishes, (), skip, force=force, returns=returns)
    result = runner.outcome(judged)
    result["room"] = room_lines(document, prepared.nodes, has_workers, params["updating"])
    result["room"] += prepared.lines + seeded.lines
    if seeded.unanswered:
        result["unanswered_folders"] = seeded.unanswered
    if said is not None:
        steps: dict[str, Any] = {"labels": prepared.labels, "folders": prepared.folders}
        steps["seeds"] = [dataclasses.asdict(seed) for seed in seeded.seeds]
        new = new_volumes.of_release(release, prepared.nodes)
        steps["volumes"] = list(map(dataclasses.asdict, new))
        result["prepare"] = {name: value for name, value in steps.items() if value}
    return result
