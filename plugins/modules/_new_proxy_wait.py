#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _new_proxy_wait
short_description: "[PRIVATE] Wait until a new node's proxy serves what the other proxies serve"
description:
  - Runs on a manager. A node that has no task of the proxy is not waited for.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  hostname:
    description: The node's host name.
    type: str
    required: true
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from contextlib import closing

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.edge import new_proxy
from ..module_utils.edge.route_requests import BEFORE_SECONDS, Client
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError

START_SECONDS = 300  # a new node first pulls the edge's images


def main() -> None:
    module = AnsibleModule(
        argument_spec={"hostname": {"type": "str", "required": True}, **ENGINE_OPTIONS}
    )
    engine, hostname = Engine(module.params["docker_host"]), module.params["hostname"]
    try:
        with closing(Client(engine, "", BEFORE_SECONDS)) as client:
            problem = new_proxy.wait(engine, client, hostname, START_SECONDS)
    except EngineError as error:
        problem = f"its proxy cannot be checked ({error})"
    if problem:
        module.fail_json(
            msg=f"{hostname} still refuses clients, because {problem}. Fix the cause, and run the "
            "same command again. To admit them anyway, add -e force=true."
        )
    module.exit_json(changed=False)


if __name__ == "__main__":
    main()
