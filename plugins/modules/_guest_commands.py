#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _guest_commands
short_description: "[PRIVATE] Read or write the backup commands of second projects"
description: The commands may have passwords, so the task needs C(no_log).
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import os
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from ..module_utils.backup.guest_commands import Commands, newest, path_of
from ..module_utils.engine.calls import Calls, Changed
from ..module_utils.engine.private_files import ensure

calls = Calls()


@dataclass(frozen=True)
class Found:
    commands: list[Commands]


@calls.add(supports_check_mode=True)
def read(*, stacks: Sequence[str]) -> Found:
    return Found([commands for commands in map(_read_file, stacks) if commands])


@calls.add(supports_check_mode=True)
def write(check_mode: bool, *, found: Sequence[Commands]) -> Changed:
    """Give this node each stack's newest commands. `found` has those of all nodes."""
    written = [commands for commands in newest(found) if _write_file(commands, check_mode)]
    return Changed(bool(written))


def _read_file(stack: str) -> Commands | None:
    file = Path(path_of(stack))
    return Commands(stack, file.read_text("utf-8"), file.stat().st_mtime) if file.exists() else None


def _write_file(commands: Commands, dry: bool) -> bool:
    """A copy keeps its original's time, so that it never counts as newer."""
    file, own = Path(path_of(commands.stack)), _read_file(commands.stack)
    if own and own.text == commands.text:
        return False
    if not dry:
        for folder in (file.parent.parent, file.parent):
            folder.mkdir(0o700, exist_ok=True)
        ensure(file, commands.text, False)
        os.utime(file, (commands.time, commands.time))
    return True


main = calls.serve

if __name__ == "__main__":
    main()
