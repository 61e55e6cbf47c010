"""Find a manager, or a service's container, on the nodes that respond."""

import queue
import threading
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from typing import Any

import click

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import containers
from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.containers import (
    SERVICE_LABEL,
)

from ..collection import PROGRAM, closest
from .inventory import Inventory
from .ssh import Host, LateError, NodeError, Session
from .terminal import note, printable, spawn

# The likeliest node has this long to respond before the others are asked too.
HEAD_START_SECONDS = 2.0

Api = dict[str, Any]


@dataclass(frozen=True)
class Cluster:
    """The nodes, and the stack that a command works on."""

    inventory: Inventory
    stack: str

    def hosts(self, node: str | None = None) -> list[Host]:
        hosts = {host.name: host for host in self.inventory.hosts}
        if node is not None and node not in hosts:
            raise click.ClickException(printable(containers.unknown("node", node, hosts)))
        return [hosts[node]] if node else list(hosts.values())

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
            chosen = containers.healthiest(listed, name)
            return chosen["Id"] if chosen else None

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
        stacks = containers.by_stack(services)
        if problem := containers.wrong_name(self.stack, service, stacks):
            raise click.ClickException(printable(problem))
        own = stacks[self.stack]
        return {service: own[service]} if service else own

    def check_names(self, service: str) -> None:
        """Reject a wrong stack or service, if a manager can tell."""
        try:
            session, services = self.manager()
        except NodeError:
            return
        session.close()
        self.select(services, service)


def first_result[T](
    hosts: Sequence[Host],
    search: Callable[[Session], T | None],
    head_start: float = HEAD_START_SECONDS,
) -> tuple[Session, T] | None:
    """Return the first result that is not None, with its session. Name the nodes that fail.

    Raises NodeError if all nodes fail, which is a LateError if none has responded in time.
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
    failures = []
    for _host in hosts:
        if isinstance(outcome := outcomes.get(), tuple):
            return outcome
        if outcome:
            note(outcome)
            failures.append(outcome)
    if len(failures) == len(hosts):
        kind = LateError if all(isinstance(one, LateError) for one in failures) else NodeError
        raise kind(f"The request failed on {', '.join(host.name for host in hosts)}.")
    return None
