# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the edits of a clone's env files that may be meant for production.

The vault has production's values, and the disk has the laptop's. Each clone remembers how the two
last compared, so that a change in the vault never looks like an edit on the disk. A clone's first
file is no edit, and neither is a copy of the example or an emptied file.
"""

import hashlib
import json
import os
from collections.abc import Collection, Iterable, Mapping
from contextlib import suppress
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Self

from ...module_utils.engine import private_files
from ...module_utils.model.findings import Finding, error
from ..stackfile import env_files, env_text
from ..stackfile.env_examples import example_of
from ..stackfile.env_files import EnvFile, Stored
from ..stackfile.env_text import Format
from ..stackfile.selection import bytes_of
from . import stand_ins
from .stand_ins import Written

RULE = "env-vault"
IGNORE_ADVICE = "To keep an edit for this computer, use `monsterstack env ignore` with its name."
# Ansible skips this folder of the inventory, and builds leave group_vars out.
FOLDER = "group_vars/.env-baselines"

Digests = Mapping[str, str]  # of a file's values, by their names
Edits = Mapping[str, list[str]]  # the variables' names, by file


@dataclass(frozen=True)
class Baseline:
    """A file on the disk as the last run saw it. The values in `own` differed from production's."""

    digests: dict[str, str]
    own: list[str]


@dataclass(frozen=True)
class Difference:
    """The names that a file gains, has with another value, and loses."""

    key: str
    added: list[str] = field(default_factory=list)
    changed: list[str] = field(default_factory=list)
    removed: list[str] = field(default_factory=list)

    @classmethod
    def of(
        cls, key: str, before: Digests, after: Digests, only: Collection[str] | None = None
    ) -> Self:
        names = [name for name in differing(before, after) if only is None or name in only]
        return cls(
            key,
            [name for name in names if name not in before],
            [name for name in names if name in before and name in after],
            [name for name in names if name not in after],
        )

    def phrases(self, adds: str, changes: str, removes: str) -> list[str]:
        """Return a phrase for each kind with its verb, such as `Removed A, B from .env`."""
        kinds = [(adds, self.added, "to"), (changes, self.changed, "in")]
        kinds.append((removes, self.removed, "from"))
        return [
            f"{verb} {describe(self.key, names, preposition)}"
            for verb, names, preposition in kinds
            if names
        ] or [f"{changes} {self.key}"]

    def __str__(self) -> str:
        return "; ".join(self.phrases("adds", "changes", "removes"))


def digests(key: str, content: bytes, kind: Format) -> dict[str, str]:
    """Return the digests of a file's values. A file without variables is one value, named `key`.

    Raises ValueError.
    """
    return _hashed(_values(key, content, kind))


def _values(key: str, content: bytes, kind: Format) -> Written:
    if not kind.has_variables:
        return {key: content}
    text = env_files.decoded(content, key)
    try:
        return env_text.templates(text, kind)
    except ValueError as problem:
        raise ValueError(f"{key}: {problem}.") from None


def _hashed(values: Written) -> dict[str, str]:
    return {
        name: hashlib.sha256(
            value if isinstance(value, bytes) else json.dumps([name, value]).encode()
        ).hexdigest()
        for name, value in values.items()
    }


def differing(first: Digests, second: Digests) -> list[str]:
    return [name for name in {**first, **second} if first.get(name) != second.get(name)]


def edited(
    disk: Digests, production: Digests, baseline: Baseline, separate: Collection[str]
) -> list[str]:
    """Return the values that were added on the disk, or that have left production's value.

    A new difference that no edit explains counts too, unless the vault lists it as `separate`.
    """
    names, before = differing(disk, production), baseline.digests
    own = {name for name in baseline.own if before.get(name) not in (None, production.get(name))}
    changed = {name for name in differing(disk, before) if name not in own}
    return [name for name in names if name in changed or name not in (*baseline.own, *separate)]


def next_baseline(disk: Digests, production: Digests, unanswered: Collection[str]) -> Baseline:
    """Return a baseline against which only the `unanswered` values count as edited."""
    seen = {name: digest for name, digest in disk.items() if name not in unanswered}
    seen |= {name: digest for name, digest in production.items() if name in unanswered}
    return Baseline(seen, [name for name in differing(disk, production) if name not in unanswered])


@dataclass(frozen=True)
class _Compared:
    """A file on the disk, production's copy, and the example beside the file, if it has one.

    `stand_ins` are the live secrets for which the disk has only a stand-in.
    """

    disk: Digests
    production: Digests
    example_key: str
    example: Digests
    stand_ins: list[str]


