"""TRUSTED_PROXIES, with a real HAProxy as the load balancer in front of the edge.

Each party has its own loopback address: the forwarder 127.0.0.1, trusted proxies 127.0.1.x, clients
that `allow` admits 127.0.2.x, and other clients 127.0.3.x.
"""

import base64
import hashlib
import http.client
import json
import socket
import ssl
import threading
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from types import SimpleNamespace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.routes import (
    closed,
    labels_of,
)
from tests.edge import greeter, loopback
from tests.edge.loopback import HOST, running, wait_for, written

SHIFT = 1000
WEB, FRONT = loopback.WEB + SHIFT, loopback.FRONT + SHIFT
APP, GRPC = 16184, 16186
PROXY, STAFF, STRANGER = "127.0.1.1", "127.0.2.7", "127.0.3.7"
BLOG = "blog.example.com"
BURST = 40
# The load balancer's ports, by how it passes a request on.
WAYS = {"tls-ends": 16200, "tls-again": 16201, "proxy-v1": 16202, "proxy-v2": 16203}
PLAIN_TO_HTTP, PLAIN_TO_HTTPS = 16204, 16205
BALANCER = """
defaults
  mode http
  timeout connect 10s
  timeout client 60s
  timeout server 60s
  source {proxy}
  option forwardfor
  http-reuse always
listen tls-ends
  bind 127.0.0.1:16200 ssl crt {pair} alpn h2,http/1.1
  bind 127.0.0.1:16204
  http-request set-header X-Forwarded-Proto %[ssl_fc,iif(https,http)]
  use-server grpc if {{ fc_http_major 2 }}
  server edge 127.0.0.1:{web}
  server grpc 127.0.0.1:{web} proto h2 weight 0
listen tls-again
  bind 127.0.0.1:16201 ssl crt {pair} alpn h2,http/1.1
  bind 127.0.0.1:16205
  http-request set-header X-Forwarded-Proto %[ssl_fc,iif(https,http)]
  server edge 127.0.0.1:{front} ssl verify none alpn h2,http/1.1 ws h1
listen proxy-v1
  mode tcp
  bind 127.0.0.1:16202
  server edge 127.0.0.1:{front} send-proxy
listen proxy-v2
  mode tcp
  bind 127.0.0.1:16203
  server edge 127.0.0.1:{front} send-proxy-v2
"""
every_way = pytest.mark.parametrize(
    "port", [*WAYS.values(), FRONT], ids=[*WAYS, "past-the-balancer"]
)


class Application(BaseHTTPRequestHandler):
    """Responds with the request's headers, or echoes a line after a WebSocket's handshake."""

    protocol_version = "HTTP/1.1"

    def do_GET(self):
        if self.headers["Upgrade"]:
            self.send_response(101)
            self.send_header("Connection", "Upgrade")
            self.send_header("Upgrade", "websocket")
            key = f"{self.headers['Sec-WebSocket-Key']}258EAFA5-E914-47DA-95CA-C5AB0DC85B11"
            digest = hashlib.sha1(key.encode(), usedforsecurity=False).digest()
            self.send_header("Sec-WebSocket-Accept", base64.b64encode(digest).decode())
            self.end_headers()
            self.wfile.write(self.rfile.readline())
            self.close_connection = True
            return
        body = json.dumps({name.lower(): value for name, value in self.headers.items()}).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_args): ...


def connect(port, source, before=b""):
    plain = socket.create_connection(("127.0.0.1", port), 30, (source, 0))
    plain.sendall(before)
    if port in (WEB, PLAIN_TO_HTTP, PLAIN_TO_HTTPS):
        return plain
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    return context.wrap_socket(plain, server_hostname=HOST)


def ask(port, source, path="/", headers=None, before=b""):
    connection = http.client.HTTPConnection(HOST)
    with connect(port, source, before) as connection.sock:
        connection.request("GET", path, headers=headers or {})
        answer = connection.getresponse()
        return SimpleNamespace(status=answer.status, headers=answer.headers, body=answer.read())


def seen(answer):
    """Return what the application learnt of the client: its address twice, and the scheme."""
    assert answer.status == 200, answer
    headers = json.loads(answer.body)
    return [headers[name] for name in ("x-forwarded-for", "x-real-ip", "x-forwarded-proto")]


@pytest.fixture(scope="module", autouse=True)
def log(tmp_path_factory):
    folder = tmp_path_factory.mktemp("behind")
    here = {"host": HOST, "service": "web", "port": APP}
    routes = [
        here,
        {**here, "path": "/admin", "allow": ["127.0.2.0/24", "203.0.113.0/24"]},
        {**here, "path": "/limited"},
        {"host": HOST, "service": "api", "port": GRPC, "path": "/Greeter/", "grpc": True},
    ]
    blog = labels_of("blog", [{**here, "host": BLOG}])
    page = closed("blog", blog, allow=["127.0.2.0/24"])
    programs = written(
        folder,
        [*labels_of("shop", routes).values(), *blog.values(), page],
        SHIFT,
        TRUSTED_PROXIES="127.0.1.0/24, 198.51.100.9,2001:db8:cd::/48",
        FORWARDER_SUBNET="127.0.0.0/27",
        RATE_LIMIT="1",
        RATE_BURST=str(BURST),
    )
    text = BALANCER.format(proxy=PROXY, pair=folder / "pair.pem", web=WEB, front=FRONT)
    (folder / "balancer.cfg").write_text(text)
    (folder / "ca.pem").write_text(programs.ca)
    server = ThreadingHTTPServer(("127.0.0.1", APP), Application)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    with running(folder, programs, ["haproxy", "-db", "-f", str(folder / "balancer.cfg")]):
        blog_page = {"port": WAYS["tls-ends"], "source": "127.0.3.1", "headers": {"Host": BLOG}}
        wait_for(lambda: b"right back" in ask(**blog_page).body, folder / "log")
        yield folder / "log"
    server.shutdown()
    server.server_close()


