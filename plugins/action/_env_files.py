# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_env_files: see the module of that name for its documentation."""

from __future__ import annotations

import json
import os
import socket
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import asdict
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError

from ..module_utils.preflight.stacks import without_edge
from ..module_utils.stackfile.definition import inventory_variable
from ..plugin_utils.env import encrypted_files, stack_vault
from ..plugin_utils.env.changes import Change, Texts, Values
from ..plugin_utils.env.request import SOCKET_VARIABLE, Operation, Request, Response
from ..plugin_utils.output.advice import as_typed
from ..plugin_utils.preflight.context import Context
from ..plugin_utils.release.stack_inputs import of_inventory, stored_files
from ..plugin_utils.release.stack_reader import read_stack
from ..plugin_utils.runtime.controller_action import ControllerAction
from ..plugin_utils.runtime.vocabulary import COLLECTION
from ..plugin_utils.stackfile import env_files, plain_stacks
from ..plugin_utils.stackfile.selection import bytes_of

SPEC: dict[str, Any] = {}


class ActionModule(ControllerAction):
    """Runs on the controller."""

    spec = SPEC

    def work(self, _args: dict[str, Any], variables: dict[str, Any]) -> dict[str, Any]:
        descriptor = os.dup(int(os.environ[SOCKET_VARIABLE]))
        with socket.socket(fileno=descriptor) as ends, ends.makefile("rw") as stream:
            request = Request(**json.loads(stream.readline()))
            try:
                self._open({**variables, "playbook_dir": str(COLLECTION / "playbooks")})
                with stack_vault.locked(self._values.stored.root):
                    response = self._respond(request)
            except (AnsibleError, OSError, ValueError) as problem:
                response = Response(error=as_typed(str(getattr(problem, "message", problem))))
            print(json.dumps(asdict(response)), file=stream)
        return {"changed": False}

    def _open(self, variables: dict[str, Any]) -> None:
        """Read the stack that the command is about."""
        context = Context(self._loader, self._templar, variables)
        if "stack" not in variables and len(own := without_edge(context.listed)) > 1:
            raise ValueError(f"Name one stack with --stack: {', '.join(own)}.")
        name = context.run.stack
        stack = context.locate(name)
        folder = Path(stack["folder"])
        is_bundled = folder.resolve().parent == COLLECTION / "stacks"
        if is_bundled or not plain_stacks.is_plain(folder):
            part = "env" if plain_stacks.is_plain(folder) else "settings"
            variable = inventory_variable(name, part)
            raise ValueError(f"{name} has no env files of yours. Set {variable} in the inventory.")
        names = {**context.values.raw, "stack": name, "__stack": name}
        templar = self._templar.copy_with_new_env(available_variables=names)
        given, wrong = of_inventory(templar, name, ("env", env_files.PART))
        variable = inventory_variable(name, env_files.PART)
        if wrong := wrong + env_files.check_variable(variable, given.get(env_files.PART, {})):
            raise ValueError("\n".join(map(str, wrong)))
        stored = stored_files(templar, stack)

        def render(texts: Texts) -> plain_stacks.PlainStack:
            changed = {**names, variable: {**stored.texts, **texts}}
            own = templar.copy_with_new_env(available_variables=changed)
            return read_stack(self._loader, own, stack, tag="0")

        env = plain_stacks.given_values(given.get("env", {}), "")[0]
        self._values, self._origin = Values(name, stored, env, render), folder.name
        self._vault = env_files.vault_path(Path(variables["inventory_dir"]), name)

    def _respond(self, request: Request) -> Response:
        values, operation = self._values, Operation(request.operation)
        is_of_one = request.file or operation in (Operation.READ, Operation.REPLACE)
        key = values.named(request.file, Path(request.folder)) if is_of_one else ""
        if operation is Operation.LIST:
            found = env_files.check_copies(values.stack, self._own_files(), values.stored)
            lines = list(values.listing(key, request.shows_values))
            return Response(lines=lines, warnings=[f"{f.where}: {f.problem}." for f in found])
        if operation is Operation.READ:
            if self._goes_to_vault(key):
                encrypted_files.encrypted({})  # fails now if the edit could not be stored
            return Response(file=key, text=values.text(key))
        if operation is Operation.SET:
            return self._store(values.set(request.values, key))
        if operation is Operation.UNSET:
            return self._store(values.unset(request.names, key))
        if request.before not in (None, values.text(key)):
            raise ValueError(f"{key} has changed since the editor opened it.")
        return self._store(values.replace(key, request.text))

    def _own_files(self) -> list[env_files.EnvFile]:
        """Return the files on the disk that are the stack's. An instance has none."""
        return list(self._values.files.values()) if self._values.stack == self._origin else []

    def _goes_to_vault(self, key: str) -> bool:
        """Return whether a file's new text belongs into the vault. Raises ValueError."""
        values = self._values
        stored, is_on_disk = values.stored, values.files[key].path.is_file()
        if key in stored.texts:
            return True
        if values.stack == self._origin:
            return bool(stored.texts) and not is_on_disk
        if not stored.texts:
            raise ValueError(
                f"{values.stack} reads the {key} of {self._origin}, so both would change. Set "
                f"{inventory_variable(values.stack, 'env')} in the inventory. An instance that has "
                "no data yet gets files of its own with: ansible-playbook "
                f"playbooks/add_staging.yml -e stack={self._origin} -e new_stack={values.stack}"
            )
        return True

    def _store(self, change: Change) -> Response:
        """Write the vault first: if the run ends after it, releases read the new values."""
        values, is_dry = self._values, self._task.check_mode
        stored, stack = values.stored, values.stack
        vaulted = {key: text for key, text in change.texts.items() if self._goes_to_vault(key)}
        # A file on the disk that equals the vault's copy stays equal.
        twins = {stored.key(one.path) for one in self._own_files() if _is_twin(one.path, stored)}
        files = {
            values.files[key].path: text
            for key, text in change.texts.items()
            if key in twins or key not in vaulted
        }
        committed = [path for path in files if not env_files.is_kept_from_git(path, stored.root)]
        warnings = change.warnings + [
            f"git does not ignore {stored.key(path)}, so a commit shows its values."
            for path in committed
        ]
        warnings += [
            f"this clone had no {key}, so the new one has no other values. If another clone has "
            "that file, undo this change, and run `monsterstack export-credentials` there first."
            for key in change.texts
            if not stored.is_file(values.files[key].path)
        ]
        changed = {key: values.describe(key, text) for key, text in change.texts.items()}
        on_disk = [changed[key] for key in changed if values.files[key].path in files]
        if vaulted:
            text = stack_vault.with_texts(self._vault, stack, stored, vaulted)
            files, committed = {self._vault: text, **files}, [self._vault, *committed]
        for path, text in () if is_dry else files.items():
            stack_vault.write(path, text)
        if not files:
            return Response(lines=[f"Nothing changes for {stack}."], warnings=warnings)
        verb = "Would change" if is_dry else "Changed"
        lines = [f"{verb} {changed[key]} of {stack} in the vault." for key in vaulted]
        lines += [f"{verb} {what} on the disk." for what in on_disk]
        lines += [] if is_dry else self._next_steps(committed)
        return Response(lines=lines, warnings=warnings)

    def _next_steps(self, committed: list[Path]) -> Iterator[str]:
        if committed:
            yield f"Commit and push {', '.join(map(self._values.stored.key, committed))}."
        else:
            yield as_typed(
                "Only this clone has the change. To share it through the vault, run: "
                "ansible-playbook playbooks/export_credentials.yml"
            )
        command = f"ansible-playbook playbooks/rolling_update.yml -e stack={self._values.stack}"
        yield as_typed(f"To release it, run: {command}")


def _is_twin(path: Path, stored: env_files.Stored) -> bool:
    with suppress(OSError):
        return bytes_of(path) == stored.read(path)
    return False
