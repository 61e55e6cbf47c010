# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""cluster_plan: see the module of that name for its documentation."""

import dataclasses
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from ..module_utils.model.check_names import rejections
from ..module_utils.nodes.plan import make_plan
from ..module_utils.nodes.plan_types import Plan, Wishes, inventory_hosts
from ..module_utils.nodes.quorum_recovery import Recovery, plan_recovery
from ..plugin_utils.output import printing
from ..plugin_utils.runtime.controller_action import ControllerAction
from ..plugin_utils.runtime.variables import NodeVariables
from ..plugin_utils.stackfile.selection import read_all, stack_pins

SPEC: dict[str, Any] = {
    "managers": {"type": "list", "elements": "str"},
    "workers": {"type": "list", "elements": "str"},
    "pins": {"type": "list", "elements": "str", "default": []},
    "stacks_dir": {"type": "path"},
    "labels": {"type": "bool", "default": True},
    "remove": {"type": "list", "elements": "str", "default": []},
    "dead": {"type": "bool", "default": False},
    "replace": {"type": "list", "elements": "str", "default": []},
    "lose_data": {"type": "bool", "default": False},
    "restores": {"type": "bool", "default": False},
    "survivor": {"type": "str"},
    "unlocks": {"type": "bool", "default": False},
    "joins": {"type": "bool", "default": True},
    "guest": {"type": "bool", "default": False},
    "needs_cluster": {"type": "bool", "default": False},
    "works_on": {"type": "list", "elements": "str"},
}


class ActionModule(ControllerAction):
    """Works on the controller alone, from what host_info registered on every host."""

    spec = SPEC

    def work(self, args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        hostvars = NodeVariables(task_vars["hostvars"])
        hosts = inventory_hosts({"groups": task_vars["groups"], "hostvars": hostvars}, args)
        texts, unread = read_all(args["stacks_dir"]) if args["stacks_dir"] else ({}, [])
        other_pins, wrong = stack_pins(texts)
        unread += wrong
        given = {one.name: args[one.name] for one in dataclasses.fields(Wishes) if one.name in args}
        wishes = Wishes(**given, other_pins=other_pins)
        plan: Plan | Recovery = (
            make_plan(hosts, wishes)
            if args["survivor"] is None
            else plan_recovery(hosts, args["survivor"])
        )
        purges = boolean(
            self._templar.template(task_vars.get("swarm_purge_labels", False)), strict=False
        )
        for name in unread:
            text = f"{name} cannot be read, so its pins are not known."
            # Only these operations move another stack's label, and so could cut off its data.
            if (
                isinstance(plan, Plan)
                and wishes.labels
                and (wishes.remove or plan.replace or purges)
            ):
                plan.errors.append(
                    f"{text} They name the nodes whose disks are needed. Nothing was changed. "
                    "Correct the file, or make it readable for the user of this run."
                )
            else:
                plan.notices.append(text)
        if plan.errors:
            return printing.refuse(self, rejections("cluster-plan", plan.errors))
        result: dict[str, Any] = {"changed": False, **dataclasses.asdict(plan)}
        if isinstance(plan, Recovery):
            return {**result, **printing.say(self._display, plan.steps + plan.notices)}
        if plan.notices:
            result["warnings"] = plan.notices
        return result
