#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _container_save
short_description: "[PRIVATE] Save a copy of the data in the containers of a node's tasks"
description:
  - Copies the data outside volumes into one volume per task. Its action prints their names.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ..module_utils.engine.calls import Calls
from ..module_utils.engine.client import Engine
from ..module_utils.engine.signatures import EMPTY
from ..module_utils.volumes.container_save import Outcome, Selection, save_all
from ..module_utils.volumes.container_writes import ScanError

calls = Calls()


@dataclass(frozen=True)
class Saved:
    changed: bool
    saved_copies: list[Outcome]


@calls.add(supports_check_mode=True, errors=(ScanError,))
def save(
    engine: Engine,
    check_mode: bool,
    *,
    stack: str | None = None,
    services: Sequence[str] | None = None,
    tasks: Mapping[str, Sequence[str]] | None = None,
    required: bool = False,
    leaves: bool = False,
    disposable: Mapping[str, Sequence[str]] = EMPTY,
    excused_rules: Mapping[str, Sequence[str]] = EMPTY,
) -> Saved:
    """Save the running tasks of a Selection. The action supplies `disposable` and `excused_rules`.

    With `required`, the action fails for a missing copy, instead of warning. `leaves` says that the
    node is about to leave the swarm, which changes the action's advice.
    """
    del required, leaves
    selection = Selection(stack, services, tasks, disposable, excused_rules)
    outcomes = save_all(engine, selection, check_mode)
    return Saved(any(outcome.volume for outcome in outcomes), outcomes)


main = calls.serve

if __name__ == "__main__":
    main()
