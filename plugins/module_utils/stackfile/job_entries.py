# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read a job that definition.yml describes as a command in one of the stack's services."""

from __future__ import annotations

import re
import shlex
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from .schema import as_list, as_mapping

# Only a shell gives these their meaning.
_SHELL = re.compile(r"[;&|<>$`*?~(\n#]|^\s*\w+=")


@dataclass(frozen=True)
class JobCommand:
    """The `words` replace the command of `service`. Without `before`, a schedule runs them."""

    service: str
    words: list[str]
    before: bool = False


def words_of(command: Any) -> list[str]:
    """Return a command's words. A text with a shell's syntax gets a shell."""
    if not isinstance(command, str):
        return [str(one).lower() if isinstance(one, bool) else str(one) for one in command]
    with suppress(ValueError):  # the shell reports a quote that nothing closes
        if not _SHELL.search(command):
            return shlex.split(command)
    return ["sh", "-c", command]


def name_of(entry: Any) -> str:
    """Return the name of the job in an entry of `before`."""
    return str(entry.get("name") if isinstance(entry, Mapping) else entry)


def commands_in(before: Any, schedule: Any) -> dict[str, JobCommand]:
    """Return the commands under these keys of a definition, by the names of their jobs."""
    entries = [(name_of(entry), entry, True) for entry in as_list(before)]
    entries += [(str(name), entry, False) for name, entry in as_mapping(schedule).items()]
    return {
        name: JobCommand(str(entry["service"]), words_of(entry["command"]), is_before)
        for name, entry, is_before in entries
        if {"service", "command"} <= as_mapping(entry).keys()
    }
