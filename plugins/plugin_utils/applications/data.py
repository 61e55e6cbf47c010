# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lint rules for the data that Compose kept, and that a server would lose."""

import os
import shlex
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path

from ...module_utils.model.findings import Finding, error, warning
from ...module_utils.stackfile import definition_data
from ...module_utils.stackfile.compose import Volume
from . import mounts as application_mounts
from .kinds import is_database
from .model import Application, Service
from .sources import Sources
from .uses import Mounted, Use, Used

# `init` writes this file beside definition.yml.
OVERRIDE = definition_data.OVERRIDE
CERTAIN, GUESS = "mount-data", "mount-dropped"
_OWN_FOLDERS = ("inventory", "credentials", "backups", "artifacts", "stacks", "collections")


def dropped_folders(
    before: Application,
    after: Application | None = None,
    staying: Mapping[str, Collection[Volume]] | None = None,
) -> Iterator[Mounted]:
    """Yield the folders of sources that services mount in `before`, and that a server lacks.

    `after` has the override file too. Without it, the result is for a new override file, which
    keeps each service's mounts in `staying`.
    """
    mounts: dict[Path, list[tuple[Service, Volume]]] = {}
    for name, service in before.services.items():
        sources = application_mounts.of_sources(before, service, (staying or {}).get(name, ()))
        kept = after.services.get(name) if after else None
        if after and not kept:
            continue
        left = kept.mounts if kept else [one for one in service.mounts if one not in sources]
        for mount in sources:
            is_gone = mount.target not in [one.target for one in left]
            is_folder = mount.kind == "bind" and before.path(mount.source).is_dir()
            if (
                is_gone
                and is_folder
                and not application_mounts.is_large_input(before, service, mount)
            ):
                seen = with_mounts(kept or service, [*left, mount])
                seen = replace(seen, mounted_files=service.mounted_files)
                mounts.setdefault(before.path(mount.source), []).append((seen, mount))
    for folder, users in mounts.items():
        sources_of_folder = Sources(folder, foreign(before, folder))
        for service, mount in users:
            others = [other for other, _mount in users if other.name != service.name]
            yield Mounted(before, service, mount, sources_of_folder, others)


def with_mounts(service: Service, mounts: Sequence[Volume]) -> Service:
    return replace(service, body={**service.body, "volumes": list(map(_entry, mounts))})


def _entry(mount: Volume) -> dict[str, object]:
    names = {"type": mount.kind, "source": mount.source, "target": mount.target}
    return {**names, "read_only": mount.read_only}


def foreign(application: Application, folder: Path) -> frozenset[Path]:
    """Return the paths that belong to the project, to a database or to another service's image."""
    services = application.services.values()
    is_project = (folder / "ansible.cfg").exists() and (folder / "stacks").is_dir()
    found = {folder / name for name in _OWN_FOLDERS if is_project}
    found |= {one.context for one in services if one.context}
    for service in filter(is_database, services):
        found |= {application.path(one.source) for one in service.mounts if one.kind == "bind"}
    return frozenset(found)


def check_dropped(before: Application, after: Application) -> Iterator[Finding]:
    """Report what the override file took away with the mounts of sources."""
    seen: set[Path] = set()
    for mounted in dropped_folders(before, after):
        service, used = mounted.service, mounted.used
        for one in used:
            if one.path not in seen:
                seen.add(one.path)
                text, remedy = _described(mounted, one)
                if one.is_certain:
                    yield error(str(one.path), text, remedy, CERTAIN)
                else:
                    yield warning(str(one.path), text, remedy, GUESS)
        is_known = any(one.use == Use.SHARED for one in used)
        shared = {one.source for other in mounted.others for one in other.mounts}
        has_volume = any(one.kind == "volume" and one.source in shared for one in service.mounts)
        if mounted.others and mounted.building(service) and not (is_known or has_volume):
            names = ", ".join(one.name for one in mounted.others)
            text = f"{service.name} builds files in {mounted.target}, which {names} no longer gets"
            remedy = "Build them in the Dockerfile, or mount one volume at their folder in both."
            yield warning(before.place(service, "volumes"), text, remedy, GUESS)


def _described(mounted: Mounted, used: Used) -> tuple[str, str]:
    """Return the problem and the remedy."""
    name, gone = mounted.service.name, f"without the mount at {mounted.target}"
    if used.use == Use.READ:
        source = os.path.relpath(used.path, mounted.application.folder)
        return (
            f"{name} {'reads' if used.is_certain else 'may read'} it, and lacks it {gone}",
            "Copy it in the Dockerfile, and take it out of .dockerignore. Or add "
            f"./{source}:{used.target}:ro to the volumes of {name} in {OVERRIDE}.",
        )
    remedy = (
        "Move it into a folder of its own, and point the application there. Then mount a volume "
        f"at that folder in {OVERRIDE}."
    )
    # A volume hides no source in a folder that git ignores.
    is_free = (
        used.use == Use.WRITTEN and used.path.is_dir() and mounted.sources.is_ignored(used.path)
    )
    if folder := used.folder or (used.path if is_free else None):
        remedy = f"Mount a volume at {mounted.target_of(folder)} in {OVERRIDE}."
    if used.use == Use.SHARED:
        names = " and ".join(sorted([name, *(one.name for one in mounted.others)]))
        return f"{names} no longer share it {gone}", f"{remedy} Or build it in the Dockerfile."
    path = f" --path {shlex.quote(mounted.target_of(folder))}" if folder else ""
    keep = f"monsterstack volume keep{path} --service {shlex.quote(name)}"
    remedy += f" If the stack runs already, '{keep}' adds that volume with the data."
    what = "this database" if used.use == Use.DATABASE else "what it writes there"
    verb = "loses" if used.is_certain else "may lose"
    return f"{gone}, {name} {verb} {what} with each release", remedy
