"""A stand-in for a manager's engine on loopback, with responses shaped like Docker's."""

import base64
import contextlib
import copy
import hashlib
import json
import os
import socket
import subprocess
import sys
import threading
import time
import urllib.request
from collections.abc import Callable, Iterator, Mapping
from datetime import UTC, datetime
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlsplit

ROOT = Path(__file__).parents[2]
STACK = ROOT / "stacks/map"
# What Docker's client wrote for MonsterStack's frontend.
SPEC = json.loads((ROOT / "tests/unit/recorded/deployed.json").read_text())["frontend"]
NO_LEADER = (
    "rpc error: code = Unknown desc = The swarm does not have a leader. It's possible that too few "
    "managers are online. Make sure more than half of the managers are online."
)
# Stands in every environment, command, label and mount option. No response may have it.
SECRET = "hunter2-not-for-viewers"
PASSWORD = "a-password-for-tests"
Object = dict[str, Any]


def stamp(ago: float = 0) -> str:
    return f"{datetime.fromtimestamp(time.time() - ago, UTC):%Y-%m-%dT%H:%M:%S.%f}123Z"


def _id(name: str) -> str:
    return hashlib.sha256(name.encode()).hexdigest()[:25]


def _image(name: str, tag: str) -> str:
    digest = hashlib.sha256(f"{name}:{tag}".encode()).hexdigest()
    return f"registry.swarm.internal:5443/{name.replace('_', '/')}:{tag}@sha256:{digest}"


