#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _volume_move_plan
short_description: "[PRIVATE] Plan the move of a volume to another node or to shared storage"
description:
  - Runs on a manager, and reads the stack's current release.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  stack:
    description: Name of the stack.
    type: str
    required: true
  volume:
    description: The volume's name in the stack file.
    type: str
    required: true
  to:
    description: A node's host name, or V(shared).
    type: str
    required: true
  pins:
    description: The labels under C(pins) of the stack's C(definition.yml).
    type: list
    elements: str
    default: []
  shared:
    description: Whether that file calls the volume shared.
    type: bool
    default: false
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
move:
  description:
    - The C(services), the C(sender), the C(receiver), their C(copies), the C(labels) to set, and
      the stack file afterwards as C(document).
    - C(text) is the compose file for those services, C(needed) whether anything is left to do, and
      C(seconds) how long their start may take. C(lines) say the plan.
  returned: success
  type: dict
"""

from dataclasses import asdict, replace
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine import host
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.records import history
from ..module_utils.records.store import look_at_releases
from ..module_utils.records.stored import current_record
from ..module_utils.release import deployable, volumes
from ..module_utils.rollout import timing
from ..module_utils.stackfile import compose
from ..module_utils.stackfile.compose_values import ComposeError
from ..module_utils.volumes import move


def planned(engine: Engine, request: move.Request) -> dict[str, Any]:
    """Return the result's `move`. Raises MoveError, ComposeError and EngineError."""
    stack = request.stack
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
    return {
        **asdict(found),
        "text": compose.dump(deployable.redeployable(part)),
        "needed": bool(found.copies) or stopped or found.document != record["compose"],
        "seconds": timing.seconds_needed(found.document, every),
    }


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "stack": {"type": "str", "required": True},
            "volume": {"type": "str", "required": True},
            "to": {"type": "str", "required": True},
            "pins": {"type": "list", "elements": "str", "default": []},
            "shared": {"type": "bool", "default": False},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    request = move.Request(*(module.params[k] for k in ("stack", "volume", "to", "pins", "shared")))
    try:
        found = planned(Engine(module.params["docker_host"]), request)
    except (move.MoveError, ComposeError, EngineError) as problem:
        module.fail_json(msg=f"{request.volume} is not moved: {problem}")
    module.exit_json(changed=False, move=found)


if __name__ == "__main__":
    main()
