# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The variable in which a stack with `dialect: compose` gets its own host."""

from __future__ import annotations

from ..stackfile.definition_data import Definition
from ..stackfile.schema import as_mapping

DOMAIN = "MONSTERSTACK_DOMAIN"


def site_variables(definition: Definition) -> dict[str, str]:
    """Return DOMAIN with the host of the first route that serves one, as a URL has it."""
    routes = (as_mapping(route) for route in definition.routes)
    hosts = (str(route.get("host") or "*") for route in routes if not route.get("redirect"))
    host = next((host for host in hosts if not host.startswith("*")), "")
    return {DOMAIN: f"[{host}]" if ":" in host else host} if host else {}
