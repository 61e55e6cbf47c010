# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read an engine's images alike from both of its stores, overlay2 and containerd."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ..model.api import Api
from ..model.references import parse_reference
from .client import Engine

CONTAINERD_CONFIG = "/etc/containerd/config.toml"
CONTAINERD_DRIVER = ["driver-type", "io.containerd.snapshotter.v1"]


def is_containerd(info: Api) -> bool:
    """Return whether the engine with this /info keeps its images in containerd."""
    return CONTAINERD_DRIVER in (info.get("DriverStatus") or ())


def list_images(engine: Engine) -> list[dict[str, Any]]:
    """Return /images/json, with `RepoDigests` for all repositories. Raises EngineError."""
    return with_all_digests(engine.get("/images/json"))


def with_all_digests(images: Sequence[Api]) -> list[dict[str, Any]]:
    """Complete a listing of the containerd store, which has one digest for each image.

    That store lists only the digest of the name that sorts last, and none if that name is an
    unnamed build's (moby, daemon/containerd/image_list.go). An image's ID is its digest there,
    and never in overlay2, so one such entry identifies the store.
    """
    if not any(map(_is_named_by_digest, images)):
        return [dict(image) for image in images]
    return [{**image, "RepoDigests": _digests(image)} for image in images]


def _is_named_by_digest(image: Api) -> bool:
    digests = {parse_reference(name).digest for name in image.get("RepoDigests") or ()}
    return image.get("Id") in digests


def _digests(image: Api) -> list[str]:
    names = [*(image.get("RepoTags") or ()), *(image.get("RepoDigests") or ())]
    repositories = {parse_reference(name).name for name in names} - {"<none>"}
    return [f"{repository}@{image['Id']}" for repository in sorted(repositories)]
