# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What `monsterstack env` and calls/env_files.py exchange over a socket.

Ansible logs arguments and results, and other users can read command lines, so values take neither
path. The command imports this file, so it must not import Ansible.
"""

import os
from contextlib import suppress
from dataclasses import dataclass, field
from enum import StrEnum

SOCKET_VARIABLE = "MONSTERSTACK_ENV_FD"


def socket_name(descriptor: int) -> str:
    """Return the value of SOCKET_VARIABLE for this socket. Raises OSError."""
    return f"{descriptor} {os.fstat(descriptor).st_ino}"


def given_socket() -> int | None:
    """Return the command's socket, if any. A hook's runs inherit the variable, but no socket."""
    name = os.environ.get(SOCKET_VARIABLE, "")
    with suppress(OSError, ValueError):
        if name == socket_name(descriptor := int(name.partition(" ")[0])):
            return descriptor
    return None


class Operation(StrEnum):
    LIST = "list"
    SET = "set"
    UNSET = "unset"
    READ = "read"
    REPLACE = "replace"
    IMPORT = "import"
    IGNORE = "ignore"
    MERGE = "merge"


@dataclass(frozen=True)
class Request:
    """`file` is as the user typed it in `folder`. REPLACE writes `text`, if the file still has the
    text `before` or that is None. With `can_answer`, a terminal takes questions.
    With `deploys`, the run goes on to release the values.

    MERGE rewrites the files in `conflicts`. `ours` and `theirs` have names whose side is chosen.
    """

    operation: Operation
    file: str = ""
    folder: str = "."
    names: list[str] = field(default_factory=list)
    values: dict[str, str] = field(default_factory=dict, repr=False)
    text: str = field(default="", repr=False)
    before: str | None = field(default=None, repr=False)
    shows_values: bool = False
    can_answer: bool = False
    deploys: bool = False
    conflicts: list[str] = field(default_factory=list)
    ours: list[str] = field(default_factory=list)
    theirs: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Response:
    """`lines` are for standard output. `file` and `text` are the result of READ.

    After a `question`, the command sends true or false on a line, and gets another response.
    `obstacle` says why a stored change is not released in this run.
    """

    error: str = ""
    question: str = ""
    obstacle: str = ""
    lines: list[str] = field(default_factory=list, repr=False)
    warnings: list[str] = field(default_factory=list)
    file: str = ""
    text: str = field(default="", repr=False)
