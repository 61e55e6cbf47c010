# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Give a stack its first vault file: the password, the place, and production's values."""

import os
import re
import secrets
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from ansible import constants
from ansible.parsing.dataloader import DataLoader

from ...module_utils.engine import private_files
from ...module_utils.images import build_contexts
from ...module_utils.stackfile.definition import FILE, VARIABLE, inventory_variable
from ...module_utils.stackfile.definition_data import OVERRIDE, Definition
from ...module_utils.volumes import local_folder
from ..applications import on_server
from ..applications.model import Application
from ..env import encrypted_files, local_edits
from ..env.stack_vault import StackVault
from ..stackfile import env_files, env_text
from ..stackfile.env_examples import example_of
from ..stackfile.env_files import EnvFile, Stored
from ..stackfile.env_text import Format
from ..stackfile.plain_stacks import PlainStack
from ..stackfile.selection import content_of
from . import compose_project, first_secrets, project, shell_values
from .first_secrets import FirstSecrets
from .project import PASSWORD, File, text_or_empty

UNCHECKED = "Keys and passwords inside the code or an image are not checked. Replace them yourself."


def prepared(vault: StackVault, plain: PlainStack) -> tuple[StackVault, list[str]]:
    """Create what a project lacks for a vault file. Return the vault, and lines for the user.

    Raises OSError and ValueError.
    """
    lines = []
    if not (vault.project or encrypted_files.has_password()):
        folder = Path.cwd()
        _add_password(folder, plain)
        vault = replace(vault, project=folder)
        lines.append(
            f"ansible.cfg now names the vault password in {PASSWORD}, which git ignores. Keep a "
            "copy; colleagues and pipelines need it too."
        )
    if hidden := encrypted_files.hidden_by(vault.path):
        if hidden.is_symlink() or hidden == vault.path.parent:
            encrypted_files.check_place(vault.path)
        vault.path.parent.mkdir()
        moved = hidden.rename(vault.path.with_name(hidden.name))
        lines.append(f"Moved {hidden.name} to {os.path.relpath(moved)}, beside the vault file.")
    return vault, lines


def _add_password(folder: Path, plain: PlainStack) -> None:
    """Ignore a new password, write it, and let ansible.cfg name it. An existing one is kept."""
    config = folder / "ansible.cfg"
    if constants.CONFIG_FILE and Path(constants.CONFIG_FILE).resolve() != config.resolve():
        raise ValueError(
            f"this needs a vault password, and {constants.CONFIG_FILE} is not this project's to "
            "change. Add --vault-password-file FILE."
        )
    project.ignore(folder / ".gitignore", [f"/{PASSWORD}"], dry=False)
    contexts = [(plain.beside / build["context"], build) for build in plain.read.builds.values()]
    builds = [
        (Path(os.path.normpath(context)), Path(os.path.normpath(context / build["dockerfile"])))
        for context, build in contexts
    ]
    for file, patterns in build_contexts.missing_lines(folder, builds, [f"/{PASSWORD}"]).items():
        project.append(file, patterns, dry=False)
    if not (folder / PASSWORD).exists():
        project.create(folder / PASSWORD, File(f"{secrets.token_hex(24)}\n".encode, 0o600))
    text, setting = text_or_empty(config), f"[defaults]\nvault_password_file = {PASSWORD}"
    text, count = re.subn(r"(?m)^\[defaults\]", setting, text, count=1)
    private_files.rewrite(config, text if count else f"{setting}\n{text}")


