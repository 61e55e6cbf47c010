# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Request a route, and find out whether its application has a debug page or a host filter."""

from __future__ import annotations

import http.client
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import replace

from ..engine.client import EngineError
from ..model.route_targets import Route
from ..rollout import route_marks
from ..rollout.route_result import WANTS_TLS, WORKING, DebugPage, RouteResult, State
from ..rollout.route_verdict import STARTING
from .page_client import PageClient
from .route_requests import BROKEN, NoPathError, Response, Send, admitted
from .route_site import Site


class Observer(PageClient):
    """A PageClient whose results have `debug_page` and `filters_host`."""

    def _is_read(self, response: http.client.HTTPResponse) -> bool:
        is_script = "javascript" in response.headers.get("Content-Type", "")
        return response.status >= 400 or is_script or super()._is_read(response)

    def _inspected(
        self, result: RouteResult, route: Route, url: str, response: Response
    ) -> RouteResult:
        page = result.debug_page or route_marks.debug_page(response.status, response.body)
        return replace(super()._inspected(result, route, url, response), debug_page=page)

    def _request(self, site: Site, route: Route) -> RouteResult:
        """Also try TLS on a port that drops plain requests. No later request needs the edge."""
        result = super()._request(site, route)
        if result.state is State.UNREACHABLE and result.status == 502:
            secure = replace(route, backend=f"https:{route.backend.partition(':')[2]}")
            with suppress(NoPathError, EngineError, *BROKEN):
                if secure != route and self._behind(secure, site.proxies[0][0])(route.url, {}):
                    return replace(result, detail=WANTS_TLS)
        return result

    def _through(
        self, site: Site, proxy: tuple[str, int], route: Route, result: RouteResult
    ) -> RouteResult:
        result = super()._through(site, proxy, route, result)
        if route.is_grpc or result.state not in (*WORKING, State.SERVER_ERROR):
            return result
        is_public = not (route.is_guarded or (route.has_login and result.guarded))

        def through_edge(url: str, headers: Mapping[str, str]) -> Response:
            sock = self._connect(proxy, route.host, self._blind)
            return self._exchange(sock, url, admitted(route, headers), is_grpc=False)

        try:
            if is_public and not result.debug_page:
                send = self._behind(route, proxy[0]) if result.guarded else through_edge
                result = replace(result, debug_page=_debug_page(send, route))
            if result.status in (*route_marks.REFUSALS, 404) and result.status != route.expected:
                result = _with_host_filter(self._behind(route, proxy[0]), route, result)
        except (NoPathError, EngineError, *BROKEN) as error:
            if result.state is State.OK:
                detail = f"a request for a debug page or a host filter failed: {reason(error)}"
                result = replace(result, state=State.UNCHECKED, detail=detail)
        return result if is_public else replace(result, debug_page=None)


def reason(error: Exception) -> str:
    """Return why a request failed. An error of http.client may quote what the service has sent."""
    return "its response is not HTTP" if isinstance(error, BROKEN[1]) else str(error)


def _debug_page(send: Send, route: Route) -> DebugPage | None:
    """Raises ConnectionError if a proxy responds in place of the application."""
    response = send(f"{route.url.rstrip('/')}/{route_marks.MISSING}", {})
    page = route_marks.debug_page(response.status, response.body)
    if not page and response.status in STARTING and not response.lacks_route:
        raise ConnectionError(f"the response was {response.status}")
    return page


def _with_host_filter(send: Send, route: Route, result: RouteResult) -> RouteResult:
    """Compare the route's page with that for localhost, which only `send` behind the edge gets."""
    local = replace(route, host="localhost")
    if not route_marks.filters_host(send(route.url, {}).status, send(local.url, {}).status):
        return result
    # The filter may hide a debug page, which the remedy for the filter alone would publish.
    with suppress(*BROKEN):
        result = replace(result, debug_page=result.debug_page or _debug_page(send, local))
    return replace(result, filters_host=True)
