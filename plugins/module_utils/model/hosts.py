# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The hosts of an inventory as the playbooks and checks read them."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from .addresses import (
    HOST_INFO,
    is_ip,
    local_address,
    own_addresses,
    reached_at,
    swarm_address,
    usable,
)
from .networks import DEFAULT_MTU, engine_mtu
from .nodes import label_text
from .ports import DATA_PORT


@dataclass(frozen=True)
class InventoryHost:
    """A host as the inventory has it; `info` is host_info's result where it is known."""

    name: str
    group: str
    address: str | None = None
    local: bool = False
    labels: Mapping[str, str] = field(default_factory=dict)
    availability: str | None = None
    variables: frozenset[str] = frozenset()
    ssh_port: int = 22
    advertise: str | None = None  # swarm_advertise_address
    published_from: tuple[str, ...] = ()  # where the firewall restricts published ports
    asked_from_here: bool = True  # whether smoke test and probe ask from the controller
    info: Mapping[str, Any] | None = None


def inventory_host(name: str, group: str, variables: Mapping[str, Any]) -> InventoryHost:
    """A host by its variables; without `info` where nobody has looked at it."""
    info = variables.get(HOST_INFO) or {}
    address = variables.get("ansible_host")
    return InventoryHost(
        name=name,
        group=group,
        address=str(address) if address else None,
        local=variables.get("ansible_connection") == "local",
        labels=inventory_labels(variables),
        availability=variables.get("node_availability"),
        variables=frozenset(variables),
        ssh_port=ssh_port(variables),
        advertise=str(variables.get("swarm_advertise_address") or "") or None,
        published_from=_published_from(variables),
        asked_from_here=variables.get("probe_from") != "manager",
        info=info if "swarm" in info else None,
    )


def _published_from(variables: Mapping[str, Any]) -> tuple[str, ...]:
    """The networks that a host's firewall lets to what is published; empty where it is off."""
    if not boolean(variables.get("docker_engine_firewall") or False, strict=False):
        return ()
    networks = variables.get("docker_engine_published_from") or ()
    return tuple(str(one) for one in networks) if isinstance(networks, (list, tuple)) else ()


def ssh_port(variables: Mapping[str, Any]) -> int:
    """By which the inventory reaches a host; what is no port, check_host_variables says."""
    given = str(variables.get("ansible_port") or "")
    return int(given) if given.isdecimal() else 22


def inventory_labels(variables: Mapping[str, Any]) -> dict[str, str]:
    """The labels that an inventory gives a host by `zone` and `node_labels`.

    Whoever asks for a host's zone reads it here. A zone without a name (missing, empty, null) is no
    zone: no label, and nothing to spread over.
    """
    given = variables.get("node_labels")
    # What is no dictionary is refused by preflight, in the inventory's own words.
    labels = {"zone": variables.get("zone"), **(given if isinstance(given, Mapping) else {})}
    if labels["zone"] is None or not str(labels["zone"]).strip():
        del labels["zone"]
    return {name: label_text(value) for name, value in labels.items()}


def node_specs(
    hostvars: Mapping[str, Mapping[str, Any]],
    nodes: Iterable[str],
    pins: Mapping[str, Iterable[str]],
    replaced: Iterable[Mapping[str, str]] = (),
) -> list[dict[str, Any]]:
    """What the inventory says of each node: [{hostname, labels, availability, pins, inherits}].

    `pins` names for each label of which exactly one node has one the nodes that may have it,
    `replaced` the hosts that were installed anew ({name, id of the earlier node}).

    A host that did not answer goes by its inventory name. Availability is named only where the
    inventory names it: a node that somebody drained stays drained.
    """
    specs: list[dict[str, Any]] = []
    earlier = {entry["name"]: entry["id"] for entry in replaced}
    for name in nodes:
        host = hostvars[name]
        info = host.get(HOST_INFO) or {}
        spec: dict[str, Any] = {
            "hostname": info.get("hostname") or name,
            "labels": inventory_labels(host),
            "pins": [label for label, candidates in pins.items() if name in candidates],
        }
        if "node_availability" in host:
            spec["availability"] = host["node_availability"]
        if name in earlier:
            spec["inherits"] = earlier[name]
        specs.append(spec)
    return specs


