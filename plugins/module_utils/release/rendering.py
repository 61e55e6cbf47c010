# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The stack file of a first release, made without a cluster and without its credentials."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Mapping
from itertools import takewhile
from typing import Any

from ..dialect.supplied import Supplied
from ..model.redaction import HIDDEN, SHORTEST_ALONE, SHORTEST_SECRET
from ..stackfile import compose, job_sources, objects
from ..stackfile.schema import as_mapping, pairs
from . import jobs

HEAD = "# Written by monsterstack.swarm"
OFFLINE = (
    f"{HEAD} from the inventory alone. A release adds the digests of\n"
    "# images, and replaces the zeros in the names of secrets and configs with a hash.\n"
)
MASKED = f"# {HIDDEN} stands for a value from a vault, an env file or the inventory.\n"
# These keys hold free text, and so may hold a password of any length.
FREE_TEXT = ("command", "driver_opts", "entrypoint", "environment", "labels", "options", "test")
# These labels have only the names of hosts and stacks, where a mask would give a short value away.
_ROUTE = re.compile(r"traefik\.[\w.-]+\.(?:(?:service|middlewares)=.*|rule=Host\(`[^`]*`\))")


def offline_text(
    stack: str,
    draft: Mapping[str, Any],
    built: Mapping[str, str],
    secrets: Collection[str],
    plain: bool,
) -> str:
    """The text of a draft, in which secrets and configs are names and have no content.

    `built` maps the repositories of builds to their references, and `secrets` are the short names
    of definition.yml. A `plain` stack has its variables filled in, and a release creates all of
    its secrets and configs; a template says itself what Docker's client gets.
    """
    result = {key: value for key, value in draft.items() if key != jobs.DONE}
    result["services"] = {
        name: {**body, "image": built[body["image"]]} if body.get("image") in built else body
        for name, body in ((name, body or {}) for name, body in draft["services"].items())
    }
    for kind, own in (("secret", secrets), ("config", ())):
        section = {name: body or {} for name, body in (draft.get(f"{kind}s") or {}).items()}
        if plain:
            given = [k for k, one in section.items() if {"file", "content", "environment"} & {*one}]
            made = {name: name for name in (*given, *own)}
        else:
            made = {k: one["name"] for k, one in section.items() if one.get("name") in own}
        for name, short in made.items():
            stem = objects.full_name(stack, str(short), "", "any", kind).rpartition("_")[0]
            section[name] = {"external": True, "name": f"{stem}_{'0' * objects.HASH_DIGITS}"}
        if section:
            result[f"{kind}s"] = section
    return OFFLINE + compose.dump(compose.escaped(result) if plain else result)


def masked_text(text: str, supplied: Supplied, vault: Collection[str], template: str = "") -> str:
    """Return a stack file without the values from outside, and those of the `vault`.

    `template` is the source of a stack that has one. Every value of `environment` that it does not
    have literally is masked. Images stay readable. Raises ComposeError.
    """
    document = compose.load(text)
    every = {*vault, *(value for values in supplied.values.values() for value in values)}
    anywhere = {value for value in every if len(value) >= SHORTEST_ALONE}

    def masked(value: Any, path: tuple[str, ...]) -> Any:
        if isinstance(value, Mapping):
            return {key: masked(inner, (*path, key)) for key, inner in value.items()}
        if isinstance(value, list):
            return [masked(inner, path) for inner in value]
        key = path[2] if len(path) > 2 else ""
        if key == "image" or not isinstance(value, str):
            return value
        if not set(FREE_TEXT) & set(path[2:]) or _ROUTE.fullmatch(f"{path[-1]}={value}"):
            return _without(value, anywhere)
        # The translation splits a command into words, and with it a value that has spaces.
        own = supplied.values.get(key, []) if key != "environment" else []
        words = [word for text in own for word in re.split(r"""[\s'"\\;&|<>]+""", text)]
        return _without(_without(value, anywhere), [*own, *words, *vault], whole=True)

    result = masked(document, ())
    sources = job_sources.sources(document)
    for name, body in as_mapping(result.get("services")).items():
        environment = pairs(as_mapping(body).get("environment"))
        hidden = {
            entry: HIDDEN
            for entry, value in environment.items()
            if entry in supplied.entries.get(sources.get(name, name), ())
            or (template and value and str(value) not in template)
        }
        if hidden:
            body["environment"] = environment | hidden
    if result == document:
        return text
    head = takewhile(lambda line: line.startswith("#"), text.splitlines(keepends=True))
    # The header's advice to deploy the file by hand no longer holds.
    kept = OFFLINE if text.startswith(OFFLINE) else next(head, "")
    return kept + MASKED + compose.dump(result)


def _without(text: str, values: Iterable[str], whole: bool = False) -> str:
    """Mask the values, also in their escaped form. With `whole`, a short one must be a word."""
    forms = {form for value in values if value for form in (value, compose.escaped(value))}
    for form in sorted(forms, key=len, reverse=True):
        pattern = re.escape(form)
        # An option's letter may come right before a password, as in `mysql -pSECRET`.
        if whole and len(form) < SHORTEST_SECRET:
            pattern = rf"(?:(?<![\w*])|(?<=-\w)){pattern}(?![\w*])"
        text = re.sub(pattern, HIDDEN, text)
    return text
