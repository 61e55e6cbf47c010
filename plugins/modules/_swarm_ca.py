#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _swarm_ca
short_description: "[PRIVATE] Replace a swarm's CA, and wait until every node trusts it"
description: Runs on a manager. The services keep running.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import time
from collections.abc import Mapping
from dataclasses import dataclass

from ..module_utils.engine.calls import Calls
from ..module_utils.engine.client import Engine
from ..module_utils.engine.lock import LockLostError, Renewal
from ..module_utils.engine.signatures import CallError
from ..module_utils.engine.specs import update
from ..module_utils.engine.waiting import attempts
from ..module_utils.nodes import trust

ROTATION_SECONDS = 300

calls = Calls()


@dataclass(frozen=True)
class Rotation:
    changed: bool
    resumed: bool
    nodes: int
    seconds: float
    lines: list[str]


@calls.add(supports_check_mode=True, failure="the CA could not be replaced: {error}")
def rotate(engine: Engine, check_mode: bool, lock_owner: Mapping[str, object] | None) -> Rotation:
    """Begin a rotation, or wait for one that is under way.

    Join tokens hold a hash of the CA, so the earlier ones stop working.
    """
    began = time.monotonic()
    swarm, nodes = engine.get("/swarm"), engine.get("/nodes")
    absent = trust.absent(nodes)
    if absent:
        raise CallError(
            f"not ready: {', '.join(absent)}. Every node needs a certificate of the new CA, "
            "and the swarm would wait for these forever: start them, or remove them."
        )
    resumed = bool(swarm.get("RootRotationInProgress"))
    so_far = " (a rotation was under way already)" if resumed else ""
    before = (swarm.get("TLSInfo") or {}).get("TrustRoot")
    if check_mode:
        text = f"{len(nodes)} nodes would get certificates of the new CA{so_far}."
        return Rotation(changed=True, resumed=resumed, nodes=len(nodes), seconds=0.0, lines=[text])
    if not resumed:
        update(engine, "/swarm", trust.rotated)
    end = began + ROTATION_SECONDS
    renewal = Renewal(engine, lock_owner)
    for last in attempts(end - time.monotonic(), 0.5):
        try:
            renewal.keep()
        except LockLostError as problem:
            raise CallError(f"the CA is being replaced, but {problem}") from problem
        swarm, nodes = engine.get("/swarm"), engine.get("/nodes")
        fresh = (swarm.get("TLSInfo") or {}).get("TrustRoot") != before
        if trust.done(swarm, nodes) and fresh:
            break
        if last:
            left = trust.absent(nodes) or trust.distrusting(swarm, nodes)
            raise CallError(
                f"after {ROTATION_SECONDS} s the new CA has not reached "
                f"{', '.join(left) or 'all nodes'}. The rotation continues by itself. Run "
                "this again to wait for it, and read the engine's log there."
            )
    took = round(time.monotonic() - began, 1)
    text = f"{len(nodes)} nodes have certificates of the new CA, after {took} s{so_far}."
    return Rotation(changed=True, resumed=resumed, nodes=len(nodes), seconds=took, lines=[text])


main = calls.serve

if __name__ == "__main__":
    main()
