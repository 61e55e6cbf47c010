"""Save a database as a dump, and turn that dump into a data directory again.

The snapshot has two paths: the volume with an empty data directory, and the dump's folder.
"""

from __future__ import annotations

import contextlib
import hashlib
import json
import os
import tempfile
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager
from dataclasses import asdict, dataclass, replace
from functools import partial
from pathlib import Path

from . import mysql
from .capacity import need_space, reserve, scratch, watched
from .databases import POSTGRES, Database, Recipe, Server, databases_in
from .dialects import dialect_of
from .engine import docker
from .live_dump import dump_into
from .loader import Loader, Manifest, remove_loader
from .postgres_settings import Move
from .repository import DUMP_VOLUME, SPARE_BYTES, Repository, Snapshot
from .snapshot import COPIES_VOLUME, pattern
from .system import LOCK_SECONDS, STATE, BackupError, load, run, write
from .usable import make_usable

TRIAL_VOLUME = "swarm-backup-trial"
MANIFEST, KEPT = "manifest.json", "files"
REPLACED = ".replaced."  # begins the name of the folder with files that were in a load's way
SERVERS = STATE / "servers.json"  # a stopped service has no container that would describe it
LOADED = STATE / "loaded.json"  # by volume, the fingerprint of the last dump that has loaded


@dataclass(frozen=True)
class Dump:
    """A complete dump in `folder`, of the data directory `data`."""

    folder: Path
    data: Path
    manifest: Manifest

    def arguments(self) -> list[str]:
        """Return restic's arguments that save the dump in place of the data directory."""
        return [f"--exclude={pattern(self.data)}/*", str(self.folder)]

    def fingerprint(self) -> str:
        """Return a hash of the schema, the server's version and the options of a load."""
        dialect = dialect_of(self.manifest.server)
        digest = hashlib.sha256(json.dumps(self.manifest.options).encode())
        for line in dialect.schema(self.folder / dialect.FILE):
            digest.update(line)
        return digest.hexdigest()


def running_database(volume: str, root: Path) -> Database | None:
    """Return the running database in a volume, if a dump can replace its files."""
    for one in databases_in(volume):
        data = one.server.folder(root)
        if one.running and data.resolve() == data and dialect_of(one.server).is_dumpable(data):
            return one
    return None


def discard() -> None:
    """Remove what a killed backup or load has left."""
    remove_loader()
    for name in (DUMP_VOLUME, TRIAL_VOLUME, COPIES_VOLUME):
        docker("DELETE", f"/volumes/{name}", seconds=LOCK_SECONDS)


def copy_into(entries: Sequence[Path], folder: Path) -> None:
    for entry in entries:
        code, _output, errors = run(
            ["cp", "-a", "--remove-destination", str(entry), str(folder)], None
        )
        if code:
            raise BackupError(errors.strip())


def keep_files(database: Database, recipe: Recipe, data: Path, folder: Path) -> None:
    """Copy the settings in a data directory into a dump's folder."""
    (folder / KEPT).mkdir()
    kept = [one for one in data.iterdir() if dialect_of(database.server).is_kept(one)]
    copy_into([one for one in kept if one.name not in recipe.renewed], folder / KEPT)


@contextlib.contextmanager
def dumped(
    database: Database,
    root: Path,
    seconds: float,
    client: Callable[[Recipe], AbstractContextManager[tuple[str, Recipe]]] | None = None,
) -> Iterator[Dump]:
    """Yield the dump once it is complete. Raises BackupError, NoDumpError, OSError.

    `client` provides another container for the dump's program, and the recipe that works there.
    """
    dialect = dialect_of(database.server)
    data = database.server.folder(root)
    _remember(database.server)
    recipe = dialect.recipe(database, data)
    discard()
    with scratch(DUMP_VOLUME) as folder:
        own = contextlib.nullcontext((database.container, recipe))
        with client(recipe) if client else own as (container, used):
            reached = replace(database, container=container)
            tail = dump_into(folder / dialect.FILE, reached, used, seconds)
        if dialect.LAST_LINE not in tail:
            raise BackupError("the dump ends before its last line.")
        keep_files(database, recipe, data, folder)
        logs = ("--exclude=pg_wal", "--exclude=*bin*.[0-9]*", "--exclude=WiredTiger*[lL]og.*")
        size = int(run(["du", "-sB1", *logs, str(data)], None)[1].partition("\t")[0] or 0)
        manifest = Manifest(database.server, recipe.options, recipe.accounts, size)
        write(folder / MANIFEST, json.dumps(asdict(manifest)))
        yield Dump(folder, data, manifest)


def empty_like(root: Path, data: Path, target: Path) -> None:
    """Create a volume's folders down to its data directory, with their owners."""
    inner = data.relative_to(root)
    for one in reversed([inner, *inner.parents]):
        status, made = (root / one).stat(), target / one
        made.mkdir()
        os.chown(made, status.st_uid, status.st_gid)
        made.chmod(status.st_mode)


def prove(dump: Dump, volume: str, root: Path, seconds: float) -> bool:
    """Load a dump, unless one with its schema and version has loaded. Return whether it was loaded.

    Raises BackupError, which is a CapacityError if the node is too small to tell.
    """
    if load(LOADED).get(volume) == (fingerprint := dump.fingerprint()):
        return False
    server = dump.manifest.server
    with scratch(TRIAL_VOLUME) as folder:
        need_space(dump.manifest.size, folder, reserve(folder))
        empty_like(root, dump.data, folder / "root")
        with watched(folder):
            Loader(server, folder / "root", seconds, True).load(dump.manifest, dump.folder)
    write(LOADED, json.dumps({**load(LOADED), volume: fingerprint}))
    return True


