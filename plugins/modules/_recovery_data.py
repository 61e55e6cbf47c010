#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _recovery_data
short_description: "[PRIVATE] Inspect and prepare a node's volumes for a recovery"
description: Runs on any node.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import json
import os
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.backup import node_program
from ..module_utils.backup.node_program import BackupError
from ..module_utils.backup.restores import is_path
from ..module_utils.credential.plan import REGISTRY
from ..module_utils.engine.calls import Calls, Changed
from ..module_utils.engine.client import Engine, EngineError, epoch
from ..module_utils.engine.host import STACK_LABEL
from ..module_utils.engine.pulls import Login, pull_image
from ..module_utils.engine.recovery_record import PLACEHOLDER
from ..module_utils.engine.signatures import Secret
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
ERRORS = (BackupError, EngineError, OSError)

calls = Calls()


@dataclass(frozen=True)
class Found:
    seen: dict[str, Seen]  # by volume
    postgres: Member | None


@calls.add(errors=ERRORS, failure="the volumes cannot be found: {error}")
def find(module: AnsibleModule, *, volumes: Sequence[Volume] = ()) -> Found:
    engine = patient_engine(module)
    seen = {volume.name: inspect(engine, volume) for volume in on_this_node(engine, volumes)}
    return Found(seen, postgres_member(engine))


@calls.add(errors=ERRORS, failure="the volumes cannot be described: {error}")
def describe(
    module: AnsibleModule,
    *,
    volumes: Sequence[Volume],
    loaders: Secret[str],
    logins: Sequence[Login] = (),
) -> Changed:
    """Create containers that never start, in which the backup program finds a dump's image.

    `loaders` has the part of each service's ContainerSpec that a load needs. It is JSON, because
    Ansible would mask each value of a dictionary in all later output, such as `volume`.
    """
    engine = patient_engine(module)
    dumps = dumps_on_this_node(engine, volumes)
    if dumps:
        remove_containers(engine, dict(dumps))
    for service, name in dumps:
        create_container(engine, service, json.loads(loaders)[service], name, logins)
    return Changed(bool(dumps))


@calls.add(errors=ERRORS, failure="the volumes cannot be cleaned: {error}")
def clean(module: AnsibleModule, *, volumes: Sequence[Volume]) -> Changed:
    """Remove the containers of `describe`."""
    engine = patient_engine(module)
    dumps = dumps_on_this_node(engine, volumes)
    return Changed(bool(dumps) and remove_containers(engine, dict(dumps)))


@calls.add(errors=ERRORS, failure="the volumes cannot be vacated: {error}")
def vacate(module: AnsibleModule, *, stacks: Sequence[str]) -> None:
    wait_until_vacant(patient_engine(module), stacks)


@calls.add(errors=ERRORS, failure="the volumes cannot be discarded: {error}")
def discard(module: AnsibleModule, *, since: float, stacks: Sequence[str] = ()) -> Changed:
    """Delete the local volumes created `since` then, by default of all stacks but the registry."""
    engine = patient_engine(module)
    remove_containers(engine)
    wait_until_vacant(engine, stacks)
    for volume in engine.get("/volumes")["Volumes"] or ():
        # The saved copies of a rehearsal have what its tasks wrote.
        is_copy = not stacks and saved_copies.LABEL in (volume.get("Labels") or {})
        is_new = is_plain(volume) and epoch(volume["CreatedAt"]) >= since
        if is_new and (is_copy or is_of(volume, stacks)):
            engine.delete(f"/volumes/{volume['Name']}")
    return Changed(True)


def patient_engine(module: AnsibleModule) -> Engine:
    """A pull may stall, and deleting a volume takes as long as its files need."""
    return Engine(module.params["docker_host"], timeout=600)


def on_this_node(engine: Engine, volumes: Sequence[Volume]) -> list[Volume]:
    node = engine.get("/info")["Swarm"]["NodeID"]
    return [volume for volume in volumes if node in volume.nodes]


def dumps_on_this_node(engine: Engine, volumes: Sequence[Volume]) -> list[tuple[str, str]]:
    """Return pairs of a service and its volume."""
    own = on_this_node(engine, volumes)
    return [(service, volume.name) for volume in own for service in volume.services]


def has_data(path: Path) -> bool:
    """Return whether a path has anything but folders. An empty file counts only inside one."""
    if not path.is_dir():
        return path.exists() and path.stat().st_size > 0
    with os.scandir(path) as entries:
        return any(
            not entry.is_dir(follow_symlinks=False) or has_data(Path(entry)) for entry in entries
        )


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


def postgres_member(engine: Engine) -> Member | None:
    if not (volume := engine.find(f"/volumes/{postgres.VOLUME}")):
        return None
    data = Path(volume["Mountpoint"], "postgres")
    return Member.read(data, epoch(volume.get("CreatedAt", "")))


def create_container(
    engine: Engine, service: str, spec: Api, name: str, logins: Sequence[Login]
) -> None:
    """Create a container of the service with only that mount, and leave the mount empty."""
    if not engine.find(f"/images/{spec['Image']}/json"):
        pull_image(engine, spec["Image"], logins)
    own = [mount for mount in spec["Mounts"] if mounts.normal(mount.get("Source", "")) == name]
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
            "Binds": [f"{name}:{mount['Target']}" for mount in own if mount["Type"] == "bind"],
            "Mounts": [
                {**mount, "VolumeOptions": {**mount.get("VolumeOptions", {}), "NoCopy": True}}
                for mount in own
                if mount["Type"] == "volume"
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


def wait_until_vacant(engine: Engine, stacks: Collection[str]) -> None:
    def is_vacant() -> bool:
        listed = engine.get("/containers/json", all="true")
        return not any(is_of(container, stacks) for container in listed)

    if not wait_until(is_vacant, STOP_SECONDS, 1):
        raise BackupError(f"the removed services still have containers after {STOP_SECONDS} s")


main = calls.serve

if __name__ == "__main__":
    main()
