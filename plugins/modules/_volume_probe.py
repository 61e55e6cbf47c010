#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _volume_probe
short_description: "[PRIVATE] Inspect volumes and folders on a node, and try shared storage"
description:
  - Tells what a node holds of the mounts of a release. A server that does not answer is a result.
  - A write test creates one temporary file and removes it, also in check mode.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  node:
    description: The node's name in Swarm, which is returned as it is.
    type: str
    default: ''
  volumes:
    description: Names of Docker volumes.
    type: list
    elements: str
    default: []
  paths:
    description: Absolute paths of the host.
    type: list
    elements: str
    default: []
  writes:
    description: Mounts to try, each with C(place), C(read_only), and a C(path) or NFS C(options).
    type: list
    elements: dict
    default: []
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
volumes:
  description: C(driver), C(options) without passwords and C(empty) by name; no keys if missing.
    C(compose) has the running containers of Docker Compose that can write to it.
    C(versions) has a server and its version for each version file of a database.
  returned: success
  type: dict
paths:
  description: C(empty), C(remote) and C(versions) by path; no keys if missing, and no entry if
    unreadable.
  returned: success
  type: dict
writes:
  description: Why a place cannot be used, by place; an empty text if it can.
  returned: success
  type: dict
"""

from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.stackfile.mounts import Mount, masked
from ..module_utils.volumes import folders, version_files


def inspect_volume(engine: Engine, name: str) -> dict[str, Any]:
    """Return one entry of the result's `volumes`. Raises EngineError and OSError."""
    found = engine.find(f"/volumes/{name}")
    if not found:
        return {}
    mount = Mount("volume", name, "", driver=found["Driver"], options=found.get("Options") or {})
    empty = mount.is_plain and folders.is_empty(found["Mountpoint"])
    # Images that Compose built have its project label too, but only its containers have this one.
    filters = {"volume": [name], "label": ["com.docker.compose.config-hash"]}
    writers = [
        container["Names"][0].lstrip("/")
        for container in engine.get("/containers/json", filters=filters)
        if any(one.get("Name") == name and one["RW"] for one in container["Mounts"])
    ]
    return {
        "driver": mount.driver,
        "options": masked(mount.options),
        "empty": empty,
        "compose": writers,
        "versions": version_files.versions(found["Mountpoint"]) if mount.is_plain else [],
    }


def inspect_path(path: str) -> dict[str, Any]:
    """Return one entry of the result's `paths`. Raises OSError."""
    entry = folders.look(path)
    return {**entry, "versions": version_files.versions(path)} if entry else {}


def try_writes(wanted: list[dict[str, Any]]) -> tuple[str, dict[str, str]]:
    """Return (why the shared storage is not mounted, the result's `writes`).

    Volumes with their own server are tried side by side, so a dead one costs one timeout.
    """
    shared = [one for one in wanted if "path" in one]
    with ThreadPoolExecutor(8) as pool:
        own = {
            test["place"]: pool.submit(folders.try_nfs, test["options"], test["read_only"])
            for test in wanted
            if "path" not in test
        }
        dead = folders.why_unmounted() if shared else ""
        writes = {
            test["place"]: dead or folders.try_shared(test["path"], test["read_only"])
            for test in shared
        }
        return dead, writes | {place: tried.result() for place, tried in own.items()}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "node": {"type": "str", "default": ""},
            "volumes": {"type": "list", "elements": "str", "default": []},
            "paths": {"type": "list", "elements": "str", "default": []},
            "writes": {"type": "list", "elements": "dict", "default": []},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    params = module.params
    dead, writes = try_writes(params["writes"])
    paths: dict[str, Any] = {}
    for path in params["paths"]:
        if not (dead and Mount("bind", path, "").is_shared):
            with suppress(OSError):
                paths[path] = folders.within(partial(inspect_path, path))
    volumes: dict[str, Any] = {}
    try:
        engine = Engine(params["docker_host"])
        # The engine locks a volume while it waits for its server.
        for name in () if any(writes.values()) else params["volumes"]:
            volumes[name] = inspect_volume(engine, name)
    except (EngineError, OSError) as problem:
        module.fail_json(msg=f"its volumes cannot be inspected: {problem}")
    module.exit_json(
        changed=False, node=params["node"], volumes=volumes, paths=paths, writes=writes
    )


if __name__ == "__main__":
    main()
