# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tell the mounts that bring source code into a container from those that hold data."""

import os
import posixpath
import re
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from functools import lru_cache
from itertools import chain, islice
from pathlib import Path

from ...module_utils.model.findings import Finding, error
from ...module_utils.model.postgres_images import POSTGRES, POSTGRES_17, postgres_in
from ...module_utils.stackfile.compose import Volume
from ...module_utils.stackfile.mounts import is_within
from ...module_utils.stackfile.objects import CONFIG_LIMIT
from ...module_utils.stackfile.relative_mounts import DATA, MOST_BYTES, MOST_FILES, READ
from .kinds import is_console, is_database
from .model import Application, Service
from .sources import CODE, Sources
from .uses import may_be_data

DEVELOPMENT = "No image has the code, so this is a set-up for development"
_CODE_FILE = re.compile(r".*\.(?:py|[cm]?[jt]sx?|rb|go|rs|java|exs?|cs)")
# A volume at such a folder only shields the image's files from a mount of the sources.
_SHIELDED = ("node_modules", "vendor", ".venv", "venv", ".next", ".nuxt", "_build", "deps")


def in_context(application: Application, service: Service, mount: Volume) -> str:
    """Return a mount's source relative to the service's build context, or "" if it is outside."""
    if mount.kind != "bind" or not service.context:
        return ""
    source = application.path(mount.source)
    return (
        os.path.relpath(source, service.context) if source.is_relative_to(service.context) else ""
    )


def lacks_sources(service: Service) -> bool:
    """Return whether a service's Dockerfile copies no folder and no code from its context."""
    context = service.context
    return context is not None and not any(
        (context / source).is_dir() or _CODE_FILE.fullmatch(source) or source.endswith("*")
        for source in service.built.sources
        if not source.startswith(("package", "Gemfile", "yarn", "requirements"))
    )


def is_copied(application: Application, service: Service, mount: Volume) -> bool:
    """Return whether a service's image has a mount's source at the mount's place."""
    path = in_context(application, service, mount)
    has_place = path and posixpath.normpath(mount.target) in service.built.places_of(path)
    return bool(has_place) and not application.is_left_out(service, path)


@lru_cache(maxsize=64)
def _has_code(application: Application, source: str) -> bool:
    """Return whether a folder has code that git does not ignore. Scripts may lie among data."""
    folder = application.path(source)
    files = Sources(folder, top=application.folder).authored_in(folder)
    return any(CODE.fullmatch(file.name) and file.suffix != ".sh" for file in files)


def _are_too_large(files: Sequence[Path]) -> bool:
    """Return whether files are too many or too large to be carried as configs."""
    sizes = [file.stat().st_size for file in files if file.is_file()]
    is_large = sum(sizes) > MOST_BYTES or max(sizes, default=0) >= CONFIG_LIMIT
    return is_large or len(sizes) > MOST_FILES


def _needs_image(application: Application, service: Service, mount: Volume) -> bool:
    """Return whether a mount is too large to be carried, and the image has its files."""
    if not is_copied(application, service, mount):
        return False
    path = application.path(mount.source)
    files = list(islice(filter(Path.is_file, chain([path], path.rglob("*"))), MOST_FILES + 1))
    names = (os.path.relpath(file, service.context) for file in files)
    return _are_too_large(files) and not any(application.is_left_out(service, n) for n in names)


def is_large_input(application: Application, service: Service, mount: Volume) -> bool:
    """Return whether only the image can supply a mount, which no service writes to."""
    path = application.path(mount.source)
    writable = (
        application.path(one.source)
        for other in application.services.values()
        for one in other.mounts
        if one.kind == "bind" and not one.read_only and other.name != service.name
    )
    return (
        mount.read_only
        and not any(path.is_relative_to(one) or one.is_relative_to(path) for one in writable)
        and _needs_image(application, service, mount)
    )


def _is_source(application: Application, service: Service, mount: Volume) -> bool:
    path, folder = in_context(application, service, mount), application.path(mount.source)
    if path == ".":
        # A subfolder's files reach the nodes as configs, but the project's own folder cannot.
        return not lacks_sources(service) or application.folder.is_relative_to(folder)
    if is_large_input(application, service, mount):
        return True
    is_data = may_be_data(folder) and path not in service.built.sources
    if is_data or DATA.fullmatch(posixpath.normpath(mount.target)):
        return False
    return is_copied(application, service, mount) and _has_code(application, mount.source)


