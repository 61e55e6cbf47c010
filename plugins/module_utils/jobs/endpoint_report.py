# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Report on the repairs of lost endpoints, for the status and the doctor."""

from __future__ import annotations

import time

from ..model.api import Api
from ..model.findings import Finding, warning
from .endpoint_state import Outcome, Record

LEVELS = {Outcome.REPLACING: "warn", Outcome.REPAIRED: "good", Outcome.FAILED: "bad"}


def events(status: Api) -> list[dict[str, str]]:
    """Return an event of the status page for each repair in a result of swarm_info."""
    return [
        {
            "when": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(repair.started)),
            "repair": repair.task,
            "level": LEVELS[repair.outcome],
            "title": repair.service + (f".{repair.slot}" if repair.slot.isdecimal() else ""),
            "verdict": repair.outcome.value,
            "text": f"lost endpoint on {repair.node}" + (repair.detail and f": {repair.detail}"),
        }
        for repair in Record.from_json(status.get("endpoints") or {}).repairs
    ]


def postponed(status: Api) -> list[Finding]:
    """Warn of running tasks that the managers leave without their endpoints."""
    running = {task["id"] for task in status.get("tasks") or () if task["state"] == "running"}
    return [
        warning(
            f"service {repair.service}",
            f"the lost endpoint of its task on {repair.node} is not repaired: {repair.detail}",
            "The managers keep checking it. See 'Lost endpoints' in docs/nodes.md.",
        )
        for repair in Record.from_json(status.get("endpoints") or {}).postponed
        if repair.task in running
    ]


def unchecked(status: Api) -> list[Finding]:
    """Warn of nodes whose lost endpoints the managers cannot find."""
    remedy = "If this stays, run site.yml, and read 'journalctl -u swarm-endpoints' on the leader."
    return [
        warning(name, "it did not respond to the last check for lost endpoints", remedy)
        for name in Record.from_json(status.get("endpoints") or {}).unchecked
    ]
