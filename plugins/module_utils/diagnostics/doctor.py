# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Runs the doctor's checks, and formats their findings.

The order matters: a check skips the effects of a problem that an earlier check has reported.
"""

from __future__ import annotations

import time
from collections.abc import Collection, Sequence
from typing import Any

from ..backup import report as backups
from ..edge import route_status
from ..hosts import closed_ports, updates
from ..jobs import endpoint_report
from ..jobs import report as scheduled_jobs
from ..model.check_names import named, skipped
from ..model.findings import Finding, Level
from ..release import encryption
from . import (
    doctor_copies,
    drift,
    failed_releases,
    from_preflight,
    missing_stacks,
    private_sites,
    support,
)
from .doctor_case import Case, Explained
from .doctor_credentials import check_certificates, check_edge, check_logins
from .doctor_discovery import check_discovery
from .doctor_network import check_mtu, check_paths, check_virtual_ips
from .doctor_nodes import (
    check_capacity,
    check_cluster,
    check_hosts,
    check_responsive,
    check_rules,
    check_storage,
)
from .doctor_services import check_published, check_services


def diagnose(case: Case, skip: Collection[str] = ()) -> list[Finding]:
    """Return all findings, errors first, and causes before their effects.

    The errors of the checks in `skip` become warnings.
    """
    explained = Explained()
    if case.joined:
        return skipped(_check_network(case, explained), skip)
    facts = {host.name: host.info for host in case.hosts if host.info}
    neighbours = [Finding.from_json(data) for data in case.status.get("neighbours", ())]
    specs = (case.status.get("topology") or {}).get("services", ())
    unrepaired = endpoint_report.postponed(case.status) + endpoint_report.unchecked(case.status)
    findings = [
        *named("node-unresponsive", check_responsive(case, explained)),
        *named("firewall-rules", check_rules(case, explained)),
        *named("swarm-ports", closed_ports.findings(facts)),
        *named("network-plain", encryption.findings(case.status) if case.wants_encryption else []),
        *check_hosts(case),
        *_check_network(case, explained),
        *named("cluster-state", check_cluster(case, explained)),
        *named("shared-storage", check_storage(case)),
        *named("stack-missing", missing_stacks.findings(case.stacks, case.status)),
        *named("release-failed", failed_releases.findings(case.status)),
        *named("site-private", private_sites.findings(facts.values())),
        *named("service-tasks", check_services(case, explained)),
        *named("service-drift", drift.findings(case.status.get("drift") or [])),
        *named("service-discovery", check_discovery(case, explained)),
        *named("service-discovery", neighbours),
        *named("service-discovery", unrepaired if case.repairs_endpoints else []),
        *named("routing-mesh", check_published(case, explained)),
        *named("cluster-certificates", check_certificates(case, explained)),
        *named("edge-certificates", check_edge(case, explained)),
        *named("route-response", route_status.findings(case.status, case.accepts_debug_page)),
        *named("virtual-ip", check_virtual_ips(case)),
        *named("registry-login", check_logins(case)),
        *named("node-disk", check_capacity(case)),
        *named("host-updates", updates.findings(case.updates)),
        *named("image-updates", case.newer_images),
        *named("postgres-status", case.postgres),
        *named("backup-status", backups.check_nodes(facts)),
        *named("backup-status", backups.check_unprotected(facts, specs, case.declines_backups)),
        *named("container-data", case.container_data),
        *named("container-data", doctor_copies.findings(facts)),
        *named("scheduled-jobs", scheduled_jobs.findings_of(case.status.get("jobs") or [])),
        *named("scheduled-jobs", scheduled_jobs.check_timers(facts)),
        *named("image-support", support.check_images(case.status.get("services") or [], case.now)),
    ]
    findings += from_preflight.added(case.preflight, findings, bool(explained.nodes))
    findings = skipped(findings, skip)
    return sorted(dict.fromkeys(findings), key=lambda finding: Level(finding.level).rank)


def _check_network(case: Case, explained: Explained) -> list[Finding]:
    paths = named("node-paths", check_paths(case, explained))
    return paths + named("node-mtu", check_mtu(case, explained))


def report(case: Case, findings: Sequence[Finding]) -> dict[str, Any]:
    """Return the content of doctor.json."""
    return {
        "when": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(case.now)),
        "nodes": [host.name for host in case.hosts],
        "checked": sorted(case.checkups),
        "counts": _count_levels(findings),
        "findings": [
            {
                "level": str(finding.level),
                "where": finding.where,
                "problem": finding.problem,
                "remedy": finding.remedy,
                "check": finding.rule,
            }
            for finding in findings
        ],
    }


def lines(case: Case, findings: Sequence[Finding]) -> list[str]:
    """Return the findings as text, followed by a summary line."""
    output: list[str] = []
    for finding in findings:
        text = f"{finding.where}: {finding.problem}"
        text += "" if text.endswith(".") else "."
        text += f" [{finding.rule}]" if finding.rule else ""
        output.append(f"{finding.level.upper()} {text}")
        output += [f"    {finding.remedy}"] if finding.remedy else []
    pairs = len(case.checkups) * (len(case.checkups) - 1)
    counts = ", ".join(
        f"{count} {level}{'' if count == 1 else 's'}"
        for level, count in _count_levels(findings).items()
        if count
    )
    scope = f"{len(case.checkups)} of {len(case.hosts)} nodes checked, {pairs} paths between them"
    return [*output, f"{scope}: {counts or 'nothing is wrong'}."]


def _count_levels(findings: Sequence[Finding]) -> dict[str, int]:
    return {level.value: sum(finding.level == level for finding in findings) for level in Level}
