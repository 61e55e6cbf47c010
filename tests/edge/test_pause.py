"""Requests wait at the relay while a service has no task, with the real Traefik and HAProxy."""

import re
import socket
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import (
    pauses,
    relay,
    routes,
)
from tests.edge import loopback
from tests.edge.loopback import HOST, running, wait_for, written
from tests.edge.test_passthrough import PAGE, curl

SHIFT, FIRST_RELAY, WEB, GONE = 4000, 19200, 19210, 19211  # ports
STICKY = f"sticky.{HOST}"
UPLOAD = b"x" * 3_000_000


class Counting(BaseHTTPRequestHandler):
    def do_GET(self):
        size = len(self.rfile.read(int(self.headers["Content-Length"] or 0)))
        self.server.sizes.append(size)
        self.send_response(200)
        self.send_header("Content-Length", "0")
        self.end_headers()

    do_POST = do_GET  # noqa: N815

    def log_message(self, *_args): ...


def ask(path="/", **more):
    started = time.monotonic()
    response = curl(f"https://127.0.0.1:{loopback.SECURE + SHIFT}{path}", **more)
    return response, time.monotonic() - started


def listens(port):
    with socket.socket() as client:
        return client.connect_ex(("127.0.0.1", port)) == 0


@pytest.fixture(scope="module", autouse=True)
def edge(tmp_path_factory):
    folder = tmp_path_factory.mktemp("edge")
    given = [
        {"host": HOST, "service": "web", "port": WEB},
        {"host": STICKY, "service": "cart", "port": WEB, "sticky": True},
        {"host": HOST, "path": "/gone", "service": "web", "port": GONE},
    ]
    services = {
        name: {"image": "app", "networks": {"edge": None}, "deploy": {"labels": labels}}
        for name, labels in routes.labels_of("shop", given).items()
    }
    document = {"services": services, "networks": {"edge": {"external": True}}}
    wanted = {one for some in relay.listeners("shop", document).values() for one in some.values()}
    ports = {one: port for port, one in enumerate(sorted(wanted), FIRST_RELAY)}
    settings = relay.Edge("", "", 5, 0.5, 65536, encrypted=False)
    text = relay.configuration(ports, settings, relay.pausing("shop", document))
    text = re.sub(r"(?<=vip )shop_web|(?<=bind )", "127.0.0.1", text)
    text = text.replace(f"{relay.MOST_TASKS} tasks.shop_cart", "1 127.0.0.1")
    (folder / "relay.cfg").write_text(re.sub(r"maxconn \d+", "maxconn 200", text) + "\n")
    labels = [
        {k: v.replace("shop_edge-relay", "127.0.0.1") for k, v in relay.labels_of(body).items()}
        for body in relay.relabelled("shop", document, ports).values()
    ]
    programs = written(folder, labels, SHIFT, DIAL_TIMEOUT="10s")  # for a busy machine
    with running(folder, programs, ["haproxy", "-db", "-f", str(folder / "relay.cfg")]):
        health = f"http://127.0.0.1:{loopback.HEALTH + SHIFT}/ping"
        wait_for(lambda: curl(health).status == 200 and listens(FIRST_RELAY), folder / "log")
        yield


@pytest.mark.extended
def test_requests_wait_for_the_next_task_and_end_with_the_page_if_none_comes():
    with ThreadPoolExecutor(6) as pool:
        lost = [pool.submit(ask, "/gone", body=body) for body in (None, b"x")]
        waiting = [
            pool.submit(ask, host=host, body=body)
            for host in (HOST, STICKY)
            for body in (None, UPLOAD)
        ]
        time.sleep(20)  # longer than Traefik's own retries
        assert not any(one.done() for one in waiting)
        with ThreadingHTTPServer(("127.0.0.1", WEB), Counting) as task:
            task.sizes = []
            threading.Thread(target=task.serve_forever, daemon=True).start()
            statuses = [one.result()[0].status for one in waiting]
            task.shutdown()
    assert statuses == [200] * 4
    assert sorted(task.sizes) == [0, 0, len(UPLOAD), len(UPLOAD)]
    for response, seconds in (one.result() for one in lost):
        assert (response.status, PAGE in response.body) == (502, True)
        assert pauses.WAIT_SECONDS - 1 < seconds < pauses.WAIT_SECONDS + 15
