# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide when the maintenance page of a database's move goes off, before the release's verdict."""

from __future__ import annotations

from collections.abc import Callable, Collection
from contextlib import closing
from enum import Enum, auto

from ..engine.client import Engine, stack_filter
from ..engine.waiting import attempts
from ..rollout.convergence import Result
from ..rollout.route_result import NOT_REACHED, WORKING, RouteResult, State
from ..rollout.route_verdict import STARTING
from ..rollout.snapshot import Snapshot
from ..rollout.verdict import Watch
from .route_requests import Client
from .route_site import Site

PAUSE = 0.5


class Readiness(Enum):
    READY = auto()
    WAITING = auto()
    # The page stays until the verdict, because a client's write would prevent the rollback.
    DOUBTFUL = auto()


def readiness(
    services: Collection[Result], request: Callable[[], Collection[RouteResult]]
) -> Readiness:
    """`request` gets the routes' responses from behind the page."""
    if any(one.last_error or (one.final and not one.converged) for one in services):
        return Readiness.DOUBTFUL
    if any(one.running < one.desired for one in services):
        return Readiness.WAITING
    bad = [one for one in request() if one.state not in WORKING]
    if all(map(_may_be_starting, bad)):
        return Readiness.WAITING if bad else Readiness.READY
    return Readiness.DOUBTFUL


def _may_be_starting(route: RouteResult) -> bool:
    is_proxied = route.state is State.SERVER_ERROR and route.status in STARTING
    return is_proxied or route.state in NOT_REACHED


def responds(engine: Engine, watch: Watch, seconds: float) -> bool:
    """Wait until the watched services run and their routes respond. Raises EngineError."""
    site = Site.read(engine)
    with closing(Client(engine)) as client:

        def look() -> Readiness:
            results = watch.evaluate(Snapshot.read(engine, stack_filter(watch.stack)))
            wanted = {(watch.stack, name) for name, one in results.items() if one.desired}
            routes = [one for one in site.routes if (one.stack, one.service) in wanted]
            return readiness(results.values(), lambda: client.request_all(site, routes))

        looks = (look() for _last in attempts(seconds, PAUSE))
        return next((one for one in looks if one is not Readiness.WAITING), None) is Readiness.READY
