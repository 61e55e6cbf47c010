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
    is_forwarded,
    is_ip,
    local_address,
    moved_to,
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
    asked_from_here: bool = True  # whether smoke test and probe run on the controller
    info: Mapping[str, Any] | None = None
    forwarded_port: int = 0  # the controller's port that leads to the host's SSH server


def inventory_host(name: str, group: str, variables: Mapping[str, Any]) -> InventoryHost:
    """Build a host from its variables; `info` is None until its facts are gathered."""
    info = variables.get(HOST_INFO) or {}
    address, forwarded = variables.get("ansible_host"), is_forwarded(variables)
    return InventoryHost(
        name=name,
        group=group,
        address=str(address) if address else None,
        local=variables.get("ansible_connection") == "local",
        labels=inventory_labels(variables),
        availability=variables.get("node_availability"),
        variables=frozenset(variables),
        ssh_port=22 if forwarded else ssh_port(variables),
        forwarded_port=ssh_port(variables) if forwarded else 0,
        advertise=str(variables.get("swarm_advertise_address") or "") or None,
        published_from=_published_from(variables),
        asked_from_here=probe_origin(variables) != "manager",
        info=info if "swarm" in info else None,
    )


def probe_origin(variables: Mapping[str, Any]) -> str:
    """Return a host's `probe_from`. At a forwarded host's address the controller finds itself."""
    return str(variables.get("probe_from") or ("manager" if is_forwarded(variables) else ""))


def _published_from(variables: Mapping[str, Any]) -> tuple[str, ...]:
    """Return the networks that may reach published ports; empty if the firewall is off."""
    if not boolean(variables.get("docker_engine_firewall") or False, strict=False):
        return ()
    networks = variables.get("docker_engine_published_from") or ()
    return tuple(str(one) for one in networks) if isinstance(networks, (list, tuple)) else ()


def ssh_port(variables: Mapping[str, Any]) -> int:
    """Return a host's SSH port, by default 22; check_host_variables reports invalid ones."""
    given = str(variables.get("ansible_port") or "")
    return int(given) if given.isdecimal() else 22


def inventory_labels(variables: Mapping[str, Any]) -> dict[str, str]:
    """Return the labels that the inventory gives a host with `zone` and `node_labels`.

    All code reads a host's zone from here. A missing, empty or null zone gives no label, so tasks
    are not spread over it.
    """
    given = variables.get("node_labels")
    # Preflight rejects `node_labels` that are not a dictionary, in the inventory's terms.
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
    """Return each node's desired state: [{hostname, labels, availability, pins, inherits}].

    `pins` maps each label that exactly one node must have to its candidates. `replaced` lists the
    reinstalled hosts ({name, id of the earlier node}). An unresponsive host keeps its inventory
    name. Availability is included only if the inventory sets it, so a manually drained node stays
    drained.

    A host that did not answer goes by its inventory name. Availability is named only where the
    inventory names it: a node that somebody drained stays drained."""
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
    """Return addresses by host name. `known_to` selects the view: the Swarm's (only hosts with
    facts), the controller's, or else the nodes' (unresponsive hosts too).

    A host outside a Swarm has the inventory's address or, if that is a name, its first IPv4
    address. The address of an unresponsive host comes from the managers' node lists.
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
            found[name] = moved_to(name, hostvars[name], info) or node_addr
            continue
        known = _listed_address(hostvars, name) if "swarm" not in info else None
        known = known or swarm_address(name, hostvars[name], info)
        own = own_addresses(info)
        found[name] = known or (own[0] if own else reached_at(name, hostvars[name]))
    return found


def _listed_address(hostvars: Mapping[str, Mapping[str, Any]], name: str) -> str | None:
    """Return the address that the managers' node lists have for this host.

    The inventory may use a full name, m3.example.org, while the host calls itself m3."""
    short = name.partition(".")[0]
    found = {
        str(node["addr"])
        for variables in hostvars.values()
        # A stack's host has its facts as a template, which hostvars cannot evaluate.
        if "several_stacks" not in variables.get("group_names", ())
        for node in ((variables.get(HOST_INFO) or {}).get("swarm") or {}).get("nodes") or []
        if (
            node["hostname"] == name
            # Two full names that share only their first part are different hosts.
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
    """Return the overlay networks' UDP port: the existing Swarm's, else the inventory's."""
    configured = 0
    for name in nodes:
        info = hostvars[name].get(HOST_INFO) or {}
        if made_with := (info.get("swarm") or {}).get("data_path_port"):
            return int(made_with)
        # Preflight rejects a value that is not a number.
        given = str(hostvars[name].get("swarm_data_path_port") or "")
        configured = configured or (int(given) if given.isdecimal() else 0)
    return configured or DATA_PORT


def swarm_mtu(
    hostvars: Mapping[str, Mapping[str, Any]],
    nodes: Iterable[str],
) -> int:
    """Return the MTU between the nodes: the inventory's, else that of the cluster's engines, else
    the smallest of the interfaces that the nodes will use, 1500 at most."""
    configured: list[int] = []
    members: list[int] = []
    links = [DEFAULT_MTU]
    for name in nodes:
        variables = hostvars[name]
        info = variables.get(HOST_INFO) or {}
        given = str(variables.get("swarm_mtu") or "")
        configured += [int(given)] if given.isdecimal() and int(given) else []
        if "swarm" not in info:
            continue
        if info["swarm"].get("state", "inactive") != "inactive":
            members.append(engine_mtu((info.get("engine") or {}).get("daemon_json")))
        address = local_address(info, swarm_address(name, variables, info) or "")
        own = [one for one in info.get("addresses") or [] if one["address"] == address]
        links += [one["mtu"] for one in own if one.get("mtu")]
    return min(configured or members or links)
