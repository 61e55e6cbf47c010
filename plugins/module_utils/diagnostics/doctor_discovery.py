# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The doctor's checks of service discovery: names, addresses and lost endpoints."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ..jobs.state import Job
from ..model.bundled import QUORUM_SERVICES
from ..model.findings import Finding, error, warning
from ..model.networks import task_ids
from ..rollout.snapshot import UNDER_WAY
from .doctor_case import Case, Explained

DNS_RECORDS = 5  # This many records fit into 512 bytes even with the longest name.


def check_discovery(case: Case, explained: Explained) -> list[Finding]:
    """Report service names and addresses that do not work from a node's tasks."""
    findings: list[Finding] = []
    by_address = {
        str(((host.info or {}).get("swarm") or {}).get("node_addr") or host.address): host.name
        for host in case.hosts
    }
    ids = {task["id"] for task in case.status.get("tasks") or [] if task["state"] == "running"}
    # Skip the runs of scheduled jobs: no client calls them, and they may exit during this check.
    runs = {Job(row["name"], stack="").object_name for row in case.status.get("jobs") or []}
    # If no node knows a task, the service is reported: restarting a node would not help.
    unknown = _unknown_tasks(case)
    for service, lost in unknown.items():
        text = f"no node's network knows {len(lost)} of its running tasks, so they get no requests"
        remedy = f"Swarm's network has lost some of its endpoints. {_lost_remedy(case, service)}"
        findings.append(case.error_unless_untested(f"service {service}", text, remedy))
    for name, checkup in case.checkups.items():
        if checkup["error"] and name not in explained.nodes:
            text = f"its engine did not tell its networks: {checkup['error']}"
            findings.append(error(name, text, "On it: systemctl restart docker."))
        for network, seen in checkup["networks"].items():
            for service, known in seen["services"].items():
                if service in runs:
                    continue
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
    return findings + _check_missing_services(case, explained)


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
    A node lists its own tasks even in a partition, so no other finding explains these.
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
        for service, ids in checkup.get("mesh", {}).items():
            listed.setdefault((service, "ingress"), set()).update(ids)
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
        (task["service"], network, case.name_of(task["node"]))
        for task in _running_tasks(case)
        for network in task["networks"]
    }
    nodes: dict[str, dict[str, None]] = {}
    for service, network, home in sorted(running):
        for name, checkup in case.checkups.items():
            seen = checkup["networks"].get(network)
            is_explained = name != home and any(map(explained.covers_node, (name, home)))
            if seen and service not in seen["services"] and not is_explained:
                nodes.setdefault(service, {})[name] = None
    return [
        case.error_unless_untested(
            f"service {service}",
            f"its name does not resolve on {', '.join(sorted(names))}, though its tasks run",
            f"Swarm's network has lost its endpoints. {_lost_remedy(case, service)}",
        )
        for service, names in nodes.items()
    ]


def repair_remedy(case: Case) -> str:
    if case.repairs_endpoints:
        return "The managers repair lost endpoints, and status.yml shows each repair."
    return "To have lost endpoints repaired, run site.yml without swarm_repair_endpoints: false."


def _lost_remedy(case: Case, service: str) -> str:
    return f"{repair_remedy(case)} {_force_update_remedy(service)}"


def _force_update_remedy(service: str) -> str:
    if service in QUORUM_SERVICES:
        stack, _underscore, name = service.partition("_")
        command = f"playbooks/restart.yml -e stack={stack} -e service={name}"
        return f"Once all members are in service, this replaces them: ansible-playbook {command}"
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
    if running - view:
        remedy += f" {repair_remedy(case)}"
    return [warning(where, text, remedy)]
