# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which roles --tags and --skip-tags select."""

from collections.abc import Iterable, Mapping
from typing import Any


def selects(role: str, inherited: Iterable[str], task_vars: Mapping[str, Any]) -> bool:
    """Return whether the role's tasks run. They have its name as their tag.

    `inherited` are the asking task's tags: a playbook that imports ours may have tagged all of it.
    """
    tags = {role, "all", "tagged", *inherited} - {"always"}
    wanted, skipped = (set(task_vars[f"ansible_{kind}_tags"]) for kind in ("run", "skip"))
    return bool(tags & wanted) and not tags & skipped
