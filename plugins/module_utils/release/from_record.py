# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Inputs from the record: for scale.yml, and for a rollback while the files cannot be read."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from typing import Any

from .values_only import running_inputs


def from_record(stack: str, running: Mapping[str, Any]) -> dict[str, Any]:
    """Return `recorded_secrets`: the last good release's secrets in Swarm, by their short names.

    `running` is the result of history.summary.
    """
    current = running.get("current") or {}
    # An adopted secret has the name that its first deployer gave it.
    ours = {name: made for made, name in (running.get("adopted") or {}).items()}
    pattern = re.compile(rf"{re.escape(stack)}_(.+)_[0-9a-f]{{12}}")
    return {
        "recorded_secrets": {
            found[1]: name
            for name in current.get("secrets") or ()
            if name in running["secrets"] and (found := pattern.fullmatch(ours.get(name, name)))
        },
    }


def released_counts(record: Mapping[str, Any], is_plain: bool = False) -> dict[str, int]:
    """Return the counts that a release was configured with, as far as its record tells.

    Records up to format 8 lack `configured`. For a plain stack file (`is_plain`) their replica
    counts are used instead, except the 0 of a scheduled service. A template's are not, because it
    may compute them from another setting.
    """
    replicas = (record.get("replicas") or {}) if is_plain else {}
    return {
        **{name: count for name, count in replicas.items() if count},
        **(record.get("configured") or {}),
        **{name: entry["instead_of"] for name, entry in (record.get("scale") or {}).items()},
    }


def scaled_inputs(
    inputs: Mapping[str, Any], typed: Collection[str], running: Mapping[str, Any]
) -> dict[str, Any]:
    """Return the inputs of a stack that change only the replicas of the `typed` services."""
    services = [name for name in inputs["scalable"] if name in typed]
    recorded = running["current"].get("scale") or {}
    others = {name: entry for name, entry in recorded.items() if name not in services}
    return {
        **running_inputs(inputs, running["current"]),
        **from_record(inputs["name"], running),
        "scale": {**inputs["scale"], **others},
        "scaled": {name: int(inputs["settings"][name]["replicas"]) for name in services},
    }
