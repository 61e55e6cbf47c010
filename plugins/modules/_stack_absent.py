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
  - monsterstack.swarm.engine
options:
  stack:
    description: Name of the stack.
    type: str
    required: true
  scope:
    description:
      - V(swarm) is all of the above, on one manager.
      - V(volumes) are the stack's local volumes on this very node, with all that is in them.
        What other volumes are there is said.
    type: str
    choices: [swarm, volumes]
    default: swarm
  alone:
    description:
      - With O(scope=swarm), refuse when the swarm has services of others. Those of a stack called
        C(registry) do not count. For a swarm that is to end.
    type: bool
    default: false
  gone:
    description:
      - With O(scope=volumes), whether a manager has removed the stack. Refused without that.
    type: bool
    default: true
  keep:
    description:
      - With O(scope=volumes), only say which there are.
      - With O(scope=swarm), keep the node labels that tell where they are.
    type: bool
    default: false
  keep_secrets:
    description: With O(scope=swarm), leave the stack's secrets in the swarm.
    type: bool
    default: false
  built:
    description: With O(scope=swarm), the built images that the nodes have, for C(unused).
    type: list
    elements: str
    default: []
  folder:
    description:
      - With O(scope=volumes), the folder of the stack's rendered files on this node. It is removed
        after the volumes, also with O(keep).
    type: path
  contexts:
    description: With O(scope=volumes), the folder of its build contexts. It is removed likewise.
    type: path
  images:
    description:
      - With O(scope=volumes), images to remove last, if this collection manages them.
    type: list
    elements: str
    default: []
  timeout:
    description: Seconds to wait for the containers' end, and for the networks to be free.
    type: int
    default: 120
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import os
import platform
import shutil
from collections.abc import Iterable
from functools import partial
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError, stack_filter
from ..module_utils.engine.host import STACK_LABEL, named_volumes, summarise_services
from ..module_utils.engine.lock import LABEL as LOCK_LABEL
from ..module_utils.engine.lock import config_name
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

PAUSE = 0.25  # seconds between two attempts
# The engine responds with these HTTP statuses while an object is in use.
BUSY = (400, 403, 409)


class AbsentError(Exception):
    """The reason why nothing may be removed, worded for the user."""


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


def remove_stack(module: AnsibleModule, engine: Engine) -> dict[str, Any]:
    """Remove the stack's services, and then its networks, secrets and configs."""
    stack, timeout = module.params["stack"], module.params["timeout"]
    services, pages, others = [], [], []
    for service in engine.get("/services"):
        if stack in map(labels_of(service).get, (STACK_LABEL, RUN_STACK)):
            services.append(service)
        elif is_maintenance_page(stack, service):
            pages.append(service)
        else:
            others.append(service)
    if module.params["alone"]:
        reject_other_stacks(stack, others)
    mine = stack_filter(stack)
    rest = {
        "network": engine.get("/networks", filters=mine),
        "secret": [] if module.params.get("keep_secrets") else engine.get("/secrets", filters=mine),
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
    result = {"changed": bool(removed), "removed": removed, "tag": tag}
    result["volume_nodes"] = volume_nodes(engine, services) if services else None
    built = module.params.get("built") or []
    result["retired"], result["unused"] = unused_images(engine, stack, records, others, built)
    if module.check_mode:
        return result
    record_moves(engine, stack, services, module.params["keep"])
    for service in pages + services:
        delete(engine, f"/services/{service['ID']}")
    ids = {service["ID"] for service in services}
    if ids and not wait_until(lambda: not count_containers(engine, ids), timeout, PAUSE):
        left = count_containers(engine, ids)
        module.fail_json(
            msg=f"{left} tasks of the stack {stack} still run after {timeout} s: nothing else was "
            "removed. See 'docker ps' on their nodes, then run this again."
        )
    for kind, objects in rest.items():
        for item in objects:
            path = f"/{kind}s/{item.get('Id') or item['ID']}"
            if not wait_until(partial(delete, engine, path), timeout, PAUSE):
                name = item.get("Name") or item["Spec"]["Name"]
                module.fail_json(
                    msg=f"the {kind} {name} is still in use after {timeout} s. Find what uses it, "
                    "such as another stack or a container that was started by hand, then run "
                    "this again."
                )
    if not module.params["keep"]:
        unpin(engine, services)
    return result


def record_moves(engine: Engine, stack: str, services: list[Api], keeps_volumes: bool) -> None:
    """Record the moved databases while their outdated volumes stay."""
    configs = engine.get("/configs")
    own = [one for one in services if STACK_LABEL in labels_of(one)]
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
    configs = [one for one in engine.get("/configs") if labels_of(one).get(STACK_LABEL) != stack]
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


def remove_volumes(module: AnsibleModule, engine: Engine) -> dict[str, Any]:
    """Remove the stack's volumes from this node, and list the volumes that are left."""
    stack, keep, node = module.params["stack"], module.params["keep"], platform.node()
    if not module.params["gone"]:
        raise AbsentError(
            f"No manager has removed the stack {stack}, so nothing else is removed: neither "
            "volumes nor the swarm."
        )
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
        return {"changed": False, "removed": [], "left": left}
    if not module.check_mode:
        for name in names:
            # A container that has just ended may hold it for a moment.
            path = f"/volumes/{name}"
            if not wait_until(partial(delete, engine, path), module.params["timeout"], PAUSE):
                module.fail_json(
                    msg=f"the volume {name} on {node} is in use. First remove the stack and any "
                    "other container that uses it, then run this again."
                )
    return {
        "changed": bool(names),
        "removed": [f"volume {name} on {node}" for name in names],
        "left": left,
    }


def remove_folder(module: AnsibleModule, path: str) -> bool:
    """Remove a folder, or only the link in its place, and return whether there was one."""
    if not os.path.lexists(path):
        return False
    if not module.check_mode:
        try:
            if os.path.isdir(path) and not os.path.islink(path):
                shutil.rmtree(path)
            else:
                os.unlink(path)
        except OSError as error:
            module.fail_json(msg=f"the stack's files in {path} cannot be removed: {error}")
    return True


def clean_node(module: AnsibleModule, engine: Engine) -> dict[str, Any]:
    """Remove the stack's volumes, rendered files and images. A failure keeps the later ones."""
    params, result = module.params, remove_volumes(module, engine)
    for folder in filter(None, (params["folder"], params.get("contexts"))):
        result["changed"] |= remove_folder(module, folder)
    if params["images"]:
        gone, _errors = remove_managed(params["docker_host"], params["images"], module.check_mode)
        result["changed"] |= bool(gone)
    return result


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "stack": {"type": "str", "required": True},
            "scope": {"type": "str", "choices": ["swarm", "volumes"], "default": "swarm"},
            "alone": {"type": "bool", "default": False},
            "gone": {"type": "bool", "default": True},
            "keep": {"type": "bool", "default": False},
            "keep_secrets": {"type": "bool", "default": False},
            "built": {"type": "list", "elements": "str", "default": []},
            "folder": {"type": "path"},
            "contexts": {"type": "path"},
            "images": {"type": "list", "elements": "str", "default": []},
            "timeout": {"type": "int", "default": 120},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    work = remove_stack if module.params["scope"] == "swarm" else clean_node
    try:
        module.exit_json(**work(module, Engine(module.params["docker_host"])))
    except AbsentError as refusal:
        module.fail_json(msg=str(refusal), findings=[str(refusal)])
    except EngineError as error:
        module.fail_json(msg=f"the stack {module.params['stack']} cannot be removed: {error}")


if __name__ == "__main__":
    main()
