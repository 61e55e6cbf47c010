# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The routes' responses in status and the doctor."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from contextlib import closing
from typing import Any

from ..engine.client import Engine
from ..model.codec import decode
from ..model.findings import Finding, error, notice, warning
from ..rollout import route_verdict
from ..rollout.route_result import BROKEN, NOT_REACHED, Certificate, RouteResult, State
from .page_client import PageClient
from .route_site import Site
from .route_sockets import explained

CHECK = "route-response"  # listed in model/check_names.py
ERRORS = (*NOT_REACHED, *BROKEN, State.EDGE_DOWN)
NO_TASK = "it has no running task"


def request_all(engine: Engine, ca: str, wanted: Collection[str]) -> list[RouteResult]:
    """Return the routes' responses. Raises EngineError.

    A route without a running task is down without a request, if its service is `wanted` to run.
    """
    site = Site.read(engine)
    tasks, down = {}, []
    for route in filter(lambda route: route.is_checked, site.routes):
        service = f"{route.stack}_{route.service}"
        found = engine.get("/tasks", filters={"service": [service], "desired-state": ["running"]})
        if any(task["Status"]["State"] == "running" for task in found):
            tasks[route] = found
        elif service in wanted:
            place = (route.stack, route.service, route.url)
            down.append(RouteResult(*place, State.UNREACHABLE, detail=NO_TASK))
    if not tasks:
        return down
    with closing(PageClient(engine, ca)) as client:
        results = client.request_all(site, list(tasks))
    return down + [
        route_verdict.judged(explained(engine, result, route, tasks[route]), False, False)
        for route, result in zip(tasks, results)
    ]


def _results(status: Mapping[str, Any]) -> list[RouteResult]:
    return [decode(RouteResult, one) for one in status.get("routes") or ()]


def findings(status: Mapping[str, Any]) -> list[Finding]:
    """Return the findings in swarm_info's result. Another check reports invalid certificates."""
    found = []
    for result in _results(status):
        if (text := route_verdict.problem(result)) and not route_verdict.is_ordinary(result):
            level = error if result.state in ERRORS else warning
            # The finding about the edge or the service has the remedy.
            is_effect = result.state is State.EDGE_DOWN or result.detail == NO_TASK
            remedy = "" if is_effect else route_verdict.remedy(result)
            found.append(level(result.url, text, remedy, CHECK))
        text = route_verdict.certificate_problem(result)
        if result.certificate is Certificate.OTHER_CA:
            found.append(warning(result.url, text, route_verdict.RENEW, CHECK))
        elif result.certificate is Certificate.UNKNOWN_ISSUER:
            found.append(notice(result.url, text))
    return found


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
