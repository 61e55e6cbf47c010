# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A stopped service: its Spec has no task to run, and remembers what it had.

Swarm cannot stop a service. A replicated one gets no replicas, and its number stays in a label. A
global one has no number: it gets a constraint that no node meets.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

Spec = Mapping[str, Any]

LABEL = "monsterstack.swarm.stopped"
NOWHERE = "node.id == stopped"


def is_stopped(spec: Spec) -> bool:
    """Whether the service was stopped."""
    return LABEL in (spec.get("Labels") or {})


def can_stop(spec: Spec) -> bool:
    """Jobs cannot: they end by themselves, and would run once more when they are started."""
    return not next(iter(spec.get("Mode") or {"Replicated": {}})).endswith("Job")


def stopped(spec: Spec) -> dict[str, Any]:
    """The Spec with nothing to run; a stopped one as it is."""
    if is_stopped(spec):
        return dict(spec)
    labels = dict(spec.get("Labels") or {})
    if "Global" in (spec.get("Mode") or {}):
        rules = [*constraints(spec), NOWHERE]
        return constrained({**spec, "Labels": {**labels, LABEL: "global"}}, rules)
    replicas = ((spec.get("Mode") or {}).get("Replicated") or {}).get("Replicas")
    labels[LABEL] = str(1 if replicas is None else replicas)
    return {**spec, "Labels": labels, "Mode": {"Replicated": {"Replicas": 0}}}


def started(spec: Spec) -> dict[str, Any]:
    """The Spec as it was before it was stopped; one that was not as it is."""
    if not is_stopped(spec):
        return dict(spec)
    labels = dict(spec["Labels"])
    replicas = labels.pop(LABEL)
    if "Global" in (spec.get("Mode") or {}):
        rules = [rule for rule in constraints(spec) if rule != NOWHERE]
        return constrained({**spec, "Labels": labels}, rules)
    return {**spec, "Labels": labels, "Mode": {"Replicated": {"Replicas": int(replicas)}}}


def constraints(spec: Spec) -> list[str]:
    """A service's placement constraints."""
    return list((spec["TaskTemplate"].get("Placement") or {}).get("Constraints") or [])


def constrained(spec: Spec, rules: list[str]) -> dict[str, Any]:
    """The Spec with these constraints in place of its own."""
    template = spec["TaskTemplate"]
    placement = {**(template.get("Placement") or {}), "Constraints": rules}
    if not rules:
        del placement["Constraints"]  # as the engine shows it
    return {**spec, "TaskTemplate": {**template, "Placement": placement}}
