#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _database_upgrade
short_description: "[PRIVATE] Plan a PostgreSQL service's major upgrade, and switch its image"
description: C(plan) and C(await_server) run on the node of the service, the others on a manager.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from typing import Any

from ..module_utils.backup import restores
from ..module_utils.backup.node_program import BackupError
from ..module_utils.engine import progress
from ..module_utils.engine.calls import Calls, Changed
from ..module_utils.engine.client import Engine, EngineError
from ..module_utils.engine.pulls import Login, pull_image
from ..module_utils.engine.signatures import CallError
from ..module_utils.engine.specs import update
from ..module_utils.model import stopped
from ..module_utils.model.api import Api
from ..module_utils.model.references import parse_reference
from ..module_utils.stackfile import compose, compose_mounts, mounts
from ..module_utils.stackfile.compose_values import ComposeError
from ..module_utils.volumes import data_folders, database_start, database_upgrade, folders
from ..module_utils.volumes.database_upgrade import Launch, UpgradeError, WayBack

calls = Calls()


@dataclass(frozen=True)
class Located:
    """The service's node and the stack's other services. `paths` has `kept_paths` by volume."""

    node: str
    hostname: str
    old: Launch
    new: Launch
    paths: Mapping[str, Mapping[str, list[str]]]
    clients: list[str]
    is_interrupted: bool


@dataclass(frozen=True)
class Plan:
    """`volumes` has the entry for _volume_restore, unless the copy is made already."""

    launch: Launch
    node: str
    inner: str
    volumes: list[Api]
    lines: list[str]


@dataclass(frozen=True)
class NotStarted:
    changed: bool
    container: str = ""


@dataclass(frozen=True)
class Started:
    changed: bool
    container: str
    launch: Launch
    inner: str


@dataclass(frozen=True)
class NoWay:
    volumes: Sequence[Api] = ()


@dataclass(frozen=True)
class Way:
    volumes: Sequence[Api]
    hostname: str


@dataclass(frozen=True)
class Returned:
    has_old_data: bool


@contextmanager
def failures_of(service: str) -> Iterator[None]:
    """Turn an error into a finding, which is printed without the host's name."""
    try:
        yield
    except (UpgradeError, BackupError, ComposeError, EngineError, OSError) as error:
        text = f"service {service}: {error}"
        raise CallError(text, findings=[text]) from error


def hostname(engine: Engine, node: str) -> str:
    return str(engine.get(f"/nodes/{node}")["Description"]["Hostname"])


@calls.add(supports_check_mode=True)
def locate(
    engine: Engine, *, stack: str, service: str, document: Api, is_plain: bool = False
) -> Located:
    """`document` is the stack file. A plain one is no template, so it doubles no dollar sign."""
    with failures_of(service):
        name, parsed = f"{stack}_{service}", compose.parse(document)
        services, tasks = engine.get("/services"), engine.get("/tasks")
        running = next((found for found in services if found["Spec"]["Name"] == name), None)
        if not (running and service in parsed.services):
            raise UpgradeError(f"it must be in the stack file, and be deployed in {stack}.")
        spec, way = running["Spec"], WayBack.of(running["Spec"])
        if len(nodes := [way.node] if way else restores.nodes_of(running, tasks)) != 1:
            raise UpgradeError("it must run on exactly one node. If it is stopped, run start.yml.")
        declared = parsed.services[service]
        own = compose_mounts.of_service(stack, parsed, declared)
        volumes = {
            mounts.normal(mount.target): mount.name for mount in own if mount.kind == "volume"
        }
        active, old = restores.active(services, tasks).get(stack, {}), Launch.of_spec(spec)
        return Located(
            node=nodes[0],
            hostname=hostname(engine, nodes[0]),
            old=old,
            new=Launch.of_file(declared, document["services"][service], volumes, is_plain),
            paths={
                volume: database_upgrade.kept_paths(spec, volume) for volume in old.volumes.values()
            },
            clients=sorted(active.keys() - {name}),
            is_interrupted=bool(way) or any(active.values()),
        )


@calls.add(supports_check_mode=True)
def plan(engine: Engine, *, service: str, earlier: Located, logins: Sequence[Login] = ()) -> Plan:
    """Pull both images, also in a dry run, and check the versions and the disk."""
    present, wanted = earlier.old, earlier.new
    with failures_of(service):
        progress.event(f"pulling {wanted.image}")
        pull_image(engine, wanted.image, logins)
        if not engine.find(f"/images/{present.image}/json"):
            pull_image(engine, present.image, logins)
        return _plan_copy(engine, earlier)


