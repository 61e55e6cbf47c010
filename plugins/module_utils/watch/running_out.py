# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide which disks are nearly full, and which certificates expire soon, as the doctor does."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ..diagnostics import disks, expiry
from ..edge import served_certificates
from ..engine.client import epoch
from ..hosts.node_certificate import parse_certificate
from ..model.api import Api
from ..model.units import duration_text
from .incidents import Observation, Problem
from .problems import DOWN_SECONDS

# A disk's problem ends only at this multiple of the limit, because its use goes up and down.
RECOVERY = 1.2


def of_disks(node: str, measured: Sequence[Api]) -> Observation:
    """Find a node's disks that are short of space or inodes. `measured` is from disks.measure."""
    problems, unknown = {}, set()
    for disk in measured:
        key = f"disk/{node}:{disk['path']}"
        reduced = {name: disk[name] / RECOVERY for name in ("free", "inodes_free")}
        if found := disks.shortages(node, disk):
            title = f"{node}: the disk of {disk['path']} is nearly full"
            text = " ".join(f"{one.problem}. {one.remedy}" for one in found)
            problems[key] = Problem(title, text, DOWN_SECONDS)
        elif disks.shortages(node, {**disk, **reduced}):
            unknown.add(key)
    return Observation(problems, frozenset(unknown))


def _expiring(key: str, subject: str, left: float) -> Observation:
    state = f"It expires in {duration_text(left)}" if left > 0 else "It has expired"
    text = f"{state}. For the remedy, run: monsterstack doctor"
    return Observation({key: Problem(f"{subject} is about to expire", text)})


def of_edge(hosts: Sequence[str], served: Sequence[Api], now: float) -> Observation:
    """Find the names whose certificate is due. Only a valid one ends that.

    `served` is from served_certificates.read_all.
    """
    valid = {one["host"] for one in served if not one["error"]}
    seen = Observation(unknown=frozenset(f"certificate/{one}" for one in {*hosts} - valid))
    for one in served_certificates.judge(({**one, "refused": ""} for one in served), now):
        if one["late"] or (one["until"] and one["left"] <= 0):
            host = one["host"]
            seen |= _expiring(f"certificate/{host}", f"The certificate of {host}", one["left"])
    return seen


def of_registries(registries: Mapping[str, Api], now: float) -> Observation:
    """Check the result of expiry.read_registry_certificates."""
    seen = Observation()
    for name, found in registries.items():
        own, authority = f"registry-certificate/{name}", f"registry-ca/{name}"
        if found["error"]:
            seen |= Observation(unknown=frozenset({own, authority}))
        if expiry.is_registry_late(found, now):
            left = epoch(found["not_after"]) - now
            seen |= _expiring(own, f"The certificate of the registry {name}", left)
        if expiry.is_registry_ca_late(found, now):
            left = epoch(found["ca_not_after"]) - now
            seen |= _expiring(authority, f"The CA of the registry {name}", left)
    return seen


def of_swarm_ca(pem: str, now: float) -> Observation:
    if not (end := parse_certificate(pem)["not_after"]):
        return Observation(unknown=frozenset({"swarm-ca"}))
    is_late = expiry.is_swarm_ca_late(left := epoch(end) - now)
    return _expiring("swarm-ca", "The swarm's CA", left) if is_late else Observation()


def of_node_certificate(node: str, pem: str, now: float) -> Observation:
    """Find a certificate that Swarm has not renewed. A node outside the swarm has none."""
    dates = parse_certificate(pem)
    begin, end = (epoch(dates[key] or "") for key in ("not_before", "not_after"))
    if not (end and expiry.is_node_late(end - now, end - begin)):
        return Observation()
    return _expiring(f"node-certificate/{node}", f"{node}: its certificate in the swarm", end - now)
