#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _database_move
short_description: "[PRIVATE] Replace a stack's own database service by the stack postgres"
description: Runs on a manager.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from functools import partial

from ..module_utils.engine.calls import Calls, Changed
from ..module_utils.engine.client import Engine, stack_filter
from ..module_utils.engine.specs import update
from ..module_utils.engine.transient import retried
from ..module_utils.model import stopped
from ..module_utils.release import move_record

calls = Calls()


@calls.add(failure="service {service}: it cannot be stopped: {error}")
def hand_over(engine: Engine, *, service: str, fingerprint: str) -> Changed:
    """Stop the old service and store the copy's fingerprint, in one update. Do not wait."""
    retried(partial(update, engine, f"/services/{service}", partial(handed_over, fingerprint)))
    return Changed(True)


def handed_over(fingerprint: str, spec: stopped.Spec) -> dict[str, object]:
    spec = stopped.stopped(spec)
    return {**spec, "Labels": {**spec["Labels"], stopped.COPIED: fingerprint}}


@calls.add(failure="the move cannot be recorded: {error}. Repeat the run.")
def record(engine: Engine, *, stack: str) -> Changed:
    """Record the replaced services, so that no release starts one on its outdated volume."""
    return Changed(retried(partial(_store_record, engine, stack)))


def _store_record(engine: Engine, stack: str) -> bool:
    configs = engine.get("/configs")
    services = engine.get("/services", filters=stack_filter(stack))
    return move_record.store(engine, stack, configs, move_record.current(stack, configs, services))


main = calls.serve

if __name__ == "__main__":
    main()
