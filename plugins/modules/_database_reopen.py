#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _database_reopen
short_description: "[PRIVATE] Turn off the maintenance page of a database's move"
description: A page of C(maintenance_page.yml) stays.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import time
from collections.abc import Mapping, Sequence
from functools import partial

from ..module_utils.edge import reopening
from ..module_utils.edge.route_site import Site
from ..module_utils.engine.calls import Calls, Report
from ..module_utils.engine.client import Engine
from ..module_utils.engine.signatures import EMPTY
from ..module_utils.engine.specs import remove_service
from ..module_utils.engine.transient import retried
from ..module_utils.release.move_record import stacks_with_page
from ..module_utils.rollout.verdict import Watch

calls = Calls()


@calls.add(
    supports_check_mode=True, failure="{stack}: the maintenance page may still be on: {error}."
)
def reopen(
    engine: Engine,
    check_mode: bool,
    *,
    stack: str,
    services: Sequence[str] | None = None,
    before: Mapping[str, int] = EMPTY,
    patience: int = 0,
) -> Report:
    """With `services`, the page goes off only if they and their routes respond in time.

    `before` has their versions before the deployment, and `patience` is in seconds.
    """
    if stack not in stacks_with_page(retried(partial(engine.get, "/services"))):
        return Report(False, [])
    if check_mode:
        return Report(True, [f"{stack}: the maintenance page would go off."])
    watch = Watch(stack, before, services, time.time())
    if services is not None and not reopening.responds(engine, watch, patience):
        return Report(False, [])
    retried(partial(remove_service, engine, f"{stack}-maintenance"))
    # No verdict follows, and the run must not end before the edge has read its routes.
    if services is None:
        time.sleep(Site.read(engine).refresh_seconds + 2)
    return Report(True, [f"{stack}: the maintenance page goes off."])


main = calls.serve

if __name__ == "__main__":
    main()
