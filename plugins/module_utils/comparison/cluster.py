# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compares a stack file, or a recorded release, with one snapshot of the cluster."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from typing import Any

from ..dialect import images as dialect_images
from ..dialect import renewed, upstreams
from ..edge import isolation, outside, pause_notice
from ..edge.isolation import DigestOf, Move
from ..engine import host, stack_client
from ..engine.client import Engine, short_name, stack_filter
from ..engine.manager_tools import Tools
from ..images import configs as image_configs
from ..images import data_images
from ..jobs import schedules
from ..lint import data, neighbours, public_ports
from ..lint.data_facts import Release, good_files
from ..model import references
from ..model.api import Api
from ..model.codec import decode, encode
from ..model.findings import Finding
from ..model.run_labels import labels_of
from ..postgres import backups as postgres_backups
from ..records import history, opening_secrets
from ..records.migration import read_migrated
from ..records.store import look_at_releases
from ..records.stored import Record, current_record, late_failure
from ..release import (
    changes,
    deployable,
    encryption,
    jobs,
    manual_changes,
    obstacles,
    restarts,
    rollback_order,
    start_checks,
    unjudged,
    update_defaults,
    volumes,
)
from ..release.comparison import Comparison
from ..release.services import with_ended_workers
from ..rollout import spread, timing, verdict
from ..stackfile import (
    assets,
    compose,
    dialect,
    gate,
    job_sources,
    mounts,
    private_ports,
    relay,
    start_order,
)
from ..stackfile.gate import Consent, Gate, Privacy
from ..stackfile.schedule import is_cronjob
from ..volumes import image_volumes
from . import asset_exchanges, mount_points

Changes = dict[str, changes.ServiceChange]


class NoRecordError(Exception):
    """A release cannot be deployed again; the text is for the user."""


@dataclass(frozen=True)
class Options:
    """How to compare."""

    stack: str
    compose_text: str | None = None
    jobs: Sequence[str] = ()  # services that run once, before the release
    volumes: Api | None = None  # as in definition.yml; unless None, services are pinned
    recreate: Sequence[str] = ()  # services that may be removed and created again
    canary_seconds: float = 0  # how long the first task is watched; 0 for no canary
    serial: int = 0  # tasks that are updated at once; 0 for the usual number
    before: Mapping[str, int] = field(default_factory=dict)  # version indexes by service
    edge: Api | None = None  # the fields of relay.Edge
    move: Move = Move.SAFE  # which services may leave the network `edge`
    restores: bool = False  # the text is a recorded release
    is_rollback: bool = False  # it has none of today's values either
    is_scale: bool = False  # today's `volumes` do not change it
    recounted: Sequence[str] = ()  # see StackConfig
    schedule: Api = field(default_factory=dict)  # as in definition.yml
    is_preview: bool = False
    encrypts: bool = False  # new networks are encrypted
    pulls: bool = False  # the manager may pull images, to read them
    repeats_jobs: bool = False  # see StackConfig
    skips_jobs: bool = False  # see StackConfig
    node_volumes: Sequence[str] = ()  # the names of the volumes on the nodes' disks
    network_mounts: Api = field(default_factory=dict)  # see volumes.Cluster
    is_marked: bool = False  # the definition has `private`
    consent: Consent = Consent.NONE
    gate_before: Gate | None = None  # the site's state before a release that has failed
    outside: bool | None = None  # see StackConfig


