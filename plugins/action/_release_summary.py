# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_release_summary: see the module of that name for its documentation."""

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ..module_utils.comparison import waiting
from ..module_utils.images import standby
from ..module_utils.images.resolution import changed_sources
from ..module_utils.model.addresses import HOST_INFO
from ..module_utils.model.codec import decode
from ..module_utils.release.outcome import ReleaseOutcome
from ..plugin_utils.output import printing
from ..plugin_utils.release import opening
from ..plugin_utils.release.resolved_stack import ResolvedStack
from ..plugin_utils.release.summary import summary
from ..plugin_utils.runtime import left_out
from ..plugin_utils.runtime.controller_action import ControllerAction

RECOUNTED = "__preflight_replicas"  # registered in roles/preflight/tasks/changed_nodes.yml
_COUNTED = ("desired", "running", "nodes", "eligible_nodes", "message")
SPEC: dict[str, Any] = {
    **{name: {"type": "dict", "default": {}} for name in ("record", "summary", "images")},
    "inputs": {"type": "dict", "required": True},
    "nodes": {"type": "list", "elements": "str", "required": True},
    "sources": {"type": "str", "default": ""},
    "registry": {"type": "str", "default": ""},
    "standby": {"type": "dict", "default": {}},
    "lost": {"type": "int", "default": 0},
}


class ActionModule(ControllerAction):
    """Works on the controller alone."""

    spec = SPEC

    def work(self, args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        record, inputs = args["record"], args["inputs"]
        hosts = {name: task_vars["hostvars"][name] for name in args["nodes"]}
        facts = {name: host.get(HOST_INFO) or {} for name, host in hosts.items()}
        went_down = left_out.of_result(task_vars.get("__stack_outage") or {})
        lines = []
        if outcome := record.get("outcome"):
            is_from_preflight = (task_vars.get("stack_plan") or {}).get("stands")
            lines = summary(
                with_recount(outcome, hosts.values()) if is_from_preflight else outcome,
                outcome["stack"],
                tag=inputs["tag"],
                deployed=outcome["deployed"],
                scale=inputs["scale"],
                port=inputs["port"],
                files=inputs,
                hostvars=hosts,
                nodes=[name for name in args["nodes"] if name not in went_down],
                dry=self._task.check_mode,
                **args["summary"],
            )
        lines += _updates(args, list(facts.values()))
        result = printing.say(self._display, lines)
        if args["lost"]:
            text = f"The release converged, but {args['lost']} requests failed (fail_on_loss)."
            return printing.refuse(self, text)
        if outcome and outcome.get("private") and not self._task.check_mode:
            is_clean = opening.is_clean(
                ResolvedStack.from_json(inputs), decode(ReleaseOutcome, outcome)
            )
            result["private_sites"] = {outcome["stack"]: is_clean}
        reachable = {name: host for name, host in facts.items() if name not in went_down}
        wanted = record.get("standby", args["standby"])
        if outcome and args["registry"] and not self._task.check_mode:
            result["standby_images"] = standby.missing(wanted, reachable, args["registry"])
        if record.get("cleans_up"):  # the call that recorded the release has started that
            manager = printing.machine(self, task_vars)
            facts, reachable = ({**hosts, manager: {}} for hosts in (facts, reachable))
        if names := registry_hosts(record.get("newly_retired", ()), args["registry"], reachable):
            result["registry_hosts"] = names
        retired = record.get("retired") or ()
        old = {
            name: [image for image in retired if image in host.get("images", ())]
            for name, host in facts.items()
        }
        return {**result, "old_images": {name: found for name, found in old.items() if found}}


def with_recount(
    outcome: Mapping[str, Any], hosts: Iterable[Mapping[str, Any]]
) -> Mapping[str, Any]:
    """Return an outcome with the tasks that site.yml has counted since it changed the nodes."""
    services = dict(outcome["services"])
    for host in hosts:
        for counted in (host.get(RECOUNTED) or {}).get("results", ()):
            if counted["item"] == outcome["stack"]:
                for name in services.keys() & counted.get("services", {}).keys():
                    today = {key: counted["services"][name][key] for key in _COUNTED}
                    services[name] = {**services[name], **today}
    return {**outcome, "services": services}


def registry_hosts(
    retired: Sequence[str], registry: str, facts: Mapping[str, Mapping[str, Any]]
) -> list[str]:
    """Return the hosts with the registry's volume, if one of its images was retired."""
    if not any(image.startswith(f"{registry}/") for image in retired):
        return []
    return [name for name, host in facts.items() if "registry_data" in (host.get("volumes") or ())]


def _updates(args: Mapping[str, Any], facts: Sequence[Mapping[str, Any]]) -> list[str]:
    """Return a warning for edited sources that were not released."""
    inputs = args["inputs"]
    seeds = [host["sources"] for host in facts if "sources" in host]
    build = inputs["build"] if args["sources"] else {}
    changed = changed_sources(build, args["images"], seeds, args["sources"], inputs["build_args"])
    found = waiting.findings(inputs["name"], changed, inputs.get("auto_tag", True))
    return [f"Warning: {one.problem}. {one.remedy}" for one in found]
