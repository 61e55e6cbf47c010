# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The summary of a release, with the facts that only the controller has."""

import os
from collections.abc import Collection, Mapping
from typing import Any

from ...module_utils.release.summary import release_summary
from ...module_utils.stackfile.definition import inventory_variable
from ..env.credential_migration import listed


def summary(
    result: Mapping[str, Any],
    stack: str,
    *others: Any,
    credentials: str = "",
    given: Collection[str] = (),
    is_instance: bool = False,
    **named: Any,
) -> list[str]:
    """Return the summary, with the places of the passwords on this controller."""
    passwords: dict[str, str] = {}
    for link in (named.get("files") or {}).get("links") or ():
        if not (name := link["secret"]):
            continue
        file = os.path.join(credentials, listed(credentials, stack, is_instance).file(name))
        if name in given:
            passwords[name] = f"{inventory_variable(stack, 'secrets')}.{name} of the inventory"
        else:
            # A definition.yml may take it from a vault instead.
            passwords[name] = file if os.path.exists(file) else f"the stack's secret {name}"
    named["passwords"] = passwords
    return release_summary(result, stack, *others, **named)
