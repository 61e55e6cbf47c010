# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the ports under which a stack's services respond on a laptop."""

from __future__ import annotations

from contextlib import suppress

from ..model.api import Api
from .compose import WITHHELD, ports_of
from .compose_values import ComposeError
from .schema import as_list, as_mapping


def laptop_ports(document: Api) -> dict[str, str]:
    """Return `SERVICE:PORT` by each TCP port that a release's file publishes or withholds."""
    services = as_mapping(document.get("services"))
    listed = [(name, as_mapping(body).get("ports")) for name, body in services.items()]
    found = {}
    for name, entries in [*listed, *as_mapping(document.get(WITHHELD)).items()]:
        for entry in as_list(entries):
            with suppress(ComposeError):  # the lint reports it
                for port in ports_of(entry, name):
                    if port.published and port.protocol == "tcp":
                        found[str(port.published)] = f"{name}:{port.target}"
    return found
