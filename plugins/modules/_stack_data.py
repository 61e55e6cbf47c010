#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _stack_data
short_description: "[PRIVATE] Pin and create volumes, and create folders on the shared storage"
description: Each pin ends up on exactly one node, and is never on two.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import os
import stat
from collections.abc import Mapping, Sequence
from functools import partial
from typing import Any

from ..module_utils.engine.calls import Calls, Changed
from ..module_utils.engine.client import Engine, EngineError
from ..module_utils.engine.signatures import EMPTY, CallError
from ..module_utils.engine.specs import update
from ..module_utils.model.nodes import GIVEN_UP
from ..module_utils.volumes.data_folders import is_plain
from ..module_utils.volumes.folders import is_empty, why_unmounted, within

calls = Calls()


@calls.add(supports_check_mode=True, failure="the pins cannot be set: {error}")
def prepare(
    engine: Engine,
    check_mode: bool,
    *,
    labels: Mapping[str, str] = EMPTY,
    folders: Sequence[str] = (),
) -> Changed:
    """On a manager, create `folders` on the shared storage, and move pins.

    `labels` has each pin with the ID of the node that gets it, or an empty text for none.
    """
    try:
        created = bool(folders) and create(folders, check_mode)
        moved = bool(labels) and place(engine, labels, check_mode)
    except OSError as problem:
        raise CallError(
            f"{', '.join(folders)} cannot be created: {problem}. The storage must let root of "
            "the nodes write (no_root_squash): docs/storage.md."
        ) from problem
    return Changed(created or moved)


def relabelled(node_id: str, pins: Mapping[str, str], spec: dict[str, Any]) -> dict[str, Any]:
    """Return a node's Spec with the `pins` that it should hold, and without the others."""
    there = spec.get("Labels") or {}
    labels = {key: text for key, text in there.items() if key.removeprefix(GIVEN_UP) not in pins}
    labels |= {label: "true" for label, holder in pins.items() if holder == node_id}
    return spec if labels == there else {**spec, "Labels": labels}


def place(engine: Engine, pins: Mapping[str, str], dry: bool) -> bool:
    """Move pins, removals first, and return whether any label changed. Raises EngineError."""
    nodes = sorted(engine.get("/nodes"), key=lambda node: node["ID"] in pins.values())
    changing = [
        node for node in nodes if relabelled(node["ID"], pins, node["Spec"]) != node["Spec"]
    ]
    for node in () if dry else changing:
        update(engine, f"/nodes/{node['ID']}", partial(relabelled, node["ID"], pins))
    return bool(changing)


def create(paths: Sequence[str], dry: bool) -> bool:
    """Create the missing folders, and return whether there were any. Raises OSError."""
    if why := why_unmounted():
        raise OSError(why)
    missing = within(lambda: [path for path in paths if not os.path.isdir(path)])
    for path in () if dry else missing:
        within(partial(os.makedirs, path, 0o755, exist_ok=True))
    return bool(missing)


@calls.add(supports_check_mode=True)
def open_volumes(
    engine: Engine, check_mode: bool, *, volumes: Mapping[str, Mapping[str, str]]
) -> Changed:
    """Create volumes on this node, and let every user of a container write to the unused ones.

    `volumes` has their labels by their names.
    """
    if check_mode:
        return Changed(False)
    try:
        opened = [_open_volume(engine, name, labels) for name, labels in volumes.items()]
    except (EngineError, OSError) as problem:
        raise CallError(f"{', '.join(volumes)} cannot be made writable: {problem}") from problem
    return Changed(any(opened))


def _open_volume(engine: Engine, name: str, labels: Mapping[str, str]) -> bool:
    """Create a volume, and open it if it is as Docker made it. Return whether it was."""
    wanted = {"Name": name, "Labels": labels}
    volume = engine.find(f"/volumes/{name}") or engine.post("/volumes/create", wanted)
    if volume["Driver"] == "local" and is_plain(volume):
        data = volume["Mountpoint"]
        status = os.stat(data)
        if (status.st_uid, stat.S_IMODE(status.st_mode)) == (0, 0o755) and is_empty(data):
            os.chmod(data, 0o777)
            return True
    return False


main = calls.serve

if __name__ == "__main__":
    main()