@dataclass(frozen=True)
class _StackView:
    """One snapshot of a stack, with the options of the comparison."""

    engine: Engine
    stack: str
    options: Options
    records: list[Record]
    running: dict[str, dict[str, Any]]
    snapshot: verdict.Snapshot
    cluster: volumes.Cluster

    @classmethod
    def read(cls, engine: Engine, options: Options) -> _StackView:
        stack = options.stack
        configs = engine.get("/configs", filters=stack_filter(stack))
        records = read_migrated(configs)
        snapshot = verdict.Snapshot.read(engine, stack_filter(stack))
        running = history.running_state(snapshot.services, stack)
        cluster = volumes.Cluster()
        if options.volumes is not None:
            cluster = volumes.cluster_of(stack, snapshot.nodes, snapshot.services, snapshot.tasks)
            cluster = replace(cluster, network_mounts=options.network_mounts)
        return cls(engine, stack, options, records, running, snapshot, cluster)

    @property
    def gate(self) -> Gate:
        """The site's state before the release, which a failed one has changed already."""
        return self.options.gate_before or Gate.of(map(labels_of, self.snapshot.services))

    def gated(self, document: Api, restores: bool) -> dict[str, Any]:
        """Return a compose file with the gate that its site has after the release."""
        options, given = self.options, Gate.of_file(document)
        wanted = gate.decided(self.gate, given, options.is_marked, options.consent, restores)
        return gate.applied(self.stack, document, wanted)

    def summary(self) -> dict[str, Any]:
        return history.summary(self.records, self.running, self.engine.get("/secrets"))


def compare(
    engine: Engine, options: Options, docker: Tools | str, digest_of: DigestOf | None = None
) -> tuple[Comparison, dict[str, Any]]:
    """Return the comparison of `options.compose_text` with the cluster, and history.summary.

    `docker` has the manager's tools, or is the path of this host's client. `digest_of` resolves
    the relay's image before the edge runs. Raises EngineError and ComposeError.
    """
    view = _StackView.read(engine, options)
    tools = Tools(engine, docker) if isinstance(docker, str) else docker
    return _compare_text(view, tools, digest_of), view.summary()


def read(engine: Engine, params: Mapping[str, Any]) -> dict[str, Any]:
    """Return a stack's history. With a release's number, add what a rollback to it needs.

    Raises EngineError, ComposeError and NoRecordError.
    """
    options, number = decode(Options, params), params.get("release")
    if number is None:
        records, _ids, running = look_at_releases(engine, options.stack)
        return history.summary(records, running, engine.get("/secrets"))
    view = _StackView.read(engine, options)
    today = params.get("secret_names"), params.get("replicas")
    return view.summary() | _recorded_release(view, number, *today)


def _recorded_release(
    view: _StackView, number: int, secret_names: Api | None, replicas: Api | None
) -> dict[str, Any]:
    stack, options = view.stack, view.options
    whole = next((record for record in view.records if record["number"] == number), None)
    if not whole:
        known = ", ".join(str(record["number"]) for record in view.records) or "none"
        raise NoRecordError(
            f"the stack {stack} has no release {number}. Recorded releases: {known}."
        )
    if not (kept := whole.get("compose")):
        raise NoRecordError(f"the release {number} of {stack} was recorded without its file.")
    current = (current_record(view.records) or {}).get("compose")
    kept = postgres_backups.kept(stack, view.gated(kept, restores=True), current)
    kept, secrets = opening_secrets.kept(kept, whole, view.records)
    newer = data_images.staying(
        stack, whole, current_record(view.records), view.running, view.snapshot
    )
    kept = data_images.with_images(stack, kept, newer, view.running)
    if options.volumes is not None:
        # A release from before a pin must not take the service from its data.
        kept = image_volumes.carried_over(stack, kept, view.running)
        kept = volumes.pinned(stack, kept, view.cluster, new=False)
    again = deployable.redeployable(kept, secret_names, replicas)
    every = {name: {"action": "changed"} for name in again["services"]}
    then = changes.entries_of(whole["compose"], view.running, whole)
    found = _obstacles(view, kept, then)
    # After a failed release that has started the stack's relay, the routes keep leading to it.
    ports = isolation.running_ports(stack, view.snapshot.services)
    relayed = compose.escaped(isolation.for_rollback(stack, kept, ports))
    working = {**again, "services": {**again["services"], **relayed}}
    working = deployable.without_jobs(working, then, _waiting(view, then))
    # The record cannot tell which settings differ, so each running service counts as changed.
    due = {n: every[n] if n in view.running else {"action": "new"} for n in every}
    due = {name: entry for name, entry in due.items() if name in working["services"]}
    first = rollback_order.steps(working, due, is_escaped=True)
    return {
        "release": whole,
        "seconds_needed": timing.seconds_needed(again, every),
        "services": sorted([*again["services"], *([relay.RELAY] if relayed else [])]),
        "redeployable": again,
        "redeployable_text": compose.dump(again),
        "obstacles": found.work(),
        "handed_over": compose.dump(working),
        **({"first": first[0]} if first else {}),
        "jobs_again": deployable.jobs_in(working),
        **({"newer_images": data_images.lines(whole, newer)} if newer else {}),
        **({"kept_secrets": secrets} if secrets else {}),
    }


