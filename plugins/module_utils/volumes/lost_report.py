# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Describe what comes back of a dead node's data, before the work and after it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ..engine.replacement_record import LostData, Replacement
from ..model.api import Api
from ..model.times import shown_time
from ..model.units import duration_text
from ..records.history import short_image
from ..registry.refill import Image
from .lost_data import snapshots_of


def announcement(loss: Replacement, snapshots: Sequence[Api], now: float) -> list[str]:
    """Return a line for the registry, and for each volume that has a backup."""
    refill = (
        "The new registry gets its images from the other nodes. One that they lack is built again, "
        "and from other sources only with your consent."
    )
    lines = [refill] * loss.lacks_images
    for item in loss.data:
        if times := [snapshot["time"] for snapshot in snapshots_of(item, snapshots)]:
            age = duration_text(now - max(times))
            lines.append(
                f"{item.name} comes back from its backup, which is {age} old. "
                f"{', '.join(item.services)} starts after that."
            )
    return lines


def danger(data: Sequence[LostData], unreadable: str = "") -> list[str]:
    """Return what would start empty. `unreadable` is why the snapshots could not be listed."""
    why = "its backup cannot be read" if unreadable else "it has no backup"
    lines = [
        f"{', '.join(item.services)} would start without {item.name}: {why}."
        for item in data
        if not item.has_backup
    ]
    return [*lines, unreadable] if lines and unreadable else lines


def postponement(data: Sequence[LostData], unreadable: str) -> list[str]:
    """Return what stays stopped. `unreadable` is why the snapshots could not be listed."""
    lines = [
        f"{', '.join(item.services)} stays stopped until the backup of {item.name} can be read."
        for item in data
    ]
    return [*lines, unreadable]


def ages(record: Replacement, now: float) -> list[str]:
    """Return a line for each volume, and for each restored part of a folder."""
    lines = [
        f"{name} is back as of {shown_time(time)} UTC ({duration_text(now - time)} ago). "
        "What was written to it after that is lost."
        for name, time in sorted(record.ages.items())
    ]
    for item in record.data:
        if not any(f"{name}/".startswith(f"{item.name}/") for name in record.ages):
            has_own = item.has_backup or item.is_folder
            state = "was not restored, and has what its node had" if has_own else "started empty"
            lines.append(f"{item.name} {state}.")
    return lines


def dns(
    record: Replacement, names: Sequence[str], addresses: Mapping[str, tuple[str, str]]
) -> list[str]:
    """Return the records to change for the routes' `names`.

    `addresses` has the public and the swarm's address of each host that receives clients.
    """
    lines, listed = [], ", ".join(names)
    for node in record.nodes if names else ():
        public, private = addresses.get(node.name, ("", ""))
        if not node.is_replaced:
            lines.append(
                f"DNS: if {listed} has a record for {node.name} ({public or node.address}), "
                "delete it. Clients that try it wait for their time-out."
            )
        elif public and private != node.address:
            lines.append(
                f"DNS: change the record of {listed} for {node.name} to {public}. The old server "
                f"was {node.address}."
            )
        elif public:
            lines.append(f"DNS: the record of {listed} for {node.name} must be {public}.")
    return lines


def lost_image(image: Image, problem: str) -> str:
    """Describe an image that the registry still lacks, and why a push has failed."""
    name, stack = short_image(image.reference), image.stack
    why = f"it could not be pushed ({problem})" if problem else "no node has it"
    if image.build_tags:
        return (
            f"Warning: the stack {stack} runs {name}, but {why}. To build it again, run in that "
            f"stack's project: ansible-playbook rolling_update.yml -e stack={stack}"
        )
    return f"Warning: the stack {stack} cannot return to {name}, because {why}."


def waiting(record: Replacement, services: Sequence[str]) -> str:
    if undecided := [item for item in record.undecided if set(item.services) & set(services)]:
        names = ", ".join(item.name for item in undecided)
        stopped = ", ".join(sorted({name for item in undecided for name in item.services}))
        return (
            f"The backups cannot be read, so {names} is not back and {stopped} stays stopped. Only "
            "if the repository is lost for good, add -e data=lost. Once it responds, continue "
            f"with: {record.command}"
        )
    return (
        f"No node meets the constraints of {', '.join(services)}, so its data is not back and it "
        "stays stopped. Give a node the label or name that it needs, apply the inventory with "
        f"site.yml, and continue with: {record.command}"
    )
