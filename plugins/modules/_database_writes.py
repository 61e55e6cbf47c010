#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _database_writes
short_description: "[PRIVATE] Find out whether a client has written to a moved database"
description: Only the node of PostgreSQL's primary returns a result.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from dataclasses import dataclass

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.calls import Calls
from ..module_utils.postgres import database_writes
from ..module_utils.postgres.database_copy import CopyError, Server
from ..module_utils.release.database_move import Writes
from ..module_utils.stackfile.postgres_proxy import MEMBER

calls = Calls()


@dataclass(frozen=True)
class Compared:
    changed: bool
    writes: Writes


@calls.add()
def lock_unless_written(
    module: AnsibleModule, *, database: str, fingerprint: str
) -> Compared | None:
    """Lock the clients out until the next release, if the copy still has this fingerprint."""
    member = Server.of(MEMBER)
    try:
        if member and database_writes.is_primary(member):
            writes = database_writes.lock_unless_written(member, database, fingerprint)
            return Compared(writes is Writes.NONE, writes)
    except CopyError as problem:
        # Without an answer the release stays, and it must still report why it has failed.
        module.warn(f"database {database}: this member cannot compare it: {problem}")
    return None


main = calls.serve

if __name__ == "__main__":
    main()
