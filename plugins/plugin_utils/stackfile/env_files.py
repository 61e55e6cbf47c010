# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The files with a stack's values: .env, env_file and secrets, from the vault or from the disk.

The inventory's NAME_env_files has their texts by path. Such a text replaces the file on the disk,
which a clone lacks, or has with a laptop's values.
"""

import os
import stat
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import asdict, dataclass, field, replace
from pathlib import Path
from typing import Self

from ...module_utils.dialect.files import Interpolation
from ...module_utils.dialect.includes import Project
from ...module_utils.engine import git_command
from ...module_utils.model.findings import Finding, error
from ...module_utils.stackfile.schema import as_list, as_mapping
from . import env_text
from .env_text import Format
from .selection import bytes_of

PART = "env_files"
NOTES = "env_notes"


@dataclass(frozen=True)
class EnvFile:
    path: Path
    format: Format
    is_also_raw: bool = False  # a .env that `env_file` names too, where quotes stay

    @property
    def formats(self) -> list[Format]:
        return [self.format, Format.RAW] if self.is_also_raw else [self.format]


@dataclass(frozen=True)
class Notes:
    """NAME_env_notes: what all clones must know about the changes to the vault's texts.

    `separate` has, by file, the variables that a copy on a disk may have with another value.
    `removed` are the variables that a user has taken out on purpose. The `partial` files were begun
    in a clone that lacked them, so another clone may have the rest. The other fields belong to
    env/revisions.py.
    """

    separate: dict[str, list[str]] = field(default_factory=dict)
    removed: list[str] = field(default_factory=list)
    partial: list[str] = field(default_factory=list)
    revision: int = 0
    salt: str = ""
    lineage: list[str] = field(default_factory=list)

    @classmethod
    def of(cls, given: object) -> Self:
        notes = as_mapping(given)
        separate = as_mapping(notes.get("separate")).items()
        number = str(notes.get("revision")).removeprefix("revision ")
        return cls(
            {str(key): list(map(str, as_list(names))) for key, names in separate},
            list(map(str, as_list(notes.get("removed")))),
            list(map(str, as_list(notes.get("partial")))),
            int(number) if number.isdecimal() else 0,
            str(notes.get("salt") or ""),
            list(map(str, as_list(notes.get("lineage")))),
        )

    def for_vault(self) -> dict[str, object]:
        """Ansible masks a vault's values, so a bare number would hide that digit in all output."""
        return asdict(self) | {"revision": f"revision {self.revision}"}


@dataclass(frozen=True)
class Stored:
    """The texts of NAME_env_files, by their paths from `root`, the folder above stacks/.

    An instance's vault file lacks some of these. Each run makes the `derived` ones anew, with other
    values than production's for the listed names. The `borrowed` files are read as they are.
    """

    root: Path = Path("/")
    texts: Mapping[str, str] = field(default_factory=dict)
    notes: Notes = field(default_factory=Notes)
    derived: Mapping[str, list[str]] = field(default_factory=dict)
    borrowed: Collection[str] = ()

    @classmethod
    def of(cls, folder: str | Path, given: object, notes: object = None) -> Self:
        """Read the variable for the stack in `folder`. `check_variable` reports other values."""
        texts = {str(k): str(v) for k, v in as_mapping(given).items() if isinstance(v, str)}
        return cls(Path(os.path.abspath(folder)).parent.parent, texts, Notes.of(notes))

    def key(self, path: str | Path) -> str:
        return os.path.relpath(path, self.root)

    def has(self, path: str | Path) -> bool:
        return bool(self.texts) and self.key(path) in self.texts

    def is_file(self, path: str | Path) -> bool:
        return self.has(path) or os.path.isfile(path)

    def files_of(
        self, document: Mapping[str, object], section: str, beside: Path
    ) -> dict[str, str]:
        """Return the files of a stack file's `secrets` or `configs`, by their names."""
        bodies = as_mapping(document.get(section)).items()
        files = {name: as_mapping(body).get("file") for name, body in bodies}
        return {name: self.key(beside / str(file)) for name, file in files.items() if file}

    def read(self, path: Path) -> bytes:
        """Return the stored text, or else the file's content. Raises OSError."""
        return self.texts[self.key(path)].encode() if self.has(path) else bytes_of(path)


NONE_STORED = Stored()


def vault_path(inventory: Path, stack: str) -> Path:
    """Return the file for a stack's NAME_env_files. It is read first, so others override it."""
    return inventory / f"group_vars/all/00-env-{stack}.yml"


