# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Convert the dataclasses of a release to and from the JSON that Ansible passes between tasks.

A field holds JSON data, an enum or another dataclass, and may be optional. Lists and dictionaries
hold only JSON data.
"""

from __future__ import annotations

import sys
from collections.abc import Mapping
from dataclasses import fields, is_dataclass
from enum import Enum, EnumMeta
from typing import Any, TypeVar, cast, get_args

T = TypeVar("T")


def encode(instance: Any) -> dict[str, Any]:
    """Return the fields of a dataclass as JSON data. Lists and dictionaries are not copied."""
    return {field.name: _encode_value(getattr(instance, field.name)) for field in fields(instance)}


def decode(cls: type[T], data: Mapping[str, Any]) -> T:
    """Build a dataclass from JSON data, ignoring unknown keys such as Ansible's `changed`.

    Raises TypeError for a missing field, and ValueError for a value that an enum does not have.
    """
    kinds = {field.name: _field_class(cls, field.type) for field in fields(cast("Any", cls))}
    return cls(**{key: _decode_value(kinds[key], data[key]) for key in kinds if key in data})


def _field_class(cls: type, annotation: Any) -> Any:
    """Return X for the annotations `X` and `X | None`."""
    if isinstance(annotation, str):  # on the nodes, where Python 3.9 cannot evaluate `X | None`
        return vars(sys.modules[cls.__module__]).get(annotation.removesuffix(" | None"))
    parts = get_args(annotation)
    return parts[0] if parts[1:] == (type(None),) else annotation


def _encode_value(value: Any) -> Any:
    if isinstance(value, Enum):
        return value.value
    return encode(value) if is_dataclass(value) else value


def _decode_value(kind: Any, value: Any) -> Any:
    if value is None or not isinstance(kind, type):
        return value
    if isinstance(kind, EnumMeta):
        return kind(value)
    return decode(kind, value) if is_dataclass(kind) else value
