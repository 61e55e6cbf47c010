# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The doctor's checks of services: their tasks, names and published ports."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any

from ..model.findings import Finding, error, notice, warning
from ..model.networks import task_ids
from ..release.snapshot import UNDER_WAY
from . import status
from .diagnosis_case import Case, Explained

DNS_RECORDS = 5  # This many records fit into 512 bytes even with the longest name.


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
            if failed and _is_stuck_pending(failed, case.status.get("nodes") or []):
                remedy = "More nodes take tasks now, and Swarm no longer tries to schedule it: "
                remedy += f"docker service update --force {service['full_name']}"
            findings.append(error(where, text, remedy))
        if state in ("paused", "rollback_paused"):
            text = f"its update stopped half-way: {service['update']['message']}"
            remedy = "Two versions run. Release a good one (rolling_update.yml), or rollback.yml."
            findings.append(error(where, text, remedy))
    return findings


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


def check_discovery(case: Case, explained: Explained) -> list[Finding]:
    """Report service names and addresses that do not work from a node's tasks."""
    findings: list[Finding] = []
    by_address = {
        str(((host.info or {}).get("swarm") or {}).get("node_addr") or host.address): host.name
        for host in case.hosts
    }
    ids = {task["id"] for task in case.status.get("tasks") or [] if task["state"] == "running"}
    # If no node knows a task, the service is reported: restarting a node would not help.
    unknown = {} if explained.nodes else _unknown_tasks(case)
    for service, lost in unknown.items():
        text = f"no node's network knows {len(lost)} of its running tasks, so they get no requests"
        remedy = f"Swarm's network has lost some of its endpoints. {_force_update_remedy(service)}"
        findings.append(case.error_unless_untested(f"service {service}", text, remedy))
    for name, checkup in case.checkups.items():
        if checkup["error"] and name not in explained.nodes:
            text = f"its engine did not tell its networks: {checkup['error']}"
            findings.append(error(name, text, "On it: systemctl restart docker."))
        for network, seen in checkup["networks"].items():
            for service, known in seen["services"].items():
                where = f"{name}/{service}"
                hosts = {by_address.get(t["host"], t["host"]) for t in known["tasks"].values()}
                unreachable = {h for h in hosts if explained.covers_path(name, h)}
                # A task in several networks gets the address in any of them.
                expected = [
                    _addresses(view["services"][service])
                    for view in checkup["networks"].values()
                    if service in view["services"]
                ]
                findings += _check_name(where, service, network, seen["names"][service], expected)
                if not unreachable:
                    findings += _check_addresses(where, service, network, seen, by_address)
                if case.status and not explained.nodes and service not in unknown:
                    findings += _check_known_tasks(case, where, service, known, ids)
    return findings if explained.nodes else findings + _check_missing_services(case, explained)


def _running_tasks(case: Case) -> list[Mapping[str, Any]]:
    """Return the tasks that their networks must list, without jobs and stopping tasks."""
    # The managers were queried first, so a task may have ended before the nodes were checked.
    still = {task for checkup in case.checkups.values() for task in checkup["tasks"]}
    return [
        task
        for task in case.status.get("tasks") or []
        if task["state"] == task["desired"] == "running" and task["id"] in still
    ]


def _unknown_tasks(case: Case) -> dict[str, set[str]]:
    """Return the IDs of running tasks that no node lists in their network, by service.

    Services in an update are skipped, because their old tasks leave the network before they end.
    """
    stable = {
        service["full_name"]
        for service in case.status.get("services") or []
        if service["update"]["state"] not in UNDER_WAY
    }
    listed: dict[tuple[str, str], set[str]] = {}
    for checkup in case.checkups.values():
        for network, seen in checkup["networks"].items():
            for service, known in seen["services"].items():
                listed.setdefault((service, network), set()).update(task_ids(known))
    found: dict[str, set[str]] = {}
    for task in _running_tasks(case):
        service = task["service"]
        lists = [listed[key] for name in task["networks"] if (key := (service, name)) in listed]
        if service in stable and any(task["id"] not in ids for ids in lists):
            found.setdefault(service, set()).add(task["id"])
    return found


