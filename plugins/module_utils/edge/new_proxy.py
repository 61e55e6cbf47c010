# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Wait until a new node's proxy serves every route that the other proxies serve."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace

from ..engine.client import Engine
from ..engine.waiting import attempts
from ..rollout.route_result import WORKING, Certificate, RouteResult
from .route_requests import Client
from .route_site import Site
from .served_certificates import PROXY

# A new node learns the paths to the tasks one by one, so a single response proves little.
GOOD_ROUNDS = 3


def shortfall(others: Iterable[RouteResult], own: Iterable[RouteResult]) -> str:
    """Describe the first route that is worse in `own` than in `others`; empty if there is none."""
    served = {result.url: result for result in others if result.state in WORKING}
    for result in own:
        if not (other := served.get(result.url)):
            continue
        if result.state not in WORKING:
            return f"its proxy does not serve {result.url} ({result.detail or result.status})"
        if result.certificate not in (other.certificate, Certificate.VERIFIED):
            return f"its proxy lacks the other nodes' certificate for {result.url}"
    return ""


def wait(engine: Engine, client: Client, hostname: str, timeout: float) -> str:
    """Return why the node cannot serve clients after `timeout` s, or "". Raises EngineError."""
    good = 0
    for _last in attempts(timeout, 1):
        problem = _problem(engine, client, hostname)
        good = 0 if problem else good + 1
        if good == GOOD_ROUNDS:
            break
    return problem


def _problem(engine: Engine, client: Client, hostname: str) -> str:
    site = Site.read(engine)
    if not site.has_edge:
        return ""
    addresses = {
        node["ID"]: node["Status"].get("Addr")
        for node in engine.get("/nodes")
        if node["Description"].get("Hostname") == hostname
    }
    proxies = [proxy for proxy in site.proxies if proxy[0] in addresses.values()]
    if not proxies:
        # A task that has just failed has no successor yet, so those of any state count.
        tasks = engine.get("/tasks", filters={"service": [PROXY]})
        own = [task for task in tasks if task.get("NodeID") in addresses]
        errors = [task["Status"]["Err"] for task in own if task["Status"].get("Err")]
        why = f" ({errors[0]})" if errors else ""
        is_wanted = errors or any(task["DesiredState"] in ("ready", "running") for task in own)
        return f"its proxy does not run{why}" if is_wanted else ""
    rest = [proxy for proxy in site.proxies if proxy not in proxies]
    others = client.request_all(replace(site, proxies=rest), site.routes)
    working = {result.url for result in others if result.state in WORKING}
    routes = [route for route in site.routes if route.url in working]
    return shortfall(others, client.request_all(replace(site, proxies=proxies), routes))
