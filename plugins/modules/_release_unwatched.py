#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _release_unwatched
short_description: "[PRIVATE] Finish a release, and watch it after the run has ended"
description:
  - The action C(_release_finish) calls it in place of its own module, which so stays small.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  registry:
    description: As for C(_release_finish).
    type: dict
  call:
    description: As for C(_release_finish).
    type: dict
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from functools import partial

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine import lock
from ..module_utils.engine.client import Engine
from ..module_utils.engine.transient import retried
from ..module_utils.records import store as records
from ..module_utils.release import cleanup
from ..module_utils.release.finishing import KINDS, FinishCall
from ..module_utils.rollout import late_verdict
from ..module_utils.rollout.convergence import Verdict
from ..module_utils.watch import after_release


def watch(engine: Engine, call: FinishCall, number: int) -> str:
    """Watch a recorded release after its run, and return a line. Raises EngineError.

    A bad one gets its verdict. After a good one, the secrets go that Swarm's rollback would need.
    """
    stack = call.stack
    verdict = retried(partial(late_verdict.wait, engine, stack, call.unwatched))
    if verdict not in (Verdict.CONVERGED, Verdict.PENDING):
        retried(partial(records.overturn, engine, stack, number, verdict.value))
    # A run that has the lock may need any secret, and prunes by itself.
    elif verdict is Verdict.CONVERGED and not lock.in_the_way(lock.find_all(engine), stack, {}):
        cleanup.prune(engine, stack, KINDS, call.keep or (), dry=False)
    return f"release {number} of the stack {stack}: {verdict.value}"


def main() -> None:
    after_release.run(AnsibleModule(argument_spec=after_release.OPTIONS), watch)


if __name__ == "__main__":
    main()
