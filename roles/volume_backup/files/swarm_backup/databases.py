"""Recognize the containers of stock PostgreSQL, MariaDB, MySQL and MongoDB images."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from .engine import SERVICE, STACK, docker, output_of
from .system import Json
from .volumes import is_within, normal, plain_name

POSTGRES, MONGODB = "postgres", "mongod"
PROGRAMS = (POSTGRES, "mariadbd", "mysqld", MONGODB)
# The variables that shape a new data directory. None is a secret.
SHAPING = re.compile("PGDATA|POSTGRES_INITDB_ARGS|LANG|LC_[A-Z]+|TZ")
BLOCK = 2**16


class NoDumpError(Exception):
    """The running server has said that it is of a kind which a load cannot restore."""


@dataclass(frozen=True)
class Server:
    """How a service runs its database. `data` is a folder at or below `target`, where the
    container mounts the volume. `images` are names of one image."""

    service: str
    program: str
    images: Sequence[str]
    user: str
    target: str
    data: str
    environment: Mapping[str, str]

    def folder(self, root: Path) -> Path:
        """Return the data directory in a copy of the volume."""
        return root / os.path.relpath(self.data, self.target)


@dataclass(frozen=True)
class Database:
    """One container of a server."""

    server: Server
    container: str
    running: bool
    environment: Mapping[str, str] = field(repr=False)
    command: str = field(default="", repr=False)
    stack: str = ""
    networks: Sequence[str] = ()

    def setting(self, *names: str) -> str:
        """Return the first of these variables that is set, itself or as NAME_FILE."""
        for name in names:
            if value := self.environment.get(name):
                return value
            if file := self.environment.get(f"{name}_FILE"):
                return output_of(self.container, ["cat", file], {})
        return ""


@dataclass(frozen=True)
class Recipe:
    """How a database is dumped, and what an empty server needs to load that dump.

    `command` runs with the variables `login`, and the text `appendix` follows its output. The
    empty server starts with `options` and the variables `accounts`. Its own files with the names
    in `renewed` stay. `remedy` is the advice if the command fails.
    """

    command: Sequence[str]
    login: Mapping[str, str] = field(repr=False)
    options: Sequence[str]
    accounts: Mapping[str, str] = field(repr=False)
    appendix: str = field(default="", repr=False)
    renewed: Sequence[str] = ()
    remedy: str = ""


def without_rows(dump: Path, start: re.Pattern[bytes], end: bytes) -> Iterator[bytes]:
    """Yield a dump's lines, without the rows from a match of `start` up to the text `end`.

    It skips the rows in blocks and splits long lines, so it is quick and needs constant memory.
    """
    with dump.open("rb") as file:
        while line := file.readline(BLOCK):
            if not start.match(line):
                yield line
                continue
            block = line
            while (found := block.find(end)) < 0 and (more := file.read(BLOCK)):
                block = block[-len(end) :] + more
            if found >= 0:
                file.seek(found + len(end) - len(block), os.SEEK_CUR)


def _name(mount: Json) -> str:
    return plain_name(normal(mount.get("Name") or mount.get("Source", "")))


def recognize(container: Json, image: Json, volume: str) -> Database | None:
    """Return the database whose data is in the volume, from the engine's two descriptions.

    The image's own command counts, not its name, which mirrors and derived images change.
    """
    config, default = container["Config"], image.get("Config") or {}
    program = (default.get("Cmd") or [""])[0]
    if program not in PROGRAMS or not default.get("Entrypoint"):
        return None
    command = " ".join(config.get("Cmd") or config.get("Entrypoint") or ())
    starts = rf"^-|(^|exec |entrypoint\S* |bin/)({'|'.join(PROGRAMS)})(\s|$)"
    if not re.search(starts, command):
        return None  # a client or a job with the server's image
    variables = dict(one.partition("=")[::2] for one in config.get("Env") or ())
    moved = re.search(r"--(?:datadir|dbpath)[= ](\S+)", command)
    usual = {POSTGRES: variables.get("PGDATA", ""), MONGODB: "/data/db"}
    data = normal(moved[1] if moved else usual.get(program, "/var/lib/mysql"))
    above = [one for one in container["Mounts"] if is_within(data, normal(one["Destination"]))]
    mount = max(above, key=lambda one: len(one["Destination"]), default=None)
    if not mount or _name(mount) != plain_name(volume) or not mount["RW"]:
        return None
    server = Server(
        config["Labels"][SERVICE],
        program,
        [container["Image"], config["Image"]],
        config.get("User", ""),
        normal(mount["Destination"]),
        data,
        {name: value for name, value in variables.items() if SHAPING.fullmatch(name)},
    )
    is_running, stack = container["State"]["Running"], config["Labels"].get(STACK, "")
    networks = sorted((container.get("NetworkSettings") or {}).get("Networks") or ())
    return Database(server, container["Id"], is_running, variables, command, stack, networks)


def databases_in(volume: str) -> list[Database]:
    """Return the services' database containers on a volume: running ones, then the newest."""
    found = []
    listed = docker("GET", "/containers/json?all=true")
    for one in sorted(listed, key=lambda one: (one["State"] != "running", -one["Created"])):
        mounts = plain_name(volume) in map(_name, one.get("Mounts") or ())
        if not mounts or SERVICE not in (one.get("Labels") or {}):
            continue
        if container := docker("GET", f"/containers/{one['Id']}/json"):
            image = docker("GET", f"/images/{container['Image']}/json") or {}
            found.append(recognize(container, image, volume))
    return [one for one in found if one]
