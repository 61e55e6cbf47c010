"""Load a dump into a temporary container of the database's own image."""

from __future__ import annotations

import contextlib
import itertools
import os
import re
import secrets
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

from . import mongodb, mysql, postgres, progress
from .capacity import CapacityError, container_limits
from .databases import MONGODB, POSTGRES, Server
from .dialects import dialect_of
from .engine import docker, output_of
from .system import BackupError, run

LOADER = "swarm-backup-load"
MOUNTED = "/swarm-backup.sql"
SCRIPTS = "/docker-entrypoint-initdb.d"
LOAD_SECONDS = 86400
# A log line about a failure, except one about a client that came too early. MongoDB logs JSON.
FAILURE = re.compile(r'(?i)(\b(error|fatal|panic)\b|"s":"[EF]")(?!.*database system is)')


@dataclass(frozen=True)
class Manifest:
    """`options` and `accounts` are the recipe's. `size` is that of the tables, in bytes."""

    server: Server
    options: Sequence[str]
    accounts: Mapping[str, str] = field(repr=False)
    size: int


@dataclass(frozen=True)
class Start:
    """How the container starts. `binds` and `tmpfs` are its mounts beside the volume."""

    command: Sequence[str] = field(repr=False)
    variables: Mapping[str, str] = field(repr=False)
    entrypoint: Sequence[str] = ()
    binds: Sequence[str] = ()
    tmpfs: Sequence[str] = ()
    network: str = "none"


def remove_loader() -> None:
    docker("DELETE", f"/containers/{LOADER}?force=true&v=true")


def present_image(names: Sequence[str], seconds: float) -> str:
    """Return one of an image's names. A new node pulls the last. Raises BackupError."""
    if image := next((one for one in names if docker("GET", f"/images/{one}/json")), None):
        return image
    code, _output, errors = run(["docker", "pull", "--quiet", names[-1]], seconds)
    if code != 0:
        raise BackupError(
            f"this node lacks {names[-1]}, and cannot pull it ({' '.join(errors.split())}). "
            "Get the image onto the node, and run this again."
        )
    return names[-1]


