# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Replace the nodes' host names in a manager's status with the inventory's names."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ..model.api import Api
from ..model.node_names import KnownHost, inventory_names


def with_inventory_names(status: Api, hosts: Sequence[KnownHost]) -> Api:
    """Return a copy of swarm_info's result for display. Unknown nodes keep their host names."""
    names = inventory_names(status.get("nodes") or (), hosts)
    if all(hostname == name for hostname, name in names.items()):
        return status

    def renamed(entries: Sequence[Api] | None, key: str) -> list[Api]:
        return [{**entry, key: names.get(entry[key], entry[key])} for entry in entries or ()]

    endpoints = status.get("endpoints") or {}
    return {
        **status,
        "nodes": renamed(status["nodes"], "hostname"),
        "states_by_hostname": states_by_hostname(status),
        "certificates": renamed(status.get("certificates"), "node"),
        "endpoints": {
            "repairs": renamed(endpoints.get("repairs"), "node"),
            "postponed": renamed(endpoints.get("postponed"), "node"),
            "unchecked": [names.get(node, node) for node in endpoints.get("unchecked", ())],
        },
        "jobs": [_renamed_job(job, names) for job in status.get("jobs") or ()],
    }


def states_by_hostname(status: Api) -> dict[str, str]:
    """Return the nodes' states by their own host names. A node that is up hides a stale one."""
    nodes = sorted(status.get("nodes") or (), key=lambda node: node["status"] != "down")
    states = {node["hostname"]: node["status"] for node in nodes}
    return dict(status.get("states_by_hostname", states))


def _renamed_job(job: Api, names: Mapping[str, str]) -> Api:
    """Rename the nodes in a job's texts, which the manager has formatted already."""
    places = {run["node"] for run in job["runs"] if run["node"]}

    def renamed(text: str) -> str:
        for place in sorted(places, key=len, reverse=True):
            if f" on {place}" in text:
                shown = ", ".join(names.get(node, node) for node in place.split(", "))
                return text.replace(f" on {place}", f" on {shown}", 1)
        return text

    findings = [{**finding, "problem": renamed(finding["problem"])} for finding in job["findings"]]
    return {**job, "last": renamed(job["last"]), "findings": findings}
