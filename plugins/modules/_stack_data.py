#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _stack_data
short_description: "[PRIVATE] Pin and create volumes, and create folders on the shared storage"
description:
  - Runs on a manager. Each label ends up on exactly one node, and is never on two.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  labels:
    description: Pins, each with the ID of the node that gets it, or an empty text for none.
    type: dict
    default: {}
  folders:
    description: Folders on the shared storage.
    type: list
    elements: str
    default: []
  volumes:
    description: The labels of new volumes by their names. This option works on any node. It
      creates the volumes there, and lets every user of a container write to those that are unused.
    type: dict
    default: {}
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import os
import stat
from collections.abc import Mapping
from functools import partial
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.specs import update
from ..module_utils.model.nodes import GIVEN_UP
from ..module_utils.volumes import folders
from ..module_utils.volumes.data_folders import is_plain


def relabelled(node_id: str, pins: Mapping[str, str], spec: dict[str, Any]) -> dict[str, Any]:
    """Return a node's Spec with the `pins` that it should hold, and without the others."""
    there = spec.get("Labels") or {}
    labels = {key: text for key, text in there.items() if key.removeprefix(GIVEN_UP) not in pins}
    labels |= {label: "true" for label, holder in pins.items() if holder == node_id}
    return spec if labels == there else {**spec, "Labels": labels}


def place(engine: Engine, pins: Mapping[str, str], dry: bool) -> bool:
    """Move pins, removals first, and return whether any label changed. Raises EngineError."""
    nodes = sorted(engine.get("/nodes"), key=lambda node: node["ID"] in pins.values())
    changing = [one for one in nodes if relabelled(one["ID"], pins, one["Spec"]) != one["Spec"]]
    for node in () if dry else changing:
        update(engine, f"/nodes/{node['ID']}", partial(relabelled, node["ID"], pins))
    return bool(changing)


def create(paths: list[str], dry: bool) -> bool:
    """Create the missing folders, and return whether there were any. Raises OSError."""
    if why := folders.why_unmounted():
        raise OSError(why)
    missing = folders.within(lambda: [path for path in paths if not os.path.isdir(path)])
    for path in () if dry else missing:
        folders.within(partial(os.makedirs, path, 0o755, exist_ok=True))
    return bool(missing)


def open_volumes(engine: Engine, volumes: Mapping[str, Any]) -> bool:
    """Create the volumes, and open those that are as Docker made them. Return whether any was."""
    changed = False
    for name, labels in volumes.items():
        wanted = {"Name": name, "Labels": labels}
        volume = engine.find(f"/volumes/{name}") or engine.post("/volumes/create", wanted)
        if volume["Driver"] == "local" and is_plain(volume):
            data = volume["Mountpoint"]
            status = os.stat(data)
            if (status.st_uid, stat.S_IMODE(status.st_mode)) == (0, 0o755) and folders.is_empty(
                data
            ):
                os.chmod(data, 0o777)
                changed = True
    return changed


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "labels": {"type": "dict", "default": {}},
            "folders": {"type": "list", "elements": "str", "default": []},
            "volumes": {"type": "dict", "default": {}},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    pins, paths, dry = module.params["labels"], module.params["folders"], module.check_mode
    try:
        created = bool(paths) and create(paths, dry)
        moved = bool(pins) and place(Engine(module.params["docker_host"]), pins, dry)
    except OSError as problem:
        module.fail_json(
            msg=f"{', '.join(paths)} cannot be created: {problem}. The storage must let root of "
            "the nodes write (no_root_squash): docs/storage.md."
        )
    except EngineError as problem:
        module.fail_json(msg=f"the pins cannot be set: {problem}")
    volumes = {} if dry else module.params["volumes"]
    try:
        opened = bool(volumes) and open_volumes(Engine(module.params["docker_host"]), volumes)
    except (EngineError, OSError) as problem:
        module.fail_json(msg=f"{', '.join(volumes)} cannot be made writable: {problem}")
    module.exit_json(changed=created or moved or opened)


if __name__ == "__main__":
    main()
