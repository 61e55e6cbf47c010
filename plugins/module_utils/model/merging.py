# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Several stack files as one."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from ansible_collections.monsterstack.swarm.plugins.module_utils.model import compose
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.stack_schema import (
    as_list,
    networks_of,
    pairs,
)

# Lists whose entries have a name of their own; a later entry takes an earlier one's place.
_KEYED = {"ports": "published", "volumes": "target", "secrets": "source", "configs": "source"}
_MAPPINGS = ("environment", "labels", "sysctls")
_LISTS = ("dns", "dns_search", "tmpfs")  # or one text
_WHOLE = ("command", "entrypoint", "test")


def merged(documents: Iterable[Mapping[str, Any]]) -> dict[str, Any]:
    """Several files as one, as `docker stack deploy -c … -c …` lays them over each other.

    Services are merged, of networks, volumes, secrets and configs the later one counts. In two
    places Docker's client does what nobody can want: it joins the commands of two health checks to
    one that fails, and a later `false` changes nothing.
    """
    result: dict[str, Any] = {}
    for document in documents:
        for section, bodies in document.items():
            there = result.setdefault(section, {})
            if not isinstance(bodies, Mapping) or not isinstance(there, Mapping):
                result[section] = bodies
                continue
            for name, body in bodies.items():
                if section == "services" and isinstance(there.get(name), Mapping):
                    body = _laid_over("", there[name], body)
                result[section] = {**result[section], name: body}
    return result


def _laid_over(key: str, below: Any, above: Any) -> Any:
    if key in _MAPPINGS:
        # A variable that only has its name takes nothing away.
        later = {name: value for name, value in pairs(above).items() if value is not None}
        return {**pairs(above), **pairs(below), **later}
    if key == "networks":
        return {**networks_of(below), **networks_of(above)}
    if key in _LISTS:
        below, above = as_list(below), as_list(above)
    if isinstance(below, Mapping) and isinstance(above, Mapping):
        drivers = {below.get("driver"), above.get("driver")} - {None}
        if key == "logging" and len(drivers) > 1:
            return above  # its options belong to its own driver
        both = {name: _laid_over(name, below[name], above[name]) for name in below if name in above}
        return {**below, **above, **both}
    if key in _KEYED and isinstance(below, list) and isinstance(above, list):
        entries = {_entry(key, one): one for one in [*below, *above]}
        return list(entries.values())
    if isinstance(below, list) and isinstance(above, list) and key not in _WHOLE:
        return [*below, *(one for one in above if one not in below)]
    return above


def _entry(key: str, item: Any) -> Any:
    """By what an entry of a list is known."""
    if isinstance(item, Mapping):
        entry = item.get(_KEYED[key])
        return None if entry is None else str(entry)
    if key == "volumes":
        return compose.mount(str(item))[1]
    parts = str(item).split(":")
    if key == "ports":
        return parts[-2] if len(parts) > 1 else None
    return parts[0]