def doubt(volume: str) -> None:
    """Make the next backup of a volume load its dump."""
    write(LOADED, json.dumps({**load(LOADED), volume: ""}))


def restore(
    repository: Repository,
    snapshot: Snapshot,
    folder: Path,
    trial: bool = False,
    load_dump: Callable[[Path, Path], None] | None = None,
) -> Path:
    """Fetch a snapshot into an empty folder, and make it usable. Return the volume's root.

    A `trial` leaves capacity to the applications, or raises CapacityError. `load_dump` gets the
    dump's folder and that root, if the dump is for another server than its own.
    """
    discard()
    root, seconds = repository.fetch(snapshot, folder), repository.config["hook_timeout"]
    own = partial(load_saved, volume=snapshot.volume, seconds=seconds, trial=trial)
    saved = folder / snapshot.dump.lstrip("/")
    make_usable(root, partial(load_dump or own, saved) if snapshot.dump else None)
    return root


def load_saved(saved: Path, root: Path, volume: str, seconds: float, trial: bool) -> None:
    """Load the dump in the folder `saved` into a copy of its volume.

    Raises BackupError, OSError.
    """
    manifest = read_manifest(saved)
    server, passwords = _present(manifest.server, volume)
    load_into(Loader(server, root, seconds, trial, passwords), manifest, saved)


def read_manifest(saved: Path) -> Manifest:
    fields = load(saved / MANIFEST)
    return Manifest(**{**fields, "server": Server(**fields["server"])})


def load_into(
    loader: Loader,
    manifest: Manifest,
    saved: Path,
    like: Path | None = None,
    settings: Sequence[str] = (),
) -> list[str]:
    """Load the dump in the folder `saved`, and add its settings. Raises BackupError, OSError.

    The server gets only empty folders, as in `prove`: an image refuses to create a database beside
    the data of another version. The volume's other files stay. The data directory gets the owner
    of the folder `like`, by default of the one that was dumped.

    Return the settings that a newer PostgreSQL lacks. They are turned off in the volume's files,
    to which `settings` adds paths in the container.
    """
    server, root = loader.server, loader.root
    if (data := server.folder(root)).resolve() != server.folder(root.resolve()):
        raise BackupError(f"{server.data} is a symbolic link in this snapshot.")
    _create_folders(root, data, like or manifest.server.folder(root))
    need_space(manifest.size, root, reserve(root) if loader.trial else SPARE_BYTES)
    with tempfile.TemporaryDirectory(dir=root.parent) as folder:
        empty_like(root, data, loaded := Path(folder, "root"))
        known = replace(loader, root=loaded).load(manifest, saved)
        _move_in(loaded, root, data.relative_to(root))
    # Another image may run the server under another user ID.
    owner = data.stat()
    for entry in (saved / KEPT).rglob("*"):
        os.chown(entry, owner.st_uid, owner.st_gid, follow_symlinks=False)
    copy_into(list((saved / KEPT).iterdir()), data)
    if server.program != POSTGRES:
        return []
    return Move(root, manifest.server, server, known).adapt(settings)


def _create_folders(root: Path, data: Path, like: Path) -> None:
    """Create the folders down to a data directory, which may have moved since the dump."""
    status, inner = like.stat(), data.relative_to(root)
    for folder in (root / one for one in reversed([inner, *inner.parents])):
        if folder in (data, like) or not folder.exists():
            folder.mkdir(exist_ok=True)
            os.chown(folder, status.st_uid, status.st_gid)
            folder.chmod(status.st_mode if folder == data else 0o755)


def _move_in(loaded: Path, root: Path, data: Path) -> None:
    """Move all that a server has written into the volume. `data` is relative to both folders.

    An older server's files may be in the way. They are set aside, and never mixed with the new.
    """
    above = list(data.parents)
    names = [one / entry.name for one in above or [data] for entry in (loaded / one).iterdir()]
    names = [name for name in names if name not in above]
    for name in names:
        with contextlib.suppress(OSError):
            (root / name).rmdir()
    if taken := [name for name in names if os.path.lexists(root / name)]:
        taken = taken if above else [Path(entry.name) for entry in root.iterdir()]
        aside = Path(tempfile.mkdtemp(prefix=REPLACED, dir=root))
        for name in taken:
            (aside / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).rename(aside / name)
    for name in names:
        (loaded / name).rename(root / name)
    status = loaded.stat()
    os.chown(root, status.st_uid, status.st_gid)
    root.chmod(status.st_mode)


def _remember(server: Server) -> None:
    write(SERVERS, json.dumps({**load(SERVERS), server.service: asdict(server)}))


def _present(saved: Server, volume: str) -> tuple[Server, list[str]]:
    """Return how the service runs now, or last ran here. The new files must suit that image.

    The second value has the MySQL passwords that the service knows.
    """
    for one in databases_in(volume):
        if one.server.service == saved.service:
            _remember(one.server)
            return one.server, mysql.passwords(one)
    return Server(**load(SERVERS).get(saved.service, asdict(saved))), []
