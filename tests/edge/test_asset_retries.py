"""The real HAProxy asks again for an asset that a task lacks, and repeats no other request."""

import http.client
import re
import socket
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import (
    assets,
    relay,
    routes,
)
from tests.edge.loopback import HOST, wait_for

RELAY, WEB, GRPC = 19300, 19310, 19311  # ports


class Tasks(BaseHTTPRequestHandler):
    """As a virtual IP, it gives each connection to the next task. Only the third has new files."""

    protocol_version = "HTTP/1.1"

    def setup(self):
        super().setup()
        self.server.connections += 1
        self.is_new = self.server.connections % 3 == 0

    def do_GET(self):
        self.server.requests += 1
        self.send_response(200 if self.is_new and "new" in self.path else 404)
        self.send_header("Content-Length", "0")
        self.send_header("X-From", "task")
        self.end_headers()

    do_HEAD = do_POST = do_DELETE = do_GET  # noqa: N815

    def log_message(self, *_args): ...


def stack_file():
    given = [
        {"host": HOST, "service": "web", "port": WEB},
        {"host": HOST, "path": "/rpc", "service": "web", "port": GRPC, "grpc": True},
        {"host": HOST, "path": "/api", "service": "api", "port": WEB},
    ]
    services = {
        name: {"image": "app", "networks": {"edge": None}, "deploy": {"labels": labels}}
        for name, labels in routes.labels_of("shop", given).items()
    }
    networks = {"edge": {"external": True}}
    return {"services": services, "networks": networks, assets.KEY: {"web": "/app"}}


def listens():
    with socket.socket() as client:
        return client.connect_ex(("127.0.0.1", RELAY)) == 0


@pytest.fixture(scope="module")
def tasks(tmp_path_factory):
    file, edge = tmp_path_factory.mktemp("relay") / "cfg", relay.Edge("", "", 5, 5, 65536, False)
    ports = {relay.Listener("shop_web", WEB): RELAY}
    text = relay.configuration(ports, edge, retried=relay.retrying("shop", stack_file()))
    text = re.sub(r"(?<=vip )shop_web|(?<=bind )", "127.0.0.1", text)
    file.write_text(re.sub(r"maxconn \d+", "maxconn 200", text) + "\n")
    with (
        ThreadingHTTPServer(("127.0.0.1", WEB), Tasks) as server,
        subprocess.Popen(["haproxy", "-db", "-f", str(file)]) as haproxy,
    ):
        server.connections = server.requests = 0
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            wait_for(listens, file)
            yield server
        finally:
            haproxy.terminate()
            server.shutdown()


def test_only_plain_http_of_a_service_with_assets_is_read():
    assert relay.retrying("shop", stack_file()) == {f"shop_web:{WEB}"}


@pytest.mark.parametrize(
    ("method", "path", "status", "requests"),
    [
        ("GET", "/assets/new.js?v=1", 200, 3),
        ("HEAD", "/assets/new.css", 200, 3),
        ("GET", "/assets/never.js", 404, 7),
        ("GET", "/orders/new", 404, 1),
        ("POST", "/assets/new.js", 404, 1),
        ("DELETE", "/assets/new.js", 404, 1),
    ],
)
def test_only_a_safe_request_for_an_asset_goes_to_another_task(
    tasks, method, path, status, requests
):
    tasks.connections = tasks.requests = 0
    connection = http.client.HTTPConnection("127.0.0.1", RELAY, timeout=30)
    connection.request(method, path)
    response = connection.getresponse()
    connection.close()
    assert (response.status, response.headers["X-From"], tasks.requests) == (
        status,
        "task",
        requests,
    )
