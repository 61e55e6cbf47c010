# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Stop a service so that its containers stay, and keep other releases away meanwhile.

Swarm deletes the containers of a service that is scaled to 0. It keeps those of an update, so the
service gets a constraint that no node meets. The next release replaces the whole spec.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ..model import stopped
from ..model.api import Api
from .config import KeptData, StackConfig

COMMAND = "ansible-playbook playbooks/volume_keep.yml"
# These changes cannot tell an application where a file is.
_OF_THE_VOLUME = ("volumes", "deploy")


def halted(spec: Api) -> dict[str, Any]:
    """Return a service's spec with which all its tasks end, and no new one starts."""
    if stopped.is_halted(spec):
        return dict(spec)
    at_once = {"Parallelism": 0, "Order": "stop-first", "FailureAction": "continue"}
    rules = [*stopped.constraints(spec), stopped.HALTED]
    return stopped.constrained({**spec, "UpdateConfig": at_once}, rules)


def due_before(kept: KeptData | None, steps: Sequence[Api]) -> int:
    """Return the number of the step that the stop and the copy precede, or 0 without a copy.

    The site runs for as long as no step needs the data. The deployment follows the last step.
    """
    if kept is None:
        return 0
    needing = (one for one in steps if one["job"] or {*one["services"]} & {*kept.services})
    return next((one["number"] for one in needing), len(steps) + 1)


def rejections(
    config: StackConfig, running: Mapping[str, Api], changes: Mapping[str, Api]
) -> list[str]:
    """Reject a release that would start a service without the data of its container."""
    stack, kept = config.name, config.kept
    copied = kept.services if kept else []
    found = [
        f"{name}: it was stopped to copy its data into a volume, and that command did not finish. "
        f"Repeat it with the same options: {COMMAND} -e stack={stack} -e service={name}"
        for name, service in running.items()
        if service.get("halted") and name not in copied
    ]
    if not (kept and kept.moves):
        return found
    change = changes.get(kept.service, {})
    is_told = "image" in change.get("reasons", ()) or any(
        not key.startswith(_OF_THE_VOLUME) for key in change.get("changes", ())
    )
    if not (is_told or running.get(kept.service, {}).get("halted")):
        found.append(
            f"{kept.service}: its image and its settings are unchanged, so it would not find "
            f"{', '.join(kept.moves)}. Change the path in the application first."
        )
    return found
