#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _database_copy
short_description: "[PRIVATE] Copy a PostgreSQL service's database into the stack postgres"
description: Runs on a node, and returns nothing if that has no task of the service.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import time
from dataclasses import dataclass

from ..module_utils.engine import progress
from ..module_utils.engine.calls import Calls
from ..module_utils.engine.commands import run
from ..module_utils.postgres import database_copy
from ..module_utils.postgres.database_copy import CopyError, Database, Server, Target
from ..module_utils.stackfile.postgres_proxy import MEMBER

FAILURE = "service {service}: {error}"

calls = Calls()


@dataclass(frozen=True)
class Source:
    database: Database


@dataclass(frozen=True)
class SourceAndMember(Source):
    """Also describes this node's member of the stack postgres."""

    member: Target
    has_repository: bool


@dataclass(frozen=True)
class ResultEntry:
    """An entry of result.json."""

    database: str
    rows: int
    seconds: float


@dataclass(frozen=True)
class Copied:
    changed: bool
    fingerprint: str
    copy: ResultEntry
    lines: list[str]


@calls.add(supports_check_mode=True, errors=(CopyError,), failure=FAILURE)
def inspect(*, service: str) -> Source | SourceAndMember | None:
    """A member that is down is left out, because a release of its stack may repair it."""
    if not (source := Server.of(service)):
        return None
    database = database_copy.inspect(source)
    if not (member := Server.of(MEMBER)):
        return Source(database)
    repository = run([*member.enter, "printenv", "REPOSITORY"])[1].strip()
    try:
        return SourceAndMember(database, Target.of(member), bool(repository))
    except CopyError:
        return Source(database)


@calls.add(supports_check_mode=True, errors=(CopyError,), failure=FAILURE)
def copy(check_mode: bool, *, service: str, target: str) -> Source | Copied | None:
    """Replace the database `target`. A dry run only validates both sides."""
    began = time.monotonic()
    if not (source := Server.of(service)):
        if check_mode:
            return None
        raise CopyError("its task has ended. Run this again when it is healthy.")
    database = database_copy.inspect(source)
    if not (member := Server.of(MEMBER)):
        raise CopyError(database_copy.NO_MEMBER)
    database_copy.check_target(database, member)
    if check_mode:
        return Source(database)
    made = database_copy.copy(source, database, member, target, progress.event)
    entry = ResultEntry(target, made.rows, round(time.monotonic() - began, 1))
    return Copied(True, made.fingerprint, entry, made.lines)


main = calls.serve

if __name__ == "__main__":
    main()
