#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _postgres_seed
short_description: "[PRIVATE] Let one node create the PostgreSQL cluster, if no node has it"
description:
  - Without O(results) it only reads this node's disk.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  results:
    description: The results of that reading for all nodes, by host.
    type: dict
  host:
    description: This node's name in O(results).
    type: str
  members:
    description: The hosts that run a member.
    type: list
    elements: str
    default: []
  swarm_nodes:
    description: The swarm's nodes, from C(_host_info).
    type: list
    elements: dict
    default: []
  was_released:
    description: Whether the stack has a good release.
    type: bool
    default: false
  accepts_loss:
    description: Whether the user has confirmed that members are lost.
    type: bool
    default: false
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import socket
from collections.abc import Mapping
from dataclasses import asdict
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError, stack_filter
from ..module_utils.engine.host import STACK_LABEL
from ..module_utils.postgres import creation as postgres
from ..module_utils.postgres.creation import VOLUME, Disk
from ..module_utils.stackfile.databases import has_member
from ..module_utils.stackfile.postgres_proxy import POSTGRES


def own_disk(engine: Engine) -> Disk:
    volume = engine.find(f"/volumes/{VOLUME}")
    return postgres.read_disk(Path(volume["Mountpoint"])) if volume else Disk()


def all_disks(params: Mapping[str, Any]) -> dict[str, Disk | None]:
    """Return the disks by host. A member's node that the inventory lacks counts as unreachable."""
    results = params["results"]
    disks = {
        host: Disk(**read["disk"]) if "disk" in read else None for host, read in results.items()
    }
    labelled = {node["hostname"] for node in params["swarm_nodes"] if has_member(node["labels"])}
    inspected = {read.get("hostname") for read in results.values()}
    return {**dict.fromkeys(sorted(labelled - inspected)), **disks}


def apply(engine: Engine, seed: postgres.Seed) -> None:
    """Write the markers, and let Swarm replace the tasks that have started without them."""
    volume = engine.post("/volumes/create", {"Name": VOLUME, "Labels": {STACK_LABEL: POSTGRES}})
    postgres.write_markers(Path(volume["Mountpoint"]), seed.markers)
    for container in engine.get("/containers/json", filters=stack_filter(POSTGRES)):
        engine.raw("POST", f"/containers/{container['Id']}/stop", timeout=180)


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "results": {"type": "dict"},
            "host": {"type": "str"},
            "members": {"type": "list", "elements": "str", "default": []},
            "swarm_nodes": {"type": "list", "elements": "dict", "default": []},
            "was_released": {"type": "bool", "default": False},
            "accepts_loss": {"type": "bool", "default": False},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    params = module.params
    try:
        engine = Engine(params["docker_host"])
        if params["results"] is None:
            module.exit_json(disk=asdict(own_disk(engine)), hostname=socket.gethostname())
        # Another run may have created the cluster since the first reading.
        disks = {**all_disks(params), params["host"]: own_disk(engine)}
        seed = postgres.plan_seed(
            disks, params["members"], params["was_released"], params["accepts_loss"]
        )
        is_chosen = seed.node == params["host"]
        if is_chosen and not module.check_mode:
            apply(engine, seed)
        module.exit_json(changed=is_chosen)
    except (EngineError, OSError, postgres.SeedError) as problem:
        module.fail_json(msg=str(problem))


if __name__ == "__main__":
    main()
