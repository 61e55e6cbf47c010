# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""PostgreSQL's part of status.yml and doctor.yml. Each member reports the whole cluster."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Any

from ..model.findings import Finding, Level, error
from ..stackfile.postgres_proxy import PROXY

REGISTERED = "__postgres_status"
# pgcluster/status.py words this finding.
_MISSING_MEMBER = re.compile(r"the member on (\S+) is not in service")


def best_report(results: Iterable[Mapping[str, Any]]) -> Mapping[str, Any]:
    """Return the report that has the most members: a partitioned member sees none."""
    reports = [result for result in results if result.get("status")]
    return max(reports, key=lambda report: len(report["status"]["members"]), default={})


def findings(
    report: Mapping[str, Any],
    services: Iterable[Mapping[str, Any]],
    node_states: Mapping[str, str] | None = None,
) -> list[Finding]:
    """Return a report's findings, and one for each stack that cannot use its database.

    `node_states` has the states of the swarm's nodes by host name.
    """
    found = [
        Finding(Level(data["level"]), "PostgreSQL", data["problem"], _remedy(data, node_states))
        for data in report.get("findings", ())
    ]
    if (names := report.get("status", {}).get("database_names")) is None:
        return found
    owners = {name.rpartition("_")[0] for name in names if "~" not in name}  # ~ marks a copy
    users = {service["stack"]: service for service in services if service["name"] == PROXY}
    for stack, path in report["status"].get("paths", {}).items():
        if stack in users and not users[stack]["stopped"]:
            found += _path_findings(stack, path["found"], path["working"])
    for stack in sorted(users.keys() - owners):
        remedy = (
            "Restore it (docs/postgres.md), or create an empty one: "
            f"ansible-playbook rolling_update.yml -e stack={stack}"
        )
        found.append(error(f"stack {stack}", "its database does not exist", remedy))
    return found


def _remedy(finding: Mapping[str, str], node_states: Mapping[str, str] | None) -> str:
    """Return a finding's remedy. A member's own one names the log, because it sees no nodes."""
    missing = _MISSING_MEMBER.fullmatch(finding["problem"])
    if not (missing and node_states):
        return finding["remedy"]
    if missing[1] not in node_states:
        return (
            "That node has left the swarm. Give another host the label postgres in the inventory, "
            "and run: ansible-playbook site.yml"
        )
    if node_states[missing[1]] == "down":
        return "That node is down. Start it, or replace it: docs/nodes.md."
    return finding["remedy"]


def _path_findings(stack: str, found: int, working: int) -> list[Finding]:
    """Return an error unless the stack has proxies, and each of them reaches the primary."""
    if found and working == found:
        return []
    problem = (
        f"{found - working} of its {found} proxies cannot reach PostgreSQL's primary"
        if found
        else "it cannot reach PostgreSQL, because Swarm's DNS has none of its proxies"
    )
    restart = f"ansible-playbook playbooks/restart.yml -e stack={stack} -e service={PROXY}"
    return [error(f"stack {stack}", problem, f"If that lasts: {restart}")]
