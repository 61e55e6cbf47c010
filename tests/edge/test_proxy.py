"""The settings of the edge's own stack file, in a real Traefik and HAProxy on the loopback."""

import base64
import socket
import ssl
import threading
import time
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any, BinaryIO

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.secure import Ways
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.routes import (
    closed,
    labels_of,
)
from tests.edge import greeter
from tests.edge.loopback import HOST, SECURE, WEB, running, wait_for, written

SHOP, OFF, GRPC = 15184, 15185, 15186  # ports of a service, of none, and of a gRPC service
BLOG = "blog.example.com"
HERE = {"host": HOST, "service": "web", "port": SHOP}
PASSWORD = "$apr1$wUPWqWdF$xqYpVMqw1NX3Ct3RFPHUE1"  # openssl passwd -apr1 secret
ROUTES: list[dict[str, Any]] = [
    HERE,
    {"host": HOST, "service": "off", "port": OFF, "path": "/off"},
    {"host": HOST, "service": "api", "port": GRPC, "path": "/Greeter/", "grpc": True},
    {**HERE, "path": "/staff", "users": [f"ann:{PASSWORD}"]},
    {**HERE, "path": "/inside", "allow": ["192.0.2.0/24"]},
    {**HERE, "path": "/api", "strip_path": True},
    {**HERE, "path": "/api/keys", "users": [f"ann:{PASSWORD}"]},
    {**HERE, "path": "/docs/"},
    {**HERE, "path": "/docs/own", "users": [f"ann:{PASSWORD}"]},
    {**HERE, "path": "/panel", "users": [f"ann:{PASSWORD}"], "strip_path": True},
    {**HERE, "path": "/admin/", "users": [f"ann:{PASSWORD}"]},
    {**HERE, "path": "/admin/billing", "allow": ["172.16.0.0/12"]},
    {**HERE, "path": "/local", "allow": ["172.16.0.0/12", "127.0.0.0/8"]},
    {**HERE, "path": "/soon", "answer_within": "1s"},
    {**HERE, "path": "/soon2", "users": [f"ann:{PASSWORD}"]},
    {**HERE, "path": "/staff2", "allow": ["192.0.2.0/24"], "answer_within": "1s"},
    {**HERE, "host": f"www.{HOST}", "redirect": HOST},
    {**HERE, "host": f"old.{HOST}", "redirect": HOST, "permanent": True},
    {**HERE, "host": "*.Preview.example.com"},
    {**HERE, "host": "a.preview.example.com", "redirect": HOST},
]


@dataclass
class Shop:
    """A service behind the proxy. /gone ends the connection without an answer, /soon/late waits.

    `received` counts the bytes of all forms and files that were sent to it, `connections` are the
    ports by which /kept and /soon were asked: the service would keep these open.
    """

    asked: list[str] = field(default_factory=list)
    connections: set[int] = field(default_factory=set)
    headers: dict[str, str] = field(default_factory=dict)
    received: int = 0

    def serve(self) -> ThreadingHTTPServer:
        shop = self

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                shop.asked.append(f"{self.command} {self.path}")
                shop.headers = {name.lower(): value for name, value in self.headers.items()}
                left = int(self.headers.get("Content-Length", "0"))
                while left and (part := self.rfile.read(min(left, 2**20))):
                    left -= len(part)
                    shop.received += len(part)
                if self.path in ("/echo", "/events"):
                    getattr(self, self.path[1:])()
                    return
                if self.path in ("/kept", "/soon"):
                    shop.connections.add(self.client_address[1])
                    self.protocol_version = "HTTP/1.1"
                    self.close_connection = False
                if self.path == "/soon/late":
                    time.sleep(1.5)
                if self.path == "/gone":
                    self.close_connection = True
                    return
                with suppress(ConnectionError):  # the proxy may have stopped waiting
                    self.send_response(200)
                    self.send_header("Content-Length", "2")
                    self.end_headers()
                    self.wfile.write(b"ok")

            do_POST = do_PUT = do_GET  # noqa: N815

            def events(self) -> None:
                """An answer without an end, a line at a time."""
                self.send_response(200)
                self.send_header("Content-Type", "text/event-stream")
                self.end_headers()
                for number in range(100):
                    self.wfile.write(f"data: {number}\n\n".encode())
                    time.sleep(0.1)

            def echo(self) -> None:
                """What a websocket is to a proxy: after the answer both may say what they like."""
                self.protocol_version = "HTTP/1.1"
                self.send_response(101)
                self.send_header("Connection", "Upgrade")
                self.send_header("Upgrade", "websocket")
                self.end_headers()
                self.close_connection = True
                while (said := self.connection.recv(1024)) and said != BYE:
                    self.connection.sendall(said)

            def log_message(self, *_args: object) -> None: ...

        server = ThreadingHTTPServer(("127.0.0.1", SHOP), Handler)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        return server


