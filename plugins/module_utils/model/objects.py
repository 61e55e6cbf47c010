# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Secrets and configs of a stack under names that tell their content apart without telling it."""

from __future__ import annotations

import base64
import contextlib
import hashlib
import hmac
import re
from collections.abc import Collection, Iterable, Mapping
from typing import Any, Union

# Swarm's own limit for the names of secrets and configs.
NAME_LIMIT = 64
NAME_PATTERN = re.compile(r"[a-zA-Z0-9]([a-zA-Z0-9._-]*[a-zA-Z0-9])?")
HASH_DIGITS = 12
# A service in one of these states may still go back to its previous spec.
UNDER_WAY = ("updating", "paused", "rollback_started", "rollback_paused")
# Bytes that Swarm no longer takes: swarmkit, manager/controlapi, MaxSecretSize and MaxConfigSize.
SECRET_LIMIT, CONFIG_LIMIT = 500 * 1024, 1000 * 1024

# What a secret or config holds, fit for JSON: a text, or {base64, template_driver if it has one}.
Content = Union[str, dict[str, str]]


def content_of(data: bytes, template_driver: str = "") -> Content:
    """These bytes as a text where that says it all."""
    if not template_driver:
        with contextlib.suppress(UnicodeDecodeError):
            return data.decode()
    driver = {"template_driver": template_driver} if template_driver else {}
    return {"base64": base64.b64encode(data).decode(), **driver}


def _is_encoded(value: Any) -> bool:
    return isinstance(value, Mapping) and set(value) - {"template_driver"} == {"base64"}


def content_bytes(value: Any) -> bytes:
    """What Swarm stores of a Content; any other value counts as its text. Raises ValueError."""
    return base64.b64decode(value["base64"]) if _is_encoded(value) else str(value).encode()


def template_driver(value: Any) -> str:
    """The driver that fills in a Content for each task, or an empty text."""
    return str(value.get("template_driver") or "") if _is_encoded(value) else ""


def full_name(stack: str, name: str, key: str, value: Any, kind: str = "secret") -> str:
    """`<stack>_<name>_<hash>`: a keyed hash of name and value, so that nobody without the key can
    try out passwords against it (docker_secret's own label can be tried). Of a config's name as
    much stays as Swarm has room for; a secret is looked up by its name, so all of it must fit.

    Raises ValueError, "problem: remedy", when Swarm would not take the name or the value.
    """
    data, driver = content_bytes(value), template_driver(value)
    head = f"{name} {driver}" if driver else name
    code = hmac.new(key.encode(), f"{head}\0".encode() + data, hashlib.sha256).hexdigest()
    room = NAME_LIMIT - len(f"{stack}__") - HASH_DIGITS if kind == "config" else len(name)
    full = f"{stack}_{name[: max(room, 1)]}_{code[:HASH_DIGITS]}"
    if not NAME_PATTERN.fullmatch(name):
        raise ValueError(
            f"{name!r} cannot be a name in Swarm: use letters, digits, '.', '_' and '-'."
        )
    if len(full) > NAME_LIMIT:
        raise ValueError(
            f"{full} has {len(full)} characters, Swarm allows {NAME_LIMIT}: shorten the name "
            f"{name!r} or the stack's."
        )
    if not data:
        raise ValueError(f"{name} is empty: give it a value.")
    return full


def full_names(
    stack: str,
    values: Mapping[str, Any],
    key: str,
    adopted: Mapping[str, str] | None = None,
    kind: str = "secret",
) -> dict[str, str]:
    """The full name by short name, of {short name: value}. Raises ValueError as full_name does.

    `adopted` has the names that somebody else gave, by those of full_name that they stand for.
    """
    made = {name: full_name(stack, name, key, value, kind) for name, value in values.items()}
    return {name: (adopted or {}).get(full, full) for name, full in made.items()}


def short_name(stack: str, full: str) -> str | None:
    """The short name in a full one, or None for what is no name of full_name's."""
    found = re.fullmatch(rf"{re.escape(stack)}_(.+)_[0-9a-f]{{{HASH_DIGITS}}}", full)
    return found[1] if found else None


def labels(stack: str, kind: str, name: str) -> dict[str, str]:
    """The labels by which a stack's objects are found again; `docker stack rm` knows the first."""
    return {"com.docker.stack.namespace": stack, f"monsterstack.swarm.{kind}": name}


def used_names(services: Collection[Mapping[str, Any]], kind: str) -> set[str]:
    """Names of the secrets or configs that any service mounts, or may mount again: until an update
    has ended, Swarm can put back what was before it."""
    key, name = ("Secrets", "SecretName") if kind == "secret" else ("Configs", "ConfigName")
    specs = [service["Spec"] for service in services]
    specs += [
        service["PreviousSpec"]
        for service in services
        if (service.get("UpdateStatus") or {}).get("State") in UNDER_WAY
        and service.get("PreviousSpec")
    ]
    return {
        reference[name]
        for spec in specs
        for reference in (spec["TaskTemplate"].get("ContainerSpec") or {}).get(key) or []
    }


def obsolete(
    objects: Iterable[Mapping[str, Any]], used: set[str], kind: str, keep: Iterable[str]
) -> dict[str, str]:
    """Those of our objects that nobody needs any more, as {id: name}."""
    needed = used | set(keep)
    return {
        item["ID"]: item["Spec"]["Name"]
        for item in objects
        if f"monsterstack.swarm.{kind}" in (item["Spec"].get("Labels") or {})
        and item["Spec"]["Name"] not in needed
    }
