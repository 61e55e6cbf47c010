# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What `status` and `logs` print, from the nodes' results. Playbooks and the command share it."""

import time
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ...module_utils.backup import report as backups
from ...module_utils.diagnostics import containers, logs, status, status_page
from ...module_utils.diagnostics.status_names import with_inventory_names
from ...module_utils.hosts import updates
from ...module_utils.model.api import Api
from ...module_utils.model.node_names import KnownHost
from ...module_utils.postgres import report as postgres
from . import reports

BACKUPS, CONTAINERS = "__backups", "__containers"
JOB_ADVICE = "For a scheduled job: ansible-playbook playbooks/jobs.yml -e do=logs -e job=NAME"

# The modules' results, by host and by the variable in which a playbook registers them.
type Results = Mapping[str, Mapping[str, Any]]


@dataclass(frozen=True)
class Report:
    """The `quoted` lines come first, unchanged. The advice in `lines` is completed for the run."""

    lines: Sequence[str] = ()
    quoted: Sequence[str] = ()
    failed: bool = False
    view: Api | None = None


def _without_swarm(statuses: Mapping[str, Api | None]) -> Report:
    reasons = "; ".join(
        f"{name}: {(result or {}).get('error') or 'cannot be reached'}"
        for name, result in statuses.items()
    )
    msg = f"no manager reports a swarm ({reasons}). playbooks/doctor.yml shows the cause."
    if {(one or {}).get("error") for one in statuses.values()} == {status.NO_MANAGER}:
        msg = f"none of {', '.join(statuses)} is a manager of a swarm. site.yml makes one."
    return Report([msg], failed=True)


def of_releases(results: Results, managers: Sequence[str], stack: str) -> Report:
    statuses = {name: results[name].get(status.REGISTERED) for name in managers}
    if not (found := status.first_answer(statuses)):
        return _without_swarm(statuses)
    return Report(quoted=status.releases_lines(found[1], stack))  # they have commits' subjects


def of_status(
    results: Results,
    managers: Sequence[str],
    addresses: Mapping[str, Sequence[str]],
    stacks: Sequence[str],
    page: tuple[str, str] | None,
) -> Report:
    """Return the status. `addresses` has all nodes, and `page` the HTML's template and file."""
    statuses = {name: results[name].get(status.REGISTERED) for name in managers}
    if not (found := status.first_answer(statuses)):
        return _without_swarm(statuses)
    looked_up = (results[name].get(status.NEWEST) or {} for name in managers)
    newest: list[dict[str, Any]] = next((one["images"] for one in looked_up if "images" in one), [])
    asked = [results[name].get(BACKUPS) or {} for name in managers]
    listed = next((one for one in asked if "snapshots" in one or "error" in one), None)
    ages = backups.ages(listed, time.time()) if listed else []
    members = (host.get(postgres.REGISTERED) or {} for host in results.values())
    # The status contacts no worker, so those have only addresses.
    known = [
        KnownHost(name, (statuses.get(name) or {}).get("node_id") or "", addresses=list(at))
        for name, at in addresses.items()
    ]
    free = {one.get("node_id"): one.get("free_bytes") for one in statuses.values() if one}
    shown = {**with_inventory_names(found[1], known), "free_bytes_by_node": free}
    view = status_page.make_view(shown, found[0], time.time(), newest, ages, members, stacks)
    view["updates"] = [
        {"node": name, "summary": result["summary"], **result["pending"]}
        for name, variables in results.items()
        if "pending" in (result := variables.get(updates.REGISTERED) or {})
    ]
    lines = status_page.table(view).splitlines()
    if page:
        template, file = page
        html = status_page.render(view, Path(template).read_text(encoding="utf-8"))
        if problem := reports.write(file, html):
            return Report([*lines, problem], failed=True)
        lines += ["", f"As an HTML page: {file}"]
    return Report(lines, view=view)


def responses(results: Results, nodes: Iterable[str]) -> dict[str, Api]:
    """Return the results of the module `_containers`, for the nodes that have one."""
    found = {node: results[node].get(CONTAINERS, {}) for node in nodes}
    return {node: result for node, result in found.items() if "has_containers" in result}


def of_logs(results: Results, nodes: Sequence[str], stack: str, service: str, count: int) -> Report:
    found = responses(results, nodes)
    notes = [note for result in found.values() for note in result["notes"]]
    if silent := [node for node in nodes if node not in found]:
        notes.append(f"Skipped, because they do not respond: {', '.join(silent)}.")
    if not found:
        return Report(notes, failed=True)
    if service and not any(result["has_containers"] for result in found.values()):
        notes.insert(0, JOB_ADVICE)
    if problem := wrong_name(stack, service, found.values()):
        return Report([problem, *notes], failed=True)
    newest = logs.newest((line for result in found.values() for line in result["lines"]), count)
    width = max((len(line["task"]) for line in newest), default=0)
    rows = [f"{logs.prefix(line, width)} {line['text']}" for line in newest]
    return Report(notes, quoted=rows or [f"Nothing matches in the logs of {service or stack}."])


def wrong_name(stack: str, service: str, results: Iterable[Api]) -> str:
    known: dict[str, set[str]] = defaultdict(set)
    for result in results:
        if result["has_containers"]:
            return ""
        for known_stack, services in result["known"].items():
            known[known_stack].update(services)
    return containers.wrong_name(stack, service, known)
