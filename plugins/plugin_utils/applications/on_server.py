# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read a stack's files with the mounts that its services have on a server."""

import os
from collections.abc import Mapping, Sequence
from pathlib import Path

from ...module_utils.dialect.includes import Project
from ...module_utils.stackfile.definition_data import Definition
from ...module_utils.stackfile.dialect import notes_of, with_notes
from ...module_utils.stackfile.schema import as_mapping
from ..stackfile import plain_stacks
from ..stackfile.env_files import NONE_STORED, Stored
from . import owner_jobs, unbuilt_files
from .data import OVERRIDE
from .model import Application, mount_of
from .override_lists import RULE, OverrideLists


def _users_files(paths: Sequence[Path], definition: Definition) -> list[Path]:
    """Return the files before the override file; none if the stack has no such file."""
    names = [path.name for path in paths]
    has_override = definition.is_compose and OVERRIDE in names[1:]
    return list(paths[: names.index(OVERRIDE, 1)]) if has_override else []


def _is_ignored(definition: Definition) -> bool:
    return RULE in as_mapping(definition.lint.get("ignore"))


class ServerApplication(Application):
    """An application as a release reads it. Raises ValueError if a file cannot be parsed.

    With an override file, `before` has only the user's files, and `lists` the decided mounts.
    """

    def __init__(
        self,
        paths: Sequence[Path],
        definition: Definition,
        given: Mapping[str, str],
        planned: Mapping[Path, str] | None = None,
    ) -> None:
        super().__init__(paths, given, planned, definition.profiles)
        self.before: Application | None = None
        self.lists: OverrideLists | None = None
        if users := _users_files(paths, definition):
            self.before = Application(users, given, planned, definition.profiles)
            override = paths[len(users)]
            self.lists = OverrideLists(
                self.before, self.project, override, override.parent, _is_ignored(definition)
            )
            self.lists.apply()
            self.document = self._merged()
            bodies = self.document["services"]
            self.services = {name: self._service(name, bodies[name]) for name in self.services}


def read(
    folder: str | Path,
    definition: Definition,
    given: Mapping[str, str],
    name: str = "",
    stored: Stored = NONE_STORED,
) -> plain_stacks.PlainStack:
    """Return the result of plain_stacks.read, without the mounts for development.

    A service also gets the files of values that its code opens.
    """
    decided: list[OverrideLists] = []

    def set_mounts(paths: Sequence[str], project: Project, values: Mapping[str, str]) -> None:
        if not (users := _users_files([Path(path) for path in paths], definition)):
            return
        try:
            before = Application(users, values, None, definition.profiles)
        except ValueError:
            return  # the translation reports the invalid value
        override, home = Path(paths[len(users)]), Path(os.path.abspath(folder))
        decided.append(OverrideLists(before, project, override, home, _is_ignored(definition)))
        decided[-1].apply()

    plain = plain_stacks.read(folder, definition, given, name, stored, set_mounts)
    stack = plain.read
    if not stack.findings:
        unbuilt_files.mount_opened(plain, stored)
    if decided and stack.findings:
        stack.findings[:] = decided[-1].explained(stack.findings)
    if decided and not stack.findings:
        owner_jobs.keep_owners(stack.document)
        notes = notes_of(stack.document)
        for service in notes.keys() & decided[-1].services.keys():
            mounts = decided[-1].services[service]
            stack.data_folders |= {volume: str(path) for volume, path in mounts.folders.items()}
            notes[service].changes += [
                f"{mount_of(entry).target} is mounted, although {OVERRIDE} does not list it"
                for entry in mounts.added
            ]
        stack.document = with_notes(stack.document, notes)
    return plain
