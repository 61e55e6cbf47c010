# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Open a stack's values for a change, and clear the override file's lines that are in its way."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Self

from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ...module_utils.engine import private_files
from ...module_utils.stackfile.definition import VARIABLE, inventory_variable
from ...module_utils.stackfile.schema import as_list, as_mapping
from ..env import override_lines
from ..env.changes import Ask, Change, Texts, UnreachedError, Values
from ..env.sources import Setting
from ..env.stack_vault import StackVault
from ..stackfile import as_typed, env_files, plain_stacks
from ..stackfile.env_files import Stored
from ..stackfile.selection import content_of, listed_stacks, text_of
from .stack_reader import of_inventory, read_stack, stored_files


class StackValues:
    """The `values` and the `vault` of the plain stack {name, folder, file}.

    `templar` has the run's variables. Raises AnsibleError, OSError and ValueError.
    """

    def __init__(
        self, loader: DataLoader, templar: Templar, stack: Mapping[str, str], inventory: Path
    ) -> None:
        name = stack["name"]
        self._loader, self._stack, self._inventory = loader, stack, inventory
        self._names = {**templar.available_variables, "stack": name, "__stack": name}
        self._templar = templar.copy_with_new_env(available_variables=self._names)
        self.values = self._read()
        files = list(self.values.files.values())
        is_instance = name != Path(stack["folder"]).name
        self.vault = StackVault(inventory, name, files, self.values.stored, is_instance)
        self.further_files: list[str] = []  # what `planned` has changed, from the project's root
        self.further_vaults: dict[str, Stored] = {}  # their new content, by stack
        self.lines: list[str] = []  # what it has done, for the user

    def _read(self) -> Values:
        stack, name, templar = self._stack, self._stack["name"], self._templar
        given, wrong = of_inventory(templar, name, ("env", env_files.PART))
        variable = inventory_variable(name, env_files.PART)
        if wrong := wrong + env_files.check_variable(variable, given.get(env_files.PART, {})):
            raise ValueError("\n".join(map(str, wrong)))
        stored = stored_files(templar, stack)

        def render(texts: Texts) -> plain_stacks.PlainStack:
            changed = {**self._names, variable: {**stored.texts, **texts}}
            own = templar.copy_with_new_env(available_variables=changed)
            return read_stack(self._loader, own, stack, tag="0")

        env = plain_stacks.given_values(given.get("env", {}), "")[0]
        places = as_typed.places(self._loader, self._names, name, "env") if env else {}
        content = content_of(self._loader, stack["file"])[VARIABLE] if stack["file"] else {}
        routed = [str(as_mapping(one).get("service")) for one in as_list(content.get("routes"))]
        return Values(name, stored, env, render, routed, places)

    @contextmanager
    def planned(self, plan: Callable[[Values], Change], ask: Ask) -> Iterator[Change]:
        """Yield a change for the caller to store. With consent, lines in its way are deleted first.

        The lines come back if the caller fails.
        """
        try:
            change = plan(self.values)
        except UnreachedError as problem:
            unreached = problem
        else:
            yield change
            return
        settings, before = unreached.deletable, self.values
        if not settings:
            raise unreached
        path = before.stored.root / settings[0].file
        original, text = path.read_bytes(), override_lines.without(text_of(path), settings)
        kept = self._kept_by_others(settings) if text is not None else None
        if text is None or kept is None:
            raise unreached
        places = ", ".join(dict.fromkeys(one.place for one in settings))
        names = ", ".join(dict.fromkeys(one.name for one in settings))
        stacks = ", ".join(other.values.stack for other, _texts in kept)
        others = f" The present value then moves into the vault of {stacks}." if kept else ""
        question = f"The override file sets {names}, and wins over the vault.{others}"
        if not ask(f"{question} Delete {places}?"):
            offer = "In a terminal, this command offers to delete such lines of the override file."
            raise UnreachedError(f"{unreached}\n{offer}", settings)
        private_files.rewrite(path, text)
        try:
            self.values = self._read()
            self.values.follow(before)
            change = plan(self.values)
            for other, texts in kept:
                self.further_vaults[other.vault.stack] = other.vault.store(texts)
                self.further_files.append(before.stored.key(other.vault.path))
            self.further_files.append(settings[0].file)
            self.lines.append(f"Deleted {names} from {settings[0].file}.")
            yield change
        except BaseException:
            private_files.rewrite(path, original)
            raise

    def _kept_by_others(self, settings: Sequence[Setting]) -> list[tuple[Self, Texts]] | None:
        """Return the texts with which the other stacks of this folder get today's values without
        these entries, or None if one of them cannot."""
        kept: list[tuple[Self, Texts]] = []
        folder = Path(self._stack["folder"]).name
        for entry in listed_stacks(self._names, self._templar):
            if entry.folder == folder and entry.name != self._stack["name"]:
                stack = {**self._stack, "name": entry.name}
                other = type(self)(self._loader, self._templar, stack, self._inventory)
                texts = other.values.keeping(settings)
                if texts is None or (texts and not other.vault.path.exists()):
                    return None
                kept += [(other, texts)] if texts else []
        return kept
