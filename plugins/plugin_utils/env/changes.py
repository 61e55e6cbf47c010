# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan `monsterstack env`: which file gets a value, and whether a service would see it."""

import os
import re
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Self

from ...module_utils.lint.swarmkit import long_variables
from ...module_utils.model.api import Api
from ...module_utils.model.redaction import HIDDEN, SHORTEST_ALONE, URL_PASSWORD
from ...module_utils.release.values_only import without_values
from ...module_utils.stackfile.definition import inventory_variable
from ...module_utils.stackfile.definition_data import ENV
from ...module_utils.stackfile.dotenv import Entry
from ...module_utils.stackfile.schema import as_mapping
from ..stackfile import env_files, env_text
from ..stackfile.env_files import Stored
from ..stackfile.env_text import Format
from ..stackfile.plain_stacks import PlainStack
from . import listing, local_edits, reach, secret_marks
from .database_accounts import Account, Renewal, accounts_of, renewals, texts_of, unescaped
from .local_edits import Difference
from .reach import Wanted
from .repeats import Repeats
from .sources import Setting, Source, Sources

Texts = Mapping[str, str]  # by the files' paths from the project's root
Ask = Callable[[str], bool]  # puts a question, and returns whether the user has agreed
_PROBE = "monsterstack-probe"


class UnreachedError(ValueError):
    """A change would miss a service. Without the `deletable` entries, if any, it would not."""

    def __init__(self, message: str, deletable: Sequence[Setting]) -> None:
        super().__init__(message)
        self.deletable = deletable


@dataclass
class Change:
    """The new texts of the files that change, and warnings and other lines for the user."""

    texts: dict[str, str] = field(default_factory=dict)
    warnings: list[str] = field(default_factory=list)
    lines: list[str] = field(default_factory=list)


