#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _database_copy
short_description: "[PRIVATE] Copy a PostgreSQL service's database into the stack postgres"
description:
  - Returns the facts of the service's C(database), or nothing if this node has no task of it.
  - Without O(target), C(member) has the version and the extensions of this node's member.
  - A copy returns its C(fingerprint), and under C(copy) its entry of result.json.
  - In check mode, it only validates the source and the target.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  service:
    description: The full name of the old service.
    type: str
    required: true
  target:
    description: The database to replace. Without it, the module only inspects the service.
    type: str
  lock_owner:
    description: Filled in by the action plugin, and not used. The controller renews the locks.
    type: dict
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import time
from dataclasses import asdict

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine import progress
from ..module_utils.engine.commands import run
from ..module_utils.postgres import database_copy
from ..module_utils.postgres.database_copy import CopyError, Server, Target
from ..module_utils.stackfile.postgres_proxy import MEMBER


def member_facts(member: Server | None) -> dict[str, object]:
    """Return nothing for a member that is down, which a release of its stack may repair."""
    try:
        if not member:
            return {}
        repository = run([*member.enter, "printenv", "REPOSITORY"])[1].strip()
        return {"member": asdict(Target.of(member)), "has_repository": bool(repository)}
    except CopyError:
        return {}


def work(service: str, target: str | None, dry: bool) -> dict[str, object]:
    began = time.monotonic()
    if not (source := Server.of(service)):
        if target and not dry:
            raise CopyError("its task has ended. Run this again when it is healthy.")
        return {}
    database = database_copy.inspect(source)
    member = Server.of(MEMBER)
    if not target:
        return {"database": asdict(database), **member_facts(member)}
    if not member:
        raise CopyError(database_copy.NO_MEMBER)
    database_copy.check_target(database, member)
    if dry:
        return {"database": asdict(database)}
    copy = database_copy.copy(source, database, member, target, progress.event)
    entry = {"database": target, "rows": copy.rows, "seconds": round(time.monotonic() - began, 1)}
    return {"changed": True, "fingerprint": copy.fingerprint, "copy": entry, "lines": copy.lines}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "service": {"type": "str", "required": True},
            "target": {"type": "str"},
            "lock_owner": {"type": "dict"},
        },
        supports_check_mode=True,
    )
    service = module.params["service"]
    try:
        module.exit_json(**work(service, module.params["target"], module.check_mode))
    except CopyError as problem:
        module.fail_json(msg=f"service {service}: {problem}")


if __name__ == "__main__":
    main()