def _compare_text(view: _StackView, tools: Tools, digest_of: DigestOf | None = None) -> Comparison:
    stack, options = view.stack, view.options
    text, volume_options = options.compose_text or "", options.volumes
    given_sha256 = history.given_sha256(
        text, options.jobs, volume_options, options.schedule, options.outside
    )
    given, warnings = stack_client.parse_output(*tools.stack_config(text))
    written = given = jobs.with_conditions(given, text)
    closing = _closing(view, given)
    given = outside.closed(stack, given) if closing.is_closed else outside.opened(given)
    view = replace(view, options=replace(options, recreate=[*options.recreate, *closing.recreated]))
    given = _with_encryption(view, view.gated(given, options.restores))
    given, port_findings, port_lines = _with_private_ports(view, text, given)
    given = _with_schedules(view, _with_images(view, given, tools), tools)
    if volume_options is not None:
        given = image_volumes.carried_over(stack, given, view.running)
        if not options.is_scale:
            given = volumes.prepared(stack, given, volume_options, view.cluster)
        given = volumes.pinned(stack, given, view.cluster)
    good, names = current_record(view.records), list(options.jobs)
    recorded = (good or {}).get("compose") or {}
    adopted = [] if options.move is Move.ALL else restarts.without_condition(recorded)
    if options.restores:
        # A release from when today's jobs were services must not bring them back.
        today = start_order.jobs_of(recorded)
        names += sorted(today & given["services"].keys())
    else:
        given = restarts.translated(given, [*names, *adopted])
        given = start_checks.carried_over(given, recorded)
    isolated = _isolated(view, assets.mounted(stack, given), digest_of, closing.is_closed)
    given = isolated.document
    if not options.restores:
        staying = [
            name
            for name in given["services"].keys() & adopted
            if start_checks.keeps_its_tasks(name, given, recorded, view.running)
        ]
        given = restarts.translated(given, [*names, *staying])
        given = _with_image_volumes(view, given, recorded, tools)
        given = start_checks.added(view.engine, given, recorded, view.running)
        given = update_defaults.with_rollback(given, names, recorded, view.running)
        assets.check_mounts(given)
    given = job_sources.followed(given)
    document, before = jobs.split(given, names)
    if document != written:
        text = compose.rewritten(text, deployable.redeployable(document))
    images = [references.parse_reference(body["image"]) for body in given["services"].values()]
    entries, found = _changes(view, document)
    if options.restores:
        steps = [] if found.work() else rollback_order.steps(document, entries)
    else:
        steps = _steps(view, given, document, before, entries, found)
    earlier = good_files(view.records)
    points = mount_points.of_release(stack, given, earlier, view.snapshot)
    if volume_options is not None:
        touched = data.touched_services(given, entries, steps, view.cluster)
        release = Release(stack, compose.parse(given), touched, view.cluster, earlier=earlier)
        questions = data.questions(release)
    else:
        touched, questions = [], []
    if good:
        drifted = manual_changes.since(tools, view.engine, stack, good, entries, view.snapshot)
        for name, lines in drifted.items():
            entries[name]["by_hand"] = lines
    comparison = _compare_document(view, document, entries, found, steps)
    # A first release that has failed may need outside addresses, and has nothing to lose.
    unasked = closing.rejections(stack, options.recreate) if good else []
    updated = {name: entry for name, entry in entries.items() if name not in found.services}
    return replace(
        comparison,
        rejections=unasked or comparison.rejections,
        gate_before=None if view.gate.privacy is Privacy.UNROUTED else encode(view.gate),
        text=text,
        compose=document,
        jobs=before,
        given_sha256=given_sha256,
        compose_sha256=hashlib.sha256(text.encode()).hexdigest(),
        registries=sorted({references.registry_of(image.name) for image in images}),
        client_warnings=private_ports.remaining_warnings(warnings),
        port_findings=[finding.to_json() for finding in port_findings],
        touched=touched,
        data_questions=questions,
        mount_points=points if points.leaving or points.added else None,
        assets=asset_exchanges.by_node(
            stack, document, view.records, view.running, view.snapshot.nodes
        ),
        plan_lines=[
            *comparison.plan_lines,
            *gate.plan_lines(view.gate, document),
            *closing.lines(),
            *dialect.plan_lines(given, {name: entry["action"] for name, entry in entries.items()}),
            *image_volumes.plan_lines(isolated.document, given),
            *pause_notice.lines(stack, document, updated, recorded, len(view.snapshot.nodes)),
            *(asset_exchanges.plan_lines(document, entries) if options.pulls else ()),
            *isolated.lines,
            *port_lines,
        ],
        steps=isolated.steps + comparison.steps,
    )


