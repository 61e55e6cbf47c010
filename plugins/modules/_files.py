#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _text_files
short_description: "[PRIVATE] Write several text files in one call"
description:
  - M(ansible.builtin.copy) needs two modules and an upload for each file.
  - Writes O(folders), O(files) and O(secrets) in that order. Missing folders are created.
  - Each file is replaced atomically, and keeps its owner.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  files:
    description: The contents by path, with the mode V(0644).
    type: dict
    default: {}
  secrets:
    description: The contents by path, with the mode V(0600). No log or diff shows them.
    type: dict
    default: {}
  modes:
    description: Other modes for O(files), as octal strings by path.
    type: dict
    default: {}
  folders:
    description: The modes of folders by path. Missing parents get the same mode.
    type: dict
    default: {}
  validate:
    description: A command that must accept each new content, with C(%s) for a temporary file.
    type: list
    elements: str
    default: []
  backup:
    description: Whether a file is copied before its content is replaced.
    type: bool
    default: false
  commands:
    description:
      - Commands that put the files into effect, each as a list of arguments.
      - They count as a change, and all of them run, even if no file differs or one of them fails.
    type: list
    elements: list
    default: []
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
backups:
  description: The paths of the copies, by the paths of the replaced files.
  returned: success
  type: dict
"""

import os
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.commands import run


def make_folder(module: AnsibleModule, path: Path, mode: str) -> bool:
    """Create a folder or correct its mode, and return whether that is a change."""
    missing = [one for one in (path, *path.parents) if not one.is_dir()]
    if not missing:
        return bool(module.set_mode_if_different(str(path.resolve()), mode, False))
    for folder in () if module.check_mode else reversed(missing):
        folder.mkdir(int(mode, 8), exist_ok=True)
        folder.chmod(int(mode, 8))
    return True


def attempt(argv: list[str]) -> str:
    """Run a command, and return why it failed, or "" if it succeeded."""
    code, output, errors = run(argv)
    return f"'{' '.join(argv)}' ended with {code}: {(errors or output).strip()}" if code else ""


def replace(module: AnsibleModule, path: Path, text: str, mode: int) -> str:
    """Validate and install a file's content. Return the path of its backup, or ""."""
    path.parent.mkdir(0o755, parents=True, exist_ok=True)
    partial = Path(f"{path}.partial")
    partial.unlink(missing_ok=True)  # An interrupted run may have left it.
    umask = os.umask(0o777 & ~mode)
    try:
        partial.write_bytes(text.encode())
        check = [word.replace("%s", str(partial)) for word in module.params["validate"]]
        if check and (problem := attempt(check)):
            module.fail_json(msg=f"{path} is unchanged, because {problem}")
        backup: str = module.backup_local(str(path)) if module.params["backup"] else ""
        if path.is_file() and not mode & 0o077:
            path.chmod(mode)  # atomic_move would give a secret the old file's mode.
        module.atomic_move(str(partial), str(path))
    finally:
        os.umask(umask)
        partial.unlink(missing_ok=True)
    return backup


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "files": {"type": "dict", "default": {}},
            "secrets": {"type": "dict", "default": {}, "no_log": True},
            "modes": {"type": "dict", "default": {}},
            "folders": {"type": "dict", "default": {}},
            "validate": {"type": "list", "elements": "str", "default": []},
            "backup": {"type": "bool", "default": False},
            "commands": {"type": "list", "elements": "list", "default": []},
        },
        supports_check_mode=True,
    )
    secrets, commands = module.params["secrets"], module.params["commands"]
    diffs, changed_files, backups = [], [], {}
    changed, name = bool(commands), ""
    try:
        for name, mode in module.params["folders"].items():
            changed |= make_folder(module, Path(name), mode)
        for name, text in {**module.params["files"], **secrets}.items():
            path = Path(name)
            mode = "0600" if name in secrets else module.params["modes"].get(name, "0644")
            before = path.read_bytes().decode(errors="replace") if path.exists() else None
            differs = before != text or path.is_symlink()
            if differs and module._diff and name not in secrets:
                diffs.append({"before": before or "", "after": text, "after_header": name})
            writes = differs and not module.check_mode
            if writes and (backup := replace(module, path, text, int(mode, 8))):
                backups[name] = backup
            if module.set_mode_if_different(name, mode, differs):
                changed_files.append(name)
    except OSError as error:
        module.fail_json(msg=f"{name} cannot be written: {error.strerror}")
    problems = [] if module.check_mode else [attempt(argv) for argv in commands]
    if any(problems):
        module.fail_json(msg="; ".join(filter(None, problems)), changed=True)
    changed |= bool(changed_files)
    module.exit_json(changed=changed, changed_files=changed_files, backups=backups, diff=diffs)


if __name__ == "__main__":
    main()
