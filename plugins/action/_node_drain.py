# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""node_drain: see the module of that name for its documentation.

The module waits on the manager, and renews the locks of this run meanwhile.
"""

from collections.abc import Mapping
from typing import Any

from ..module_utils.engine.calls import with_arguments
from ..module_utils.model.addresses import HOST_INFO
from ..plugin_utils.output import progress
from ..plugin_utils.release.run_locks import OwnedAction


class ActionModule(OwnedAction):
    """Passes the module the locks' owner, and the nodes that the inventory drains or pauses."""

    says_lines = True

    def owned(self, args: Mapping[str, Any], task_vars: dict[str, Any] | None) -> dict[str, Any]:
        if args["call"] == "drain_node":
            args = with_arguments(args, resting=resting_nodes(task_vars or {}))
        with progress.following(self, task_vars):
            return super().owned(args, task_vars)


def resting_nodes(task_vars: Mapping[str, Any]) -> list[str]:
    resting = []
    hosts = task_vars.get("hostvars") or {}
    # These hosts stand for stacks, and inherit a manager's variables.
    stacks = task_vars.get("groups", {}).get("several_stacks", ())
    for name in hosts:
        if name not in stacks and hosts[name].get("node_availability") in ("drain", "pause"):
            swarm = (hosts[name].get(HOST_INFO) or {}).get("swarm") or {}
            resting.append(str(swarm.get("node_id") or name))
    return resting
