# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The archive from which `docker buildx bake` builds: for the action and module images_build."""

from __future__ import annotations

import io
import json
import stat
import tarfile
from collections.abc import Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import Any

from .build_options import private_files
from .images import sent_paths
from .source_label import source_label

FILE = "bake.json"

SPEC: dict[str, Any] = {
    "builds": {"type": "list", "elements": "dict", "default": []},
    "folder": {"type": "path", "required": True},
    "archive": {"type": "path"},
    "cache_limit": {"type": "bytes"},
    "tags": {"type": "dict", "default": {}},
    "secrets": {"type": "dict", "default": {}, "no_log": True},
    "login": {
        "type": "dict",
        "options": {
            "address": {"type": "str", "required": True},
            "username": {"type": "str", "required": True},
            "password": {"type": "str", "required": True, "no_log": True},
        },
    },
}


def release_tags(builds: Sequence[Mapping[str, Any]]) -> dict[str, str]:
    """Return {name with the release's tag: name that bake pushes} for identified builds.

    Bake does not push the release's tag itself. It was observed to continue after Ctrl-C and move a
    later run's tag, and to tag one image although another failed.
    """
    return {
        f"{image['name']}:{image['tag']}": build["bake"]["target"]["tags"][0]
        for build in builds
        if "source_hash" in (image := build.get("image", {}))
    }


def image_names(targets: Mapping[str, Mapping[str, Any]]) -> dict[str, str]:
    """The last part of each image's name, by bake's target."""
    return {
        name: (target.get("tags") or [name])[0].rpartition("/")[2].partition(":")[0]
        for name, target in targets.items()
    }


def _target(build: Mapping[str, Any]) -> dict[str, Any]:
    """Return the bake target, with the source label if the image goes to GHCR."""
    target = dict(build["bake"]["target"])
    if (image := (target.get("tags") or [""])[0]).startswith("ghcr.io/"):
        context = Path(build["context"])
        file = context / (build.get("dockerfile") or "Dockerfile")
        text = build.get("dockerfile_inline") or file.read_text("utf-8", "replace")
        target["labels"] = source_label(image, context, text) | target.get("labels", {})
    return target


def _of_root(umask: int, member: tarfile.TarInfo) -> tarfile.TarInfo:
    member.uid = member.gid = 0
    member.uname = member.gname = "root"
    if not member.issym():
        member.mode &= ~umask
    return member


def pack(
    builds: Sequence[Mapping[str, Any]], path: str, secrets: Mapping[str, Any] | None = None
) -> None:
    """Write a .tar.gz with FILE and a folder for each of [{context, bake{name, target}}].

    Files that .dockerignore excludes are left out, because users protect keys and .env files that
    way. Links stay links, and root owns everything. The `secrets` that a build uses are stored
    beside its folder. Raises OSError and ValueError.
    """
    targets = {build["bake"]["name"]: _target(build) for build in builds}
    text = json.dumps({"group": {"default": {"targets": list(targets)}}, "target": targets})
    private = {FILE: text.encode("ascii")}
    for build in builds:
        private |= private_files(build, secrets or {})
    # Level 6 is gzip's default; Python's default, 9, is several times slower.
    with tarfile.open(path, "w:gz", compresslevel=6) as archive:
        for place, content in private.items():
            file = tarfile.TarInfo(place)
            file.size, file.mode = len(content), 0o600
            archive.addfile(file, io.BytesIO(content))
        for build in builds:
            folder, name = Path(build["context"]).resolve(), Path(build["bake"]["name"])
            # A world-writable context comes from a checkout without a umask, such as GitLab's.
            # In any other context, the user has chosen the modes.
            of_root = partial(_of_root, 0o022 if folder.stat().st_mode & stat.S_IWOTH else 0)
            dockerfile = build.get("dockerfile") or "Dockerfile"
            for inside in ("", *sent_paths(folder, dockerfile, build.get("withheld", ()))):
                archive.add(folder / inside, name / inside, recursive=False, filter=of_root)
