# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`restart: "no"` in Swarm's terms. Docker's client drops it, so the service would run in a loop.

Swarm's condition `none` would also leave a service down after its node has failed. `on-failure`
replaces such a task, and none that ended with 0 (swarmkit, manager/orchestrator/restart).
"""

from __future__ import annotations

import copy
from collections.abc import Collection, Mapping
from typing import Any

from ..rollout.exits import NEVER_ENTRY, NEVER_LABEL
from ..stackfile import compose
from ..stackfile.schema import pairs


def translated(document: Mapping[str, Any], left_out: Collection[str] = ()) -> dict[str, Any]:
    """Return the document with a restart condition for each service that may end.

    Raises ComposeError.
    """
    result = copy.deepcopy(dict(document))
    for name, service in compose.parse(document).services.items():
        if service.may_end and service.restart.condition == "any" and name not in left_out:
            body = result["services"][name]
            deploy = body.get("deploy") or {}
            labels = {**pairs(deploy.get("labels")), NEVER_LABEL: NEVER_ENTRY}
            policy = {**(deploy.get("restart_policy") or {}), "condition": "on-failure"}
            body["deploy"] = {**deploy, "labels": labels, "restart_policy": policy}
    return result


def without_condition(recorded: Mapping[str, Any]) -> list[str]:
    """Return the services of a recorded release that have no restart condition, as after `adopt`.

    Adding the condition replaces their tasks, so they get it with their next change.
    """
    names = []
    for name, body in (recorded.get("services") or {}).items():
        deploy = (body or {}).get("deploy") or {}
        if (deploy.get("restart_policy") or {}).get("condition", "any") == "any":
            names.append(name)
    return names
