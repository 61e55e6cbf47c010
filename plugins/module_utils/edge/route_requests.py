# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Request a route as a client does, from a manager.

A request goes to a proxy's node address, with the route's name for TLS and in `Host`. So it depends
neither on DNS, nor on a proxy in front, nor on what the controller can reach.

The edge itself responds to a client without a login, outside an allow list, or during maintenance.
A second request then goes from the edge's network to the address that the proxy would use. No
password is needed, and the edge has no rule that lets a check through.
"""

from __future__ import annotations

import http.client
import ipaddress
import re
import socket
import ssl
import threading
import time
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import Future
from contextlib import closing
from dataclasses import dataclass, field, replace
from functools import partial
from urllib.parse import quote, urljoin, urlsplit

from ..engine import inside
from ..engine.client import Engine, EngineError
from ..engine.secure import client_context
from ..model.route_targets import Route, in_url, is_local, route_at
from ..rollout.route_result import NOT_REACHED, WANTS_TLS, Certificate, RouteResult, State
from . import served_certificates
from .route_site import Entrance, Site

CONNECT_SECONDS = 5.0
RESPONSE_SECONDS = 40.0  # longer than the edge holds a request for a service without a task
BEFORE_SECONDS = 10.0  # for the release that is about to be replaced
MOST_REDIRECTS = 20  # as in browsers
MOST_PROXIES = 2  # one node's broken path is not the service's fault
HEADERS = {"User-Agent": "monsterstack.swarm route check", "Accept": "text/html,*/*"}
# Any response counts, also "unimplemented". The body is one empty message.
GRPC_METHOD, GRPC_BODY = "grpc.health.v1.Health/Check", bytes(5)
HTTP2_PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0"
BROKEN = (OSError, http.client.HTTPException)
_WANTS_TLS = re.compile(rb"HTTP request (?:was sent )?to (?:an )?HTTPS|plain HTTP to an SSL")


class NoPathError(Exception):
    """The manager cannot send a request, which says nothing about the service."""


@dataclass(frozen=True)
class Response:
    """Header names are in lower case. `body` is the start of an error, or of a page if read."""

    status: int
    headers: Mapping[str, str] = field(default_factory=dict)
    body: bytes = b""
    cookies: Sequence[str] = ()

    @property
    def is_edge_page(self) -> bool:
        """Whether it has the headers of the page in stacks/edge/docker-stack.yml."""
        marks = self.headers.get("retry-after"), self.headers.get("cache-control")
        return marks == ("60", "no-store") and "server" not in self.headers

    @property
    def is_unanswered(self) -> bool:
        """Whether the edge reports that no task responded."""
        own = (b"Bad Gateway", b"Gateway Timeout", b"no available server\n")
        is_own = self.body in own and "server" not in self.headers
        return is_own or (self.status in (502, 504) and self.is_edge_page)

    @property
    def lacks_route(self) -> bool:
        """Whether it is from the router no-route in stacks/edge/docker-stack.yml."""
        return self.status == 503 and self.headers.get("x-edge-route") == "none"

    @property
    def may_lack_route(self) -> bool:
        """Whether it is Traefik's 404. Go programs send the same, but the edge adds headers."""
        added = {"x-frame-options", "referrer-policy"} & set(self.headers)
        return self.body == b"404 page not found\n" and not added

    @property
    def wants_tls(self) -> bool:
        """Whether nginx, Apache or a Go program says that it got plain HTTP on a port for TLS."""
        return self.status == 400 and bool(_WANTS_TLS.search(self.body))

    @property
    def location(self) -> str:
        return self.headers.get("location", "") if 300 <= self.status < 400 else ""


Send = Callable[[str, Mapping[str, str]], Response]  # takes a URL and further headers
Inspect = Callable[[RouteResult, Route, str, Response], RouteResult]


