# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""node_drain: see the module of that name for its documentation.

The module waits on the manager, and renews the locks of this run meanwhile.
"""

from collections.abc import Mapping
from typing import Any

from ..module_utils.model.addresses import HOST_INFO
from ..plugin_utils.output import progress
from ..plugin_utils.release.run_locks import OwnedAction


class ActionModule(OwnedAction):
    """Passes the module the locks' owner, and the nodes that the inventory drains or pauses."""

    says_lines = True

    def owned(self, args: Mapping[str, Any], task_vars: dict[str, Any] | None) -> dict[str, Any]:
        resting = list(args.get("resting") or [])
        hosts = (task_vars or {}).get("hostvars") or {}
        # These hosts stand for stacks, and inherit a manager's variables.
        stacks = (task_vars or {}).get("groups", {}).get("several_stacks", ())
        for name in hosts:
            if name not in stacks and hosts[name].get("node_availability") in ("drain", "pause"):
                swarm = (hosts[name].get(HOST_INFO) or {}).get("swarm") or {}
                resting.append(str(swarm.get("node_id") or name))
        with progress.following(self, task_vars):
            return super().owned({**args, "resting": resting}, task_vars)
