"""Backs up this node's volumes of all stacks, and included host folders, with restic.

usage: swarm-backup backup | drill | prune   a job; `systemctl start swarm-backup@JOB` runs it too
       swarm-backup due                      starts the backup job, if this hour needs one
       swarm-backup stack STACK              backs up the volumes of one stack
       swarm-backup before STACK N databases|files   the same before release N, in two parts
       swarm-backup hold STACK [SERVICE...]  postpones these services' dumps for a stack's job, and
                                             prints the one that runs. No SERVICE lifts the hold
       swarm-backup restic ARGUMENT...       restic, with the repository and its password
       swarm-backup finish                   runs `after` commands that a killed backup left
       swarm-backup snapshots                the snapshots of all clusters, as JSON
       swarm-backup releases                 notes in the repository which release each stack runs
       swarm-backup claim                    tests whether this swarm may write to the repository
       swarm-backup take-over                lets it write to the repository of the swarm before it
       swarm-backup left-out [PATTERNS]      the data that no backup takes, as JSON. PATTERNS is
                                             JSON with other lists `include` and `exclude`
       swarm-backup remember                 notes what services mount, for when they are stopped
       swarm-backup fetch SNAPSHOT FOLDER    restores one and loads its dump; prints the data's path
       swarm-backup fetch SNAPSHOT FOLDER VOLUME   the same for a volume that keeps its passwords
       swarm-backup install [create]         tests config.json.new, and makes it the configuration
       swarm-backup substitutes VOLUME ROOT FOLDER   dumps a volume's databases for an archive
       swarm-backup load VOLUME ROOT FOLDER          loads an archive's dump
       swarm-backup upgrade VOLUME ROOT FOLDER JSON  copies PostgreSQL into another major version
       swarm-backup passwords                tests or sets a database's passwords; it reads JSON
"""

from __future__ import annotations

import json
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Sequence
from dataclasses import asdict, replace
from pathlib import Path
from typing import NoReturn

from . import archives, copies, live_dump, passwords, progress, releases, upgrade, whereabouts
from .dumps import restore
from .engine import docker
from .jobs import (
    JOBS,
    LOCK,
    alone,
    clean_up,
    record,
    record_pace,
    run_for_release,
    run_for_stack,
    run_job,
    start_if_due,
)
from .left_out import left_out
from .ownership import Access, joined
from .repository import BEFORE, CAUSES, Repository
from .system import CONFIG, STATE, BackupError, Json, load, run, write
from .volumes import remember

WITHOUT_REPOSITORY = ("substitutes", "load", "upgrade")


def install(repository: Repository, create: bool) -> None:
    """Raises BackupError unless the configuration works. `create` makes a missing repository."""
    config = repository.config
    for variable, schedule in config["schedules"].items():
        if schedule and run(["systemd-analyze", "calendar", "--", schedule], 60)[0]:
            raise BackupError(
                f"{variable}: '{schedule}' is not a systemd calendar event. Write, for example, "
                "'02:30' or 'Sun 04:00'."
            )
    try:
        repository.read("cat", "config")
    except BackupError as error:
        if config.get("read_only") or not (create and str(error).startswith(CAUSES[-1][1])):
            raise
        repository.run("init", seconds=4 * config["connect_timeout"])


def described(repository: Repository) -> Json:
    """Return the snapshots of all clusters, and this swarm's place among those."""
    listing, cluster = repository.listing(), repository.member.cluster
    notes = releases.of_snapshots(listing.snapshots, listing.notes)
    return {
        "snapshots": [
            {
                **asdict(replace(one, tags={})),
                "tagged": "cluster" in one.tags,
                "before": int(one.tags.get(BEFORE, 0)),
                "site": one.tags.get(whereabouts.TAG, ""),
                "release": notes.get(one.id, ""),
            }
            for one in listing.snapshots
        ],
        "releases": {one.id: {**one.state, "cluster": one.cluster} for one in listing.notes},
        "cluster": cluster,
        "joined": joined(listing.writers).get(cluster, 0),
        "writes": repository.access(listing) is Access.OWNER,
        **{key: repository.config[key] for key in ("exclude", "max_age")},
    }