def _closing(view: _StackView, given: Api) -> outside.Change:
    """Decide whether the stack is closed after the release. A recorded one changes nothing."""
    services = view.snapshot.services
    networks = view.engine.get("/networks", filters=stack_filter(view.stack)) if services else ()
    allowed = None if view.options.restores and services else view.options.outside
    return outside.decided(view.stack, allowed, given, services, networks)


def _with_encryption(view: _StackView, given: dict[str, Any]) -> dict[str, Any]:
    if not view.options.encrypts:
        return given
    networks = view.engine.get("/networks", filters=stack_filter(view.stack))
    recreate = view.options.recreate
    services = view.engine.get("/services") if recreate else ()
    tasks = view.snapshot.tasks
    return encryption.for_release(view.stack, given, services, tasks, networks, recreate)


def _with_private_ports(
    view: _StackView, text: str, given: dict[str, Any]
) -> tuple[dict[str, Any], list[Finding], list[str]]:
    """Return the file without its withheld ports, their findings, and lines for the plan."""
    written = compose.load(text)  # Docker's client has dropped the addresses from `given`
    stack = host.summarise_services(view.snapshot.services).get(view.stack, {})
    ports = private_ports.find(written, stack.get("services", {}))
    recorded = (current_record(view.records) or {}).get("compose") or {}
    if view.options.restores:
        return given, [], public_ports.rollback_lines(ports, recorded)
    findings = public_ports.check(written, ports, recorded)
    return private_ports.applied(given, ports), findings, public_ports.plan_lines(findings)


def _with_images(view: _StackView, given: Api, tools: Tools) -> Api:
    """Complete a translated Compose file. A recorded release is complete already."""
    if dialect.KEY not in given or view.options.restores:
        return given
    recorded = (current_record(view.records) or {}).get("compose") or {}
    files = [recorded, *(record.get("compose") or {} for record in view.records)]
    given = upstreams.prepared(given, files, view.snapshot.services, view.stack)
    images = image_configs.read(view.engine, tools, given, recorded, view.options.pulls)
    of_jobs = image_configs.read(view.engine, tools, renewed.of_jobs(given), {}, view.options.pulls)
    given = renewed.with_data_kept(view.stack, given, images | of_jobs, _volumes(view))
    return dialect_images.completed(given, images)


def _with_image_volumes(
    view: _StackView, given: dict[str, Any], recorded: Api, tools: Tools
) -> dict[str, Any]:
    """Name the VOLUMEs of a plain stack file's services that get new tasks."""

    def declared(service: compose.Service) -> Sequence[str] | None:
        if start_checks.keeps_its_tasks(service.name, given, recorded, view.running):
            return ()
        return image_volumes.declared_by(view.engine, tools, service.image, view.options.pulls)

    if view.options.volumes is None:
        return given
    completed = image_volumes.added(given, view.options.jobs, declared)
    if completed == given:
        return given
    return volumes.placed(view.stack, completed, view.options.volumes, view.cluster)