class Swarm:
    """Nodes and services by name. `failure` is (status, message) for all lists, or "hang"."""

    def __init__(self) -> None:
        self.nodes: dict[str, Object] = {}
        self.services: dict[str, Object] = {}
        self.tasks: list[Object] = []
        self.configs: list[Object] = []
        self.failure: tuple[int, str] | str | None = None
        self.requests: list[str] = []
        self.ago = 0.0  # how long ago the following changes happened

    def node(self, name: str, zone: str = "", labels: Mapping[str, str] | None = None) -> Object:
        """Names that begin with m are managers, and m1 leads."""
        address = f"192.0.2.{len(self.nodes) + 11}"
        self.nodes[name] = node = {
            "ID": _id(name),
            "UpdatedAt": stamp(self.ago),
            "Spec": {
                "Labels": {**({"zone": zone} if zone else {}), "token": SECRET, **(labels or {})},
                "Role": "manager" if name.startswith("m") else "worker",
                "Availability": "active",
            },
            "Description": {
                "Hostname": name,
                "Platform": {"Architecture": "x86_64", "OS": "linux"},
                "Resources": {"NanoCPUs": 2 * 10**9, "MemoryBytes": 4 * 2**30},
                "Engine": {"EngineVersion": "28.5.2"},
            },
            "Status": {"State": "ready", "Addr": address},
        }
        if name.startswith("m"):
            leader = {"Leader": True} if name == "m1" else {}
            node["ManagerStatus"] = {
                **leader,
                "Reachability": "reachable",
                "Addr": f"{address}:2377",
            }
        return node

    def service(
        self,
        name: str,
        on: str,
        tag: str = "1.0",
        mode: str = "Replicated",
        constraints: tuple[str, ...] = (),
        volume: str = "",
    ) -> Object:
        """A service with one running task on each of the nodes named in `on`."""
        spec = copy.deepcopy(SPEC)
        spec["Name"] = name
        spec["Labels"] = {"com.docker.stack.namespace": name.partition("_")[0], "token": SECRET}
        spec["Mode"] = {mode: {"Replicas": len(on.split())} if mode == "Replicated" else {}}
        spec["TaskTemplate"]["Placement"] = {"Constraints": list(constraints)}
        container = spec["TaskTemplate"]["ContainerSpec"]
        container |= {"Image": _image(name, tag), "Args": ["serve", f"--password={SECRET}"]}
        container["Env"].append(f"PASSWORD={SECRET}")
        if volume:
            options = {"DriverConfig": {"Name": "local", "Options": {"o": f"password={SECRET}"}}}
            container["Mounts"] = [
                {"Type": "volume", "Source": volume, "Target": "/data", "VolumeOptions": options}
            ]
        self.services[name] = service = {
            "ID": _id(name),
            "CreatedAt": stamp(self.ago),
            "Spec": spec,
            "PreviousSpec": copy.deepcopy(spec),
        }
        for slot, node in enumerate(on.split(), 1):
            self.task(name, node, slot if mode == "Replicated" else 0)
        return service

    def task(self, service: str, node: str, slot: int = 1, state: str = "running") -> Object:
        """A new task of the service's present definition; `node` is empty for none."""
        network = {"ID": _id("net"), "Spec": {"Name": "net"}, "DriverState": {"Name": "overlay"}}
        task = {
            "ID": _id(f"task {len(self.tasks)} {time.time()}"),
            "CreatedAt": stamp(self.ago),
            "Spec": copy.deepcopy(self.services[service]["Spec"]["TaskTemplate"]),
            "ServiceID": _id(service),
            **({"Slot": slot} if slot else {}),
            **({"NodeID": _id(node)} if node else {}),
            "Status": {"Timestamp": stamp(self.ago), "State": state, "Message": state},
            "DesiredState": "running",
            "NetworksAttachments": [{"Network": network, "Addresses": ["10.0.1.5/24"]}],
        }
        self.tasks.append(task)
        return task

    def wanted(self, service: str) -> list[Object]:
        mine = (task for task in self.tasks if task["ServiceID"] == _id(service))
        return [task for task in mine if task["DesiredState"] == "running"]

    def end(self, task: Object, state: str = "shutdown", error: str = "") -> None:
        task["Status"] = {"Timestamp": stamp(self.ago), "State": state, "Err": error}
        task["DesiredState"] = "shutdown"

    def update(self, name: str, tag: str, state: str = "updating") -> None:
        service = self.services[name]
        service["Spec"]["TaskTemplate"]["ContainerSpec"]["Image"] = _image(name, tag)
        started = service.get("UpdateStatus", {}).get("StartedAt") if "completed" in state else None
        service["UpdateStatus"] = {"State": state, "StartedAt": started or stamp(self.ago)}
        if "completed" in state:
            service["UpdateStatus"]["CompletedAt"] = stamp(self.ago)

    def power_off(self, name: str) -> None:
        """Swarm no longer wants the node's tasks, and goes on calling them running."""
        node = self.nodes[name]
        node["Status"] |= {"State": "down", "Message": "heartbeat failure"}
        if "ManagerStatus" in node:
            node["ManagerStatus"]["Reachability"] = "unreachable"
        for task in self.tasks:
            if task.get("NodeID") == node["ID"]:
                task["DesiredState"] = "shutdown"

    def config(self, name: str, labels: Mapping[str, str], content: object) -> None:
        data = base64.b64encode(json.dumps(content).encode()).decode()
        spec = {"Name": name, "Labels": dict(labels), "Data": data}
        self.configs.append({"ID": _id(name), "UpdatedAt": stamp(self.ago), "Spec": spec})

    def release(
        self,
        stack: str,
        number: int,
        tag: str,
        verdict: str = "converged",
        compose: object = SECRET,
    ) -> None:
        record = {"stack": stack, "number": number, "tag": tag, "verdict": verdict}
        record |= {"when": stamp(self.ago), "compose": compose}
        self.config(f"{stack}_release_{number}", {"monsterstack.swarm.release": "1"}, record)

    def answer(self, target: str) -> tuple[int, object]:
        url = urlsplit(target)
        filters = json.loads(parse_qs(url.query).get("filters", ["{}"])[0])
        if url.path == "/_ping":
            return 200, "OK"
        if self.failure == "hang":
            time.sleep(1)
        elif isinstance(self.failure, tuple):
            return self.failure[0], {"message": self.failure[1]}
        if url.path == "/tasks":
            states, services = filters.get("desired-state"), filters.get("service")
            if services and set(services) - {one["ID"] for one in self.services.values()}:
                return 404, {"message": "service not found"}
            tasks = [task for task in self.tasks if not states or task["DesiredState"] in states]
            return 200, [task for task in tasks if not services or task["ServiceID"] in services]
        if url.path == "/configs":
            labels = set(filters.get("label", ()))
            return 200, [one for one in self.configs if labels <= set(one["Spec"]["Labels"])]
        lists = {"/nodes": self.nodes, "/services": self.services}
        return 200, list(lists.get(url.path, {}).values())

    def handler(self) -> type[BaseHTTPRequestHandler]:
        swarm = self

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                swarm.requests.append(self.path)
                status, answer = swarm.answer(self.path)
                body = json.dumps(answer, separators=(",", ":")).encode()
                with contextlib.suppress(ConnectionError):
                    self.send_response(status)
                    self.send_header("Content-Length", str(len(body)))
                    self.end_headers()
                    self.wfile.write(body if self.command != "HEAD" else b"")

            do_HEAD = do_POST = do_DELETE = do_GET  # noqa: N815

            def log_message(self, *_args: object) -> None:
                """Quiet."""

        return Handler

    @contextlib.contextmanager
    def serving(self) -> Iterator[tuple[str, int]]:
        with ThreadingHTTPServer(("127.0.0.1", 0), self.handler()) as server:
            threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
            try:
                yield "127.0.0.1", server.server_port
            finally:
                server.shutdown()


