"""Note in the repository which release each stack runs, so that a snapshot has its release.

Only a manager can read the records, and a stack may have no volume. So the managers write notes,
and a snapshot's release is that of the last note before it. module_utils/backup/releases.py reads
them.
"""

from __future__ import annotations

import base64
import contextlib
import json
import platform
import time
from collections.abc import Collection, Iterable, Sequence
from typing import Any
from urllib.parse import quote, urlencode

from .container_layers import seconds_of
from .engine import STACK, docker
from .ownership import Access, fingerprint
from .repository import RELEASE, Note, Repository, Snapshot
from .system import STATE, BackupError, Json, write

# module_utils/records/stored.py and model/modes.py have the same labels.
LABEL, RUNS_ONCE = "monsterstack.swarm.release", "monsterstack.swarm.runs-once"
# These keys of a record have no value of a variable or a secret.
COPIED = (
    *("stack", "number", "when", "tag", "tag_from", "commit", "source", "files_sha256"),
    *("images", "job_images"),
)


def records_of(configs: Iterable[Json]) -> dict[str, list[Json]]:
    """Return each stack's release records, oldest first."""
    records = []
    for config in configs:
        text = base64.b64decode(config["Spec"]["Data"]).decode()
        for old, new in json.loads(config["Spec"]["Labels"].get(f"{LABEL}.moved", "[]")):
            text = text.replace(old, new)
        late = config["Spec"]["Labels"].get(f"{LABEL}.verdict")
        records.append(json.loads(text) | ({"verdict": late} if late else {}))
    by_stack: dict[str, list[Json]] = {}
    for record in sorted(records, key=lambda record: record["number"]):
        by_stack.setdefault(record["stack"], []).append(record)
    return by_stack


def _code_of(record: Json) -> str:
    parts = [record.get(key) for key in ("images", "job_images", "files_sha256")]
    return fingerprint(json.dumps(parts, sort_keys=True))[:12]


def states(records: Sequence[Json]) -> list[dict[str, Any]]:
    """Return what ran after each of a stack's records, from its first good one on.

    A failed release leaves the last good one running. Neither that nor a rollback undoes a job, so
    the data `is_ahead` of the code then. `jobs` identifies the code whose jobs ran last.
    """
    found, jobs, has_returned = [], "", False
    good: list[Json] = []
    for record in records:
        is_known = any(_code_of(record) == _code_of(earlier) for earlier in good)
        if "restores" in record:
            has_returned = True
        elif record.get("job_images") and not is_known:
            jobs = _code_of(record)
        if record["verdict"] == "converged":
            good.append(record)
        if not good:
            continue
        running = good[-1]
        services = (running.get("compose") or {}).get("services", {})
        found.append(
            {
                **{key: running[key] for key in COPIED if key in running},
                "with_data": sorted(name for name in services if services[name].get("volumes")),
                "since": int(seconds_of(record["when"])),
                "after": record["number"],
                "jobs": jobs,
                # The record of the release that a rollback has left may be pruned.
                "is_ahead": jobs != _code_of(running) if jobs else has_returned,
            }
        )
    return found


def _is_changing(state: Json, services: Iterable[Json]) -> bool:
    """Whether a release without a record has started a job, or has changed an image."""
    for spec in (service["Spec"] for service in services):
        if (labels := spec.get("Labels") or {}).get(STACK) == state["stack"]:
            image = spec["TaskTemplate"].get("ContainerSpec", {}).get("Image")
            recorded = state["images"].get(spec["Name"][len(state["stack"]) + 1 :], image)
            if RUNS_ONCE in labels or (image != recorded and state.get("job_images")):
                return True
    return False


def _position(state: Json) -> tuple[int, int]:
    return state["since"], state["after"]


def due(
    records: Sequence[Json], services: Iterable[Json], noted: Sequence[Json], now: int
) -> list[Json]:
    """Return the states of a stack that are newer than the `noted` ones."""
    if not (every := states(records)):
        return []
    last = max(noted, key=_position, default=None)
    new: list[Json] = [*every[-1:]]
    if last:
        new = [state for state in every if _position(state) > _position(last)]
    newest = new[-1] if new else last or every[-1]
    if not newest["is_ahead"] and _is_changing(newest, services):
        since = max(now, newest["since"] + 1)
        new.append({**newest, "since": since, "jobs": "unrecorded", "is_ahead": True})
    return new


def note(repository: Repository) -> None:
    """Write the notes that the repository lacks. Raises BackupError and OSError."""
    filters = urlencode({"filters": json.dumps({"label": [LABEL]})})
    by_stack: dict[str, list[Json]] = {}
    with contextlib.suppress(BackupError):  # a worker, or a manager without a quorum
        services = docker("GET", "/services", seconds=30) or ()
        by_stack = records_of(docker("GET", f"/configs?{filters}", seconds=30) or ())
    if not by_stack:
        return
    listing = repository.unread or repository.listing()
    if repository.access(listing) is not Access.OWNER:
        return
    own = [one.state for one in listing.notes if one.cluster == repository.member.cluster]
    for stack, records in by_stack.items():
        noted = [state for state in own if state["stack"] == stack]
        for state in due(records, services, noted, int(time.time())):
            file, text = STATE / "releases" / f"{stack}.json", json.dumps(state)
            write(file, text)
            tags = f"{RELEASE},release={quote(text, safe='')}"
            repository.run("backup", "--quiet", "--host", platform.node(), "--tag", tags, str(file))


def by_stack(notes: Iterable[Note]) -> dict[tuple[str, str], list[Note]]:
    """Return the notes by cluster and stack, oldest first."""
    found: dict[tuple[str, str], list[Note]] = {}
    for one in sorted(notes, key=lambda one: (_position(one.state), one.id)):
        found.setdefault((one.cluster, one.state["stack"]), []).append(one)
    return found


def of_snapshots(snapshots: Iterable[Snapshot], notes: Iterable[Note]) -> dict[str, str]:
    """Return the ID of each snapshot's note, by the snapshot's ID. An older one has none."""
    series = by_stack(notes)
    return {
        snapshot.id: one.id
        for snapshot in snapshots
        for one in series.get((snapshot.cluster, snapshot.stack), ())
        if one.state["since"] <= snapshot.time
    }


def unneeded(
    notes: Sequence[Note],
    snapshots: Iterable[Snapshot],
    gone: Collection[tuple[str, str]],
    recent: float,
) -> set[str]:
    """Return the IDs of the notes that none of the snapshots needs.

    A stack's last note stays unless it is `gone`, because its data may be in PostgreSQL. So does
    each note that was the last at the time `recent`, or later: a running backup may need it.
    """
    needed = set(of_snapshots(snapshots, notes).values())
    for key, series in by_stack(notes).items():
        older = sum(one.state["since"] < recent for one in series)
        needed |= {one.id for one in series[older if key in gone else max(older - 1, 0) :]}
    return {one.id for one in notes} - needed
