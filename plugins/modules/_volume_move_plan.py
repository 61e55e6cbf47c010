#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _volume_move_plan
short_description: "[PRIVATE] Plan the move of a volume to another node or to shared storage"
description: Runs on a manager, and reads the stack's current release.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from collections.abc import Sequence
from dataclasses import asdict, dataclass, replace

from ..module_utils.engine import host
from ..module_utils.engine.calls import Calls
from ..module_utils.engine.client import Engine, EngineError
from ..module_utils.records import history
from ..module_utils.records.store import look_at_releases
from ..module_utils.records.stored import current_record
from ..module_utils.release import deployable, volumes
from ..module_utils.rollout import timing
from ..module_utils.stackfile import compose
from ..module_utils.stackfile.compose_values import ComposeError
from ..module_utils.volumes import move

calls = Calls()


@dataclass(frozen=True)
class Planned:
    """`move` has the fields of a Move, and three more.

    `text` is the compose file for its services, `needed` whether anything is left to do, and
    `seconds` how long their start may take.
    """

    move: dict[str, object]


@calls.add(
    supports_check_mode=True,
    errors=(move.MoveError, ComposeError, EngineError),
    failure="{volume} is not moved: {error}",
)
def plan(
    engine: Engine,
    *,
    stack: str,
    volume: str,
    to: str,
    pins: Sequence[str] = (),
    shared: bool = False,
) -> Planned:
    """The arguments are those of a move.Request."""
    request = move.Request(stack, volume, to, pins, shared)
    records, _ids, running = look_at_releases(engine, stack)
    record = current_record(records)
    if not record or not record.get("compose"):
        raise move.MoveError(f"the stack {stack} has no good release. Release or adopt it first.")
    services, tasks = engine.get("/services"), engine.get("/tasks")
    own = [s for s in services if (s["Spec"].get("Labels") or {}).get(host.STACK_LABEL) == stack]
    others = {s["Spec"]["Name"]: volumes.running_of(s, tasks) for s in services if s not in own}
    cluster = volumes.cluster_of(stack, engine.get("/nodes"), own, tasks)
    reserved = host.summarise_reserved(tasks, services)
    free = [
        replace(
            node,
            cpus=node.cpus - sum(use["cpus"] for use in uses),
            memory=int(node.memory - sum(use["memory_bytes"] for use in uses)),
        )
        for node in cluster.nodes
        for uses in [reserved.get(node.node_id, {}).values()]
    ]
    found = move.plan(request, record["compose"], replace(cluster, nodes=free), others)
    bodies = found.document["services"]
    # Jobs would run again; the next release gives them the new volume.
    jobs = deployable.jobs_in(found.document)
    found.services = [name for name in found.services if name in bodies and name not in jobs]
    if changed := [n for n in found.services if "image" in history.drift(n, running[n], record)]:
        raise move.MoveError(
            f"{', '.join(changed)} runs another image than the last good release. Release or roll "
            "back first."
        )
    part = {**found.document, "services": {name: bodies[name] for name in found.services}}
    stopped = any(running[name]["stopped"] for name in found.services)
    every = {name: {"action": "changed"} for name in found.services}
    planned = {
        **asdict(found),
        "text": compose.dump(deployable.redeployable(part)),
        "needed": bool(found.copies) or stopped or found.document != record["compose"],
        "seconds": timing.seconds_needed(found.document, every),
    }
    return Planned(planned)


main = calls.serve

if __name__ == "__main__":
    main()
