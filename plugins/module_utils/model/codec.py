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
from typing import Any, TypeVar, Union, cast, get_args, get_origin

T = TypeVar("T")


def encode(instance: Any) -> dict[str, Any]:
    """Return the fields of a dataclass as JSON data. Lists and dictionaries are not copied."""
    return {field.name: _encode_value(getattr(instance, field.name)) for field in fields(instance)}


def decode(cls: type[T], data: Mapping[str, Any]) -> T:
    """Build a dataclass from JSON data, ignoring unknown keys such as Ansible's `changed`.

    Raises TypeError for a missing field, and ValueError for a value that an enum does not have.
    """
    values = {}
    for field in fields(cast("Any", cls)):
        if field.name in data:
            values[field.name] = _decode_value(_field_class(cls, field.type), data[field.name])
    return cls(**values)


def _field_class(cls: type, annotation: Any) -> Any:
    """Return X for the annotations `X` and `X | None`."""
    if isinstance(annotation, str):
        # Python 3.9 cannot evaluate `X | None`, so the nodes' code has annotations as text.
        return vars(sys.modules[cls.__module__]).get(annotation.removesuffix(" | None"))
    if get_origin(annotation) is Union and get_args(annotation)[1:] == (type(None),):
        return get_args(annotation)[0]
    return annotation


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
