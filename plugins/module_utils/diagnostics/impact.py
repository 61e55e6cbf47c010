# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Estimate which services a node's failure interrupts, from swarm_info's `topology`.

The map's image cannot import the collection, so it has its own estimate. A test compares the two.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from enum import Enum

from ..model.api import Api
from ..model.placement import Node, eligible, fit, node_from_api
from ..model.quorum import Managers
from ..nodes.drain import demand_of, unread
from ..stackfile import mounts


class Cause(Enum):
    """Why a service is interrupted. The values are only for printing."""

    NO_NODE = "no other node may run it"
    NO_QUORUM = "without a quorum nothing is rescheduled"
    NO_RESTART = "its restart policy is none"
    NO_CAPACITY = "no other node has room for its reservation"
    LOCAL_DATA = "its data stays on this node"
    ONE_NODE = "down until another node has started it"


class Impact:
    """The estimate for one cluster. `nodes` has the live nodes by ID, with their free capacity."""

    def __init__(self, topology: Api) -> None:
        listed = topology["nodes"]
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
        """Yield the name and the cause for each service that runs on this node only."""
        for service_id, places in self._places.items():
            if places == {node_id}:
                service = self._services[service_id]
                yield service["Spec"]["Name"], self._find_cause(service, node_id)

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
        return Cause.LOCAL_DATA if any(map(_is_local, mounts.of_spec(spec))) else Cause.ONE_NODE


def _read_node(listed: Api) -> Node:
    node = node_from_api(listed)
    address = (listed.get("ManagerStatus") or {}).get("Addr")
    if address and node.ip in ("", "0.0.0.0", "127.0.0.1"):  # a leader can report itself so
        node = replace(node, ip=address.rpartition(":")[0].strip("[]"))
    return replace(node, available=listed["Spec"].get("Availability") == "active")


def _is_local(mount: mounts.Mount) -> bool:
    """Return whether a service writes to the node's own disk through this mount."""
    # The topology omits a volume's mount flags (`o: bind`), so only its path shows shared storage.
    is_shared = mounts.is_within(mount.path or mount.options.get("device", ""), mounts.SHARED_ROOT)
    return not (mount.read_only or mount.name.endswith(".sock") or mount.is_remote or is_shared)
