#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _stack_absent
short_description: "[PRIVATE] Remove a stack without leaving traces in the swarm"
description:
  - Removes the services, waits until their tasks' containers are gone, then removes networks,
    secrets and configs, its lock and its recorded releases among them. C(docker stack rm) does not
    wait, which leaks addresses of the ingress network (moby#37338).
  - Objects belong to a stack by the label that C(docker stack deploy) gives them.
  - The stack's maintenance page is removed too.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import os
import platform
import shutil
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.calls import Calls
from ..module_utils.engine.client import Engine, EngineError, stack_filter
from ..module_utils.engine.host import STACK_LABEL, named_volumes, summarise_services
from ..module_utils.engine.lock import LABEL as LOCK_LABEL
from ..module_utils.engine.lock import config_name
from ..module_utils.engine.signatures import CallError
from ..module_utils.engine.specs import update
from ..module_utils.engine.waiting import wait_until
from ..module_utils.images.removal import remove_managed
from ..module_utils.model.api import Api
from ..module_utils.model.run_labels import RUN_STACK, labels_of
from ..module_utils.model.task_presence import still_there
from ..module_utils.records import stored
from ..module_utils.registry.storage import named_images
from ..module_utils.release import move_record
from ..module_utils.stackfile import mounts
from ..module_utils.volumes import saved_copies

TIMEOUT = 120  # seconds for the containers to end, and for each object to be free
PAUSE = 0.25  # seconds between two attempts
# The engine responds with these HTTP statuses while an object is in use.
BUSY = (400, 403, 409)
FAILURE = "the stack {stack} cannot be removed: {error}"

calls = Calls()


class AbsentError(CallError):
    """The reason why nothing may be removed, worded for the user."""

    def __init__(self, reason: str) -> None:
        super().__init__(reason, findings=[reason])


@dataclass(frozen=True)
class RemovedStack:
    changed: bool
    removed: list[str]
    tag: str | None  # of the last good release
    volume_nodes: list[str] | None  # None if the stack had no services
    retired: list[str]  # images for the registry to remove
    unused: list[str]  # images for the nodes to remove


@dataclass(frozen=True)
class CleanedNode:
    changed: bool
    removed: list[str]
    left: list[str]  # the node's other volumes


def is_maintenance_page(stack: str, service: Api) -> bool:
    """Return whether maintenance_page.yml made the service, which has no stack label."""
    spec = service["Spec"]
    return spec["Name"] == f"{stack}-maintenance" and bool(
        spec["TaskTemplate"]["ContainerSpec"]["Image"].partition(":")[0] == "maintenance-page"
    )


def reject_other_stacks(stack: str, other_services: Iterable[Api]) -> None:
    """Raise AbsentError if the end of the swarm would also destroy other stacks."""
    others = sorted(set(summarise_services(other_services)) - {"registry"})
    if others:
        named = ", ".join(name or "services without a stack" for name in others)
        raise AbsentError(
            f"The swarm has more than the stack {stack}: {named}. Nothing was changed. Leave the "
            "swarm as it is, or remove those stacks first, each with a run of its own."
        )


def reject_shared_networks(
    stack: str, networks: Iterable[Api], other_services: Iterable[Api]
) -> None:
    """Raise AbsentError if another stack's service uses one of the stack's networks."""
    names = {network.get("Id"): network.get("Name") for network in networks}
    for service in other_services:
        spec = service["Spec"]
        for used in (spec.get("TaskTemplate") or {}).get("Networks") or ():
            if used.get("Target") in names:
                raise AbsentError(
                    f"The service {spec['Name']} uses the network {names[used['Target']]} of the "
                    f"stack {stack}. Nothing was changed. Take it out of that network, or remove "
                    "its stack first."
                )


def count_containers(engine: Engine, service_ids: set[str]) -> int:
    """Return how many tasks of removed services have containers. No API filter finds them."""
    return len(still_there(engine.get("/tasks"), engine.get("/nodes"), service_ids))


def delete(engine: Engine, path: str) -> bool:
    """Delete an object, and return whether it is gone. An object in use stays."""
    try:
        engine.delete(path)
    except EngineError as error:
        if error.status in BUSY:
            return False
        if error.status != 404:
            raise
    return True


@calls.add(supports_check_mode=True, failure=FAILURE)
def remove_stack(
    engine: Engine,
    check_mode: bool,
    *,
    stack: str,
    alone: bool = False,
    keep: bool = False,
    keep_secrets: bool = False,
    built: Sequence[str] = (),
) -> RemovedStack:
    """On a manager, remove the stack's services, and then its networks, secrets and configs.

    `alone` is for a swarm that is to end. With `keep`, the volumes stay, and so do their pins.
    `built` are the built images that the nodes have.
    """
    services, pages, others = [], [], []
    for service in engine.get("/services"):
        if stack in map(labels_of(service).get, (STACK_LABEL, RUN_STACK)):
            services.append(service)
        elif is_maintenance_page(stack, service):
            pages.append(service)
        else:
            others.append(service)
    if alone:
        reject_other_stacks(stack, others)
    mine = stack_filter(stack)
    rest = {
        "network": engine.get("/networks", filters=mine),
        "secret": [] if keep_secrets else engine.get("/secrets", filters=mine),
        "config": engine.get("/configs", filters=mine),
    }
    reject_shared_networks(stack, rest["network"], others)
    removed = [f"service {service['Spec']['Name']}" for service in pages + services]
    for kind, objects in rest.items():
        removed += [f"{kind} {item.get('Name') or item['Spec']['Name']}" for item in objects]
    records = stored.read_records(rest["config"])
    good = stored.current_record(records) or {}
    tag = good["tag_from"]["value"] if good.get("tag_from") else good.get("tag")
    # The lock is removed too, but that is no change: this run has just created it.
    removed = [name for name in removed if name != f"config {config_name(stack)}"]
    nodes = volume_nodes(engine, services) if services else None
    retired, unused = unused_images(engine, stack, records, others, list(built))
    result = RemovedStack(bool(removed), removed, tag, nodes, retired, unused)
    if check_mode:
        return result
    record_moves(engine, stack, services, keep)
    for service in pages + services:
        delete(engine, f"/services/{service['ID']}")
    ids = {service["ID"] for service in services}
    if ids and not wait_until(lambda: not count_containers(engine, ids), TIMEOUT, PAUSE):
        left = count_containers(engine, ids)
        raise CallError(
            f"{left} tasks of the stack {stack} still run after {TIMEOUT} s: nothing else was "
            "removed. See 'docker ps' on their nodes, then run this again."
        )
    for kind, objects in rest.items():
        for item in objects:
            path = f"/{kind}s/{item.get('Id') or item['ID']}"
            if not wait_until(partial(delete, engine, path), TIMEOUT, PAUSE):
                name = item.get("Name") or item["Spec"]["Name"]
                raise CallError(
                    f"the {kind} {name} is still in use after {TIMEOUT} s. Find what uses it, "
                    "such as another stack or a container that was started by hand, then run "
                    "this again."
                )
    if not keep:
        unpin(engine, services)
    return result


def record_moves(engine: Engine, stack: str, services: list[Api], keeps_volumes: bool) -> None:
    """Record the moved databases while their outdated volumes stay."""
    configs = engine.get("/configs")
    own = [service for service in services if STACK_LABEL in labels_of(service)]
    moved = move_record.current(stack, configs, own) if keeps_volumes else {}
    move_record.store(engine, stack, configs, moved)


def unused_images(
    engine: Engine,
    stack: str,
    records: list[stored.Record],
    other_services: Iterable[Api],
    built: list[str],
) -> tuple[list[str], list[str]]:
    """Return the results `retired` and `unused`."""
    if not records and not built:
        return [], []
    configs = [
        config for config in engine.get("/configs") if labels_of(config).get(STACK_LABEL) != stack
    ]
    named = named_images(stored.read_records(configs), other_services, [])
    retired = stored.retired(records[0] if records else None, records, named)
    # A release in progress has built images that nothing names yet.
    if any(LOCK_LABEL in labels_of(config) for config in configs):
        return retired, retired
    return retired, sorted({*retired, *stored.unused(built, named)})


def volume_nodes(engine: Engine, services: list[dict[str, Any]]) -> list[str]:
    """Return the IDs of the nodes that may hold data in the volumes of these services."""
    used = (mount for service in services for mount in mounts.of_spec(service["Spec"]))
    pins = {
        mounts.PIN + mount.name for mount in used if mount.kind == "volume" and not mount.is_remote
    }
    nodes = engine.get("/nodes") if pins else []
    labels = {node["ID"]: node["Spec"].get("Labels") or {} for node in nodes}
    found: set[str] = set()
    for pin in pins:
        found.update([node for node, has in labels.items() if pin in has] or labels)
    return sorted(found)


def unpin(engine: Engine, removed: list[dict[str, Any]]) -> None:
    """Remove the node labels that pin volumes which only the removed services used."""
    had, have = (
        {
            mounts.PIN + mount.name
            for service in services
            for mount in mounts.of_spec(service["Spec"])
        }
        for services in (removed, engine.get("/services") if removed else ())
    )

    def without(spec: dict[str, Any]) -> dict[str, Any]:
        labels = spec["Labels"].items()
        return {**spec, "Labels": {key: text for key, text in labels if key not in had - have}}

    for node in engine.get("/nodes") if had else ():
        if (had - have) & set(node["Spec"].get("Labels") or ()):
            update(engine, f"/nodes/{node['ID']}", without)


def remove_volumes(engine: Engine, stack: str, keep: bool, dry: bool) -> CleanedNode:
    """Remove the stack's volumes from this node, and list the volumes that are left."""
    node = platform.node()
    volumes = engine.get("/volumes").get("Volumes") or []
    every = {volume["Name"]: volume.get("Labels") or {} for volume in volumes}
    names = [
        volume["Name"]
        for volume in (engine.get("/volumes", filters=stack_filter(stack)).get("Volumes") or [])
    ]
    names += [name for name, labels in every.items() if labels.get(saved_copies.LABEL) == stack]
    # Replaced copies go first, because only their volume's label shows whose they are.
    names[:0] = [copy for name in names if (copy := f"{name}.before.{mounts.LOADED}") in every]
    # The volumes of earlier stacks and of the registry are listed too, as nothing else shows them.
    kept = [name for name in named_volumes(every) if keep or name not in names]
    left = [f"{name} on {node}" for name in kept]
    if keep:
        return CleanedNode(False, [], left)
    if not dry:
        for name in names:
            # A container that has just ended may hold it for a moment.
            path = f"/volumes/{name}"
            if not wait_until(partial(delete, engine, path), TIMEOUT, PAUSE):
                raise CallError(
                    f"the volume {name} on {node} is in use. First remove the stack and any "
                    "other container that uses it, then run this again."
                )
    return CleanedNode(bool(names), [f"volume {name} on {node}" for name in names], left)


def remove_folder(path: Path, dry: bool) -> bool:
    """Remove a folder, or only the link in its place, and return whether there was one."""
    if not os.path.lexists(path):
        return False
    if not dry:
        try:
            if os.path.isdir(path) and not os.path.islink(path):
                shutil.rmtree(path)
            else:
                os.unlink(path)
        except OSError as error:
            raise CallError(f"the stack's files in {path} cannot be removed: {error}") from error
    return True


@calls.add(supports_check_mode=True, failure=FAILURE)
def clean_node(
    engine: Engine,
    module: AnsibleModule,
    *,
    stack: str,
    gone: bool,
    folder: Path,
    contexts: Path,
    keep: bool = False,
    images: Sequence[str] = (),
) -> CleanedNode:
    """Remove the stack's volumes, rendered files, build contexts and images from this node.

    A failure keeps the later ones. `gone` says that a manager has removed the stack. With `keep`,
    the volumes are only listed. Of the `images`, only those that this collection manages go.
    """
    if not gone:
        raise AbsentError(
            f"No manager has removed the stack {stack}, so nothing else is removed: neither "
            "volumes nor the swarm."
        )
    dry = module.check_mode
    result = remove_volumes(engine, stack, keep, dry)
    changed = result.changed
    for path in (folder, contexts):
        changed |= remove_folder(path, dry)
    if images:
        removed_images, _errors = remove_managed(module.params["docker_host"], images, dry)
        changed |= bool(removed_images)
    return replace(result, changed=changed)


main = calls.serve

if __name__ == "__main__":
    main()
