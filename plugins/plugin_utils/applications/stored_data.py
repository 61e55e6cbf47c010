# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the data in a mounted subfolder of sources, before `init` leaves that mount out."""

import posixpath
from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path

from ...module_utils.stackfile.compose import Volume
from .data import foreign, with_mounts
from .model import Application, Service
from .mounts import in_context, of_sources
from .sources import CODE, Sources
from .uses import Mounted, Use, Used, is_disposable


@dataclass(frozen=True)
class StoredData:
    """Volumes at `folders` keep data and hide no source. `example` lies among the sources."""

    folders: tuple[Path, ...] = ()
    example: Path | None = None


def of_mount(application: Application, service: Service, mount: Volume) -> StoredData:
    """Return what a service stores through one of its mounts of sources."""
    path, top = in_context(application, service, mount), application.path(mount.source)
    if path in ("", ".") or mount.read_only or not (service.context and top.is_dir()):
        return StoredData()
    sources = of_sources(application, service)
    left = [one for one in service.mounts if one not in sources]

    def seen(folder: Path, target: str) -> Mounted:
        whole = replace(mount, source=str(folder), target=target)
        files = Sources(folder, foreign(application, folder), application.folder)
        return Mounted(application, with_mounts(service, [*left, whole]), whole, files, [])

    target = posixpath.normpath(mount.target)
    mounted = seen(top, target)
    uses = [*_ignored(mounted), *mounted.used]
    if target.endswith(f"/{path}"):  # settings outside the folder may name a path in it
        uses += seen(service.context, target.removesuffix(f"/{path}") or "/").used
    uses = [one for one in uses if one.use != Use.READ and one.path.is_relative_to(top)]
    folders = {one.folder for one in uses if one.folder and top in one.folder.parents}
    others = (one.path for one in uses if not any(map(one.path.is_relative_to, folders)))
    outermost = sorted(folder for folder in folders if folders.isdisjoint(folder.parents))
    return StoredData(tuple(outermost), next(others, None))


def _ignored(mounted: Mounted) -> Iterator[Used]:
    """Yield what git ignores, unless it is code or is made from a source of the same name."""
    sources = mounted.sources
    made = {file.with_suffix("") for file in sources.authored_in(mounted.top)}
    authored = {folder for file in made for folder in file.parents}
    code = {
        folder for file in sources.files if CODE.fullmatch(file.name) for folder in file.parents
    }
    for path in filter(sources.is_ignored, (*sources.folders, *sources.files)):
        inner = [one for one in (path, *path.parents) if mounted.top in one.parents]
        free = [one for one in inner if one.is_dir() and one not in authored]
        is_code = CODE.fullmatch(path.name) or not code.isdisjoint(free)
        is_made = path.with_suffix("") in made or any(map(mounted.is_built, free))
        if not (is_code or is_made or is_disposable(path) or mounted.is_kept(path)):
            yield Used(
                Use.WRITTEN, path, mounted.target_of(path), folder=free[-1] if free else None
            )
