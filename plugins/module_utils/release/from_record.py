# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Inputs from the record: for scale.yml, and for a rollback while the files cannot be read."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from typing import Any

from .values_only import running_inputs


def from_record(stack: str, running: Mapping[str, Any]) -> dict[str, Any]:
    """Return the last good release's substitutes for the files: `scale`, and `recorded_secrets`
    (names in Swarm by short name). `running` is the result of history.summary."""
    current = running.get("current") or {}
    # An adopted secret has the name that its first deployer gave it.
    ours = {name: made for made, name in (running.get("adopted") or {}).items()}
    pattern = re.compile(rf"{re.escape(stack)}_(.+)_[0-9a-f]{{12}}")
    return {
        "scale": current.get("scale") or {},
        "recorded_secrets": {
            found[1]: name
            for name in current.get("secrets") or ()
            if name in running["secrets"] and (found := pattern.fullmatch(ours.get(name, name)))
        },
    }


def scaled_inputs(
    inputs: Mapping[str, Any], typed: Collection[str], running: Mapping[str, Any]
) -> dict[str, Any]:
    """Return the inputs of a stack that change only the replicas of the `typed` services."""
    services = [name for name in inputs["scalable"] if name in typed]
    return {
        **running_inputs(inputs, running["current"]),
        **from_record(inputs["name"], running),
        "scale": inputs["scale"],
        "scaled": {name: int(inputs["settings"][name]["replicas"]) for name in services},
    }
