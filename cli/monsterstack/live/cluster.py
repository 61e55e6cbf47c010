"""Find a manager, or a service's container, on the nodes that respond."""

from __future__ import annotations

import queue
import threading
from collections.abc import Callable, Collection, Iterable, Sequence
from dataclasses import dataclass
from typing import Any, TypeVar

import click

from ..collection import PROGRAM, closest
from .inventory import Inventory
from .ssh import Host, NodeError, Session
from .terminal import note, printable, spawn

STACK_LABEL = "com.docker.stack.namespace"
SERVICE_LABEL = "com.docker.swarm.service.name"
# The likeliest node has this long to respond before the others are asked too.
HEAD_START_SECONDS = 2.0

Api = dict[str, Any]
T = TypeVar("T")


@dataclass(frozen=True)
class Cluster:
    """The nodes, and the stack that a command works on."""

    inventory: Inventory
    stack: str

    def hosts(self, node: str | None = None) -> list[Host]:
        hosts = {host.name: host for host in self.inventory.hosts}
        if node is not None and node not in hosts:
            raise unknown("node", node, hosts)
        return [hosts[node]] if node else list(hosts.values())

    def filters(self, service: str = "") -> Api:
        """Return the engine's filter for the stack's containers, or for those of one service."""
        of_service = f"{SERVICE_LABEL}={self.stack}_{service}"
        return {"label": [of_service if service else f"{STACK_LABEL}={self.stack}"]}

    def manager(self) -> tuple[Session, list[Api]]:
        """Return a session with a manager that has a quorum, and all services."""
        managers = [host for host in self.hosts() if host.is_manager]
        if found := first_result(managers, lambda session: session.get("/services")):
            return found
        raise NodeError("No manager with a quorum responds.")

    def container(self, service: str, node: str | None = None) -> tuple[Session, str]:
        """Return a session with a node that runs the service, and the container's ID."""
        name = f"{self.stack}_{service}"
        running: list[Api] = []

        def search(session: Session) -> str | None:
            listed = session.get("/containers/json", filters={"label": [SERVICE_LABEL]})
            running.extend(listed)
            own = [item for item in listed if item["Labels"][SERVICE_LABEL] == name]
            own.sort(key=lambda item: "starting" in item["Status"] or "unhealthy" in item["Status"])
            return own[0]["Id"] if own else None

        last = self.inventory.last_node(name)
        hosts = sorted(self.hosts(node), key=lambda host: host.name != last)
        if found := first_result(hosts, search, HEAD_START_SECONDS if last else 0):
            self.inventory.remember_node(name, found[0].host.name)
            return found
        names = {item["Labels"][SERVICE_LABEL] for item in running}
        prefix = f"{self.stack}_"
        siblings = [other.removeprefix(prefix) for other in names if other.startswith(prefix)]
        meant = closest(service, siblings) if siblings else closest(name, names)
        others = f"'{PROGRAM} ps' shows what runs. '{PROGRAM} run' starts a one-off task."
        hint = f"Did you mean {meant}?" if meant else others
        where = f"{node} runs no task" if node else "No responding node runs a task"
        raise click.ClickException(f"{where} of {name}. {hint}")

    def select(self, services: Iterable[Api], service: str = "") -> dict[str, Api]:
        """Return the stack's services, or the named one, by short name. Reject a wrong name."""
        stacks: dict[str, dict[str, Api]] = {}
        for item in services:
            if stack := (item["Spec"].get("Labels") or {}).get(STACK_LABEL):
                stacks.setdefault(stack, {})[item["Spec"]["Name"].removeprefix(f"{stack}_")] = item
        if not (own := stacks.get(self.stack)):
            raise unknown("stack", self.stack, stacks)
        if service and service not in own:
            raise unknown("service", service, own)
        return {service: own[service]} if service else own

    def check_names(self, service: str) -> None:
        """Reject a wrong stack or service, if a manager can tell."""
        try:
            session, services = self.manager()
        except NodeError:
            return
        session.close()
        self.select(services, service)


def unknown(kind: str, name: str, known: Collection[str]) -> click.ClickException:
    meant = closest(name, known)
    hint = f"Did you mean {meant}?" if meant else f"Known: {', '.join(sorted(known)) or 'none'}."
    return click.ClickException(printable(f"There is no {kind} {name}. {hint}"))


def first_result(
    hosts: Sequence[Host],
    search: Callable[[Session], T | None],
    head_start: float = HEAD_START_SECONDS,
) -> tuple[Session, T] | None:
    """Return the first result that is not None, with its session. Name the nodes that fail.

    Raises NodeError if all nodes fail.
    """
    outcomes: queue.SimpleQueue[tuple[Session, T] | Exception | None] = queue.SimpleQueue()
    first_ended, won = threading.Event(), threading.Lock()

    def attempt(host: Host) -> None:
        first_ended.wait(0 if host is hosts[0] else head_start)
        if won.locked():
            return
        session = None
        try:
            session = Session(host)
            if (result := search(session)) is not None and won.acquire(blocking=False):
                outcomes.put((session, result))
                return
            outcomes.put(None)
        except Exception as problem:
            outcomes.put(problem)
        first_ended.set()
        if session:
            session.close()

    for host in hosts:
        spawn(attempt, host)
    failures = 0
    for _host in hosts:
        if isinstance(outcome := outcomes.get(), tuple):
            return outcome
        if outcome:
            note(outcome)
            failures += 1
    if failures == len(hosts):
        raise NodeError(f"The request failed on {', '.join(host.name for host in hosts)}.")
    return None