def version_in(folder: Path) -> str:
    file = folder / "PG_VERSION"
    return file.read_text("ascii").strip() if file.is_file() else ""


def _plan_copy(engine: Engine, located: Located) -> Plan:
    present, wanted = located.old, located.new
    image = engine.get(f"/images/{wanted.image}/json")
    old_image = engine.get(f"/images/{present.image}/json")
    volumes = list(present.volumes.values())
    new = database_upgrade.place_of(wanted, database_upgrade.variables(image["Config"]), volumes)
    environment = database_upgrade.variables(old_image["Config"])
    served = database_upgrade.folder_in(new.volume, present, environment)
    reference = parse_reference(wanted.image)
    digests = [name.partition("@")[2] for name in image.get("RepoDigests") or ()]
    pinned = str(reference._replace(digest=reference.digest or next(iter(digests), "")))
    launch = replace(wanted, image=pinned, volumes={new.target: new.volume})
    with data_folders.opened(engine.get(f"/volumes/{new.volume}")) as root:
        stored = version_in(root / served), version_in(root / new.inner)
        if not (old := database_upgrade.old_version(new, *stored)):
            line = f"{new.volume} has the data of {new.version} already."
            return Plan(launch, located.node, new.inner, [], [line])
        data_folders.need_space(2 * folders.size_of(root), root, "the dump with the new database")
    aside = f"{new.volume}.before.{time.strftime('%Y%m%dT%H%M%SZ', time.gmtime())}"
    paths = located.paths[new.volume]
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
    return Plan(launch, located.node, new.inner, [entry], [line])


@calls.add(supports_check_mode=True)
def switch(
    engine: Engine, check_mode: bool, *, stack: str, service: str, earlier: Plan
) -> NotStarted | Started:
    """Start the stopped service with the new image. If it runs, an earlier run has done that."""
    name, launch = f"{stack}_{service}", earlier.launch
    path = f"/services/{name}"
    with failures_of(service):
        found = engine.get(path)
        is_due = restores.is_paused(found) and stopped.is_stopped(found["Spec"])
        if check_mode or not is_due:
            return NotStarted(is_due)
        old_tasks = [task["ID"] for task in database_start.tasks_of(engine, name)]
        nodes = [node["ID"] for node in engine.get("/nodes")]
        update(
            engine,
            path,
            lambda spec: restores.resumed(database_upgrade.switched(spec, launch), nodes),
        )
        progress.event(f"starting {name} in its new version")
        container = database_start.container_of(engine, name, old_tasks)
    return Started(True, container, launch, earlier.inner)


@calls.add(supports_check_mode=True)
def await_server(engine: Engine, *, service: str, earlier: Started) -> None:
    (volume,) = earlier.launch.volumes.values()
    with failures_of(service), data_folders.opened(engine.get(f"/volumes/{volume}")) as root:
        database_start.await_server(engine, earlier.container, root / earlier.inner)


@calls.add(supports_check_mode=True)
def find_way_back(engine: Engine, *, stack: str, service: str) -> NoWay | Way:
    with failures_of(service):
        way = WayBack.of(engine.get(f"/services/{stack}_{service}")["Spec"])
        return Way([way.volume], hostname(engine, way.node)) if way else NoWay()


@calls.add(supports_check_mode=True)
def mark(engine: Engine, check_mode: bool, *, stack: str, service: str, earlier: Plan) -> Changed:
    """Write the way back into a label of the service."""
    (volume,) = earlier.volumes
    wanted = partial(database_upgrade.marked, node=earlier.node, volume=volume, new=earlier.launch)
    return _rewrite(engine, check_mode, stack, service, wanted)


@calls.add(supports_check_mode=True)
def unmark(engine: Engine, check_mode: bool, *, stack: str, service: str) -> Changed:
    return _rewrite(engine, check_mode, stack, service, database_upgrade.unmarked)


@calls.add(supports_check_mode=True)
def settle(
    engine: Engine, check_mode: bool, *, stack: str, service: str, earlier: Returned
) -> Changed:
    """Give the stopped service the image for its data, and remove the way back."""
    wanted = partial(database_upgrade.settled, has_old_data=earlier.has_old_data)
    return _rewrite(engine, check_mode, stack, service, wanted)


def _rewrite(
    engine: Engine, dry: bool, stack: str, service: str, wanted: Callable[[Api], dict[str, Any]]
) -> Changed:
    path = f"/services/{stack}_{service}"
    with failures_of(service):
        spec = engine.get(path)["Spec"]
        if not dry:
            update(engine, path, wanted)
        return Changed(wanted(spec) != spec)


main = calls.serve

if __name__ == "__main__":
    main()
