# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the services that store a registry login, and those that can get a new one now."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from typing import Any

from ..model import references
from ..model.modes import mode_name
from ..stackfile.objects import UNDER_WAY


def at_registries(
    services: Iterable[Mapping[str, Any]], registries: Collection[str]
) -> tuple[dict[str, tuple[str, str]], list[str]]:
    """Return {id: (name, registry)} of the services with an image in one of these registries, and a
    message for each skipped service.

    `services` are the engine's entries. Jobs are skipped silently: any update reruns them, and they
    pull only when deployed. A service with an unfinished update is skipped with a message: another
    update would end that update, and resume a paused rollout.
    """
    renewed: dict[str, tuple[str, str]] = {}
    left: list[str] = []
    for service in sorted(services, key=lambda one: str(one["Spec"]["Name"])):
        spec = service["Spec"]
        image = (spec["TaskTemplate"].get("ContainerSpec") or {}).get("Image", "")
        registry = references.registry_of(references.parse_reference(image).name)
        if not image or registry not in registries:
            continue
        if mode_name(spec).endswith("Job"):
            continue
        state = (service.get("UpdateStatus") or {}).get("State")
        if state in UNDER_WAY:
            left.append(
                f"{spec['Name']}: keeps its old login at {registry}, because its last update is "
                f"{state.replace('_', ' ')}. Its next deployment gives it the new one."
            )
        else:
            renewed[service["ID"]] = (spec["Name"], registry)
    return renewed, left
