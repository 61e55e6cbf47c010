# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Look at a new site as a browser does. The pages and the variables stay on the manager."""

from __future__ import annotations

import http.client
import re
import time
from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import partial
from urllib.parse import urlsplit

from ..engine.client import Engine, EngineError, stack_filter
from ..model.findings import Finding, warning
from ..model.route_targets import Route, in_url, route_at
from ..rollout import route_marks, route_verdict
from ..rollout.page_findings import CHECK, incomplete
from ..rollout.route_result import WORKING, DebugPage, RouteResult, State
from ..rollout.snapshot import Snapshot
from ..rollout.stack_variables import Variables
from . import upstreams
from .observer import Observer, reason
from .route_requests import BROKEN, NoPathError, Response, admitted
from .route_site import Site
from .visit import Loaded, Sender, Visit
from .visit_findings import Reading, Stack

VISIT_SECONDS = 60.0  # no request of a route's look begins later
MOST_HOSTS, MOST_REFUSALS = 24, 2
FAILURES = (NoPathError, EngineError, *BROKEN)
_DJANGO_PROJECT = re.compile(rb"URLconf defined in <code>(\w{1,60})\.urls</code>")


class Browser(Observer):
    """An Observer whose results have `findings`, `host_remedy` and `debug_remedy`.

    `ports` has `SERVICE:PORT` by each port that the stack's Compose file publishes.
    """

    page_bytes, page_seconds = 8 * 2**20, 5.0

    def __init__(self, engine: Engine, ca: str | None, ports: Mapping[str, str]) -> None:
        super().__init__(engine, ca)
        self._engine, self._ports = engine, ports

    def _is_read(self, response: http.client.HTTPResponse) -> bool:
        return "css" in response.headers.get("Content-Type", "") or super()._is_read(response)

    def _through(
        self, site: Site, proxy: tuple[str, int], route: Route, result: RouteResult
    ) -> RouteResult:
        result = super()._through(site, proxy, route, result)
        if route.is_grpc or not (result.state in WORKING or result.debug_page):
            return result
        found: list[Finding] = []
        try:
            result = self._look(site, proxy, route, result, found)
        except FAILURES as error:
            found.append(incomplete(route.url, reason(error)))
        return replace(result, findings=[one.to_json() for one in dict.fromkeys(found)])

    def _look(
        self,
        site: Site,
        proxy: tuple[str, int],
        route: Route,
        result: RouteResult,
        found: list[Finding],
    ) -> RouteResult:
        """Visit a route, and add to `found`. Raises what FAILURES lists."""
        snapshot = Snapshot.read(self._engine, stack_filter(route.stack))
        stack, end = self._stack(site, route.stack, snapshot), time.monotonic() + VISIT_SECONDS
        routes = [_as_seen_from(route, other) for other in site.routes]
        # After a refusal, this thread is in the edge's network already.
        is_behind = result.guarded or result.status >= 400
        send = self._inner(route, proxy) if is_behind else partial(self._outer, proxy)
        reading = Reading(stack, route, Visit(send, routes, end))
        failure = _run(reading, route.url)
        pages = reading.visit.pages
        for refused in _refusals(reading)[:MOST_REFUSALS]:
            send = self._inner(route, proxy)
            if not (accepted := _accepted(send, reading, refused)):
                continue
            result = _with_refused_host(result, reading, refused, accepted, found)
            # What lies behind the filter would otherwise take the user another release to see.
            renamed = [_renamed(one, route.host, accepted[0]) for one in routes]
            reading = Reading(stack, route, Visit(send, renamed, end), accepted[0])
            failure = _run(reading, replace(route, host=accepted[0]).url)
            pages = [*pages, *reading.visit.pages]
            break
        result = replace(result, blank=reading.visit.blank)
        found += [*reading.findings(), *self._unserved(reading, snapshot), *failure]
        is_public = not (route.is_guarded or (route.has_login and result.guarded))
        return _with_debug_page(result, stack.variables, pages) if is_public else result

    def _stack(self, site: Site, name: str, snapshot: Snapshot) -> Stack:
        specs = (one["Spec"]["TaskTemplate"].get("ContainerSpec", {}) for one in snapshot.services)
        variables = Variables.of(name, (one for spec in specs for one in spec.get("Env") or ()))
        routes = [route for route in site.routes if route.stack == name]
        return Stack(routes, list(snapshot.by_short_name(name)), variables, self._ports)

    def _outer(
        self,
        proxy: tuple[str, int],
        route: Route,
        url: str,
        headers: Mapping[str, str],
        body: bytes | None,
    ) -> Response:
        sock = self._connect(proxy, route.host, self._blind)
        return self._exchange(sock, url, admitted(route, headers), False, body)

    def _inner(self, route: Route, proxy: tuple[str, int]) -> Sender:
        """Move this thread into the edge's network, from which any host can be requested."""
        self._behind(route, proxy[0])
        return lambda to, url, headers, body: self.send_behind(to, proxy[0], url, headers, body)

    def _unserved(self, reading: Reading, snapshot: Snapshot) -> list[Finding]:
        """Return the first further page for which the stack's own proxy has no service."""
        for page in reading.visit.pages[1:]:
            owner, status = route_at(page.url, reading.visit.routes), page.response.status
            if owner and status in route_verdict.STARTING and not page.response.lacks_route:
                url = reading.shown(page.url).removesuffix(route_marks.MISSING_PATH)
                result = RouteResult(owner.stack, owner.service, url, State.SERVER_ERROR, status)
                result = upstreams.explained(self._engine, result, snapshot)
                problem, remedy = route_verdict.problem(result), route_verdict.remedy(result)
                return [warning(url, problem, remedy, CHECK)]
        return []


