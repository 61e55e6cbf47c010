"""The requests of releases, status and the doctor tell apart what the real edge responds with."""

import base64
import datetime
import hashlib
import threading
from contextlib import contextmanager
from dataclasses import dataclass, replace
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.edge import certificates
from ansible_collections.monsterstack.swarm.plugins.module_utils.edge.lost_files import FileClient
from ansible_collections.monsterstack.swarm.plugins.module_utils.edge.page_client import PageClient
from ansible_collections.monsterstack.swarm.plugins.module_utils.edge.route_requests import Client
from ansible_collections.monsterstack.swarm.plugins.module_utils.edge.route_site import Site
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import inside
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.route_targets import (
    Route,
    routes_of,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import routes
from tests.edge import greeter, loopback
from tests.edge.loopback import HOST, running, wait_for, written

SHIFT = 6000
APP, GRPC, OFF = 21210, 21211, 21212  # nothing listens on OFF
USERS = [f"ann:{{SHA}}{base64.b64encode(hashlib.sha1(b'sesame').digest()).decode()}"]
NEW_NAME, CLOSED = f"new.{HOST}", "/closed"
REDIRECTS = {
    "/loop": f"https://{HOST}/loop",
    "/plain": f"http://{HOST}/plain",
    "/local": "http://localhost:3000/login?token=secret",
    "/away": "https://accounts.example.org/",
    "/to-500": "/500",
    "/to-blog": "/blog",
    "/to-login": "/login/500",
    "/garbled": "http://[x/",
    "/to-port": f"https://{HOST}:{APP}/",
    "/to-plain": f"http://{HOST}/",
}
PAGES = {
    "/good": f'<a href="/a"><a href="https://{HOST}/"><a href="http://example.org/">',
    "/form": f'<form action="http://{HOST}/login">',
    "/endless": '<script src="http://localhost:5173/main.js"></script>',
    "/long": f'{" " * 300_000}<a href="http://localhost/">',
}
GIVEN = {
    **{path: {} for path in ("/", "/400", "/401", "/500", "/502", "/go", "/cookie", "/stream")},
    **{path: {} for path in (*REDIRECTS, *PAGES, "/grüße", "/slow", CLOSED)},
    "/off": {"port": OFF},
    "/login/": {"users": USERS},
    "/login/500": {"users": USERS},
    "/login/off": {"users": USERS, "port": OFF},
    "/login/https": {"users": USERS},
    "/allow/": {"allow": ["192.0.2.0/24"], "strip_path": True},
    "/allow/off": {"allow": ["192.0.2.0/24"], "port": OFF},
    "/grpc": {"grpc": True, "port": GRPC},
    "/grpc/off": {"grpc": True, "port": OFF},
    "/login/grpc": {"grpc": True, "port": GRPC, "users": USERS},
}


class Application(BaseHTTPRequestHandler):
    def do_GET(self):
        last = self.path.rpartition("/")[2]
        status, headers, body = int(last) if last.isdecimal() else 200, {}, b"hello"
        if self.path in REDIRECTS:
            status, headers = 302, {"Location": REDIRECTS[self.path]}
        elif self.path in PAGES:
            headers, body = {"Content-Type": "text/html"}, PAGES[self.path].encode()
        elif last == "cookie" and self.headers["Cookie"] != "seen=1":
            status, headers = 302, {"Location": self.path, "Set-Cookie": "seen=1; Path=/"}
        elif last == "https" and self.headers["X-Forwarded-Proto"] != "https":
            status, headers = 301, {"Location": f"https://{HOST}{self.path}"}
        elif last == "go":
            status, body = 404, b"404 page not found\n"
        elif self.path.startswith("/allow") or not self.headers["Host"].endswith(HOST):
            status = 400
        elif last == "slow":
            self.server.ended.wait(30)
            return
        self.send_response(status)
        for name, value in headers.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)
        if last in ("stream", "endless"):
            self.server.ended.wait(30)

    def log_message(self, *_args): ...


@contextmanager
def serving():
    with ThreadingHTTPServer(("127.0.0.1", APP), Application) as server:
        server.ended = threading.Event()
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield
        server.ended.set()
        server.shutdown()


@dataclass
class Edge:
    site: Site
    ca: str

    def request(self, path, host=HOST, ca=None, seconds=30, client=None, **site):
        client = client or PageClient(None, self.ca if ca is None else ca, seconds)
        client.entrance.pid = lambda: 1
        known = (one for one in self.site.routes if (one.host, one.path) == (host, path))
        route = next(known, Route("shop", "web", host, path, APP, f"http://shop_web:{APP}"))
        return client.start(replace(self.site, **site), route).result()


@pytest.fixture(scope="module", params=["", "127.0.0.0/24"], ids=["alone", "trusted-proxies"])
def edge(request, tmp_path_factory):
    folder, here = tmp_path_factory.mktemp("edge"), {"host": HOST, "service": "web", "port": APP}
    given = [{**here, "path": path, **more} for path, more in GIVEN.items()]
    given += [{**here, "host": NEW_NAME}, {**here, "host": f"www.{HOST}", "redirect": HOST}]
    shop = routes.labels_of("shop", given)
    blog = routes.labels_of("blog", [{**here, "path": "/blog", "port": OFF}])
    closed = routes.closed("shop", routes.labels_of("shop", [{**here, "path": CLOSED}]))
    env = {"TRUSTED_PROXIES": request.param, "FORWARDER_SUBNET": "127.0.0.0/27"}
    programs = written(folder, [shop["web"], blog["web"], closed], SHIFT, DIAL_TIMEOUT="10s", **env)
    port = (loopback.FRONT if programs.forwarder else loopback.SECURE) + SHIFT
    found = [*routes_of("shop", "web", shop["web"]), *routes_of("blog", "web", blog["web"])]
    made = Edge(Site(found, [("127.0.0.1", port)]), programs.ca)
    with pytest.MonkeyPatch.context() as patch, serving(), greeter.serving(GRPC):
        # The loopback stands for the edge's network.
        patch.setattr(inside, "enter", lambda _pid: None)
        patch.setattr(inside, "resolve", lambda _name: ["127.0.0.1"])
        with running(folder, programs):
            wait_for(lambda: made.request(CLOSED).guarded, folder / "log")
            wait_for(lambda: made.request("/").status == 200, folder / "log")
            yield made