def for_new_stack(
    folder: Path, inventory: Path, stack: str, is_new_project: bool, typed: Mapping[str, str]
) -> list[str]:
    """Copy the values of a stack that `init` or `add` has written, and return lines for the user.

    `typed` has the user's answers for variables without a value. Raises OSError and ValueError.
    """
    home = folder / "stacks" / stack
    definition = Definition.of(content_of(DataLoader(), str(home / FILE))[VARIABLE])
    application = Application(compose_project.listed_files(home / FILE), typed)
    given = {**shell_values.stand_ins(application), **typed}
    plain = on_server.read(home, definition, given, stack)
    vault = StackVault(inventory, stack, plain.value_files, Stored.of(home, {}))
    before = FirstSecrets(dict(_first_texts(plain, vault.stored)), text_or_empty(home / OVERRIDE))
    dotenv = plain.env_files[0]
    key = vault.stored.key(dotenv.path)
    for name, value in typed.items() if key in before.texts or not dotenv.path.exists() else ():
        text = before.texts.get(key, "")
        before.texts[key] = env_text.with_value(text, name, value, dotenv.formats)
    folders = map(Path, plain.read.data_folders.values())
    has_data = any(local_folder.content(path).databases for path in folders)
    first = first_secrets.plan(application, definition, vault, before, has_data)
    texts = first.texts
    if vault.path.exists() or not texts:
        return [UNCHECKED]
    vault, lines = prepared(replace(vault, project=folder if is_new_project else None), plain)
    vault.store(texts)
    if first.override != before.override:  # last, so that it never names a missing value
        private_files.rewrite(home / OVERRIDE, first.override)
    copied = [key for key in texts if (folder / key).exists()]
    origin = f", copied from {', '.join(copied)}" if copied else ""
    lines.append(
        f"Production's values are in {vault.stored.key(vault.path)}{origin}. Change them with "
        "`monsterstack env set`."
    )
    if first.renewed:
        lines.append(
            f"Production gets random values for {', '.join(first.renewed)}, which others could "
            "know. `monsterstack env list --show-values` prints them. If you import data that "
            "needs an old value, set it again."
        )
    if first.moved:
        lines.append(
            f"{OVERRIDE} takes {', '.join(first.moved)} from the vault, and not from your Compose "
            "file."
        )
    return [*lines, UNCHECKED]


def with_moved_secrets(folder: Path, stack: str, files: dict[str, File]) -> dict[str, File]:
    """Return the planned files. A new override file of an existing stack keeps the vault's secrets.

    Production would otherwise get the Compose file's keys again. Raises OSError and ValueError.
    """
    home, name = folder / "stacks" / stack, f"stacks/{stack}/{OVERRIDE}"
    paths = compose_project.listed_files(home / FILE)
    if name not in files or os.path.lexists(folder / name) or home / OVERRIDE not in paths:
        return files
    text = files[name].content().decode()
    application = Application(paths, None, {home / OVERRIDE: text})
    content = encrypted_files.read(env_files.vault_path(folder / "inventory", stack), folder, True)
    stored = Stored.of(home, content.get(inventory_variable(stack, env_files.PART)))
    dotenv = stored.texts.get(stored.key(application.dotenv), "")
    text = first_secrets.passed_again(application, text, env_text.templates(dotenv, Format.DOTENV))
    return files | {name: File(text.encode)}


def _first_texts(plain: PlainStack, stored: Stored) -> Iterator[tuple[str, str]]:
    """Yield the env files, the secrets' files, and the other mounted texts that git ignores."""
    others = [file for file in plain.value_files if file.format is Format.TEXT]
    yield from env_files.exported(others, stored, replaces=False).items()
    for file in plain.value_files:
        key = stored.key(file.path)
        # The lint reports a file that cannot be read, and the user corrects it on the disk.
        with suppress(OSError, ValueError):
            if file not in others and (text := env_files.storable_text(file)) is not None:
                local_edits.digests(key, text.encode(), file.format)
                yield key, text
    dotenv = plain.env_files[0]
    if _is_optional(dotenv, plain):
        yield stored.key(dotenv.path), ""  # a later .env then belongs to the laptop


def _is_optional(dotenv: EnvFile, plain: PlainStack) -> bool:
    """Return whether .env is missing, and the stack is complete without it."""
    return not (os.path.lexists(dotenv.path) or example_of(dotenv.path) or plain.read.findings)
