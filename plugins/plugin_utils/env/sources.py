# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the line from which each service gets each of its variables and build arguments."""

import os
import re
from collections.abc import Collection, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field, replace
from enum import Enum, auto
from functools import cached_property
from pathlib import Path
from typing import Any

from ...module_utils.dialect.files import Interpolation
from ...module_utils.stackfile import go_templates, yaml_parser
from ...module_utils.stackfile.definition_data import OVERRIDE
from ...module_utils.stackfile.dotenv import Entry
from ...module_utils.stackfile.schema import as_list, as_mapping, pairs, source_of
from ...module_utils.stackfile.values import profiles_of
from ...module_utils.stackfile.yaml_parser import Node
from ..stackfile import env_files, env_text
from ..stackfile.env_files import Stored
from ..stackfile.plain_stacks import PlainStack

ENVIRONMENT, ARGUMENTS = ("environment",), ("build", "args")
_VARIABLE = re.compile(r"\$(?:\$|\{?([A-Za-z_]\w*))")
_REPLACING = ("!reset", "!override")


class Source(Enum):
    ENV_FILE = auto()  # from the vault, if that has a copy
    OVERRIDE_FILE = auto()
    COMPOSE_FILE = auto()
    INVENTORY = auto()
    RELEASE = auto()  # a key of definition.yml adds it


@dataclass(frozen=True)
class Setting:
    """One variable of a service under the keys `part`, or in a file that it mounts.

    `file` is a path from the project's root. `uses` are the variables in a Compose file's entry.
    """

    service: str
    name: str
    part: tuple[str, ...]
    value: str | None = field(repr=False)
    source: Source
    file: str = ""
    line: int = 0
    uses: tuple[str, ...] = ()

    @property
    def place(self) -> str:
        return f"{self.file}:{self.line}"


