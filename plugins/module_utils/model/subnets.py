# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The swarm's address pool, and the addresses that are in use in its overlay networks."""

from __future__ import annotations

import ipaddress
from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field

from .api import Api
from .bundled import STACKS
from .findings import Finding, warning

Subnet = ipaddress.IPv4Network

DOCKERS_POOL = Subnet("10.0.0.0/8")
# Every stack may join these networks.
LARGE = {one.name: one.subnet_slot for one in STACKS if one.subnet_slot is not None}
CHECK = "network-addresses"  # listed in check_names.py
NEARLY_FULL = 0.8
NETWORK_REMEDY = (
    "Remove previews and stacks that you no longer need, or run fewer tasks in this network."
)
POOL_REMEDY = (
    "Remove previews and stacks that you no longer need, or give new networks a subnet outside "
    "the pool under `ipam`."
)
# An ended task still lists its addresses, although Swarm has freed them.
_ENDED = ("complete", "shutdown", "failed", "rejected", "remove", "orphaned")


def parsed(texts: Iterable[str]) -> list[Subnet]:
    """Parse IPv4 subnets. Skip 0.0.0.0/N, whose address newer engines choose themselves."""
    found = []
    for text in texts:
        if "/" in text and not text.startswith("0.0.0.0/"):
            try:
                found.append(Subnet(text, strict=False))
            except ValueError:
                continue
    return found


def held(*networks: Api) -> list[Subnet]:
    """Return the subnets of the engine's entries."""
    configs = (one for entry in networks for one in (entry.get("IPAM") or {}).get("Config") or ())
    return parsed(one.get("Subnet", "") for one in configs)


def capacity(subnets: Iterable[Subnet]) -> int:
    """Count the addresses without those of the network, the gateway and the broadcast."""
    return sum(max(one.num_addresses - 3, 0) for one in subnets)


@dataclass(frozen=True)
class Pool:
    """The ranges from which Swarm cuts subnets with the prefix length `size`."""

    ranges: Sequence[Subnet]
    size: int

    @classmethod
    def of(cls, swarm: Api) -> Pool:
        """Read the engine's /swarm. The pool has no ranges if the engine does not report it."""
        size = int(swarm.get("SubnetSize") or 0)
        ranges = parsed(swarm.get("DefaultAddrPool") or ())
        return cls([one for one in ranges if one.prefixlen <= size], size)

    def free(self, taken: Iterable[Subnet] = ()) -> int:
        """Count the subnets that overlap none of `taken`."""
        whole = (one.supernet(new_prefix=min(one.prefixlen, self.size)) for one in taken)
        used = sum(
            min(one.num_addresses, part.num_addresses)
            for one in ipaddress.collapse_addresses(whole)
            for part in self.ranges
            if one.overlaps(part)
        )
        return (sum(part.num_addresses for part in self.ranges) - used) >> (32 - self.size)

    def large_subnet(self, name: str, taken: Iterable[Subnet]) -> Subnet | None:
        """Return a subnet of 16 times the usual size, or None to let Swarm choose a usual one.

        Swarm accepts overlapping subnets and then never allocates the second. So each name of
        LARGE has a fixed place, for which parallel releases cannot compete.
        """
        if not self.ranges:
            return None
        last, prefix = self.ranges[-1], self.size - 4
        # Hosts often have addresses in Docker's own pool, and a small pool has none to spare.
        if last == DOCKERS_POOL or prefix - last.prefixlen < 4:
            return None
        # The last block stays free, because it can contain the edge's FORWARDER_SUBNET.
        offset = (LARGE[name] + 2) << (32 - prefix)
        subnet = Subnet((int(last.broadcast_address) + 1 - offset, prefix))
        return None if any(map(subnet.overlaps, taken)) else subnet


@dataclass
class Use:
    """A network's addresses of tasks and virtual IPs, and the IDs of the nodes that take one."""

    addresses: set[str] = field(default_factory=set)
    nodes: set[str] = field(default_factory=set)


def uses(
    networks: Iterable[Api], services: Sequence[Api], tasks: Iterable[Api], nodes: Sequence[Api]
) -> dict[str, Use]:
    """Return by network name what `services` and their tasks use."""
    found: dict[str, Use] = defaultdict(Use)
    for service in services:
        for vip in (service.get("Endpoint") or {}).get("VirtualIPs") or ():
            if vip.get("Addr"):
                found[vip["NetworkID"]].addresses.add(vip["Addr"])
    counted = {service["ID"] for service in services}
    for task in tasks:
        for attachment in task.get("NetworksAttachments") or ():
            if task.get("ServiceID") in counted and task["Status"]["State"] not in _ENDED:
                use = found[attachment["Network"]["ID"]]
                use.addresses.update(attachment.get("Addresses") or ())
                use.nodes.update(filter(None, [task.get("NodeID")]))
    named = {}
    for network in networks:
        use = named[network["Name"]] = found[network.get("Id", "")]
        if network.get("Ingress"):
            use.nodes.update(node["ID"] for node in nodes)
    return named


def check_running(pool: Pool, networks: Sequence[Api], used: dict[str, Use]) -> list[Finding]:
    """Warn of each network that is nearly full, and of a pool that is."""
    findings = []
    for network in networks:
        use, total = used[network["Name"]], capacity(held(network))
        if total and (count := len(use.addresses) + len(use.nodes)) >= NEARLY_FULL * total:
            text = f"{count} of its {total} addresses are in use, and each new task needs one"
            findings.append(warning(f"network {network['Name']}", text, NETWORK_REMEDY, CHECK))
    total = pool.free()
    if total and (count := total - pool.free(held(*networks))) >= NEARLY_FULL * total:
        text = f"{count} of its {total} subnets are in use, and each new network needs one"
        findings.append(warning("address pool", text, POOL_REMEDY, CHECK))
    return findings
