# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The orders for a build on the host images_builder, which needs no access to the registry.

The manager identifies the builds. The builder builds and saves the images, and the manager loads,
pushes and tags them. Each host has its own task, so a Handover waits in the run's temporary folder.
"""

import json
import os
from collections.abc import Sequence
from dataclasses import asdict, dataclass, replace
from pathlib import Path
from typing import Any, Self

from ...module_utils.images.bake import source_tags
from ...module_utils.images.supply_order import Order
from ...module_utils.model.api import Api
from ...module_utils.model.references import ARCHITECTURES

CONTROLLER = "localhost"


def platforms_of(architectures: Sequence[str]) -> list[str]:
    return sorted({f"linux/{ARCHITECTURES.get(one, one)}" for one in architectures})


def on_controller(order: Order) -> Order:
    """Keep no copy of the user's own files, and leave the user's build cache alone."""
    home = os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache")
    return replace(order, folder=f"{home}/monsterstack/build", stack="", cache_limit=None)


@dataclass(frozen=True)
class Handover:
    """The manager's builds, the tags to push afterwards, and the layers that it has."""

    builds: list[dict[str, Any]]
    tags: list[dict[str, Any]]
    layers: list[list[str]]

    def write(self, path: Path) -> None:
        path.write_text(json.dumps(asdict(self)), "ascii")

    @classmethod
    def read(cls, path: Path) -> Self:
        return cls(**json.loads(path.read_bytes()))

    def for_builder(self, order: Order, architectures: Sequence[str], save_as: str) -> Order:
        """Return the builder's part of `order`, without any login. Raises ValueError."""
        seeds = {plan["key"]: plan["seed"] for plan in order.plans}
        if any(seeds.get(one["key"]) != one["seed"] for one in self.builds):
            raise ValueError("The sources changed during the release. Run this again.")
        return Order(
            folder=order.folder,
            builds=[_for_platforms(one, platforms_of(architectures)) for one in self.builds],
            stack=order.stack,
            cache_limit=order.cache_limit,
            context_limit=order.context_limit,
            attachments=order.attachments,
            save_as=save_as,
            layers=self.layers,
        )

    def for_manager(self, order: Order, load_from: str) -> Order:
        return replace(order, load_from=load_from, loaded=source_tags(self.builds), tags=self.tags)


def _for_platforms(build: Api, platforms: list[str]) -> dict[str, Any]:
    """Build for the nodes, not for the builder, unless the build names its own platforms."""
    target = {**({"platforms": platforms} if platforms else {}), **build["bake"]["target"]}
    return {**build, "bake": {**build["bake"], "target": target}}
