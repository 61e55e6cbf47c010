# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read which checks a run may pass, for the actions that validate."""

from collections.abc import Mapping
from typing import Any

from ...module_utils.model.check_names import VARIABLE
from ...module_utils.model.run import flag, names_in
from ...module_utils.model.text import listed_in
from ..output.subcommands import Invocation

RECOVERS = "preflight_recovers"  # restore.yml and recover.yml set it for their releases


def is_return(task_vars: Mapping[str, Any]) -> bool:
    """Return whether the run works from a release's record, restores or recovers."""
    return any(
        flag(task_vars, name) for name in ("preflight_from_record", "preflight_restore", RECOVERS)
    )


def skip_checks(templar: Any, task_vars: Mapping[str, Any]) -> list[str]:
    """Return the names that the task or any node has in the variable.

    Checks run on the controller or on one manager, so a node's value applies to the whole run.
    """
    groups, hostvars = task_vars.get("groups") or {}, task_vars.get("hostvars") or {}
    nodes = [*groups.get("managers", ()), *groups.get("workers", ())]
    places = [task_vars, *(hostvars[name] for name in nodes if name in hostvars)]
    values = [templar.template(one[VARIABLE]) for one in places if VARIABLE in one]
    if flag(task_vars, "ansible_check_mode") and (invocation := Invocation.current()):
        values.append(list(invocation.passed))
    return sorted({name for value in values for one in listed_in(value) for name in names_in(one)})
