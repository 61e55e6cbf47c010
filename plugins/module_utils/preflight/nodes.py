# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The one list of checks of the nodes, for preflight and the doctor."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ..lint.capacity import check_capacity, check_pins, unheard_nodes
from ..model.findings import Finding
from ..model.hosts import InventoryHost
from ..registry import proxies
from ..stackfile.compose import Compose
from . import servers
from .hosts import check_hosts, check_pool

MEMORY_MIN = 400 * 2**20  # bytes: the engine and its system, without any service


@dataclass(frozen=True)
class Wanted:
    """The inventory's and a stack's requirements. The defaults validate only the hosts' facts.

    `node_ports` has the registry's port, if the cluster runs one. `proxy_variables` are by host.
    With `guest`, another project owns the nodes, and the inventory may be an outdated copy.
    """

    stack: str = ""
    compose: Compose | None = None
    node_ports: Sequence[int] = ()
    proxy_variables: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)
    pins: Mapping[str, Sequence[str]] = field(default_factory=dict)
    address_pool: Sequence[str] = ()
    subnet_size: int = 24
    guest: bool = False


def check_nodes(hosts: Sequence[InventoryHost], wanted: Wanted) -> list[Finding]:
    """Return all findings about the hosts' facts, given the requirements in `wanted`."""
    stack, document, ports = wanted.stack, wanted.compose, wanted.node_ports
    if wanted.guest:
        hosts = [replace(host, labels={}, availability=None) for host in hosts]
    findings = check_hosts(hosts, document, stack, ports, MEMORY_MIN)
    findings += servers.check_rules(hosts)
    if ports:
        findings += proxies.check_proxies(hosts, wanted.proxy_variables, ports[0])
    findings += check_pins(hosts, wanted.pins)
    findings += check_pool(hosts, wanted.address_pool, wanted.subnet_size)
    if document:
        # The release's lint checks the capacity again, with all nodes of the swarm.
        if not (wanted.guest and unheard_nodes(hosts)):
            findings += check_capacity(document, hosts, [stack], wanted.pins)
        findings += servers.check_release(hosts, document, stack, registry=bool(ports))
    return findings
