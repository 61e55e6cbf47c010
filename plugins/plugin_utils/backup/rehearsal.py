# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Give the bundled stacks a rehearsal's values in every run, and close the other stacks."""

from collections.abc import Mapping
from typing import Any

from ansible.template import Templar

from ...module_utils.model import bundled
from ...module_utils.model.addresses import HOST_INFO
from ...module_utils.recovery.plan import rehearsed
from ..runtime.variables import Variables

# A rehearsal must not alert anyone, hide that production is down, or take its clients. The private
# CA signs all of its names, because the user's certificates may lack those that production
# orders.
EMPTIED: Mapping[str, object] = {
    "edge_certificates": [],
    "monitoring_heartbeat": "",
    "monitoring_receivers": {},
    "virtual_address": [],
}


def is_on(values: Variables) -> bool:
    """Return whether a manager's facts show that the swarm is a rehearsal."""
    for manager in (values.get("groups") or {}).get("managers") or ():
        facts = values.of_host(manager).get(HOST_INFO) or {}  # `hostvars` would copy all facts
        if "ports" in facts:  # this manager has listed the swarm's objects
            return bool((facts.get("recovery") or {}).get("is_rehearsal"))
    return False


def closes(values: Variables, stack: str, folder: str) -> bool:
    """Return whether a rehearsal keeps a stack from outside addresses.

    The bundled stacks stay open, because PostgreSQL must read its repository.
    """
    known = bundled.describe(stack)
    is_namesake = bool(known.marker) and not known.is_in(folder)
    return (known.purpose is bundled.Purpose.APPLICATION or is_namesake) and is_on(values)


def applied(templar: Templar, stack: str, env: Any) -> Any:
    """Return a stack's NAME_env, changed in a rehearsal."""
    values = Variables(templar, templar.available_variables)
    return rehearsed(stack, env) if isinstance(env, Mapping) and is_on(values) else env


def overrides(values: Variables) -> dict[str, object]:
    """Return the variables that a rehearsal empties, of those that the inventory sets."""
    found = {name: value for name, value in EMPTIED.items() if values.raw.get(name)}
    return found if found and is_on(values) else {}
