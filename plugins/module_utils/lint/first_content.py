# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide what a new volume gets from the local data folder that it replaces.

The files that git tracks arrive by themselves. A database and other files may be a laptop's test
data or the site's only copy, so the user must choose.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass, field
from enum import Enum
from pathlib import Path
from typing import Any

from ..backup.restores import STACK
from ..model.findings import Finding
from ..model.placement import Node
from ..stackfile import mounts
from ..stackfile.compose import Service
from ..stackfile.relative_mounts import NOT_IMPORTED
from ..volumes import local_folder
from ..volumes.local_folder import Content
from .data_facts import Release
from .facts import service_finding

# A service fills these folders again. Only a database in them needs the user's choice.
_REFILLED = re.compile(r"(?:.*[-_.])?(?:cache|logs?|te?mp|static(?:files)?|dist|build|built)")


class Answer(str, Enum):
    """What happens to a folder whose content git does not track."""

    NONE = ""
    IMPORT = "import"
    EMPTY = "empty"


@dataclass(frozen=True)
class Seed:
    """A folder on the controller that a release copies into an empty volume on a node."""

    volume: str
    node: str
    path: str
    tracked_only: bool
    create: dict[str, Any]  # the engine's request


@dataclass
class Outcome:
    findings: list[Finding] = field(default_factory=list)
    seeds: list[Seed] = field(default_factory=list)
    lines: list[str] = field(default_factory=list)
    unanswered: dict[str, str] = field(default_factory=dict)  # local paths by volume


def check(
    release: Release,
    folders: Mapping[str, str],
    released: Collection[str],
    answers: Mapping[str, str],
    content_of: Callable[[Path], Content] = local_folder.content,
) -> Outcome:
    """`folders` has a local path by volume, and `released` the volumes of the last good release.

    `answers` are by local path. The release's nodes already have the pins of its new volumes.
    """
    outcome = Outcome()
    for key, path in folders.items():
        name = mounts.volume_name(release.stack, key, release.compose.volumes.get(key) or {})
        users = [
            (service, mount)
            for service in release.services
            for mount in release.mounts_of(service)
            if mount.name == name
        ]
        if key in released or not users or _has_data(release, users[0][1]):
            continue
        service, mount = users[0]
        nodes = _nodes(release, [user for user, _mount in users], mount)
        content = content_of(Path(path))
        own, answer = own_file(Path(path), content), Answer(answers.get(path, ""))
        if own and answer is Answer.NONE:
            outcome.unanswered[key] = path
            outcome.findings.append(_not_imported(release, service, key, Path(path), own, nodes))
        is_whole = bool(own) and answer is Answer.IMPORT
        has_tracked = content.tracked and not set(content.tracked) & set(content.databases)
        if is_whole or has_tracked:
            create = {"Name": name, "Labels": {STACK: release.stack}, "DriverOpts": mount.options}
            outcome.seeds += [Seed(name, node.name, path, not is_whole, create) for node in nodes]
            files = "the files" if is_whole else "the files that git tracks"
            outcome.lines.append(f"volume {name}: starts with {files} in {path}")
    return outcome


def own_file(folder: Path, content: Content) -> str:
    """Return an example of a folder's files that need the user's choice, or ""."""
    is_refilled = _REFILLED.fullmatch(folder.name)
    return next(iter(content.databases), "" if is_refilled else content.untracked)


def problem(key: str, folder: Path, file: str) -> str:
    return f"its new volume {key} would start without the data in {folder}, such as {file}"


def without_forecasts(remarks: Iterable[Finding]) -> list[Finding]:
    """Drop the notices about a first release, because `check` knows the cluster's volumes."""
    return [remark for remark in remarks if remark.rule != NOT_IMPORTED]


def _has_data(release: Release, mount: mounts.Mount) -> bool:
    """Return whether a volume is in use or has files. A node that is down may have them."""
    entries = (release.entry(node, mount) for node in release.cluster.nodes)
    is_filled = any(entry and not entry["empty"] for entry in entries)
    holders = release.cluster.holders(mounts.PIN + mount.name)
    is_unknown = any(release.entry(node, mount) is None for node in holders)
    return is_filled or is_unknown or release.is_mounted(mount)


def _nodes(release: Release, services: list[Service], mount: mounts.Mount) -> list[Node]:
    """Return the nodes that need the files, and have shown that their volume is empty."""
    nodes = {
        node.name: node
        for service in services
        for node in release.cluster.places(service.constraints)
        if release.entry(node, mount) is not None
    }
    return list(nodes.values())[: 1 if mount.is_remote else None]


def _not_imported(
    release: Release, service: Service, key: str, folder: Path, file: str, nodes: list[Node]
) -> Finding:
    command = (
        f"ansible-playbook playbooks/volume_import.yml -e stack={release.stack} -e volume={key} "
        f"-e from_path={shlex.quote(str(folder))}"
    )
    if nodes and len(release.cluster.nodes) > 1:
        command += f" -e to={nodes[0].name}"
    remedy = f"To start without it, add -e skip_checks={NOT_IMPORTED}. To import it, run: {command}"
    return service_finding(NOT_IMPORTED, service, problem(key, folder, file), remedy)
