# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan the releases that take the stack postgres to another major version."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ..model.references import parse_reference

DEFAULT_VERSION = 17  # also that of the images whose status has no version


@dataclass(frozen=True)
class Upgrade:
    """The wanted major version, the image tag to release, and whether the data needs a copy."""

    version: int
    tag: str
    is_due: bool


def plan(env: Mapping[str, object], versions: Sequence[int], image: str) -> Upgrade:
    """`env` is postgres_env, and `versions` are from the members' status. Raises ValueError."""
    if not image:
        raise ValueError("The stack postgres is not deployed. site.yml creates it in any version.")
    text = str(env.get("POSTGRES_VERSION", DEFAULT_VERSION))
    running = max([DEFAULT_VERSION, *versions])
    if not text.isdecimal() or int(text) < running:
        raise ValueError(
            f"postgres_env.POSTGRES_VERSION: the data is of {running}. Write a higher whole number."
        )
    if int(text) == running:
        return Upgrade(running, parse_reference(image).tag, is_due=False)
    # A tag is built only once, so corrected settings need another one.
    built_from = f"{env.get('DEBIAN_IMAGE')} {env.get('PACKAGES')}"
    digest = hashlib.sha256(built_from.encode()).hexdigest()
    return Upgrade(int(text), f"{text}-{digest[:8]}", is_due=True)
