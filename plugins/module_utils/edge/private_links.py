# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read from the running services whether a site is private, and the links that let one in."""

from __future__ import annotations

from collections.abc import Iterable

from ..engine.client import Engine, stack_filter
from ..model import private_site
from ..model.route_targets import ANY_NAME, Route
from ..model.run_labels import labels_of
from ..stackfile.gate import Gate, Privacy
from .route_site import Site


def read(engine: Engine, stack: str) -> tuple[Privacy, list[str]]:
    """Raises EngineError."""
    gate = Gate.of(map(labels_of, engine.get("/services", filters=stack_filter(stack))))
    return gate.privacy, links(route for route in Site.read(engine).routes if route.stack == stack)


def links(routes: Iterable[Route]) -> list[str]:
    """Return one link for each host, because a browser keeps the cookie by host."""
    found: dict[str, str] = {}
    for route in sorted(routes, key=lambda route: (len(route.host), len(route.path))):
        if route.is_private:
            link = private_site.link(route.url, route.cookie.partition("=")[2])
            found.setdefault(route.host, link.replace(f"//{ANY_NAME}.", "//NAME."))
    return list(found.values())