def check_variable(variable: str, given: object) -> list[Finding]:
    if isinstance(given, Mapping) and all(isinstance(text, str) for text in given.values()):
        return []
    remedy = "Write each file's path as a key, and its text below it: `.env: |`."
    return [error(variable, "it is not a dictionary of texts", remedy)]


def named_in(
    project: Project, values: Mapping[str, str], is_compose: bool
) -> Iterator[tuple[str, Format]]:
    """Yield the paths under `env_file`, and those of the secrets' files."""
    fill = Interpolation().fill
    for document in project.documents.values():
        for body in as_mapping(document.get("services")).values():
            for entry in as_list(as_mapping(body).get("env_file")):
                options = as_mapping(entry)
                is_raw = not is_compose or options.get("format") == "raw"
                path = fill(str(options.get("path", entry)), values, escape=False)
                yield path, Format.RAW if is_raw else Format.DOTENV
        for body in as_mapping(document.get("secrets")).values():
            if path := as_mapping(body).get("file"):
                yield fill(str(path), values, escape=False), Format.SECRET


def listed(dotenv: EnvFile, named: Iterable[EnvFile]) -> list[EnvFile]:
    """Return each file once, with .env first."""
    files = {dotenv.path: dotenv}
    for file in named:
        if files.setdefault(file.path, file) == dotenv and file.format is Format.RAW:
            files[file.path] = replace(dotenv, is_also_raw=True)
    return list(files.values())


def mounted_file(path: Path, stored: Stored) -> EnvFile:
    """Describe a file that a service mounts. Its content shows whether it is an env file."""
    with suppress(OSError, ValueError):
        if env_text.is_env_file(path.name, stored.read(path).decode("utf-8-sig")):
            return EnvFile(path, Format.DOTENV)
    return EnvFile(path, Format.TEXT)


def differing(files: Sequence[EnvFile], stored: Stored) -> list[str]:
    """Return the files that the disk has with another text than the vault. Raises ValueError."""
    keys = []
    for file in (file for file in files if stored.has(file.path)):
        key = stored.key(file.path)
        with suppress(OSError):
            keys += [key] if storable_text(file) != stored.texts[key] else []
    return keys


def kept_from_git(paths: Collection[Path], root: Path) -> list[Path]:
    """Return the files that a clone of the project in `root` would lack. Without git, all."""

    def ignored(files: Collection[Path]) -> list[Path]:
        forms = {one: {one.parent.resolve() / one.name, one.resolve()} for one in files}
        given = b"\0".join(bytes(form) for both in forms.values() for form in both)
        done = git_command.run(root, *options, "check-ignore", "--stdin", "-z", given=given)
        # Git stops at the first file outside of the repository, which a clone lacks too.
        if done.returncode not in (0, 1):
            return [one for one in files if len(files) == 1 or ignored([one])]
        found = set(done.stdout.split(b"\0"))
        return [one for one, both in forms.items() if found & set(map(bytes, both))]

    if not paths:
        return []
    try:
        with git_command.any_repository(root) as options:
            return ignored(paths)
    except git_command.GitError, OSError:
        return list(paths)


def is_kept_from_git(path: Path, root: Path) -> bool:
    """Return whether a clone of the project in `root` would lack a file. Without git, it would."""
    return bool(kept_from_git([path], root))


def decoded(content: bytes, name: str) -> str:
    """Return the text of a file with variables. Raises ValueError."""
    try:
        return content.decode("utf-8-sig")
    except UnicodeDecodeError:
        raise ValueError(f"{name} is not saved as UTF-8.") from None


def storable_text(file: EnvFile) -> str | None:
    """Return a file's text, or None for what the vault cannot hold: binary data and programs.

    Raises OSError, and ValueError for variables that are not UTF-8.
    """
    content = bytes_of(file.path)
    if file.format.has_variables:
        return decoded(content, file.path.name)
    is_program = file.format is Format.TEXT and os.stat(file.path).st_mode & stat.S_IXUSR
    with suppress(UnicodeDecodeError):
        return None if is_program else content.decode()
    return None


def exported(files: Sequence[EnvFile], stored: Stored, replaces: bool) -> dict[str, str]:
    """Return the texts that the vault lacks, and with `replaces` those that differ from it.

    Raises OSError and ValueError.
    """
    keys = set(differing(files, stored) if replaces else ())
    present = [file for file in files if os.path.isfile(file.path)]
    new = kept_from_git([one.path for one in present if not stored.has(one.path)], stored.root)
    found = {}
    for file in (one for one in present if stored.key(one.path) in keys or one.path in new):
        if (text := storable_text(file)) is not None:
            found[stored.key(file.path)] = text
    return found
