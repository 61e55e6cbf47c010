#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _swarm_ca
short_description: "[PRIVATE] Replace a swarm's CA, and wait until every node trusts it"
description:
  - Every node gets a certificate of the new CA. The services go on meanwhile.
  - A rotation that is under way already is waited for, and none is begun.
  - Refused while a node is not ready, since the rotation would wait for it for ever.
  - Join tokens hold a hash of the CA, so those that were written down before do not work any more.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  timeout:
    description: How many seconds to wait for the nodes.
    type: int
    default: 300
  lock_owner:
    description: The run whose locks are renewed meanwhile. Filled in by the action plugin.
    type: dict
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import time

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.lock import LockLostError, Renewal
from ..module_utils.engine.specs import update
from ..module_utils.engine.waiting import attempts
from ..module_utils.nodes import trust


def run(module: AnsibleModule, engine: Engine) -> None:
    began = time.monotonic()
    swarm, nodes = engine.get("/swarm"), engine.get("/nodes")
    absent = trust.absent(nodes)
    if absent:
        module.fail_json(
            msg=f"not ready: {', '.join(absent)}. Every node needs a certificate of the new CA, "
            "and the swarm would wait for these forever: start them, or remove them."
        )
    resumed = bool(swarm.get("RootRotationInProgress"))
    so_far = " (a rotation was under way already)" if resumed else ""
    before = (swarm.get("TLSInfo") or {}).get("TrustRoot")
    if module.check_mode:
        text = f"{len(nodes)} nodes would get certificates of the new CA{so_far}."
        module.exit_json(changed=True, resumed=resumed, nodes=len(nodes), seconds=0.0, lines=[text])
    if not resumed:
        update(engine, "/swarm", trust.rotated)
    end = began + module.params["timeout"]
    renewal = Renewal(engine, module.params["lock_owner"])
    for last in attempts(end - time.monotonic(), 0.5):
        renewal.keep()
        swarm, nodes = engine.get("/swarm"), engine.get("/nodes")
        fresh = (swarm.get("TLSInfo") or {}).get("TrustRoot") != before
        if trust.done(swarm, nodes) and fresh:
            break
        if last:
            left = trust.absent(nodes) or trust.distrusting(swarm, nodes)
            module.fail_json(
                msg=f"after {module.params['timeout']} s the new CA has not reached "
                f"{', '.join(left) or 'all nodes'}. The rotation continues by itself. Run "
                "this again to wait for it, and read the engine's log there."
            )
    took = round(time.monotonic() - began, 1)
    text = f"{len(nodes)} nodes have certificates of the new CA, after {took} s{so_far}."
    module.exit_json(changed=True, resumed=resumed, nodes=len(nodes), seconds=took, lines=[text])


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "timeout": {"type": "int", "default": 300},
            "lock_owner": {"type": "dict"},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    try:
        run(module, Engine(module.params["docker_host"]))
    except LockLostError as problem:
        module.fail_json(msg=f"the CA is being replaced, but {problem}")
    except EngineError as error:
        module.fail_json(msg=f"the CA could not be replaced: {error}")


if __name__ == "__main__":
    main()
