# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""PostgreSQL's part of status.yml and doctor.yml. Each member reports the whole cluster."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from ..model.findings import Finding, Level

REGISTERED = "__postgres_status"


def best_report(results: Iterable[Mapping[str, Any]]) -> Mapping[str, Any]:
    """Return the report that has the most members: a partitioned member sees none."""
    reports = [result for result in results if result.get("status")]
    return max(reports, key=lambda report: len(report["status"]["members"]), default={})


def findings(report: Mapping[str, Any]) -> list[Finding]:
    return [
        Finding(Level(data["level"]), "PostgreSQL", data["problem"], data["remedy"])
        for data in report.get("findings", ())
    ]