def _volumes(view: _StackView) -> set[str]:
    """Return the volumes that exist or may exist: a node with one of them may be down."""
    files = (record.get("compose") or {} for record in view.records)
    labels = (label for node in view.cluster.nodes for label in node.labels)
    return {
        *view.options.node_volumes,
        *(name for live in view.running.values() for name in live.get("volumes", {}).values()),
        *(f"{view.stack}_{key}" for file in files for key in file.get("volumes") or ()),
        *(label.removeprefix(mounts.PIN) for label in labels),
    }


def _with_schedules(view: _StackView, given: Api, tools: Tools) -> dict[str, Any]:
    options = view.options
    if options.restores:
        return schedules.restored(given)
    return schedules.scheduled(
        view.engine,
        given,
        options.schedule,
        options.is_preview,
        options.jobs,
        tools.schedule_problem,
    )


def _isolated(
    view: _StackView, given: Api, digest_of: DigestOf | None, is_closed: bool
) -> isolation.Isolation:
    """Return the compose file with its relay."""
    stack, edge = view.stack, view.options.edge
    if not edge or not relay.memberships(given):
        return isolation.Isolation(relay.without_relay(given))
    services, networks = view.engine.get("/services"), view.engine.get("/networks")
    members = neighbours.running_members(services, networks)
    current = isolation.Current(
        (current_record(view.records) or {}).get("compose") or {"services": {}},
        view.running,
        isolation.running_ports(stack, services),
        neighbours.linked(stack, services, networks),
        {member.name: list(member.aliases) for member in members if member.stack == stack},
    )
    return isolation.isolate(
        stack,
        given,
        isolation.with_running_image(relay.Edge(**edge), services, digest_of),
        current,
        view.options.move,
        is_closed,
    )


def _steps(
    view: _StackView,
    given: Api,
    document: Api,
    before: Api,
    entries: Changes,
    found: obstacles.Obstacles,
) -> list[dict[str, Any]]:
    """Return the early steps for the file `given`, which is `document` plus the jobs `before`."""
    options, snapshot = view.options, view.snapshot
    pace = timing.pace(document, entries, options.canary_seconds, options.serial)
    kept = [name for name, entry in entries.items() if entry["action"] == "unchanged"]
    work = jobs.work_of(
        entries,
        released=(current_record(view.records) or {}).get("images", ()),
        ill=verdict.unhealthy_services(view.stack, kept, snapshot)
        if start_order.KEY in given
        else (),
        # Only the deployment itself has a canary that is watched.
        held=pace["services"] if pace and options.canary_seconds else (),
        blocked=bool(found.work()) and not found.harmless,
    )
    run = bool(before) and (options.repeats_jobs or jobs.is_new(document, before, view.records))
    run = run and not options.skips_jobs
    return jobs.steps(view.stack, given, before, run, work, pace, len(snapshot.nodes))


def _changes(view: _StackView, document: Api) -> tuple[Changes, obstacles.Obstacles]:
    good = current_record(view.records)
    entries = changes.entries_of(document, view.running, good)
    for name in with_ended_workers(view.stack, good, view.snapshot):
        if entries[name]["action"] != "removed":
            entries[name]["action"] = "changed"
            entries[name]["reasons"].append(changes.ENDED)
    return entries, _obstacles(view, document, entries)


