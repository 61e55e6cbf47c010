# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check whether the quorum survives the loss of a manager: Raft needs a majority."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

# Entries as `host.summarise_node` makes them.
Node = Mapping[str, Any]


@dataclass(frozen=True)
class Managers:
    """The number of a swarm's managers, and the number of reachable ones."""

    total: int
    reachable: int

    @property
    def needed(self) -> int:
        return self.total // 2 + 1

    @property
    def enough(self) -> bool:
        return self.reachable >= self.needed

    @property
    def spare(self) -> int:
        """The number of further managers that may fail without losing the quorum."""
        return self.reachable - self.needed

    def __str__(self) -> str:
        return f"{self.reachable} of {self.total} managers respond, {self.needed} are needed"


def managers(nodes: Sequence[Node]) -> Managers:
    """Count the managers among these nodes."""
    ours = [node for node in nodes if votes(node)]
    return Managers(len(ours), sum(answers(node) for node in ours))


def votes(node: Node) -> bool:
    """Return whether a node is a Raft member. A newly promoted manager may not be a member yet, and
    managers left behind by --force-new-cluster no longer are. Swarm shows no reachability for
    either."""
    return node["role"] == "manager" and node.get("reachability") is not None


def answers(node: Node) -> bool:
    """Return whether the other managers can reach this manager."""
    return node.get("reachability") == "reachable"


def with_more(count: Managers, more: int) -> Managers:
    """Return the count after `more` reachable managers are added."""
    return Managers(count.total + more, count.reachable + more)


def without(count: Managers, node: Node) -> Managers:
    """Return the count after `node` is demoted."""
    return count if not votes(node) else Managers(count.total - 1, count.reachable - answers(node))


def away(count: Managers, node: Node) -> Managers:
    """Return the count while `node` is offline but still a member."""
    return replace(count, reachable=count.reachable - answers(node))


def refuse_away(nodes: Sequence[Node], node: Node) -> str | None:
    """Return why a node must not go offline temporarily, or None if it may."""
    if not votes(node):
        return None
    count = managers(nodes)
    # A single manager may go offline: no other could take over, and the tasks keep running.
    if count.total == 1 or away(count, node).enough:
        return None
    return (
        f"{node['hostname']} must stay: {count}, and without it {away(count, node).reachable} "
        f"would be left. {_remedy(nodes)}"
    )


def refuse_demotion(nodes: Sequence[Node], node: Node, count: Managers | None = None) -> str | None:
    """Return why a node must stay a manager, or None. `count` reflects earlier role changes."""
    if not votes(node):
        return None
    count = count or managers(nodes)
    left = without(count, node)
    if left.total < 1:
        return (
            f"{node['hostname']} is the only manager, and a swarm without one is lost. Make "
            "another node a manager first."
        )
    if left.enough:
        return None
    return (
        f"{node['hostname']} must stay a manager: without it {left.reachable} of {left.total} "
        f"would respond, and {left.needed} are needed. {_remedy(nodes)}"
    )


def _remedy(nodes: Sequence[Node]) -> str:
    names = [n["hostname"] for n in nodes if votes(n) and not answers(n)]
    if not names:
        return "Add a manager first."
    return f"Bring {', '.join(names)} back first, or remove it if it is permanently gone."
