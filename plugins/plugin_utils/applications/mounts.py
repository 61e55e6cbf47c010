# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tell the mounts that bring source code into a container from those that hold data."""

from __future__ import annotations

import json
import os
import posixpath
import re
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from pathlib import Path

from ...module_utils.lint.database_images import POSTGRES, POSTGRES_17
from ...module_utils.model.findings import Finding, error
from ...module_utils.model.references import parse_reference
from ...module_utils.stackfile.compose import Volume
from ...module_utils.stackfile.definition_data import OVERRIDE
from ...module_utils.stackfile.mounts import is_within
from ...module_utils.stackfile.relative_mounts import DATA, READ
from .kinds import is_console, is_database
from .model import Application, Service, mount_of

_CODE = re.compile(r"src|source|apps?|lib|server|client|backend|frontend|api|web|website")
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


def _is_source(application: Application, service: Service, mount: Volume) -> bool:
    path, folder = in_context(application, service, mount), application.path(mount.source)
    if path == ".":
        # A subfolder's files reach the nodes as configs, but the project's own folder cannot.
        return not lacks_sources(service) or application.folder.is_relative_to(folder)
    target = posixpath.normpath(mount.target)
    if not path or not folder.is_dir() or DATA.fullmatch(target):
        return False
    is_named = _CODE.fullmatch(folder.name) or path in service.built.sources
    has_code = any(_CODE_FILE.fullmatch(file.name) for file in folder.glob("*"))
    return bool(is_named and has_code) and target in service.built.places_of(path)


def of_sources(application: Application, service: Service) -> list[Volume]:
    """Return the mounts of sources that the image has too, and the volumes that go with them."""
    found = [mount for mount in service.mounts if _is_source(application, service, mount)]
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
    major = re.match(r"\d+", parse_reference(str(service.body.get("image") or "")).tag)
    is_stock = service.program == "postgres" and not service.context
    if not (is_stock and major and int(major[0]) >= 18) or "PGDATA" in service.environment:
        return []
    mounts = {posixpath.normpath(mount.target): mount for mount in service.mounts}
    old = mounts.get(POSTGRES_17)
    return [old] if old and old.kind == "volume" and old.source and POSTGRES not in mounts else []


def holds_project(application: Application, mount: Volume, root: Path) -> bool:
    """Return whether a mount's source is the folder `root`, or one above it."""
    is_local = mount.source.startswith((".", str(application.folder)))
    return is_local and root.is_relative_to(application.path(mount.source))


def check_project(
    application: Application, service: Service, entries: Sequence[object], root: Path
) -> Iterator[Finding]:
    """Report a mount of the whole project among the `entries` of `volumes` for a server."""
    for entry in entries:
        mount = mount_of(application.interpolation.fill(entry, application.values, escape=False))
        if holds_project(application, mount, root):
            others = json.dumps([other for other in entries if other != entry])
            remedy = (
                f"Under services.{service.name} in {OVERRIDE}, write `volumes: !override {others}`"
            )
            if service.dockerfile:
                file = os.path.relpath(service.dockerfile, application.path(mount.source))
                build = json.dumps({"context": mount.source, "dockerfile": file})
                remedy += f" and `build: {build}`. Add `COPY . {mount.target}` to that Dockerfile"
            text = f"{service.name} mounts the whole project, which the servers do not have"
            yield error(application.place(service, "volumes"), text, f"{remedy}.")


def is_unused_project(
    application: Application, service: Service, mount: Volume, root: Path
) -> bool:
    """Return whether a server that runs no code of the project mounts it, and never names it."""
    settings = {key: value for key, value in service.body.items() if key != "volumes"}
    is_named = re.search(rf"{re.escape(mount.target.rstrip('/'))}(?![\w.-])", str(settings))
    is_own = DATA.fullmatch(mount.target) or READ.fullmatch(mount.target)
    is_stock = is_database(service) or is_console(service)
    return is_stock and holds_project(application, mount, root) and not (is_named or is_own)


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
                yield error(str(service.dockerfile), text, f"Add the line: COPY . {mount.target}")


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
    return [*of_sources(application, service), *unused, *moved]
