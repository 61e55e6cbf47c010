# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find a stack's definition.yml, and validate it before anything in it is evaluated."""

DOCUMENTATION = r"""
name: _stack_file
short_description: "[PRIVATE] The file that says what a stack is made of"
description:
  - Is the C(definition.yml) in the stack's folder. The variable C(stack) names the stack, the
    variable C(stacks_dir) the folder that the stack's folder is in. A relative one is looked for in
    the working directory. Without it that is C(stacks) beside the playbook's folder, which also has
    those that the folder there lacks.
  - An entry of the list C(stacks) with C(from) has the files of another stack.
  - A typed C(stacks_dir) that Ansible would evaluate is refused, and so is an empty one.
  - A stack needs none. For one without, a file of the collection is given, which says nothing.
  - The file must have the dictionary C(stack_definition) and nothing else. What stands in it is
    judged too.
  - A definition in C(stack.yml) is rejected, so that no stack is deployed without its settings.
options:
  _terms:
    description: The name of the stack where C(stack) is not set.
    type: list
    elements: str
    required: true
  folder:
    description: Gives the stack's folder instead of the file.
    type: bool
    default: false
  all:
    description: Gives C({name, file, folder}) of each stack of the list C(stacks).
    type: bool
    default: false
"""

import difflib
import os
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError, AnsibleOptionsError
from ansible.plugins.lookup import LookupBase

from ..module_utils.preflight.command_line import check_typed_words
from ..module_utils.preflight.definition_keys import check_definition
from ..module_utils.preflight.stack_folders import has_services
from ..module_utils.preflight.stacks import Listed
from ..module_utils.preflight.variables import stack_names
from ..module_utils.preflight.words import Word, check_words
from ..module_utils.stackfile.definition import FILE, FORMER_FILE, is_stack_file
from ..plugin_utils import _compat
from ..plugin_utils.release.returns import Return
from ..plugin_utils.runtime.vocabulary import COLLECTION
from ..plugin_utils.stackfile import as_typed
from ..plugin_utils.stackfile.selection import (
    NO_DEFINITION,
    asked_stack,
    content_of,
    has_definition,
    listed_stacks,
    nodes_of,
)