def of_sources(
    application: Application, service: Service, staying: Collection[Volume] = ()
) -> list[Volume]:
    """Return the mounts of sources that the image has too, and the volumes that go with them."""
    mounts = (mount for mount in service.mounts if mount not in staying)
    found = [mount for mount in mounts if _is_source(application, service, mount)]
    folders = tuple(f"{posixpath.normpath(mount.target)}/" for mount in found)
    for mount in service.mounts if found else ():
        is_inside = mount.target.startswith(folders) and mount.kind == "volume"
        path = in_context(application, service, mount)
        is_manifest = re.fullmatch(r"package(?:-lock)?\.json|yarn\.lock", path)
        if is_manifest or (is_inside and posixpath.basename(mount.target.rstrip("/")) in _SHIELDED):
            found.append(mount)
    return found


def for_new_postgres(service: Service) -> list[Volume]:
    """Return the mount with which PostgreSQL 18 or later does not start, if the tag is certain."""
    image = service.built.base if service.context else str(service.body.get("image") or "")
    postgres, variables = postgres_in(image), {*service.environment, *service.built.variables}
    # A private mirror gives the official image another path.
    is_stock = postgres and (postgres.is_official or service.program == "postgres")
    if not (postgres and is_stock and postgres.major >= 18) or "PGDATA" in variables:
        return []
    mounts = {posixpath.normpath(mount.target): mount for mount in service.mounts}
    old = mounts.get(POSTGRES_17)
    return [old] if old and old.kind == "volume" and old.source and POSTGRES not in mounts else []


def holds_project(application: Application, mount: Volume, root: Path) -> bool:
    """Return whether a mount's source is the folder `root`, or one above it."""
    is_local = mount.source.startswith((".", str(application.folder)))
    return is_local and root.is_relative_to(application.path(mount.source))


def is_unused_project(
    application: Application, service: Service, mount: Volume, root: Path
) -> bool:
    """Return whether a server that runs no code of the project mounts it, and never names it."""
    settings = {key: value for key, value in service.body.items() if key != "volumes"}
    is_named = re.search(rf"{re.escape(mount.target.rstrip('/'))}(?![\w.-])", str(settings))
    is_own = DATA.fullmatch(mount.target) or READ.fullmatch(mount.target)
    is_stock = is_database(service) or is_console(service)
    return is_stock and holds_project(application, mount, root) and not (is_named or is_own)


def has_image(application: Application, folder: Path) -> bool:
    """Return whether any service's image is built from the sources in a folder."""
    services = application.services.values()
    return any(one.context == folder and not lacks_sources(one) for one in services)


def empty_images(application: Application, after: Application | None = None) -> Iterator[Finding]:
    """Report the services that get their code only from a mount that the server cannot have.

    `after` has the override file too, which may give a service another build or leave it out.
    """
    for name, given in application.services.items():
        if not (final := (after or application).services.get(name)):
            continue
        service = replace(given, built=final.built)
        for mount in of_sources(application, service):
            places = service.built.places_of(".")
            start = str(service.body.get("working_dir") or service.built.folder)
            is_elsewhere = places and not any(is_within(start, place) for place in places)
            is_empty = lacks_sources(service) or (is_elsewhere and is_within(start, mount.target))
            if is_empty and in_context(application, service, mount) == ".":
                place = application.place(service, "volumes")
                text = f"the image of {service.name} has none of the files that {place} mounts"
                if not has_image(application, application.path(mount.source)):
                    text += f". {DEVELOPMENT}"
                remedy = f"Add `COPY . {mount.target}`, and any step that installs or builds."
                yield error(str(service.dockerfile), text, remedy)


def check_large(application: Application, service: Service, mount: Volume) -> Finding | None:
    """Return the error for a writable mount that is too large, although the image has its files."""
    if mount.read_only or not _needs_image(application, service, mount):
        return None
    text = f"{mount.source} is too large to be carried, and {service.name} may write to it"
    remedy = (
        "If it only reads there, add :ro to the mount: it then gets the image's files. Otherwise "
        "move what it writes into a folder of its own, and mount only that."
    )
    return error(application.place(service, "volumes"), text, remedy)


def for_development(
    application: Application, service: Service, home: Path, listed: Collection[str]
) -> list[Volume]:
    """Return the user's mounts that a server lacks.

    `home` is a folder of the project, and `listed` are the targets in the override file.
    """
    unused = [
        mount for mount in service.mounts if is_unused_project(application, service, mount, home)
    ]
    moved = for_new_postgres(service) if POSTGRES in listed else []
    staying = [mount for mount in service.mounts if posixpath.normpath(mount.target) in listed]
    return [*of_sources(application, service, staying), *unused, *moved]
