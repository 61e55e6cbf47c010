"""The interfaces of the monitoring stacks as a client sees them, and a receiver of alerts."""

import base64
import contextlib
import http.client
import json
import socket
import ssl
import threading
import time
import urllib.parse
from collections.abc import Iterator
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

from tests.machines.cluster import Run, cluster, until

DOMAIN = "monsterstack.local"
# The secret and the stack of each console's password.
PASSWORDS = {
    "grafana": ("grafana_password", "monitoring"),
    "prometheus": ("prometheus_password", "monitoring"),
    "alertmanager": ("prometheus_password", "monitoring"),
    "map": ("password", "map"),
    "portainer": ("portainer_password", "portainer"),
}
RECEIVER_PORT = 9099
# The receiver listens only while a test runs, so deliveries between two runs fail. The lab's
# machines are always busy, and nobody patches their image.
EXPECTED = ("Heartbeat", "NotificationsFailing", "CpuBusy", "SecurityUpdatesPending")


def password(name: str, stack: str = "monitoring") -> str:
    return cluster().secret(name, stack).read_text().strip()


def play(playbook: str, *flags: str, **variables: Any) -> Run:
    """Run a playbook with extra variables."""
    return cluster().playbook(playbook, *flags, "-e", json.dumps(variables))


def get(name: str, path: str = "/", login: str | None = None) -> tuple[int, bytes]:
    """A GET through the edge, whose certificate must be valid. `login` is admin's password."""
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


def wait_until_scraped() -> None:
    """Wait until every node and task runs, and Prometheus reaches each target."""
    wrong = (
        "up == 0 or swarm_api_up == 0 or swarm_node_up == 0 or absent(swarm_node_up)"
        " or swarm_service_replicas_running != swarm_service_replicas_desired"
    )
    until(lambda: not query(wrong), 480, "every node, task and target")


def wait_until_quiet() -> None:
    """Wait until no alert is pending or firing, and no planned work silences one."""
    wait_until_scraped()
    ignored = "|".join((*EXPECTED, "ReleaseFailed"))  # ReleaseFailed lasts for an hour

    def is_quiet() -> bool:
        found = query(f'ALERTS{{alertname!~"{ignored}"}} or cluster:planned_work')
        assert not found, [one["metric"].get("alertname", "planned work") for one in found]
        return True

    until(is_quiet, 480, "a cluster without alerts")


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