def node_addresses(
    hostvars: Mapping[str, Mapping[str, Any]],
    nodes: Iterable[str],
    known_to: str = "swarm",
) -> dict[str, str]:
    """The address by which each host that was looked at is known in the Swarm, by name; or by
    which the controller reaches each; or by which the nodes reach each, silent ones too.

    One that is in no Swarm goes by the inventory's address, or, where that is a name, by its own
    first IPv4 address. Of a silent one the others' list of nodes says what the Swarm knows.
    """
    found: dict[str, str] = {}
    if known_to == "controller":
        return {name: reached_at(name, hostvars[name]) for name in nodes}
    for name in nodes:
        info = hostvars[name].get(HOST_INFO) or {}
        if "swarm" not in info and known_to == "swarm":
            continue
        node_addr = str((info.get("swarm") or {}).get("node_addr") or "")
        if is_ip(node_addr):
            found[name] = node_addr
            continue
        known = _listed(hostvars, name) if "swarm" not in info else None
        known = known or swarm_address(name, hostvars[name], info)
        own = own_addresses(info)
        found[name] = known or (own[0] if own else reached_at(name, hostvars[name]))
    return found


def _listed(hostvars: Mapping[str, Mapping[str, Any]], name: str) -> str | None:
    """The address of the node of this name in the lists that managers have.

    The inventory may have a whole name, m3.example.org, and the host call itself m3."""
    short = name.partition(".")[0]
    found = {
        str(node["addr"])
        for variables in hostvars.values()
        for node in ((variables.get(HOST_INFO) or {}).get("swarm") or {}).get("nodes") or []
        if (
            node["hostname"] == name
            # Two whole names with one beginning are two hosts.
            or (
                (not ("." in node["hostname"] and "." in name))
                and node["hostname"].partition(".")[0] == short
            )
        )
        # Docker lists a leader without an advertise address as 0.0.0.0 (moby/moby#35437).
        and usable(node.get("addr"))
    }
    return found.pop() if len(found) == 1 else None


def swarm_data_port(
    hostvars: Mapping[str, Mapping[str, Any]],
    nodes: Iterable[str],
) -> int:
    """The UDP port of the overlay networks: what the Swarm was made with, else what the inventory
    wishes for."""
    wished = 0
    for name in nodes:
        info = hostvars[name].get(HOST_INFO) or {}
        if made_with := (info.get("swarm") or {}).get("data_path_port"):
            return int(made_with)
        # Preflight rejects what is no number.
        given = str(hostvars[name].get("swarm_data_path_port") or "")
        wished = wished or (int(given) if given.isdecimal() else 0)
    return wished or DATA_PORT


def swarm_mtu(
    hostvars: Mapping[str, Mapping[str, Any]],
    nodes: Iterable[str],
) -> int:
    """The MTU of the links between the nodes: the inventory's, else what the cluster's engines
    have, else the smallest of the interfaces that the nodes will use, 1500 at most."""
    wished: list[int] = []
    members: list[int] = []
    links = [DEFAULT_MTU]
    for name in nodes:
        variables = hostvars[name]
        info = variables.get(HOST_INFO) or {}
        given = str(variables.get("swarm_mtu") or "")
        wished += [int(given)] if given.isdecimal() and int(given) else []
        if "swarm" not in info:
            continue
        if info["swarm"].get("state", "inactive") != "inactive":
            members.append(engine_mtu((info.get("engine") or {}).get("daemon_json")))
        address = local_address(info, swarm_address(name, variables, info) or "")
        own = [one for one in info.get("addresses") or [] if one["address"] == address]
        links += [one["mtu"] for one in own if one.get("mtu")]
    return min(wished or members or links)
