#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _guest_commands
short_description: "[PRIVATE] Read or write the backup commands of second projects"
description:
  - Returns this node's C(commands). They may have passwords, so the task needs C(no_log).
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  stacks:
    description: The stacks to read.
    type: list
    elements: str
    default: []
  found:
    description: The C(commands) of all nodes. This node gets the newest of each stack.
    type: list
    elements: dict
    default: []
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import os
from dataclasses import asdict
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.backup.guest_commands import Commands, newest, path_of
from ..module_utils.engine.private_files import ensure


def read(stack: str) -> Commands | None:
    file = Path(path_of(stack))
    return Commands(stack, file.read_text("utf-8"), file.stat().st_mtime) if file.exists() else None


def write(commands: Commands, dry: bool) -> bool:
    """A copy keeps its original's time, so that it never counts as newer."""
    file, own = Path(path_of(commands.stack)), read(commands.stack)
    if own and own.text == commands.text:
        return False
    if not dry:
        for folder in (file.parent.parent, file.parent):
            folder.mkdir(0o700, exist_ok=True)
        ensure(file, commands.text, False)
        os.utime(file, (commands.time, commands.time))
    return True


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "stacks": {"type": "list", "elements": "str", "default": []},
            "found": {"type": "list", "elements": "dict", "default": []},
        },
        supports_check_mode=True,
    )
    wanted = newest(Commands(**one) for one in module.params["found"])
    written = [one for one in wanted if write(one, module.check_mode)]
    commands = [asdict(one) for one in map(read, module.params["stacks"]) if one]
    module.exit_json(changed=bool(written), commands=commands)


if __name__ == "__main__":
    main()
