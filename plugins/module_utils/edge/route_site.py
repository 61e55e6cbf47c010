# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the edge's proxies and all routes from a manager, and a way into the edge's network."""

from __future__ import annotations

import re
import threading
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, replace

from ..engine.client import Engine, EngineError, short_name, stack_filter
from ..engine.inside import process_of
from ..engine.secure import PORT
from ..model.api import Api
from ..model.route_targets import RELAYED, Route, routes_of
from .served_certificates import ACME, PROXY, own_address

EDGE = "edge"  # the stack and its shared network
SOCKET = "edge_socket"  # runs on every manager
FORWARDER = "edge_forwarder"  # exists if another proxy stands in front
STACK = "com.docker.stack.namespace"
VISIT_SECONDS = 600  # the container of an interrupted run removes itself after this time
_REFRESH = re.compile(r"--providers\.swarm\.refreshseconds=(\d+)")


@dataclass(frozen=True)
class Site:
    """The edge as it runs. `proxies` has the address and port of each running proxy."""

    routes: Sequence[Route]
    proxies: Sequence[tuple[str, int]] = ()
    has_edge: bool = True
    is_starting: bool = False  # a task of the edge is about to run
    has_acme: bool = False
    is_fronted: bool = False
    refresh_seconds: int = 5  # until Traefik knows a changed label

    @classmethod
    def read(cls, engine: Engine) -> Site:
        """Raises EngineError."""
        services = engine.get("/services")
        if not any(service["Spec"]["Name"] == PROXY for service in services):
            return cls.of(services, [], [])
        tasks = engine.get("/tasks", filters={**stack_filter(EDGE), "desired-state": ["running"]})
        site = cls.of(services, tasks, nodes := engine.get("/nodes"))
        if sum(node["Status"]["State"] != "down" for node in nodes) > 1:
            return site
        return replace(site, proxies=[(own_address(at), port) for at, port in site.proxies])

    @classmethod
    def of(cls, services: Sequence[Api], tasks: Sequence[Api], nodes: Sequence[Api]) -> Site:
        """Build the site from all services, the edge's wanted tasks and all nodes."""
        named = {service["Spec"]["Name"]: service for service in services}
        proxy = named.get(PROXY)
        routes: list[Route] = []
        for name, service in sorted(named.items()):
            labels = service["Spec"].get("Labels") or {}
            is_reached = RELAYED in labels or (proxy and _networks(proxy) & _networks(service))
            if is_reached and (stack := labels.get(STACK, EDGE)) != EDGE:
                routes += routes_of(stack, short_name(stack, name), labels)
        if not proxy:
            return cls(routes, has_edge=False)
        live = {one["ID"]: one["Status"] for one in nodes if one["Status"]["State"] != "down"}
        tasks = [task for task in tasks if task.get("NodeID") in live]
        running = [task for task in tasks if task["Status"]["State"] == "running"]
        on = {task["NodeID"] for task in running if task["ServiceID"] == proxy["ID"]}
        words = " ".join(proxy["Spec"]["TaskTemplate"]["ContainerSpec"].get("Args") or ())
        refresh = _REFRESH.search(words)
        return cls(
            routes,
            proxies=sorted((live[node].get("Addr", ""), PORT) for node in on),
            is_starting=len(running) < len(tasks),
            has_acme=ACME in named,
            is_fronted=FORWARDER in named,
            refresh_seconds=int(refresh[1]) if refresh else cls.refresh_seconds,
        )


def _networks(service: Api) -> set[str]:
    return {one["Target"] for one in service["Spec"]["TaskTemplate"].get("Networks") or ()}


class Entrance:
    """Provides a process of this host that is in the edge's network.

    That is the proxy. On a manager without one it is an idle container, which `close` removes.
    """

    def __init__(self, engine: Engine) -> None:
        self._engine, self._lock = engine, threading.Lock()
        self._visitor, self._is_closed = "", False

    def pid(self) -> int:
        """Return the process's ID, or 0 if there is no way in. Raises EngineError."""
        with self._lock:
            for container in [*self._local(PROXY), *filter(None, [self._visitor])]:
                if pid := process_of(self._engine, container):
                    return pid
            sockets = [] if self._is_closed else self._local(SOCKET)
            return self._visit(sockets[0]) if sockets else 0

    def close(self) -> None:
        with self._lock, suppress(EngineError):
            self._is_closed = True
            if self._visitor:
                self._engine.raw("DELETE", f"/containers/{self._visitor}", {"force": "true"})

    def _local(self, service: str) -> list[str]:
        wanted = {"label": [f"com.docker.swarm.service.name={service}"]}
        return [one["Id"] for one in self._engine.get("/containers/json", filters=wanted)]

    def _visit(self, like: str) -> int:
        """Start the idle container, from the image of the container `like`."""
        limits = {"CapDrop": ["ALL"], "ReadonlyRootfs": True, "AutoRemove": True}
        body = {
            "Image": self._engine.get(f"/containers/{like}/json")["Image"],
            "Entrypoint": ["sleep", str(VISIT_SECONDS)],
            "User": "65532:65532",
            "HostConfig": {**limits, "NetworkMode": EDGE},
        }
        self._visitor = self._engine.post("/containers/create", body)["Id"]
        self._engine.raw("POST", f"/containers/{self._visitor}/start")
        return process_of(self._engine, self._visitor)
