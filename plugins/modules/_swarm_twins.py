#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _swarm_twins
short_description: "[PRIVATE] Remove stale nodes, and give their labels to the successors"
description:
  - A machine that leaves a swarm and joins again, or is reinstalled, gets a new ID. Its old entry
    stays in the list as Down, with the labels that placements rely on.
  - Where one ready node has the host name of Down ones, it inherits their labels, and they are
    demoted and removed. A Down node without such an heir stays as it is.
  - Runs on one manager, for all nodes.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  timeout:
    description:
      - How many seconds to wait until a demoted node has left the managers, and until the swarm
        knows of a node that is listed as unknown whether it is down.
    type: int
    default: 120
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import functools
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.specs import update
from ..module_utils.engine.waiting import attempts
from ..module_utils.model.node_names import node_name
from ..module_utils.model.nodes import Heir, heirs, undecided


def with_labels(heir: Heir, spec: dict[str, Any]) -> dict[str, Any]:
    """Return a new node's Spec with the labels of its stale nodes; its own labels win."""
    return {
        **spec,
        "Labels": {**heir.spec["Labels"], **(spec.get("Labels") or {})},
        "Availability": heir.spec["Availability"],
    }


def remove(engine: Engine, twin: dict[str, Any], timeout: float) -> None:
    """Demote and remove a node; the managers need a moment to let a demoted one go."""
    # After --force-new-cluster a manager that is none of the quorum's members cannot be demoted,
    # and need not be.
    if twin.get("ManagerStatus"):
        update(engine, f"/nodes/{twin['ID']}", lambda spec: {**spec, "Role": "worker"})
    for last in attempts(timeout, 1):
        try:
            engine.raw("DELETE", f"/nodes/{twin['ID']}", {"force": "1"})
            return
        except EngineError as error:
            if error.status == 404:
                return
            if last:
                raise


def run(module: AnsibleModule, engine: Engine) -> None:
    nodes = []
    for _last in attempts(module.params["timeout"], 1):
        nodes = engine.get("/nodes")
        if not undecided(nodes):
            break
    found = heirs(nodes)
    removed: list[dict[str, Any]] = []
    before, after = {}, {}
    for heir in found:
        name = node_name(heir.node)
        before[name] = dict(sorted((heir.node["Spec"].get("Labels") or {}).items()))
        after[name] = dict(sorted(heir.spec["Labels"].items()))
        # Copy the labels first: after an interruption, the next call finds the stale node again.
        if not module.check_mode:
            path = f"/nodes/{heir.node['ID']}"
            update(engine, path, functools.partial(with_labels, heir))
        for twin in heir.twins:
            if not module.check_mode:
                remove(engine, dict(twin), module.params["timeout"])
            removed.append(
                {
                    "hostname": name,
                    "id": twin["ID"],
                    "role": twin["Spec"]["Role"],
                    "heir": heir.node["ID"],
                }
            )
    module.exit_json(changed=bool(found), removed=removed, diff={"before": before, "after": after})


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "timeout": {"type": "int", "default": 120},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    try:
        run(module, Engine(module.params["docker_host"]))
    except EngineError as error:
        module.fail_json(msg=f"the stale nodes could not be removed: {error}")


if __name__ == "__main__":
    main()