class LocalFiles:
    """The files on the disk that have a copy in the vault. A missing file has no edits.

    `problems` says why a file cannot be compared.
    """

    def __init__(
        self, inventory: Path, stack: str, files: Iterable[EnvFile], stored: Stored
    ) -> None:
        self._path, self._stored = inventory / FOLDER / f"{stack}.json", stored
        self._compared: dict[str, _Compared] = {}
        self.problems: list[str] = []
        for file in files:
            if not (stored.has(file.path) and os.path.isfile(file.path)):
                continue
            key = stored.key(file.path)
            try:
                disk = _values(key, bytes_of(file.path), file.format)
            except (OSError, ValueError) as problem:
                self.problems.append(str(problem))
                continue
            example = example_of(file.path)
            offered: Written = {}
            with suppress(OSError, ValueError):  # an example need not be valid
                offered = _values(key, bytes_of(example), file.format) if example else {}
            with suppress(ValueError):  # the stack's reader reports an invalid text in the vault
                live = _values(key, stored.read(file.path), file.format)
                self._compared[key] = _Compared(
                    _hashed(disk),
                    _hashed(live),
                    stored.key(example) if example else "",
                    _hashed(offered),
                    stand_ins.found(disk, live, offered),
                )

    def differences(self) -> dict[str, list[str]]:
        names = {key: differing(one.disk, one.production) for key, one in self._compared.items()}
        return {key: names[key] for key in names if names[key]}

    def difference(self, key: str, names: Collection[str]) -> Difference:
        """Return what an import of these names would do."""
        return Difference.of(key, self._compared[key].production, self._compared[key].disk, names)

    def stand_ins(self, key: str) -> list[str]:
        """Return the live secrets for which a file has a placeholder, or its example's value."""
        return self._compared[key].stand_ins

    def edits(self) -> dict[str, list[str]]:
        """Return the edits for which nobody has said whether production gets them."""
        baselines = self._baselines()
        edits = {key: self._edits(key, baselines) for key in self.differences()}
        return {key: names for key, names in edits.items() if names}

    def passed_over(self) -> dict[str, list[str]]:
        """Return the differences that are new on the disk, and that count as no edit."""
        baselines, edits, found = self._baselines(), self.edits(), {}
        for key in self.differences():
            file, separate = self._compared[key], self._stored.notes.separate.get(key, [])
            baseline = baselines.get(key, Baseline(dict(file.disk), []))
            names = edited(file.disk, file.production, baseline, separate)
            found[key] = [name for name in names if name not in edits.get(key, ())]
        return {key: names for key, names in found.items() if names}

    def _edits(self, key: str, baselines: Mapping[str, Baseline]) -> list[str]:
        file, notes, root = self._compared[key], self._stored.notes, self._stored.root
        separate, baseline = notes.separate.get(key, []), baselines.get(key)
        before = baseline.digests if baseline else {}
        names = edited(
            file.disk, file.production, baseline or Baseline(dict(file.disk), []), separate
        )
        names = [name for name in names if name not in file.stand_ins]
        if not (names and file.disk):
            return []
        added = [name for name in names if name not in file.production]
        # Somebody who keeps a file equal to its example edits the two together.
        seen_example = baselines.get(file.example_key, Baseline(dict(file.example), []))
        if file.disk == file.example and before != seen_example.digests:
            return []
        if not env_files.is_kept_from_git(root / key, root):
            # Git brings a colleague's edit of a committed file, and the vault has their answer.
            return [name for name in names if name not in separate]
        if baseline is None:  # the clone's first file has the laptop's values
            return added if key in notes.partial or not file.production else []
        if before.keys().isdisjoint(file.disk):  # the file was emptied, and begun anew
            return added
        has_new_stand_in = not set(file.stand_ins).isdisjoint(differing(file.disk, before))
        if file.example and has_new_stand_in:  # the example was copied again, and then edited
            return [name for name in names if file.disk.get(name) != file.example.get(name)]
        return names

    def remember(self, unanswered: Edits) -> None:
        """Write the baselines, of which git ignores all. Raises OSError."""
        before = self._baselines()
        baselines = dict(before)
        for key, file in self._compared.items():
            baselines[key] = next_baseline(file.disk, file.production, unanswered.get(key, ()))
            if file.example_key and not unanswered.get(key):
                baselines[file.example_key] = Baseline(dict(file.example), [])
        if baselines == before:
            return
        self._path.parent.mkdir(parents=True, exist_ok=True)
        (self._path.parent / ".gitignore").write_text("*\n", "utf-8")
        content = {key: asdict(baseline) for key, baseline in baselines.items()}
        private_files.write(self._path, json.dumps(content))

    def _baselines(self) -> dict[str, Baseline]:
        if not self._path.exists():
            return {}
        content = json.loads(self._path.read_bytes())
        return {key: Baseline(**fields) for key, fields in content.items()}


def describe(key: str, names: Collection[str], preposition: str = "in") -> str:
    """Name a file's values, as in `A, B in .env`, or the file that is one value."""
    return key if key in names or not names else f"{', '.join(names)} {preposition} {key}"


def findings(local: LocalFiles, edits: Edits, options: str) -> list[Finding]:
    """Return the errors of a release. `options` select the stack in a command."""
    remedy = (
        f"To give it to production, run `monsterstack env import {options}`. To keep it for this "
        f"computer, run `monsterstack env ignore {options}`."
    )
    text = "the disk has an edit that production's copy in the vault lacks: it {}"
    errors = [
        error(key, text.format(local.difference(key, names)), remedy, RULE)
        for key, names in edits.items()
    ]
    for problem in local.problems:
        unread = f"they cannot be compared with production's: {problem.rstrip('.')}"
        errors.append(error("the values on the disk", unread, "Correct that file.", RULE))
    return errors


def imported(file: EnvFile, stored: Stored, names: Collection[str]) -> str:
    """Return production's text with these variables as the disk has them.

    Raises OSError and ValueError.
    """
    key, local = stored.key(file.path), env_files.storable_text(file)
    if local is None:
        raise ValueError(f"{key} is no text any more, so the vault cannot hold it.")
    if not file.format.has_variables:
        return local
    text = env_files.decoded(stored.read(file.path), key)
    written = {
        entry.name: local[entry.start : entry.span[1]].rstrip("\r")
        for entry in env_text.entries(local, file.format)
    }
    for name in names:
        places = [entry for entry in env_text.entries(text, file.format) if entry.name == name]
        if name not in written:
            text = env_text.without(text, name, file.format)
        elif places:
            text = text[: places[-1].start] + written[name] + text[places[-1].span[1] :]
        else:
            text += "\n" if text and not text.endswith("\n") else ""
            text += f"{written[name]}\n"
    # The disk's order counts, because a value may refer to a variable above it.
    is_alike = not env_text.differing_names(text, local, file.format)
    return local if is_alike else text