@dataclass
class Edge:
    """The proxy with its pages, and the shop behind it; `routes` is what leads there."""

    shop: Shop
    ca: str
    routes: Path

    def ask(
        self, path: str, method: str = "GET", **headers: str
    ) -> tuple[int, dict[str, str], str]:
        """Status, headers by their small names, and body."""
        ways = Ways(0, {"addresses": [], "host": HOST, "ca": self.ca})
        connection = ways.connect(f"https://127.0.0.1:{SECURE}", 10)
        form = "x=1" if method == "POST" else None
        connection.request(method, path, form, {"Host": HOST, **headers})
        answer = connection.getresponse()
        body = answer.read().decode()
        connection.close()
        return answer.status, {k.lower(): v for k, v in answer.getheaders()}, body

    def release(self, routes: str, off: int) -> None:
        """Other routes, until Traefik has read them: /off answers with `off` then.

        The file is replaced: written in place, Traefik may read it while it is empty, and
        answers with 503 for the two seconds that it waits between two readings.
        """
        new = self.routes.parents[1] / "new.yml"
        new.write_text(routes)
        new.replace(self.routes)
        deadline = time.monotonic() + 10
        while self.ask("/off")[0] != off:
            assert time.monotonic() < deadline, f"/off does not answer with {off}"
            time.sleep(0.1)


@pytest.fixture(scope="module")
def edge(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Edge]:
    folder = tmp_path_factory.mktemp("edge")
    there = {**HERE, "host": BLOG}
    blog = labels_of("blog", [there, {**there, "path": "/soon", "answer_within": "1s"}])
    page = closed("blog", blog, "At 15:00, ü")
    programs = written(folder, [*labels_of("shop", ROUTES).values(), *blog.values(), page])
    shop = Shop()
    server = shop.serve()
    found = Edge(shop, programs.ca, folder / "files/shop.yml")
    with running(folder, programs):
        # The pages answer as well.
        wait_for(
            lambda: (found.ask("/")[0], found.ask("/", Host=BLOG)[0]) == (200, 503), folder / "log"
        )
        yield found
    server.shutdown()
    server.server_close()


def test_a_service_that_does_not_answer(edge: Edge) -> None:
    status, headers, body = edge.ask("/off")
    assert (status, headers["retry-after"]) == (502, "60")
    assert "<h1>We will be right back</h1>" in body
    assert "<p>Please try again in a minute.</p>" in body


def test_a_maintenance_page(edge: Edge) -> None:
    status, _headers, body = edge.ask("/x?y=1", Host=BLOG)
    assert status == 503
    assert "<p>At 15:00, &#252;</p>" in body
    assert [edge.ask("/soon", method, Host=BLOG)[0] for method in ("GET", "POST")] == [503, 503]


def test_who_may_come(edge: Edge) -> None:
    edge.shop.asked.clear()
    assert edge.ask("/staff")[0] == 401
    assert edge.ask("/inside")[0] == 403
    assert edge.shop.asked == []
    login = base64.b64encode(b"ann:secret").decode()
    assert edge.ask("/staff", Authorization=f"Basic {login}")[0] == 200
    assert "authorization" not in edge.shop.headers


