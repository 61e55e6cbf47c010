# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The doctor's checks of services: their tasks, names and published ports."""

from __future__ import annotations

import math
import re
from collections.abc import Iterable, Mapping
from typing import Any

from ..model.findings import Finding, error, notice, warning
from ..rollout.ended import out_of_memory
from ..rollout.snapshot import UNDER_WAY
from ..rollout.task_ends import TaskEnd
from . import status
from .doctor_case import Case, Explained
from .doctor_discovery import repair_remedy

# The doctor reports a kill for lack of memory for this many seconds.
KILL_REPORTED = 24 * 3600


def check_services(case: Case, explained: Explained) -> list[Finding]:
    """Report services with missing or unreachable tasks, and paused updates."""
    findings = [
        error(
            f"service {name}",
            f"all of its tasks are on {', '.join(nodes)}, so it is not there for the others",
            "Bring that node back; its problem is listed above.",
        )
        for name, nodes in case.stranded_services(explained).items()
    ]
    tasks = case.status.get("tasks") or []
    for service in case.status.get("services") or []:
        where, state = f"service {service['full_name']}", service["update"]["state"]
        if status.has_no_place(service):
            text = f"{status.NO_PLACE}: Swarm itself counts 0 of 0 tasks"
            findings.append(
                error(where, text, "Correct its constraints, or give a node that label.")
            )
        if service["running"] < service["desired"] and state not in UNDER_WAY:
            own_tasks = [task for task in tasks if task["service"] == service["full_name"]]
            failed = next((task for task in own_tasks if task["error"]), None)
            text = f"{service['running']} of {service['desired']} tasks run"
            if failed:
                text += f" (last on {case.name_of(failed['node'])}: {failed['error']})"
            remedy = (
                f"docker service ps --no-trunc {service['full_name']} shows each task's history."
            )
            ends = _task_ends(case, service["full_name"])
            if faults := [f"{fault}." for _node, end in ends for fault in end.faults]:
                remedy = " ".join(dict.fromkeys(faults))
            if service.get("ended"):
                text, remedy = f"{text}: {status.EXITED}", status.start_advice(service)
            if failed and _is_stuck_pending(failed, case.status.get("nodes") or []):
                remedy = "More nodes take tasks now, and Swarm no longer tries to schedule it: "
                remedy += f"docker service update --force {service['full_name']}"
            findings.append(error(where, text, remedy))
        findings += _check_memory(case, service["full_name"])
        if state in ("paused", "rollback_paused"):
            text = f"its update stopped half-way: {service['update']['message']}"
            remedy = "Two versions run. Release a good one (rolling_update.yml), or rollback.yml."
            findings.append(error(where, text, remedy))
    return findings


def _task_ends(case: Case, service: str) -> list[tuple[str, TaskEnd]]:
    """Return (node, container) of a service's present and earlier tasks."""
    return [
        (node, TaskEnd(**end))
        for node, checkup in case.checkups.items()
        for end in checkup.get("task_ends") or ()
        if end["service"] == service
    ]


def _check_memory(case: Case, service: str) -> list[Finding]:
    """Report kills for lack of memory, also if Swarm has restarted the task, or the task lives on.

    The finding is a notice if the running tasks have a higher limit than the killed ones, or none.
    """
    ends = _task_ends(case, service)
    killed = [
        (node, end)
        for node, end in ends
        if end.out_of_memory and (not end.ended or case.now - end.ended < KILL_REPORTED)
    ]
    if not killed:
        return []
    node, last = max(killed, key=lambda pair: pair[1].ended or case.now)
    text, remedy = out_of_memory(last.limit)
    count = sum(end.limit == last.limit for _node, end in killed)
    text = f"in {count} task{'s' if count > 1 else ''}, last on {node}, {text}"
    limits = [end.limit or math.inf for _node, end in ends if not end.ended]
    if last.limit and limits and min(limits) > last.limit:
        return [notice(f"service {service}", f"{text}. Its running tasks may use more")]
    return [warning(f"service {service}", text, remedy)]


def _is_stuck_pending(task: Mapping[str, Any], nodes: Iterable[Mapping[str, Any]]) -> bool:
    """Return whether a task still waits for nodes that are available again.

    Swarm never reschedules a task that an update skipped while its node was down (moby#53722).
    The task's error then counts more unavailable nodes than the cluster has.
    """
    counted = re.search(r"(\d+) nodes? not available for new tasks", task["error"])
    unavailable = [
        node for node in nodes if (node["status"], node["availability"]) != ("ready", "active")
    ]
    return task["state"] == "pending" and counted is not None and int(counted[1]) > len(unavailable)


def check_published(case: Case, explained: Explained) -> list[Finding]:
    """Report published TCP ports that do not respond through a node's routing mesh."""
    stranded = case.stranded_services(explained)
    # A service's own count includes the tasks that have finished their work.
    serving = {
        task["service"] for task in case.status.get("tasks") or [] if task["state"] == "running"
    }
    owners = {
        str(port["published"]): service
        for service in case.status.get("services") or []
        for port in service["ports"]
        if (port["protocol"], port["mode"]) == ("tcp", "ingress")
        and service["running"]
        and service["full_name"] in serving - set(stranded)
    }
    tested = [
        name
        for name, checkup in case.checkups.items()
        if name in case.members and not checkup["error"] and not explained.covers_node(name)
    ]
    findings: list[Finding] = []
    for port, owner in owners.items():
        service = owner["full_name"]
        answers = {name: case.checkups[name]["published"].get(port) for name in tested}
        closed = {name: answer for name, answer in answers.items() if answer != "open"}
        if len(closed) == len(tested) and (unused := _check_listening(case, owner, int(port))):
            findings += unused
            continue
        if len(closed) == len(tested) > 1:
            # This was seen after both workers were partitioned with a minority of the managers.
            text = f"its published port {port} responds on no node, though its tasks run"
            remedy = (
                f"The routing mesh has lost its endpoints. {repair_remedy(case)} "
                f"This replaces its tasks: docker service update --force {service}"
            )
            level = error if any(closed.values()) else case.error_unless_untested
            findings.append(level(service, text, remedy))
            continue
        for name, answer in closed.items():
            text = f"its published port {port} ({service}) does not respond on the node itself "
            text += f"({answer or 'the node does not know of it'})"
            remedy = (
                "The routing mesh on that node is broken. Run 'systemctl restart docker' there."
            )
            findings.append((error if answer else case.error_unless_untested)(name, text, remedy))
    return findings


def _check_listening(case: Case, service: Mapping[str, Any], published: int) -> list[Finding]:
    """Report a published port without a listener; as a notice if another port is in use."""
    name = service["full_name"]
    seen = [
        checkup["listening"][name]
        for checkup in case.checkups.values()
        if name in checkup.get("listening", {})
    ]
    if not seen:
        return []
    listening = set().union(*seen)
    targets = {
        port["published"]: port["target"] for port in service["ports"] if port["protocol"] == "tcp"
    }
    if targets[published] in listening:
        return []
    text = (
        f"its published port {published} leads to port {targets[published]}, where no task listens"
    )
    uses_udp = any(port["protocol"] != "tcp" for port in service["ports"])
    if uses_udp or listening.intersection(targets.values()):
        return [notice(name, text)]
    remedy = "Correct the port in the stack file, or make the program listen on 0.0.0.0."
    return [error(name, text, remedy)]
