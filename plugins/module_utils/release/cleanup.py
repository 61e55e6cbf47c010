# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Removes what only earlier releases of a stack used."""

from __future__ import annotations

from collections.abc import Iterable

from ..engine.client import Engine, stack_filter
from ..records import history
from ..records.stored import read_records
from ..stackfile import objects


def prune(
    engine: Engine, stack: str, kinds: Iterable[str], keep: Iterable[str], dry: bool
) -> list[str]:
    """Remove the secrets or configs (`kinds`) that nothing needs; returns their names."""
    # All stacks' services count, because another stack may use a secret as an external one.
    services = engine.get("/services")
    removed: list[str] = []
    for kind in kinds:
        mine, kept = engine.get(f"/{kind}s", filters=stack_filter(stack)), set(keep)
        if kind == "config":
            kept |= history.recorded_configs(read_records(mine))
        old = objects.obsolete(mine, objects.used_names(services, kind), kind, kept)
        for object_id in () if dry else old:
            engine.delete(f"/{kind}s/{object_id}")
        removed += old.values()
    return sorted(removed)
