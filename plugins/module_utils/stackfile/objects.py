# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Name a stack's secrets and configs by their content, without revealing the content."""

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
# Swarm rejects this many bytes or more (swarmkit, manager/controlapi, Max{Secret,Config}Size).
SECRET_LIMIT, CONFIG_LIMIT = 500 * 1024, 1000 * 1024

# The content of a secret or config as JSON: a string, or {base64, optional template_driver}.
# The latter may have labels too, under keys that begin with LABEL_PREFIX.
Content = Union[str, dict[str, str]]
LABEL_PREFIX = "monsterstack.swarm."


def content_of(data: bytes, template_driver: str = "") -> Content:
    """Return bytes as Content: a string if they are UTF-8 and have no template driver."""
    if not template_driver:
        with contextlib.suppress(UnicodeDecodeError):
            return data.decode()
    driver = {"template_driver": template_driver} if template_driver else {}
    return {"base64": base64.b64encode(data).decode(), **driver}


def _is_encoded(value: Any) -> bool:
    return isinstance(value, Mapping) and (
        set(value) - {"template_driver", *content_labels(value)} == {"base64"}
    )


def labelled(content: Content, added: Mapping[str, str]) -> Content:
    """Return a Content with labels for its object. They do not change the object's name."""
    if isinstance(content, str):
        content = {"base64": base64.b64encode(content.encode()).decode()}
    return {**content, **added}


def content_labels(value: Any) -> dict[str, str]:
    """Return the labels that `labelled` has added."""
    entries = value.items() if isinstance(value, Mapping) else ()
    return {key: text for key, text in entries if str(key).startswith(LABEL_PREFIX)}


def content_bytes(value: Any) -> bytes:
    """Return the bytes of a Content, or of any other value as a string. Raises ValueError."""
    return base64.b64decode(value["base64"]) if _is_encoded(value) else str(value).encode()


def template_driver(value: Any) -> str:
    """The driver that fills in a Content for each task, or an empty text."""
    return str(value.get("template_driver") or "") if _is_encoded(value) else ""


def full_name(stack: str, name: str, key: str, value: Any, kind: str = "secret") -> str:
    """Return `<stack>_<name>_<hash>`. The hash of name and value is keyed, so passwords cannot be
    guessed from it, as they can from docker_secret's label. A config's name is truncated to fit; a
    secret is looked up by its name, so the whole name must fit.

    Raises ValueError, "problem: remedy", if Swarm would reject the name or the value.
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
    """Map {short name: value} to {short name: full name}. Raises ValueError like full_name.

    `adopted` maps a generated name to the name of an adopted object that is used instead.
    """
    made = {name: full_name(stack, name, key, value, kind) for name, value in values.items()}
    return {name: (adopted or {}).get(full, full) for name, full in made.items()}


def short_name(stack: str, full: str) -> str | None:
    """Extract the short name from a result of full_name; return None for any other name."""
    found = re.fullmatch(rf"{re.escape(stack)}_(.+)_[0-9a-f]{{{HASH_DIGITS}}}", full)
    return found[1] if found else None


def labels(stack: str, kind: str, name: str) -> dict[str, str]:
    """Return the labels that identify a stack's object; `docker stack rm` uses the first."""
    return {"com.docker.stack.namespace": stack, f"monsterstack.swarm.{kind}": name}


def used_names(services: Collection[Mapping[str, Any]], kind: str) -> set[str]:
    """Return the names of the secrets or configs that services mount or may mount again: until an
    update has ended, Swarm can roll back to the previous spec."""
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
    """Return {id: name} of the collection's objects that are neither used nor kept."""
    needed = used | set(keep)
    return {
        item["ID"]: item["Spec"]["Name"]
        for item in objects
        if f"monsterstack.swarm.{kind}" in (item["Spec"].get("Labels") or {})
        and item["Spec"]["Name"] not in needed
    }
