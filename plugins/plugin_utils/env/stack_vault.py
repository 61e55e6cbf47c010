# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Store a stack's env files in its vault file."""

import fcntl
import json
import os
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace
from pathlib import Path

from ...module_utils.engine import private_files
from ...module_utils.stackfile.definition import inventory_variable
from ..output import printing
from ..stackfile import env_files
from ..stackfile.env_files import NOTES, PART, EnvFile, Notes, Stored
from . import encrypted_files, local_edits, revisions
from .local_edits import Edits, LocalFiles


@dataclass(frozen=True)
class StackVault:
    """A stack's vault file. Its methods raise OSError and ValueError.

    `files` are all that the stack reads. Those on the disk do not belong to an instance. The
    password is that of the other `project`, or else this run's.
    """

    inventory: Path
    stack: str
    files: Sequence[EnvFile]
    stored: Stored
    is_instance: bool = False
    project: Path | None = None

    @property
    def path(self) -> Path:
        return env_files.vault_path(self.inventory, self.stack)

    @property
    def _written(self) -> dict[str, str]:
        """The texts that the file itself has."""
        elsewhere = {*self.stored.derived, *self.stored.borrowed}
        return {key: text for key, text in self.stored.texts.items() if key not in elsewhere}

    def local_files(self) -> LocalFiles:
        files = () if self.is_instance else self.files
        return LocalFiles(self.inventory, self.stack, files, self.stored)

    def imported(self, edits: Edits) -> dict[str, str]:
        """Return the vault's texts with these edits from the disk. No secret gets a stand-in."""
        local = self.local_files()
        for key, names in edits.items():
            if rejected := [name for name in names if name in local.stand_ins(key)]:
                raise ValueError(
                    f"{local_edits.describe(key, rejected)}: the disk has a placeholder, an "
                    "example's value or none, and production has a secret. Nothing was imported. "
                    "To replace that secret on purpose, use `monsterstack env set`."
                )
        files = {self.stored.key(file.path): file for file in self.files}
        return {key: local_edits.imported(files[key], self.stored, edits[key]) for key in edits}

    def changed(self, texts: Mapping[str, str], ignored: Edits | None = None) -> Stored:
        """Return the vault's content with new `texts`. `ignored` edits stay on the disk."""
        stored = self.stored
        separate, removed = dict(stored.notes.separate), set(stored.notes.removed)
        own = {key: text for key, text in stored.texts.items() if key not in stored.borrowed}
        after = Stored(stored.root, {**own, **texts})
        on_disk = replace(self, stored=after).local_files().differences()
        for key, (before, new) in self._digests(texts).items():
            removed = (removed | (before.keys() - new.keys())) - (new.keys() - before.keys())
            separate[key] = [*separate.get(key, ()), *local_edits.differing(before, new)]
        for key in {*texts, *(ignored or ())}:
            # All clones have a committed file alike, so the vault holds the answers about it.
            if not env_files.is_kept_from_git(stored.root / key, stored.root):
                names = [*separate.get(key, ()), *(ignored or {}).get(key, ())]
                separate[key] = [name for name in names if name in on_disk.get(key, ())]
        separate = {key: sorted(set(names)) for key, names in separate.items() if names}
        notes = replace(stored.notes, removed=sorted(removed))
        if after.texts != self._written:
            notes = revisions.raised(notes, after.texts, (self._written, stored.notes))
        if self.is_instance:
            return replace(after, notes=replace(notes, separate={}, partial=[]))
        begun = {key for key in texts if not stored.is_file(stored.root / key)}
        seen = {key for key in (*texts, *(ignored or ())) if os.path.isfile(stored.root / key)}
        partial = sorted({*stored.notes.partial, *begun} - seen)
        return replace(after, notes=replace(notes, separate=separate, partial=partial))

    def store(self, texts: Mapping[str, str], ignored: Edits | None = None) -> Stored:
        """Write what `changed` returns, and return it. No env file on the disk changes."""
        after, ignored = self.changed(texts, ignored), ignored or {}
        answered = {key: local_edits.differing(*both) for key, both in self._digests(texts).items()}
        unanswered = {
            key: [
                name
                for name in names
                if name not in (*answered.get(key, ()), *ignored.get(key, ()))
            ]
            for key, names in self.local_files().edits().items()
        }
        if after != self.stored:
            private_files.rewrite(self.path, self._encrypted(after))
        replace(self, stored=after).local_files().remember(unanswered)
        return after

    def _digests(
        self, texts: Mapping[str, str]
    ) -> dict[str, tuple[dict[str, str], dict[str, str]]]:
        """Return the values that releases read now and those of `texts`, by file."""
        stored, result = self.stored, {}
        for file in self.files:
            if (key := stored.key(file.path)) not in texts:
                continue
            before, new = {}, local_edits.digests(key, texts[key].encode(), file.format)
            with suppress(OSError, ValueError):  # the new text may add or correct the file
                before = local_edits.digests(key, stored.read(file.path), file.format)
            result[key] = before, new
        return result

    def _encrypted(self, after: Stored) -> str:
        encrypted_files.check_place(self.path)
        content = encrypted_files.read(self.path, self.project, may_be_plain=True)
        variable = inventory_variable(self.stack, PART)
        if dict(content.get(variable) or {}) != self._written:
            raise ValueError(
                f"{variable}: {self.path} has just changed, or another file of the inventory "
                "overrides it. Run this again, or make the change in that other file."
            )
        content[variable] = encrypted_files.literal(after.texts)
        notes = inventory_variable(self.stack, NOTES)
        if after.notes != Notes() or notes in content:
            content[notes] = encrypted_files.literal(after.notes.for_vault())
        return encrypted_files.encrypted(content, self.project)


@contextmanager
def locked(root: Path) -> Iterator[None]:
    """Keep other runs from changing the env files of the project in `root`. Raises OSError."""
    folder = os.open(root, os.O_RDONLY)
    try:
        with suppress(OSError):  # some network file systems cannot lock a folder
            fcntl.flock(folder, fcntl.LOCK_EX)
        yield
    finally:
        os.close(folder)


def note_for_this_run(stack: str, stored: Stored) -> None:
    """Note what this run has stored, because Ansible has already read the vault."""
    content = {PART: dict(stored.texts), NOTES: stored.notes.for_vault()}
    private_files.write(_note(stack), json.dumps(content))


def stored_in_this_run(stack: str) -> dict[str, object]:
    """Return what `note_for_this_run` got, by the endings of the variables. Raises OSError."""
    return json.loads(_note(stack).read_bytes()) if _note(stack).exists() else {}


def _note(stack: str) -> Path:
    return printing.run_file(f"env-{stack}")