def test_a_path_ends_at_a_segment_and_no_address_loses_its_login(edge: Edge) -> None:
    edge.shop.asked.clear()
    guarded = ("/staff.php", "/api/keys", "/docs/own", "/panel/a", "/panel.php")
    assert [edge.ask(path)[0] for path in guarded] == [401] * len(guarded)
    assert edge.ask("/insider")[0] == 403
    login = f"Basic {base64.b64encode(b'ann:secret').decode()}"
    for path in ("/api", "/apiary", "/offer", "/panel/a", "/panel.php"):
        edge.ask(path, Authorization=login)
    assert edge.shop.asked == [f"GET {p}" for p in ("/", "/apiary", "/offer", "/a", "/panel.php")]


def test_a_login_on_a_folder_keeps_the_stricter_route_below_it(edge: Edge) -> None:
    login = f"Basic {base64.b64encode(b'ann:secret').decode()}"
    assert [edge.ask(path)[0] for path in ("/admin", "/admin/a")] == [401, 401]
    paths = ("/admin/a", "/admin/billing", "/local")
    assert [edge.ask(path, Authorization=login)[0] for path in paths] == [200, 403, 200]


def test_where_a_route_leads(edge: Edge) -> None:
    edge.shop.asked.clear()
    edge.ask("/api/things?x=1")
    assert edge.shop.asked == ["GET /things?x=1"]
    status, headers, _body = edge.ask("/a?b=c", Host=f"www.{HOST}")
    assert (status, headers["location"]) == (302, f"https://{HOST}/a?b=c")


@pytest.mark.parametrize(
    ("name", "method", "wanted"),
    [("old", "GET", 301), ("old", "POST", 308), ("www", "GET", 302), ("www", "POST", 307)],
)
def test_a_redirect_is_permanent_on_request(
    edge: Edge, name: str, method: str, wanted: int
) -> None:
    status, headers, _body = edge.ask("/a?b=c", method, Host=f"{name}.{HOST}")
    assert (status, headers["location"]) == (wanted, f"https://{HOST}/a?b=c")


def test_grpc(edge: Edge) -> None:
    with greeter.serving(GRPC):
        greeter.assert_works(SECURE, edge.ca)


def test_a_route_for_all_names_with_one_part_more(edge: Edge) -> None:
    hosts = {
        "b.preview.example.com": 200,
        "a.preview.example.com": 302,
        "b.c.preview.example.com": 503,
    }
    assert {host: edge.ask("/", Host=host)[0] for host in hosts} == hosts


@pytest.mark.parametrize("path", ["/kept", "/soon"])
def test_visitors_of_a_quiet_stack_meet_every_task(edge: Edge, path: str) -> None:
    """Swarm gives a task to each connection: over one that is kept, a canary is never seen."""
    edge.shop.connections.clear()
    for _visitor in range(5):
        assert edge.ask(path)[0] == 200
        time.sleep(0.1)
    assert len(edge.shop.connections) == 5


def test_visitors_do_not_choose_what_the_page_says(edge: Edge) -> None:
    body = edge.ask("/off", **{"X-Edge-Message": "<script>"})[2]
    assert "<script>" not in body


def test_what_the_service_hears(edge: Edge) -> None:
    edge.ask("/", **{"X-Forwarded-For": "192.0.2.1", "X_Forwarded_For": "192.0.2.2"})
    assert edge.shop.headers["x-forwarded-for"] == "127.0.0.1"
    assert edge.shop.headers["x-forwarded-proto"] == "https"
    assert "x_forwarded_for" not in edge.shop.headers


def test_a_form_is_sent_once(edge: Edge) -> None:
    """A task that dies with a request may have done what it asked for."""
    edge.shop.asked.clear()
    assert edge.ask("/gone", "POST")[0] == 502
    assert edge.shop.asked == ["POST /gone"]
    edge.shop.asked.clear()
    assert edge.ask("/gone")[0] == 502
    assert len(edge.shop.asked) > 1


