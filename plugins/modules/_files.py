#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _files
short_description: "[PRIVATE] Write text files atomically"
description: M(ansible.builtin.copy) needs two modules and an upload for each file.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import os
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.calls import Calls, Changed
from ..module_utils.engine.commands import run
from ..module_utils.engine.private_files import ensure
from ..module_utils.engine.signatures import EMPTY, CallError, Secret

calls = Calls()


@dataclass(frozen=True)
class Written:
    changed: bool
    changed_files: list[str]
    backups: dict[str, str]  # the paths of the copies, by the paths of the replaced files
    diff: list[dict[str, str]]


@calls.add(supports_check_mode=True)
def write_private(check_mode: bool, *, path: Path, text: Secret[str]) -> Changed:
    """Write a file for its owner alone. A missing folder is created, open to all.

    There is no diff, because a stack file may hold passwords.
    """
    try:
        return Changed(ensure(path, text, check_mode))
    except OSError as error:
        raise CallError(f"{path} cannot be written: {error.strerror}") from error


@calls.add(supports_check_mode=True)
def write(
    module: AnsibleModule,
    *,
    folders: Mapping[str, str] = EMPTY,
    files: Mapping[str, str] = EMPTY,
    secrets: Secret[Mapping[str, str]] = EMPTY,
    modes: Mapping[str, str] = EMPTY,
    validate: Sequence[str] = (),
    backup: bool = False,
    commands: Sequence[Sequence[str]] = (),
) -> Written:
    """Write `folders`, `files` and `secrets` in that order. A replaced file keeps its owner.

    `folders` and `modes` have octal modes by path, `files` and `secrets` have contents by path.
    `validate` is a command that must accept each new content, with %s for a temporary file.
    `commands` put the files into effect. They count as a change, and all of them run, even if no
    file differs or one of them fails.
    """
    diffs, changed_files, backups = [], [], {}
    changed, name = bool(commands), ""
    try:
        for name, mode in folders.items():
            changed |= make_folder(module, Path(name), mode)
        for name, text in {**files, **secrets}.items():
            path = Path(name)
            mode = "0600" if name in secrets else modes.get(name, "0644")
            before = path.read_bytes().decode(errors="replace") if path.exists() else None
            differs = before != text or path.is_symlink()
            if differs and module._diff and name not in secrets:
                diffs.append({"before": before or "", "after": text, "after_header": name})
            writes = differs and not module.check_mode
            if writes and (copy := replace(module, path, text, int(mode, 8), validate, backup)):
                backups[name] = copy
            if module.set_mode_if_different(name, mode, differs):
                changed_files.append(name)
    except OSError as error:
        raise CallError(f"{name} cannot be written: {error.strerror}") from error
    problems = [] if module.check_mode else [attempt(argv) for argv in commands]
    if any(problems):
        raise CallError("; ".join(filter(None, problems)), changed=True)
    changed |= bool(changed_files)
    return Written(changed, changed_files, backups, diffs)


def make_folder(module: AnsibleModule, path: Path, mode: str) -> bool:
    """Create a folder or correct its mode, and return whether that is a change."""
    missing = [folder for folder in (path, *path.parents) if not folder.is_dir()]
    if not missing:
        return bool(module.set_mode_if_different(str(path.resolve()), mode, False))
    for folder in () if module.check_mode else reversed(missing):
        folder.mkdir(int(mode, 8), exist_ok=True)
        folder.chmod(int(mode, 8))
    return True


def attempt(argv: Sequence[str]) -> str:
    """Run a command, and return why it failed, or "" if it succeeded."""
    code, output, errors = run(argv)
    return f"'{' '.join(argv)}' ended with {code}: {(errors or output).strip()}" if code else ""


def replace(
    module: AnsibleModule, path: Path, text: str, mode: int, validate: Sequence[str], backup: bool
) -> str:
    """Validate and install a file's content. Return the path of its backup, or ""."""
    path.parent.mkdir(0o755, parents=True, exist_ok=True)
    partial = Path(f"{path}.partial")
    partial.unlink(missing_ok=True)  # An interrupted run may have left it.
    umask = os.umask(0o777 & ~mode)
    try:
        partial.write_bytes(text.encode())
        check = [word.replace("%s", str(partial)) for word in validate]
        if check and (problem := attempt(check)):
            raise CallError(f"{path} is unchanged, because {problem}")
        copy: str = module.backup_local(str(path)) if backup else ""
        if path.is_file() and not mode & 0o077:
            path.chmod(mode)  # atomic_move would give a secret the old file's mode.
        module.atomic_move(str(partial), str(path))
    finally:
        os.umask(umask)
        partial.unlink(missing_ok=True)
    return copy


main = calls.serve

if __name__ == "__main__":
    main()