def _compare_document(
    view: _StackView,
    document: Api,
    entries: Changes,
    found: obstacles.Obstacles,
    steps: list[dict[str, Any]],
) -> Comparison:
    stack, options, snapshot = view.stack, view.options, view.snapshot
    blocked = bool(found.work()) and not found.harmless
    steps = jobs.new_first(stack, document, entries, steps, blocked)
    pace = timing.pace(document, entries, options.canary_seconds, options.serial)
    needed = any(entry["action"] != "unchanged" for entry in entries.values())
    runs_jobs = any(step["job"] for step in steps)
    needed = needed or (runs_jobs and (jobs.DONE in document or options.repeats_jobs))
    good = current_record(view.records)
    lines = [f"{url} gave 5xx, and is requested again" for url in unjudged.failing_urls(good)]
    lines += filter(None, [late_failure(view.records)])
    # A new count that already runs needs a record too, because the next scale starts from it.
    if not (needed or options.restores):
        lines += [f"{name}: its new configured count is recorded" for name in options.recounted]
    needed = needed or bool(lines)
    lines += jobs.order_lines(document, steps, entries) + jobs.lines(steps)
    waiting = _waiting(view, entries)
    ran = [n for n in deployable.jobs_in(document) if any(n in step["services"] for step in steps)]
    working = deployable.without_jobs(document, entries, [*waiting, *ran])
    differs = pace or working["services"] != document["services"]
    lasting = deployable.without_jobs(document, waiting=waiting)
    # Removed services too: after a rollback they are as they were before.
    kept = [name for name, entry in entries.items() if entry["action"] in ("unchanged", "removed")]
    versions = {name: int(index) for name, index in options.before.items()}
    watch = verdict.Watch(stack, versions, started=snapshot.now)
    # A rollback is compared with what it replaces, because it has no other release to return to.
    differing = [] if options.is_rollback else unjudged.services(good, view.running)
    broken = unjudged.failing_since(stack, differing, snapshot)
    kept = [name for name in kept if name not in broken]
    return Comparison(
        unjudged=differing,
        recorded_routes=list(map(encode, unjudged.responses(good))) if good and differing else [],
        plan=entries,
        plan_lines=lines + changes.lines(entries) + found.lines,
        deploy_needed=needed,
        services=sorted(name for name, entry in entries.items() if entry["action"] != "removed"),
        steps=steps,
        obstacles=found.work(),
        rejections=found.rejections,
        unrecorded_jobs=jobs.unrecorded(view.running, document, good),
        ill=verdict.unhealthy_services(stack, kept, snapshot) if needed else {},
        pace=pace,
        spread=_spread(view, entries),
        handed_over=deployable.handed_over(working, pace) if differs else None,
        lasting=deployable.handed_over(lasting) if pace else None,
        seconds_needed=timing.seconds_needed(document, entries, pace, len(snapshot.nodes)),
        first_seconds=timing.first_seconds(document, entries),
        settled=None if needed else verdict.settled(watch, snapshot),
    )


def _spread(view: _StackView, entries: Changes) -> dict[str, Any]:
    """Return the spread of the services that a deployment would update, by short name."""
    services = {service["Spec"]["Name"]: service for service in view.snapshot.services}
    found = {
        name: spread.before_release(services[f"{view.stack}_{name}"], view.snapshot)
        for name, entry in entries.items()
        if entry["action"] == "changed" and f"{view.stack}_{name}" in services
    }
    return {name: asdict(before) for name, before in found.items() if before}


def _obstacles(view: _StackView, document: Api, entries: Changes) -> obstacles.Obstacles:
    """Return the obstacles of a deployment, and mark recreated services as changed."""
    recreate = view.options.recreate
    if not recreate and all(entry["action"] == "unchanged" for entry in entries.values()):
        return obstacles.Obstacles()
    services, tasks = view.engine.get("/services"), view.snapshot.tasks
    networks = view.engine.get("/networks", filters=stack_filter(view.stack))
    found = obstacles.find(view.stack, document, services, tasks, networks, recreate)
    for name in found.services:
        if entries.get(name, {}).get("action") == "unchanged":
            entries[name]["action"] = "changed"
    return found


def _waiting(view: _StackView, entries: Changes) -> list[str]:
    """Return the unchanged services that a deployment must leave out.

    They have a task without a node, or swarm-cronjob may have scaled them up for a run.
    """
    waiting = list(verdict.unscheduled_services(view.stack, view.snapshot))
    waiting += [
        short_name(view.stack, service["Spec"]["Name"])
        for service in view.snapshot.services
        if is_cronjob(labels_of(service))
    ]
    return [name for name in waiting if entries.get(name, {}).get("action") == "unchanged"]
