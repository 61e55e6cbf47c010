# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Write a cluster's credentials to vault files, as the variables that replace them."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from ...module_utils.credential import export
from ...module_utils.credential.plan import KEY
from ...module_utils.engine.private_files import write
from ...module_utils.engine.signatures import CallError
from ...module_utils.stackfile.definition import inventory_variable
from ..env import encrypted_files
from ..env.credential_migration import listed
from ..env.stack_vault import StackVault
from ..output import printing
from ..release.stack_reader import read_stack, stored_files
from ..runtime.controller_calls import Controller
from ..runtime.vocabulary import COLLECTION
from ..scaffold import clone_needs
from ..stackfile import env_files, plain_stacks


@dataclass(frozen=True)
class Exported:
    changed: bool
    added: list[str]  # the new variables in the vault file


def store(
    controller: Controller,
    *,
    folder: Path,
    path: Path,
    stacks: Sequence[Mapping[str, str]],
    secrets: Mapping[str, Sequence[str]],
    inventory: Path,
    replace_env: bool,
) -> Exported:
    """Add the files in `folder` to the vault file `path`. It and the inventory keep their values.

    `secrets` has only names, by stack. The env files, secrets' files and mounted files that git
    ignores go into one more vault file for each stack. With `replace_env`, an env file on the
    disk replaces its copy there.
    """
    path, dry, variables = path.absolute(), controller.check_mode, controller.variables
    instances = {stack["name"] for stack in stacks if stack["name"] != Path(stack["folder"]).name}
    secret_files = {
        stack: {name: listed(folder, stack, stack in instances).file(name) for name in names}
        for stack, names in secrets.items()
    }
    given: dict[str, Any] = {n: None for n in export.EXPORTED.values() if variables.get(n)}
    for name in {inventory_variable(stack, "secrets") for stack in secrets} & set(variables):
        given[name] = controller.templar.template(variables[name])
    try:
        encrypted_files.check_place(path)
        files = {
            file.name: file.read_text("utf-8", "replace")
            for file in folder.glob("[!.]*")
            if file.is_file()
        }
        if not (files or path.exists() or KEY in given):
            raise ValueError(
                f"{folder} has no credentials. Run site.yml first, or run this on the "
                "controller that has them."
            )
        vault = encrypted_files.read(path)
        content, added = export.exported(files, secret_files, vault, given, encrypted_files.literal)
        encrypted = encrypted_files.encrypted(content) if added else ""
        notes, vaults = [], []
        for name, is_instance, plain, stored in _plain_stacks(controller, stacks):
            if is_instance:  # the files on the disk are those of its stack
                notes += clone_needs.of_instance(name, plain, stored)
                continue
            if new := env_files.exported(plain.value_files, stored, replace_env):
                own = StackVault(inventory, name, plain.value_files, stored)
                vaults.append((own, new))
            notes += clone_needs.report(name, plain, replace(stored, texts={**stored.texts, **new}))
        for own, new in () if dry else vaults:
            own.store(new)
        if added and not dry:
            path.parent.mkdir(parents=True, exist_ok=True)
            write(path, encrypted)
    except (OSError, ValueError) as problem:
        raise CallError(f"The credentials were not exported: {problem}") from problem
    changes = {path: added} if added else {}
    changes |= {own.path: list(new) for own, new in vaults}
    verb = "would get" if dry else "now has"
    unchanged = f"{path} needs no change." if vault else "The inventory has the credentials."
    lines = [] if added else [unchanged]
    lines += [f"{file} {verb} {', '.join(names)}." for file, names in changes.items()]
    if changes.keys() - {path}:
        lines.append("Releases read the vault's copies, not these files on the disk.")
    if others := export.left_out(files, secret_files):
        lines.append(f"Not exported, because no variable replaces them: {', '.join(others)}.")
    printing.say(controller.display, lines + notes)
    return Exported(bool(changes), added)


def _plain_stacks(
    controller: Controller, stacks: Sequence[Mapping[str, str]]
) -> Iterator[tuple[str, bool, plain_stacks.PlainStack, env_files.Stored]]:
    """Yield (name, whether it is an instance, files, vault) for the user's plain stacks."""
    for stack in stacks:
        name, folder = stack["name"], Path(stack["folder"])
        is_bundled = folder.resolve().parent == COLLECTION / "stacks"
        if is_bundled or not plain_stacks.is_plain(folder):
            continue
        names = {**controller.variables, "stack": name, "__stack": name}
        templar = controller.templar.copy_with_new_env(available_variables=names)
        plain = read_stack(controller.loader, templar, stack)
        yield name, name != folder.name, plain, stored_files(templar, stack)


CALLS = (store,)
