# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Normalise a service's `build`, which the Compose Specification allows in several forms."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from typing import Any

from ..model.nodes import label_text
from .schema import as_list, as_mapping, pairs, source_of

# Keys that are read and have no effect.
IGNORED = (
    *("cache_to", "entitlements", "isolation", "privileged", "provenance", "sbom", "tags"),
    "ulimits",
)


def _texts(value: Any) -> list[str]:
    if isinstance(value, Mapping):
        return [str(name) if inner is None else f"{name}={inner}" for name, inner in value.items()]
    return [str(one) for one in as_list(value)]


def _named(value: Any) -> dict[str, str]:
    return {name: "" if text is None else label_text(text) for name, text in pairs(value).items()}


def _hosts(value: Any) -> dict[str, str]:
    return _named([re.sub("[:=]", "=", one, count=1) for one in _texts(value)])


_FORMS: dict[str, Callable[[Any], Any]] = {
    **dict.fromkeys(("cache_from", "platforms", "ssh"), _texts),
    **dict.fromkeys(("additional_contexts", "labels"), _named),
    **dict.fromkeys(("dockerfile_inline", "network", "shm_size"), str),
    **dict.fromkeys(("no_cache", "pull"), bool),
    "extra_hosts": _hosts,
}


def build_of(value: Any, values: Mapping[str, str], secrets: Mapping[str, Any]) -> dict[str, Any]:
    """Return {context, dockerfile, target, args} for a `build`, whose short form is a path.

    An argument without a value takes the variable's value, or the Dockerfile's default. The keys of
    _FORMS and `secrets` ([{id, source, optional file}], without values) are present only if the
    file sets them. The parameter `secrets` is that section of the stack file.
    """
    body = value if isinstance(value, Mapping) else {"context": value}
    build = {
        "context": str(body.get("context") or "."),
        "dockerfile": str(body.get("dockerfile") or "Dockerfile"),
        "target": str(body.get("target") or ""),
        "args": {
            name: label_text(values.get(name, "") if text is None else text)
            for name, text in pairs(body.get("args")).items()
            if text is not None or name in values
        },
        **{key: form(body[key]) for key, form in _FORMS.items() if body.get(key)},
    }
    if str(body.get("provenance") or False).lower() != "false":
        build["provenance"] = True
    used = [_secret(one, secrets) for one in as_list(body.get("secrets"))]
    return {**build, "secrets": used} if used else build


def ignored(value: Any) -> list[str]:
    """Return the keys of a service's `build` that have no effect.

    `provenance` works as a switch, but its options, such as mode=max, are ignored.
    """
    keys = [key for key in IGNORED if as_mapping(value).get(key)]
    is_switch = str(as_mapping(value).get("provenance")).lower() in ("true", "false", "mode=min")
    return [key for key in keys if key != "provenance" or not is_switch]


def _secret(entry: Any, secrets: Mapping[str, Any]) -> dict[str, str]:
    source = source_of(entry)
    file = as_mapping(secrets.get(source)).get("file")
    found = {"id": str(as_mapping(entry).get("target") or source), "source": source}
    return {**found, "file": str(file)} if file else found