class Client:
    """Sends the requests, and reads no page.

    `ca` has certificates to trust besides the manager's own. With None, nothing is verified.
    """

    def __init__(
        self, engine: Engine, ca: str | None = "", seconds: float = RESPONSE_SECONDS
    ) -> None:
        self.entrance = Entrance(engine)
        self._seconds, self._has_ca = seconds, bool(ca)
        self._blind = client_context("", verify=False)
        try:
            self._strict = None if ca is None else client_context(ca, public=True)
        except (ssl.SSLError, TypeError):  # ACME_ROOT may be any text
            self._strict = client_context("", public=True)

    def close(self) -> None:
        self.entrance.close()

    def start(self, site: Site, route: Route) -> Future[RouteResult]:
        """Request a route in a thread that may change its network namespace, and delays no exit."""
        future: Future[RouteResult] = Future()

        def work() -> None:
            try:
                future.set_result(self._request(site, route))
            except Exception as error:  # Future.result raises it
                future.set_exception(error)

        threading.Thread(target=work, daemon=True).start()
        return future

    def request_all(self, site: Site, routes: Sequence[Route]) -> list[RouteResult]:
        futures = [self.start(site, route) for route in routes if route.is_checked]
        return [future.result() for future in futures]

    def _request(self, site: Site, route: Route) -> RouteResult:
        result = RouteResult(route.stack, route.service, route.url, State.UNCHECKED)
        if not site.has_edge:
            return replace(result, detail="the stack edge is not deployed")
        if not site.proxies:
            return replace(result, state=State.EDGE_DOWN)
        tried: list[RouteResult] = []
        for proxy in site.proxies:
            try:
                tried.append(self._through(site, proxy, route, result))
            except NoPathError as error:
                result = replace(result, detail=str(error))
                continue
            last = tried[-1]
            if last.state not in NOT_REACHED or last.guarded or len(tried) == MOST_PROXIES:
                break
        return tried[-1] if tried else result

    def _through(
        self, site: Site, proxy: tuple[str, int], route: Route, result: RouteResult
    ) -> RouteResult:
        """Request a route through one proxy. Raises NoPathError."""
        try:
            ready = [self._connect(proxy, route.host, self._strict or self._blind)]
            seen = Certificate.VERIFIED if self._strict else Certificate.UNSEEN
            result = replace(result, certificate=seen, detail="")
        except ssl.SSLCertVerificationError as error:
            ready, result = [], self._unverified(site, proxy, route, result, error)
        responses: list[Response] = []

        def send(url: str, headers: Mapping[str, str]) -> Response:
            host = urlsplit(url).hostname or ""
            sock = ready.pop() if ready else self._connect(proxy, host, self._blind)
            responses.append(self._exchange(sock, url, admitted(route, headers), route.is_grpc))
            return responses[-1]

        result = _followed(send, self._inspected, route, site.routes, result)
        if len(responses) != 1 or not _is_turned_away(responses[0], route):
            return result
        try:
            send_behind = self._behind(route, proxy[0])
            behind = _followed(
                send_behind, self._inspected, route, site.routes, result, only_own=True
            )
        except (NoPathError, EngineError, OSError) as error:
            detail = f"the edge responds with {result.status}, and behind it {error}"
            return replace(result, state=State.UNCHECKED, detail=detail)
        if responses[0].may_lack_route and behind.status != 404:
            return replace(result, state=State.NO_ROUTE)
        is_same = (behind.state, behind.status) == (result.state, result.status)
        return replace(behind, guarded=not is_same)

    def _unverified(
        self,
        site: Site,
        proxy: tuple[str, int],
        route: Route,
        result: RouteResult,
        error: ssl.SSLCertVerificationError,
    ) -> RouteResult:
        """Return the result with the reason. OpenSSL reports an unknown issuer before all else."""
        why = served_certificates.shown(proxy[0], route.host, proxy[1])["error"]
        if why:
            kind = (
                Certificate.PENDING if site.has_acme and "mismatch" in why else Certificate.INVALID
            )
        elif self._has_ca and not site.has_acme:
            kind = Certificate.OTHER_CA
        else:
            kind = Certificate.UNKNOWN_ISSUER
        text = why or error.verify_message
        return replace(result, certificate=kind, certificate_error=text, detail="")

    def _connect(self, proxy: tuple[str, int], host: str, context: ssl.SSLContext) -> socket.socket:
        """Raises NoPathError and ssl.SSLCertVerificationError."""
        try:
            plain = socket.create_connection(proxy, CONNECT_SECONDS)
            return context.wrap_socket(plain, server_hostname=host)
        except ssl.SSLCertVerificationError:
            raise
        except (OSError, UnicodeError) as error:
            text = f"the manager cannot connect to port {proxy[1]} of {proxy[0]} ({error})"
            raise NoPathError(text) from error

    def _behind(self, route: Route, client: str) -> Send:
        """Move this thread into the edge's network. Raises NoPathError, EngineError and OSError."""
        if not (pid := self.entrance.pid()):
            raise NoPathError("the manager has no way to the service: it runs no task of the edge")
        inside.enter(pid)
        return partial(self.send_behind, route, client)

    def send_behind(
        self,
        route: Route,
        client: str,
        url: str,
        headers: Mapping[str, str],
        body: bytes | None = None,
    ) -> Response:
        """Send a request to the route's backend, as the proxy would. Raises what BROKEN lists."""
        backend, parts = urlsplit(route.backend), urlsplit(url)
        name, is_secure = backend.hostname or "", backend.scheme == "https"
        found = [name] if _address(name) else inside.resolve(name)
        if isinstance(found, str):
            raise OSError(f"{name}: {found}")
        port = backend.port or (443 if is_secure else 80)
        sock = socket.create_connection((found[0], port), CONNECT_SECONDS)
        if route.is_grpc:
            return self._greet(sock)
        forwarded = {"Proto": "https", "Host": parts.netloc, "Port": "443", "For": client}
        if route.stripped:
            forwarded["Prefix"] = route.stripped
            path = parts.path.removeprefix(route.stripped).removeprefix("/")
            url = parts._replace(path=f"/{path}").geturl()
        headers = {**headers, **{f"X-Forwarded-{key}": text for key, text in forwarded.items()}}
        sock = self._blind.wrap_socket(sock) if is_secure else sock
        return self._exchange(sock, url, headers, False, body)

    def _greet(self, sock: socket.socket) -> Response:
        """Open an HTTP/2 connection. Python has no client for it, so the first frame must do."""
        with sock:
            sock.settimeout(self._seconds)
            sock.sendall(HTTP2_PREFACE)
            if not sock.recv(9):
                raise ConnectionError("the connection ended without a response")
        return Response(200)

    def _exchange(
        self,
        sock: socket.socket,
        url: str,
        more: Mapping[str, str],
        is_grpc: bool,
        body: bytes | None = None,
    ) -> Response:
        parts = urlsplit(url)
        headers = {**HEADERS, **more, "Host": in_url(parts.hostname or "")}
        target = (parts.path or "/") + (f"?{parts.query}" if parts.query else "")
        target = quote(target, safe="/?&=%:;@+,$!*'()~[]")
        with closing(http.client.HTTPConnection("edge")) as connection:
            connection.sock = sock
            sock.settimeout(self._seconds)
            if is_grpc:
                headers |= {"Content-Type": "application/grpc", "TE": "trailers"}
                path = f"{target.rstrip('/')}/{GRPC_METHOD}"
                connection.request("POST", path, GRPC_BODY, headers)
            else:
                connection.request("GET" if body is None else "POST", target, body, headers)
            with connection.getresponse() as response:
                return Response(
                    response.status,
                    {name.lower(): value for name, value in response.getheaders()},
                    self._read_page(response, sock),
                    response.headers.get_all("Set-Cookie") or (),
                )

    def _read_page(self, response: http.client.HTTPResponse, _sock: socket.socket, /) -> bytes:
        return response.read1(512) if response.status in (400, 404, 502, 503, 504) else b""

    def _inspected(
        self, result: RouteResult, _route: Route, _url: str, _of: Response, /
    ) -> RouteResult:
        """Return the result with what a subclass finds in a response."""
        return result


