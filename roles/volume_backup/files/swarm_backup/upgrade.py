"""Copy a running PostgreSQL into a newer major version, and start the copy as its service will."""

from __future__ import annotations

import contextlib
import os
import re
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from . import postgres
from .archives import SECONDS
from .databases import POSTGRES, Database, Recipe
from .dumps import copy_into, dumped, empty_like, load_into, running_database
from .engine import ExitError, docker, output_of, stream
from .loader import LOADER, Loader, Start
from .system import ROOT, BackupError

START_SECONDS = 300
# The trial has no network, and may not write to the running server's other mounts.
UNTRIED = re.compile("Read-only file system|could not create any TCP/IP sockets")


@dataclass(frozen=True)
class NewVersion:
    """The service after the upgrade. `target` is its volume's mount point, and `data` its PGDATA.

    It keeps the other mounts at the paths `mounts`, and the configs and secrets at `files`.
    """

    image: str
    target: str
    data: str
    entrypoint: Sequence[str] = ()
    command: Sequence[str] = ()
    mounts: Sequence[str] = ()
    files: Sequence[str] = ()


def upgrade(volume: str, present: Path, root: Path, new: NewVersion) -> list[str]:
    """Make `root` the new version's copy of the volume at `present`, and compare all rows.

    Return notes for the user. Raises BackupError, OSError.
    """
    database = running_database(volume, present)
    if not database or database.server.program != POSTGRES:
        raise BackupError("no PostgreSQL runs on it that a dump can copy.")
    old, data = database.server, database.server.folder(present)
    server = replace(old, images=[new.image], target=new.target, data=new.data)
    server = replace(server, environment={**old.environment, "PGDATA": new.data})
    login = postgres.recipe(database, data).login
    notes: list[str] = []
    copied: set[tuple[str, str]] = set()

    def examine(own: Mapping[str, str]) -> None:
        copied.update(postgres.tables(LOADER, {**own, "PGUSER": login["PGUSER"]}))
        postgres.analyze(LOADER, {**own, "PGUSER": login["PGUSER"]})

    loader = Loader(server, root, SECONDS, trial=False, examine=examine)

    @contextlib.contextmanager
    def new_client(recipe: Recipe) -> Iterator[tuple[str, Recipe]]:
        over_tcp = {**recipe.login, "PGHOST": "127.0.0.1"}
        with loader.beside(database.container):
            if postgres.accepts(LOADER, over_tcp):
                yield LOADER, replace(recipe, login=over_tcp)
                return
        notes.append("the old server accepts its superuser only locally, so it made the dump")
        yield database.container, recipe

    with dumped(database, present, SECONDS, new_client) as dump:
        _copy_other_files(present, data, root)
        named = re.findall(r"config[_-]file=([^\s'\"]+)", " ".join([*new.entrypoint, *new.command]))
        removed = load_into(loader, dump.manifest, dump.folder, data, named)
    notes += [f"the new version has no setting {name}, so it is commented out" for name in removed]
    notes += _try(replace(loader, seconds=START_SECONDS), database, new)
    # The old server is read last, so a write during the copy shows too.
    if different := sorted(
        {name for name, _rows in copied ^ postgres.tables(database.container, login)}
    ):
        raise BackupError(
            f"the copy differs in {', '.join(different[:5])}. Stop any client outside the stack."
        )
    return notes


def _copy_other_files(present: Path, data: Path, root: Path) -> None:
    """Copy all of a volume that is outside its data directory."""
    if data == present:
        return
    empty_like(present, data, root)
    inner = data.relative_to(present)
    for one in (inner, *list(inner.parents)[:-1]):
        others = [entry for entry in (present / one.parent).iterdir() if entry.name != one.name]
        copy_into(others, root / one.parent)
        with contextlib.suppress(OSError):
            (root / one).rmdir()


def _try(loader: Loader, database: Database, new: NewVersion) -> list[str]:
    """Start the copy with the service's command, variables and files. Return notes."""
    container = docker("GET", f"/containers/{database.container}/json")
    of_image = docker("GET", f"/images/{container['Image']}/json")["Config"].get("Env") or ()
    own = dict(one.partition("=")[::2] for one in container["Config"]["Env"] if one not in of_image)
    mounts = {os.path.normpath(one["Destination"]): one for one in container["Mounts"]}
    sources = {
        path: mounts.get(path, {}).get("Name") or mounts.get(path, {}).get("Source", "")
        for path in new.mounts
    }
    # Copies of secrets must not reach a disk.
    (ROOT / "run").mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="swarm-backup.", dir=ROOT / "run") as folder:
        for number, path in enumerate(new.files):
            with contextlib.suppress(ExitError):  # the server cannot read such a file either
                sources[path] = _fetched(database.container, path, Path(folder, str(number)))
        start = Start(
            new.command,
            {**own, "PGDATA": new.data},
            new.entrypoint,
            binds=[f"{source}:{path}:ro" for path, source in sources.items() if source],
            tmpfs=[path for path, source in sources.items() if not source],
        )
        try:
            loader.try_start(start)
        except BackupError as error:
            if reason := UNTRIED.search(str(error)):
                return [f"only its real start can test the new server ({reason[0]})"]
            raise BackupError(f"{str(error).rstrip('.')}. {_remedy(database, new)}") from error
    return []


def _fetched(container: str, path: str, file: Path) -> str:
    """Copy a container's file with its owner and mode, which PostgreSQL checks for a key."""
    user, group, mode = output_of(container, ["stat", "-Lc", "%u %g %a", path], {}).split()
    file.write_bytes(b"".join(stream(container, ["cat", path], {}, 60)))
    os.chown(file, int(user), int(group))
    file.chmod(int(mode, 8))
    return str(file)


def _remedy(database: Database, new: NewVersion) -> str:
    old, parts = database.server, ["Correct the service's command or settings."]
    if old.data != new.data:
        parts.append(f"Your files in {old.data} move to {new.data}.")
    if new.files:
        parts.append("Deploy a changed config or secret with the old image first.")
    return " ".join(parts)