def test_a_late_page_is_asked_for_again(edge: Edge) -> None:
    edge.shop.asked.clear()
    assert edge.ask("/soon/late")[0] == 504
    assert len(edge.shop.asked) == 5  # docs/edge.md warns of so many


@pytest.mark.parametrize("method", ["POST", "PUT"])
def test_a_late_form_is_waited_for(edge: Edge, method: str) -> None:
    """New tasks can keep the nodes busy during a good release, so a slow POST or PUT is awaited
    beyond the route's time limit and is sent only once."""
    edge.shop.asked.clear()
    assert edge.ask("/soon/late", method)[0] == 200
    assert edge.shop.asked == [f"{method} /soon/late"]


@pytest.mark.parametrize("method", ["GET", "POST"])
def test_a_route_with_a_time_limit_keeps_its_place_and_its_guard(edge: Edge, method: str) -> None:
    """The longer path counts first, also by one letter, whichever of the two has the limit."""
    wanted = {"/soon": 200, "/soon2": 401, "/staff": 401, "/staff2": 403}
    assert {path: edge.ask(path, method)[0] for path in wanted} == wanted


@pytest.mark.usefixtures("edge")
def test_http_leads_to_https() -> None:
    with socket.create_connection(("127.0.0.1", WEB), timeout=5) as plain:
        plain.sendall(f"GET /x HTTP/1.1\r\nHost: {HOST}\r\nConnection: close\r\n\r\n".encode())
        answer = plain.makefile("rb").read().decode()
    assert answer.startswith("HTTP/1.1 301")
    assert f"Location: https://{HOST}/x\r\n" in answer


@pytest.mark.usefixtures("edge")
@pytest.mark.parametrize(
    ("request_text", "status"),
    [
        ("GET /.well-known/edge-health HTTP/1.0", 200),
        ("HEAD /.well-known/edge-health HTTP/1.1\r\nHost: 127.0.0.1", 200),
        (f"GET /.well-known/edge-health HTTP/1.1\r\nHost: {HOST}", 200),
        (f"GET /ping HTTP/1.1\r\nHost: {HOST}", 301),
    ],
    ids=["no host", "an address", "a route's host", "an application's own path"],
)
def test_a_balancers_health_check_needs_no_host_name(request_text: str, status: int) -> None:
    with socket.create_connection(("127.0.0.1", WEB), timeout=5) as plain:
        plain.sendall(f"{request_text}\r\n\r\n".encode())
        assert int(plain.makefile("rb").readline().split()[1]) == status


def connected(edge: Edge) -> ssl.SSLSocket:
    context = ssl.create_default_context(cadata=edge.ca)
    plain = socket.create_connection(("127.0.0.1", SECURE), timeout=10)
    return context.wrap_socket(plain, server_hostname=HOST, suppress_ragged_eofs=False)


def sent(edge: Edge, request: str) -> str:
    """All that comes back."""
    with connected(edge) as secure:
        secure.sendall(request.encode())
        return secure.makefile("rb").read().decode()


WEBSOCKET = (
    "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
    "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n"
)
BYE = b"bye\n"  # after it the service ends the connection, as a task does that is to stop


def opened(one: ssl.SSLSocket, path: str, more: str = "") -> BinaryIO:
    """What comes after the head of an answer that stays open."""
    one.sendall(f"GET {path} HTTP/1.1\r\nHost: {HOST}\r\n{more}\r\n".encode())
    answer = one.makefile("rb")
    assert answer.readline().split()[1] == (b"101" if more else b"200")
    while answer.readline().strip():
        pass
    return answer


def test_open_connections_outlive_a_release_of_another_service(edge: Edge) -> None:
    """A websocket, and events that a server sends."""
    with connected(edge) as socket_, connected(edge) as events:
        echo, lines = opened(socket_, "/echo", WEBSOCKET), opened(events, "/events")
        routes = edge.routes.read_text()
        try:
            edge.release(routes.replace(str(OFF), str(SHOP)), off=200)
            socket_.sendall(b"still there\n")
            assert echo.readline() == b"still there\n"
            assert b"data: 99\n" in lines
        finally:
            edge.release(routes, off=502)


