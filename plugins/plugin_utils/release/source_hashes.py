# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Hash a stack's sources, so that every clone with the same files gets the same result.

Modes, empty folders and what git ignores differ between clones, so they do not count. Neither do
the vault's files, nor any value of the inventory.
"""

import os
import stat
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from ...module_utils.engine import git_command
from ...module_utils.images.resolution import HASHES, sent_paths
from ...module_utils.records.history import sha256
from ..stackfile.env_files import kept_from_git


def of_builds(inputs: Mapping[str, Any]) -> str:
    """Return the hash of a resolved stack's build contexts, or "" if one cannot be read."""
    trees: dict[tuple[Path, str, tuple[str, ...]], str] = {}
    builds = {}
    with suppress(OSError, ValueError):
        for name, build in inputs["build"].items():
            context = Path(inputs["folder"], "../..", build["context"]).resolve()
            key = (context, build.get("dockerfile") or "Dockerfile", (*build.get("withheld", ()),))
            if key not in trees:
                trees[key] = _of_context(*key)
            builds[name] = [trees[key], key[1], build.get("target"), build.get("dockerfile_inline")]
        return sha256(builds)
    return ""


def _of_context(context: Path, dockerfile: str, withheld: tuple[str, ...]) -> str:
    withheld = (*withheld, *git_command.ignored(context))
    paths = sent_paths(context, dockerfile, withheld, with_git=False)
    if (context / dockerfile).is_file():
        paths.append(dockerfile)  # it may lie outside of the context
    contents = {path: _content(f"{context}/{path}") for path in paths}
    return sha256([[ascii(path), text] for path, text in sorted(contents.items()) if text])


def _content(path: str) -> str:
    status = os.lstat(path)
    if stat.S_ISLNK(status.st_mode):
        return f"link {os.readlink(path)!a}"
    return HASHES.of(path, status) if stat.S_ISREG(status.st_mode) else ""


def of_files(inputs: Mapping[str, Any]) -> str:
    """Return the hash of the files that a resolved stack reads, or "" if one cannot be read."""
    skipped = unversioned(inputs)
    paths = {name: _path(inputs, name) for name in inputs["read_files"]}
    with suppress(OSError):
        real = {name: os.path.realpath(path) for name, path in paths.items() if path not in skipped}
        return sha256({ascii(name): _content(path) for name, path in real.items()})
    return ""


def unversioned(inputs: Mapping[str, Any]) -> list[Path]:
    """Return the files that a resolved stack reads from the disk, and that a clone would lack."""
    paths = [_path(inputs, name) for name in inputs["read_files"]]
    kept = kept_from_git(paths, Path(os.path.abspath(inputs["folder"])).parent.parent)
    # A file may belong to a submodule, or to another repository.
    return [path for path in kept if not git_command.tracked(path.parent, "--", path.name)]


def _path(inputs: Mapping[str, Any], name: str) -> Path:
    return Path(os.path.normpath(os.path.join(inputs["folder"], name)))
