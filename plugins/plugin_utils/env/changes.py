# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan `monsterstack env`: which file gets a value, and whether a service would see it."""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path

from ...module_utils.lint.swarmkit import long_variables
from ...module_utils.model.redaction import HIDDEN, SHORTEST_ALONE
from ...module_utils.release.values_only import without_values
from ...module_utils.stackfile.definition import inventory_variable
from ...module_utils.stackfile.definition_data import ENV
from ...module_utils.stackfile.dotenv import Entry
from ...module_utils.stackfile.schema import as_mapping
from ..stackfile import env_files, env_text
from ..stackfile.env_files import Stored
from ..stackfile.env_text import Format
from ..stackfile.plain_stacks import PlainStack
from . import local_edits

Texts = Mapping[str, str]  # by the files' paths from the project's root
_PROBE = "monsterstack-probe"


@dataclass
class Change:
    """The new texts of the files that change, and warnings for the user."""

    texts: dict[str, str] = field(default_factory=dict)
    warnings: list[str] = field(default_factory=list)


class Values:
    """A stack's files with values. Its methods raise OSError and ValueError.

    `given` is the inventory's NAME_env, and `render` reads the stack with other texts of files.
    """

    def __init__(
        self, stack: str, stored: Stored, given: Texts, render: Callable[[Texts], PlainStack]
    ) -> None:
        self.stack, self.stored, self.given, self._render = stack, stored, given, render
        self.plain = render({})
        self.files = {stored.key(file.path): file for file in self.plain.value_files}
        # While the stack has errors, it does not name all of its files.
        for key in stored.texts if self.plain.read.findings else ():
            self.files.setdefault(key, env_files.mounted_file(stored.root / key, stored))

    def text(self, key: str) -> str:
        """Return the text that releases read; that of a missing file is empty."""
        path = self.files[key].path
        return env_files.decoded(self.stored.read(path), key) if self.stored.is_file(path) else ""

    def named(self, typed: str, folder: Path) -> str:
        """Return the key of a file that was typed in `folder`, or the only one to edit."""
        if not typed:
            keys = [key for key in self._with_variables() if self._exists(key)]
            if len(keys) > 1:
                raise ValueError(f"Name one of these with --file: {', '.join(keys)}.")
            return next(iter(keys or self.files))
        for key in (self.stored.key(folder / typed), os.path.normpath(typed)):
            if key in self.files:
                return key
        raise ValueError(f"--file: {self.stack} reads only {', '.join(self.files)}.")

    def listing(self, only: str, shows: bool) -> Iterator[str]:
        """Yield the lines of `env list`, for all files or `only` one."""
        for key in [only] if only else filter(self._exists, self.files):
            file, is_stored = self.files[key], key in self.stored.texts
            if not only and file.format is Format.TEXT and not is_stored:
                continue
            yield f"# {key}, {'in the vault' if is_stored else 'on the disk'}"
            if not file.format.has_variables:
                content = self.stored.read(file.path).decode(errors="replace")
                yield content.removesuffix("\n") if shows else HIDDEN
                continue
            for entry in self._entries(key, text := self.text(key)):
                value = text[slice(*entry.span)] if shows else entry.value and HIDDEN
                yield entry.name if entry.value is None else f"{entry.name}={value}"
        if self.given and not only:
            yield f"# {inventory_variable(self.stack, 'env')} in the inventory; it overrides .env"
            for name, value in self.given.items():
                yield f"{name}={value if shows else value and HIDDEN}"

    def set(self, values: Texts, only: str) -> Change:
        change = Change()
        for name, value in values.items():
            keys = [only] if only else self._places(name)
            if not any(self._reaches(name, key) for key in keys):
                if name in self.given:
                    raise ValueError(f"{self._overridden(name)} Change it or take it out there.")
                change.warnings.append(
                    f"no service gets {name} from {', '.join(keys)}. Pass it under `environment` "
                    f"in the Compose file: {name}: ${{{name}}}"
                )
            for key in keys:
                text = change.texts.get(key, self.text(key))
                change.texts[key] = self._assigned(key, text, name, value)
        return self._checked(change, list(values))

    def unset(self, names: list[str], only: str) -> Change:
        change = Change()
        for name in names:
            keys = [key for key in self._defining(name) if only in ("", key)]
            if not keys and name in self.given:
                raise ValueError(f"{self._overridden(name)} Take it out there.")
            change.warnings += [] if keys else [f"{name} is not set."]
            for key in keys:
                text = change.texts.get(key, self.text(key))
                change.texts[key] = env_text.without(text, name, self.files[key].format)
        return self._checked(change, names)

    def replace(self, key: str, text: str) -> Change:
        self._entries(key, text)
        names: list[str] = []
        with suppress(ValueError):  # the edit may correct the file
            names = env_text.differing_names(self.text(key), text, self.files[key].format)
        return self._checked(Change({key: text}), names)

    def imported(self, texts: Texts, names: list[str]) -> Change:
        return self._checked(Change(dict(texts)), names)

    def needs_whole_release(self, texts: Texts) -> bool:
        """Return whether new texts change more than `values_only` releases, such as a build."""
        before, after = self.plain.read, self._render(texts).read
        is_alike = without_values(before.document) == without_values(after.document)
        return not is_alike or before.builds != after.builds

    def changes_definition(self, texts: Texts, definition: str) -> bool:
        """Return whether the text of definition.yml reads a variable that `texts` change."""
        read = set(re.findall(rf"\b{ENV}\W+(?:get\W+)?(\w+)", definition))
        return any(read.intersection(self._changed_names(key, text)) for key, text in texts.items())

    def describe(self, key: str, text: str) -> str:
        """Name the variables that a file's new text changes, as in `A, B in .env`, or the file."""
        return local_edits.describe(key, self._changed_names(key, text))

    def _changed_names(self, key: str, text: str) -> list[str]:
        with suppress(ValueError):  # the old text may be invalid
            return env_text.differing_names(self.text(key), text, self.files[key].format)
        return []

    def _exists(self, key: str) -> bool:
        return self.stored.is_file(self.files[key].path)

    def _with_variables(self) -> list[str]:
        return [key for key, file in self.files.items() if file.format.has_variables]

    def _entries(self, key: str, text: str) -> list[Entry]:
        try:
            return env_text.entries(text, self.files[key].format)
        except ValueError as problem:
            raise ValueError(f"{key}: {problem}. Correct it with `env edit`.") from None

    def _defining(self, name: str) -> dict[str, str]:
        """Return a variable's value in each file that gives it one."""
        return {
            key: entry.value
            for key in self._with_variables()
            for entry in self._entries(key, self.text(key))
            if entry.name == name and entry.value is not None
        }

    def _places(self, name: str) -> list[str]:
        """Return the files that have a variable, and one that passes it on if none of them does."""
        defining = self._defining(name)
        if len(set(defining.values())) > 1:
            text = f"{name} has different values in {', '.join(defining)}."
            raise ValueError(f"{text} Name one of them with --file.")
        if any(self._reaches(name, key) for key in defining):
            return list(defining)
        dotenv, *others = self._with_variables()
        if name in self.given or self._reaches(name, dotenv):
            return list(dict.fromkeys([*defining, dotenv]))
        reaching = [key for key in others if self._reaches(name, key)]
        if len(reaching) > 1:
            raise ValueError(f"Name the file for {name} with --file: {', '.join(reaching)}.")
        return [*defining, *reaching] or [dotenv]

    def _reaches(self, name: str, key: str) -> bool:
        """Return whether a variable of a file changes the stack. With errors, that is assumed."""
        probed = self._render({key: self._assigned(key, self.text(key), name, _PROBE)})
        return bool(probed.read.findings) or _released(probed) != _released(self.plain)

    def _assigned(self, key: str, text: str, name: str, value: str) -> str:
        file = self.files[key]
        if not file.format.has_variables:
            raise ValueError(f"{key} has no variables. Leave the name out to replace its content.")
        try:
            return env_text.with_value(text, name, value, file.formats)
        except ValueError as problem:
            raise ValueError(f"{key}: {problem}.") from None

    def _overridden(self, name: str) -> str:
        variable = inventory_variable(self.stack, "env")
        return f"{variable} in the inventory sets {name}, and overrides .env."

    def _checked(self, change: Change, names: list[str]) -> Change:
        """Drop the unchanged files, reject new errors, and add the warnings about `names`."""
        change.texts = {key: text for key, text in change.texts.items() if text != self.text(key)}
        if not _problems(self.plain) and (found := _problems(self._render(change.texts))):
            raise ValueError("\n".join(["A release would fail:", *found]))
        for name in names:
            change.warnings += [self._overridden(name)] if name in self.given else []
            with suppress(ValueError):  # another file is invalid
                if others := list(self._repeating(name, change.texts)):
                    text = f"the old value of {name} is still in {', '.join(others)}."
                    change.warnings.append(text)
        return change

    def _repeating(self, name: str, texts: Texts) -> Iterator[str]:
        """Yield the variables that keep a replaced value, such as a password in a URL."""
        old = {value for key, value in self._defining(name).items() if key in texts}
        after = [
            (key, entry)
            for key in self._with_variables()
            for entry in self._entries(key, texts.get(key, self.text(key)))
        ]
        old -= {entry.value for key, entry in after if entry.name == name and key in texts}
        for key, entry in after:
            is_replaced = entry.name == name and key in texts
            repeats = any(len(one) >= SHORTEST_ALONE and one in (entry.value or "") for one in old)
            if repeats and not is_replaced:
                yield f"{entry.name} ({key})"


def _problems(plain: PlainStack) -> list[str]:
    """Return why a release of these values would fail."""
    too_long = [
        f"service {name}: {text}. {remedy}"
        for name, body in as_mapping(plain.read.document.get("services")).items()
        for text, remedy in long_variables(as_mapping(body))
    ]
    return [*map(str, plain.read.findings), *too_long]


def _released(plain: PlainStack) -> object:
    read = plain.read
    return read.document, read.secrets, read.configs, read.builds, read.build_secrets, read.findings
