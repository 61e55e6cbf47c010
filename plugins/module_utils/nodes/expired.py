# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide which nodes get their expired certificates extended, and by which manager."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ..engine.client import epoch
from ..model.api import Api
from .plan_types import Host

MAX_SKEW = 3600  # beyond this, a node would reject what the signer dates
REMEDY = "Run site.yml, which extends expired certificates and keeps all data."


@dataclass(frozen=True)
class Extension:
    """The manager that signs, and the nodes whose certificates it extends."""

    signer: str = ""
    nodes: tuple[str, ...] = ()


def has_expired(host: Host) -> bool:
    """Return whether a node's certificate has expired, by the node's own clock."""
    end = host.swarm.get("certificate_not_after")
    return bool(end and epoch(end) < _clock(host))


def expiry_error(host: Host) -> str:
    day = host.swarm["certificate_not_after"][:10]
    return f"the swarm certificate of {host.name} expired on {day}. {REMEDY}"


def plan_extension(facts: Mapping[str, Api], managers: Sequence[str]) -> Extension:
    """Plan from host_info's results by host name. Preflight reports what is left out."""
    hosts = [
        Host(name, "managers" if name in managers else "workers", "", info)
        for name, info in facts.items()
    ]
    members = [host for host in hosts if host.member]
    signers = [h for h in members if h.group == "managers" and h.swarm.get("role") == "manager"]
    if len({host.cluster_id for host in signers}) != 1:
        return Extension()
    signer = next((host for host in signers if host.swarm.get("nodes")), signers[0])
    if any(abs(_clock(host) - _clock(signer)) > MAX_SKEW for host in members):
        return Extension()
    due = [h.name for h in members if has_expired(h) and h.cluster_id == signer.cluster_id]
    listed = signer.swarm.get("nodes") or []
    names = tuple(h.name for h in members if h.name in due and may_return(h, listed))
    return Extension(signer.name, names) if names else Extension()


def may_return(host: Host, listed: Sequence[Api]) -> bool:
    """Return False for a removed node, and for a manager of a quorum that was replaced.

    `listed` is empty while the swarm has no leader.
    """
    return not listed or any(
        node["id"] == host.swarm.get("node_id")
        and (host.swarm.get("role") != "manager" or node.get("reachability"))
        for node in listed
    )


def _clock(host: Host) -> float:
    return float((host.info or {}).get("time_epoch", 0))
