# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Announce which services an operation interrupts, and let the user cancel it."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from ...module_utils.engine.signatures import CallError
from ...module_utils.model.addresses import HOST_INFO
from ...module_utils.model.codec import decode
from ...module_utils.nodes.single_points import Interruption, SinglePoint, stopped_by
from ..output import printing
from ..output.questions import is_declined
from ..runtime.controller_calls import Controller

CAUSES = {
    Interruption.ENGINE: "the engine of {} is stopped",
    Interruption.DRAIN: "{} is drained",
    Interruption.RESTART: "{} restarts",
}


@dataclass(frozen=True)
class Downtime:
    services: list[str]


def confirm(
    controller: Controller,
    *,
    interruption: Interruption,
    nodes: Sequence[str] = (),
    stack: str = "",
    services: Sequence[str] = (),
    alternative: str = "",
) -> Downtime:
    """A restart concerns `services`, by default all of the `stack`. `alternative` is advice."""
    names = [*controller.variables["groups"].get("managers", ()), *nodes]
    facts = {name: controller.variables["hostvars"][name].get(HOST_INFO) or {} for name in names}
    listed: list[Any] = next(filter(None, (f.get("single_points") for f in facts.values())), [])
    points = [decode(SinglePoint, point) for point in listed]
    targets = {node: [facts[node].get("swarm", {}).get("node_id")] for node in nodes}
    if interruption is Interruption.RESTART:
        named = [f"{stack}_{name.removeprefix(f'{stack}_')}" for name in services]
        targets = {stack: named or [point.service for point in points if point.stack == stack]}
    stopped = {place: stopped_by(points, interruption, of) for place, of in targets.items()}
    lines = [
        f"Downtime while {CAUSES[interruption].format(place)}: {', '.join(found)}."
        for place, found in stopped.items()
        if found
    ]
    if lines:
        printing.say(controller.display, [*lines, *filter(None, [alternative])])
        if not controller.check_mode and is_declined(controller.display):
            raise CallError("Cancelled. No service was stopped.")
    return Downtime([service for found in stopped.values() for service in found])


CALLS = (confirm,)
