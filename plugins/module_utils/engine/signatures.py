# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Call a function with a task's arguments. Its signature is their only description.

The task gives the keyword-only parameters, and the caller provides the others by their names.
"""

from __future__ import annotations

import ast
import inspect
import sys
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import fields, is_dataclass
from enum import Enum, EnumMeta
from functools import cache
from pathlib import Path
from types import SimpleNamespace
from typing import Annotated, Any, Literal, TypeVar, Union, get_args, get_origin, get_type_hints

from ansible.module_utils.common.parameters import DEFAULT_TYPE_VALIDATORS
from ansible.module_utils.secrets import register_secrets

T = TypeVar("T")
Secret = Annotated[T, "secret"]  # Ansible masks each text in the value, as it does for no_log
Function = Callable[..., object]
NoneType = type(None)  # Python 3.9 has no name for it
SCALARS = (str, int, float, bool)
CONTAINERS = {list: list, Sequence: list, Collection: list, tuple: tuple, frozenset: frozenset}


class _Empty(dict[Any, Any]):
    """pylint rejects a plain dictionary as a default, and JSON rejects a mapping proxy."""


EMPTY: Mapping[Any, Any] = _Empty()


class CallError(Exception):
    """Fails the task with these lines. `result` has further keys of the task's result."""

    def __init__(self, *lines: str, **result: object) -> None:
        super().__init__("\n".join(lines))
        self.result = result


def invoke(
    function: Function, provided: Mapping[str, Callable[[], object]], arguments: Mapping[str, Any]
) -> dict[str, Any]:
    """Return the task's result. The function returns a dataclass, a mapping or nothing."""
    kinds = keywords(function)
    problems = [f"{name} is unknown" for name in arguments if name not in kinds]
    problems += [f"{name} is missing" for name in required(function) if name not in arguments]
    values = {}
    for name in arguments.keys() & kinds.keys():
        try:
            values[name] = decode(kinds[name], arguments[name])
        except (TypeError, ValueError):  # their texts have the value, which may be secret
            problems.append(f"{name} is not of the type {function.__annotations__[name]}")
    if problems:
        raise CallError(f"the arguments of {function.__name__}: {', '.join(sorted(problems))}")
    leading = [name for name in inspect.signature(function).parameters if name not in kinds]
    result = function(*(provided[name]() for name in leading), **values)
    return {"changed": False, **encode(result or {})}


def keywords(function: Function) -> dict[str, Any]:
    """Return the type of each argument that a task may give."""
    given = {item.name: item.annotation for item in _keyword_parameters(function)}
    return evaluated(given, function.__globals__)


def required(function: Function) -> list[str]:
    return [item.name for item in _keyword_parameters(function) if item.default is item.empty]


def _keyword_parameters(function: Function) -> list[inspect.Parameter]:
    parameters = inspect.signature(function).parameters.values()
    return [item for item in parameters if item.kind is item.KEYWORD_ONLY]


@cache
def field_types(cls: Any) -> dict[str, Any]:
    annotations = {field.name: field.type for field in fields(cls) if field.init}
    return evaluated(annotations, vars(sys.modules[cls.__module__]))


def evaluated(annotations: Mapping[str, Any], scope: dict[str, Any]) -> dict[str, Any]:
    """Return the types that annotations name."""
    rewritten = {
        name: ast.unparse(_Unions().visit(ast.parse(kind))) if isinstance(kind, str) else kind
        for name, kind in annotations.items()
    }
    holder = SimpleNamespace(__annotations__=rewritten)
    return get_type_hints(holder, scope, {"Union": Union}, include_extras=True)


class _Unions(ast.NodeTransformer):
    """Rewrites `X | Y`, which Python 3.9 cannot evaluate."""

    def visit_BinOp(self, node: ast.BinOp) -> ast.AST:
        parts = ast.Tuple([self.visit(node.left), self.visit(node.right)], ast.Load())
        return ast.Subscript(ast.Name("Union", ast.Load()), parts, ast.Load())


def decode(kind: Any, value: Any) -> Any:
    """Convert JSON data as an argument spec does. Raises TypeError or ValueError.

    A dataclass ignores unknown keys, such as `changed` in a registered result.
    """
    origin, parts = get_origin(kind), get_args(kind)
    if origin is Annotated:
        register_secrets(_texts(value))
        return decode(parts[0], value)
    if origin is Union:
        others = [part for part in parts if part is not NoneType]
        return value if value is None or len(others) > 1 else decode(others[0], value)
    if origin in (dict, Mapping):
        mapping = DEFAULT_TYPE_VALIDATORS["dict"](value)
        return {key: decode(parts[1], item) for key, item in mapping.items()}
    if origin in CONTAINERS:
        items = value if isinstance(value, tuple) else DEFAULT_TYPE_VALIDATORS["list"](value)
        is_record = origin is tuple and parts[-1] is not Ellipsis
        kinds = parts if is_record else parts[:1] * len(items)
        if len(kinds) != len(items):
            raise ValueError(f"{len(kinds)} items are needed")
        return CONTAINERS[origin](map(decode, kinds, items))
    if origin is Literal:
        return parts[parts.index(value)]
    return _decode_class(kind, value)


def _decode_class(kind: Any, value: Any) -> Any:
    if kind is str and isinstance(value, (Mapping, list)):
        raise TypeError("Ansible would turn a container into its text")
    if kind in SCALARS:
        is_kept = kind is float and isinstance(value, int)  # JSON would store a fraction
        return value if is_kept else DEFAULT_TYPE_VALIDATORS[kind.__name__](value)
    if kind is Path:
        if not value:
            raise ValueError("an empty path would mean the current folder")
        return Path(DEFAULT_TYPE_VALIDATORS["path"](value))
    if isinstance(kind, EnumMeta):
        return kind(value)
    if isinstance(kind, type) and is_dataclass(kind):
        data, kinds = DEFAULT_TYPE_VALIDATORS["dict"](value), field_types(kind)
        return kind(**{name: decode(kinds[name], data[name]) for name in kinds if name in data})
    return value


def _texts(value: Any) -> Iterator[str]:
    if isinstance(value, (Mapping, list, tuple)):
        for item in value.values() if isinstance(value, Mapping) else value:
            yield from _texts(item)
    elif value and value is not True:
        yield str(value)


def encode(value: Any) -> Any:
    """Convert dataclasses, enums and paths to JSON data."""
    if isinstance(value, Enum):
        return value.value
    if isinstance(value, dict):
        return {key: encode(item) for key, item in value.items()}
    if isinstance(value, (list, tuple)):
        return list(map(encode, value))
    if is_dataclass(value):
        return {field.name: encode(getattr(value, field.name)) for field in fields(value)}
    return str(value) if isinstance(value, Path) else value
