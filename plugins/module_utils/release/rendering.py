# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The stack file of a first release, made without a cluster and without its credentials."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from ..model import compose, objects
from . import jobs

HEAD = "# Written by monsterstack.swarm"
OFFLINE = (
    f"{HEAD} from the inventory alone. A release adds the digests of\n"
    "# images, and replaces the zeros in the names of secrets and configs with a hash.\n"
)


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
