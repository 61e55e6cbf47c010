# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Say which sites are private, and how to see and open them."""

from __future__ import annotations

from collections.abc import Iterable

from ..model.api import Api
from ..model.findings import Finding, notice
from ..model.private_site import advice, runs_private


def findings(facts: Iterable[Api]) -> list[Finding]:
    """`facts` are the hosts' results of host_info."""
    stacks = {name: stack for host in facts for name, stack in (host.get("stacks") or {}).items()}
    return [
        notice(f"stack {name}", advice(name))
        for name, stack in sorted(stacks.items())
        if runs_private(stack["services"])
    ]
