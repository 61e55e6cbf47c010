#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _new_proxy_wait
short_description: "[PRIVATE] Wait until a new node's proxy serves what the other proxies serve"
description: Runs on a manager. A node that has no task of the proxy is not waited for.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from contextlib import closing

from ..module_utils.edge import new_proxy
from ..module_utils.edge.route_requests import BEFORE_SECONDS, Client
from ..module_utils.engine.calls import Calls
from ..module_utils.engine.client import Engine, EngineError
from ..module_utils.engine.signatures import CallError

START_SECONDS = 300  # a new node first pulls the edge's images

calls = Calls()


@calls.add()
def wait(engine: Engine, *, hostname: str) -> None:
    try:
        with closing(Client(engine, "", BEFORE_SECONDS)) as client:
            problem = new_proxy.wait(engine, client, hostname, START_SECONDS)
    except EngineError as error:
        problem = f"its proxy cannot be checked ({error})"
    if problem:
        raise CallError(
            f"{hostname} still refuses clients, because {problem}. Fix the cause, and run the "
            "same command again. To admit them anyway, add -e force=true."
        )


main = calls.serve

if __name__ == "__main__":
    main()
