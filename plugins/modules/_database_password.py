#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _database_password
short_description: "[PRIVATE] Test and set the passwords of a stack's own databases"
description: Its action reads C(stack_plan), supplies the secret arguments, and makes the result.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from dataclasses import dataclass
from typing import Literal

from ..module_utils.backup.archive_dumps import run_zipped
from ..module_utils.backup.tar_files import ArchiveError
from ..module_utils.engine import envelope
from ..module_utils.engine.calls import Calls
from ..module_utils.engine.client import Engine, EngineError
from ..module_utils.engine.signatures import Secret

calls = Calls()


@dataclass(frozen=True)
class Answer:
    changed: bool
    verdict: str


@dataclass(frozen=True)
class Specs:
    sealed: str


@calls.add(supports_check_mode=True, errors=(ArchiveError, EngineError, OSError))
def take_step(
    *,
    step: Literal["checked", "changed", "undone", "ended"] = "checked",
    service: str = "",
    may_change: bool = False,
    request: Secret[str] = "",
    program: Secret[str] = "",
) -> Answer:
    """Run the backup `program`, which the node may lack, on the node of the database `service`.

    `checked` asks whether the server accepts the release's passwords, `changed` sets them, and
    `undone` sets the old ones again. `ended` leaves those of the container that runs. A server
    that rejects them gets them only with `may_change`, or in a rollback.
    """
    del step, service, may_change  # the action has made `request` of them
    verdict = run_zipped(program, "passwords", text=request).strip()
    return Answer(verdict == "changed", verdict)


@calls.add(supports_check_mode=True, errors=(EngineError, OSError))
def describe(engine: Engine, *, planned: str = "", key: Secret[str] = "") -> Specs:
    """Read the services on a manager. The action returns the passwords for a restore as `volumes`.

    For the stack `planned`, the action reads `stack_plan` instead.
    """
    del planned
    return Specs(envelope.seal([service["Spec"] for service in engine.get("/services")], key))


main = calls.serve

if __name__ == "__main__":
    main()
