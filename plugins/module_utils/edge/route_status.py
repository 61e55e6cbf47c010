# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The routes' responses in status and the doctor."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from contextlib import closing
from dataclasses import replace
from typing import Any

from ..engine.client import Engine, stack_filter
from ..model.codec import decode
from ..model.findings import Finding, error, notice, warning
from ..model.route_targets import Route
from ..rollout import page_findings, route_verdict
from ..rollout.route_result import BROKEN, NOT_REACHED, Certificate, RouteResult, State
from ..rollout.snapshot import Snapshot
from . import upstreams
from .page_client import PageClient
from .route_requests import Client
from .route_site import Site
from .route_sockets import explained

CHECK = "route-response"  # listed in model/check_names.py
ERRORS = (*NOT_REACHED, *BROKEN, State.EDGE_DOWN)
NO_TASK = "it has no running task"


def request_all(engine: Engine, ca: str, wanted: Collection[str]) -> list[RouteResult]:
    """Return the responses for status, with one request for each route. Raises EngineError."""
    site = Site.read(engine)
    with closing(PageClient(engine, ca)) as client:
        return request(engine, client, site, site.routes, wanted)


def request(
    engine: Engine, client: Client, site: Site, routes: Sequence[Route], wanted: Collection[str]
) -> list[RouteResult]:
    """Return the routes' responses. Raises EngineError.

    A route without a running task is down without a request, if its service is `wanted` to run.
    """
    tasks, down = {}, []
    for route in filter(lambda route: route.is_checked, routes):
        service = f"{route.stack}_{route.service}"
        found = engine.get("/tasks", filters={"service": [service], "desired-state": ["running"]})
        if any(task["Status"]["State"] == "running" for task in found):
            tasks[route] = found
        elif service in wanted:
            place = (route.stack, route.service, route.url)
            down.append(RouteResult(*place, State.UNREACHABLE, detail=NO_TASK))
    results = []
    for route, response in zip(tasks, client.request_all(site, list(tasks))):
        result = explained(engine, response, route, tasks[route])
        if result.state is State.SERVER_ERROR:
            snapshot = Snapshot.read(engine, stack_filter(route.stack))
            result = upstreams.explained(engine, result, snapshot)
        results.append(route_verdict.judged(result, False, False))
    return down + results


def _results(status: Mapping[str, Any]) -> list[RouteResult]:
    return [decode(RouteResult, one) for one in status.get("routes") or ()]


def findings(status: Mapping[str, Any], accepts: Mapping[str, bool] | None = None) -> list[Finding]:
    """Return the findings in swarm_info's result. Another check reports invalid certificates."""
    return findings_of(_results(status), accepts or {})


def findings_of(
    results: Sequence[RouteResult], accepts: Mapping[str, bool], is_strict: bool = False
) -> list[Finding]:
    """Return the results' findings.

    `accepts` says for each of the project's stacks whether it may show a debug page. With
    `is_strict`, no other check follows, and a route that was not checked is an error.
    """
    found = []
    only_400 = {result.status for result in results} == {400}
    errors = {*ERRORS, *([State.UNCHECKED] if is_strict else [])}
    errors |= {State.BAD_REQUEST} if is_strict and only_400 else set()
    for seen in results:
        result = replace(seen, debug_page=None) if accepts.get(seen.stack) else seen
        if text := route_verdict.observation(result):
            # Another project's definition.yml may accept the response.
            level = error if result.stack in accepts else warning
            remedy = " ".join(map(_sentence, route_verdict.observed_remedies(result)))
            found.append(level(result.url, text, remedy, CHECK))
        elif (text := route_verdict.problem(result)) and not route_verdict.is_ordinary(result):
            level = error if result.state in errors else warning
            # The finding about the edge or the service has the remedy.
            is_effect = result.state is State.EDGE_DOWN or result.detail == NO_TASK
            remedy = "" if is_effect else route_verdict.remedy(result)
            remedy = remedy or (route_verdict.REMEDIES[State.EDGE_DOWN] if is_strict else "")
            found.append(level(result.url, text, remedy, CHECK))
        text = route_verdict.certificate_problem(result)
        is_invalid = is_strict and result.certificate is Certificate.INVALID
        if result.certificate is Certificate.OTHER_CA or is_invalid:
            found.append(warning(result.url, text, route_verdict.RENEW, CHECK))
        elif result.certificate is Certificate.UNKNOWN_ISSUER and not is_strict:
            found.append(notice(result.url, text))
    return found + page_findings.of(results)


def _sentence(remedy: str) -> str:
    """Return a remedy that other sentences can follow, although it may end in a command."""
    return re.sub(r": (monsterstack .*)", r" `\1`.", remedy)


def rows(status: Mapping[str, Any]) -> list[dict[str, str]]:
    """Return the rows of the status table."""
    return [
        {
            "url": result.url,
            "service": f"{result.stack}_{result.service}",
            "response": route_verdict.response_line(result),
            "level": "bad" if result.state in ERRORS else "warn" if result.message else "good",
        }
        for result in _results(status)
    ]
