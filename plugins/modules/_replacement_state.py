#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _replacement_state
short_description: "[PRIVATE] Record what dead nodes held, and keep its services from starting"
description:
  - Runs on a manager. Every result has the C(record). Check mode can only inspect.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  state:
    description:
      - V(inspected) returns the C(loss) of the O(nodes), with the record's undecided data.
      - V(held) adds O(loss) to the record, and stops the services of its data.
      - V(listed) returns the C(images) that the O(registry) needs, and whether a push C(is_due).
      - V(followed) gives records and services the digests in O(pushes). It returns the C(lost)
        images, the C(rebuilds) among them, and the C(releases) that run those.
      - V(placed) returns the C(homes) of the data.
      - V(restored) records the age of the O(data), and fails if a volume did not get its backup.
      - V(started) starts the O(services).
      - V(ended) records whether all is back.
    type: str
    choices: [inspected, held, listed, followed, placed, restored, started, ended]
    required: true
  nodes:
    description: The dead nodes, as the record has them.
    type: list
    elements: dict
    default: []
  kept:
    description: The volumes that are still on their disks.
    type: list
    elements: str
    default: []
  loss:
    description: A record with the data that has a backup, or that the user has given up.
    type: dict
    default: {}
  registry:
    description: The address of the cluster's registry.
    type: str
    default: ""
  images:
    description: The result of V(listed), or the lost images of V(followed).
    type: list
    elements: dict
    default: []
  pushes:
    description: Results of C(_registry_refill), in their order.
    type: list
    elements: dict
    default: []
  services:
    description: Full names of services. V(listed) and V(followed) then work only for these.
    type: list
    elements: str
    default: []
  data:
    description: The C(name) of each volume, and the C(time) of its snapshot if it was restored.
    type: list
    elements: dict
    default: []
  ends:
    description: With V(followed), the registry has what it can get. With V(ended), all is back.
    type: bool
    default: false
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import time
from collections.abc import Callable, Collection
from dataclasses import asdict, replace
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine import replacement_record, specs
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.replacement_record import DeadNode, Replacement
from ..module_utils.model.api import Api
from ..module_utils.nodes import drain
from ..module_utils.records.stored import RELEASE_LABEL
from ..module_utils.registry import refill
from ..module_utils.volumes import lost_data


def inspected(engine: Engine, params: Api) -> dict[str, Any]:
    nodes = [DeadNode(**node) for node in params["nodes"]]
    dead = [node.node_id for node in nodes]
    loss = lost_data.loss_of(dead, engine.get("/services"), engine.get("/nodes"), params["kept"])
    names = {item.name for item in loss.data}
    earlier = [item for item in replacement_record.load(engine).undecided if item.name not in names]
    loss = replace(loss, data=[*loss.data, *earlier])
    # A volume's time has whole seconds.
    return {"changed": False, "loss": asdict(replace(loss, nodes=nodes, began=int(time.time())))}


def held(engine: Engine, params: Api) -> dict[str, Any]:
    """Stop the services before the record lets any run give their labels to another node."""
    loss = Replacement.of(params["loss"])
    changed = update(engine, loss.services, lost_data.held)
    record = replacement_record.load(engine).extended(loss)
    is_back = not (record.data or record.lacks_images)
    changed |= replacement_record.store(engine, replace(record, is_back=is_back))
    return {"changed": changed}


def listed(engine: Engine, params: Api) -> dict[str, Any]:
    configs = engine.get("/configs", filters={"label": [RELEASE_LABEL]})
    services, nodes, names = engine.get("/services"), engine.get("/nodes"), params["services"]
    images = refill.needed(services, configs, params["registry"])
    if names:
        images = refill.used_by(images, [one for one in services if drain.name_of(one) in names])
    # The registry has a new node only once the dead ones have left, which a failed join prevents.
    dead = {node.node_id for node in replacement_record.load(engine).nodes}
    has_node = not any(node["ID"] in dead for node in nodes)
    return {
        "changed": False,
        "images": list(map(asdict, images)),
        "exact": len({node["Description"]["Platform"]["Architecture"] for node in nodes}) > 1,
        "is_due": has_node and bool(images or not names),
    }


