# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Name the swarm's nodes, so that output calls a server by one name."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass

from .api import Api


@dataclass(frozen=True)
class KnownHost:
    """A host of the inventory. `node_id` and `hostname` are empty unless it has responded."""

    name: str
    node_id: str = ""
    hostname: str = ""
    addresses: Collection[str] = ()


def node_name(node: Api) -> str:
    """Return a node's name for messages: its host name, or else its id.

    A node that has not finished joining has no host name (moby#39411)."""
    return str((node.get("Description") or {}).get("Hostname") or node["ID"])


def inventory_names(nodes: Sequence[Api], hosts: Sequence[KnownHost]) -> dict[str, str]:
    """Return the inventory's names by host name, for `nodes` as `summarise_node` returns them.

    A node is recognised by its ID, else by its host name, else by its address. A node that no
    host or several hosts match is left out. The result is for display only: an address is no
    proof of a machine's identity.
    """
    by_id = {host.node_id: host.name for host in hosts if host.node_id}
    by_hostname = {host.hostname or host.name: host.name for host in hosts}
    names = {node["hostname"]: by_id[node["id"]] for node in nodes if node["id"] in by_id}
    for node in nodes:
        name = by_hostname.get(node["hostname"])
        if name and name not in names.values():
            names.setdefault(node["hostname"], name)
    # A machine that has taken over the address of a dead node gets the name.
    for node in sorted(nodes, key=lambda node: node.get("status") == "down"):
        address = node.get("addr")
        found = [host.name for host in hosts if address and address in host.addresses]
        if len(found) == 1 and found[0] not in names.values():
            names.setdefault(node["hostname"], found[0])
    return names
