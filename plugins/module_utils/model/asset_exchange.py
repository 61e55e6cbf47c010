# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a release asks of the module _asset_volumes."""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True)
class AssetExchange:
    """One service's work on a node. Images are `name@digest`."""

    service: str
    folder: str
    volume: str
    image: str
    old: dict[str, str]  # the images that serve now, by their volumes
    kept: list[str]  # the volumes that stay for a rollback
