#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _database_upgrade
short_description: "[PRIVATE] Plan a PostgreSQL service's major upgrade, and switch its image"
description:
  - V(located) runs on a manager, and finds the service's node and the stack's other services.
  - V(planned) runs on that node. It pulls the new image, also in check mode, and checks the disk.
  - V(marked) writes the way back into a label of the service, on a manager.
  - V(switched) starts the stopped service with the new image, and waits for its task, on a manager.
  - V(responding) waits for the server in that task, on its node.
  - V(unmarked) removes the way back, and V(found) reads it, on a manager.
  - V(settled) gives the stopped service the image for its data, and removes the way back.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  state:
    description: The step.
    type: str
    choices: [located, planned, marked, switched, responding, unmarked, found, settled]
    required: true
  stack:
    description: The stack.
    type: str
    required: true
  service:
    description: The service's short name.
    type: str
    required: true
  document:
    description: The stack file, for V(located).
    type: dict
  is_plain:
    description: The stack file is no template, so its dollar signs are not doubled.
    type: bool
    default: false
  earlier:
    description: The result of the step before.
    type: dict
  logins:
    description: The C(username) and C(password) of each registry's C(address).
    type: list
    elements: dict
    default: []
    suboptions:
      address: {description: The registry., type: str, required: true}
      username: {description: The user., type: str, required: true}
      password: {description: The password., type: str, required: true}
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import time
from dataclasses import asdict, replace
from functools import partial
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.backup import restores
from ..module_utils.backup.node_program import BackupError
from ..module_utils.engine import progress
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.pulls import LOGINS_OPTION, pull_image
from ..module_utils.engine.specs import update
from ..module_utils.model import stopped
from ..module_utils.model.api import Api
from ..module_utils.model.references import parse_reference
from ..module_utils.stackfile import compose, compose_mounts, mounts
from ..module_utils.stackfile.compose_values import ComposeError
from ..module_utils.volumes import data_folders, database_start, database_upgrade, folders
from ..module_utils.volumes.database_upgrade import Launch, UpgradeError, WayBack

STATES = ("located", "planned", "marked", "switched", "responding", "unmarked", "found", "settled")


def hostname(engine: Engine, node: str) -> str:
    return str(engine.get(f"/nodes/{node}")["Description"]["Hostname"])


def locate(engine: Engine, params: Api) -> dict[str, Any]:
    stack, short = params["stack"], params["service"]
    name, parsed = f"{stack}_{short}", compose.parse(params["document"])
    services, tasks = engine.get("/services"), engine.get("/tasks")
    running = next((one for one in services if one["Spec"]["Name"] == name), None)
    if not (running and short in parsed.services):
        raise UpgradeError(f"it must be in the stack file, and be deployed in {stack}.")
    spec, way = running["Spec"], WayBack.of(running["Spec"])
    if len(nodes := [way.node] if way else restores.nodes_of(running, tasks)) != 1:
        raise UpgradeError("it must run on exactly one node. If it is stopped, run start.yml.")
    service = parsed.services[short]
    own = compose_mounts.of_service(stack, parsed, service)
    volumes = {mounts.normal(one.target): one.name for one in own if one.kind == "volume"}
    active, old = restores.active(services, tasks).get(stack, {}), Launch.of_spec(spec)
    body = params["document"]["services"][short]
    return {
        "node": nodes[0],
        "hostname": hostname(engine, nodes[0]),
        "old": asdict(old),
        "new": asdict(Launch.of_file(service, body, volumes, params["is_plain"])),
        "paths": {one: database_upgrade.kept_paths(spec, one) for one in old.volumes.values()},
        "clients": sorted(active.keys() - {name}),
        "is_interrupted": bool(way) or any(active.values()),
    }


def version_in(folder: Path) -> str:
    file = folder / "PG_VERSION"
    return file.read_text("ascii").strip() if file.is_file() else ""


