# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_downtime: see the module of that name for its documentation."""

from typing import Any

from ..module_utils.model.addresses import HOST_INFO
from ..module_utils.model.codec import decode
from ..module_utils.nodes.single_points import Interruption, SinglePoint, stopped_by
from ..plugin_utils.output import printing
from ..plugin_utils.output.questions import is_declined
from ..plugin_utils.runtime.controller_action import ControllerAction

SPEC: dict[str, Any] = {
    "interruption": {
        "type": "str",
        "choices": [one.value for one in Interruption],
        "required": True,
    },
    "nodes": {"type": "list", "elements": "str", "default": []},
    "stack": {"type": "str", "default": ""},
    "services": {"type": "list", "elements": "str", "default": []},
    "alternative": {"type": "str", "default": ""},
}
CAUSES = {
    Interruption.ENGINE: "the engine of {} is stopped",
    Interruption.DRAIN: "{} is drained",
    Interruption.RESTART: "{} restarts",
}


class ActionModule(ControllerAction):
    """Works on the controller alone, from what host_info registered on every host."""

    spec = SPEC

    def work(self, args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        names = [*task_vars["groups"].get("managers", ()), *args["nodes"]]
        facts = {name: task_vars["hostvars"][name].get(HOST_INFO) or {} for name in names}
        listed: list[Any] = next(filter(None, (f.get("single_points") for f in facts.values())), [])
        points = [decode(SinglePoint, one) for one in listed]
        interruption, stack = Interruption(args["interruption"]), args["stack"]
        targets = {node: [facts[node].get("swarm", {}).get("node_id")] for node in args["nodes"]}
        if interruption is Interruption.RESTART:
            named = [f"{stack}_{name.removeprefix(f'{stack}_')}" for name in args["services"]]
            targets = {stack: named or [one.service for one in points if one.stack == stack]}
        stopped = {place: stopped_by(points, interruption, of) for place, of in targets.items()}
        lines = [
            f"Downtime while {CAUSES[interruption].format(place)}: {', '.join(services)}."
            for place, services in stopped.items()
            if services
        ]
        if not lines:
            return {"changed": False, "services": []}
        printing.say(self._display, [*lines, *filter(None, [args["alternative"]])])
        if not self._task.check_mode and is_declined(self._display):
            return printing.refuse(self, "Cancelled. No service was stopped.")
        return {"changed": False, "services": [one for found in stopped.values() for one in found]}