@pytest.mark.parametrize(
    ("path", "state", "status", "guarded"),
    [
        ("/", "ok", 200, False),
        ("/grüße", "ok", 200, False),
        ("/stream", "ok", 200, False),
        ("/go", "ok", 404, False),
        ("/401", "ok", 401, False),
        ("/400", "bad_request", 400, False),
        ("/500", "server_error", 500, False),
        ("/502", "server_error", 502, False),
        ("/off", "unreachable", 502, False),
        ("/cookie", "ok", 200, False),
        ("/loop", "redirect_loop", 302, False),
        ("/plain", "redirect_loop", 302, False),
        ("/local", "local_redirect", 302, False),
        ("/away", "ok", 302, False),
        ("/garbled", "ok", 302, False),
        ("/to-500", "server_error", 500, False),
        ("/to-blog", "ok", 302, False),
        ("/to-login", "ok", 401, False),
        ("/login/", "ok", 200, True),
        ("/login/https", "ok", 200, True),
        ("/login/500", "server_error", 500, True),
        ("/login/off", "unreachable", 0, True),
        ("/allow/", "ok", 200, True),
        ("/allow/off", "unreachable", 0, True),
        (CLOSED, "ok", 200, True),
        ("/grpc", "ok", 200, False),
        ("/grpc/off", "unreachable", 502, False),
        ("/login/grpc", "ok", 200, True),
    ],
)
def test_a_route_gets_its_state(edge, path, state, status, guarded):
    found = edge.request(path)
    assert (found.state, found.status, found.guarded) == (state, status, guarded), found
    assert found.certificate == "verified"
    before = edge.request(path, client=Client(None, ca=None))
    assert (before.state, before.status, before.certificate) == (state, status, "unseen")


@pytest.mark.parametrize(
    ("path", "origin"),
    [
        ("/good", ""),
        ("/away", ""),
        ("/long", ""),
        ("/form", f"http://{HOST}"),
        ("/endless", "http://localhost:5173"),
        ("/to-port", f"https://{HOST}:{APP}"),
        ("/to-plain", f"http://{HOST}"),
    ],
)
def test_an_address_that_clients_cannot_use_is_found(edge, path, origin):
    found = edge.request(path)
    assert (found.state, found.wrong_origin) == ("ok", origin)


def test_a_plain_client_reads_no_page(edge):
    found = edge.request("/form", client=Client(None, ca=None))
    assert (found.state, found.wrong_origin) == ("ok", "")


@pytest.mark.parametrize("route", ["/", "/login/"])
def test_a_file_is_gone_if_it_gets_404_or_a_page(edge, route):
    paths = [f"{route}404", f"{route}kept.js", "/good"]
    found = edge.request(route, client=FileClient(None, paths, is_guarded=route != "/"))
    # Behind the edge, only the route's own paths can be requested.
    assert (found.linked, found.detail) == (["/404", "/good"] if route == "/" else paths[:1], "")


def test_a_local_redirect_is_named_without_its_query(edge):
    assert edge.request("/local").detail == "http://localhost:3000"


def test_a_service_that_never_responds_is_unreachable(edge):
    assert edge.request("/slow", seconds=1).state == "unreachable"


def test_a_name_that_the_edge_does_not_know_has_no_route(edge):
    assert edge.request("/", f"other.{HOST}").state == "no_route"


def test_a_redirecting_route_gets_the_response_of_its_target(edge):
    assert edge.request("/", f"www.{HOST}").status == 200


@pytest.mark.parametrize(
    ("host", "ca", "has_acme", "certificate"),
    [
        (NEW_NAME, None, False, "invalid"),
        (NEW_NAME, "", False, "invalid"),
        (NEW_NAME, None, True, "pending"),
        (HOST, "", False, "unknown_issuer"),
        (HOST, "another", True, "unknown_issuer"),
        (HOST, "another", False, "other_ca"),
        (HOST, "no certificate", False, "other_ca"),
    ],
)
def test_the_service_is_requested_despite_its_certificate(edge, host, ca, has_acme, certificate):
    if ca == "another":
        ca = certificates.make_ca("Other", datetime.datetime.now(datetime.UTC)).certificate
    found = edge.request("/", host, ca, has_acme=has_acme)
    assert (found.state, found.status, found.certificate) == ("ok", 200, certificate)


def test_a_proxy_that_takes_no_connection_is_not_the_services_fault(edge):
    dead = ("127.0.0.1", OFF)
    assert edge.request("/", proxies=[dead, *edge.site.proxies]).state == "ok"
    assert edge.request("/", proxies=[dead]).state == "unchecked"
    assert edge.request("/", proxies=[]).state == "edge_down"
