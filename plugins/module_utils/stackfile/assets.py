# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Mount a service's folder of assets from a volume that also has the previous release's files.

The volume is named after the image's digest, so the image itself stays as it was built. A node that
lacks the volume fills it from the image when a task starts. The module _asset_volumes adds the
other release's files. The volume holds no data, so compose.parse and mounts.of_spec leave it out.
"""

from __future__ import annotations

import posixpath
from collections.abc import Iterator
from contextlib import suppress
from typing import Any

from ..model.api import Api
from ..model.references import parse_reference
from ..model.text import sha256
from . import compose, mounts
from .compose_values import ComposeError
from .schema import as_list, as_mapping, source_of

# This top-level key of a release's file has `assets` of definition.yml.
KEY = "x-monsterstack-assets"


def declaring_text(text: str, assets: Api) -> str:
    """Return the text of a stack file that carries `assets` of its definition."""
    if assets:
        with suppress(ComposeError):  # the comparison reports it
            return compose.rewritten(text, {**compose.load(text), KEY: compose.escaped(assets)})
    return text


def folders(document: Api) -> dict[str, str]:
    """Return the folder of assets by service."""
    given, services = as_mapping(document.get(KEY)), document.get("services") or {}
    return {name: mounts.normal(folder) for name, folder in given.items() if name in services}


def volume_name(stack: str, service: str, image: str, folder: str) -> str:
    """Return "" for an image without a digest, whose files may change under its name."""
    digest = parse_reference(image).digest
    return f"{stack}_{service}-assets-{sha256(digest + folder)[:12]}" if digest else ""


def volume_of(document: Api, service: str) -> str:
    """Return the name of the volume that `mounted` gave a service, or ""."""
    volumes = document.get("volumes") or {}
    return str((volumes.get(mounts.ASSETS_KEY + service) or {}).get("name", ""))


def mounted(stack: str, document: Api) -> dict[str, Any]:
    """Return a normalised compose file in which each folder has the volume of its image."""
    result = dict(document)
    for service, folder in folders(document).items():
        key, body = mounts.ASSETS_KEY + service, document["services"][service]
        if not (name := volume_name(stack, service, body["image"], folder)):
            continue
        # What a task wrote would outlast it, and reach tasks with other values.
        mount = {"type": "volume", "source": key, "target": folder, "read_only": True}
        others = [one for one in body.get("volumes") or () if one.get("source") != key]
        volume = {"name": name, "labels": {mounts.ASSETS: service}}
        result["services"] = {**result["services"], service: {**body, "volumes": [*others, mount]}}
        result["volumes"] = {**(result.get("volumes") or {}), key: volume}
    return result


def check_mounts(document: Api) -> None:
    """Raise ComposeError if a folder's files do not all come from the image."""
    for service, folder in folders(document).items():
        for target in _targets(document["services"][service]):
            if mounts.is_within(folder, target) or mounts.is_within(target, folder):
                raise ComposeError(
                    f"`assets` in definition.yml names {folder}, but {service} has a mount at "
                    f"{target}. Name a folder whose files all come from the image, or take the "
                    "entry out: a volume keeps old files by itself."
                )


def _targets(body: Api) -> Iterator[str]:
    for mount in body.get("volumes") or ():
        if not mount.get("source", "").startswith(mounts.ASSETS_KEY):
            yield mounts.normal(mount["target"])
    yield from (mounts.normal(entry.partition(":")[0]) for entry in as_list(body.get("tmpfs")))
    for key, folder in (("configs", "/"), ("secrets", "/run/secrets")):
        for use in body.get(key) or ():
            yield mounts.normal(posixpath.join(folder, use.get("target") or source_of(use)))
