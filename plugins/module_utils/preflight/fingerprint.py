# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tell whether a stack is still as preflight saw it."""

from __future__ import annotations

import hashlib

from ..engine.client import Engine, stack_filter
from .stack_requests import records_filter


def fingerprint(engine: Engine, stack: str) -> str:
    """Return a text that changes with a stack's records and services, and with Swarm's secrets."""
    objects = [
        *engine.get("/configs", filters=records_filter(stack)),
        *engine.get("/services", filters=stack_filter(stack)),
        *engine.get("/secrets"),
    ]
    versions = sorted(f"{item['Spec']['Name']} {item.get('Version')}" for item in objects)
    return hashlib.sha256(" ".join(versions).encode()).hexdigest()
