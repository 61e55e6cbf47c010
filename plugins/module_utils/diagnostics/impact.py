# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Estimate which services a node's failure interrupts, from swarm_info's `topology`.

The map's image cannot import the collection, so it has its own estimate. A test compares the two.
Only this one knows etcd's quorum.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from enum import Enum

from ..model.api import Api
from ..model.placement import Node, eligible, fit, node_from_api, satisfies
from ..model.quorum import Managers
from ..nodes.drain import demand_of, unread
from ..stackfile import mounts
from ..stackfile.postgres_proxy import MEMBER

ETCD = "postgres_etcd"


class Cause(Enum):
    """Why a service is interrupted. The values are only for printing."""

    NO_NODE = "no other node may run it"
    NO_QUORUM = "without a quorum nothing is rescheduled"
    NO_RESTART = "its restart policy is none"
    NO_CAPACITY = "no other node has room for its reservation"
    LOCAL_DATA = "its data stays on this node"
    ONE_NODE = "down until another node has started it"
    NO_MAJORITY = "etcd loses its quorum, and PostgreSQL takes no writes"


class Impact:
    """The estimate for one cluster. `nodes` has the live nodes by ID, with their free capacity.

    `voters` says by host name whether a member of etcd responds, if PostgreSQL has reported that.
    """

    def __init__(self, topology: Api, voters: Mapping[str, bool] | None = None) -> None:
        listed = topology["nodes"]
        self._all_nodes, self._voters = list(map(_read_node, listed)), voters or {}
        self._managers = {
            node["ID"]: status.get("Reachability") == "reachable"
            for node in listed
            if (status := node.get("ManagerStatus"))
        }
        # After each election all nodes are `unknown` for some seconds, and their tasks run on.
        live = [node for node in listed if (node.get("Status") or {}).get("State") != "down"]
        self.nodes = {node["ID"]: _read_node(node) for node in live}
        self._services = {service["ID"]: service for service in topology["services"]}
        self._places: dict[str, set[str]] = {}
        for task in topology["tasks"]:
            node = self.nodes.get(task.get("NodeID"))
            if node and task["Status"]["State"] == "running":
                demand = demand_of(self._services[task["ServiceID"]])
                self._places.setdefault(task["ServiceID"], set()).add(node.node_id)
                self.nodes[node.node_id] = replace(
                    node, cpus=node.cpus - demand.cpus, memory=node.memory - demand.memory
                )

    def loses_quorum(self, node_id: str) -> bool:
        managers = Managers(len(self._managers), sum(self._managers.values()))
        return bool(self._managers.get(node_id)) and managers.spare < 1

    def find_outages(self, node_id: str) -> Iterator[tuple[str, Cause]]:
        """Yield the name and the cause for each service that this node's failure interrupts."""
        stops_writes = self._loses_etcd(node_id)
        for service_id, places in self._places.items():
            service = self._services[service_id]
            name = service["Spec"]["Name"]
            if places == {node_id}:
                yield name, self._find_cause(service, node_id)
            elif stops_writes and name in (ETCD, MEMBER):
                yield name, Cause.NO_MAJORITY

    def has_local_data(self, name: str) -> bool:
        """Return whether a service writes to its node's own disk."""
        specs = (service["Spec"] for service in self._services.values())
        return any(_writes_locally(spec) for spec in specs if spec["Name"] == name)

    def _loses_etcd(self, node_id: str) -> bool:
        """Return whether a member of etcd works on this node, and the others are no majority."""
        etcd = next((s for s in self._services.values() if s["Spec"]["Name"] == ETCD), None)
        if not etcd:
            return False
        rules = demand_of(etcd).constraints
        # A member keeps its vote while its node is down, and also after that node was removed.
        labelled = {n.name for n in self._all_nodes if all(satisfies(n, rule) for rule in rules)}
        voters = self._voters or dict.fromkeys(labelled, True)
        places = self._places.get(etcd["ID"], ())
        working = {place for place in places if voters.get(self.nodes[place].name)}
        return node_id in working and Managers(len(voters), len(working)).spare < 1

    def _find_cause(self, service: Api, node_id: str) -> Cause:
        spec, demand = service["Spec"], demand_of(service)
        others = [node for node in self.nodes.values() if node.node_id != node_id]
        if demand.replicas is None or unread(service) or not eligible(others, demand.constraints):
            return Cause.NO_NODE
        if self.loses_quorum(node_id):
            return Cause.NO_QUORUM
        if (spec["TaskTemplate"].get("RestartPolicy") or {}).get("Condition") == "none":
            return Cause.NO_RESTART
        if fit([replace(demand, replicas=1)], others):
            return Cause.NO_CAPACITY
        return Cause.LOCAL_DATA if _writes_locally(spec) else Cause.ONE_NODE


def _read_node(listed: Api) -> Node:
    node = node_from_api(listed)
    address = (listed.get("ManagerStatus") or {}).get("Addr")
    if address and node.ip in ("", "0.0.0.0", "127.0.0.1"):  # a leader can report itself so
        node = replace(node, ip=address.rpartition(":")[0].strip("[]"))
    return replace(node, available=listed["Spec"].get("Availability") == "active")


def _writes_locally(spec: Api) -> bool:
    return any(map(_is_local, mounts.of_spec(spec)))


def _is_local(mount: mounts.Mount) -> bool:
    """Return whether a service writes to the node's own disk through this mount."""
    # The topology omits a volume's mount flags (`o: bind`), so only its path shows shared storage.
    is_shared = mounts.is_within(mount.path or mount.options.get("device", ""), mounts.SHARED_ROOT)
    return not (mount.read_only or mount.name.endswith(".sock") or mount.is_remote or is_shared)