def admitted(route: Route, headers: Mapping[str, str]) -> Mapping[str, str]:
    """Return the headers of a request through the edge, with the cookie of a private site."""
    cookies = "; ".join(filter(None, [route.cookie, headers.get("Cookie")]))
    return {**headers, "Cookie": cookies} if cookies else headers


def _is_turned_away(response: Response, route: Route) -> bool:
    """Return whether the edge may have responded in place of the service."""
    return (
        response.status in (401, 403, 429)
        or (response.status == 503 and response.is_edge_page and not response.lacks_route)
        or (route.has_login and bool(response.location))
        or response.may_lack_route
    )


def _followed(
    send: Send,
    inspect: Inspect,
    route: Route,
    routes: Sequence[Route],
    result: RouteResult,
    only_own: bool = False,
) -> RouteResult:
    """Follow redirects with their cookies, while they lead to checked routes of the same stack."""
    url, serving, seen = route.url, route, set()
    cookies: dict[str, dict[str, str]] = {}
    for _hop in range(MOST_REDIRECTS):
        jar = cookies.setdefault(urlsplit(url).hostname or "", {})
        cookie = "; ".join(jar.values())
        if (url, cookie) in seen:
            break
        seen.add((url, cookie))
        began = time.monotonic()
        try:
            response = send(url, {"Cookie": cookie} if cookie else {})
        except BROKEN as error:
            waited = f"no response within {time.monotonic() - began:.0f} s"
            # An error of http.client may quote what the service has sent.
            text = error if isinstance(error, OSError) else "its response is not HTTP"
            detail = waited if isinstance(error, socket.timeout) else str(text)
            return replace(result, state=State.UNREACHABLE, status=0, detail=detail)
        if response.lacks_route:
            return replace(result, state=State.NO_ROUTE, status=response.status)
        state = _state(response, serving)
        is_expected = response.status in (route.expected, serving.expected)
        result = replace(result, state=state, status=response.status, is_expected=is_expected)
        if response.is_unanswered:
            return replace(result, detail=f"clients get {response.status}")
        if is_expected:
            return replace(result, state=State.OK)
        if response.wants_tls:
            return replace(result, detail=WANTS_TLS)
        result = inspect(result, route, url, response)
        if not response.location:
            return result
        pairs = (text.partition(";")[0] for text in response.cookies)
        jar |= {pair.partition("=")[0]: pair for pair in pairs if pair.isprintable()}
        try:
            target = urlsplit(urljoin(url, response.location))
            owner = route_at(target.geturl(), routes)
        except ValueError:
            return result
        if is_local(target.hostname or "") and target.hostname != route.host and not owner:
            origin = f"{target.scheme}://{target.netloc.rpartition('@')[2]}"
            return replace(result, state=State.LOCAL_REDIRECT, detail=origin)
        if not owner or owner.stack != route.stack or not owner.is_checked:
            return result
        if only_own and owner != route:
            return result
        serving = owner
        # The edge redirects plain HTTP to HTTPS.
        url = target._replace(scheme="https", netloc=in_url(target.hostname or "")).geturl()
    return replace(result, state=State.REDIRECT_LOOP)


def _state(response: Response, route: Route) -> State:
    if response.is_unanswered:
        return State.UNREACHABLE
    if response.status >= 500:
        return State.SERVER_ERROR
    # A check has neither a client's login nor its address, also behind the edge.
    if response.status == 403 and not (route.is_guarded or route.has_login):
        return State.FORBIDDEN
    return State.BAD_REQUEST if response.status == 400 else State.OK


def _address(host: str) -> ipaddress.IPv4Address | ipaddress.IPv6Address | None:
    try:
        return ipaddress.ip_address(host)
    except ValueError:
        return None
