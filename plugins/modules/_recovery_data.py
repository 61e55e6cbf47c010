#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _recovery_data
short_description: "[PRIVATE] Inspect and prepare a node's volumes for a recovery"
description:
  - A dump is loaded with the image of its service. The backup program finds that through the
    service's container, so this module creates one that never starts.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  state:
    description:
      - V(found) returns C(seen) for the O(volumes) that may be here, and the state of C(postgres).
      - V(described) creates the containers.
      - V(cleaned) removes them.
      - V(vacated) waits until the containers of the O(stacks) are gone.
      - V(discarded) then deletes their local volumes that were created since O(since).
    type: str
    choices: [found, described, cleaned, vacated, discarded]
    required: true
  volumes:
    description: The volumes, as C(module_utils/recovery/data.py) has them.
    type: list
    elements: dict
    default: []
  stacks:
    description: The stacks. By default all but the registry.
    type: list
    elements: str
    default: []
  loaders:
    description:
      - By service, the part of its C(ContainerSpec) that a load needs, as JSON.
      - Of a dictionary, Ansible would mask each value in all later output, such as C(volume).
    type: str
  logins:
    description: The C(username) and C(password) of each registry's C(address).
    type: list
    elements: dict
    default: []
    suboptions:
      address: {description: The registry., type: str, required: true}
      username: {description: The user., type: str, required: true}
      password: {description: The password., type: str, required: true}
  since:
    description: When the recovery began.
    type: float
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import json
import os
from collections.abc import Collection, Sequence
from dataclasses import asdict
from functools import partial
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.backup import node_program
from ..module_utils.backup.node_program import BackupError
from ..module_utils.backup.restores import is_path
from ..module_utils.credential.plan import REGISTRY
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError, epoch
from ..module_utils.engine.host import STACK_LABEL
from ..module_utils.engine.pulls import LOGINS_OPTION, pull_image
from ..module_utils.engine.recovery_record import PLACEHOLDER
from ..module_utils.engine.waiting import wait_until
from ..module_utils.model.api import Api
from ..module_utils.postgres import creation as postgres
from ..module_utils.recovery.data import Seen, Volume
from ..module_utils.recovery.database import Member
from ..module_utils.stackfile import mounts
from ..module_utils.volumes import folders, saved_copies
from ..module_utils.volumes.data_folders import MARK, bound_folder, is_plain, opened

SERVICE = "com.docker.swarm.service.name"
STOP_SECONDS = 600


def has_data(path: Path) -> bool:
    """Return whether a path has anything but folders. An empty file counts only inside one."""
    if not path.is_dir():
        return path.exists() and path.stat().st_size > 0
    with os.scandir(path) as entries:
        return any(not one.is_dir(follow_symlinks=False) or has_data(Path(one)) for one in entries)


def inspect(engine: Engine, volume: Volume) -> Seen:
    found = None if is_path(volume.name) else engine.find(f"/volumes/{volume.name}")
    options = (found or {}).get("Options") or (volume.create or {}).get("DriverOpts") or {}
    path = volume.name if is_path(volume.name) else bound_folder({"Options": options})
    if path:
        filled = folders.within(partial(has_data, Path(path)))
    elif options.get("device") and volume.has_backup:
        with opened({"Options": options}) as folder:
            filled = has_data(folder)
    elif volume.is_remote:
        filled = True  # only its driver, or its password, could open it
    else:
        filled = bool(found) and has_data(Path((found or {})["Mountpoint"]))
    file = node_program.state_file("restored", volume.name)
    file = Path(found["Mountpoint"]).parent / MARK if found else file
    mark = json.loads(file.read_text("utf-8")) if file.is_file() else {}
    return Seen(
        has_data=filled,
        is_remote=volume.is_remote or bool(path and folders.is_remote(path)),
        is_unfinished=node_program.state_file("restoring", volume.name).exists(),
        source=mark.get("source", ""),
        restored=mark.get("time", 0),
    )


def postgres_state(engine: Engine) -> dict[str, Any] | None:
    if not (volume := engine.find(f"/volumes/{postgres.VOLUME}")):
        return None
    data = Path(volume["Mountpoint"], "postgres")
    return asdict(Member.read(data, epoch(volume.get("CreatedAt", ""))))