def plan(engine: Engine, located: Api, logins: list[Api]) -> dict[str, Any]:
    present, wanted = Launch(**located["old"]), Launch(**located["new"])
    progress.event(f"pulling {wanted.image}")
    pull_image(engine, wanted.image, logins)
    if not engine.find(f"/images/{present.image}/json"):
        pull_image(engine, present.image, logins)
    image, old_image = (engine.get(f"/images/{one.image}/json") for one in (wanted, present))
    volumes = list(present.volumes.values())
    new = database_upgrade.place_of(wanted, database_upgrade.variables(image["Config"]), volumes)
    environment = database_upgrade.variables(old_image["Config"])
    served = database_upgrade.folder_in(new.volume, present, environment)
    reference = parse_reference(wanted.image)
    digests = [one.partition("@")[2] for one in image.get("RepoDigests") or ()]
    pinned = str(reference._replace(digest=reference.digest or next(iter(digests), "")))
    launch = replace(wanted, image=pinned, volumes={new.target: new.volume})
    result = {"launch": asdict(launch), "node": located["node"], "inner": new.inner, "volumes": []}
    with data_folders.opened(engine.get(f"/volumes/{new.volume}")) as root:
        stored = version_in(root / served), version_in(root / new.inner)
        if not (old := database_upgrade.old_version(new, *stored)):
            return {**result, "lines": [f"{new.volume} has the data of {new.version} already."]}
        data_folders.need_space(2 * folders.size_of(root), root, "the dump with the new database")
    aside = f"{new.volume}.before.{time.strftime('%Y%m%dT%H%M%SZ', time.gmtime())}"
    paths = located["paths"][new.volume]
    upgrade = {
        "image": wanted.image,
        "target": new.target,
        "data": new.data,
        "entrypoint": wanted.entrypoint,
        "command": wanted.command,
        "mounts": [path for path in paths["mounts"] if path != new.target],
        "files": paths["files"],
    }
    entry = {"name": new.volume, "source": str(new.version), "aside": aside, "upgrade": upgrade}
    entry["old"] = {"folder": served, "version": stored[0]}
    line = f"{new.volume} is copied from {old} to {new.version}. The old data stays in {aside}."
    return {**result, "volumes": [entry], "lines": [line]}


def switch(engine: Engine, name: str, planned: Api, dry: bool) -> dict[str, Any]:
    """A service that runs has been switched by an earlier run."""
    path, launch = f"/services/{name}", Launch(**planned["launch"])
    service = engine.get(path)
    is_due = restores.is_paused(service) and stopped.is_stopped(service["Spec"])
    if dry or not is_due:
        return {"changed": is_due, "container": ""}
    earlier = [task["ID"] for task in database_start.tasks_of(engine, name)]
    nodes = [node["ID"] for node in engine.get("/nodes")]
    update(
        engine, path, lambda spec: restores.resumed(database_upgrade.switched(spec, launch), nodes)
    )
    progress.event(f"starting {name} in its new version")
    container = database_start.container_of(engine, name, earlier)
    return {
        "changed": True,
        "container": container,
        "launch": planned["launch"],
        "inner": planned["inner"],
    }


def await_server(engine: Engine, switched: Api) -> None:
    (volume,) = switched["launch"]["volumes"].values()
    with data_folders.opened(engine.get(f"/volumes/{volume}")) as root:
        database_start.await_server(engine, switched["container"], root / switched["inner"])


def way_back(engine: Engine, name: str) -> dict[str, Any]:
    if not (way := WayBack.of(engine.get(f"/services/{name}")["Spec"])):
        return {"volumes": []}
    return {"volumes": [way.volume], "hostname": hostname(engine, way.node)}


def relabel(engine: Engine, name: str, state: str, earlier: Api, dry: bool) -> dict[str, Any]:
    path = f"/services/{name}"
    if state == "marked":
        node, (volume,), new = earlier["node"], earlier["volumes"], Launch(**earlier["launch"])
        wanted = partial(database_upgrade.marked, node=node, volume=volume, new=new)
    elif state == "settled":
        wanted = partial(database_upgrade.settled, has_old_data=earlier["has_old_data"])
    else:
        wanted = partial(database_upgrade.unmarked)
    spec = engine.get(path)["Spec"]
    if not dry:
        update(engine, path, wanted)
    return {"changed": wanted(spec) != spec}


def run(module: AnsibleModule, engine: Engine) -> dict[str, Any]:
    params = module.params
    state, earlier = params["state"], params["earlier"]
    name = f"{params['stack']}_{params['service']}"
    if state == "located":
        return locate(engine, params)
    if state == "planned":
        return plan(engine, earlier, params["logins"])
    if state == "switched":
        return switch(engine, name, earlier, module.check_mode)
    if state == "responding":
        await_server(engine, earlier)
        return {}
    if state == "found":
        return way_back(engine, name)
    return relabel(engine, name, state, earlier, module.check_mode)


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": list(STATES), "required": True},
            "stack": {"type": "str", "required": True},
            "service": {"type": "str", "required": True},
            "document": {"type": "dict"},
            "is_plain": {"type": "bool", "default": False},
            "earlier": {"type": "dict"},
            "logins": LOGINS_OPTION,
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    try:
        module.exit_json(**{"changed": False, **run(module, Engine(module.params["docker_host"]))})
    except (UpgradeError, BackupError, ComposeError, EngineError, OSError) as error:
        text = f"service {module.params['service']}: {error}"
        module.fail_json(msg=text, findings=[text])


if __name__ == "__main__":
    main()
