# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compares a stack file, or a recorded release, with one snapshot of the cluster.

Options and results have the names that the module stack_release documents.
"""

from __future__ import annotations

import hashlib
import time
from collections.abc import Mapping
from dataclasses import asdict, dataclass
from itertools import takewhile
from typing import Any

from ..engine import rehearsal, stack_client
from ..engine.client import Engine, stack_filter
from ..model import compose, references, relay, start_order
from ..model.compose import ComposeError
from ..release import (
    deferred,
    deployable,
    history,
    isolation,
    jobs,
    obstacles,
    plan,
    restarts,
    spec_diff,
    spread,
    timing,
    verdict,
    volumes,
)
from ..release.records import look_at_releases
from ..release.services import look
from . import data, neighbours

Api = Mapping[str, Any]

DEFAULTS: Api = {
    **dict.fromkeys(("compose", "compose_text", "release", "volumes", "edge")),
    **dict.fromkeys(("jobs", "ignore", "recreate"), ()),
    **dict.fromkeys(("canary_seconds", "serial"), 0),
    "secret_names": {},
    "replicas": {},
    "before": {},
    "defer": True,
    "move": isolation.Move.SAFE,
    "restores": False,  # the text is a recorded release
}


class NoRecordError(Exception):
    """A release cannot be deployed again; the text is for the user."""


@dataclass(frozen=True)
class _Seen:
    """One stack as it was read, and the options."""

    engine: Engine
    stack: str
    options: Api
    records: list[history.Record]
    running: dict[str, dict[str, Any]]
    snapshot: verdict.Snapshot
    cluster: volumes.Cluster


def read(engine: Engine, given: Api, docker: str = "") -> dict[str, Any]:
    """What is recorded, what runs, and what a deployment would change.

    `docker` is the client's path, for `compose_text`. Raises EngineError, ComposeError and
    NoRecordError.
    """
    options, stack = {**DEFAULTS, **given}, given["stack"]
    if all(options[key] is None for key in ("compose", "compose_text", "release")):
        records, _ids, running = look_at_releases(engine, stack)
        return history.summary(records, running, engine.get("/secrets"))
    records = history.read_records(engine.get("/configs", filters=stack_filter(stack)))
    snapshot = look(engine, stack_filter(stack))
    running = history.running_state(snapshot.services, stack)
    cluster = volumes.Cluster()
    if options["volumes"] is not None:
        cluster = volumes.cluster_of(stack, snapshot.nodes, snapshot.services, snapshot.tasks)
    seen = _Seen(engine, stack, options, records, running, snapshot, cluster)
    result = history.summary(records, running, engine.get("/secrets"))
    if options["release"] is not None:
        result |= _recorded(seen)
    if options["compose_text"] is not None:
        result |= _of_text(seen, docker)
    elif options["compose"] is not None:
        entries, found = _changes(seen, options["compose"])
        result |= _deployment(seen, options["compose"], entries, found, [])
    return result


def _recorded(seen: _Seen) -> dict[str, Any]:
    stack, options, number = seen.stack, seen.options, seen.options["release"]
    whole = next((record for record in seen.records if record["number"] == number), None)
    if not whole:
        known = ", ".join(str(record["number"]) for record in seen.records) or "none"
        raise NoRecordError(
            f"the stack {stack} has no release {number}. Recorded releases: {known}."
        )
    if not (kept := whole.get("compose")):
        raise NoRecordError(f"the release {number} of {stack} was recorded without its file.")
    if options["volumes"] is not None:
        # A release from before a pin must not take the service from its data.
        kept = volumes.pinned(stack, kept, seen.cluster, new=False)
    again = deployable.redeployable(kept, options["secret_names"], options["replicas"])
    every = {name: {"action": "changed"} for name in again["services"]}
    then = plan.entries_of(whole["compose"], seen.running, whole)
    found = _obstacles(seen, kept, then)
    # After a failed release that has started the stack's relay, the routes keep leading to it.
    ports = isolation.running_ports(stack, seen.snapshot.services)
    relayed = compose.escaped(isolation.for_rollback(stack, kept, ports))
    working = {**again, "services": {**again["services"], **relayed}}
    working = deployable.without_jobs(working, then, _waiting(seen, then))
    return {
        "release": whole,
        "seconds_needed": timing.seconds_needed(again, every),
        "services": sorted([*again["services"], *([relay.RELAY] if relayed else [])]),
        "redeployable": again,
        "redeployable_text": compose.dump(again),
        "obstacles": found.work(),
        "handed_over": compose.dump(working),
        "jobs_again": deployable.jobs_in(working),
    }


def _of_text(seen: _Seen, docker: str) -> dict[str, Any]:
    stack, options = seen.stack, seen.options
    text, wishes, ignored = options["compose_text"], options["volumes"], options["ignore"]
    given_sha256 = history.given_sha256(text, options["jobs"], wishes, ignored)
    given, warnings = stack_client.normalised(docker, text)
    written = given = jobs.with_conditions(given, text)
    if wishes is not None:
        given = volumes.pinned(stack, volumes.prepared(stack, given, wishes, ignored), seen.cluster)
    good, names = history.current_record(seen.records), list(options["jobs"])
    if options["restores"]:
        # A release from when today's jobs were services must not bring them back.
        today = start_order.jobs_of((good or {}).get("compose") or {})
        names += sorted(today & given["services"].keys())
    else:
        given = restarts.translated(given, names)
    last = good if options["defer"] else None
    isolated = _isolated(seen, given, last)
    deferral = deferred.defer(isolated.document, last, seen.running)
    given = deferral.document
    document, before = jobs.split(given, names)
    if document != written:
        head = takewhile(lambda line: line.startswith("#"), text.splitlines(keepends=True))
        text = "".join(head) + compose.dump(deployable.redeployable(document))
    images = (references.parse_reference(one["image"]) for one in given["services"].values())
    result = {
        "client_warnings": warnings,
        "jobs": before,
        "text": text,
        "registries": sorted({references.registry_of(image.name) for image in images}),
        "compose": document,
        "given_sha256": given_sha256,
        "compose_sha256": hashlib.sha256(text.encode()).hexdigest(),
    }
    entries, found = _changes(seen, document)
    steps = [] if options["restores"] else _steps(seen, given, document, before, entries, found)
    if wishes is not None:
        result |= _of_data(stack, given, entries, steps, seen.cluster)
    if good:
        drifted = _by_hand(docker, seen.engine, stack, good, entries, seen.snapshot)
        for name, lines in drifted.items():
            entries[name]["by_hand"] = lines
    result |= _deployment(seen, document, entries, found, steps)
    lines = result["plan_lines"] + isolated.lines + deferral.lines(stack)
    return result | {"plan_lines": lines, "steps": isolated.steps + result["steps"]}


def _isolated(seen: _Seen, given: Api, last: history.Record | None) -> isolation.Isolation:
    """Return the compose file with its relay. `last` is as for deferred.defer."""
    stack, edge = seen.stack, seen.options["edge"]
    if not edge or not relay.memberships(given):
        return isolation.Isolation(relay.without_relay(given))
    services = seen.engine.get("/services")
    current = isolation.Current(
        (history.current_record(seen.records) or {}).get("compose") or {"services": {}},
        seen.running,
        isolation.running_ports(stack, services),
        neighbours.linked(stack, services, seen.engine.get("/networks")),
    )
    return isolation.isolate(
        stack,
        given,
        isolation.with_running_image(relay.Edge(**edge), services),
        current,
        seen.options["move"],
        lambda document: deferred.defer(document, last, seen.running).document,
    )


def _steps(
    seen: _Seen, given: Api, document: Api, before: Api, entries: Api, found: obstacles.Obstacles
) -> list[dict[str, Any]]:
    """jobs.steps for the whole file `given`, which jobs.split made `document` and `before` of."""
    options, snapshot = seen.options, seen.snapshot
    pace = timing.pace(document, entries, options["canary_seconds"], options["serial"])
    kept = [name for name, one in entries.items() if one["action"] == "unchanged"]
    work = jobs.work_of(
        entries,
        released=(history.current_record(seen.records) or {}).get("images", ()),
        ill=verdict.ill(seen.stack, kept, snapshot) if start_order.KEY in given else (),
        # Only the deployment itself has a canary that is watched.
        held=pace["services"] if pace and options["canary_seconds"] else (),
        blocked=bool(found.work()) and not found.harmless,
    )
    run = bool(before) and jobs.is_new(document, before, seen.records)
    return jobs.steps(seen.stack, given, before, run, work, pace, len(snapshot.nodes))


def _changes(seen: _Seen, document: Api) -> tuple[dict[str, Any], obstacles.Obstacles]:
    entries = plan.entries_of(document, seen.running, history.current_record(seen.records))
    return entries, _obstacles(seen, document, entries)


def _deployment(
    seen: _Seen,
    document: Api,
    entries: dict[str, Any],
    found: obstacles.Obstacles,
    steps: list[dict[str, Any]],
) -> dict[str, Any]:
    stack, options, snapshot = seen.stack, seen.options, seen.snapshot
    blocked = bool(found.work()) and not found.harmless
    steps = jobs.new_first(stack, document, entries, steps, blocked)
    pace = timing.pace(document, entries, options["canary_seconds"], options["serial"])
    needed = any(entry["action"] != "unchanged" for entry in entries.values())
    needed = needed or (jobs.DONE in document and any(step["job"] for step in steps))
    lines = jobs.order_lines(document, steps, entries) + jobs.lines(steps)
    waiting = _waiting(seen, entries)
    ran = [n for n in deployable.jobs_in(document) if any(n in one["services"] for one in steps)]
    working = deployable.without_jobs(document, entries, [*waiting, *ran])
    differs = pace or working["services"] != document["services"]
    lasting = deployable.without_jobs(document, waiting=waiting)
    # Removed services too: after a rollback they are as they were before.
    kept = [name for name, one in entries.items() if one["action"] in ("unchanged", "removed")]
    versions = {name: int(index) for name, index in options["before"].items()}
    watch = verdict.Watch(stack, versions, started=time.time())
    good = history.current_record(seen.records)
    return {
        "plan": entries,
        "plan_lines": lines + plan.lines(entries) + found.lines,
        "deploy_needed": needed,
        "services": sorted(name for name, one in entries.items() if one["action"] != "removed"),
        "steps": steps,
        "obstacles": found.work(),
        "rejections": found.rejections,
        "unrecorded_jobs": jobs.unrecorded(seen.running, document, good),
        "ill": verdict.ill(stack, kept, snapshot) if needed else {},
        "pace": pace,
        "spread": _spread(seen, entries),
        "handed_over": deployable.handed_over(working, pace) if differs else None,
        "lasting": deployable.handed_over(lasting) if pace else None,
        "seconds_needed": timing.seconds_needed(document, entries, pace, len(snapshot.nodes)),
        "first_seconds": timing.first_seconds(document, entries),
        "settled": None if needed else verdict.settled(watch, snapshot),
    }


def _spread(seen: _Seen, entries: Api) -> dict[str, Any]:
    """Return the spread of the services that a deployment would update, by short name."""
    services = {one["Spec"]["Name"]: one for one in seen.snapshot.services}
    found = {
        name: spread.before_release(services[f"{seen.stack}_{name}"], seen.snapshot)
        for name, entry in entries.items()
        if entry["action"] == "changed" and f"{seen.stack}_{name}" in services
    }
    return {name: asdict(before) for name, before in found.items() if before}


def _obstacles(seen: _Seen, document: Api, entries: dict[str, Any]) -> obstacles.Obstacles:
    """The obstacles of a deployment. A service that is recreated becomes a changed one."""
    if all(entry["action"] == "unchanged" for entry in entries.values()):
        return obstacles.Obstacles()
    services, tasks = seen.engine.get("/services"), seen.snapshot.tasks
    networks = seen.engine.get("/networks", filters=stack_filter(seen.stack))
    recreate = seen.options["recreate"]
    found = obstacles.find(seen.stack, document, services, tasks, networks, recreate)
    for name in found.services:
        if entries.get(name, {}).get("action") == "unchanged":
            entries[name]["action"] = "changed"
    return found


def _waiting(seen: _Seen, entries: Api) -> list[str]:
    """verdict.waiting of the services that a deployment would not change."""
    waiting = verdict.waiting(seen.stack, seen.snapshot)
    return [name for name in waiting if entries.get(name, {}).get("action") == "unchanged"]


def _of_data(
    stack: str,
    given: dict[str, Any],
    entries: dict[str, Any],
    steps: list[dict[str, Any]],
    cluster: volumes.Cluster,
) -> dict[str, Any]:
    """`touched` and `data_questions`. A service whose pin no node has becomes a changed one."""
    for name in volumes.unplaced(given, cluster):
        if entries.get(name, {}).get("action") == "unchanged":
            entries[name] |= {"action": "changed", "reasons": ["config"], "changes": ["pin"]}
    touched = {name for name, one in entries.items() if one["action"] in ("new", "changed")}
    touched.update(name for step in steps for name in step["services"])
    release = data.Release(stack, compose.parse(given), touched, cluster)
    return {"touched": sorted(touched), "data_questions": data.questions(release)}


def _by_hand(
    docker: str,
    engine: Engine,
    stack: str,
    good: dict[str, Any],
    entries: dict[str, Any],
    snapshot: verdict.Snapshot,
) -> dict[str, list[str]]:
    """What was changed since the last good release, by short name of the services that drifted."""
    drifted = [n for n, e in entries.items() if "drift" in e["reasons"] and not e["unjudged"]]
    if not drifted or not good.get("compose"):
        return {}
    text = compose.dump(deployable.redeployable(good["compose"]))
    try:
        wanted = rehearsal.rehearsed(docker, engine, stack, text)
    except ComposeError:
        return {}  # what it used is gone, so it cannot be compared
    networks = {one["Id"]: one["Name"] for one in engine.get("/networks")}
    running = {one["Spec"]["Name"]: one["Spec"] for one in snapshot.services}
    return {
        name: spec_diff.differences(wanted[full], running[full], networks)
        for name in drifted
        if (full := f"{stack}_{name}") in wanted and full in running
    }
