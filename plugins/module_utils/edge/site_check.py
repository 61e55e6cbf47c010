# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Request all routes of a stack with every check, for the doctor and before a site is opened."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import closing

from ..engine.client import Engine, stack_filter
from ..model.api import Api
from ..model.findings import Finding, error
from ..model.route_targets import Route
from ..records.stored import read_records
from ..rollout import page_findings
from ..rollout.route_result import RouteResult
from ..stackfile.laptop_ports import laptop_ports
from . import route_status
from .browser import Browser
from .observer import Observer
from .route_site import Site


def check(engine: Engine, stack: str, ca: str, accepts_debug_page: bool = False) -> list[Finding]:
    """Return every problem of a stack's site with its remedy, and nothing for a sound one.

    What is broken, unsafe or unchecked is an error, and what only a browser finds is a warning.
    Raises EngineError.
    """
    site = Site.read(engine)
    routes = [route for route in site.routes if route.stack == stack]
    if not routes:
        command = f"ansible-playbook rolling_update.yml -e stack={stack}"
        remedy = f"Correct what its last release has reported, and run: {command}"
        return [error(f"stack {stack}", "the edge has no route to it", remedy, route_status.CHECK)]
    wanted = {f"{stack}_{route.service}" for route in routes}
    results = _browse(engine, ca, site, routes, wanted)
    return route_status.findings_of(results, {stack: accepts_debug_page}, is_strict=True)


def observe_all(engine: Engine, ca: str, wanted: set[str]) -> list[RouteResult]:
    """Return the doctor's responses. Only a private site is browsed. Raises EngineError."""
    site = Site.read(engine)
    private = sorted({route.stack for route in site.routes if route.is_private})
    with closing(Observer(engine, ca)) as observer:
        public = [route for route in site.routes if route.stack not in private]
        results = route_status.request(engine, observer, site, public, wanted)
    for stack in private:
        routes = [route for route in site.routes if route.stack == stack]
        results += _browse(engine, ca, site, routes, wanted)
    return results


def _browse(
    engine: Engine, ca: str, site: Site, routes: Sequence[Route], wanted: set[str]
) -> list[RouteResult]:
    records = read_records(engine.get("/configs", filters=stack_filter(routes[0].stack)))
    document: Api = next((record["compose"] for record in records if record.get("compose")), {})
    with closing(Browser(engine, ca, laptop_ports(document))) as browser:
        results = route_status.request(engine, browser, site, routes, wanted)
    return page_findings.with_whole_site(results, routes, is_first=False)
