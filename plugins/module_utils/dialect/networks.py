# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Translate Compose's networks, ports, and the names by which containers find each other."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from typing import Any

from ..model.findings import Finding
from ..model.references import image_name
from ..stackfile import compose
from ..stackfile.compose_values import ComposeError
from ..stackfile.exposure import Exposure
from ..stackfile.routes import in_edge
from ..stackfile.schema import as_list, as_mapping, networks_of
from .keys import OF_NETWORKS, drop
from .service import DIFFERS, DROPPED, UNSUPPORTED, Draft, is_on, items, names_host, remark, section

HOST = "host-network"
# Mail and DNS servers trust private addresses, which all clients have behind the routing mesh.
TRUSTING_PORTS = (25, 53)
_MAIL_AND_DNS = {*TRUSTING_PORTS, 465, 587}
# By default docker0 and docker_gwbridge have these subnets on every node.
_BRIDGES = ("172.17.", "172.18.")


def translate_network(name: str, body: dict[str, Any]) -> Iterator[Finding]:
    """Remove what an overlay network cannot have, and yield the findings."""
    where = f"network {name}"
    yield from drop(body, where, OF_NETWORKS)
    if not is_on(body.pop("enable_ipv4", True)):
        yield remark(DIFFERS, where, "Swarm has no enable_ipv4: the network has IPv4")
    if body.get("driver") in ("macvlan", "ipvlan") and not body.get("external"):
        text = f"a stack cannot give a {body['driver']} network its interface on each node"
        yield remark(UNSUPPORTED, where, text, "Create it in the swarm, and mark it as external.")
    pools = as_list(as_mapping(body.get("ipam")).get("config"))
    for pool in list(pools):
        subnet = str(as_mapping(pool).get("subnet") or "")
        if subnet.startswith(_BRIDGES):
            text = f"the nodes' own bridges use {subnet}, so Swarm chooses another subnet"
            yield remark(DROPPED, where, text, "Name another one if the application must know it.")
        if not subnet or ":" in subnet or subnet.startswith(_BRIDGES):
            pools.remove(pool)


def translate_mode(draft: Draft, is_routed: bool) -> None:
    """Replace `network_mode` with a network. Raises ComposeError."""
    body = draft.body
    if not (mode := body.pop("network_mode", None)):
        return
    if body.get("networks"):
        raise ComposeError("network_mode and networks exclude each other")
    if mode in ("host", "none"):
        if is_routed:
            raise ComposeError(f"no route can reach a service with network_mode: {mode}")
        name = HOST if mode == "host" else f"{draft.name}-none"
        network = {"external": True, "name": "host"} if mode == "host" else {"internal": True}
        section(draft.document, "networks")[name] = network
        body["networks"] = [name]
        body.pop("ports", None)  # the engine publishes none in these modes
        draft.changed(f"network_mode is the network {name}")
    elif mode in ("bridge", "default"):
        draft.report(DIFFERS, f"with network_mode: {mode} it joins the stack's default network")
    else:
        draft.report(UNSUPPORTED, f"Swarm has no network_mode: {mode}; it has its own addresses")


def translate_ports(draft: Draft) -> None:
    """Write ports and `extra_hosts` as Docker's client takes them. Raises ComposeError."""
    body = draft.body
    if ports := [_port(entry) for entry in items(body, "ports")]:
        body["ports"] = list({tuple(compose.ports_of(p, "ports")): p for p in ports}.values())
    if isinstance(hosts := body.get("extra_hosts"), Mapping):
        body["extra_hosts"] = [f"{host}={ip}" for host, ips in hosts.items() for ip in as_list(ips)]


def _port(entry: Any) -> Any:
    """Return an entry of `ports`. Of a range for one target, Compose publishes only one port."""
    if not isinstance(entry, Mapping):
        return re.sub(r"-\d+(:\d+(?:/\w+)?)$", r"\1", str(entry))
    port = dict(entry)
    published = str(port.pop("published", None) or "").partition("-")[0]
    address = str(port.pop("host_ip", None) or "").strip("[]")
    if address in ("", "0.0.0.0", "::"):
        return {**port, "published": published} if published else port
    address = f"[{address}]" if ":" in address else address
    return f"{address}:{published}:{port.get('target')}/{port.get('protocol') or 'tcp'}"


def bypass_mesh(draft: Draft, declared: Collection[int]) -> None:
    """Publish the `declared` ports for mail and DNS in mode host, unless they name a mode."""
    direct = _MAIL_AND_DNS.intersection(declared)
    written = items(draft.body, "ports")
    entries = [new for entry in written for new in _in_mode_host(entry, direct)]
    if entries != list(written):
        draft.body["ports"] = entries
        text = "only its own node has its ports for mail or DNS, so that it sees its clients"
        draft.report(DIFFERS, text, "Point clients to that node.")


