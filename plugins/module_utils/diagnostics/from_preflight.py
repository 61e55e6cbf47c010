# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Preflight's findings as the doctor reports them: each once, and at the doctor's level."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace

from ..model.check_names import CHECKS, Subject
from ..model.findings import Finding, Level

STOPS = "Until then, site.yml stops at this check."
PLAN = "cluster-plan"


def _subject(finding: Finding) -> Subject | None:
    check = CHECKS.get(finding.rule)
    return check.subject if check else None


def as_stop(finding: Finding) -> Finding:
    """Return the warning for an error that affects only the next site.yml."""
    return replace(finding, level=Level.WARNING, remedy=f"{finding.remedy} {STOPS}".strip())


def without_own(findings: Iterable[Finding]) -> list[Finding]:
    """Return the findings without those of checks that the doctor makes more closely itself.

    Those at which site.yml stops remain, because the doctor's checks do not cover them.
    """
    return [
        finding
        for finding in findings
        if _subject(finding) is not Subject.CLUSTER or finding.remedy.endswith(STOPS)
    ]


def added(preflight: Iterable[Finding], said: Sequence[Finding], nodes_out: bool) -> list[Finding]:
    """Return the preflight findings that are not among the doctor's own, `said`.

    An error about a host stays an error. Other errors affect only the next site.yml, so they become
    warnings. With `nodes_out`, the effects of missing nodes are left out.
    """
    texts = {(one.where, one.problem.rstrip(".")) for one in said}
    of_hosts = {(one.where, one.rule) for one in said if _subject(one) is Subject.HOSTS}
    found: list[Finding] = []
    for one in without_own(preflight):
        repeats = (one.where, one.problem.rstrip(".")) in texts or (one.where, one.rule) in of_hosts
        follows = nodes_out and (one.rule == PLAN or one.rule.startswith("place-"))
        # site.yml prints no notices either.
        if repeats or follows or one.level == Level.NOTICE:
            continue
        if one.level == Level.ERROR and _subject(one) is not Subject.HOSTS:
            found.append(as_stop(one))
        else:
            found.append(one)
    return found
