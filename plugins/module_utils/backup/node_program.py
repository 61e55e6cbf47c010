# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run the backup program of the role volume_backup on a node, and read its state files."""

from __future__ import annotations

import json
import os
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any
from urllib.parse import quote

from ..engine import commands

PROGRAM = "/usr/local/sbin/swarm-backup"
CONFIG = Path("/etc/swarm-backup/config.json")
STATE = Path("/var/lib/swarm-backup")
LOCK = Path("/run/swarm-backup.lock")
JOBS = ("backup", "drill", "prune")
BOOT_UNIT = "swarm-backup-boot.service"
MISSING = (
    "Scheduled backups are not set up on this node. Run add_backups.yml, or site.yml if the "
    "inventory has volume_backup_repository."
)


class BackupError(Exception):
    """A backup operation failed; the message is meant for the operator."""


class OldProgramError(BackupError):
    """The node's program is from an earlier version, which lacks the command."""


def unit(job: str, kind: str) -> str:
    """The name of a job's service or timer."""
    return f"swarm-backup@{job}.{kind}"


def program(*arguments: str) -> str:
    """Run swarm-backup and return its output. Raises BackupError with its error message."""
    code, output, errors = commands.run([PROGRAM, *arguments])
    if "\nusage: swarm-backup " in f"\n{errors}":
        raise OldProgramError("This node's backup program is too old for that. Run site.yml.")
    if code:
        raise BackupError(MISSING if code == commands.NOT_STARTED else " ".join(errors.split()))
    return output


def note_releases() -> None:
    """Let the program note a new release in the repository, and do not wait for it.

    PostgreSQL's backup has a migration at once. If this fails, the next backup writes the note.
    """
    if os.path.exists(CONFIG):
        options = ("--quiet", "--no-block", "--collect", "--nice=19", "-p", "RuntimeMaxSec=3600")
        commands.run(["systemd-run", *options, PROGRAM, "releases"])


def status(job: str) -> dict[str, Any]:
    """Return the recorded status of a job's last run, or {} if there is none."""
    try:
        return dict(json.loads((STATE / f"{job}.status").read_text("utf-8")))
    except (OSError, ValueError):
        return {}


def site() -> str:
    """Return where the node last found its repository: a Site of whereabouts.py."""
    try:
        return (STATE / "site").read_text("utf-8")
    except OSError:
        return "unknown"


def access() -> dict[str, str]:
    """Return the node's last known {access, problem}: whether it may write to the repository."""
    try:
        return dict(json.loads((STATE / "access.json").read_text("utf-8")))
    except (OSError, ValueError):
        return {}


def unproven() -> list[dict[str, Any]]:
    """Return {name, problem, remedy, changed} for each database that was only copied."""
    try:
        return list(json.loads((STATE / "unproven.json").read_text("utf-8")))
    except (OSError, ValueError):
        return []


def dumps() -> dict[str, Any]:
    """Return each dumped service's Report of live_dump.py."""
    try:
        return dict(json.loads((STATE / "dumps.json").read_text("utf-8")))
    except (OSError, ValueError):
        return {}


def running_timers() -> list[str]:
    """The jobs whose timers run."""
    states = commands.run(["systemctl", "is-active", *(unit(job, "timer") for job in JOBS)])[1]
    return [job for job, state in zip(JOBS, states.split()) if state == "active"]


def makes_backups() -> bool:
    """Return whether this node has a schedule. A rehearsal only reads the repository."""
    config = json.loads(CONFIG.read_text("utf-8")) if CONFIG.exists() else {}
    schedule = config.get("schedules", {}).get("volume_backup_schedule")
    return bool(schedule) and not config.get("read_only")


def repository_folder() -> Path | None:
    """Return the repository's folder, if it is one on this node."""
    if not CONFIG.exists():
        return None
    location = Path(json.loads(CONFIG.read_text("utf-8"))["repository"].removeprefix("local:"))
    return location.resolve() if location.is_absolute() else None


def state_file(folder: str, name: str) -> Path:
    """A file in STATE about a volume or a host path."""
    return STATE / folder / quote(name, safe="")[-200:]


def left_out(patterns: Mapping[str, Sequence[str]] | None = None) -> list[dict[str, str]] | None:
    """Return [{name, problem, remedy}] for data that no backup covers, or None on failure.

    `patterns` has the lists `include` and `exclude`, in place of the installed ones.
    """
    given = [json.dumps(patterns)] if patterns else []
    code, output, _errors = commands.run(["timeout", "-k", "5", "30", PROGRAM, "left-out", *given])
    return None if code else list(json.loads(output))


def look() -> dict[str, Any] | None:
    """For host_info: the jobs' status, timers and gaps; None without scheduled backups."""
    try:
        CONFIG.stat()
    except OSError:
        return None
    jobs = {job: status(job) for job in JOBS}
    return {
        "jobs": jobs,
        "timers": running_timers(),
        "left_out": left_out(),
        "unproven": unproven(),
        "dumps": dumps(),
        "site": site(),
    }