def _as_seen_from(route: Route, other: Route) -> Route:
    """Return another route, unchecked if it is another stack's or a visitor may lack its login."""
    is_closed = (other.is_guarded or other.has_login) and not (route.is_guarded or route.has_login)
    return replace(other, is_checked=False) if is_closed or other.stack != route.stack else other


def _renamed(route: Route, host: str, alias: str) -> Route:
    return replace(route, host=alias) if route.host == host else route


def _run(reading: Reading, url: str) -> list[Finding]:
    """Run the visit, and return a finding if it breaks off. What it has seen still counts."""
    try:
        reading.visit.run(url)
    except FAILURES as error:
        return [incomplete(reading.route.url, reason(error))]
    return []


def _refusals(reading: Reading) -> list[Loaded]:
    """Return the pages that a host filter may have refused, the likeliest first."""
    route, pages = reading.route, reading.visit.pages
    own = [page for page in pages if urlsplit(page.url).hostname == route.host]
    first = [page for page in pages[:1] if page in own and page.response.status == 404]
    refused = [page for page in own if page.response.status in route_marks.REFUSALS]
    refused = [page for page in [*refused, *first] if not page.is_submission]
    refused.sort(key=lambda page: page.response.status != 400)
    return [page for page in refused if page.response.status != route.expected]


def _accepted(send: Sender, reading: Reading, refused: Loaded) -> list[str]:
    """Return the hosts among the stack's variables for which a refused page is served."""
    owner = route_at(refused.url, reading.visit.routes) or reading.route

    def status(host: str) -> int:
        if time.monotonic() > reading.visit.deadline:
            raise TimeoutError("the site is too slow")
        url = urlsplit(refused.url)._replace(netloc=in_url(host)).geturl()
        return send(owner, url, {}, None).status

    hosts = [host for host in reading.stack.variables.hosts() if host != owner.host]
    own = status(owner.host)
    return [host for host in hosts[:MOST_HOSTS] if route_marks.filters_host(own, status(host))]


def _with_refused_host(
    result: RouteResult,
    reading: Reading,
    refused: Loaded,
    accepted: Sequence[str],
    found: list[Finding],
) -> RouteResult:
    """Return the result with the remedy if its message is about the refusal, or add a finding."""
    route, status = reading.route, refused.response.status
    hosts = [
        route.host,
        *(one.host for one in reading.stack.routes if one.backend == route.backend),
    ]
    remedy = reading.stack.variables.host_remedy(accepted, list(dict.fromkeys(hosts)))
    if result.filters_host or result.state is State.BAD_REQUEST:
        return replace(result, host_remedy=remedy)
    url = reading.shown(refused.url).removesuffix(route_marks.MISSING_PATH)
    problem = f"it rejects the name {route.host} with {status}, and accepts another"
    remedy = remedy or route_verdict.ALLOW_HOST.format(host=route.host)
    found.append(warning(url, problem, remedy, CHECK))
    return result


def _with_debug_page(
    result: RouteResult, variables: Variables, pages: Sequence[Loaded]
) -> RouteResult:
    responses = [page.response for page in pages]
    kinds = (route_marks.debug_page(one.status, one.body) for one in responses)
    if not (kind := result.debug_page or next(filter(None, kinds), None)):
        return result
    # Vite's server is chosen by a command, and no variable turns it off.
    remedy = "" if kind is DebugPage.VITE else variables.debug_remedy()
    project = next(filter(None, (_DJANGO_PROJECT.search(one.body) for one in responses)), None)
    if project and not remedy:
        name = project[1].decode()
        command = variables.command(f"DJANGO_SETTINGS_MODULE={name}.settings.production")
        remedy = f"If you have {name}/settings/production.py, run: {command}"
    return replace(result, debug_page=kind, debug_remedy=remedy)
