# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Give the edge and PostgreSQL a rehearsal's values in every run, whatever the inventory says."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible.template import Templar

from ...module_utils.model.addresses import HOST_INFO
from ...module_utils.recovery.plan import rehearsed


def applied(templar: Templar, stack: str, env: Any) -> Any:
    """Return a stack's NAME_env, changed once a manager's facts show that it is a rehearsal."""
    variables = templar.available_variables
    for manager in (variables.get("groups") or {}).get("managers") or ():
        facts = variables["hostvars"][manager].get(HOST_INFO) or {}
        if "ports" in facts:  # this manager has listed the swarm's objects
            is_rehearsal = (facts.get("recovery") or {}).get("is_rehearsal")
            return rehearsed(stack, env) if is_rehearsal and isinstance(env, Mapping) else env
    return env
