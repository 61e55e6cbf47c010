# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide which code runs on restored data: that of the recorded release, or the checkout's."""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from enum import Enum

from ..backup import releases, restores
from ..backup.releases import Release
from ..backup.snapshot_choice import Source, Target, choose, is_of
from ..model.api import Api
from ..stackfile.postgres_proxy import PROXY
from ..volumes.restored_copies import backup_name

VARIABLE = "sources"


class Choice(str, Enum):
    """The values of the extra variable."""

    NONE = ""
    RECORDED = "recorded"
    CHECKOUT = "checkout"


@dataclass(frozen=True)
class Comparison:
    """How a `checkout` relates to a release.

    If it has other sources, the commits `files` and `builds` have the release's stack files and
    build contexts, unless there is an `obstacle`. Without `is_exact`, the release had more than
    those commits have; or with `is_same`, its record does not tell.
    """

    release: Release
    checkout: str = ""
    is_same: bool = False
    is_exact: bool = True
    files: str = ""
    builds: str = ""
    obstacle: str = ""


def release_of_data(
    repository: Api, stack: str, choice: Mapping[str, str], keeps_postgres: bool = True
) -> Release | None:
    """Return the release that ran on the data which a recovery gives to a stack, if it is noted.

    `repository` is the result of _volume_backup_info, and `choice` that of plan.choice_of.
    """
    request, notes = restores.request_of(repository, choice), releases.noted(repository)
    every = restores.sources_of(repository["snapshots"])
    # This swarm's own snapshots are of data that an earlier attempt has restored.
    own = [one for one in every if one.stack == stack and one.cluster != request.cluster]
    own = [one for one in own if one.volume != backup_name(stack)]
    main = _main_snapshot(request, restores.selected(request, own), repository.get("max_age", 0))
    candidates = [
        note
        for note in notes.values()
        if note.stack == stack and note.cluster != request.cluster
        if is_of(Source("", "", "", 0, 0, cluster=note.cluster), request.from_cluster, "")
    ]
    last = candidates[-1] if candidates else None
    if last and PROXY in last.images:  # PostgreSQL returns with its newest data
        if keeps_postgres:
            return last
        last = replace(last, is_ahead=False)
    if choice.get("existing") == "keep":
        return last
    if not main:  # volumes without a snapshot start empty, so they need the jobs
        return replace(last, is_ahead=False) if last and last.with_data else last
    key = next(one.get("release", "") for one in repository["snapshots"] if one["id"] == main.id)
    if not (then := notes.get(key)):
        return None
    # The snapshot may be from the time between a later release's jobs and its record.
    later = releases.newest(notes.values(), stack, then.cluster) or then
    is_ahead = then.is_ahead or later.jobs != then.jobs
    return replace(then, is_ahead=is_ahead and PROXY not in then.images)


def _main_snapshot(request: restores.Request, allowed: Sequence[Source], age: int) -> Source | None:
    """Return the snapshot that decides: a database's, unless it is `age` older than the others."""
    joined = request.joined if request.joined and not request.from_cluster else math.inf
    target = Target(request.cluster, joined, request.founded, "", is_timed=bool(request.snapshot))
    heads = []
    for volume in {restores.plain_name(one.volume) for one in allowed}:
        copies = [one for one in allowed if restores.plain_name(one.volume) == volume]
        ranked = sorted(copies, key=lambda one: (one.used, one.time))
        heads.append(choose(ranked, target).source or ranked[-1])  # the restore asks in that case
    newest = max((one.time for one in heads), default=0)
    recent = [one for one in heads if one.time >= newest - age]
    return max(recent, key=lambda one: (one.is_dump, one.time), default=None)


def difference(found: Comparison, subject: str) -> list[str]:
    """Name both commits, and what each choice does. `subject` is what belongs to the release."""
    release = found.release
    lines = [
        f"{release.stack}: {subject} {release}.",
        f"  This checkout has other sources: {found.checkout}.",
    ]
    if found.obstacle:
        return [*lines, f"  The recorded sources cannot be built. {found.obstacle}"]
    commit = f"commit {(found.builds or found.files)[:8]}"
    if not found.is_exact:
        return [*lines, f"  No commit here has that release's edits, so {commit} lacks them."]
    if found.builds and found.builds != release.source.commit:
        lines.append(f"  The recorded sources are in {commit}.")
    if found.builds and found.files != found.builds:
        lines.append(f"  Its stack files are in commit {found.files[:8]}.")
    return lines


def question(found: Comparison) -> tuple[str, list[str]]:
    """Return the question and its answers."""
    answers = [Choice.RECORDED.value] * (not found.obstacle) + [Choice.CHECKOUT.value]
    return f"Which sources does {found.release.stack} get? [{'/'.join(answers)}/cancel]", answers


def rejection(undecided: Sequence[Comparison], danger: str) -> str:
    """Return the remedy. `danger` is what the checkout's code would do."""
    names = ", ".join(found.release.stack for found in undecided)
    checkout = f"Only to take this checkout, {danger}, add -e {VARIABLE}=checkout."
    if any(found.obstacle for found in undecided):
        return (
            f"The recorded sources of {names} are needed. Get them, and run this again. {checkout}"
        )
    return (
        f"Choose the sources of {names}. To build the recorded ones with today's inventory, add "
        f"-e {VARIABLE}=recorded. {checkout}"
    )
