# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The facts that lint rules get about the swarm, and the helpers that the rules share."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..model.findings import Finding
from ..model.lint_rules import RULES
from ..model.placement import Node, eligible, read_constraints
from ..stackfile.compose import Service


@dataclass(frozen=True)
class Image:
    """Facts about an image; None means unknown.

    `platforms` are those of its manifest, as linux/amd64; `checked` says whether it has a health
    check of its own; `volumes` are the paths of its VOLUME instructions.
    """

    platforms: frozenset[str] | None = None
    checked: bool | None = None
    volumes: Sequence[str] | None = None
    environment: Mapping[str, str] = field(default_factory=dict, repr=False)


@dataclass(frozen=True)
class Swarm:
    """Facts about the swarm. Without nodes, the placement rules are skipped.

    `free` lists the nodes with the capacity that other stacks leave. `taken_ports` maps (port,
    protocol) to another stack's service; `taken_on_nodes` does so for ports in mode host, and
    `taken_routes` for the results of routes.claims. `taken_data` maps (volume, image name) to a
    service and the ids of its nodes.

    `updating` names the running services that this release changes.
    `images` maps each inspected reference to image_info's `error` or
    None, and `facts` to its other facts. `networks` has the engine's networks by name, `containerd`
    the manager's version, and `said` the warnings of Docker's client. `caches` names the volumes
    that definition.yml marks as caches, `stacks` the present and planned stacks, and `middlewares`
    the Traefik middlewares of other stacks. `unnamed_volumes` has the paths of anonymous volumes
    in the running tasks, by service.
    """

    free: Sequence[Node] = ()
    taken_ports: Mapping[tuple[int, str], str] = field(default_factory=dict)
    taken_on_nodes: Mapping[tuple[int, str], str] = field(default_factory=dict)
    taken_routes: Mapping[str, str] = field(default_factory=dict)
    taken_data: Mapping[tuple[str, str], tuple[str, frozenset[str]]] = field(default_factory=dict)
    secrets: frozenset[str] | None = None
    configs: frozenset[str] | None = None
    networks: Mapping[str, Mapping[str, Any]] | None = None
    images: Mapping[str, str | None] = field(default_factory=dict)
    facts: Mapping[str, Image] = field(default_factory=dict)
    ssh_ports: frozenset[int] = frozenset()
    containerd: str = ""
    said: Sequence[str] = ()
    caches: frozenset[str] = frozenset()
    updating: frozenset[str] | None = None
    stacks: frozenset[str] = frozenset()
    middlewares: frozenset[str] | None = None
    unnamed_volumes: Mapping[str, Sequence[str]] = field(default_factory=dict)


def service_finding(
    rule: str, service: Service, problem: str, remedy: str, detail: str | float = ""
) -> Finding:
    return Finding(RULES[rule].level, f"service {service.name}", problem, remedy, rule, str(detail))


def eligible_nodes(service: Service, swarm: Swarm) -> list[Node]:
    """Return the nodes that may run a service's tasks; none if a constraint is invalid."""
    constraints, problems = read_constraints(service.constraints)
    return [] if problems else eligible(swarm.free, constraints)
