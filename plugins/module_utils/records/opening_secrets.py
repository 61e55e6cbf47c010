# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keep the secrets with which a site opened, in a rollback to one of its private releases.

A private release may have secrets that are empty, or that others know. Only the opening has
checked them.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ..model import private_site
from ..model.api import Api
from ..model.secret_names import last_word


def kept(document: Api, target: Api, records: Sequence[Api]) -> tuple[Api, list[str]]:
    """Return the file to deploy, and the names of the secrets that do not go back.

    `document` is the file of the record `target`, with the site's present state.
    """
    opened = [
        record
        for record in records
        if record["number"] > target["number"] and record["verdict"] == "converged"
        if record.get("compose") and not private_site.is_private(record["compose"])
    ]
    was_private = private_site.is_private(target["compose"])
    if not (opened and was_private) or private_site.is_private(document):
        return document, []
    later = min(opened, key=lambda record: record["number"])["compose"]["services"]
    services, replaced, names = dict(document["services"]), dict[str, str](), set[str]()
    for name in services.keys() & later.keys():
        old = services[name].get("environment") or {}
        new = {
            key: value
            for key, value in (later[name].get("environment") or {}).items()
            if last_word(key) and value and value != old.get(key)
        }
        if new:
            names |= new.keys()
            replaced |= {str(value): str(old.get(key) or "") for key, value in new.items()}
            services[name] = {**services[name], "environment": {**old, **new}}
    return {**document, "services": _followed(services, later, replaced)}, sorted(names)


def _followed(old: Any, new: Any, replaced: Mapping[str, str]) -> Any:
    """Take each text of `new` that differs from `old` only by secrets, such as a URL or a command.

    `replaced` has the old secrets by their new values.
    """
    if isinstance(old, dict) and isinstance(new, dict):
        return {key: _followed(value, new.get(key), replaced) for key, value in old.items()}
    if isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        return [_followed(value, new[index], replaced) for index, value in enumerate(old)]
    if not isinstance(new, str):
        return old
    reverted = new
    for value, before in replaced.items():
        reverted = reverted.replace(value, before)
    return new if reverted == old else old
