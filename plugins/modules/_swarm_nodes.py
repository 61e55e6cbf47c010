#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _swarm_nodes
short_description: "[PRIVATE] Set labels and availability of all nodes of a swarm in one call"
description:
  - Runs on one manager, for all nodes. Waits until nodes that have just joined are listed as ready.
  - Of several nodes with one host name, the ready one is meant.
  - Setting a node to C(drain) does not wait until its tasks have moved.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  nodes:
    description: The nodes and what they are to look like.
    type: list
    elements: dict
    required: true
    suboptions:
      hostname:
        description: The host name that the swarm shows.
        type: str
      id:
        description: The node's ID. Wins over O(nodes[].hostname).
        type: str
      labels:
        description: Labels to set. Others stay as they are, unless O(purge_labels=true).
        type: dict
        default: {}
      availability:
        description: Availability to set. Without it the node keeps its own.
        type: str
        choices: [active, pause, drain]
      inherits:
        description:
          - ID of an earlier node of the same machine, whose labels and availability this one takes
            over as far as O(nodes[].labels) and O(nodes[].availability) do not say otherwise.
          - Nothing is taken over from a node that is no longer listed.
        type: str
      pins:
        description:
          - Labels of which exactly one node has each, with the value C(true), and this one may.
          - A node that has such a label keeps it. Where none has it, the first that may gets it.
        type: list
        elements: str
        default: []
  purge_labels:
    description: Remove the labels that are not named, of the nodes that are named.
    type: bool
    default: false
  protected:
    description:
      - Labels that O(purge_labels) leaves alone, because they stand for data on a node's disk.
    type: list
    elements: str
    default: []
  given_up:
    description:
      - Labels of O(nodes[].pins) whose data the operator has given up. Where no node may have such
        a label yet, that is noted in the swarm until one has it.
    type: list
    elements: str
    default: []
  timeout:
    description: How many seconds to wait until all the nodes are listed as ready.
    type: int
    default: 60
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import functools
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.specs import update
from ..module_utils.engine.waiting import attempts
from ..module_utils.model.nodes import (
    Desired,
    find_node,
    inherit,
    place_pins,
    read_desired,
    visible,
    wanted_spec,
)


def wait_for(
    engine: Engine, desired: list[Desired], timeout: float
) -> list[tuple[dict[str, Any] | None, str | None]]:
    """Return find_node's result for each node, once all are ready or `timeout` seconds are over."""
    found: list[Any] = []
    for _last in attempts(timeout, 1):
        nodes = engine.get("/nodes")
        found = [find_node(wanted, nodes) for wanted in desired]
        if all(problem is None for _node, problem in found):
            break
    return found


def run(module: AnsibleModule, engine: Engine) -> None:
    purge, protected = module.params["purge_labels"], module.params["protected"]
    desired = [read_desired(node) for node in module.params["nodes"]]
    # In check mode a node may not have joined yet, and waiting would not help.
    found = wait_for(engine, desired, 0 if module.check_mode else module.params["timeout"])
    problems = [problem for _node, problem in found if problem]
    if problems and not module.check_mode:
        module.fail_json(
            msg=f"after {module.params['timeout']} s: {' '.join(problems)} The machine itself "
            "responds, so the managers may not reach it: doctor.yml shows which connections "
            "fail. If that persists, switch the machine off, so that the other nodes "
            "continue without it."
        )
    nodes = engine.get("/nodes")
    there = [node for node, _problem in found]
    desired = place_pins(inherit(desired, there, nodes), there, nodes, module.params["given_up"])
    results: list[dict[str, Any]] = []
    for entry, (node, _problem) in zip(desired, found):
        before = node["Spec"] if node else {}
        after = wanted_spec(before, entry, purge, protected)
        changed = node is None or visible(after) != visible(before)
        if node and changed and not module.check_mode:
            wanted = functools.partial(
                wanted_spec, desired=entry, purge_labels=purge, protected=protected
            )
            after = update(engine, f"/nodes/{node['ID']}", wanted)
        results.append(
            {
                "hostname": entry.hostname
                or ((node or {}).get("Description") or {}).get("Hostname"),
                "id": node["ID"] if node else None,
                "status": node["Status"]["State"] if node else "unknown",
                "changed": changed,
                "before": visible(before) if node else None,
                "after": visible(after),
            }
        )
    moved = [result for result in results if result["changed"]]
    module.exit_json(
        changed=bool(moved),
        nodes=results,
        diff={side: {r["hostname"]: r[side] for r in moved} for side in ("before", "after")},
    )


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "nodes": {
                "type": "list",
                "elements": "dict",
                "required": True,
                "required_one_of": [("hostname", "id")],
                "options": {
                    "hostname": {"type": "str"},
                    "id": {"type": "str"},
                    "labels": {"type": "dict", "default": {}},
                    "availability": {"type": "str", "choices": ["active", "pause", "drain"]},
                    "inherits": {"type": "str"},
                    "pins": {"type": "list", "elements": "str", "default": []},
                },
            },
            "purge_labels": {"type": "bool", "default": False},
            "protected": {"type": "list", "elements": "str", "default": []},
            "given_up": {"type": "list", "elements": "str", "default": []},
            "timeout": {"type": "int", "default": 60},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    try:
        run(module, Engine(module.params["docker_host"]))
    except EngineError as error:
        module.fail_json(msg=f"the nodes could not be reconciled: {error}")


if __name__ == "__main__":
    main()
