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

from ..stackfile import compose, deferrals

PATH = "deploy.restart_policy.condition"


def translated(document: Mapping[str, Any], jobs: Collection[str] = ()) -> dict[str, Any]:
    """Return the document with a restart condition for each service that may end.

    A running service gets it with its next change. Raises ComposeError.
    """
    result = copy.deepcopy(dict(document))
    for name, service in compose.parse(document).services.items():
        if service.may_end and service.restart.condition == "any" and name not in jobs:
            body = result["services"][name]
            deploy = deferrals.marked(body, [PATH])["deploy"]
            body["deploy"] = {
                **deploy,
                "restart_policy": {
                    **(deploy.get("restart_policy") or {}),
                    "condition": "on-failure",
                },
            }
    return result