@every_way
def test_everything_uses_the_clients_address(port, log):
    for client in (STAFF, STRANGER):
        assert seen(ask(port, client, f"/?by={port}")) == [client, client, "https"]
    assert [ask(port, one, "/admin").status for one in (STAFF, STRANGER)] == [200, 403]
    page = [ask(port, one, headers={"Host": BLOG}).status for one in (STAFF, STRANGER)]
    assert page == [200, 503]

    def logged():
        return [line.split()[0] for line in log.read_text().splitlines() if f"by={port}" in line]

    wait_for(lambda: len(logged()) >= 2, log)
    assert sorted(logged()) == [STAFF, STRANGER]


@every_way
def test_a_client_cannot_choose_its_address(port):
    forged = {
        "X-Forwarded-For": f"{STAFF}, {PROXY}",
        "X-Real-Ip": STAFF,
        "X-Forwarded-Host": "evil.example",
    }
    answer = ask(port, "127.0.3.8", headers=forged)
    assert seen(answer) == ["127.0.3.8", "127.0.3.8", "https"]
    assert json.loads(answer.body)["x-forwarded-host"] == HOST
    assert ask(port, "127.0.3.8", "/admin", forged).status == 403


def test_a_strangers_proxy_header_and_scheme_are_ignored():
    line = f"PROXY TCP4 {STAFF} 127.0.0.1 1000 443\r\n".encode()
    assert seen(ask(FRONT, STRANGER, before=line))[0] == STRANGER
    assert seen(ask(FRONT, PROXY, before=line))[0] == STAFF
    assert ask(WEB, STRANGER, headers={"X-Forwarded-Proto": "https"}).status == 301


@pytest.mark.parametrize(
    ("chain", "client"),
    [
        ("203.0.113.7", "203.0.113.7"),
        ("192.0.2.1, 203.0.113.7, 198.51.100.9, 2001:db8:cd::1", "203.0.113.7"),
        ("203.0.113.7:51234", "203.0.113.7"),
        ("2001:db8::7", "2001:db8::7"),
        ("[2001:db8::7]:51234", "2001:db8::7"),
        ("203.0.113.7, unknown", PROXY),
        ("198.51.100.9", "198.51.100.9"),
        (None, PROXY),
    ],
)
@pytest.mark.parametrize("port", [WEB, FRONT])
def test_the_client_is_the_last_address_that_is_no_proxy(port, chain, client):
    headers = {"X-Forwarded-Proto": "https", **({"X-Forwarded-For": chain} if chain else {})}
    assert seen(ask(port, PROXY, headers=headers)) == [client, client, "https"]


@pytest.mark.parametrize("port", [PLAIN_TO_HTTP, PLAIN_TO_HTTPS])
def test_a_client_that_used_http_is_redirected(port):
    answer = ask(port, STRANGER, "/a?b=c")
    assert (answer.status, answer.headers["Location"]) == (301, f"https://{HOST}/a?b=c")


@pytest.mark.parametrize("before", [b"", b"PROXY UNKNOWN\r\n"], ids=["plain", "PROXY protocol"])
def test_a_listed_balancer_gets_the_health_path(before):
    headers = {"Host": "127.0.0.1", "X-Forwarded-Proto": "https"}
    answer = ask(WEB, PROXY, "/.well-known/edge-health", headers, before)
    assert (answer.status, answer.body) == (200, b"OK")


def test_each_client_has_its_own_rate_limit():
    port = WAYS["tls-ends"]
    assert any(ask(port, "127.0.3.9", "/limited").status == 429 for _ in range(10 * BURST))
    assert [ask(port, "127.0.3.10", "/limited").status for _ in range(10)] == [200] * 10


@every_way
def test_a_websocket(port):
    with connect(port, STAFF) as client:
        head = "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
        head += "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n"
        client.sendall(f"GET / HTTP/1.1\r\nHost: {HOST}\r\n{head}\r\n".encode())
        answer = client.makefile("rb")
        assert answer.readline().split()[1] == b"101"
        while answer.readline().strip():
            pass
        client.sendall(b"hello\n")
        assert answer.readline() == b"hello\n"


@every_way
def test_grpc(port, log):
    with greeter.serving(GRPC):
        greeter.assert_works(port, log.with_name("ca.pem").read_text())


def test_large_headers_pass():
    cookie = "a=" + "x" * 50_000
    assert json.loads(ask(FRONT, STAFF, headers={"Cookie": cookie}).body)["cookie"] == cookie


def test_only_the_second_pass_is_in_the_metrics():
    """The monitoring stack would take the maintenance page's 503 for errors of the forwarder."""
    assert ask(WAYS["tls-ends"], STAFF).status == ask(FRONT, STAFF).status == 200
    with closing(http.client.HTTPConnection("127.0.0.1", loopback.HEALTH + SHIFT)) as health:
        health.request("GET", "/metrics")
        metrics = health.getresponse().read().decode()
    assert 'service="shop-web@file"' in metrics
    assert "edge_forward" not in metrics
