# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The inputs and the result of a cluster plan: hosts, requested changes, and the plan."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..engine.replacement_record import Replacement
from ..model.addresses import HOST_INFO, is_only_manager, own_addresses, reached_at, swarm_address
from ..model.hosts import inventory_labels

Nodes = Mapping[str, Mapping[str, Any]]
# Part of a manager's error message while the swarm has no quorum (swarmkit, raft.go).
NO_LEADER = "does not have a leader"


@dataclass(frozen=True)
class Host:
    """A host of the inventory; `info` is host_info's result, or None if it is unreachable."""

    name: str
    group: str
    address: str
    info: Mapping[str, Any] | None
    labels: Mapping[str, str] = field(default_factory=dict)  # from the inventory

    @property
    def swarm(self) -> Mapping[str, Any]:
        return (self.info or {}).get("swarm") or {}

    @property
    def engine(self) -> Mapping[str, Any]:
        return (self.info or {}).get("engine") or {}

    @property
    def has_moved(self) -> bool:
        """Whether this is the only manager, and Swarm has another address for it."""
        own = own_addresses(self.info)
        # A restore changes the node's own address, but not the one that the other nodes are told.
        told = {one.rpartition(":")[0].strip("[]") for one in self.swarm.get("managers") or ()}
        is_stale = bool(told) and told.isdisjoint([*own, "0.0.0.0"])
        differs = is_stale or self.swarm.get("node_addr") not in (None, self.address)
        return differs and is_only_manager(self.info) and self.address in own

    @property
    def answers(self) -> bool:
        return bool(self.engine.get("running"))

    @property
    def fresh(self) -> bool:
        """Whether the host is known to be in no swarm.

        A stopped or hung engine of a node is not fresh: its certificate is on the disk.
        """
        if self.info is None:
            return False
        if self.answers:
            return bool(self.swarm.get("state", "inactive") == "inactive")
        return not self.engine.get("installed") or not (
            self.swarm.get("node_id") or self.swarm.get("cluster_id")
        )

    @property
    def usable(self) -> bool:
        """Whether the host's engine responds, or can be installed or started."""
        can_start = self.engine.get("state") in ("absent", "stopped")
        return self.answers or (self.fresh and can_start)

    @property
    def member(self) -> bool:
        return self.answers and self.swarm.get("state", "inactive") != "inactive"

    @property
    def asleep(self) -> bool:
        """Whether the host has a node certificate, but its engine does not respond."""
        return self.info is not None and not self.answers and not self.fresh

    @property
    def leaderless(self) -> bool:
        """Whether this manager reports that its swarm has no leader.

        A request that failed for another reason does not prove that the quorum is lost.
        """
        return self.member and NO_LEADER in (self.swarm.get("error") or "")

    def is_not(self, node: Mapping[str, Any]) -> bool:
        """Return whether the host's own facts show that it is not this node."""
        return self.fresh or (self.member and self.swarm.get("node_id") != node["id"])

    @property
    def cluster_id(self) -> str:
        return self.swarm.get("cluster_id") or "unknown"


@dataclass(frozen=True)
class Wishes:
    """What a playbook asks for beyond the inventory."""

    pins: Sequence[str] = ()  # labels that stand for data on one node's disk
    other_pins: Sequence[str] = ()  # the pins of stacks that this run does not release
    labels: bool = True  # this run sets the nodes' labels
    remove: Sequence[str] = ()  # nodes to be removed, by inventory name, else by host name
    dead: bool = False  # the nodes to remove are permanently lost
    replace: Sequence[str] = ()  # hosts that must have been reinstalled
    # The volumes that each pin stands for, as far as the services that run tell: {label: [volume]}.
    volumes: Mapping[str, Sequence[str]] = field(default_factory=dict)
    tied: Mapping[str, Sequence[str]] = field(default_factory=dict)  # unpinned data by node ID
    lose_data: bool = False  # the operator gives up the data on a removed or replaced disk
    restores: bool = False  # the run restores a dead node's data, or asks before it is given up
    # The swarm's record of such a run.
    replacement: Replacement = field(default_factory=lambda: Replacement(is_back=True))
    unlocks: bool = False  # a dry run, whose real run would unlock locked managers
    joins: bool = True  # this run lets hosts join that are in no swarm
    guest: bool = False  # another project owns the nodes
    needs_cluster: bool = False  # this run needs an existing cluster
    # The nodes that this run drains, one at a time; empty means all reachable nodes.
    works_on: Sequence[str] | None = None

    def does_without(self, node: Mapping[str, Any]) -> bool:
        """Return whether a node that has lost its data may go."""
        is_recorded = any(dead.node_id == node["id"] for dead in self.replacement.nodes)
        return self.lose_data or self.restores or is_recorded

    def was_dead(self, name: str) -> bool:
        """Return whether the last removal or replacement of dead nodes was about this name."""
        return any(dead.name == name for dead in self.replacement.nodes)


