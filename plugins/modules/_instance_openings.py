#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _instance_openings
short_description: "[PRIVATE] Reject a load into an instance that strangers could get the data from"
description: Runs on a manager, and reads the instance's routes, ports and networks as they run.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from dataclasses import dataclass

from ..module_utils.edge import openings
from ..module_utils.engine.calls import Calls
from ..module_utils.engine.client import Engine

calls = Calls()


@dataclass(frozen=True)
class Openings:
    openings: list[dict[str, str]]  # findings


@calls.add(supports_check_mode=True, failure="the services of {stack} cannot be read: {error}")
def check(engine: Engine, *, stack: str, outside: bool = False) -> Openings:
    """The action gives `outside`: whether the instance's services may reach outside addresses."""
    services, tasks, networks = map(engine.get, ("/services", "/tasks", "/networks"))
    members = openings.running_members(stack, services, tasks, networks)
    found = openings.before_load(stack, outside, members, services)
    return Openings([finding.to_json() for finding in found])


main = calls.serve

if __name__ == "__main__":
    main()