@dataclass(frozen=True)
class Loader:
    """A server whose volume is the folder `root`. It gets `seconds` to start and to stop.

    A `trial` only shows that a dump loads, so it gives way to the applications. `passwords` are
    those that the service knows. `logins`, from the dialect, replace those of the dump.
    `examine` gets a login while the server runs with the loaded data.
    """

    server: Server
    root: Path
    seconds: float
    trial: bool
    passwords: Sequence[str] = field(default=(), repr=False)
    logins: bytes | None = field(default=None, repr=False)
    examine: Callable[[Mapping[str, str]], None] = lambda _login: None

    def load(self, manifest: Manifest, folder: Path) -> list[str]:
        """Let the image create a server, load the dump in `folder`, and stop the server.

        Return the names of its settings, if it is a newer PostgreSQL than the dump's.
        Raises BackupError, which is a CapacityError if the node's memory is the cause.
        """
        dump = folder / dialect_of(manifest.server).FILE
        progress.step(f"{'testing' if self.trial else 'loading'} its dump", progress.of_file(dump))
        pipe = dump.with_suffix(".pipe")
        os.mkfifo(pipe)
        try:
            pipe.chmod(0o644)  # for the container's user; its folder is private
            return self._load(manifest, dump, pipe)
        except CapacityError:
            raise
        except BackupError as error:
            state = (docker("GET", f"/containers/{LOADER}/json") or {}).get("State", {})
            if state.get("OOMKilled"):
                raise CapacityError("the second server ran out of memory: free some.") from error
            problem = f"the dump of {self.server.service} does not load: {error}"
            raise BackupError(problem) from error
        finally:
            remove_loader()
            pipe.unlink()

    def _load(self, manifest: Manifest, dump: Path, pipe: Path) -> list[str]:
        server = self.server
        dialect = dialect_of(server)
        own = dialect.start_variables(server, secrets.token_hex(16))
        variables = {**server.environment, **manifest.accounts, **own}
        options = [*manifest.options, *dialect.start_options(server)]
        login = dialect.load_login(variables)
        start = Start([server.program, *options], variables, binds=[f"{pipe}:{MOUNTED}:ro"])
        self._start(start)
        self._wait(dialect.READY, login)
        upgrade: list[str] = []
        known: list[str] = []
        if server.program == POSTGRES:
            major, known = postgres.version_and_settings(LOADER, login)
            versions = postgres.Versions.of(dump, major)
            known = known if versions.source < versions.target else []
            script = postgres.script(dump, manifest.accounts, versions, self.logins is not None)
        elif server.program == MONGODB:
            script = mongodb.script(dump)
        else:
            version = output_of(LOADER, mysql.VERSION, login)
            script = mysql.script(dump, version, self.passwords)
            upgrade = mysql.upgrade_options(dump, version)
        runs: list[tuple[Sequence[str], Iterable[bytes]]]
        if server.program == MONGODB and self.logins is not None:
            runs = [(mongodb.WITHOUT_LOGINS, script), (dialect.CLIENT, [self.logins])]
        else:  # the dump changes the passwords, so a second client could not log in
            runs = [(dialect.CLIENT, itertools.chain(script, [self.logins or b""]))]
        for client, pieces in runs:
            with _fed(pipe, pieces):
                command = ["sh", "-c", 'exec "$@" <"$0" >/dev/null', MOUNTED, *client]
                output_of(LOADER, command, login, LOAD_SECONDS)
        self.examine(login)
        self._stop()
        if upgrade:
            self._start(replace(start, command=[*start.command, *upgrade]))
            self._wait(mysql.ACCEPTS, {})
            self._stop()
        return known

    def try_start(self, start: Start) -> None:
        """Start PostgreSQL on the loaded data, and stop it once it is ready. Raises BackupError."""
        data = self.server.folder(self.root)
        try:
            self._start(start)
            self._wait_until(lambda: postgres.is_ready(data))
            # The container's first process may be a shell, which passes no signal on.
            with contextlib.suppress(BackupError):
                output_of(LOADER, ["sh", "-c", 'kill -INT "$0"', postgres.process(data)], {})
            self._stop()
        finally:
            remove_loader()

    @contextlib.contextmanager
    def serving(self, start: Start, is_ready: Callable[[], bool]) -> Iterator[None]:
        """Run the server on the volume's present data. Raises BackupError."""
        try:
            self._start(start)
            try:
                self._wait_until(is_ready)
                yield
            except BackupError:
                with contextlib.suppress(BackupError):  # the data stays in use after a failure
                    self._stop()
                raise
            self._stop()
        finally:
            remove_loader()

    @contextlib.contextmanager
    def beside(self, container: str) -> Iterator[None]:
        """Run the image without a server, in the network of a container. Raises BackupError."""
        try:
            idle = Start([str(LOAD_SECONDS)], {}, ["sleep"], network=f"container:{container}")
            self._start(idle, has_volume=False)
            yield
        finally:
            remove_loader()

    def _start(self, start: Start, has_volume: bool = True) -> None:
        server = self.server
        image = present_image(server.images, self.seconds)
        remove_loader()
        least = dialect_of(server).least_memory(server)
        # The dump already has what an image's own scripts would create.
        is_mounted = any(f":{SCRIPTS}" in one for one in start.binds)
        tmpfs = [*start.tmpfs, *([] if is_mounted else [SCRIPTS])]
        body = {
            "Image": image,
            "Entrypoint": start.entrypoint or None,
            "Cmd": start.command or None,
            "User": server.user,
            "Env": [f"{name}={value}" for name, value in start.variables.items()],
            "Healthcheck": {"Test": ["NONE"]},
            "HostConfig": {
                "NetworkMode": start.network,
                "Binds": [*([f"{self.root}:{server.target}"] if has_volume else []), *start.binds],
                "Tmpfs": dict.fromkeys(tmpfs, ""),
                "SecurityOpt": ["label=disable"],
                "ShmSize": 256 * 2**20,
                "OomScoreAdj": 1000 if self.trial else 500,
                "LogConfig": {"Type": "json-file"},
                **(container_limits(least) if self.trial else {}),
            },
        }
        docker("POST", f"/containers/create?name={LOADER}", body)
        docker("POST", f"/containers/{LOADER}/start")

    def _wait(self, ready: Sequence[str], login: Mapping[str, str]) -> None:
        self._wait_until(lambda: output_of(LOADER, ready, login) == "1")

    def _wait_until(self, is_ready: Callable[[], bool]) -> None:
        end = time.monotonic() + self.seconds
        while True:
            with contextlib.suppress(BackupError, FileNotFoundError):
                if is_ready():
                    return
            if not _state("Running") or time.monotonic() > end:
                raise BackupError(f"the server does not start: {_last_words()}")
            time.sleep(1)

    def _stop(self) -> None:
        path = f"/containers/{LOADER}/stop?t={int(self.seconds)}"
        docker("POST", path, seconds=self.seconds + 60)
        if _state("ExitCode"):
            raise BackupError(f"the server did not shut down cleanly: {_last_words()}")


@contextlib.contextmanager
def _fed(pipe: Path, pieces: Iterable[bytes]) -> Iterator[None]:
    """Write to a named pipe while its reader runs, so an adapted dump needs no disk space.

    Raises BackupError unless all was written: the reader takes any end for the dump's end.
    """
    problems = ["it was not read to its end"]

    def write() -> None:
        try:
            with pipe.open("wb") as file:
                file.writelines(pieces)
            problems.clear()
        except OSError as error:
            problems.append(str(error))

    writer = threading.Thread(target=write, daemon=True)
    writer.start()
    try:
        yield
    except BaseException:
        # A writer that still waits for its reader gets an error instead.
        os.close(os.open(pipe, os.O_RDONLY | os.O_NONBLOCK))
        raise
    writer.join(60)
    if problems:
        raise BackupError(": ".join(problems))


def _state(key: str) -> int:
    if not (container := docker("GET", f"/containers/{LOADER}/json")):
        raise BackupError(f"the container {LOADER} was removed.")
    return int(container["State"][key])


def _last_words() -> str:
    path = f"/containers/{LOADER}/logs?stdout=true&stderr=true&tail=50"
    return cause_in(docker("GET", path, kept=2**16) or b"")


def cause_in(log: bytes) -> str:
    """Return a container's log from its first failure on, or else its last lines."""
    lines = re.sub(rb"(?s)[\x01\x02]\0\0\0.{4}", b"", log).decode(errors="replace").splitlines()
    first = next((number for number, line in enumerate(lines) if FAILURE.search(line)), -5)
    return " ".join(" ".join(lines[first:]).split())[:1000]
