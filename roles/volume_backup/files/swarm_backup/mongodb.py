"""The commands that dump and load a MongoDB server.

They need no shell of MongoDB, whose name depends on the version.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping
from pathlib import Path

from .databases import BLOCK, Database, NoDumpError, Recipe, Server
from .engine import output_of, stream
from .system import BackupError

FILE = "dump.archive"
# The BSON field `EOF: true`, in the header that ends a collection.
LAST_LINE = b"\x08EOF\x00\x01"
LAST_START = (
    *("--quiet", "--db=local", "--collection=startup_log", "--fields=cmdLine"),
    *('--sort={"startTime": -1}', "--limit=1"),
)
READY = ("sh", "-c", 'mongoexport "$@" >/dev/null && echo 1', "sh", *LAST_START)
# A document may be older than its collection's validator.
CLIENT = ("mongorestore", "--archive", "--stopOnError", "--bypassDocumentValidation")
WITHOUT_LOGINS = (*CLIENT, "--nsExclude=admin.*")
# The tools read a password from standard input, where no list of processes shows it.
WITH_PASSWORD = ("sh", "-c", 'printf "%s\\n" "$MONGO_PASSWORD" | "$@"', "sh")
NEEDS_ROOT = (
    "Give the service an administrator's login in MONGO_INITDB_ROOT_USERNAME and "
    "MONGO_INITDB_ROOT_PASSWORD, or dump the database with a `before` command."
)
SERVERS_OWN = re.compile(r".*\.(wt|lock|bson)|WiredTiger.*|.*\.log(\..*)?")
END_OF_LIST = b"\xff" * 4
SIZE_FIELD = re.compile(rb"(?s)\x10size\x00.{4}|\x12size\x00.{8}")


def is_dumpable(data: Path) -> bool:
    return (data / "WiredTiger").exists()


def is_kept(entry: Path) -> bool:
    """Whether an entry of the data directory is saved beside the dump, as a key file is."""
    return entry.is_file() and not SERVERS_OWN.fullmatch(entry.name)


def recipe(database: Database, _data: Path, /) -> Recipe:
    """Raises BackupError, which is a NoDumpError for a member of a replica set."""
    port = re.search(r"--port[= ](\d+)", database.command)
    connection = [f"--port={port[1]}"] if port else []
    login = {"MONGO_PASSWORD": database.setting("MONGO_INITDB_ROOT_PASSWORD")}
    if user := database.setting("MONGO_INITDB_ROOT_USERNAME"):
        connection += [f"--username={user}", "--authenticationDatabase=admin"]
    # A member that has not joined its set yet responds to no query.
    if re.search(r"--(replSet|shardsvr|configsvr)\b", database.command):
        raise NoDumpError
    # --quiet hides the errors too.
    query = [*WITH_PASSWORD, "mongoexport", *connection, *LAST_START[1:]]
    try:
        settings = json.loads(output_of(database.container, query, login))["cmdLine"]
    except (BackupError, ValueError, KeyError) as error:
        raise BackupError(f"{str(error).rstrip('.')}. {NEEDS_ROOT}") from error
    # A load cannot give a member its place in the set, and the application would find no primary.
    if {"replication", "sharding"} & set(settings):
        raise NoDumpError
    storage = settings.get("storage", {})
    engine = storage.get("wiredTiger", {}).get("engineConfig", {})
    layout = {
        "--directoryperdb": storage.get("directoryPerDB"),
        "--wiredTigerDirectoryForIndexes": engine.get("directoryForIndexes"),
    }
    options = [option for option, is_set in layout.items() if is_set]
    command = [*WITH_PASSWORD, "mongodump", *connection, "--archive"]
    return Recipe(command, login, options, {}, remedy=NEEDS_ROOT)


def logins(database: Database, recipe: Recipe) -> bytes:
    """Return a dump of only the accounts."""
    return b"".join(stream(database.container, [*recipe.command, "--db=admin"], recipe.login, 300))


def start_options(server: Server) -> list[str]:
    return [
        f"--dbpath={server.data}",
        *("--wiredTigerCacheSizeGB=0.25", "--setParameter=ttlMonitorEnabled=false"),
    ]


def start_variables(_server: Server, _password: str) -> dict[str, str]:
    """The empty server has no network and asks for no login. The dump has the accounts."""
    return {}


def load_login(_variables: Mapping[str, str]) -> dict[str, str]:
    return {}


def least_memory(_server: Server) -> int:
    return 448 * 2**20


def schema(dump: Path) -> Iterator[bytes]:
    """Yield the BSON documents at an archive's start: the versions, and each collection's indexes.

    They follow four bytes that name the format, and each begins with its length.
    """
    documents = []
    with dump.open("rb") as file:
        file.seek(4)
        while (length := file.read(4)) not in (END_OF_LIST, b""):
            document = file.read(int.from_bytes(length, "little") - 4)
            documents.append(SIZE_FIELD.sub(b"", document))
    yield from sorted(documents)


def script(dump: Path) -> Iterator[bytes]:
    with dump.open("rb") as file:
        while block := file.read(BLOCK):
            yield block
