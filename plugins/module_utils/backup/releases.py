# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The releases that belong to snapshots. releases.py of the program swarm-backup notes them."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..model.api import Api
from ..model.codec import decode
from ..model.references import parse_reference
from ..model.times import shown_time
from ..records.source import Source


@dataclass(frozen=True)
class Release:
    """A good release, from its record or from a note in the repository.

    Its stack files are from `commit`, and its built images from `source`. Only a note has the
    fields from `cluster` on. It applies `since` a time, `after` the record of that number. `jobs`
    identifies the code whose jobs ran last. With `is_ahead`, that code is a later release's.
    """

    stack: str
    number: int
    tag: Any = ""
    when: str = ""
    tag_from: Api = field(default_factory=dict)
    commit: str = ""
    files_sha256: str = ""
    source: Source = field(default_factory=Source)
    images: Mapping[str, str] = field(default_factory=dict)
    job_images: Mapping[str, str] = field(default_factory=dict)
    cluster: str = ""
    with_data: Sequence[str] = field(default_factory=list)
    since: int = 0
    after: int = 0
    jobs: str = ""
    is_ahead: bool = False

    @property
    def origin(self) -> Source:
        """The checkout that a message names. Without built images, only the files count."""
        return self.source if self.source.commit else Source(self.commit)

    def __str__(self) -> str:
        commit = f", {self.origin}" if self.origin.commit else ""
        return f"release {self.number} (tag {self.tag}{commit})"


def noted(repository: Api) -> dict[str, Release]:
    """Return the notes by ID, oldest first, from the result of _volume_backup_info."""
    notes = {key: decode(Release, note) for key, note in repository.get("releases", {}).items()}
    return dict(sorted(notes.items(), key=lambda item: (item[1].since, item[1].after)))


def newest(notes: Iterable[Release], stack: str, cluster: str) -> Release | None:
    own = [note for note in notes if (note.stack, note.cluster) == (stack, cluster)]
    return own[-1] if own else None


def restore_lines(repository: Api, restored: Collection[str]) -> list[str]:
    """Say which of the snapshots with these IDs are older than the code or a job of their stack."""
    notes, lines = noted(repository), []
    for snapshot in (one for one in repository.get("snapshots", ()) if one["id"] in restored):
        stack, then = snapshot["stack"], notes.get(snapshot.get("release", ""))
        if not (now := newest(notes.values(), stack, repository.get("cluster", ""))):
            continue
        if not then:
            unknown = "has no record of its release, so it may be older than a migration"
            lines += [f"The snapshot {snapshot['id'][:8]} {unknown}."] if now.jobs else []
            continue
        runs = f"The data is from {then} of {stack}, and {now} runs."
        if now.job_images and now.jobs != then.jobs and _code(then) != _code(now):
            lines.append(
                f"Warning: {runs} The job {', '.join(now.job_images)} has run since, so the data "
                "may be older than a migration that this code needs. After the restore, run the "
                "migration's command again, or roll the code back."
            )
        elif _code(then) != _code(now):
            lines.append(runs)
        elif now.jobs != then.jobs and now.is_ahead:
            lines.append(f"The data is from before the jobs of a later release of {stack}.")
    return list(dict.fromkeys(lines))


def _code(release: Release) -> object:
    """Return what identifies a release's code, also after a recovery has built it again."""
    tags = {name: parse_reference(image).tag for name, image in release.images.items()}
    return tags, release.files_sha256


def listing_lines(repository: Api) -> list[str]:
    """Describe the releases that the snapshots have, and each stack's last one."""
    notes = noted(repository)
    last = {(note.cluster, note.stack): key for key, note in notes.items()}
    shown = {*last.values(), *(snapshot.get("release") for snapshot in repository["snapshots"])}
    lines = []
    for _key, note in sorted(
        (item for item in notes.items() if item[0] in shown), key=lambda item: item[1].stack
    ):
        images = {**note.job_images, **note.images}
        versions = [f"{name} {parse_reference(images[name]).tag or 'latest'}" for name in images]
        hashes = [text[:8] for text in (note.source.sha256, note.files_sha256) if text]
        parts = [f"sources {'-'.join(hashes)}"] * bool(hashes) + [", ".join(sorted(versions))]
        parts += ["a later release's jobs have run"] * bool(note.is_ahead and note.job_images)
        lines.append(f"{note.stack} from {shown_time(note.since)}: {note}; {'; '.join(parts)}")
    return lines