class Sources:
    """The settings of a stack that was read from `stored`. `given` is the inventory's NAME_env.

    A stack with errors has no rendered values, so its files count as they are written.
    """

    def __init__(self, plain: PlainStack, stored: Stored, given: Mapping[str, str]) -> None:
        self.plain, self.stored, self.given = plain, stored, given
        self.dotenv = stored.key(plain.env_files[0].path)
        self.bodies: dict[str, Mapping[str, Any]] = {}
        for document in plain.project.documents.values():
            for name, body in as_mapping(document.get("services")).items():
                self.bodies[name] = {**self.bodies.get(name, {}), **as_mapping(body)}
        self._rendered = as_mapping(plain.read.document.get("services"))
        self.services = [
            name
            for name, body in self.bodies.items()
            if (name in self._rendered if self._rendered else not profiles_of(body))
        ]
        self._trees = {path: _tree(text) for path, text in plain.project.texts.items()}

    @cached_property
    def settings(self) -> list[Setting]:
        return [one for name in self.services for one in self.of_service(name)]

    def of_service(self, service: str, without: Collection[Setting] = ()) -> list[Setting]:
        """Return a service's settings, as if the entries `without` were deleted."""
        skipped = {(one.file, one.part, one.name) for one in without}
        found: dict[tuple[tuple[str, ...], str], Setting] = {}
        values = {part: self._values(service, part) for part in (ENVIRONMENT, ARGUMENTS)}
        for part in values:
            for written in self._written(service, part):
                if (written.file, part, written.name) not in skipped:
                    value = values[part].get(written.name, written.value)
                    found.setdefault(
                        (part, written.name), self._passed(replace(written, value=value))
                    )
        for key in self.files_of(service):
            for name, entry in self._entries[key].items():
                value = values[ENVIRONMENT].get(name, entry.value)
                own = Setting(service, name, ENVIRONMENT, value, Source.ENV_FILE, key, entry.line)
                is_given = key == self.dotenv and self.given.get(name, 0) == value != entry.value
                if is_given or (entry.value is None and name in self.given):
                    own = replace(own, source=Source.INVENTORY)
                found.setdefault((ENVIRONMENT, name), own)
        for name, value in values[ENVIRONMENT].items() if not without else ():
            added = Setting(service, name, ENVIRONMENT, value, Source.RELEASE)
            found.setdefault((ENVIRONMENT, name), added)
        return list(found.values())

    def files_of(self, service: str) -> list[str]:
        """Return the env files that a service gets whole or mounts, the one that wins first."""
        plain, named = self.plain, list[object]()
        for path, document in plain.project.documents.items():
            if ("services", service, "env_file") in plain.project.replaced.get(path, ()):
                named = []
            body = as_mapping(as_mapping(document.get("services")).get(service))
            named += [as_mapping(one).get("path", one) for one in as_list(body.get("env_file"))]
        filled = (Interpolation().fill(str(one), plain.values, escape=False) for one in named)
        keys = [self.stored.key(plain.beside / os.path.expanduser(one)) for one in filled][::-1]
        for section in ("secrets", "configs"):
            files = self.stored.files_of(plain.read.document, section, plain.beside)
            used = map(source_of, as_list(as_mapping(self._rendered.get(service)).get(section)))
            keys += [files[name] for name in used if name in files]
        return [key for key in dict.fromkeys(keys) if key in self._entries]

    def mentions(self, service: str, name: str) -> bool:
        """Return whether a service has `${name}` in one of its keys."""
        passed = (one.uses for one in self._written(service, ENVIRONMENT))
        texts = (text for _path, node in self._nodes(service) for text in _scalars(node))
        return any(name in uses for uses in (*passed, *map(_uses, texts)))

    @cached_property
    def _entries(self) -> dict[str, dict[str, Entry]]:
        found: dict[str, dict[str, Entry]] = {}
        for file in (one for one in self.plain.value_files if one.format.has_variables):
            key = self.stored.key(file.path)
            found[key] = {}
            with suppress(OSError, ValueError):  # the stack's reader reports it
                text = env_files.decoded(self.stored.read(file.path), key)
                found[key] = {one.name: one for one in env_text.entries(text, file.format)}
        return found

    def _passed(self, setting: Setting) -> Setting:
        """Follow an entry such as `NAME: ${NAME}` to the inventory or to .env."""
        if setting.name not in setting.uses:
            return setting
        if setting.name in self.given:
            return replace(setting, source=Source.INVENTORY)
        if entry := self._entries[self.dotenv].get(setting.name):
            return replace(setting, source=Source.ENV_FILE, file=self.dotenv, line=entry.line)
        return setting

    def _values(self, service: str, part: tuple[str, ...]) -> dict[str, str | None]:
        given = as_mapping(self._rendered.get(service)).get("environment")
        if part == ARGUMENTS:
            given = as_mapping(self.plain.read.builds.get(service)).get("args")
        return {
            name: None if value is None else str(value).replace(go_templates.ESCAPED, "{{")
            for name, value in pairs(given).items()
        }

    def _written(self, service: str, part: tuple[str, ...]) -> Iterator[Setting]:
        """Yield the entries in the Compose files, those that win first."""
        reset: set[str] = set()
        for path, body in self._nodes(service):
            nodes = [body]
            for key in part:
                nodes.append(_child(nodes[-1], key))
            kind = Source.OVERRIDE_FILE if Path(path).name == OVERRIDE else Source.COMPOSE_FILE
            for name, text, node in entries_of(nodes[-1]):
                reset |= {name} if node.tag == "!reset" else set()
                if name not in reset:
                    uses = (name,) if text is None else _uses(text)
                    key = self.stored.key(path)
                    yield Setting(service, name, part, text, kind, key, node.line, uses)
            if any(node.tag in _REPLACING for node in nodes):
                return

    def _nodes(self, service: str) -> Iterator[tuple[str, Node]]:
        """Yield a service in each file and then what it extends, the file that wins first."""
        for first in reversed(self.plain.project.documents):
            path, name, seen = first, service, set()
            while (path, name) not in seen:
                seen.add((path, name))
                node = _child(_child(self._trees.get(path), "services"), name)
                yield path, node
                extends = _child(node, "extends")
                base = _child(extends, "service").value or extends.value
                name = base if base and isinstance(base, str) else name
                if file := _child(extends, "file").value:
                    file = Interpolation().fill(str(file), self.plain.values, escape=False)
                    path = os.path.normpath(Path(path).parent / file)


def entries_of(node: Node) -> Iterator[tuple[str, str | None, Node]]:
    """Yield (name, text, node) of a mapping or of a list of NAME=VALUE. A name alone has None."""
    if isinstance(node.value, dict):
        for name, inner in node.value.items():
            is_null = inner.plain and inner.value in ("", "~", "null")
            yield name, None if is_null else str(inner.value), inner
    for inner in node.value if isinstance(node.value, list) else ():
        name, equals, text = str(inner.value).partition("=")
        yield name, text if equals else None, inner


def _tree(text: str) -> Node | None:
    with suppress(yaml_parser.YamlError):
        return yaml_parser.parse(text)
    return None


def _child(node: Node | None, key: str) -> Node:
    children = node.value if node and isinstance(node.value, dict) else {}
    return children.get(key) or Node("", 0)


def _scalars(node: Node) -> Iterator[str]:
    if isinstance(node.value, str):
        yield node.value
        return
    for inner in node.value.values() if isinstance(node.value, dict) else node.value:
        yield from _scalars(inner)


def _uses(text: str) -> tuple[str, ...]:
    return tuple(dict.fromkeys(filter(None, _VARIABLE.findall(text))))