def describe(engine: Engine, service: str, spec: Api, name: str, logins: Sequence[Api]) -> None:
    """Create a container of the service with only that mount, and leave the mount empty."""
    if not engine.find(f"/images/{spec['Image']}/json"):
        pull_image(engine, spec["Image"], logins)
    own = [one for one in spec["Mounts"] if mounts.normal(one.get("Source", "")) == name]
    body = {
        "Image": spec["Image"],
        "Entrypoint": spec.get("Command"),
        "Cmd": spec.get("Args"),
        "User": spec.get("User") or "",
        "Env": spec.get("Env"),
        "Labels": {SERVICE: service, PLACEHOLDER: "true"},
        "HostConfig": {
            "NetworkMode": "none",
            # Unlike a mount, a bind takes a folder that does not exist yet.
            "Binds": [f"{name}:{one['Target']}" for one in own if one["Type"] == "bind"],
            "Mounts": [
                {**one, "VolumeOptions": {**one.get("VolumeOptions", {}), "NoCopy": True}}
                for one in own
                if one["Type"] == "volume"
            ],
        },
    }
    engine.post("/containers/create", body)


def remove_containers(engine: Engine, services: Collection[str] = ()) -> bool:
    """Remove those that `describe` has created for these services, or for any."""
    listed = engine.get("/containers/json", all="true", filters={"label": [PLACEHOLDER]})
    own = [entry for entry in listed if not services or entry["Labels"][SERVICE] in services]
    for container in own:
        engine.raw("DELETE", f"/containers/{container['Id']}", {"v": "true"})
    return bool(own)


def is_of(item: Api, stacks: Collection[str]) -> bool:
    stack = (item.get("Labels") or {}).get(STACK_LABEL, REGISTRY)
    return stack in stacks if stacks else stack != REGISTRY


def vacate(engine: Engine, stacks: Collection[str]) -> None:
    def is_vacant() -> bool:
        listed = engine.get("/containers/json", all="true")
        return not any(is_of(container, stacks) for container in listed)

    if not wait_until(is_vacant, STOP_SECONDS, 1):
        raise BackupError(f"the removed services still have containers after {STOP_SECONDS} s")


def discard(engine: Engine, stacks: Collection[str], since: float) -> None:
    remove_containers(engine)
    vacate(engine, stacks)
    for volume in engine.get("/volumes")["Volumes"] or ():
        # The saved copies of a rehearsal have what its tasks wrote.
        is_copy = not stacks and saved_copies.LABEL in (volume.get("Labels") or {})
        is_new = is_plain(volume) and epoch(volume["CreatedAt"]) >= since
        if is_new and (is_copy or is_of(volume, stacks)):
            engine.delete(f"/volumes/{volume['Name']}")


def run(engine: Engine, params: dict[str, Any]) -> dict[str, Any]:
    state = params["state"]
    if state == "vacated":
        vacate(engine, params["stacks"])
        return {"changed": False}
    if state == "discarded":
        discard(engine, params["stacks"], params["since"])
        return {"changed": True}
    node = engine.get("/info")["Swarm"]["NodeID"]
    volumes = [Volume(**entry) for entry in params["volumes"] if node in entry["nodes"]]
    if state == "found":
        seen = {volume.name: asdict(inspect(engine, volume)) for volume in volumes}
        return {"changed": False, "seen": seen, "postgres": postgres_state(engine)}
    dumps = [(service, volume.name) for volume in volumes for service in volume.services]
    removed = bool(dumps) and remove_containers(engine, dict(dumps))
    if state == "cleaned":
        return {"changed": removed}
    for service, name in dumps:
        describe(engine, service, json.loads(params["loaders"])[service], name, params["logins"])
    return {"changed": bool(dumps)}


def main() -> None:
    states = ["found", "described", "cleaned", "vacated", "discarded"]
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": states, "required": True},
            "volumes": {"type": "list", "elements": "dict", "default": []},
            "stacks": {"type": "list", "elements": "str", "default": []},
            "loaders": {"type": "str", "no_log": True},
            "logins": LOGINS_OPTION,
            "since": {"type": "float"},
            **ENGINE_OPTIONS,
        },
        required_if=[("state", "described", ["loaders"]), ("state", "discarded", ["since"])],
    )
    try:
        # A pull may stall, and deleting a volume takes as long as its files need.
        module.exit_json(**run(Engine(module.params["docker_host"], timeout=600), module.params))
    except (BackupError, EngineError, OSError) as error:
        module.fail_json(msg=f"the volumes cannot be {module.params['state']}: {error}")


if __name__ == "__main__":
    main()
