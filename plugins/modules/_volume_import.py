#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _volume_import
short_description: "[PRIVATE] Inspect the source and the target of an import"
description:
  - Changes no volume. C(_volume_restore) does that.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  state:
    description:
      - V(located) finds the stack's volume, on a manager.
      - V(inspected) describes the target and the source on a node.
      - V(measured) describes a source on the controller, and V(packed) writes it to O(file).
    type: str
    choices: [located, inspected, measured, packed]
    required: true
  stack:
    description: With V(located), the stack's C(name), its C(document), the definition's C(volumes),
      and the wanted C(volume).
    type: dict
  target:
    description: With V(inspected), RV(target).
    type: dict
  source:
    description: A volume's name or a path. Empty on a node that is not searched for it.
    type: str
    default: ""
  fingerprint:
    description: With V(packed), the fingerprint that the source must still have, if any.
    type: str
  tracked_only:
    description: With V(packed), whether to take only the files that git tracks.
    type: bool
    default: false
  file:
    description: With V(packed), the tar file to write.
    type: path
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
target:
  description: C(Target) of module_utils/volumes/imports.py.
  returned: with V(located)
  type: dict
seen:
  description: C(Seen) of the same file.
  returned: with V(inspected)
  type: dict
contents:
  description: C(Contents) of module_utils/volumes/import_source.py.
  returned: with V(measured)
  type: dict
fingerprint:
  description: The source's fingerprint; empty with O(tracked_only).
  returned: with V(packed)
  type: str
"""

import json
import os
import shutil
from contextlib import suppress
from dataclasses import asdict
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.backup import restores
from ..module_utils.backup.node_program import BackupError
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError, stack_filter
from ..module_utils.model.api import Api
from ..module_utils.model.codec import decode
from ..module_utils.release import volumes
from ..module_utils.stackfile.compose_values import ComposeError
from ..module_utils.volumes import data_folders, folders, import_source, imports, local_folder
from ..module_utils.volumes.users import SERVICE_LABEL


def locate(engine: Engine, stack: Api) -> imports.Target:
    name = stack["name"]
    services, tasks, nodes = map(engine.get, ("/services", "/tasks", "/nodes"))
    own = engine.get("/services", filters=stack_filter(name))
    return imports.locate(
        name,
        stack["volume"],
        volumes.prepared(name, stack["document"], stack["volumes"] or {}),
        volumes.cluster_of(name, nodes, own, tasks),
        restores.mounted(services, tasks, nodes),
    )


def has_data(volume: Api) -> bool:
    """Whether a volume has files. An interrupted import may have left it without its folder."""
    if data_folders.is_plain(volume):
        return os.path.isdir(volume["Mountpoint"]) and not folders.is_empty(volume["Mountpoint"])
    bound = data_folders.bound_folder(volume)
    if bound and not folders.within(lambda: os.path.isdir(bound)):
        return False
    with data_folders.opened(volume) as folder:
        return not folders.is_empty(str(folder))


def inspect(engine: Engine, target: imports.Target, source: str) -> imports.Seen:
    there = {volume["Name"]: volume for volume in engine.get("/volumes")["Volumes"] or ()}
    names, info, contents = sorted(there), engine.get("/info"), None
    if source.startswith("/") or source in there:
        with import_source.located(engine, source) as path:
            containers = engine.get("/containers/json")
            if source == target.name:  # the stack's own tasks may use a volume that stays in place
                containers = [one for one in containers if not is_task(one)]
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
    return imports.Seen(
        node_id=info["Swarm"]["NodeID"],
        free=shutil.disk_usage(f"{info['DockerRootDir']}/volumes").free,
        volumes=names,
        filled=[name for name in target.together if name in there and has_data(there[name])],
        path=os.path.realpath(data_folders.bound_folder(volume) or volume["Mountpoint"]),
        containers=[one["Names"][0].lstrip("/") for one in users if not is_task(one)],
        last=json.loads(mark.read_text("utf-8"))["source"] if mark.is_file() else "",
        source=contents,
    )


def is_task(container: Api) -> bool:
    return SERVICE_LABEL in (container.get("Labels") or {})


def run(params: Api, dry: bool) -> dict[str, Any]:
    state, source, docker_host = params["state"], params["source"], params["docker_host"]
    if state == "located":
        return {"target": asdict(locate(Engine(docker_host), params["stack"]))}
    if state == "inspected":
        target = decode(imports.Target, params["target"])
        return {"seen": asdict(inspect(Engine(docker_host), target, source))}
    path = Path(source).resolve()
    if params["tracked_only"]:
        if not dry:
            local_folder.pack_tracked(path, Path(params["file"]))
        return {"fingerprint": ""}
    with suppress(EngineError):  # the controller needs no Docker
        engine = Engine(os.environ.get("DOCKER_HOST") or docker_host)
        import_source.reject_writers(engine.get("/containers/json"), source, path)
    if state == "measured":
        return {"contents": asdict(import_source.contents(path))}
    fingerprint = params["fingerprint"] or import_source.contents(path).fingerprint
    if not dry:
        import_source.pack(path, fingerprint, Path(params["file"]))
    return {"fingerprint": fingerprint}


def main() -> None:
    states = ["located", "inspected", "measured", "packed"]
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": states, "required": True},
            "stack": {"type": "dict"},
            "target": {"type": "dict"},
            "source": {"type": "str", "default": ""},
            "fingerprint": {"type": "str"},
            "tracked_only": {"type": "bool", "default": False},
            "file": {"type": "path"},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    try:
        module.exit_json(changed=False, **run(module.params, module.check_mode))
    except (BackupError, ComposeError, EngineError, OSError, imports.RejectedError) as error:
        module.fail_json(msg=str(error))


if __name__ == "__main__":
    main()
