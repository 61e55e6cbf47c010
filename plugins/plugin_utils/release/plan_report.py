# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Print the plan of a release. The brief output has only what an ordinary release changes."""

from collections.abc import Sequence
from typing import Any

from ...module_utils.lint import capacity
from ...module_utils.model.detail import Detail
from ...module_utils.release import changes, jobs
from ...module_utils.release.comparison import Comparison
from ...module_utils.stackfile import dialect
from ..output import printing
from .planner import Planned


def publish(display: Any, planned: Planned) -> None:
    lines = planned.plan.lines
    if printing.Output.brief and planned.lint and is_ordinary(planned):
        lines = brief(lines, planned.comparison, planned.lint["room"])
    printing.say(display, lines)


def is_ordinary(planned: Planned) -> bool:
    """Return whether the release goes ahead, and changes only images and values."""
    entries = planned.comparison.plan.values()
    return not planned.plan.rejections and all(map(changes.is_ordinary, entries))


def brief(lines: Sequence[str], comparison: Comparison, room: Sequence[str]) -> list[str]:
    """Return a plan with its changes grouped, and the lines of every release marked as details."""
    entries = comparison.plan
    actions = {name: str(entry["action"]) for name, entry in entries.items()}
    by_service = changes.lines(entries)
    routine = {
        *by_service,
        *(line for line in room if capacity.ROOM in line),
        *jobs.order_lines(comparison.compose, comparison.steps, entries),
        *dialect.plan_lines(comparison.compose, actions),
    }
    marked: list[str] = []
    for line in lines:
        if line in by_service[:1]:
            marked += changes.grouped_lines(entries)
        marked.append(Detail(line) if line in routine else line)
    return marked
