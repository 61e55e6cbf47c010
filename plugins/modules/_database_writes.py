#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _database_writes
short_description: "[PRIVATE] Find out whether a client has written to a moved database"
description:
  - Only the node of PostgreSQL's primary returns C(writes).
  - With C(none), the database's clients are locked out until the next release.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  database:
    description: The database of the stack postgres.
    type: str
    required: true
  fingerprint:
    description: The result of C(_database_copy).
    type: str
    required: true
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.postgres import database_writes
from ..module_utils.postgres.database_copy import CopyError, Server
from ..module_utils.release.database_move import Writes
from ..module_utils.stackfile.postgres_proxy import MEMBER


def main() -> None:
    text = {"type": "str", "required": True}
    module = AnsibleModule({"database": text, "fingerprint": text})
    database, member = module.params["database"], Server.of(MEMBER)
    try:
        if member and database_writes.is_primary(member):
            writes = database_writes.lock_unless_written(
                member, database, module.params["fingerprint"]
            )
            module.exit_json(changed=writes is Writes.NONE, writes=writes.value)
    except CopyError as problem:
        # Without an answer the release stays, and it must still report why it has failed.
        module.warn(f"database {database}: this member cannot compare it: {problem}")
    module.exit_json(changed=False)


if __name__ == "__main__":
    main()
