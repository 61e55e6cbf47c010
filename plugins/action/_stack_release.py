# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""stack_release, without calling the manager if host_info has already made the comparison."""

from __future__ import annotations

from typing import Any

from ..module_utils.records.history import given_sha256
from ..plugin_utils.output.printing import UNSHOWN, Speaking


class ActionModule(Speaking):
    """Returns `standing` if it is for the same stack file, and otherwise runs the module."""

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        given = self._task.args
        standing, text = given.get("standing"), given.get("compose_text")
        beside = (given.get("jobs") or (), given.get("volumes"))
        made_of = given_sha256(text, *beside) if standing and text else None
        if made_of and standing["given_sha256"] == made_of:
            return {"changed": False, **standing}
        return {**super().run(tmp, task_vars), **UNSHOWN}  # a record has environment values
