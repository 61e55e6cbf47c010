"""Save a database as a dump, and turn that dump into a data directory again.

The snapshot has two paths: the volume with an empty data directory, and the dump's folder.
"""

from __future__ import annotations

import contextlib
import json
import os
import re
import secrets
import shutil
import time
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, field
from pathlib import Path

from . import mysql, postgres
from .databases import POSTGRES, Database, Server, databases_in
from .engine import docker, output_of, stream
from .repository import DUMP_VOLUME, SPARE_BYTES, Repository, Snapshot
from .system import LOCK_SECONDS, STATE, BackupError, load, run, write

LOADER = "swarm-backup-load"
SQL, MANIFEST, KEPT = "dump.sql", "manifest.json", "files"
MOUNTED = "/swarm-backup.sql"
SERVERS = STATE / "servers.json"  # a stopped service has no container that would describe it
LOAD_SECONDS = 86400


@dataclass(frozen=True)
class Manifest:
    """`options` and `accounts` are the recipe's. `size` is that of the tables, in bytes."""

    server: Server
    options: Sequence[str]
    accounts: Mapping[str, str] = field(repr=False)
    size: int


def running_database(volume: str, root: Path) -> Database | None:
    """Return the running database in a volume, if a dump can replace its files."""
    for one in databases_in(volume):
        dialect = postgres if one.server.program == POSTGRES else mysql
        data = one.server.folder(root)
        if one.running and data.resolve() == data and dialect.is_dumpable(data):
            return one
    return None


def discard() -> None:
    """Remove what a dump or a load has left."""
    docker("DELETE", f"/containers/{LOADER}?force=true&v=true")
    docker("DELETE", f"/volumes/{DUMP_VOLUME}", seconds=LOCK_SECONDS)


def _copy(entries: Sequence[Path], folder: Path) -> None:
    for entry in entries:
        code, _output, errors = run(
            ["cp", "-a", "--remove-destination", str(entry), str(folder)], None
        )
        if code:
            raise BackupError(errors.strip())


def _need_space(size: int, folder: Path) -> None:
    if size + SPARE_BYTES > (free := shutil.disk_usage(folder).free):
        raise BackupError(f"{folder} has only {free >> 20} MiB free: free space there.")


@contextlib.contextmanager
def dumped(database: Database, root: Path, seconds: float) -> Iterator[list[str]]:
    """Yield restic's further arguments once the dump is complete. Raises BackupError, OSError."""
    dialect = postgres if database.server.program == POSTGRES else mysql
    data = database.server.folder(root)
    _remember(database.server)
    recipe = dialect.recipe(database, data)
    discard()
    try:
        folder = Path(docker("POST", "/volumes/create", {"Name": DUMP_VOLUME})["Mountpoint"])
        folder.chmod(0o700)
        tail = b""
        with (folder / SQL).open("wb") as file:
            for piece in stream(database.container, recipe.command, recipe.login, seconds):
                _need_space(len(piece), folder)  # a full disk would stop the database
                file.write(piece)
                tail = (tail + piece)[-300:]
            file.write(recipe.appendix.encode())
        if dialect.LAST_LINE not in tail:
            raise BackupError("the dump ends before its last line.")
        (folder / KEPT).mkdir()
        kept = [one for one in data.iterdir() if dialect.is_kept(one)]
        _copy([one for one in kept if one.name not in recipe.renewed], folder / KEPT)
        logs = ("--exclude=pg_wal", "--exclude=*bin*.[0-9]*")
        size = int(run(["du", "-sB1", *logs, str(data)], None)[1].partition("\t")[0] or 0)
        manifest = Manifest(database.server, recipe.options, recipe.accounts, size)
        write(folder / MANIFEST, json.dumps(asdict(manifest)))
        pattern = re.sub(r"[\\*?\[]", r"\\\g<0>", str(data))
        yield [f"--exclude={pattern}/*", str(folder)]
    finally:
        discard()


