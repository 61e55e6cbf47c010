#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _volume_import
short_description: "[PRIVATE] Inspect the source and the target of an import"
description: Changes no volume. C(_volume_restore) does that.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import json
import os
import shutil
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.backup import restores
from ..module_utils.backup.node_program import BackupError
from ..module_utils.engine.calls import Calls
from ..module_utils.engine.client import Engine, EngineError, stack_filter
from ..module_utils.model.api import Api
from ..module_utils.release import volumes
from ..module_utils.stackfile.compose_values import ComposeError
from ..module_utils.volumes import data_folders, folders, import_source, imports, local_folder
from ..module_utils.volumes.users import SERVICE_LABEL

calls = Calls()
call = calls.add(
    supports_check_mode=True,
    errors=(BackupError, ComposeError, EngineError, OSError, imports.RejectedError),
)


@dataclass(frozen=True)
class Located:
    target: imports.Target


@dataclass(frozen=True)
class Inspected:
    seen: imports.Seen


@dataclass(frozen=True)
class Measured:
    contents: import_source.Contents


@dataclass(frozen=True)
class Packed:
    fingerprint: str  # empty if only the tracked files are packed


@call
def locate(engine: Engine, *, stack: Api) -> Located:
    """Find a volume, on a manager.

    `stack` has its `name`, its `document`, the definition's `volumes` and the wanted `volume`.
    """
    name = stack["name"]
    services, tasks, nodes = map(engine.get, ("/services", "/tasks", "/nodes"))
    own = engine.get("/services", filters=stack_filter(name))
    target = imports.locate(
        name,
        stack["volume"],
        volumes.prepared(name, stack["document"], stack["volumes"] or {}),
        volumes.cluster_of(name, nodes, own, tasks),
        restores.mounted(services, tasks, nodes),
    )
    return Located(target)


def has_data(volume: Api) -> bool:
    """Whether a volume has files. An interrupted import may have left it without its folder."""
    if data_folders.is_plain(volume):
        return os.path.isdir(volume["Mountpoint"]) and not folders.is_empty(volume["Mountpoint"])
    bound = data_folders.bound_folder(volume)
    if bound and not folders.within(lambda: os.path.isdir(bound)):
        return False
    with data_folders.opened(volume) as folder:
        return not folders.is_empty(str(folder))


@call
def inspect(engine: Engine, *, target: imports.Target, source: str = "") -> Inspected:
    """`source` is a volume's name or a path, and empty on a node that is not searched for it."""
    there = {volume["Name"]: volume for volume in engine.get("/volumes")["Volumes"] or ()}
    names, info, contents = sorted(there), engine.get("/info"), None
    if source.startswith("/") or source in there:
        with import_source.located(engine, source) as path:
            containers = engine.get("/containers/json")
            if source == target.name:  # the stack's own tasks may use a volume that stays in place
                containers = [container for container in containers if not is_task(container)]
            import_source.reject_writers(containers, source, path)
            contents = import_source.contents(path)
    if there.get(target.name, {}).get("Driver", "local") != "local":
        raise BackupError(f"{target.name} has a driver that an import cannot write to.")
    # The storage behind a volume can have data before the volume exists.
    future = {
        "Mountpoint": f"{info['DockerRootDir']}/volumes/{target.name}/_data",
        "Options": (target.create or {}).get("DriverOpts"),
    }
    volume = there.setdefault(target.name, future)
    mark = Path(volume["Mountpoint"]).parent / data_folders.MARK
    users = engine.get("/containers/json", filters={"volume": [target.name]})
    seen = imports.Seen(
        node_id=info["Swarm"]["NodeID"],
        free=shutil.disk_usage(f"{info['DockerRootDir']}/volumes").free,
        volumes=names,
        filled=[name for name in target.together if name in there and has_data(there[name])],
        path=os.path.realpath(data_folders.bound_folder(volume) or volume["Mountpoint"]),
        containers=[user["Names"][0].lstrip("/") for user in users if not is_task(user)],
        last=json.loads(mark.read_text("utf-8"))["source"] if mark.is_file() else "",
        source=contents,
    )
    return Inspected(seen)


def is_task(container: Api) -> bool:
    return SERVICE_LABEL in (container.get("Labels") or {})


@call
def measure(module: AnsibleModule, *, source: str) -> Measured:
    """Describe a source on the controller."""
    path = Path(source).resolve()
    reject_writers(module, source, path)
    return Measured(import_source.contents(path))


@call
def pack(
    module: AnsibleModule,
    *,
    source: str,
    file: Path,
    fingerprint: str | None = None,
    tracked_only: bool = False,
) -> Packed:
    """Write a source on the controller to a tar file. It must still have a given `fingerprint`.

    `tracked_only` takes only the files that git tracks.
    """
    path = Path(source).resolve()
    if tracked_only:
        if not module.check_mode:
            local_folder.pack_tracked(path, file)
        return Packed("")
    reject_writers(module, source, path)
    fingerprint = fingerprint or import_source.contents(path).fingerprint
    if not module.check_mode:
        import_source.pack(path, fingerprint, file)
    return Packed(fingerprint)


def reject_writers(module: AnsibleModule, source: str, path: Path) -> None:
    with suppress(EngineError):  # the controller needs no Docker
        engine = Engine(os.environ.get("DOCKER_HOST") or module.params["docker_host"])
        import_source.reject_writers(engine.get("/containers/json"), source, path)


main = calls.serve

if __name__ == "__main__":
    main()
