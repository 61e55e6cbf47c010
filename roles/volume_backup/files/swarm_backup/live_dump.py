"""Run a dump in a database that serves clients, without stalling them.

PostgreSQL's dump gives way to a session that it blocks. MySQL's cannot, because with MyISAM tables
it blocks every write and would never finish. It takes turns with a release's jobs instead.
"""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import signal
import time
from collections.abc import Iterator, Sequence
from dataclasses import asdict, dataclass, field, replace
from pathlib import Path

from . import giving_way, mysql, postgres, progress
from .capacity import CapacityError, need_space
from .databases import MONGODB, POSTGRES, Database, Recipe
from .dialects import dialect_of
from .engine import ExitError, docker, output_of, stream
from .system import ROOT, STATE, BackupError, load, write

RUNTIME = ROOT / "run/swarm-backup-dump"
LOCK, RUNNING, HOLDS = RUNTIME / "lock", RUNTIME / "running.json", RUNTIME / "holds"
REPORTS = STATE / "dumps.json"  # by service; the module _host_info reads it
HOLD_SECONDS = 900  # a release that was interrupted never lifts its hold


@dataclass(frozen=True)
class Report:
    """A service's latest dump. `delays_jobs` says that a release's jobs must wait for the next.

    It was repeated `repeats` times. Its last try could not give way if it `was_forced` to its end,
    or `was_unwatched`.
    """

    stack: str
    networks: Sequence[str]
    delays_jobs: bool
    time: float
    repeats: int = 0
    was_forced: bool = False
    was_unwatched: bool = False


@dataclass(frozen=True)
class Running:
    """What it takes to end a dump. Only PostgreSQL's needs the `login`."""

    service: str
    program: str
    container: str
    login: dict[str, str] = field(default_factory=dict, repr=False)
    execution: str = ""


def dump_into(file: Path, database: Database, recipe: Recipe, seconds: float) -> bytes:
    """Write a dump, and return its last bytes. Raises BackupError, OSError."""
    server = database.server
    report = Report(database.stack, database.networks, dialect_of(server) is mysql, time.time())
    _record(server.service, report)
    progress.step("dumping its database", progress.of_file(file))
    try:
        if server.program == POSTGRES:
            report = _dump_giving_way(file, database, recipe, seconds, report)
            _record(server.service, report)
        else:
            _dump(file, database, recipe, seconds)
    except CapacityError:
        raise
    except BackupError as error:
        raise BackupError(f"{str(error).rstrip('.')}. {recipe.remedy}".strip()) from error
    with file.open("r+b") as dump:
        dump.seek(max(0, file.stat().st_size - 300))
        tail = dump.read()
        dump.write(recipe.appendix.encode())
    return tail


def repeats(service: str) -> int:
    """Return how often the service's latest dump was repeated."""
    return int(load(REPORTS).get(service, {}).get("repeats", 0))


def _record(service: str, report: Report) -> None:
    write(REPORTS, json.dumps({**load(REPORTS), service: asdict(report)}))


def _dump_giving_way(
    file: Path, database: Database, recipe: Recipe, seconds: float, report: Report
) -> Report:
    recipe = replace(recipe, login={**recipe.login, **postgres.DUMP_NAME})
    watched = replace(recipe, command=[*postgres.GIVING_WAY, *recipe.command])
    for pause in giving_way.PAUSES:
        try:
            _dump(file, database, watched, seconds)
        except ExitError as error:
            if error.code == postgres.UNWATCHED:
                return replace(report, was_unwatched=True)
            # The migration that a dump gave way to may drop a table under the next try.
            if error.code != postgres.GAVE_WAY and not report.repeats:
                raise
        else:
            return report
        report = replace(report, repeats=report.repeats + 1)
        time.sleep(pause)
    _dump(file, database, recipe, seconds)
    return replace(report, was_forced=True)


def _dump(file: Path, database: Database, recipe: Recipe, seconds: float) -> None:
    server = database.server
    login = dict(recipe.login) if server.program == POSTGRES else {}
    running = Running(server.service, server.program, database.container, login)

    def note(execution: str) -> None:
        write(RUNNING, json.dumps(asdict(replace(running, execution=execution))))

    with _turn(running), file.open("wb") as dump:
        for piece in stream(database.container, recipe.command, recipe.login, seconds, note):
            need_space(len(piece), file.parent)  # a full disk would stop the database
            dump.write(piece)


@contextlib.contextmanager
def _locked(wait: bool) -> Iterator[bool]:
    """Yield whether this process has the lock that a running dump holds."""
    HOLDS.mkdir(parents=True, exist_ok=True)
    with LOCK.open("w") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | (0 if wait else fcntl.LOCK_NB))
        except BlockingIOError:
            yield False
        else:
            yield True


@contextlib.contextmanager
def _turn(running: Running) -> Iterator[None]:
    """Wait until no release holds the dump back. The dump does not outlive the block."""
    deadline = time.monotonic() + HOLD_SECONDS
    while True:
        while _is_held(running.service) and time.monotonic() < deadline:
            time.sleep(0.5)
        with _locked(wait=True):
            _end()
            try:
                # Each side announces itself before it looks, so one of them sees the other.
                write(RUNNING, json.dumps(asdict(running)))
                if not _is_held(running.service) or time.monotonic() >= deadline:
                    yield
                    return
            finally:
                _end()


def _is_held(service: str) -> bool:
    holds = [load(file) for file in HOLDS.glob("*.json")]
    return any(service in hold["services"] and time.time() < hold["until"] for hold in holds)


def hold(stack: str, services: Sequence[str]) -> str:
    """Postpone the dumps of exactly these services for a stack. Return one whose dump runs."""
    until = time.time() + HOLD_SECONDS
    write(HOLDS / f"{stack}.json", json.dumps({"services": list(services), "until": until}))
    end_abandoned()
    with contextlib.suppress(FileNotFoundError):
        if (service := json.loads(RUNNING.read_text("utf-8"))["service"]) in services:
            return str(service)
    return ""


def end_abandoned() -> None:
    """End the dump of a killed backup. The engine lets it run on, with its locks."""
    with _locked(wait=False) as is_idle:
        if is_idle:
            _end()


def _end() -> None:
    # A container that has exited has no dump either.
    with contextlib.suppress(BackupError, ProcessLookupError):
        if (noted := load(RUNNING)).get("execution"):
            _stop(Running(**noted))
    RUNNING.unlink(missing_ok=True)


def _stop(running: Running) -> None:
    state = docker("GET", f"/exec/{running.execution}/json", seconds=30) or {}
    if not state.get("Running"):
        return
    if running.program == POSTGRES:
        # A signal would leave orphans to the container's first process, which is the server. It
        # takes an orphan's violent end for a crash, and restarts.
        output_of(running.container, [*postgres.CLIENT, "-c", giving_way.END], running.login, 30)
    elif running.program != MONGODB and state.get("Pid", 0) > 1:  # MongoDB's dump has no locks
        os.kill(state["Pid"], signal.SIGTERM)
