#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _postgres_seed
short_description: "[PRIVATE] Let one node create the PostgreSQL cluster, if no node has it"
description: Every node inspects its disk first. Then each member decides on all results.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import socket
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from ..module_utils.engine.calls import Calls, Changed
from ..module_utils.engine.client import Engine, EngineError, stack_filter
from ..module_utils.engine.host import STACK_LABEL
from ..module_utils.model.api import Api
from ..module_utils.postgres import creation as postgres
from ..module_utils.postgres.creation import VOLUME, Disk
from ..module_utils.stackfile.databases import has_member
from ..module_utils.stackfile.postgres_proxy import POSTGRES

ERRORS = (EngineError, OSError, postgres.SeedError)

calls = Calls()


@dataclass(frozen=True)
class Inspection:
    """An unreachable node's result has neither field."""

    disk: Disk | None = None
    hostname: str | None = None


def own_disk(engine: Engine) -> Disk:
    volume = engine.find(f"/volumes/{VOLUME}")
    return postgres.read_disk(Path(volume["Mountpoint"])) if volume else Disk()


def all_disks(
    results: Mapping[str, Inspection], swarm_nodes: Sequence[Api]
) -> dict[str, Disk | None]:
    """Return the disks by host. A member's node that the inventory lacks counts as unreachable."""
    disks = {host: result.disk for host, result in results.items()}
    labelled = {node["hostname"] for node in swarm_nodes if has_member(node["labels"])}
    inspected = {result.hostname for result in results.values()}
    return {**dict.fromkeys(sorted(labelled - inspected)), **disks}


def apply(engine: Engine, seed: postgres.Seed) -> None:
    """Write the markers, and let Swarm replace the tasks that have started without them."""
    volume = engine.post("/volumes/create", {"Name": VOLUME, "Labels": {STACK_LABEL: POSTGRES}})
    postgres.write_markers(Path(volume["Mountpoint"]), seed.markers)
    for container in engine.get("/containers/json", filters=stack_filter(POSTGRES)):
        engine.raw("POST", f"/containers/{container['Id']}/stop", timeout=180)


@calls.add(supports_check_mode=True, errors=ERRORS)
def inspect(engine: Engine) -> Inspection:
    return Inspection(own_disk(engine), socket.gethostname())


@calls.add(supports_check_mode=True, errors=ERRORS)
def create(
    engine: Engine,
    check_mode: bool,
    *,
    results: Mapping[str, Inspection],
    host: str,
    members: Sequence[str] = (),
    swarm_nodes: Sequence[Api] = (),
    was_released: bool = False,
    accepts_loss: bool = False,
) -> Changed:
    """`host` is this node's name in `results` and `members`. `swarm_nodes` are _host_info's."""
    # Another run may have created the cluster since the inspection.
    disks = {**all_disks(results, swarm_nodes), host: own_disk(engine)}
    seed = postgres.plan_seed(disks, members, was_released, accepts_loss)
    is_chosen = seed.node == host
    if is_chosen and not check_mode:
        apply(engine, seed)
    return Changed(is_chosen)


main = calls.serve

if __name__ == "__main__":
    main()
