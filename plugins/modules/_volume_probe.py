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
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial

from ..module_utils.engine.calls import Calls
from ..module_utils.engine.client import Engine, EngineError
from ..module_utils.model.api import Api
from ..module_utils.stackfile.mounts import Mount, masked
from ..module_utils.volumes import folders, version_files

calls = Calls()


@dataclass(frozen=True)
class WriteTest:
    """A mount to try: a `path` on the shared storage, or else the `options` of an NFS volume."""

    place: str
    read_only: bool
    path: str | None = None
    options: Api = field(default_factory=dict)


@dataclass(frozen=True)
class Probed:
    """A missing volume or path has an empty entry, and an unreadable path has none."""

    node: str
    volumes: dict[str, dict[str, object]]
    paths: dict[str, dict[str, object]]
    writes: dict[str, str]  # why each place cannot be used; empty if it can


def inspect_volume(engine: Engine, name: str) -> dict[str, object]:
    """`compose` has the running containers of Docker Compose that can write to the volume.

    `versions` has a server and its version for each version file of a database.
    """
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
        if any(used.get("Name") == name and used["RW"] for used in container["Mounts"])
    ]
    return {
        "driver": mount.driver,
        "options": masked(mount.options),
        "empty": empty,
        "compose": writers,
        "versions": version_files.versions(found["Mountpoint"]) if mount.is_plain else [],
    }


def inspect_path(path: str) -> dict[str, object]:
    """Raises OSError."""
    entry = folders.look(path)
    return {**entry, "versions": version_files.versions(path)} if entry else {}


def try_writes(wanted: Sequence[WriteTest]) -> tuple[str, dict[str, str]]:
    """Return (why the shared storage is not mounted, the result's `writes`).

    Volumes with their own server are tried side by side, so a dead one costs one timeout.
    """
    shared = [(test, test.path) for test in wanted if test.path is not None]
    with ThreadPoolExecutor(8) as pool:
        own = {
            test.place: pool.submit(folders.try_nfs, test.options, test.read_only)
            for test in wanted
            if test.path is None
        }
        dead = folders.why_unmounted() if shared else ""
        writes = {
            test.place: dead or folders.try_shared(path, test.read_only) for test, path in shared
        }
        return dead, writes | {place: tried.result() for place, tried in own.items()}


@calls.add(
    supports_check_mode=True,
    errors=(EngineError, OSError),
    failure="its volumes cannot be inspected: {error}",
)
def probe(
    engine: Engine,
    *,
    node: str = "",
    volumes: Sequence[str] = (),
    paths: Sequence[str] = (),
    writes: Sequence[WriteTest] = (),
) -> Probed:
    """`node` is the node's name in Swarm, which is only returned."""
    dead, problems = try_writes(writes)
    by_path = {}
    for path in paths:
        if not (dead and Mount("bind", path, "").is_shared):
            with suppress(OSError):
                by_path[path] = folders.within(partial(inspect_path, path))
    # The engine locks a volume while it waits for its server.
    names = () if any(problems.values()) else volumes
    return Probed(node, {name: inspect_volume(engine, name) for name in names}, by_path, problems)


main = calls.serve

if __name__ == "__main__":
    main()