def sample() -> Swarm:
    """Three managers and three workers in three zones, with MonsterStack, the edge and the map."""
    swarm = Swarm()
    swarm.ago = 26 * 3600
    for number, zone in enumerate("abc", 1):
        swarm.node(f"m{number}", zone)
        swarm.node(f"w{number}", zone, {"monsterstack.redis": "true"} if number == 2 else {})
    workers, managers = ("node.role == worker",), ("node.role == manager",)
    swarm.service("monsterstack_frontend", "w1 w2 w3", constraints=workers)
    swarm.service("monsterstack_imagebackend", "w1 w3", constraints=workers)
    pin = ("node.labels.monsterstack.redis == true",)
    swarm.service(
        "monsterstack_redis", "w2", "8.0", constraints=pin, volume="monsterstack_redis_data"
    )
    swarm.service("edge_proxy", "m1 m2 m3", "v3.7", "Global", managers)
    swarm.service("edge_pages", "m1 m3", "3.2", constraints=managers)
    swarm.service("map_socket", "m1 m2 m3", "3.2", "Global", managers)
    swarm.service("map_map", "w3")
    for stack in ("edge", "map", "monsterstack"):
        swarm.ago /= 3
        swarm.release(stack, 1, "1.0")
    swarm.ago = 0
    return swarm


def free_port() -> int:
    with socket.socket() as one:
        one.bind(("127.0.0.1", 0))
        return int(one.getsockname()[1])


def until(condition: Callable[[], object], seconds: float = 60) -> None:
    """Wait until it holds; a refused connection counts as not yet."""
    end = time.monotonic() + seconds
    while True:
        with contextlib.suppress(OSError):
            if condition():
                return
        assert time.monotonic() < end, "the condition did not come true in time"
        time.sleep(0.05)


def get(url: str) -> str:
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with opener.open(url, timeout=10) as response:
        return str(response.read().decode())


@contextlib.contextmanager
def running(
    command: str, engine: tuple[str, int], folder: Path, **env: str
) -> Iterator[tuple[str, subprocess.Popen[bytes]]]:
    """The real process, as its image starts it: (URL, process)."""
    (folder / "password").write_text(f"{PASSWORD}\n")
    (folder / "session_key").write_text("a-session-key-for-tests")
    port = free_port()
    env |= {"DOCKER_HOST": "tcp://{}:{}".format(*engine), "BIND": "127.0.0.1", "PORT": str(port)}
    words = [sys.executable, "-m", "swarmwatch", command]
    with subprocess.Popen(
        words, cwd=STACK, env={**os.environ, **env, "SECRETS": str(folder)}
    ) as process:
        try:
            until(lambda: get(f"http://127.0.0.1:{port}/healthz"))
            yield f"http://127.0.0.1:{port}", process
        finally:
            process.terminate()
