# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Stop and start a service by editing its Spec.

Swarm cannot stop a service. A replicated service is scaled to 0, and a label keeps its replica
count. A global service gets a constraint that no node meets.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from .modes import mode_name

Spec = Mapping[str, Any]

LABEL = "monsterstack.swarm.stopped"
NOWHERE = "node.id == stopped"
HALTED = "node.id == volume-keep"  # see release/halt.py
RESTORING = "monsterstack.swarm.restoring"  # see backup/restores.py
UPGRADING = "monsterstack.swarm.upgrading"  # see volumes/database_upgrade.py
COPIED = "monsterstack.swarm.copied"


def is_stopped(spec: Spec) -> bool:
    """Whether the service was stopped."""
    return LABEL in (spec.get("Labels") or {})


def is_halted(spec: Spec) -> bool:
    """Whether the service waits for a copy of its containers' data."""
    return HALTED in constraints(spec)


def is_upgrading(spec: Spec) -> bool:
    """Whether the service's image and its data may be of different major versions."""
    return UPGRADING in (spec.get("Labels") or {})


def copied(spec: Spec) -> str:
    """Return a moved database's fingerprint, which a start outdates."""
    runs = not is_stopped(spec) or (spec["Mode"].get("Replicated") or {}).get("Replicas")
    return "" if runs else str(spec["Labels"].get(COPIED, ""))


def can_stop(spec: Spec) -> bool:
    """Return False for a job, which ends by itself and would run again when started."""
    return not mode_name(spec).endswith("Job")


def stopped(spec: Spec) -> dict[str, Any]:
    """Return the Spec changed to run no tasks; an already stopped Spec is unchanged."""
    if is_stopped(spec):
        return dict(spec)
    labels = dict(spec.get("Labels") or {})
    labels.pop(COPIED, None)
    if "Global" in (spec.get("Mode") or {}):
        rules = [*constraints(spec), NOWHERE]
        return constrained({**spec, "Labels": {**labels, LABEL: "global"}}, rules)
    replicas = ((spec.get("Mode") or {}).get("Replicated") or {}).get("Replicas")
    labels[LABEL] = str(1 if replicas is None else replicas)
    return {**spec, "Labels": labels, "Mode": {"Replicated": {"Replicas": 0}}}


def started(spec: Spec) -> dict[str, Any]:
    """Return the Spec as it was before the stop; a Spec that is not stopped is unchanged."""
    if not is_stopped(spec):
        return dict(spec)
    labels = dict(spec["Labels"])
    replicas = labels.pop(LABEL)
    labels.pop(COPIED, None)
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
        del placement["Constraints"]  # the engine omits an empty list
    return {**spec, "TaskTemplate": {**template, "Placement": placement}}
