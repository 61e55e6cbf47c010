# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _merged_logs; module_utils/diagnostics/logs.py implements it."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _merged_logs
short_description: "[PRIVATE] Logs of several nodes as lines for people, by time"
description:
  - Merges what C(_stack_logs_info) registered as C(__stack_logs) on each
    node. Nodes without it are named at the end.
"""

from collections.abc import Callable, Iterable, Mapping
from typing import Any

from ..module_utils.diagnostics import logs
from ..plugin_utils.output.advice import as_typed


def merged_logs(
    hostvars: Mapping[str, Mapping[str, Any]],
    nodes: Iterable[str],
    lines: int = 200,
    service: str = "",
) -> list[str]:
    told = {name: hostvars[name].get(logs.REGISTERED) for name in nodes}
    answers = {name: one if one and "lines" in one else None for name, one in told.items()}
    rows = logs.merged(answers, int(lines), service)
    # Rewrite only our advice for the monsterstack command, never a container's log lines.
    return [as_typed(row) if row == logs.JOB_ADVICE else row for row in rows]


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_merged_logs": merged_logs}
