# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Describe the data that a task wrote outside its volumes. The backup program runs this too."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from fnmatch import fnmatchcase
from typing import Any

DISPOSABLE = "monsterstack.swarm.disposable"
DATABASE_RULE, DATA_RULE = "container-database", "container-data"
LOST_LATER = "which no backup has, and which the next deploy, restart or crash deletes"
LOST_SOON = "which the running task lacks, and which Swarm will delete with the ended container"


@dataclass(frozen=True)
class Written:
    """A database or a folder of other data. `database` is the kind, such as SQLite, or empty.

    `path` is a file if the data is one file. `folder` is where a volume would keep it, and
    `among_sources` is whether that volume would hide files of the image. A folder that the scan
    did not reach has no `files`. With `is_guess`, it is a database that may well be a cache,
    and with `is_temporary` one in a temporary folder. With `is_leftover`, a console or the like has
    probably left the data, which then gets a saved copy and no volume.

    `patterns` match the files. A label at or above `code_folder` does not cover a database.
    `members` are the files of a leftover or of a folder among the sources. Only the node's own
    scans keep them. `digest` is a hash of the files if they are few, and with `is_early` the task
    wrote them all soon after its start.
    """

    path: str
    folder: str
    files: int
    size: int
    database: str = ""
    among_sources: bool = False
    is_guess: bool = False
    is_temporary: bool = False
    is_leftover: bool = False
    patterns: Sequence[str] = ()
    code_folder: str = "/"
    members: Sequence[str] = ()
    digest: str = ""
    is_early: bool = False

    @property
    def label(self) -> Sequence[str]:
        """The values of DISPOSABLE for this data. A folder with code is never one."""
        is_wide = self.path == "/" or (self.among_sources and self.path == self.folder)
        return self.patterns or (() if is_wide else (as_pattern(self.path),))

    def is_covered_by(self, labelled: Sequence[str]) -> bool:
        """Return whether these values of DISPOSABLE allow the loss of the data."""
        if self.database:
            labelled = narrower_than(self.code_folder, labelled)
        has_all = self.label and all(is_under(pattern, labelled) for pattern in self.label)
        return bool(has_all) or is_under(self.path, labelled)

    @property
    def rule(self) -> str:
        return DATABASE_RULE if self.database else DATA_RULE


@dataclass(frozen=True)
class TaskWrites:
    """One container's data. `service` has its stack's prefix, and `slot` is 0 in global mode.

    Unless it is `complete`, the scan reached a limit, and the numbers are lower bounds. With a
    `failure`, the container may have further data anywhere. With `has_label`, the service has
    disposable paths already.
    """

    stack: str
    service: str
    task: str
    slot: int
    container: str
    running: bool
    written: tuple[Written, ...] = ()
    complete: bool = True
    failure: str = ""
    has_label: bool = False

    @property
    def short_service(self) -> str:
        return self.service.removeprefix(f"{self.stack}_")

    @property
    def is_unknown(self) -> bool:
        """Whether the container may have data that `written` does not name."""
        return bool(self.failure) or not (self.complete or self.written)

    def without(self, labelled: Sequence[str]) -> TaskWrites:
        """Return the task without the data that these values of DISPOSABLE cover."""
        kept = tuple(entry for entry in self.written if not entry.is_covered_by(labelled))
        return replace(self._with(kept, labelled), has_label=self.has_label or bool(labelled))

    def excluding(self, patterns: Sequence[str]) -> TaskWrites:
        """Return the task without anything at or below these paths or patterns."""
        kept = tuple(entry for entry in self.written if not is_under(entry.path, patterns))
        return self._with(kept, patterns)

    def _with(self, kept: tuple[Written, ...], patterns: Sequence[str]) -> TaskWrites:
        if is_under("/", patterns):
            return replace(self, written=kept, complete=True, failure="")
        # `written` has each folder that the scan did not finish.
        is_settled = bool(self.written) and not kept
        return replace(self, written=kept, complete=self.complete or is_settled)

    @classmethod
    def from_json(cls, data: Mapping[str, Any]) -> TaskWrites:
        """Rebuild the result of `dataclasses.asdict`."""
        return cls(**{**data, "written": tuple(Written(**one) for one in data["written"])})


def disposable_paths(labels: Mapping[str, str]) -> list[str]:
    """Return the paths and patterns of the label, which separates them with commas."""
    paths = (one.strip() for one in str(labels.get(DISPOSABLE) or "").split(","))
    return [posixpath.normpath(one) for one in paths if one.startswith("/")]


def is_under(path: str, patterns: Iterable[str]) -> bool:
    """Return whether a path is one of these paths or patterns, or lies below one.

    As in a shell, no wildcard matches a slash.
    """
    parts = path.split("/")
    for pattern in patterns:
        wanted = pattern.rstrip("/").split("/")
        if len(parts) >= len(wanted) and all(map(_matches, parts, wanted)):
            return True
    return False


def _matches(name: str, pattern: str) -> bool:
    return name == pattern or fnmatchcase(name, pattern)


def narrower_than(folder: str, patterns: Iterable[str]) -> list[str]:
    """Return the paths and patterns that do not take this whole folder."""
    return [pattern for pattern in patterns if not is_under(folder, [pattern])]


def as_pattern(path: str) -> str:
    """Replace with `?` what the label, YAML, Compose or a template would not take as it is."""
    return re.sub(r"[^\w./@+=~%-]", "?", path)


def describe(found: Written, complete: bool = True) -> str:
    """Return the data as a message names it, such as `30 files (1.2 MB) in /app/media`."""
    size, unit = float(found.size), "bytes"
    for larger in ("kB", "MB", "GB", "TB"):
        if size >= 1000:
            size, unit = size / 1000, larger
    amount = f"{size:.0f} {unit}" if unit == "bytes" else f"{size:.1f} {unit}"
    if found.database:
        return f"the {found.database} database {found.path} ({amount})"
    if not found.files:
        return f"whatever is in {found.path}, where the scan reached its limit"
    least = "" if complete else "at least "
    if found.path != found.folder:
        return f"{least}1 file ({amount}), {found.path}"
    return f"{least}{found.files} file{'s' * (found.files != 1)} ({amount}) in {found.path}"


def problem(task: TaskWrites, found: Written, place: str = "", fate: str = LOST_LATER) -> str:
    """Return what is at risk. `place` names the node."""
    subject, fate = ("its task", fate) if task.running else ("an ended task", LOST_SOON)
    return (
        f"{subject}{place} has data outside its volumes: {describe(found, task.complete)}, {fate}"
    )


def keep_command(stack: str, service: str = "", as_playbook: bool = True) -> str:
    """Return the command that moves the data of a stack, or of one service, into volumes."""
    if as_playbook:
        command = f"ansible-playbook playbooks/volume_keep.yml -e stack={stack}"
        return f"{command} -e service={service}" if service else command
    command = f"monsterstack volume keep --stack {stack}"
    return f"{command} --service {service}" if service else command


def remedy(task: TaskWrites, found: Written, as_playbook: bool = False) -> str:
    """Return how to declare the data disposable, and how to keep it."""
    command = keep_command(task.stack, task.short_service, as_playbook)
    keep = f"run: {command}" if task.stack else "copy it into a volume."
    if not found.label:
        return f"To keep it, {keep}"
    return (
        f"If it may be lost, add {','.join(found.label)} to the label {DISPOSABLE} under the "
        f"service's 'labels'. To keep it, {keep}"
    )