def interrupted(number: int, _frame: object) -> NoReturn:
    """Leaves through every `finally`, so that `after` commands run."""
    sys.exit(128 + number)


def dispatch(command: str, arguments: Sequence[str], repository: Repository) -> list[str]:
    """Runs a command. Returns its errors."""
    config = repository.config
    if command in JOBS:
        return run_job(command, repository)
    if command == "due":
        return start_if_due()
    if command == "stack":
        return run_for_stack(repository, arguments[0])
    if command == "before":
        return run_for_release(repository, *arguments)
    if command == "finish":
        return clean_up(repository)
    if command == "restic":
        words = [*repository.command, *repository.locking, *arguments]
        sys.exit(subprocess.call(words, env=repository.environment))
    if command == "snapshots":
        print(json.dumps(described(repository)))
    elif command in ("claim", "take-over"):
        print(repository.claim(command == "take-over").value or "This cluster may write there.")
    elif command == "left-out":
        patterns = {**config, **json.loads(arguments[0])} if arguments else config
        print(json.dumps([asdict(one) for one in left_out(patterns)]))
    elif command == "hold":
        print(live_dump.hold(arguments[0], arguments[1:]))
    elif command == "releases":
        releases.note(repository)
    elif command == "remember":
        remember(docker("GET", "/containers/json?all=true"))
    elif command == "fetch":
        found = [one for one in repository.listing().snapshots if one.id == arguments[0]]
        if not found:
            return [f"The repository has no snapshot {arguments[0]}."]
        with alone():
            if arguments[2:]:
                print(copies.fetch_for(repository, found[0], Path(arguments[1]), arguments[2]))
            else:
                print(restore(repository, found[0], Path(arguments[1])))
    else:
        install(repository, "create" in arguments)
        repository.claim()
        write(CONFIG, CONFIG.with_suffix(".json.new").read_text("utf-8"))
        since = load(STATE / "backup.status").get("configured", int(time.time()))
        record("backup", configured=since)
        record_pace(config)
        whereabouts.find(config["repository"])
    return []


def without_repository(command: str, volume: str, root: str, folder: str, *more: str) -> None:
    with alone():
        progress.begin(volume, "preparing its data")
        if command == "upgrade":
            new, copy = upgrade.NewVersion(**json.loads(more[0])), Path(folder, "root")
            print(*upgrade.upgrade(volume, Path(root), copy, new), copy, sep="\n")
        elif command == "load":
            archives.load(volume, Path(root), Path(folder))
        else:
            print(json.dumps(asdict(archives.substitutes(volume, Path(root), Path(folder)))))


def main(command: str = "", *arguments: str) -> int:
    others = ["finish", "restic", "snapshots", "left-out", "remember", "fetch", "install"]
    others += ["claim", "take-over", "due", "stack", "before", "hold", "releases", "passwords"]
    if command not in (*JOBS, *others, *WITHOUT_REPOSITORY):
        print(__doc__, file=sys.stderr)
        return 2
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, interrupted)
    file = CONFIG.with_suffix(".json.new") if command == "install" else CONFIG
    try:
        if command == "passwords":
            print(passwords.run(json.load(sys.stdin)))
            return 0
        if command in WITHOUT_REPOSITORY:
            without_repository(command, *arguments)
            return 0
        config = json.loads(file.read_text("utf-8"))
        LOCK.parent.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(prefix="swarm-backup.", dir=LOCK.parent) as folder:
            errors = dispatch(command, arguments, Repository(config, Path(folder)))
    except (BackupError, OSError) as error:
        errors = [str(error)]
    finally:
        if command == "install":
            file.unlink(missing_ok=True)
    for line in errors:
        print(line, file=sys.stderr)
    return 1 if errors else 0
