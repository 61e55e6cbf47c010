# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The deploy labels that list a service's deferred changes. release/deferred.py applies them.

LABEL has entries of the form `PATH[@REVISION][=VALUE]`, separated by spaces. An entry waits only
until the service runs with it, so a later change of the same path needs a new revision.
"""

from __future__ import annotations

import json
import zlib
from collections.abc import Iterable, Mapping
from typing import Any

from ..model.api import Api
from .schema import as_mapping, pairs

LABEL = "monsterstack.swarm.deferred"
# The changes wait only while the running service's configs have each line of this label. The lines
# quote the user's values, so that a new value is released at once.
WHILE = "monsterstack.swarm.deferred-while"
EVERYTHING = "*"  # the path of all settings but the image and the deploy labels


def labels_of(body: Api) -> dict[str, Any]:
    """Return a service's deploy labels, which a stack file may write as a list."""
    return dict(pairs(as_mapping(body.get("deploy")).get("labels")))


def entries_of(body: Api) -> list[str]:
    return str(labels_of(body).get(LABEL) or "").split()


def marked(body: Api, entries: Iterable[str]) -> dict[str, Any]:
    """Return a service with further entries in its label."""
    if not (label := " ".join([*entries_of(body), *entries])):
        return dict(body)
    labels = {**labels_of(body), LABEL: label}
    return {**body, "deploy": {**as_mapping(body.get("deploy")), "labels": labels}}


def generated(body: Api) -> dict[str, Any]:
    """Defer every change of a service that has no value of the user but its image."""
    revision = zlib.crc32(json.dumps({**body, "image": ""}, sort_keys=True).encode())
    return marked(body, [f"{EVERYTHING}@{revision:08x}"])


def with_sysctls(body: Api, defaults: Mapping[str, str]) -> dict[str, Any]:
    """Return a service with the sysctls that it does not set itself, as deferred changes."""
    own = pairs(body.get("sysctls"))
    added = [f"sysctls.{key}={value}" for key, value in defaults.items() if key not in own]
    return marked({**body, "sysctls": {**defaults, **own}}, added)


def without_sysctls(body: Api) -> dict[str, Any]:
    """Return a service without the sysctls that `with_sysctls` added."""
    entries, sysctls = entries_of(body), pairs(body.get("sysctls"))
    own = {key: value for key, value in sysctls.items() if f"sysctls.{key}={value}" not in entries}
    rest = {key: value for key, value in body.items() if key != "sysctls"}
    return {**rest, "sysctls": own} if own else rest
