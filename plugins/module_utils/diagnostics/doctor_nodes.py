# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The doctor's checks of the nodes, their membership in the swarm, and the quorum."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from ..model.findings import Finding, Level, error, notice, warning
from ..model.quorum import votes
from ..model.units import size_text
from ..nodes.plan import make_plan
from ..nodes.plan_types import Host
from ..preflight import servers
from ..preflight.nodes import Wanted, check_nodes
from . import disks, from_preflight
from .doctor_case import Case, Explained

JOIN_REMEDY = "Run site.yml to join it. If it was removed on purpose, delete it from the inventory."


def check_responsive(case: Case, explained: Explained) -> list[Finding]:
    """Report hosts and engines that do not respond, and checkups that failed."""
    findings: list[Finding] = []
    for host in case.hosts:
        if not host.info:
            remedy = "Is it switched on, and does SSH respond? Try: ansible NODE -m ping"
            findings.append(error(host.name, "Ansible does not reach it", remedy))
        elif not host.info["engine"]["running"]:
            if not host.info["engine"]["installed"]:
                text, remedy = "it has no Docker Engine", "Run site.yml."
            else:
                text = str(host.info["engine"]["problem"])
                remedy = str(host.info["engine"]["remedy"])
            findings.append(error(host.name, text, remedy))
        elif host.name not in case.checkups:
            remedy = "Its error is above. The other findings do not cover this node."
            findings.append(error(host.name, "it could not be checked", remedy))
            continue
        else:
            continue
        explained.nodes.add(host.name)
    return findings


def check_rules(case: Case, explained: Explained) -> list[Finding]:
    """Report engines that lost their firewall rules. An untested engine only gets a warning."""
    tested = [host for host in case.hosts if host.name not in case.untested]
    explained.without_rules |= {
        host.name for host in tested if (host.info or {}).get("docker_rules_lost")
    }
    errors = [replace(finding, level=Level.ERROR) for finding in servers.check_rules(tested)]
    return errors + servers.check_rules([host for host in case.hosts if host.name in case.untested])


def check_hosts(case: Case) -> list[Finding]:
    """Run the preflight checks that need neither the inventory nor a stack."""
    known = [host for host in case.hosts if host.info]
    esp = "an encrypted network" if case.encrypted else ""
    return [
        *from_preflight.without_own(check_nodes(known, Wanted())),
        *servers.check_kernels(known, "the routing mesh", esp, running=True),
        *servers.check_engines(known, case.encrypted),
    ]


def check_capacity(case: Case) -> list[Finding]:
    """Report nodes that are short of disk space, inodes or memory."""
    findings: list[Finding] = []
    for name, checkup in case.checkups.items():
        for disk in checkup["disks"]:
            findings += disks.shortages(name, disk)
        memory = checkup["memory"]
        if memory["available"] < max(memory["total"] * 0.08, 48 * 2**20):
            text = (
                f"{size_text(memory['available'])} of {size_text(memory['total'])} memory are left"
            )
            remedy = "Give it more, or move tasks away: docker stats shows what uses it."
            findings.append(warning(name, text, remedy))
    return findings


def check_storage(case: Case) -> list[Finding]:
    """Report nodes that cannot write to the shared storage."""
    failing: dict[str, list[str]] = {}
    for name, why in case.storage.items():
        if why:
            failing.setdefault(why, []).append(name)
    remedy = "Check its servers, and read 'journalctl -u mnt-shared.mount' there."
    return [
        error(", ".join(names), f"the shared storage takes no writes: {why}", remedy)
        for why, names in failing.items()
    ]


def check_cluster(case: Case, explained: Explained) -> list[Finding]:
    """Report problems with membership, node states, the quorum and engine versions."""
    hosts = [
        Host(host.name, host.group, host.address or host.name, host.info) for host in case.hosts
    ]
    plan = make_plan(hosts)
    findings = [error("swarm", _sentence(text), "") for text in plan.errors]
    findings += [
        warning("swarm", _sentence(text), "")
        for text in plan.notices
        if not any(text.startswith(f"{name} ") for name in plan.silent)
    ]
    if not plan.exists and not plan.errors:
        findings.append(error("swarm", "there is none yet", "Run site.yml."))
    not_joined = [*plan.join_managers, *plan.join_workers] if plan.exists else []
    for name in not_joined:
        findings.append(error(name, "it is not in the Swarm", JOIN_REMEDY))
    nodes = case.status.get("nodes") or []
    hosts_by_id = {
        (host.info or {})["swarm"].get("node_id"): host for host in case.hosts if host.info
    }
    for node in nodes:
        if node["id"] not in hosts_by_id:
            continue
        name = hosts_by_id[node["id"]].name
        if node["status"] != "ready" and name not in explained.nodes:
            text = f"the swarm lists it as {node['status']}, although its engine responds"
            remedy = (
                "On that node, read 'journalctl -u docker -n 50'. 'systemctl restart docker' "
                "often helps."
            )
            findings.append(error(name, text, remedy))
        if node["availability"] != "active":
            text = f"it takes no new tasks: its availability is {node['availability']}"
            findings.append(notice(name, text))
    return findings + _check_raft(case, nodes) + _check_versions(nodes)


def _sentence(text: str) -> str:
    return text if text.endswith(".") else f"{text}."


def _check_raft(case: Case, nodes: Sequence[Mapping[str, Any]]) -> list[Finding]:
    managers = [node for node in nodes if votes(node)]
    if not managers:
        return []
    quorum = len(managers) // 2 + 1
    lost = [n for n in managers if n["reachability"] != "reachable" or n["status"] == "down"]
    findings: list[Finding] = []
    if lost:
        names = ", ".join(sorted(case.name_of(node["id"]) for node in lost))
        spare = len(managers) - len(lost) - quorum
        text = f"{len(managers) - len(lost)} of {len(managers)} managers take part ({names} not), "
        text += f"the quorum is {quorum}: "
        text += "if one more fails, nothing can be changed" if spare < 1 else f"{spare} to spare"
        remedy = (
            "Start or reconnect it. If the machine is permanently lost, run ansible-playbook "
            "playbooks/node_remove.yml -e node=NAME -e dead=true, which checks quorum and data "
            "first."
        )
        if any(service.get("hosts") for service in case.status.get("services") or ()):
            remedy += " Meanwhile take its address out of your sites' DNS records, or clients hang."
        findings.append(error("raft", text, remedy))
    if len(managers) % 2 == 0:
        text = f"{len(managers)} managers keep no better quorum than {len(managers) - 1}"
        findings.append(warning("raft", text, "Use 1, 3, 5 or 7."))
    if len(managers) == 1 and len(nodes) > 1:
        text = "one manager: if it fails, tasks keep running, but nothing is replaced or changed"
        findings.append(notice("raft", text))
    return findings


def _check_versions(nodes: Sequence[Mapping[str, Any]]) -> list[Finding]:
    versions: dict[str, list[str]] = {}
    for node in nodes:
        if node["status"] == "ready":
            versions.setdefault(node["engine_version"], []).append(node["hostname"])
    if len(versions) < 2:
        return []
    listing = "; ".join(
        f"{version}: {', '.join(names)}" for version, names in sorted(versions.items())
    )
    remedy = "Upgrade the older ones, managers first and one at a time."
    return [warning("engines", f"their versions differ ({listing})", remedy)]
