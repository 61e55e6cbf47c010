# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Judge a new site's routes together, and list what a browser has found on them."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace

from ..model.findings import Finding, warning
from ..model.route_targets import Route
from .route_result import Effect, RouteResult
from .route_verdict import EXPECT

CHECK = "route-browser"  # listed in model/check_names.py
HEADING = "A browser meets these problems, which fail no release:"
NO_PAGE = "the check saw no page, because each route responds with {}"


def with_whole_site(
    results: Sequence[RouteResult], routes: Iterable[Route], is_first: bool
) -> list[RouteResult]:
    """Return the judged results of a site that may respond only with 400, or with no page.

    One such route beside a page is ordinary: an API or a socket has nothing at its root.
    """
    checked = {route.url: route.expected for route in routes if route.is_checked}
    statuses = {result.status for result in results}
    is_whole = checked.keys() <= {result.url for result in results}
    if not is_whole or statuses & set(checked.values()):
        return list(results)
    if statuses == {400} and is_first:
        return [_rejected(result) for result in results]
    blanks = ["404" if result.status == 404 else result.blank for result in results]
    if not (blanks and all(blanks)) or any(one.effect is not Effect.NONE for one in results):
        return list(results)
    status = results[0].status
    remedy = "Check that the image has the site's files, and that its settings have this address."
    remedy += f" {EXPECT.format(status=status)}" if status >= 300 else ""
    problem = NO_PAGE.format(" or ".join(dict.fromkeys(blanks)))
    finding = warning(results[0].url, problem, remedy, CHECK).to_json()
    return [replace(results[0], findings=[*results[0].findings, finding]), *results[1:]]


def incomplete(url: str, why: str) -> Finding:
    """Return the finding for a look that broke off, and so has not passed."""
    remedy = "To look again while the site is private, run: ansible-playbook playbooks/doctor.yml"
    return warning(url, f"its files and forms were not all checked: {why}", remedy, CHECK)


def _rejected(result: RouteResult) -> RouteResult:
    if result.effect is Effect.FAILS_RELEASE:
        return result
    message = f"{result.message}\n{EXPECT.format(status=400)}"
    return replace(result, effect=Effect.FAILS_RELEASE, message=message)


def of(results: Iterable[RouteResult]) -> list[Finding]:
    """Return each finding once: several routes may lead to one page."""
    return list(dict.fromkeys(Finding.from_json(one) for r in results for one in r.findings))


def lines(results: Iterable[RouteResult]) -> list[str]:
    """Return the findings as one list with indented remedies."""
    listed = []
    for finding in of(results):
        listed += [f"- {finding.where}: {finding.problem}.", f"  {finding.remedy}"]
    return [HEADING, *listed] if listed else []