def restore(repository: Repository, snapshot: Snapshot, folder: Path) -> Path:
    """Fetch a snapshot into an empty folder, and load its dump. Return the volume's root."""
    discard()
    root = repository.fetch(snapshot, folder)
    if not snapshot.dump:
        return root
    saved = folder / snapshot.dump.lstrip("/")
    fields = load(saved / MANIFEST)
    manifest = Manifest(**{**fields, "server": Server(**fields["server"])})
    server = _present(manifest.server, snapshot.volume)
    if (data := server.folder(root)).resolve() != server.folder(root.resolve()):
        raise BackupError(f"{server.data} is a symbolic link in this snapshot.")
    _need_space(manifest.size, folder)
    try:
        _load(server, manifest, root, saved / SQL, repository.config["hook_timeout"])
    except BackupError as error:
        raise BackupError(f"the dump of {server.service} does not load: {error}") from error
    finally:
        discard()
    # Another image may run the server under another user ID.
    owner = data.stat()
    for entry in (saved / KEPT).rglob("*"):
        os.chown(entry, owner.st_uid, owner.st_gid, follow_symlinks=False)
    _copy(list((saved / KEPT).iterdir()), data)
    return root


def _remember(server: Server) -> None:
    write(SERVERS, json.dumps({**load(SERVERS), server.service: asdict(server)}))


def _present(saved: Server, volume: str) -> Server:
    """Return how the service runs now, or last ran here. The new files must suit that image."""
    for one in databases_in(volume):
        if one.server.service == saved.service:
            _remember(one.server)
            return one.server
    return Server(**load(SERVERS).get(saved.service, asdict(saved)))


def _load(server: Server, manifest: Manifest, root: Path, dump: Path, seconds: float) -> None:
    """Let the image create a server in `root`, load the dump, and shut the server down."""
    dialect = postgres if server.program == POSTGRES else mysql
    if manifest.server.program == POSTGRES:
        postgres.prepare(dump, manifest.accounts)
    dump.chmod(0o644)  # for the container's user; its folder is private
    own = dialect.start_variables(server, secrets.token_hex(16))
    variables = {**server.environment, **manifest.accounts, **own}
    _start(server, [*manifest.options, *dialect.start_options(server)], variables, root, dump)
    login, end = dialect.load_login(variables), time.monotonic() + seconds
    while True:
        with contextlib.suppress(BackupError):
            if output_of(LOADER, dialect.READY, login) == "1":
                break
        if not _state("Running") or time.monotonic() > end:
            raise BackupError(f"an empty server does not start: {_last_words()}")
        time.sleep(1)
    command = ["sh", "-c", 'exec "$@" <"$0" >/dev/null', MOUNTED, *dialect.CLIENT]
    output_of(LOADER, command, login, LOAD_SECONDS)
    docker("POST", f"/containers/{LOADER}/stop?t={int(seconds)}", seconds=seconds + 60)
    if _state("ExitCode"):
        raise BackupError(f"the server did not shut down cleanly: {_last_words()}")


def _start(
    server: Server, options: Sequence[str], variables: Mapping[str, str], root: Path, dump: Path
) -> None:
    image = next((one for one in server.images if docker("GET", f"/images/{one}/json")), None)
    if not image:
        raise BackupError(f"this node lacks {server.images[-1]}. Start the service once.")
    body = {
        "Image": image,
        "Cmd": [server.program, *options],
        "User": server.user,
        "Env": [f"{name}={value}" for name, value in variables.items()],
        "Healthcheck": {"Test": ["NONE"]},
        "HostConfig": {
            "NetworkMode": "none",
            "Binds": [f"{root}:{server.target}", f"{dump}:{MOUNTED}:ro"],
            # The dump already has what an image's own scripts would create.
            "Tmpfs": {"/docker-entrypoint-initdb.d": ""},
            "SecurityOpt": ["label=disable"],
            "ShmSize": 256 * 2**20,
            "OomScoreAdj": 500,
            "LogConfig": {"Type": "json-file"},
        },
    }
    docker("POST", f"/containers/create?name={LOADER}", body)
    docker("POST", f"/containers/{LOADER}/start")


def _state(key: str) -> int:
    if not (container := docker("GET", f"/containers/{LOADER}/json")):
        raise BackupError(f"the container {LOADER} was removed.")
    return int(container["State"][key])


def _last_words() -> str:
    log = docker("GET", f"/containers/{LOADER}/logs?stderr=true&tail=5") or b""
    return " ".join(re.sub(rb"(?s)\x02\0\0\0.{4}", b"", log).decode(errors="replace").split())
