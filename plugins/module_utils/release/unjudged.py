# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The state "before" a release, where an interrupted run or a manual change has replaced it.

What runs then has had no verdict, so the last good record takes its place in every comparison.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping

from ..engine.client import epoch
from ..model.api import Api
from ..model.route_targets import routes_of
from ..records.history import ROUTE_FAULTS, drift
from ..records.stored import Record
from ..rollout.route_result import RouteResult, State
from ..rollout.snapshot import Snapshot, changed_at, has_failed
from ..stackfile import relay

PAGES = "pages"  # a record's key for the URLs that served a page
# These states say nothing about the release.
UNKNOWN = (State.UNCHECKED, State.EDGE_DOWN)


def services(good: Record | None, running: Mapping[str, Api]) -> list[str]:
    """Return the services that were changed, added or removed since the `good` record."""
    if not (good and running):
        return []
    drifted = {name for name, service in running.items() if drift(name, service, good)}
    return sorted(drifted | (running.keys() ^ good["images"].keys()))


def route_faults(results: Iterable[RouteResult]) -> dict[str, str]:
    """Return what a record keeps of its routes: the state of each that was not OK, by URL."""
    faulty = (result for result in results if result.state not in (State.OK, *UNKNOWN))
    return {result.url: result.state.value for result in faulty}


def pages(results: Iterable[RouteResult]) -> list[str]:
    return sorted({result.url for result in results if result.is_page})


def responses(good: Record) -> list[RouteResult]:
    """Return how a good release's routes responded. A route without a recorded fault has worked."""
    stack, faults = good["stack"], good.get(ROUTE_FAULTS, {})
    bodies = (good.get("compose") or {}).get("services") or {}
    return [
        RouteResult(stack, name, route.url, State(faults.get(route.url, State.OK)), status)
        for name, body in bodies.items()
        for route in routes_of(stack, name, relay.labels_of(body))
        for status in [200 if route.url in good.get(PAGES, ()) else 0]
    ]


def failing_urls(good: Record | None) -> list[str]:
    """Return the routes that gave 5xx in a release that stayed. Each run requests them again."""
    faults = (good or {}).get(ROUTE_FAULTS, {})
    return [url for url, state in faults.items() if state == State.SERVER_ERROR]


def failing_since(stack: str, unjudged: Collection[str], snapshot: Snapshot) -> list[str]:
    """Return the services whose tasks began to fail after the `unjudged` services had changed."""
    running = snapshot.by_short_name(stack)
    updates = [epoch(running[name].get("UpdatedAt", "")) for name in unjudged if name in running]
    if not updates:
        return []
    names = []
    for name, service in running.items():
        ends = [
            changed_at(task) for task in snapshot.tasks_of(service) if has_failed(task, service)
        ]
        if ends and min(ends) >= min(updates):
            names.append(name)
    return names
