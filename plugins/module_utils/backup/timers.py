# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan a node's scheduled backups: its configuration, its timers, and what is outdated."""

from __future__ import annotations

import json
import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..model.text import sha256
from ..stackfile import mounts
from .node_program import unit

FOLDER = "/etc/swarm-backup"
CONFIG = f"{FOLDER}/config.json"
# This file is written last, with a hash of all inputs, so an interrupted run is repeated.
DONE = f"{FOLDER}/installed"
SCHEDULES = ("schedule", "drill_schedule", "prune_schedule")
NUMBERS = ("max_age_hours", "connect_timeout", "hook_timeout", "timeout")
DAYS = {"hourly": 1 / 24, "daily": 1, "weekly": 7, "monthly": 31, "yearly": 366}
LEAST_DAYS = 30
SFTP = re.compile(
    r"sftp://([^/]+@)?([^/:@\[]+|\[[^/]+\])(:\d{0,5})?/(?!~).*|sftp:(?!//)[^:]+:(?!~).*"
)


@dataclass(frozen=True)
class Wanted:
    """The role's inputs as the inventory has them, without their prefix. `sources` are the texts
    of the role's program and templates."""

    repository: str
    password: Any = field(repr=False)
    environment: Mapping[str, Any] = field(repr=False)
    ssh_key: str = field(repr=False)
    known_hosts: str
    schedule: Any
    drill_schedule: Any
    prune_schedule: Any
    keep: Any
    keep_removed_days: Any
    include: Any
    exclude: Any
    max_age_hours: Any
    connect_timeout: Any
    hook_timeout: Any
    timeout: Any
    nodes: Sequence[str]
    stacks: Mapping[str, Sequence[Any]]
    sources: Sequence[str]
    ca: str = ""
    read_only: bool = False


def problems(wanted: Wanted) -> list[str]:
    """Return the errors in the inputs. They quote no value, because it may be secret."""
    found = {}
    if not wanted.password:
        found["password"] = (
            "the repository needs a password. "
            "Set it from a vault, and keep a copy outside the cluster."
        )
    if not re.match("/|[a-z0-9]+:", str(wanted.repository)):
        found["repository"] = (
            "it is neither an absolute path nor a restic URL. "
            "Write, for example, s3:https://s3.example.com/bucket."
        )
    elif wanted.repository.startswith("sftp:") and not SFTP.fullmatch(wanted.repository):
        found["repository"] = (
            "write sftp:USER@HOST:/PATH, or with a port sftp://USER@HOST:PORT//PATH. With one "
            "slash less, the path begins in the user's home folder; ~ does not work."
        )
    if wanted.keep_removed_days not in ("", None) and not _is_positive(wanted.keep_removed_days):
        found["keep_removed_days"] = "write a number above 0, without a unit."
    if not isinstance(wanted.keep, Mapping) or not any(map(_is_positive, wanted.keep.values())):
        found["keep"] = (
            "it keeps no snapshot. Write, for example, {daily: 7}. "
            "To keep all, set volume_backup_prune_schedule to ''."
        )
    for name in ("include", "exclude"):
        if problem := _pattern_error(getattr(wanted, name), name == "include"):
            found[name] = problem
    for name in SCHEDULES:
        if not isinstance(getattr(wanted, name), str):
            found[name] = "it is not a text; YAML reads 12:30 as a number. Write it in quotes."
    for name in NUMBERS:
        if not _is_positive(getattr(wanted, name)):
            found[name] = "write a number above 0, without a unit."
    return [f"volume_backup_{name}: {text}" for name, text in found.items()]


