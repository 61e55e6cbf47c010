# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Where a rollback leads when what runs is not what the last good release left."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any


def is_beyond(summary: Mapping[str, Any]) -> bool:
    """Whether something runs that came after the last good release: with a release that was
    interrupted, or by hand. A rollback then leads to the last good release, not to the one before.

    `summary` is history.summary's. An interrupted rollback does not count: what it brought is
    the previous release's. Nor do replicas, which a rollback keeps.
    """
    running = summary.get("running") or {}
    current, previous = (summary.get(key) or {} for key in ("current", "previous"))
    now, before = (record.get("images") or {} for record in (current, previous))
    images = {name: one["image"] for name, one in running.items() if "image" in one["drift"]}
    if images:
        return any(image != before.get(name) for name, image in images.items())
    specs = previous.get("spec_hashes") or {}
    return any(
        one["spec_hash"] != specs.get(name)
        if "spec" in one["drift"]
        else name not in now and name not in before
        for name, one in running.items()
    ) or any(name not in running for name in now if running and name in before)
