# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Request a route, and look into its page for addresses that clients cannot use."""

from __future__ import annotations

import http.client
import socket
import time
from contextlib import closing, suppress
from dataclasses import replace

from ..engine.client import Engine
from ..model.route_targets import Route
from ..rollout import route_page
from ..rollout.route_result import RouteResult
from .route_requests import BEFORE_SECONDS, BROKEN, Client, Response
from .route_site import Site


class PageClient(Client):
    """A Client whose results have `wrong_origin` and `linked`."""

    page_bytes, page_seconds = 256 * 2**10, 2.0  # a page may be large, or never end

    def _is_read(self, response: http.client.HTTPResponse) -> bool:
        return response.status == 200 and "html" in response.headers.get("Content-Type", "").lower()

    def _read_page(self, response: http.client.HTTPResponse, sock: socket.socket) -> bytes:
        """Read the start of an HTML page. One that breaks off has still responded."""
        if not self._is_read(response):
            return super()._read_page(response, sock)
        page, end = bytearray(), time.monotonic() + self.page_seconds
        with suppress(*BROKEN):
            while len(page) < self.page_bytes and (left := end - time.monotonic()) > 0:
                sock.settimeout(left)
                if not (piece := response.read1(self.page_bytes - len(page))):
                    break
                page += piece
        return bytes(page)

    def _inspected(
        self, result: RouteResult, route: Route, url: str, response: Response
    ) -> RouteResult:
        """Return the result with the first address in its responses that clients cannot use."""
        names = (route.service, f"{route.stack}_{route.service}")
        if response.location:
            origin = route_page.wrong_origin(response.location, url, route.port, names)
            kind = "a redirect"
        else:
            page = response.body if response.status == 200 else b""
            origin, kind = route_page.wrong_in_page(page, url, route.port, names)
            result = replace(result, linked=route_page.linked_files(page, url, route.host))
        if result.wrong_origin or not origin:
            return result
        setting = next(iter(route_page.trust_settings(response.headers, response.cookies)), "")
        return replace(result, wrong_origin=origin, wrong_in=kind, trust_setting=setting)


def request_before(engine: Engine, stack: str) -> list[RouteResult]:
    """Return the states of a stack's routes before a release. Raises EngineError."""
    site = Site.read(engine)
    if not (routes := [route for route in site.routes if route.stack == stack]):
        return []
    with closing(PageClient(engine, None, BEFORE_SECONDS)) as client:
        client.page_seconds = 0.5  # the release waits, and a page's head has most of its links
        return client.request_all(site, routes)
