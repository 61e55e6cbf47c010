# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Print the summary of a release, and find the images that nodes must pull or can remove."""

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ...module_utils.comparison import waiting
from ...module_utils.engine.signatures import EMPTY, CallError
from ...module_utils.images import standby as standby_images
from ...module_utils.images.resolution import changed_sources
from ...module_utils.model.addresses import HOST_INFO
from ...module_utils.model.codec import decode
from ...module_utils.release.outcome import ReleaseOutcome
from ..output import printing
from ..release import opening
from ..release.resolved_stack import ResolvedStack
from ..release.summary import summary as summary_lines
from ..runtime import left_out
from ..runtime.controller_calls import Controller

RECOUNTED = "__preflight_replicas"  # registered in roles/preflight/tasks/changed_nodes.yml
_COUNTED = ("desired", "running", "nodes", "eligible_nodes", "message")


def print_summary(
    controller: Controller,
    *,
    inputs: Mapping[str, Any],
    nodes: Sequence[str],
    record: Mapping[str, Any] = EMPTY,
    summary: Mapping[str, Any] = EMPTY,
    images: Mapping[str, Any] = EMPTY,
    sources: str = "",
    registry: str = "",
    standby: Mapping[str, Any] = EMPTY,
    lost: int = 0,
) -> Mapping[str, object]:
    """Without `record`, the `stack_record` of the role stack, only warnings are printed.

    `summary` has further arguments of `release_summary`. `sources` is the folder to compare the
    `images` with. `registry` is empty for an external one. `standby` has the standby images by host
    name, for a run that recorded no release. `lost` requests fail the task.
    """
    task_vars = controller.variables
    hosts = {name: task_vars["hostvars"][name] for name in nodes}
    facts = {name: host.get(HOST_INFO) or {} for name, host in hosts.items()}
    went_down = left_out.of_result(task_vars.get("__stack_outage") or {})
    lines = []
    if outcome := record.get("outcome"):
        is_from_preflight = (task_vars.get("stack_plan") or {}).get("stands")
        lines = summary_lines(
            with_recount(outcome, hosts.values()) if is_from_preflight else outcome,
            outcome["stack"],
            tag=inputs["tag"],
            deployed=outcome["deployed"],
            scale=inputs["scale"],
            port=inputs["port"],
            files=inputs,
            hostvars=hosts,
            nodes=[name for name in nodes if name not in went_down],
            dry=controller.check_mode,
            **summary,
        )
    lines += _updates(inputs, images, sources, list(facts.values()))
    result = printing.say(controller.display, lines)
    if lost:
        text = f"The release converged, but {lost} requests failed (fail_on_loss)."
        raise CallError(text)
    if outcome and outcome.get("private") and not controller.check_mode:
        is_clean = opening.is_clean(
            ResolvedStack.from_json(inputs), decode(ReleaseOutcome, outcome)
        )
        result["private_sites"] = {outcome["stack"]: is_clean}
    reachable = {name: host for name, host in facts.items() if name not in went_down}
    wanted = record.get("standby", standby)
    if outcome and registry and not controller.check_mode:
        result["standby_images"] = standby_images.missing(wanted, reachable, registry)
    if record.get("cleans_up"):  # the call that recorded the release has started that
        manager = printing.machine(controller, task_vars)
        facts, reachable = ({**hosts, manager: {}} for hosts in (facts, reachable))
    if names := registry_hosts(record.get("newly_retired", ()), registry, reachable):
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


def _updates(
    inputs: Mapping[str, Any],
    images: Mapping[str, Any],
    sources: str,
    facts: Sequence[Mapping[str, Any]],
) -> list[str]:
    """Return a warning for edited sources that were not released."""
    seeds = [host["sources"] for host in facts if "sources" in host]
    build = inputs["build"] if sources else {}
    changed = changed_sources(build, images, seeds, sources, inputs["build_args"])
    found = waiting.findings(inputs["name"], changed, inputs.get("auto_tag", True))
    return [f"Warning: {finding.problem}. {finding.remedy}" for finding in found]


CALLS = (print_summary,)
