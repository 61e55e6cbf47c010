# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""List the saved copies on the nodes, which take disk space until somebody acts."""

from __future__ import annotations

from collections.abc import Mapping

from ..model.api import Api
from ..model.findings import Finding, Level
from ..model.units import size_text
from ..volumes.container_data import keep_command
from ..volumes.saved_inventory import FACT, Stored

MOST_NAMED = 10


def findings(facts: Mapping[str, Api]) -> list[Finding]:
    """Return a notice for each service and node, from host_info's results by host."""
    groups: dict[tuple[str, str, str], list[Stored]] = {}
    for node, info in facts.items():
        for copy in (Stored(**fields) for fields in info.get(FACT) or ()):
            groups.setdefault((copy.stack, copy.service, node), []).append(copy)
    return [_notice(*key, copies) for key, copies in sorted(groups.items())]


def _notice(stack: str, service: str, node: str, copies: list[Stored]) -> Finding:
    sizes: dict[str, int] = {}
    for copy in sorted(copies, key=lambda copy: copy.time, reverse=True):
        sizes[copy.volume] = sizes.get(copy.volume, 0) + copy.size
    named = [f"{volume} ({size_text(size)})" for volume, size in sizes.items()][:MOST_NAMED]
    more = f", and {len(sizes) - MOST_NAMED} older ones" if len(sizes) > MOST_NAMED else ""
    problem = (
        f"{node} has {size_text(sum(sizes.values()))} of saved copies of data from outside its "
        f"volumes: {', '.join(named)}{more}"
    )
    remedy = f"To bring the data back, run: {keep_command(stack, service)}" if stack else ""
    if all(copy.can_expire for copy in copies):
        remedy = "They have only temporary databases, and later copies replace them."
    elif all(copy.can_expire or copy.is_leftover for copy in copies):
        remedy = "They have what a console or the like left, and stay until you remove the volumes."
    return Finding(Level.NOTICE, f"service {stack}{'_' * bool(stack)}{service}", problem, remedy)
