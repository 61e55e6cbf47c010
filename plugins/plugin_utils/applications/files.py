# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose the Compose files that describe an application on a server."""

import os
import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from ...module_utils.dialect.service import names_host
from ...module_utils.preflight.stack_folders import is_override, stack_files_in
from ...module_utils.stackfile.definition_data import Definition
from ..stackfile import plain_stacks
from .development import development_server
from .kinds import is_console, is_database
from .model import Application

# Docker Compose prefers the names in this order.
NAMES = ("compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml")
OVERRIDES = tuple(
    f"{stem}.override{end}" for stem in plain_stacks.COMPOSE_STEMS for end in (".yml", ".yaml")
)
PRODUCTION = frozenset(("prod", "production", "deploy", "deployment"))
# A file or folder with one of these words in its name is not meant for the production server.
OTHER = frozenset(
    ("dev", "develop", "development", "local", "debug", "test", "tests", "testing", "e2e", "ci")
) | {"staging", "stage", "doc", "docs", "example", "examples", "sample", "samples", "cypress"}
SKIPPED = ("node_modules", "vendor", "stacks", "collections", "artifacts", "backups", "venv")


@dataclass(frozen=True)
class Choice:
    """The files in the order of merging, and why they were chosen."""

    paths: Sequence[Path]
    reason: str = ""


def choices(folder: Path, given: Sequence[str] = ()) -> list[Choice]:
    """Return the one right choice, or those among which the user decides. Raises ValueError."""
    if given:
        paths = [Path(name.strip()).expanduser() for name in given]
        return [Choice([path.parent.resolve() / path.name for path in paths])]
    files = [path for path in files_below(folder) if not OTHER & _words(path, folder)]
    production = [path for path in files if PRODUCTION & _words(path, folder)]
    # A folder named deploy may hold anything, so a file's own name counts more.
    production = [path for path in production if PRODUCTION & _words(path, path.parent)] or [
        path for path in production if path.name in NAMES
    ]
    production = [path for path in production if path.parent == folder] or production
    found = [choice for path in production for choice in _with_default(path, folder)]
    values = plain_stacks.values_of(folder, Definition(dialect="compose"), {})
    if listed := values.get("COMPOSE_FILE"):
        own = [folder / name for name in listed.split(values.get("COMPOSE_PATH_SEPARATOR") or ":")]
        named = Choice(own, "COMPOSE_FILE in .env names them")
        return [named] if set(own) & set(production) else [*found, named]
    if found:
        return found
    if default := _default(folder):
        return [_without_development(default)]
    others = [folder / name for name in stack_files_in(folder) if not is_override(name)]
    if others:
        return [Choice([path]) for path in [one for one in others if one in files] or others]
    below = (_default(parent) for parent in dict.fromkeys(path.parent for path in files))
    if found := [_without_development(paths) for paths in below if paths]:
        return found
    raise ValueError(f"{folder} has no Compose file. Name yours with -e compose_file=FILE.")


def others_than(folder: Path, chosen: Sequence[Path]) -> list[str]:
    """Return a line with the Compose files that are not chosen, if there are any."""
    names = [os.path.relpath(path) for path in files_below(folder) if path not in chosen]
    listed = ", ".join(names[:8]) + (" and others" if len(names) > 8 else "")
    text = f"Other Compose files, which may have services that the application needs: {listed}."
    return names and [f"{text} Choose files for a new project with -e compose_file=FILE,FILE."]


def files_below(folder: Path, depth: int = 2) -> Iterator[Path]:
    """Yield the Compose files of a folder and of its subfolders."""
    with suppress(OSError):
        yield from (folder / name for name in stack_files_in(folder))
        for inner in sorted(folder.glob("[!.]*")) + sorted(folder.glob(".docker")) if depth else ():
            if inner.is_dir() and not inner.is_symlink() and inner.name not in SKIPPED:
                yield from files_below(inner, depth - 1)


def _words(path: Path, folder: Path) -> set[str]:
    return set(re.split(r"[^a-z0-9]+", str(path.relative_to(folder)).lower()))


def _default(folder: Path) -> list[Path]:
    """Return the files that `docker compose up` reads in a folder."""
    first, override = (
        [folder / name for name in names if os.path.lexists(folder / name)][:1]
        for names in (NAMES, OVERRIDES)
    )
    return first and first + override


def _without_development(paths: list[Path]) -> Choice:
    """Leave out an override file that turns a complete application into one for development."""
    if len(paths) > 1:
        alone, both = Application(paths[:1]), Application(paths)
        before, after = (
            {one.name for one in app.services.values() if development_server(app, one)}
            for app in (alone, both)
        )
        if (after & alone.services.keys()) - before and _is_complete(alone):
            return Choice(paths[:1], f"{paths[1].name} is left out: it starts a development server")
    return Choice(paths)


def _is_complete(application: Application) -> bool:
    """Return whether files define every image, service and volume that they use."""
    document = application.document
    return not any(application.project.replaced.values()) and all(
        (service.body.get("image") or service.body.get("build"))
        and set(service.needs) <= document["services"].keys()
        and _data(application, service.name) <= document["volumes"].keys()
        for service in application.services.values()
    )


def _data(application: Application, name: str) -> set[str]:
    mounts = application.services[name].mounts
    return {mount.source for mount in mounts if mount.kind == "volume" and mount.source}


def _with_default(file: Path, folder: Path) -> list[Choice]:
    """Return a production file alone, on top of the default file, or both if that is unclear."""
    alone = Choice([file], f"{file.name} is for production, and stands alone")
    bases = [paths[0] for paths in map(_default, (file.parent, folder)) if paths]
    bases += sorted(file.parent.glob("*compose[.-]base.y*ml"))
    if not (base := next((path for path in bases if path != file), None)):
        return [alone]
    merged = Choice([base, file], f"{file.name} is for production, and overrides {base.name}")
    own = Application([file])
    if not _is_complete(own):
        return [merged]
    default = Application([base])
    shared = own.services.keys() & default.services.keys()
    missing = [
        name for name, one in default.services.items() if name not in shared and not is_console(one)
    ]
    settings = [text for one in own.services.values() for text in one.environment.values()]
    calls_missing = any(
        text == name or names_host(text, name) for name in missing for text in settings
    )
    is_reachable = any(
        one.ports or one.body.get("expose") or "traefik.enable" in one.labels
        for one in own.services.values()
    )
    if calls_missing or (not is_reachable and any(one.ports for one in default.services.values())):
        return [merged]
    # Alone, such a file would run a database without its volume or its password.
    loses_data = any(
        (_data(default, name) and not (one.mounts or one.context))
        or (is_database(one) and default.services[name].environment and not one.environment)
        for name, one in own.services.items()
        if name in shared and not one.env_files
    )
    has_own = len(shared) < len(own.services) or any(one.env_files for one in own.services.values())
    is_whole = not missing or not shared or (has_own and len(shared) > 1)
    return [alone] if is_whole and not loses_data else [alone, merged]
