# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tell the user of X-Forwarded-Proto, unless the files settle it."""

from ...module_utils.stackfile.definition_data import Definition
from ..applications import upstreams
from ..applications.model import Application
from .server_override import Override

HINT = (
    "TLS ends at the edge. If logins fail or links begin with http://, let the application trust "
    "the header X-Forwarded-Proto from 10.0.0.0/8. The manual's page First deploy shows how."
)


def lines(application: Application, definition: Definition, override: Override) -> list[str]:
    """Return the hint if a service may ignore the header. The lint reports a proxy's own lines."""
    routed = upstreams.routed_services(definition)
    proxies = upstreams.reached(application, routed)
    names = {*routed, *(one.service for proxy in proxies.values() for one in proxy.upstreams)}
    names -= {name for name, proxy in proxies.items() if proxy.is_read and proxy.upstreams}
    trusting = {one.path[1] for one in override.changes if one.path[-1] == "FORWARDED_ALLOW_IPS"}
    return [HINT] if names - trusting else []
