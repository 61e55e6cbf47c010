#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _rehearsal_return
short_description: "[PRIVATE] Try production's images in an instance, and return to its own"
description: Runs on a manager.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import time
from collections.abc import Callable, Mapping
from contextlib import closing
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from ..module_utils.diagnostics import rehearsal
from ..module_utils.diagnostics.rehearsal import Rehearsal
from ..module_utils.diagnostics.rehearsal_smoke import SmokeTests
from ..module_utils.edge.route_requests import Client
from ..module_utils.edge.route_site import Site
from ..module_utils.engine import progress
from ..module_utils.engine.calls import Calls
from ..module_utils.engine.client import Engine, EngineError
from ..module_utils.engine.lock import LockLostError, Renewal
from ..module_utils.engine.signatures import EMPTY
from ..module_utils.engine.specs import update
from ..module_utils.model.api import Api
from ..module_utils.records.store import look_at_releases
from ..module_utils.records.stored import current_record
from ..module_utils.rollout import time_limits
from ..module_utils.rollout.route_result import RouteResult, State
from ..module_utils.rollout.verdict import Watch
from ..module_utils.rollout.waiting import Wait

calls = Calls()


@dataclass(frozen=True)
class Rehearsed:
    rehearsal: Rehearsal
    result: list[str]  # the lines to print
    changed: bool = True


def with_image(image: str, spec: Api) -> dict[str, Any]:
    template = spec["TaskTemplate"]
    container = {**template["ContainerSpec"], "Image": image}
    return {**spec, "TaskTemplate": {**template, "ContainerSpec": container}}


def switch(
    engine: Engine, stack: str, images: Mapping[str, str], keep: Callable[[], None]
) -> list[str]:
    """Give services these images, and return a line for each that does not converge."""
    services = {name: engine.get(f"/services/{stack}_{name}") for name in images}
    before = {name: service["Version"]["Index"] for name, service in services.items()}
    for name, image in images.items():
        update(engine, f"/services/{services[name]['ID']}", partial(with_image, image))
    seconds = time_limits.restart_seconds(services.values(), len(engine.get("/nodes")))
    report = Wait(engine, Watch(stack, before, list(images), time.time()), seconds, keep).run()
    return [report.summary(name) for name in report.unconverged]


def responses(engine: Engine, stack: str) -> list[RouteResult]:
    site = Site.read(engine)
    routes = [route for route in site.routes if route.stack == stack and route.is_checked]
    with closing(Client(engine, None)) as client:
        results = client.request_all(site, routes)
    # gRPC responds with 200 to every call, also to one that fails.
    return [
        replace(result, state=State.UNCHECKED) if route.is_grpc and result.status == 200 else result
        for route, result in zip(routes, results)
    ]


@calls.add(errors=(EngineError, LockLostError))
def try_images(
    engine: Engine,
    lock_owner: Api | None,
    *,
    stack: str,
    original: str,
    seconds: Mapping[str, Any],
    smoke: Api = EMPTY,
) -> Rehearsed:
    """Run the instance `stack` with the images of `original`, and return to its own.

    `seconds` are the durations of the jobs and services in the instance's release. `smoke` is the
    smoke test, with the addresses that this host reaches.
    """
    keep = Renewal(engine, lock_owner).keep
    records, _ids, production = look_at_releases(engine, original)
    if not (current := current_record(records)):
        raise EngineError(404, f"the stack {original} runs no release.")
    staging = look_at_releases(engine, stack)[2]
    jobs = {name: duration for name, duration in seconds.items() if name not in staging}
    if not (images := rehearsal.production_images(staging, production)):
        verdict = Rehearsal(current["number"], jobs, None, has_other_images=False)
        return Rehearsed(verdict, verdict.lines())
    new, smoke_tests = responses(engine, stack), SmokeTests(smoke, keep)
    smoke_tests.note_targets()
    try:
        progress.event(f"trying production's images in {', '.join(images)}")
        failed = switch(engine, stack, images, keep)
        # After a failed start, Swarm may have rolled back, and the new images would respond.
        old = [] if failed else responses(engine, stack)
        tests = [] if failed else smoke_tests.repeat()
    finally:
        progress.event("returning to the new images")
        for line in switch(engine, stack, {name: staging[name]["image"] for name in images}, keep):
            progress.event(line)
    verdict = rehearsal.judged(current["number"], jobs, failed, new, old, images, tests)
    return Rehearsed(verdict, verdict.lines())


main = calls.serve

if __name__ == "__main__":
    main()