WORD = {"stacks_dir": Word("path", inventory=True)}
# A cache of valid files, {path: stat values}, because the lookup runs for every task and host.
_validated: dict[str, tuple[int, ...]] = {}


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(
        self, terms: list[Any], variables: Mapping[str, Any] | None = None, **kwargs: Any
    ) -> list[Any]:
        """Return the definition's path. Raises AnsibleOptionsError if missing or invalid."""
        self.set_options(var_options=variables, direct=kwargs)
        variables = variables or {}
        self._playbooks = Path(variables.get("playbook_dir") or COLLECTION / "playbooks")
        self._own = Path(os.path.abspath(self._playbooks / "../stacks"))
        # Before each play Ansible calls this without a host, so without inventory variables.
        self._without_host = "inventory_hostname" not in variables
        stacks = Path(os.path.abspath(self._stacks(variables)))
        if self.get_option("all"):
            return [
                {"name": stack.name, "file": self._file(folder), "folder": str(folder)}
                for stack in listed_stacks(variables, self._templar)
                for folder in [self._folder(stacks, stack, variables)]
            ]
        folder = self._folder(stacks, asked_stack(variables, terms[0], self._templar), variables)
        return [str(folder) if self.get_option("folder") else self._file(folder)]

    def _folder(self, stacks: Path, stack: Listed, variables: Mapping[str, Any]) -> Path:
        """Return a stack's folder: a recorded commit's, the user's own, else the bundled one."""
        if recorded := Return.of(variables, stack.name).folder:
            return Path(recorded)
        name = stack.folder
        own = self._own / name
        return own if not (stacks / name).is_dir() and own.is_dir() else stacks / name

    def _file(self, folder: Path) -> str:
        """Validate a stack's definition, and return its path."""
        file = folder / FILE
        if str(file) in _validated and _validated[str(file)] == _state(file):
            return str(file)
        file = self._choose(file, folder / FORMER_FILE)
        if str(file) in _validated and _validated[str(file)] == _state(file):
            return str(file)
        state = _state(file)
        findings = as_typed.check_definition(str(file), nodes_of(file))
        if findings := check_definition(str(file), self._read(file)) + findings:
            raise AnsibleOptionsError("\n".join(str(finding) for finding in findings))
        _validated[str(file)] = state
        return str(file)

    def _choose(self, file: Path, former: Path) -> Path:
        """Return definition.yml or its stand-in. Reject a definition under another name."""
        if _state(file) and not _state(former):
            return file
        if not _state(file) and (other := _misnamed(file)):
            raise AnsibleOptionsError(
                f"{other} would not be read. Rename it to {FILE} if its settings should apply, "
                "else move it out of that folder."
            )
        stacks = file.parent.parent
        if not _state(former):
            if self._without_host or stack_names([str(stacks)], file.parent.name):
                return NO_DEFINITION
            there = ", ".join(sorted(stack_names([str(stacks)]))) or "none"
            raise AnsibleOptionsError(
                f"stack: there is no stack {file.parent.name} in {stacks}; it has {there}. Correct "
                "the name, or name the folder that the stack's folder is in with stacks_dir. For "
                "another project's stack, run the command in that project."
            )
        try:
            docker = has_services(former) or is_stack_file(self._read(former))
        except AnsibleOptionsError:
            # A Docker stack file may use YAML that Ansible cannot read.
            if has_definition(former):
                raise
            docker = True
        if docker:
            return file if _state(file) else NO_DEFINITION
        if not _state(file):
            raise AnsibleOptionsError(f"{former} would not be read. Rename it to {FILE}.")
        raise AnsibleOptionsError(
            f"{file.parent} has {FILE} and {FORMER_FILE}, which is its earlier name, and only one "
            f"can apply. Move what is still right into {FILE} and delete {FORMER_FILE}."
        )

    def _read(self, file: Path) -> Any:
        try:
            return content_of(self._loader, str(file))
        except (OSError, UnicodeDecodeError, AnsibleError) as problem:
            nodes_of(file)  # raises a more precise error, if it can
            raise AnsibleOptionsError(f"{file} cannot be read. Correct it.") from problem

    def _stacks(self, variables: Mapping[str, Any]) -> str:
        """Return the stacks' folder. A value passed with -e is not evaluated as a template."""
        if "stacks_dir" not in variables:
            return str(self._own)
        given = {"stacks_dir": variables["stacks_dir"]}
        if "stacks_dir" in _compat.extra_variables():
            findings = check_typed_words(given, WORD)
        else:
            given = {"stacks_dir": self._templar.template(given["stacks_dir"])}
            findings = check_words(given, WORD)
        for finding in findings:
            raise AnsibleOptionsError(str(finding))
        return os.path.expanduser(str(given["stacks_dir"]))


def _misnamed(file: Path) -> Path | None:
    """Return a file that looks like this one with another extension or a typo, or None."""
    if (other := file.with_suffix(".yaml")).is_file():
        return other
    names = [one.name for one in file.parent.glob("*.y*ml") if one.is_file()]
    alike = (file.with_name(name) for name in difflib.get_close_matches(FILE, names, cutoff=0.8))
    # Check the content too: definitions.yml may be a service's config.
    return next(filter(has_definition, alike), None)


def _state(file: Path) -> tuple[int, ...]:
    """Return (inode, mtime, size) to detect changes of a file, or () if it is missing."""
    try:
        about = file.stat()
    except FileNotFoundError, NotADirectoryError:
        return (0,) if file.name == FILE and file.is_symlink() else ()
    except OSError:
        # The file exists, and reading it will report the error.
        return (0,)
    return about.st_ino, about.st_mtime_ns, about.st_size
