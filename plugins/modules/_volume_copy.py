#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _volume_copy
short_description: "[PRIVATE] Copy volumes to this node or to the shared storage"
description:
  - Copies into a folder beside the target. Only a verified copy takes the target's place, and data
    that was there is kept under another name. A source is never changed.
  - Only V(measured) runs in check mode.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  state:
    description:
      - V(measured) changes nothing. V(served) offers the sources to another node.
      - V(copied) copies while services write. V(completed) copies the rest, verifies, and puts the
        copy in place.
      - V(cleaned) removes the container that did the work.
    type: str
    choices: [measured, served, copied, completed, cleaned]
    required: true
  copies:
    description: Each with a C(source) and a C(target), a volume's name or a shared folder.
    type: list
    elements: dict
    default: []
  address:
    description: The address at which another node serves the sources; empty for this node's own.
    type: str
    default: ''
  size:
    description: Bytes of the sources. A copy for which there is no room does not begin.
    type: int
    default: 0
  stack:
    description: The stack whose label new volumes get.
    type: str
    default: ''
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
installer:
  description: The package manager if rsync is missing, else empty.
  returned: when O(state=measured)
  type: str
"""

import json
import os
import shutil
import time
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine import progress
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.host import STACK_LABEL
from ..module_utils.hosts import system
from ..module_utils.model.units import size_text
from ..module_utils.volumes import folders, transfer
from ..module_utils.volumes.data_folders import MARK
from ..module_utils.volumes.transfer import TransferError


def folder_of(engine: Engine, name: str, labels: dict[str, str] | None = None) -> str:
    """Return the folder of a volume or shared path; with `labels`, create a missing one."""
    if name.startswith("/"):
        if why := folders.why_unmounted():
            raise TransferError(f"{why}. Set shared_storage_type and run site.yml.")
        if labels is not None:
            os.makedirs(name, exist_ok=True)
        return name
    found = engine.find(f"/volumes/{name}")
    if not found and labels is None:
        raise TransferError(f"this node has no volume {name}.")
    found = found or engine.post("/volumes/create", {"Name": name, "Labels": labels})
    if found["Driver"] != "local" or found.get("Options"):
        raise TransferError(f"the volume {name} on this node has a driver or options of its own.")
    return str(found["Mountpoint"])


def measured(engine: Engine, params: dict[str, Any]) -> dict[str, Any]:
    size = sum(folders.size_of(folder_of(engine, one["source"])) for one in params["copies"])
    for copy in params["copies"]:
        if copy["target"].startswith("/"):
            folder_of(engine, copy["target"])
    installer = "" if os.path.exists("/usr/bin/rsync") else system.package_manager()
    return {"changed": False, "size": size, "installer": installer}


def served(engine: Engine, params: dict[str, Any]) -> dict[str, Any]:
    sources = {one["source"]: folder_of(engine, one["source"]) for one in params["copies"]}
    return {"changed": True, "address": transfer.serve(sources)}


def passes(engine: Engine, params: dict[str, Any]) -> list[tuple[str, str, str]]:
    """Return (rsync's source, the staging folder, the target) for each copy."""
    served_at = f"rsync://{params['address']}/data"
    return [
        (
            f"{served_at}/{copy['source']}"
            if params["address"]
            else folder_of(engine, copy["source"]),
            folder_of(engine, f"{copy['target']}-moving", {}),
            copy["target"],
        )
        for copy in params["copies"]
    ]


def copied(engine: Engine, params: dict[str, Any]) -> dict[str, Any]:
    if params["address"]:
        transfer.clean()
        transfer.make_image()
    found = passes(engine, params)
    needed = params["size"] - sum(folders.size_of(staging) for _source, staging, _target in found)
    free = shutil.disk_usage(found[0][1]).free
    if needed + folders.SPARE_BYTES > free:
        raise TransferError(
            f"the copy needs {size_text(needed + folders.SPARE_BYTES)}, and the target has "
            f"{size_text(free)} free. Free space there."
        )
    for source, staging, target in found:
        progress.event(f"copying to {target}")
        transfer.copy(source, staging, live=True)
    return {"changed": True}


def completed(engine: Engine, params: dict[str, Any]) -> dict[str, Any]:
    found, lines = passes(engine, params), []
    for source, staging, target in found:
        progress.event(f"copying the last changes to {target}")
        transfer.complete(source, staging)
    os.sync()
    for _source, staging, target in found:
        folder = folder_of(engine, target, {STACK_LABEL: params["stack"]})
        if not folders.is_empty(folder):
            aside = f"{target}-replaced-{time.strftime('%Y%m%dT%H%M%S', time.gmtime())}"
            os.rename(folder, folder_of(engine, aside, {}))
            lines.append(f"What {target} had there before is kept as {aside}.")
        os.rename(staging, folder)
        if not target.startswith("/"):
            # The backups read this mark: the volume continues the data of its source.
            mark = {"name": target, "source": "move", "time": time.time()}
            Path(folder).with_name(MARK).write_text(json.dumps(mark), "utf-8")
            os.mkdir(staging)
            engine.delete(f"/volumes/{target}-moving")
    os.sync()
    return {"changed": True, "lines": lines}


def cleaned(_engine: Engine, _params: dict[str, Any]) -> dict[str, Any]:
    transfer.clean()
    return {"changed": True}


WORK = {work.__name__: work for work in (measured, served, copied, completed, cleaned)}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": [*WORK], "required": True},
            "copies": {"type": "list", "elements": "dict", "default": []},
            "address": {"type": "str", "default": ""},
            "size": {"type": "int", "default": 0},
            "stack": {"type": "str", "default": ""},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    state = module.params["state"]
    if module.check_mode and state != "measured":
        module.exit_json(changed=True)
    try:
        result = WORK[state](Engine(module.params["docker_host"]), module.params)
    except (TransferError, EngineError, OSError) as problem:
        module.fail_json(msg=str(problem))
    module.exit_json(**result)


if __name__ == "__main__":
    main()
