# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Track which nodes trust which root certificate while a swarm's CA is rotated."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ..engine.swarm_spec import value_of, with_value
from ..model.node_names import node_name


def absent(nodes: Sequence[Mapping[str, Any]]) -> list[str]:
    """Return `name (state)` of the nodes that are not ready, which would block a rotation."""
    return sorted(
        f"{node_name(node)} ({node['Status']['State']})"
        for node in nodes
        if node["Status"]["State"] != "ready"
    )


def distrusting(swarm: Mapping[str, Any], nodes: Sequence[Mapping[str, Any]]) -> list[str]:
    """Return the nodes that do not have the swarm's root yet, by name.

    While a rotation is under way the swarm's own TLSInfo still shows the old root, and it changes
    when all nodes have certificates of the new one.
    """
    root = (swarm.get("TLSInfo") or {}).get("TrustRoot")
    return sorted(
        node_name(node)
        for node in nodes
        if ((node.get("Description") or {}).get("TLSInfo") or {}).get("TrustRoot") != root
    )


def done(swarm: Mapping[str, Any], nodes: Sequence[Mapping[str, Any]]) -> bool:
    """Whether no rotation is under way and all nodes trust the current root."""
    return not swarm.get("RootRotationInProgress") and not distrusting(swarm, nodes)


def rotated(spec: Mapping[str, Any]) -> dict[str, Any]:
    """Return the swarm's Spec that asks for a new CA, as `docker swarm ca --rotate` does it."""
    config = dict(spec.get("CAConfig") or {})
    for given in ("SigningCACert", "SigningCAKey"):
        config.pop(given, None)
    count = int(value_of(spec, "CAConfig.ForceRotate") or 0)
    return with_value({**spec, "CAConfig": config}, "CAConfig.ForceRotate", count + 1)