def _check_missing_services(case: Case, explained: Explained) -> list[Finding]:
    """Report running services that are missing from a node's view of their network.

    Docker 26.1.5 can lose a healthy service's name after a partition, even on its own node.
    """
    running = {
        (task["service"], network) for task in _running_tasks(case) for network in task["networks"]
    }
    nodes: dict[str, dict[str, None]] = {}
    for service, network in sorted(running):
        for name, checkup in case.checkups.items():
            seen = checkup["networks"].get(network)
            if seen and service not in seen["services"] and not explained.covers_node(name):
                nodes.setdefault(service, {})[name] = None
    return [
        case.error_unless_untested(
            f"service {service}",
            f"its name does not resolve on {', '.join(names)}, though its tasks run",
            f"Swarm's network has lost its endpoints. {_force_update_remedy(service)}",
        )
        for service, names in nodes.items()
    ]


def _force_update_remedy(service: str) -> str:
    return f"This replaces its tasks: docker service update --force {service}"


def _addresses(known: Mapping[str, Any]) -> list[str]:
    """Return the addresses that a service's name should resolve to in one network."""
    if known["vip"]:
        return [known["vip"]]
    return sorted(task["address"] for task in known["tasks"].values())


def _check_name(
    where: str, service: str, network: str, answer: list[str] | str, expected: Sequence[list[str]]
) -> list[Finding]:
    # A DNS packet holds only some of the many tasks of a service without a virtual IP.
    if answer in expected or (
        isinstance(answer, list)
        and any(
            len(addresses) > DNS_RECORDS and set(answer) <= set(addresses) for addresses in expected
        )
    ):
        return []
    resolved = answer if isinstance(answer, str) else ", ".join(answer)
    wanted = " or ".join(", ".join(addresses) for addresses in expected)
    text = f"in the network {network} the name resolves to {resolved} instead of {wanted}"
    return [error(where, text, _force_update_remedy(service))]


def _check_addresses(
    where: str, service: str, network: str, seen: Mapping[str, Any], by_address: Mapping[str, str]
) -> list[Finding]:
    known = seen["services"][service]
    remedy = f"Fix the paths above first, if any are named. {_force_update_remedy(service)}"
    unresponsive = [
        f"{task.rsplit('.', 1)[0]} on {by_address.get(t['host'], t['host'])} ({t['address']}: "
        f"{seen['reached'][t['address']]})"
        for task, t in known["tasks"].items()
        if seen["reached"][t["address"]] not in ("open", "closed")
    ]
    if unresponsive:
        text = f"in the network {network} these tasks do not respond: "
        text += ", ".join(sorted(unresponsive))
        return [error(where, text, remedy)]
    vip = known["vip"]
    if vip and known["tasks"] and seen["reached"][vip] not in ("open", "closed"):
        text = f"in the network {network} the service's address {vip} does not respond "
        text += f"({seen['reached'][vip]}), though each of its tasks does"
        return [error(where, text, remedy)]
    return []


def _check_known_tasks(
    case: Case, where: str, service: str, known: Mapping[str, Any], ids: Collection[str]
) -> list[Finding]:
    running = {
        task["id"]
        for task in case.status["tasks"]
        if task["service"] == service and task["id"] in ids
    }
    view = task_ids(known)
    if view == running or not running:
        return []
    text = f"this node knows {len(view & running)} of its {len(running)} running tasks"
    if view - running:
        text += f" and {len(view - running)} that are gone"
    remedy = "During a rollout that is normal for seconds. If it stays: systemctl restart docker."
    return [warning(where, text, remedy)]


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
                f"The routing mesh has lost its endpoints: docker service update --force {service}"
            )
            level = error if any(closed.values()) else case.error_unless_untested
            findings.append(level(service, text, remedy))
            continue
        for name, answer in closed.items():
            text = f"its published port {port} ({service}) does not respond on the node itself "
            text += f"({answer or 'the node does not know of it'})"
            remedy = "The routing mesh there is broken: systemctl restart docker on it."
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
