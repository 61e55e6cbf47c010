#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _dump_hold
short_description: "[PRIVATE] Wait for a node's running dump, and postpone the next one"
description: Runs before a release's job, and again after it.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from collections.abc import Sequence

from ..module_utils.backup import node_program
from ..module_utils.engine import progress
from ..module_utils.engine.calls import Calls
from ..module_utils.engine.waiting import attempts

SECONDS = 3600
GIVE_UP = "To end that backup, run on the node: systemctl stop swarm-backup@backup"

calls = Calls()


def wait(stack: str, services: Sequence[str]) -> None:
    """Hold the services' dumps back, and return once none runs. Raises BackupError."""
    dumped = ""
    for _is_last in attempts(SECONDS, 2):
        earlier, dumped = dumped, node_program.program("hold", stack, *services).strip()
        if not dumped:
            return
        if dumped != earlier:
            progress.event(f"the job waits for the running dump of {dumped}. {GIVE_UP}")
            progress.status(f"waiting for the dump of {dumped}")
    raise node_program.BackupError(f"the dump of {dumped} still runs after an hour. {GIVE_UP}")


@calls.add(errors=(node_program.BackupError,))
def hold(*, stack: str, services: Sequence[str] = ()) -> None:
    """`services` are full names. Without any, the stack's hold is lifted.

    A hold that nobody lifts ends after 15 minutes.
    """
    try:
        wait(stack, services)
    except node_program.OldProgramError:
        # An archive's dump is recorded too, by a program that the controller has sent.
        if services:
            progress.event("its backup program is too old to postpone a dump. Run site.yml.")


main = calls.serve

if __name__ == "__main__":
    main()