@dataclass
class Plan:
    """The changes to make, by inventory name. No change is allowed while there are `errors`."""

    exists: bool = False
    cluster_id: str | None = None
    primary: str | None = None
    primary_address: str | None = None
    leader: str | None = None
    init: str | None = None
    join_managers: list[str] = field(default_factory=list)
    join_workers: list[str] = field(default_factory=list)
    already: list[str] = field(default_factory=list)
    promote: list[str] = field(default_factory=list)
    demote: list[str] = field(default_factory=list)
    # Reinstalled hosts: {name, id and role of the earlier node}.
    replace: list[dict[str, str]] = field(default_factory=list)
    # Nodes to be removed: {name, id, role, alive (whether there is something to drain)}.
    remove: list[dict[str, Any]] = field(default_factory=list)
    silent: list[str] = field(default_factory=list)
    outside: list[str] = field(default_factory=list)  # hosts in no swarm that this run skips
    autolock: bool | None = None
    zeros: list[str] = field(default_factory=list)  # settings of the swarm that must not be 0
    heartbeat: int = 0  # the swarm's period in seconds; 0 where it is not known
    unlocks: bool = False
    # Labels that stand for data on one node's disk, of all stacks: no purge takes them away.
    data_labels: list[str] = field(default_factory=list)
    given_up: list[str] = field(default_factory=list)  # pins whose data the operator gave up
    node_ids: dict[str, str] = field(default_factory=dict)
    errors: list[str] = field(default_factory=list)
    notices: list[str] = field(default_factory=list)


def inventory_hosts(variables: Mapping[str, Any], args: Mapping[str, Any]) -> list[Host]:
    """Return the inventory's managers and workers, each with its result of host_info.

    `variables` are a task's, with `groups` and `hostvars`; `args` the call's: `managers` and
    `workers`, None for the group of that name.
    """
    hostvars = variables["hostvars"]
    return [
        Host(
            name=name,
            group=group,
            address=swarm_address(name, hostvars[name], info) or reached_at(name, hostvars[name]),
            info=info if "swarm" in info else None,
            labels=inventory_labels(hostvars[name]),
        )
        for group in ("managers", "workers")
        for name in (variables["groups"].get(group, []) if args[group] is None else args[group])
        for info in [hostvars[name].get(HOST_INFO) or {}]
    ]


def hidden_data(host: Host) -> tuple[str, str]:
    """Return (problem, remedy) if a host may have data that its engine does not see, else empty
    strings.

    An empty folder looks like a machine that was never in a swarm.
    """
    info = host.info or {}
    if unmounted := info.get("unmounted"):
        return (
            f"{', '.join(unmounted)} is in /etc/fstab and not mounted",
            "Mount it, restart docker and run this again.",
        )
    if left := info.get("left_root"):
        return (
            f"the engine keeps its data in {info['engine']['data_root']} now, and {left} has those "
            "of a node",
            "Remove the setting that moved it (data-root or userns-remap) from "
            "/etc/docker/daemon.json and docker_engine_config, restart docker and run this "
            "again. If the folder is only an old copy, rename it.",
        )
    return "", ""


def hidden_data_errors(hosts: Sequence[Host]) -> list[str]:
    """Return an error for each host where an unmounted or moved folder may hide a swarm."""
    return [
        f"{host.name}: {where}, so a swarm and its data may lie there. {remedy}"
        for host in hosts
        for where, remedy in [hidden_data(host)]
        if where
    ]
