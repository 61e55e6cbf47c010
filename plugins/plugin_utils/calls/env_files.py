# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""List or change a stack's env files for `monsterstack env`.

The request and the response pass through a socket of the command, so no value is logged.
"""

import json
import os
import socket
from collections.abc import Callable, Mapping
from dataclasses import asdict, dataclass
from functools import cache, partial
from pathlib import Path
from typing import Any, TextIO

from ansible.errors import AnsibleError
from ansible.template import Templar

from ...module_utils.preflight.stacks import without_edge
from ...module_utils.stackfile.definition import inventory_variable
from ..env import encrypted_files, local_edits, stack_vault
from ..env.changes import Ask, Change, Texts, UnreachedError, Values
from ..env.local_edits import Edits, describe
from ..env.merge_command import VaultMerge
from ..env.request import Operation, Request, Response, given_socket
from ..output.advice import as_typed, env_options
from ..preflight.context import Context
from ..release.stack_values import StackValues
from ..runtime.controller_calls import Controller
from ..runtime.vocabulary import COLLECTION
from ..scaffold import first_vault
from ..stackfile import env_files, plain_stacks
from ..stackfile.env_files import Stored
from ..stackfile.selection import definition_text


def _ask(stream: TextIO, may_ask: bool, question: str) -> bool:
    if not may_ask:
        return False
    print(json.dumps(asdict(Response(question=question))), file=stream, flush=True)
    if not (answer := stream.readline()):
        raise ValueError("The question got no answer.")
    return json.loads(answer) is True


@dataclass(frozen=True)
class Served:
    ends_run: bool


def respond(controller: Controller) -> Served:
    return serve(controller, controller.templar, controller.variables)


def serve(controller: Controller, templar: Templar, variables: Mapping[str, Any]) -> Served:
    """Answer one request of the command `monsterstack env`, which sends it over a socket."""
    if (descriptor := given_socket()) is None:
        raise AnsibleError("Only the command `monsterstack env` can run this task.")
    with socket.socket(fileno=os.dup(descriptor)) as ends, ends.makefile("rw") as stream:
        request = Request(**json.loads(stream.readline()))
        may_ask = request.can_answer and not controller.check_mode
        ask: Ask = cache(partial(_ask, stream, may_ask))
        try:
            if request.operation == Operation.MERGE:
                merge = VaultMerge(request, ask if may_ask else None)
                with stack_vault.locked(Path.cwd()):
                    response = merge.respond(controller.check_mode)
            else:
                variables = {**variables, "playbook_dir": str(COLLECTION / "playbooks")}
                editor = Editor(controller, templar, variables, request.deploys)
                with stack_vault.locked(editor.vault.stored.root):
                    response = editor.respond(request, ask)
        except OSError as problem:
            named = problem.filename and f"{problem.filename}: {problem.strerror}."
            response = Response(error=named or str(problem))
        except AnsibleError as problem:
            response = Response(error=as_typed(problem.message))
        except ValueError as problem:
            response = Response(error=as_typed(str(problem)))
        print(json.dumps(asdict(response)), file=stream, flush=True)
        # The command prints its lines first, and ends the connection unless the run goes on.
        goes_on = request.deploys and stream.readline().strip() == "true"
    return Served(ends_run=not goes_on)


class Editor:
    """Reads and changes the env files of the stack that the run is about."""

    def __init__(
        self,
        controller: Controller,
        templar: Templar,
        variables: Mapping[str, Any],
        deploys: bool = False,
    ) -> None:
        self._is_dry = controller.check_mode
        self._deploys = deploys  # this run goes on to release the values
        context = Context(controller.loader, templar, variables)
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
        templar = templar.copy_with_new_env(available_variables=context.values.raw)
        self.stack = StackValues(
            controller.loader, templar, stack, Path(variables["inventory_dir"])
        )
        self.vault = self.stack.vault
        self._definition = definition_text(folder)

    def respond(self, request: Request, ask: Ask) -> Response:
        values, operation = self.stack.values, Operation(request.operation)
        is_of_one_file = request.file or operation in (Operation.READ, Operation.REPLACE)
        key = values.named(request.file, Path(request.folder)) if is_of_one_file else ""
        if operation is Operation.LIST:
            local = self.vault.local_files()
            findings = local_edits.findings(local, local.edits(), env_options(values.stack))
            lines = list(values.listing(key, request.shows_values))
            return Response(lines=lines, warnings=list(map(str, findings)))
        if operation is Operation.READ:
            if encrypted_files.has_password():
                encrypted_files.encrypted({})  # fails now if the edit could not be stored
            return Response(file=key, text=values.text(key))
        if operation is Operation.SET:
            return self._change(ask, lambda own: own.set(request.values, key, ask))
        if operation is Operation.UNSET:
            return self._change(ask, lambda own: own.unset(request.names, key))
        if operation is Operation.IMPORT:
            return self._import(ask, self._edits(request.names, key), is_named=bool(request.names))
        if operation is Operation.IGNORE:
            return self._ignore(self._edits(request.names, key))
        if request.before not in (None, values.text(key)):
            raise ValueError(f"{key} has changed since the editor opened it.")
        return self._change(ask, lambda own: own.replace(key, request.text))

    def _edits(self, names: list[str], only: str) -> Edits:
        """Return the named differences of the files on the disk, or else the unanswered edits."""
        local = self.vault.local_files()
        if local.problems:
            raise ValueError("\n".join(local.problems))
        if not self._is_dry:
            local.remember(local.edits())
        edits = {
            key: [name for name in changed if name in names or not names]
            for key, changed in (local.differences() if names else local.edits()).items()
            if only in ("", key)
        }
        return {key: changed for key, changed in edits.items() if changed}

    def _import(self, ask: Ask, edits: Edits, is_named: bool) -> Response:
        texts, differences = self.vault.imported(edits), self.vault.local_files().differences()
        try:
            response = self._change(ask, lambda own: own.imported(texts))
        except UnreachedError as problem:
            raise ValueError(f"{problem}\n{local_edits.IGNORE_ADVICE}") from None
        if not is_named:
            response.lines.extend(
                f"Production differs from the disk in {describe(key, own, 'of')}. `env import` "
                "takes such a value only if you name it."
                for key, names in differences.items()
                if (own := [name for name in names if name not in edits.get(key, ())])
            )
        return response

    def _ignore(self, edits: Edits) -> Response:
        vault, is_dry = self.vault, self._is_dry
        verb = "Would keep" if is_dry else "Kept"
        lines = [
            f"{verb} the disk's {describe(key, edits[key])} out of {vault.stack}." for key in edits
        ]
        if edits and not is_dry and vault.store({}, edits) != vault.stored:
            lines.append(f"Commit and push {vault.stored.key(vault.path)}.")
        return Response(lines=lines or ["No edit on the disk needs an answer."])

    def _change(self, ask: Ask, plan: Callable[[Values], Change]) -> Response:
        with self.stack.planned(plan, ask) as change:
            return self._store(change)

    def _store(self, change: Change) -> Response:
        values, vault, stored = self.stack.values, self.vault, self.vault.stored
        if not (change.texts or self.stack.lines):
            lines = [f"Nothing changes for {vault.stack}.", *change.lines]
            return Response(lines=lines, warnings=change.warnings)
        warnings = change.warnings + [
            f"this clone had no {key}, so the vault's copy has no other values. If another clone "
            "has that file, run `monsterstack env import` there after a pull."
            for key in change.texts
            if not stored.is_file(values.files[key].path)
        ]
        verbs = ("Added", "Changed", "Removed")
        if self._is_dry:
            verbs = ("Would add", "Would change", "Would remove")
        done = [
            f"{phrase} of {vault.stack} in the vault."
            for key, text in change.texts.items()
            for phrase in values.difference(key, text).phrases(*verbs)
        ]
        release, is_enough = self._release_advice(change.texts)
        obstacle = release if self._deploys and not is_enough else ""
        if self._is_dry:
            self._note({vault.stack: vault.changed(change.texts)})
            return Response(lines=done + change.lines, warnings=warnings, obstacle=obstacle)
        lines = self.write(change.texts)
        self._note(self.stack.further_vaults)
        files = [stored.key(vault.path)] if change.texts else []
        commit = f"Commit and push {', '.join(files + self.stack.further_files)}."
        lines += [*self.stack.lines, *done, *change.lines, commit]
        lines += [] if self._deploys else [release]
        return Response(lines=lines, warnings=warnings, obstacle=obstacle)

    def _note(self, vaults: Mapping[str, Stored]) -> None:
        for stack, content in vaults.items() if self._deploys else ():
            stack_vault.note_for_this_run(stack, content)

    def write(self, changed: Texts) -> list[str]:
        """Store new texts, and return lines about what the project has got for them."""
        vault, stored = self.vault, self.vault.stored
        if not changed:
            return []
        # The first copy has all that a clone needs. The files on the disk are never an instance's.
        is_first = not (stored.texts or vault.is_instance)
        copies = env_files.exported(vault.files, stored, replaces=False) if is_first else {}
        texts = {**copies, **changed}
        vault, lines = first_vault.prepared(vault, self.stack.values.plain)
        self._note({vault.stack: vault.store(texts)})
        if new := [key for key in texts if key not in stored.texts or key in stored.derived]:
            lines.append(f"{vault.stack} now has its own {', '.join(new)} in the vault.")
        return lines

    def _release_advice(self, texts: Texts) -> tuple[str, bool]:
        """Return how to release new texts, and whether `values_only` alone does that."""
        values = self.stack.values
        command = f"ansible-playbook playbooks/rolling_update.yml -e stack={values.stack}"
        if values.plain.read.findings:  # the files could not be read, so nothing can be compared
            first = "For a stack that was never applied, run: ansible-playbook site.yml"
            return as_typed(f"{first}\nTo release it, run: {command}"), False
        if renewals := values.renewals(texts):
            command += " -e change_password=true"
        if not (
            values.needs_whole_release(texts) or values.changes_definition(texts, self._definition)
        ):
            return as_typed(f"To release it, run: {command} -e values_only=true"), not renewals
        return as_typed(
            "The change affects an image or the stack's structure, so it is released together "
            f"with the working tree. To release it, run: {command}"
        ), False


CALLS = (respond,)
