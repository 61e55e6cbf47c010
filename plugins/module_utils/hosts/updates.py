# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Describes a node's pending package updates and reboot, for the status and the doctor."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from ..model.findings import Finding, Level
from .patches import Pending

REGISTERED = "__pending_patches"
STALE_DAYS = 7
_MAINTENANCE = "ansible-playbook playbooks/maintenance.yml"


def findings(nodes: Mapping[str, Pending]) -> list[Finding]:
    """Return warnings for security updates and reboots, and notices for the rest."""
    return [
        Finding(level, node, problem, remedy, "host-updates")
        for node, pending in nodes.items()
        for level, problem, remedy in _problems(pending)
    ]


def summary(pending: Pending) -> str:
    """Return all that is pending on a node as one line."""
    return "; ".join(problem for _level, problem, _remedy in _problems(pending)) or "up to date"


def _problems(pending: Pending) -> Iterator[tuple[Level, str, str]]:
    patch = f"{_MAINTENANCE} -e do=patch"
    if pending.reboot:
        yield Level.WARNING, f"needs a reboot, because {pending.reboot}", patch
    if pending.security:
        yield Level.WARNING, f"security updates for {_abridged(pending.security)}", patch
    if others := [name for name in pending.packages if name not in pending.security]:
        yield Level.NOTICE, f"updates for {_abridged(others)}", patch
    if pending.engine:
        upgrade = f"{_MAINTENANCE} -e do=upgrade"
        yield Level.NOTICE, f"an engine upgrade for {_abridged(pending.engine)}", upgrade
    if pending.held:
        remedy = "They are on hold ('apt-mark showhold'), or need a change to another package."
        yield Level.NOTICE, f"updates kept back for {_abridged(pending.held)}", remedy
    if pending.error:
        yield Level.NOTICE, f"the updates cannot be listed ({pending.error})", ""
    elif pending.lists_days is None or pending.lists_days > STALE_DAYS:
        age = "missing" if pending.lists_days is None else f"{pending.lists_days} days old"
        remedy = "Set docker_engine_security_updates: nightly in the inventory, and run site.yml."
        yield Level.NOTICE, f"new updates are unknown, because the package lists are {age}", remedy


def _abridged(names: Sequence[str]) -> str:
    return ", ".join(names[:3]) + (f" and {len(names) - 3} more" if len(names) > 3 else "")