def _in_mode_host(entry: Any, targets: set[int]) -> list[Any]:
    ports = list(compose.ports_of(entry, "ports"))
    if "mode" in as_mapping(entry) or targets.isdisjoint(port.target for port in ports):
        return [entry]
    ports = [replace(port, mode="host") if port.target in targets else port for port in ports]
    return [port.long_entry for port in ports]


def report_ports(draft: Draft, drafts: Mapping[str, Draft], exposure: Exposure) -> None:
    """Name what differs about a service's ports. Raises ComposeError."""
    service = draft.parsed()
    published = [port for port in service.ports if not exposure.reason(port)]
    meshed = {port.target for port in published if port.mode == "ingress"}
    if meshed and meshed.isdisjoint(TRUSTING_PORTS):  # the lint rejects those
        remedy = "If it needs their own, use a route, or publish with `mode: host`."
        draft.report(DIFFERS, "clients of its published ports all have a private address", remedy)
    for other in drafts.values() if service.withheld_ports else ():
        if HOST in networks_of(other.body.get("networks")):
            text = f"{other.name} is in the host's network, and cannot reach its localhost ports"
            draft.report(DROPPED, text, "Put both into one network, or use a route.")


def translate_names(draft: Draft, drafts: Mapping[str, Draft]) -> None:
    """Make `container_name`, `hostname` and `links` resolve. Raises ComposeError."""
    body = draft.body
    for name in (body.pop("container_name", None), body.get("hostname")):
        if name and "{{" not in str(name):
            _add_alias(draft, str(name))
    for link in items(body, "links"):
        target, _colon, alias = str(link).partition(":")
        if target not in drafts:
            raise ComposeError(f"links names {target}, which is no service of the stack")
        _add_alias(drafts[target], alias or target)
        body["depends_on"] = {target: None, **networks_of(body.get("depends_on"))}
    body.pop("links", None)


def _add_alias(draft: Draft, alias: str) -> None:
    joined = networks_of(draft.body.get("networks")) or {"default": None}
    # All stacks share the edge's network, so a short name there could lead to another stack.
    own = joined.keys() - {HOST, *in_edge(as_mapping(draft.document.get("networks")))}
    if alias == draft.name or not own:
        return
    for name in own:
        network = section(joined, name)
        if alias not in (aliases := items(network, "aliases")):
            network["aliases"] = [*aliases, alias]
    draft.body["networks"] = joined
    draft.changed(f"is also reached as {alias}")


def _may_call(check: str, environment: Mapping[str, str], name: str) -> bool:
    """Return whether a health check may call a host. A wrong yes only adds a local name."""
    # The program, a user and a database often have their service's name.
    rest = re.sub(r"^CMD\S* [^\s=]+|\s-[Uud] ?\S+|\S+://[^\s'\"]+", "", check)
    hosts = (value for key, value in environment.items() if "HOST" in key.upper() or key in rest)
    is_word = re.search(rf"(?<![\w./-]){re.escape(name)}(?![\w.-])", rest)
    return check.startswith("CMD") and bool(names_host(check, name) or is_word or name in hosts)


def resolve_own_name(draft: Draft) -> None:
    """Let a container reach itself by name: Swarm resolves a name only once a task is healthy."""
    body, service = draft.body, draft.parsed()
    check = " ".join(service.healthcheck.test) if service.healthcheck else ""
    settings = " ".join([service.command, *service.environment.values()])
    networks = map(as_mapping, as_mapping(body.get("networks")).values())
    aliases = (str(alias) for network in networks for alias in items(network, "aliases"))
    names = list(dict.fromkeys([draft.name, *aliases]))
    checked = [name for name in names if _may_call(check, service.environment, name)]
    # A server may listen on its own name, and RabbitMQ keeps its data under its host name.
    is_rabbitmq = image_name(service.image) == "rabbitmq"
    used = [name for name in names if is_rabbitmq or names_host(settings, name)]
    wanted = checked + (used if service.replicas == 1 else [])
    if wanted and not body.get("hostname"):
        body["hostname"] = wanted[0]
        draft.changed(f"has the host name {wanted[0]}")
    for name in checked:
        if name not in (body["hostname"], *service.local_names):
            draft.append("extra_hosts", f"{name}:127.0.0.1")
            draft.changed(f"reaches itself as {name}")
