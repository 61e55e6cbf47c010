"""Save a database as a dump, and turn that dump into a data directory again.

The snapshot has two paths: the volume with an empty data directory, and the dump's folder.
"""

from __future__ import annotations

import contextlib
import hashlib
import json
import os
from collections.abc import Iterator, Sequence
from dataclasses import asdict, dataclass
from pathlib import Path

from . import mysql, sqlite_files
from .capacity import CapacityError, need_space, reserve, scratch, watched
from .databases import Database, Recipe, Server, databases_in
from .dialects import dialect_of
from .engine import docker, stream
from .loader import Loader, Manifest, remove_loader
from .repository import DUMP_VOLUME, SPARE_BYTES, Repository, Snapshot
from .snapshot import COPIES_VOLUME, pattern
from .system import LOCK_SECONDS, STATE, BackupError, load, run, write

TRIAL_VOLUME = "swarm-backup-trial"
MANIFEST, KEPT = "manifest.json", "files"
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


def _copy(entries: Sequence[Path], folder: Path) -> None:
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
    _copy([one for one in kept if one.name not in recipe.renewed], folder / KEPT)


@contextlib.contextmanager
def dumped(database: Database, root: Path, seconds: float) -> Iterator[Dump]:
    """Yield the dump once it is complete. Raises BackupError, NoDumpError, OSError."""
    dialect = dialect_of(database.server)
    data = database.server.folder(root)
    _remember(database.server)
    recipe = dialect.recipe(database, data)
    discard()
    with scratch(DUMP_VOLUME) as folder:
        tail = b""
        with (folder / dialect.FILE).open("wb") as file:
            try:
                for piece in stream(database.container, recipe.command, recipe.login, seconds):
                    need_space(len(piece), folder)  # a full disk would stop the database
                    file.write(piece)
                    tail = (tail + piece)[-300:]
            except CapacityError:
                raise
            except BackupError as error:
                raise BackupError(f"{str(error).rstrip('.')}. {recipe.remedy}".strip()) from error
            file.write(recipe.appendix.encode())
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


def restore(repository: Repository, snapshot: Snapshot, folder: Path, trial: bool = False) -> Path:
    """Fetch a snapshot into an empty folder, and load its dump. Return the volume's root.

    A `trial` leaves capacity to the applications, or raises CapacityError.
    """
    discard()
    root = repository.fetch(snapshot, folder)
    sqlite_files.settle_below(root)
    if snapshot.dump:
        saved = folder / snapshot.dump.lstrip("/")
        load_saved(saved, root, snapshot.volume, repository.config["hook_timeout"], trial)
    return root


def load_saved(saved: Path, root: Path, volume: str, seconds: float, trial: bool) -> None:
    """Load the dump in the folder `saved` into a copy of its volume, whose data directory is empty.

    Raises BackupError, OSError.
    """
    manifest = read_manifest(saved)
    server, passwords = _present(manifest.server, volume)
    load_into(Loader(server, root, seconds, trial, passwords), manifest, saved)


def read_manifest(saved: Path) -> Manifest:
    fields = load(saved / MANIFEST)
    return Manifest(**{**fields, "server": Server(**fields["server"])})


def load_into(loader: Loader, manifest: Manifest, saved: Path) -> None:
    """Load the dump in the folder `saved`, and add its settings. Raises BackupError, OSError."""
    server, root = loader.server, loader.root
    if (data := server.folder(root)).resolve() != server.folder(root.resolve()):
        raise BackupError(f"{server.data} is a symbolic link in this snapshot.")
    need_space(manifest.size, root, reserve(root) if loader.trial else SPARE_BYTES)
    loader.load(manifest, saved)
    # Another image may run the server under another user ID.
    owner = data.stat()
    for entry in (saved / KEPT).rglob("*"):
        os.chown(entry, owner.st_uid, owner.st_gid, follow_symlinks=False)
    _copy(list((saved / KEPT).iterdir()), data)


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
