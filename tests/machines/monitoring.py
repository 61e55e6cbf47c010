"""The interfaces of the monitoring stacks as a client sees them, and a receiver of alerts."""

from __future__ import annotations

import base64
import contextlib
import functools
import http.client
import json
import shlex
import socket
import ssl
import threading
import time
import urllib.parse
from collections.abc import Iterator
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import pytest

from tests.machines.cluster import Node, Run, cluster, until

DOMAIN = "monsterstack.local"
PORTS = {"prometheus": 9090, "alertmanager": 9093, "map": 8080}
RECEIVER_PORT = 9099
# The receiver listens only while a test runs, so deliveries between two runs fail. Three machines
# on two cores are always busy, and nobody patches their image.
EXPECTED = ("Heartbeat", "NotificationsFailing", "CpuBusy", "SecurityUpdatesPending")


@functools.cache
def home() -> Node:
    """The node that Prometheus is pinned to."""
    return cluster().node(cluster().tasks("monitoring_prometheus")[0]["Node"])


def others() -> list[Node]:
    """The registry's node last: tasks that move need their images."""
    registry = cluster().tasks("registry")[0]["Node"]
    return sorted((n for n in cluster().nodes if n != home()), key=lambda n: n.name == registry)


def password(name: str, stack: str = "monitoring") -> str:
    return cluster().secret(name, stack).read_text().strip()


@functools.cache
def has_edge() -> bool:
    return "edge" in cluster().managers[0].run("docker stack ls --format '{{.Name}}'").split()


def play(playbook: str, *flags: str, **variables: Any) -> Run:
    """Run a playbook with extra variables."""
    return cluster().playbook(playbook, *flags, "-e", json.dumps(variables))


def get(name: str, path: str = "/", login: str | None = None) -> tuple[int, bytes]:
    """A GET through the edge, whose certificate must be valid, or else inside the task's node.

    `login` is admin's password."""
    if not has_edge():
        return _get_inside(name, path, login)
    host = f"{name}.{DOMAIN}".lstrip(".")
    headers = {}
    if login:
        headers["Authorization"] = "Basic " + base64.b64encode(f"admin:{login}".encode()).decode()
    with contextlib.closing(http.client.HTTPConnection(host)) as connection:
        plain = socket.create_connection((cluster().managers[0].address, 443), timeout=20)
        context = ssl.create_default_context(cafile=cluster().credentials / "edge_ca.pem")
        connection.sock = context.wrap_socket(plain, server_hostname=host)
        connection.request("GET", path, headers=headers)
        response = connection.getresponse()
        return response.status, response.read()


def _get_inside(name: str, path: str, login: str | None) -> tuple[int, bytes]:
    """A GET in the network namespace of a task, whose port is closed."""
    service = "map_map" if name == "map" else f"monitoring_{name}"
    node = cluster().node(cluster().tasks(service)[0]["Node"]) if name == "map" else home()
    container = f"$(docker ps -qlf label=com.docker.swarm.service.name={service} -f status=running)"
    enter = f"nsenter --net --target $(docker inspect -f '{{{{.State.Pid}}}}' {container})"
    words = [
        "curl",
        "-sg",
        "-m",
        "20",
        "-w",
        "%{http_code}",
        f"http://127.0.0.1:{PORTS[name]}{path}",
    ]
    words += ["--user", f"admin:{login}"] if login else []
    output = node.run(f"{enter} {shlex.join(words)}")
    return int(output[-3:]), output[:-3].encode()


def api(path: str, **arguments: str) -> Any:
    """The data of a call to Prometheus's API."""
    path = f"/api/v1/{path}?{urllib.parse.urlencode(arguments)}"
    status, body = get("prometheus", path, password("prometheus_password"))
    assert status == 200, body
    return json.loads(body)["data"]


def query(text: str) -> list[dict[str, Any]]:
    return list(api("query", query=text)["result"])


def nodes_on_the_map() -> dict[str, dict[str, Any]]:
    """By name; none while the map has no picture yet."""
    status, body = get("map", "/api/cluster", password("password", "map"))
    assert status == 200, body
    return {node["name"]: node for node in (json.loads(body)["cluster"] or {}).get("nodes", [])}


def active_alerts() -> set[str]:
    """The names of the pending and firing ones."""
    return {one["labels"]["alertname"] for one in api("alerts")["alerts"]} - set(EXPECTED)


def wait_until_healthy() -> None:
    """Every node and task is back and scraped, and no planned work silences an alert."""
    wrong = (
        "up == 0 or swarm_api_up == 0 or swarm_node_up == 0 or cluster:planned_work"
        " or swarm_service_replicas_running != swarm_service_replicas_desired"
        " or absent(swarm_node_up)"
    )
    until(lambda: not query(wrong) and not active_alerts(), 480, "a healthy cluster")


@dataclass
class Inbox:
    """What the receiver got: (time.monotonic(), labels) of each firing alert, and heartbeats."""

    alerts: list[tuple[float, dict[str, str]]] = field(default_factory=list)
    heartbeats: int = 0

    def wait(self, since: float, seconds: float, **labels: str) -> float:
        """Seconds from `since` to the first message about an alert with these labels."""

        def times() -> list[float]:
            return [at for at, has in self.alerts if at > since and labels.items() <= has.items()]

        until(lambda: bool(times()), seconds, f"a message about {labels}")
        return round(times()[0] - since, 1)


@contextlib.contextmanager
def receiver() -> Iterator[Inbox]:
    inbox = Inbox()

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            message = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            inbox.heartbeats += self.path == "/heartbeat"
            inbox.alerts += [
                (time.monotonic(), one["labels"])
                for one in message["alerts"]
                if one["status"] == "firing" and one["labels"]["alertname"] not in EXPECTED
            ]
            self.send_response(200)
            self.end_headers()

    controller = cluster().nodes[0].address.rpartition(".")[0] + ".254"
    with ThreadingHTTPServer((controller, RECEIVER_PORT), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield inbox
        finally:
            server.shutdown()


@pytest.fixture(scope="session")
def listening():
    with receiver() as received:
        yield received


@pytest.fixture(autouse=True)
def inbox(listening):
    """What the receiver gets during the test."""
    wait_until_healthy()
    listening.alerts.clear()
    listening.heartbeats = 0
    return listening