def test_a_websocket_ends_with_its_task(edge: Edge) -> None:
    """Cleanly, and the next one is served: visitors' programs connect again by themselves."""
    for _task in ("the one that stops", "the next"):
        with connected(edge) as visitor:
            answer = opened(visitor, "/echo", WEBSOCKET)
            visitor.sendall(b"hello\n")
            assert answer.readline() == b"hello\n"
            visitor.sendall(BYE)
            assert answer.read() == b""  # raises where the connection is cut off


def test_a_large_upload(edge: Edge) -> None:
    edge.shop.received = 0
    size, part = 100 * 2**20, bytes(2**20)
    with connected(edge) as secure:
        head = POST.replace("POST /", "POST /upload")
        secure.sendall(f"{head}Content-Length: {size}\r\n\r\n".encode())
        for _number in range(size // len(part)):
            secure.sendall(part)
        assert secure.makefile("rb").readline().startswith(b"HTTP/1.1 200 ")
    assert edge.shop.received == size


POST = f"POST / HTTP/1.1\r\nHost: {HOST}\r\nConnection: close\r\n"
HIDDEN = f"0\r\n\r\nGET /hidden HTTP/1.1\r\nHost: {HOST}\r\nConnection: close\r\n\r\n"
# Each row: a request that a proxy and a service might read differently (RFC 9112, 11.2), or that
# asks for too much, and the answer.
REFUSED: dict[str, tuple[str, int]] = {
    "two lengths": (f"{POST}Content-Length: 4\r\nContent-Length: 5\r\n\r\n{HIDDEN}", 400),
    "a blank in a name": (f"{POST}Transfer-Encoding : chunked\r\n\r\n{HIDDEN}", 400),
    "an unknown encoding": (f"{POST}Transfer-Encoding: xchunked\r\n\r\n{HIDDEN}", 501),
    "no host": ("GET / HTTP/1.1\r\nConnection: close\r\n\r\n", 400),
    "another host": ("GET / HTTP/1.1\r\nHost: x.example\r\nConnection: close\r\n\r\n", 503),
    "too many headers": (f"{POST}X: {'x' * 2**17}\r\n\r\n", 431),
}


@pytest.mark.parametrize(("request_text", "status"), REFUSED.values(), ids=REFUSED)
def test_what_is_refused(edge: Edge, request_text: str, status: int) -> None:
    edge.shop.asked.clear()
    assert sent(edge, request_text).startswith(f"HTTP/1.1 {status} ")
    assert edge.shop.asked == []


def test_a_hidden_request_is_one_like_others(edge: Edge) -> None:
    """With both a length and chunks the chunks count; what follows is routed itself."""
    edge.shop.asked.clear()
    post = POST.replace("Connection: close\r\n", "")
    answer = sent(edge, f"{post}Content-Length: 4\r\nTransfer-Encoding: chunked\r\n\r\n{HIDDEN}")
    assert answer.count("HTTP/1.1 200 ") == len(edge.shop.asked) == 2


@pytest.mark.slow
def test_slow_visitors_take_nothing_from_others(edge: Edge) -> None:
    """500 of them send a byte a second."""

    def worst() -> float:
        """Seconds that the second slowest of 200 requests took: 99 of 100 were faster."""
        times = []
        for _number in range(200):
            began = time.monotonic()
            assert edge.ask("/")[0] == 200
            times.append(time.monotonic() - began)
        return sorted(times)[-2]

    before = worst()
    slow = [connected(edge) for _number in range(500)]
    stop = threading.Event()

    def drip() -> None:
        for one in slow:
            one.sendall(f"GET / HTTP/1.1\r\nHost: {HOST}\r\nX: ".encode())
        while not stop.wait(1):
            for one in slow:
                one.sendall(b"x")

    dripping = threading.Thread(target=drip)
    dripping.start()
    try:
        assert worst() <= 3 * before
    finally:
        stop.set()
        dripping.join()
        for one in slow:
            one.close()
