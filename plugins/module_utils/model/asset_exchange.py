# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a release asks of the module _asset_volumes."""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True)
class AssetVolume:
    """The volume with the assets of `image`, which is `name@digest`."""

    name: str
    image: str


@dataclass(frozen=True)
class AssetExchange:
    """One service's work on a node. The volumes in `kept` stay for a rollback."""

    service: str
    folder: str
    new: AssetVolume
    old: list[AssetVolume]
    kept: list[str]