class Values:
    """A stack's files with values. Its methods raise OSError and ValueError.

    `given` is the inventory's NAME_env, and `render` reads the stack with other texts of files.
    `routed` are the services with a route, and `places` has the file and line of a `given` name.
    """

    def __init__(
        self,
        stack: str,
        stored: Stored,
        given: Texts,
        render: Callable[[Texts], PlainStack],
        routed: Collection[str] = (),
        places: Mapping[str, tuple[Path, int]] | None = None,
    ) -> None:
        self.stack, self.stored, self.given, self._render = stack, stored, given, render
        self._routed, self._given_places = routed, places or {}
        self.plain = self._earlier = render({})
        self.files = {stored.key(file.path): file for file in self.plain.value_files}
        # While the stack has errors, it does not name all of its files.
        for key in stored.texts if self.plain.read.findings else ():
            self.files.setdefault(key, env_files.mounted_file(stored.root / key, stored))

    def follow(self, earlier: Self) -> None:
        """Judge changes against the stack as it was before an edit of the override file."""
        self._earlier = earlier.plain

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
        sources = self._sources({})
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
                line = entry.name if entry.value is None else f"{entry.name}={value}"
                yield line + listing.remark(sources, key, entry.name)
        if not only:
            yield from listing.written(sources, shows)
        if self.given and not only:
            yield f"# {inventory_variable(self.stack, 'env')} in the inventory; it overrides .env"
            for name, value in self.given.items():
                yield f"{name}={listing.shown(value, shows)}"

    def set(self, values: Texts, only: str, ask: Ask = lambda _question: False) -> Change:
        """Set variables, and put each new password into the other values that had the old one."""
        change, wanted = Change(), []
        repeats = Repeats(self._unclear(values, only), values, self._sources({}), ask)
        for name, value in {**values, **repeats.equal_secrets()}.items():
            keys = [only] if only and name in values else self._places(name)
            for key in keys:
                text = change.texts.get(key, self.text(key))
                change.texts[key] = self._assigned(key, text, name, value)
            wanted.append(self._wanted(name, keys, value))
        for key in self._with_variables():
            with suppress(ValueError):  # another file is invalid
                text = change.texts.get(key, self.text(key))
                for entry in reversed(self._entries(key, text)):
                    written = repeats.rewritten(entry.name, text[slice(*entry.span)])
                    text = text[: entry.span[0]] + written + text[entry.span[1] :]
                change.texts[key] = text
        change.texts = self.followed(change.texts, values)
        self._checked(change, wanted)
        had = {one.name for one in self._sources({}).settings}
        for one in (one for one in wanted if one.name not in had):
            if not any(self._reaches(one.name, key) for key in one.files):
                change.warnings.append(
                    f"no service gets {one.name} from {', '.join(one.files)}. Pass it under "
                    f"`environment` in the Compose file: {one.name}: ${{{one.name}}}"
                )
        return change

    def unset(self, names: list[str], only: str) -> Change:
        """With `only`, that file loses the variables, whatever else gives them to a service."""
        change, wanted = Change(), []
        had = {one.name for one in Sources(self._earlier, self.stored, self.given).settings}
        for name in names:
            keys = [key for key in self._defining(name) if only in ("", key)]
            is_unknown = not keys and (only or name not in had)
            change.warnings += [f"{name} is not set."] if is_unknown else []
            for key in keys:
                text = change.texts.get(key, self.text(key))
                change.texts[key] = env_text.without(text, name, self.files[key].format)
            wanted.append(self._wanted(name, [only] if only else self._with_variables(), None))
        return self._checked(change, wanted, must_reach=not only)

    def replace(self, key: str, text: str) -> Change:
        self._entries(key, text)
        return self.imported(self.followed({key: text}))

    def imported(self, texts: Texts) -> Change:
        files: dict[tuple[str, str | None], list[str]] = {}
        for key, text in texts.items():
            values = {entry.name: entry.value for entry in self._entries(key, text)}
            for name in self._changed_names(key, text):
                files.setdefault((name, values.get(name)), []).append(key)
        wanted = [self._wanted(name, keys, value) for (name, value), keys in files.items()]
        return self._checked(Change(dict(texts)), wanted)

    def with_texts(self, texts: Texts) -> Self:
        """Return the values as they would be with these texts."""
        stored, own = replace(self.stored, texts={**self.stored.texts, **texts}), dict(texts)
        return type(self)(
            self.stack, stored, self.given, lambda more: self._render({**own, **more})
        )

    def checked(self, texts: Texts) -> Change:
        """Return the change to these texts, unless a release of them would fail."""
        return self._checked(Change(dict(texts)), [])

    def rendered(self, texts: Texts) -> tuple[Api, dict[str, str]]:
        """Return the stack file as services get its values, and the texts of its secrets."""
        read = (self._render(texts) if texts else self.plain).read
        return unescaped(read.document), texts_of(read.secrets)

    def accounts(self, texts: Texts | None = None) -> list[Account]:
        return accounts_of(*self.rendered(texts or {}), self.stack)

    def renewals(self, texts: Texts) -> list[Renewal]:
        """Return the databases' passwords that new texts change."""
        before = self.accounts()
        return renewals(before, self.accounts(texts)) if before else []

    def readable_texts(self) -> dict[str, str]:
        texts = {}
        for key in self.files:
            with suppress(OSError, ValueError):  # a secret may be binary
                texts[key] = self.text(key)
        return texts

    def origins(self, service: str, value: str) -> list[str]:
        """Return the variables from which a service may get a value."""
        settings = [one for one in self._sources({}).of_service(service) if one.value == value]
        names = [name for one in settings for name in one.uses or [one.name]]
        equal = [name for name, text in self._all_values("").items() if text == value]
        return list(dict.fromkeys([*names, *equal]))

    def assigned(self, name: str, old: str, value: str) -> dict[str, str]:
        """Return the texts with a new value wherever a variable has the `old`, or else in .env."""
        keys = [key for key, text in self._defining(name).items() if text == old]
        return {
            key: self._assigned(key, self.text(key), name, value)
            for key in keys or self._with_variables()[:1]
        }

    def followed(self, texts: Texts, typed: Collection[str] = ()) -> dict[str, str]:
        """Put a database's new password into all values that have its old one, but the `typed`."""
        result = dict(texts)
        for renewal in self.renewals(texts):
            for key, before in (self.readable_texts() | result).items():
                with suppress(ValueError):  # another file is invalid
                    if (text := self._followed_file(key, before, renewal, typed)) != before:
                        result[key] = text
        return result

    def _followed_file(self, key: str, text: str, renewal: Renewal, typed: Collection[str]) -> str:
        if not self.files[key].format.has_variables:
            return renewal.followed(Path(key).stem, text)
        entries = [one for one in self._entries(key, text) if one.name not in typed]
        whole = [one.name for one in entries if renewal.is_whole(one.name, one.value or "")]
        for entry in reversed([one for one in entries if one.name not in whole]):
            written = renewal.followed(entry.name, text[slice(*entry.span)])
            text = text[: entry.span[0]] + written + text[entry.span[1] :]
        for name in whole:
            text = self._assigned(key, text, name, renewal.new)
        return text

    def _unclear(self, values: Texts, only: str) -> dict[str, str]:
        """Return the variables, without those that follow a database's password unasked."""
        before, texts, changes = self._all_values(only), dict[str, str](), list[Renewal]()
        if any(before.get(name) == one.password for one in self.accounts() for name in values):
            for name, value in values.items():
                for key in [only] if only else self._places(name):
                    texts[key] = self._assigned(key, texts.get(key, self.text(key)), name, value)
            changes = self.renewals(texts)
        return {
            name: text
            for name, text in before.items()
            if name in values or not any(one.is_whole(name, text) for one in changes)
        }

    def keeping(self, deleted: Collection[Setting]) -> Texts | None:
        """Return the texts with which the services keep their values without these entries of the
        override file, or None if the env files cannot give them those."""
        entries = {(one.service, one.part, one.name) for one in deleted}
        settings = self._sources({}).settings
        own = [one for one in settings if (one.service, one.part, one.name) in entries]
        texts: dict[str, str] = {}
        for setting in own:
            values = {one.value for one in own if one.name == setting.name}
            if values != {self.given.get(setting.name, setting.value)}:
                return None
            for key in self._defining(setting.name) or self._with_variables()[:1]:
                text = texts.get(key, self.text(key))
                texts[key] = self._assigned(key, text, setting.name, setting.value or "")
        after = self._sources(texts)
        for setting in own:
            rest = after.of_service(setting.service, [setting])
            below = [one for one in rest if (one.name, one.part) == (setting.name, setting.part)]
            if not (below and below[0].source is Source.ENV_FILE and below[0].file in texts):
                return None
        return {key: text for key, text in texts.items() if text != self.text(key)}

    def needs_whole_release(self, texts: Texts) -> bool:
        """Return whether new texts change more than `values_only` releases, such as a build."""
        plain = self._render(texts)
        before, after = self._earlier.read, plain.read
        is_alike = without_values(before.document) == without_values(after.document)
        # Such a release removes only the variables that an env file has lost.
        written = (
            {(one.service, one.name) for one in sources.settings if one.source in kinds}
            for sources, kinds in (
                (Sources(self._earlier, self.stored, self.given), [Source.OVERRIDE_FILE]),
                (self._sources(texts, plain), list(Source)),
            )
        )
        return not is_alike or before.builds != after.builds or bool(set.difference(*written))

    def changes_definition(self, texts: Texts, definition: str) -> bool:
        """Return whether the text of definition.yml reads a variable that `texts` change."""
        read = set(re.findall(rf"\b{ENV}\W+(?:get\W+)?(\w+)", definition))
        return any(read.intersection(self._changed_names(key, text)) for key, text in texts.items())

    def difference(self, key: str, text: str) -> Difference:
        """Return what a file's new text adds, changes and removes."""
        kind = self.files[key].format
        with suppress(ValueError):  # the old text may be invalid
            before = local_edits.digests(key, self.text(key).encode(), kind)
            return Difference.of(key, before, local_edits.digests(key, text.encode(), kind))
        return Difference(key, changed=[key])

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

    def _all_values(self, first: str) -> dict[str, str]:
        """Return the variables of all valid files. Those of the file `first` win."""
        values: dict[str, str] = {}
        for key in sorted(self._with_variables(), key=lambda key: key == first):
            with suppress(ValueError):
                entries = self._entries(key, self.text(key))
                values |= {one.name: one.value for one in entries if one.value is not None}
        return values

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

    def _wanted(self, name: str, keys: Collection[str], value: str | None) -> Wanted:
        old: list[str] = []
        with suppress(ValueError):  # another file is invalid
            old = [text for key, text in self._defining(name).items() if key in keys]
        return Wanted(name, keys, value, old)

    def _sources(self, texts: Texts, plain: PlainStack | None = None) -> Sources:
        stored = replace(self.stored, texts={**self.stored.texts, **texts})
        return Sources(plain or (self._render(texts) if texts else self.plain), stored, self.given)

    def _checked(self, change: Change, wanted: Sequence[Wanted], must_reach: bool = True) -> Change:
        """Drop the unchanged files, reject new errors and a change that would miss a service."""
        change.texts = {key: text for key, text in change.texts.items() if text != self.text(key)}
        after = self._sources(change.texts)
        if not _problems(self._earlier) and (found := _problems(after.plain)):
            raise ValueError("\n".join(["A release would fail:", *found]))
        reached = [(one, reach.of(one, after, self._routed)) for one in wanted]
        if must_reach and any(result.in_the_way for _one, result in reached):
            raise self._unreached(reached)
        for one, result in reached:
            for setting in result.own + result.in_the_way:
                place = self._place(setting)
                who = setting.service or "The stack"
                change.lines.append(f"{who} keeps its own {one.name}, from {place}.")
            with suppress(ValueError):  # another file is invalid
                if others := list(self._repeating(one.name, change.texts, after)):
                    text = f"the old value of {one.name} is still in {', '.join(others)}."
                    change.warnings.append(text)
        return change

    def _place(self, setting: Setting) -> str:
        if setting.source is Source.RELEASE:
            return "definition.yml"
        if setting.source is not Source.INVENTORY:
            return setting.place
        if found := self._given_places.get(setting.name):
            return f"{self.stored.key(found[0])}:{found[1]}"
        return inventory_variable(self.stack, "env")

    def _unreached(self, reached: Sequence[tuple[Wanted, reach.Reach]]) -> UnreachedError:
        lines = [f"Nothing was changed, because a service of {self.stack} would keep its value:"]
        for wanted, result in reached:
            lines += reach.explained(wanted, result, self._place)
        deletable = [one for _wanted, result in reached for one in result.deletable]
        is_enough = all(result.in_the_way == result.deletable for _wanted, result in reached)
        return UnreachedError("\n".join(lines), deletable if is_enough else [])

    def _repeating(self, name: str, texts: Texts, sources: Sources) -> Iterator[str]:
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
            if _repeats(entry.value or "", old) and not is_replaced:
                yield f"{entry.name} ({key})"
        for setting in sources.settings:
            is_written = setting.source in (Source.OVERRIDE_FILE, Source.COMPOSE_FILE)
            is_secret = secret_marks.names_secret(name) and not setting.uses
            if is_written and is_secret and _repeats(setting.value or "", old):
                yield f"{setting.name} ({setting.place})"


def _repeats(value: str, old: Collection[str]) -> bool:
    """Return whether a value has an old one. A short one counts only as a URL's password."""
    passwords = URL_PASSWORD.findall(value)
    return any(one in passwords or (len(one) >= SHORTEST_ALONE and one in value) for one in old)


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
