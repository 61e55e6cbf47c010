# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Complete a stack file for deployment with images, replicas, routes and secret names."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from . import go_templates
from .routes import EDGE, EDGE_ONLY, balanced, beside, in_edge
from .schema import as_list, as_mapping, networks_of, pairs


def completed(
    document: Mapping[str, Any],
    images: Mapping[str, str],
    settings: Mapping[str, Any],
    secrets: Mapping[str, str],
    configs: Mapping[str, str],
    routes: Mapping[str, Mapping[str, str]] | None = None,
) -> dict[str, Any]:
    """Return a StackFile's document as it will be deployed.

    `images` has references by service, and `settings` the replicas by service. `secrets` and
    `configs` have the full names in Swarm. `routes` has labels by service; such a service joins the
    network `edge`. Without an edge `routes` is None, and Traefik labels are left unchanged.
    """
    services: dict[str, Any] = {}
    for name, given in as_mapping(document.get("services")).items():
        body = dict(as_mapping(given))
        if name in images:
            body["image"] = images[name]
        if None in (environment := as_mapping(body.get("environment"))).values():
            # Docker's client would fill variables without a value from the manager's shell.
            body["environment"] = {k: v for k, v in environment.items() if v is not None}
        if "environment" in body:
            body["environment"] = _as_text(body["environment"])
        deploy = as_mapping(body.get("deploy"))
        replicas = as_mapping(settings.get(name)).get("replicas")
        if replicas is not None and replicas != deploy.get("replicas", 1):
            body["deploy"] = {**deploy, "replicas": replicas}
        services[name] = body
    result = {**document, "services": services}
    if routes is not None:
        result = _routed(result, routes)
    for section, full in (("secrets", secrets), ("configs", configs)):
        named = {short: {"external": True, "name": name} for short, name in full.items()}
        if named:
            result[section] = {**as_mapping(document.get(section)), **named}
    return result


def _as_text(value: Any) -> Any:
    """Escape an environment's values, so that Swarm does not mistake them for templates."""
    if isinstance(value, Mapping):
        return {name: _as_text(inner) for name, inner in value.items()}
    if isinstance(value, list):
        return [_as_text(inner) for inner in value]
    return go_templates.as_text(value) if isinstance(value, str) else value


def _routed(document: Mapping[str, Any], routes: Mapping[str, Mapping[str, str]]) -> dict[str, Any]:
    """Return the document with route labels, and with routed services in the edge's network."""
    networks = dict(as_mapping(document.get("networks")))
    edges = in_edge(networks)
    if routes and not edges:
        # The stack may have its own network called `edge`.
        edges = {EDGE if EDGE not in networks else f"{EDGE}-outside"}
        networks[min(edges)] = {"external": True, "name": EDGE}
    services: dict[str, Any] = {}
    for name, given in document["services"].items():
        body, deploy = dict(given), as_mapping(given.get("deploy"))
        own = {
            key: "" if value is None else str(value)
            for key, value in pairs(deploy.get("labels")).items()
        }
        labels = beside(own, routes[name]) if name in routes else own
        if any(label.startswith(EDGE_ONLY) for label in labels):
            body["ports"] = [one for one in as_list(body.get("ports")) if _stays_open(one, labels)]
        joined = networks_of(body.get("networks"))
        if name in routes and not edges & set(joined):
            # A service that names no network is in the stack's default network.
            body["networks"] = {**(joined or {"default": None}), min(edges): None}
        elif edges & set(joined):
            labels = balanced(labels)
        if deploy.get("endpoint_mode") == "dnsrr":
            # Swarm does not balance a dnsrr service, and Traefik drops one that has lbswarm.
            labels = {k: v for k, v in labels.items() if not k.lower().endswith(".lbswarm")}
        if edges & set(joined):
            labels = {k: v for k, v in labels.items() if not _wrong_network(k, v, edges, networks)}
        services[name] = {**body, "deploy": {**deploy, "labels": labels}} if labels != own else body
    return {**document, "services": services, **({"networks": networks} if networks else {})}


def _stays_open(port: Any, labels: Mapping[str, str]) -> bool:
    """Whether an entry of `ports` is still published: a route with `edge_only` replaces it."""
    if isinstance(port, Mapping):
        target, protocol = port.get("target"), port.get("protocol")
    else:
        numbers, _slash, protocol = str(port).partition("/")
        target = numbers.rpartition(":")[2]
    return (protocol or "tcp") != "tcp" or labels.get(f"{EDGE_ONLY}{target}") != "true"


def _wrong_network(
    label: str, value: str, edges: Collection[str], networks: Mapping[str, Any]
) -> bool:
    """Return whether a label names a network other than the edge's. Traefik reaches only the
    edge's, and picks any network of the service if the named one is unknown."""
    if label.lower() not in ("traefik.docker.network", "traefik.swarm.network"):
        return False
    names = {str(as_mapping(networks.get(one)).get("name") or one) for one in edges}
    return value not in names
