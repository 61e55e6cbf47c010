# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The data that the doctor's checks share."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any

from ..hosts.patches import Pending
from ..jobs.endpoint_state import SWITCH
from ..model.findings import Finding, error, warning
from ..model.hosts import InventoryHost
from ..model.networks import engine_mtu
from ..model.node_names import KnownHost
from ..model.ports import DATA_PORT
from ..preflight import servers
from . import status
from .status_names import with_inventory_names

Pair = tuple[str, str]


@dataclass(frozen=True)
class Joined:
    """The network settings of nodes that joined after their facts were gathered."""

    encrypted: bool
    mtu: int


@dataclass(frozen=True)
class Case:
    """The doctor's input.

    `checkups`, `statuses` and `logins` are the results of node_checkup, swarm_info and
    registry_logins' `check`, by host. `shared` lists the virtual IPs.
    """

    hosts: Sequence[InventoryHost]
    checkups: Mapping[str, Mapping[str, Any]]
    statuses: Mapping[str, Mapping[str, Any]]
    now: float
    data_port: int = DATA_PORT
    logins: Mapping[str, Sequence[Mapping[str, Any]]] = field(default_factory=dict)
    shared: Sequence[str] = ()
    joined: Joined | None = None  # If set, only the network paths are checked.
    # Why each node cannot write to the shared storage, or "" if it can.
    storage: Mapping[str, str] = field(default_factory=dict)
    preflight: Sequence[Finding] = ()  # the findings of site.yml's preflight
    updates: Mapping[str, Pending] = field(default_factory=dict)
    postgres: Sequence[Finding] = ()
    newer_images: Sequence[Finding] = ()
    stacks: Sequence[str] = ()  # the inventory's list
    accepts_debug_page: Mapping[str, bool] = field(default_factory=dict)  # by listed stack
    container_data: Sequence[Finding] = ()
    wants_encryption: bool = True  # the inventory's swarm_encryption
    declines_backups: bool = False

    @property
    def encrypted(self) -> bool:
        """Return whether any overlay network is encrypted."""
        if self.joined:
            return self.joined.encrypted
        return any(network["encrypted"] for network in self.status.get("networks") or [])

    @property
    def mtu(self) -> int:
        """Return the default MTU of overlay networks."""
        if self.joined:
            return self.joined.mtu
        engines = [host.info["engine"] for host in self.hosts if host.info]
        return max(engine_mtu(engine.get("daemon_json")) for engine in engines or [{}])

    @cached_property
    def status(self) -> Mapping[str, Any]:
        """Return a manager's view of the swarm, with the inventory's names for the nodes."""
        found = status.first_answer(self.statuses)
        return with_inventory_names(found[1], list(map(_known, self.hosts))) if found else {}

    @property
    def repairs_endpoints(self) -> bool:
        return any(SWITCH in host.info.get("files", ()) for host in self.hosts if host.info)

    @cached_property
    def members(self) -> set[str]:
        """Return the names of the hosts whose engine is running and in a swarm."""
        if self.joined:
            return set(self.checkups)
        return {
            host.name
            for host in self.hosts
            if host.info
            and host.info["engine"]["running"]
            and host.info["swarm"]["state"] != "inactive"
        }

    @cached_property
    def untested(self) -> set[str]:
        """Return the names of the hosts whose engine may differ from those that we have run."""
        return {host.name for host in self.hosts if servers.has_unknown_networking(host)}

    def error_unless_untested(self, where: str, problem: str, remedy: str) -> Finding:
        """Return an error, or a warning if an untested engine may have other internals."""
        return (warning if self.untested else error)(where, problem, remedy)

    def stranded_services(self, explained: Explained) -> dict[str, list[str]]:
        """Return {service: nodes} for services whose tasks are all on unavailable nodes.

        Swarm still reports such tasks as running.
        """
        places: dict[str, set[str]] = {}
        for task in self.status.get("tasks") or []:
            if task["state"] == "running":
                places.setdefault(task["service"], set()).add(self.name_of(task["node"]))
        return {name: sorted(nodes) for name, nodes in places.items() if nodes <= explained.nodes}

    def name_of(self, node_id: str) -> str:
        """Return a node's inventory name, or else its host name."""
        for host in self.hosts:
            if host.info and host.info["swarm"].get("node_id") == node_id:
                return host.name
        nodes = self.status.get("nodes") or []
        return next((n["hostname"] for n in nodes if n["id"] == node_id), node_id or "no node")


def _known(host: InventoryHost) -> KnownHost:
    info = host.info or {}
    node_id = (info.get("swarm") or {}).get("node_id") or ""
    return KnownHost(host.name, node_id, info.get("hostname", ""), [host.address or host.name])


@dataclass
class Explained:
    """The unavailable nodes and blocked paths that earlier checks have reported."""

    nodes: set[str] = field(default_factory=set)
    pairs: set[Pair] = field(default_factory=set)
    without_rules: set[str] = field(default_factory=set)  # nodes that lost Docker's firewall rules

    def covers_node(self, name: str) -> bool:
        """Return whether an earlier finding explains the node's failed connections."""
        return name in self.nodes | self.without_rules or any(name in pair for pair in self.pairs)

    def covers_path(self, sender: str, receiver: str) -> bool:
        """Return whether an earlier finding explains failed connections between two nodes."""
        lost_rules = bool(self.without_rules & {sender, receiver})
        return lost_rules or receiver in self.nodes or (sender, receiver) in self.pairs
