# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The files with a stack's values: .env, env_file and secrets, from the vault or from the disk.

The inventory's NAME_env_files has their texts by path. Such a text replaces the file on the disk,
which a clone lacks, or has with a laptop's values.
"""

from __future__ import annotations

import os
import stat
import subprocess
import tempfile
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from ...module_utils.dialect.files import Interpolation
from ...module_utils.dialect.includes import Project
from ...module_utils.model.findings import Finding, error, warning
from ...module_utils.stackfile.schema import as_list, as_mapping
from . import env_text
from .env_text import Format
from .selection import bytes_of

PART = "env_files"
DIFFERS = "env-vault"


@dataclass(frozen=True)
class EnvFile:
    path: Path
    format: Format
    is_also_raw: bool = False  # a .env that `env_file` names too, where quotes stay


@dataclass(frozen=True)
class Stored:
    """The texts of NAME_env_files, by their paths from `root`, the folder above stacks/."""

    root: Path = Path("/")
    texts: Mapping[str, str] = field(default_factory=dict)

    @classmethod
    def of(cls, folder: str | Path, given: object) -> Stored:
        """Read the variable for the stack in `folder`. `check_variable` reports other values."""
        texts = {str(k): str(v) for k, v in as_mapping(given).items() if isinstance(v, str)}
        return cls(Path(os.path.abspath(folder)).parent.parent, texts)

    def key(self, path: str | Path) -> str:
        return os.path.relpath(path, self.root)

    def has(self, path: str | Path) -> bool:
        return bool(self.texts) and self.key(path) in self.texts

    def is_file(self, path: str | Path) -> bool:
        return self.has(path) or os.path.isfile(path)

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
        if env_text.is_env_file(path.name, stored.read(path).decode()):
            return EnvFile(path, Format.DOTENV)
    return EnvFile(path, Format.TEXT)


def differing(files: Sequence[EnvFile], stored: Stored) -> list[str]:
    """Return the files that the disk has with another text than the vault."""
    found = []
    for path in (file.path for file in files if stored.has(file.path)):
        with suppress(OSError):
            found += [stored.key(path)] if bytes_of(path) != stored.read(path) else []
    return found


def check_copies(stack: str, files: Sequence[EnvFile], stored: Stored) -> list[Finding]:
    """Warn of each file whose values on the disk would not be released."""
    remedy = (
        f"To release a new value, run `monsterstack env set --stack {stack}` with its name. If "
        f"the file is outdated or only for local use, add {DIFFERS} to lint.ignore."
    )
    found = []
    for file in (one for one in files if differing([one], stored)):
        key, detail = stored.key(file.path), ""
        with suppress(OSError, ValueError):
            texts = bytes_of(file.path).decode(), stored.texts[key]
            if file.format.has_variables:
                if not (names := env_text.differing_names(*texts, file.format)):
                    continue
                detail = f" in {', '.join(names)}"
        text = f"it differs from the vault's copy{detail}, and releases read the vault's"
        found.append(warning(key, text, remedy, DIFFERS))
    return found


def differences(inputs: Mapping[str, Any]) -> list[Finding]:
    """Return a resolved stack's findings of `check_copies`. A rollback reads none of the files."""
    if inputs.get("recorded") or DIFFERS in (as_mapping(inputs.get("lint")).get("ignore") or ()):
        return []
    return [Finding.from_json(one) for one in inputs.get("remarks", ()) if one["rule"] == DIFFERS]


def kept_from_git(paths: Collection[Path], root: Path) -> list[Path]:
    """Return the files that a clone of the project in `root` would lack. Without git, all."""

    def git(*words: str | Path, given: bytes = b"") -> subprocess.CompletedProcess[bytes]:
        command = ["git", "-C", root, *words]
        return subprocess.run(command, input=given, capture_output=True, check=False)

    def ignored(files: Collection[Path]) -> list[Path]:
        forms = {one: {one.parent.resolve() / one.name, one.resolve()} for one in files}
        given = b"\0".join(bytes(form) for both in forms.values() for form in both)
        done = git(*options, "check-ignore", "--stdin", "-z", given=given)
        # Git stops at the first file outside of the repository, which a clone lacks too.
        if done.returncode not in (0, 1):
            return [one for one in files if len(files) == 1 or ignored([one])]
        found = set(done.stdout.split(b"\0"))
        return [one for one, both in forms.items() if found & set(map(bytes, both))]

    if not paths:
        return []
    try:
        with tempfile.TemporaryDirectory() as scratch:
            options: list[str | Path] = []
            if git("rev-parse").returncode:  # .gitignore also counts before `git init`
                git("init", "--quiet", "--bare", scratch)
                options = ["--git-dir", scratch, "--work-tree", root]
            return ignored(paths)
    except OSError:
        return list(paths)


def is_kept_from_git(path: Path, root: Path) -> bool:
    """Return whether a clone of the project in `root` would lack a file. Without git, it would."""
    return bool(kept_from_git([path], root))


def storable_text(file: EnvFile) -> str | None:
    """Return a file's text, or None for what the vault cannot hold: binary data and programs.

    Raises OSError.
    """
    content = bytes_of(file.path)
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