def followed(engine: Engine, params: Api) -> dict[str, Any]:
    digests = {key: digest for push in params["pushes"] for key, digest in push["digests"].items()}
    lost = [image for image in params["images"] if image["reference"] not in digests]
    changed = refill.follow(engine, digests, [image["reference"] for image in lost])
    rebuilds = [image for image in lost if image["build_tags"]]
    if (params["ends"] or not rebuilds) and not params["services"]:
        record = replace(replacement_record.load(engine), lacks_images=False)
        changed |= replacement_record.store(engine, record)
    configs = engine.get("/configs", filters={"label": [RELEASE_LABEL]}) if rebuilds else []
    releases = refill.releases_with([image["reference"] for image in rebuilds], configs)
    return {"changed": changed, "lost": lost, "rebuilds": rebuilds, "releases": releases}


def placed(engine: Engine, _params: Api) -> dict[str, Any]:
    record = replacement_record.load(engine)
    homes = lost_data.homes_of(record, engine.get("/services"), engine.get("/nodes"))
    return {"changed": False, "homes": asdict(homes)}


def restored(engine: Engine, params: Api) -> dict[str, Any]:
    record = replacement_record.load(engine)
    ages = {item["name"]: item["time"] for item in params["data"] if item.get("time")}
    changed = replacement_record.store(engine, replace(record, ages={**record.ages, **ages}))
    # A folder may keep what it has.
    volumes = {item.name for item in record.data if not item.is_folder}
    if empty := volumes & {item["name"] for item in params["data"]} - ages.keys():
        raise EngineError(0, f"no snapshot of {', '.join(sorted(empty))} fits. Choose another.")
    return {"changed": changed}


def started(engine: Engine, params: Api) -> dict[str, Any]:
    return {"changed": update(engine, params["services"], lost_data.let_go)}


def ended(engine: Engine, params: Api) -> dict[str, Any]:
    record = replacement_record.load(engine)
    is_back = params["ends"] and not record.lacks_images
    return {"changed": replacement_record.store(engine, replace(record, is_back=is_back))}


def update(engine: Engine, names: Collection[str], wanted: Callable[[Api], dict[str, Any]]) -> bool:
    services = [service for service in engine.get("/services") if drain.name_of(service) in names]
    changing = [service for service in services if wanted(service["Spec"]) != service["Spec"]]
    for service in changing:
        specs.update(engine, f"/services/{service['ID']}", wanted)
    return bool(changing)


STEPS = (inspected, held, listed, followed, placed, restored, started, ended)
STATES = {step.__name__: step for step in STEPS}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": list(STATES), "required": True},
            "nodes": {"type": "list", "elements": "dict", "default": []},
            "kept": {"type": "list", "elements": "str", "default": []},
            "loss": {"type": "dict", "default": {}},
            "registry": {"type": "str", "default": ""},
            "images": {"type": "list", "elements": "dict", "default": []},
            "pushes": {"type": "list", "elements": "dict", "default": []},
            "services": {"type": "list", "elements": "str", "default": []},
            "data": {"type": "list", "elements": "dict", "default": []},
            "ends": {"type": "bool", "default": False},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    if module.check_mode and module.params["state"] != "inspected":
        module.exit_json(changed=True, skipped=True)
    engine = Engine(module.params["docker_host"])
    try:
        result = STATES[module.params["state"]](engine, module.params)
        module.exit_json(**result, record=asdict(replacement_record.load(engine)))
    except EngineError as error:
        module.fail_json(msg=f"the dead node's data cannot be brought back: {error}")


if __name__ == "__main__":
    main()
