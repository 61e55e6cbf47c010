# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_credentials_export: see the module of that name for its documentation."""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from pathlib import Path
from typing import Any

from ..module_utils.credential import export
from ..module_utils.credential.plan import KEY
from ..module_utils.engine.private_files import write
from ..module_utils.stackfile.definition import inventory_variable
from ..plugin_utils.env import encrypted_files
from ..plugin_utils.env.credential_migration import listed
from ..plugin_utils.env.stack_vault import StackVault
from ..plugin_utils.output import printing
from ..plugin_utils.release.stack_reader import read_stack, stored_files
from ..plugin_utils.runtime.controller_action import ControllerAction
from ..plugin_utils.runtime.vocabulary import COLLECTION
from ..plugin_utils.scaffold import clone_needs
from ..plugin_utils.stackfile import env_files, plain_stacks

SPEC: dict[str, Any] = {
    "folder": {"type": "path", "required": True},
    "path": {"type": "path", "required": True},
    "stacks": {"type": "list", "elements": "dict", "default": []},
    "secrets": {"type": "dict", "default": {}, "no_log": False},
    "inventory": {"type": "path"},
    "replace_env": {"type": "bool", "default": False},
}


class ActionModule(ControllerAction):
    """Runs on the controller."""

    spec = SPEC

    def work(self, args: dict[str, Any], variables: dict[str, Any]) -> dict[str, Any]:
        folder, path = Path(args["folder"]), Path(args["path"]).absolute()
        dry = self._task.check_mode
        instances = {
            one["name"] for one in args["stacks"] if one["name"] != Path(one["folder"]).name
        }
        secrets = {
            stack: {name: listed(folder, stack, stack in instances).file(name) for name in names}
            for stack, names in args["secrets"].items()
        }
        given: dict[str, Any] = {n: None for n in export.EXPORTED.values() if variables.get(n)}
        for name in {inventory_variable(stack, "secrets") for stack in secrets} & set(variables):
            given[name] = self._templar.template(variables[name])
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
            content, added = export.exported(files, secrets, vault, given, encrypted_files.literal)
            encrypted = encrypted_files.encrypted(content) if added else ""
            notes, vaults = [], []
            for name, is_instance, plain, stored in self._stacks(args, variables):
                if is_instance:  # the files on the disk are those of its stack
                    notes += clone_needs.of_instance(name, plain, stored)
                    continue
                if new := env_files.exported(plain.value_files, stored, args["replace_env"]):
                    own = StackVault(Path(args["inventory"]), name, plain.value_files, stored)
                    vaults.append((own, new))
                notes += clone_needs.report(
                    name, plain, replace(stored, texts={**stored.texts, **new})
                )
            for own, new in () if dry else vaults:
                own.store(new)
            if added and not dry:
                path.parent.mkdir(parents=True, exist_ok=True)
                write(path, encrypted)
        except (OSError, ValueError) as problem:
            return printing.refuse(self, f"The credentials were not exported: {problem}")
        changes = {path: added} if added else {}
        changes |= {own.path: list(new) for own, new in vaults}
        verb = "would get" if dry else "now has"
        unchanged = f"{path} needs no change." if vault else "The inventory has the credentials."
        lines = [] if added else [unchanged]
        lines += [f"{file} {verb} {', '.join(names)}." for file, names in changes.items()]
        if changes.keys() - {path}:
            lines.append("Releases read the vault's copies, not these files on the disk.")
        if others := export.left_out(files, secrets):
            lines.append(f"Not exported, because no variable replaces them: {', '.join(others)}.")
        printing.say(self._display, lines + notes)
        return {"changed": bool(changes), "added": added}

    def _stacks(
        self, args: Mapping[str, Any], variables: Mapping[str, Any]
    ) -> Iterator[tuple[str, bool, plain_stacks.PlainStack, env_files.Stored]]:
        """Yield (name, whether it is an instance, files, vault) for the user's plain stacks."""
        for stack in args["stacks"] if args["inventory"] else ():
            name, folder = stack["name"], Path(stack["folder"])
            is_bundled = folder.resolve().parent == COLLECTION / "stacks"
            if is_bundled or not plain_stacks.is_plain(folder):
                continue
            names = {**variables, "stack": name, "__stack": name}
            templar = self._templar.copy_with_new_env(available_variables=names)
            plain = read_stack(self._loader, templar, stack)
            yield name, name != folder.name, plain, stored_files(templar, stack)