def plan(
    host: str, there: Mapping[str, str], wanted: Wanted, stopped: Collection[str] = ()
) -> dict[str, Any]:
    """Return the role's work on a node; `there` has the SHA-256 of its files by path.

    `stopped` names its stopped units. The result's `config` holds the repository's password.
    """
    if refusals := problems(wanted):
        return {"work": False, "refusals": refusals}
    place = [*wanted.nodes, host].index(host)
    config = _as_json(
        {
            "repository": wanted.repository,
            "password": str(wanted.password),
            "environment": wanted.environment,
            "ca": wanted.ca,
            "ssh_key": wanted.ssh_key,
            "known_hosts": wanted.known_hosts,
            "read_only": wanted.read_only,
            "keep": wanted.keep,
            "keep_removed": int(_removed_days(wanted) * 86400),
            "include": _patterns(wanted.include),
            "exclude": _patterns(wanted.exclude),
            "max_age": int(float(wanted.max_age_hours) * 3600),
            "connect_timeout": int(float(wanted.connect_timeout)),
            "hook_timeout": int(float(wanted.hook_timeout)),
            # Seconds before this node backs up a shared volume that no other node has backed up.
            "delay": 20 + 10 * place,
            # Seconds by which the nodes' runs may differ.
            "skew": 15,
            "schedules": {f"volume_backup_{name}": getattr(wanted, name) for name in SCHEDULES},
        }
    )
    timers = {
        "backup": wanted.schedule,
        "drill": wanted.drill_schedule,
        "prune": "" if place else wanted.prune_schedule,
    }
    timers = dict.fromkeys(timers, "") if wanted.read_only else timers
    digest = sha256(_as_json([config, timers, wanted.timeout, sorted(wanted.sources)]))
    outdated = there.get(DONE) != sha256(digest) or there.get(CONFIG) != sha256(config)
    jobs = [job for job, schedule in timers.items() if schedule]
    outdated |= any(unit(job, "timer") in stopped for job in jobs)
    stacks = outdated_commands(there, wanted.stacks)
    return {
        "work": outdated or bool(stacks),
        "outdated": outdated,
        "config": config,
        "timers": timers,
        "jobs": jobs,
        "digest": digest,
        "stacks": stacks,
    }


def outdated_commands(
    there: Mapping[str, str], stacks: Mapping[str, Sequence[object]]
) -> dict[str, str]:
    """Return the texts of the stacks' `backup` entries that differ from a node's, by stack."""
    # A file for each stack, because a run may be about one stack alone. No file means no commands.
    texts = {name: _as_json(entries) for name, entries in stacks.items()}
    return {
        name: text
        for name, text in texts.items()
        if there.get(f"{FOLDER}/stacks/{name}.json", sha256("[]")) != sha256(text)
    }


def _patterns(given: Any) -> Any:
    """Return the patterns as a list; a single string, as passed with -e, is one pattern."""
    return [given] if given and isinstance(given, str) else given or []


def _pattern_error(given: Any, included: bool) -> str:
    """Return the error in a list of volumes and host paths, or an empty string."""
    patterns = _patterns(given)
    if not isinstance(patterns, (list, tuple)) or not all(isinstance(p, str) for p in patterns):
        return "write a list of texts, such as [shop_cache, /srv/uploads]."
    for number, pattern in enumerate(patterns if included else (), 1):
        if not re.fullmatch(r"/[^:]*|[\w*?][\w.*?-]*", pattern) or ".." in pattern.split("/"):
            return (
                f"entry {number} is neither a volume's name nor a full path on the host, such as "
                "/srv/uploads. An anonymous volume cannot be included: give it a name in the "
                "stack file."
            )
        if mounts.SYSTEM.fullmatch(mounts.normal(pattern)):
            return (
                f"entry {number} is a system path or a socket, which a restore must not "
                "overwrite. Name the folder that has the service's data."
            )
    return ""


def _removed_days(wanted: Wanted) -> float:
    """Return how long snapshots outlive their volume: by default, as far as the retention goes."""
    if wanted.keep_removed_days:
        return float(wanted.keep_removed_days)
    # restic reads -1 as "all of them".
    counts = {key: str(wanted.keep.get(key) or 0) for key in (*DAYS, "last")}
    if any(count.startswith(("-", "unlimited")) for count in counts.values()):
        return 1000 * DAYS["yearly"]
    spans = [float(n) * DAYS.get(key, 1) for key, n in counts.items() if _is_positive(n)]
    return max([LEAST_DAYS, *spans])


def _is_positive(value: Any) -> bool:
    return bool(re.fullmatch(r"\d+(\.\d+)?", str(value))) and float(value) > 0


def _as_json(value: Any) -> str:
    return json.dumps(value, sort_keys=True, default=str)
