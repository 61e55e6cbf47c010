#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _stack_data
short_description: "[PRIVATE] Pin volumes to nodes, and create folders on the shared storage"
description:
  - Runs on a manager. Each label ends up on exactly one node, and is never on two.
extends_documentation_fragment:
  - monsterstack.swarm.internal.private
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
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import os
from collections.abc import Mapping
from functools import partial
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.specs import update
from ..module_utils.model.nodes import GIVEN_UP
from ..module_utils.volumes import folders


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


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "labels": {"type": "dict", "default": {}},
            "folders": {"type": "list", "elements": "str", "default": []},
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
    module.exit_json(changed=created or moved)


if __name__ == "__main__":
    main()
