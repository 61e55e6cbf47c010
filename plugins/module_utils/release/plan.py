# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide the work of one release from the request and the comparison with the cluster."""

from __future__ import annotations

from dataclasses import asdict, dataclass, field, replace
from typing import Any

from ansible.module_utils.common.dict_transformations import dict_merge

from ..model.held import Hold
from ..model.private_site import is_private, runs_private
from ..stackfile import compose, relay, route_labels, routes
from ..stackfile.laptop_ports import laptop_ports
from . import backup_first, database_move, dump_waits, halt, replaced_tasks
from .changes import keeps_structure
from .comparison import Comparison, MountPoints
from .config import Purpose, RecordId, ReleaseRequest
from .database_move import Move
from .obstacles import before_steps
from .outage import OutagePlan

# The parts that are staged before a deployment. Objects are networks, secrets and configs.
OBJECTS, FILES = "objects", "files"
BY_HAND = "#   docker stack deploy --with-registry-auth --resolve-image never -c THIS_FILE"


def file_head(stack: str, tag: str | None = None) -> str:
    """Return the header of the stack file on the manager. Without a tag it is a rollback's."""
    if tag is None:
        origin = " from its record of an earlier release: edits are lost with its next run.\n"
    else:
        origin = (
            ": edits are lost with its next run.\n"
            f"# The release {tag} of the stack {stack}. By hand, on a manager:\n"
        )
    return f"# Written by monsterstack.swarm{origin}{BY_HAND} {stack}\n"


@dataclass(frozen=True)
class LintResult:
    """The part of the lint's result that the plan reads."""

    errors: list[str]
    room: list[str]
    prepare: dict[str, Any] = field(default_factory=dict)


@dataclass(frozen=True)
class Inspect:
    """The lint that is still to run, and the facts that it needs first."""

    lints: bool = False
    inspects: bool = False
    questions: list[dict[str, Any]] = field(default_factory=list)  # for the nodes
    references: list[str] = field(default_factory=list)  # for the registries

    @classmethod
    def of(cls, request: ReleaseRequest, comparison: Comparison) -> Inspect:
        has_open_port = any(finding["level"] == "error" for finding in comparison.port_findings)
        is_wanted = comparison.deploy_needed or request.lint or has_open_port
        if request.purpose is Purpose.EVALUATE or not is_wanted or _rejections(request, comparison):
            return cls()
        nodes = request.config.nodes
        questions = [entry for entry in comparison.data_questions if entry["node"] in nodes]
        services = comparison.compose["services"].values() if request.lint else ()
        images = dict.fromkeys(service["image"] for service in services)
        references = [image for image in images if image not in request.built]
        return cls(True, bool(questions or references), questions, references)


@dataclass(frozen=True)
class Prepare:
    """The work before the deployment."""

    prepares: bool  # prepare.yml has work
    staged: list[str]  # the parts that the planning call stages
    postponed: list[str]  # the parts that prepare.yml stages
    data: dict[str, Any]  # the lint's `prepare`: pins, folders, seeds and volumes
    leftovers: dict[str, Any]  # obstacles without running tasks, or in the way of a step
    steps: list[dict[str, Any]]  # jobs.Step, with its `number`
    databases: bool  # they are created if they are missing
    restore_point: int  # this release's number if it may change them, else 0
    holds: dict[str, Any]  # each service's Hold while a node is down
    move: Move | None = None
    keeps_before: int = 0  # see halt.due_before
    workers: list[str] = field(default_factory=list)  # they have ended, and are started again
    backup: int = 0  # this release's number if the volumes are backed up first
    mount_points: MountPoints = field(default_factory=MountPoints)
    assets: dict[str, list[Any]] = field(default_factory=dict)  # as in Comparison, by host


@dataclass(frozen=True)
class Deploy:
    """The call of `docker stack deploy`, and the obstacles to clear just before it."""

    clears: bool
    relabelled: list[str]  # services whose image was set by hand
    obstacles: dict[str, Any]
    file: str
    registry_auth: bool
    in_place: bool = False  # only images, values and replicas change, so _release_act deploys
    parts: list[str] = field(default_factory=list)  # its call stages these first
    runs_steps: bool = False  # its call also runs the early steps, in place of before.yml


@dataclass(frozen=True)
class Verify:
    """The canary, the wait for convergence, the requests of routes and the smoke test."""

    canary_timeout: float  # 0 without a canary
    services: list[str]
    timeout: int
    smoke: dict[str, Any]
    requests_routes: bool = False
    changed: list[str] = field(default_factory=list)  # the services, if routes are requested
    laptop_ports: dict[str, str] = field(default_factory=dict)  # to search a new site's scripts
    watches: bool = True


@dataclass(frozen=True)
class Finish:
    """The work after a good verdict."""

    spread: dict[str, Any]  # spread.Before of the services that the release updates
    paced: bool  # the stack's own update settings must be restored
    unrecorded_jobs: list[str]
    leaving: list[str]
    prunes: bool
    pipeline: int
    unlocks: bool


@dataclass(frozen=True)
class ReleasePlan:
    """The work of one release, with the phases in the order of roles/stack/tasks/rollout.yml."""

    stack: str
    tag: str
    dry: bool
    current: RecordId | None  # the last good release
    changes: bool  # services or secrets differ, also in check mode
    deploys: bool
    settled: bool  # there is no work, and the comparison has the verdict
    lines: list[str]
    rejections: list[str]
    hooks: dict[str, str]

    inspect: Inspect
    prepare: Prepare
    deploy: Deploy
    verify: Verify
    finish: Finish

    private: bool = False  # the site's state after the release

    @property
    def pushes_first(self) -> bool:
        """Whether new images are pushed once the plan is accepted, and not with the deployment."""
        is_accepted = not (self.rejections or self.inspect.lints)
        return is_accepted and (self.prepare.prepares or not self.deploy.in_place)

    @classmethod
    def of(
        cls,
        request: ReleaseRequest,
        comparison: Comparison,
        lint: LintResult | None = None,
        outage: OutagePlan | None = None,
    ) -> ReleasePlan:
        """Return the plan. While a needed `lint` is missing, the plan stages nothing."""
        config, needed = request.config, comparison.deploy_needed
        changes = needed or (not comparison.stands and bool(request.missing_secrets))
        is_tidy = (comparison.stands or not request.old_secrets) and not config.has_move_page
        rejections = _rejections(request, comparison)
        if lint and outage:
            lint = replace(
                lint, errors=lint.errors or outage.errors, room=outage.lines or lint.room
            )
        if lint and not rejections:
            rejections = lint.errors or comparison.rejections
        acts = request.purpose is Purpose.RELEASE and not (request.dry or rejections)
        deploys = acts and needed
        inspect = Inspect() if lint else Inspect.of(request, comparison)
        phases = _Phases(request, comparison, deploys, outage.holds if outage else {})
        parts = [OBJECTS, FILES] if acts and changes else []
        prepare = phases.prepare(parts, inspect, lint)
        left = [part for part in parts if part not in prepare.staged + prepare.postponed]
        return cls(
            stack=config.name,
            tag=config.tag,
            dry=request.dry,
            current=request.state.current,
            changes=changes,
            deploys=deploys,
            settled=bool(comparison.settled and is_tidy and not changes),
            lines=_lines(request, comparison, lint) if lint else [],
            rejections=rejections,
            hooks=phases.hooks,
            inspect=inspect,
            prepare=prepare,
            deploy=phases.deploy(left),
            verify=phases.verify(),
            finish=phases.finish(),
            private=is_private(comparison.compose)
            if comparison.compose
            else runs_private(request.state.running),
        )


class _Phases:
    """Plans each phase, once it is known whether the release deploys."""

    def __init__(
        self, request: ReleaseRequest, comparison: Comparison, deploys: bool, holds: dict[str, Hold]
    ) -> None:
        self.request, self.comparison, self.deploys = request, comparison, deploys
        self.hooks = request.config.hooks if deploys else {}
        self.obstacles = comparison.obstacles if deploys else {}
        self.holds = holds if deploys else {}
        self.move = next(iter(_moves(request, comparison)), None) if deploys else None
        self.paced = deploys and comparison.pace is not None
        is_plain = deploys and not (self.obstacles or self.move)
        self.in_place = is_plain and all(map(keeps_structure, comparison.plan.values()))
        self.steps = dump_waits.with_dumps(comparison.steps, request.config, comparison)
        # Tasks on several nodes copy kept data between the steps, and wait for dumps.
        needs_nodes = request.config.kept or any("dumps" in step for step in self.steps)
        self.runs_steps = self.in_place and bool(self.steps) and not needs_nodes

    def prepare(self, parts: list[str], inspect: Inspect, lint: LintResult | None) -> Prepare:
        planned = self.steps if self.deploys else []
        steps = [{**step, "number": number} for number, step in enumerate(planned, 1)]
        data = lint.prepare if lint and self.deploys else {}
        early = before_steps(self.request.config.name, self.obstacles, steps)
        leftovers = self.obstacles if self.obstacles.get("harmless") else early
        # A step that fails must bring the removed services back.
        for step in steps if early else ():
            step["changed"] = sorted({*step["changed"], *early["services"]})
        config, last = self.request.config, self.request.state.last or RecordId()
        # rolling_update.yml without a tag creates missing databases, even if no service changes.
        is_update = self.request.purpose is Purpose.RELEASE and config.is_update
        repairs = is_update and not self.comparison.deploy_needed
        databases = (self.deploys or repairs) and bool(config.databases) and not config.recorded
        # Many applications migrate when they start, without a job.
        migrates = databases and self.deploys
        backs_up = self.deploys and backup_first.is_due(self.request, self.comparison)
        has_early_work = bool(
            (steps and not self.runs_steps) or data or leftovers or databases or backs_up
        )
        number = (last.number or 0) + 1
        if self.in_place:
            parts = parts[:1] if has_early_work else []
        if inspect.lints or "before" in self.hooks:
            staged = []
        else:
            staged = parts[:1] if has_early_work else parts
        workers = replaced_tasks.restarted(self.comparison) if self.deploys else []
        points = (self.comparison.mount_points if self.deploys else None) or MountPoints()
        shared = (self.comparison.assets if self.deploys else None) or {}
        assets = {config.nodes[node]: work for node, work in shared.items() if node in config.nodes}
        return Prepare(
            workers=workers,
            assets=assets,
            mount_points=points,
            prepares=inspect.inspects
            or bool(self.hooks or self.holds or config.kept or workers or points.leaving or assets)
            or staged != parts
            or has_early_work,
            staged=staged,
            postponed=parts[len(staged) :],
            data=data,
            leftovers=leftovers,
            steps=steps,
            databases=databases,
            restore_point=number if migrates else 0,
            backup=number if backs_up else 0,
            holds={name: asdict(hold) for name, hold in self.holds.items()},
            move=self.move and self._ordered(self.move, steps),
            keeps_before=halt.due_before(config.kept, steps) if self.deploys else 0,
        )

    def _ordered(self, move: Move, steps: list[dict[str, Any]]) -> Move:
        routed, running = self.request.config.cluster.get("routes"), self.request.state.running
        return database_move.ordered(move, self.comparison.compose, steps, routed or (), running)

    def deploy(self, parts: list[str]) -> Deploy:
        request, comparison = self.request, self.comparison
        changes = comparison.plan if self.deploys else {}
        relabelled = [name for name, change in changes.items() if change.get("unjudged")]
        obstacles = {} if self.obstacles.get("harmless") else self.obstacles
        # A file with other update settings, or without finished jobs, is not the stack's own.
        name = "compose.yml" if comparison.handed_over is None else "rollout.json"
        return Deploy(
            clears=bool(relabelled or obstacles),
            relabelled=relabelled,
            obstacles=obstacles,
            file=f"{request.folder}/{name}",
            # A service that gets a login gets new tasks, even if nothing else of it changes.
            registry_auth=bool({"*", *comparison.registries} & set(request.config.registries)),
            in_place=self.in_place,
            parts=parts,
            runs_steps=self.runs_steps,
        )

    def verify(self) -> Verify:
        request, comparison = self.request, self.comparison
        has_canary = self.paced and request.canary_seconds
        existing = [name for name in comparison.services if name in request.state.versions]
        requests = _releases(request) and _has_routes(comparison)
        changed = [*comparison.with_action("new"), *comparison.with_action("changed")]
        smoke = _smoke(request, comparison)
        # What follows these is safe only once Swarm can no longer roll back.
        needs_verdict = self.paced or self.move or self.holds or comparison.with_action("removed")
        return Verify(
            canary_timeout=request.canary_seconds + comparison.first_seconds if has_canary else 0,
            services=existing if request.dry else comparison.services,
            timeout=request.timeout or comparison.seconds_needed,
            # During a move the edge may still serve the maintenance page.
            smoke=smoke | {"edge": None} if smoke and self.move else smoke,
            requests_routes=requests,
            changed=changed if requests else [],
            laptop_ports=laptop_ports(comparison.compose) if requests else {},
            watches=request.config.watch or bool(needs_verdict),
        )

    def finish(self) -> Finish:
        request, comparison, deploys = self.request, self.comparison, self.deploys
        releases = request.purpose is Purpose.RELEASE
        # An interrupted run leaves its old secrets to the next one.
        has_old_secrets = not comparison.deploy_needed and bool(request.old_secrets)
        return Finish(
            spread=comparison.spread if deploys else {},
            paced=self.paced,
            unrecorded_jobs=comparison.unrecorded_jobs if deploys else [],
            leaving=comparison.with_action("removed") if deploys else [],
            prunes=deploys or (releases and has_old_secrets),
            pipeline=request.config.pipeline if releases else 0,
            unlocks=releases and request.locked and "after" not in self.hooks,
        )


def lint_options(request: ReleaseRequest, comparison: Comparison) -> dict[str, Any]:
    """Return the lint's options, as far as they are known without inspecting the nodes."""
    config = request.config
    with_jobs = dict_merge(comparison.compose, {"services": comparison.jobs})
    objects = [*request.secret_names.values(), *request.config_names.values()]
    return {
        "stack": config.name,
        "compose": dict_merge(with_jobs, comparison.pace or {}),
        "strict": config.lint_rules.get("strict", False),
        **({"errors": config.error_rules} if config.error_rules else {}),
        "ignore": config.lint_rules.get("ignore") or {},
        "remarks": [*config.lint_remarks, *comparison.port_findings],
        "client_warnings": comparison.client_warnings,
        "to_come": objects + config.networks,
        "replaced": comparison.obstacles.get("networks", []),
        "ssh_ports": request.ssh_ports,
        "updating": comparison.with_action("changed"),
        "volumes": config.volumes,
        "touched": comparison.touched,
        "hooked": "before" in config.hooks,
        "images": config.image_info,
        "probes": [],
    }


def _lines(request: ReleaseRequest, comparison: Comparison, lint: LintResult) -> list[str]:
    config = request.config
    title = f"Plan for release {config.tag} of the stack {config.name}:"
    lines = [title, *comparison.plan_lines, *lint.room] if comparison.deploy_needed else []
    lines += backup_first.lines(request, comparison)
    return lines + [move.describe() for move in _moves(request, comparison)]


def _moves(request: ReleaseRequest, comparison: Comparison) -> list[Move]:
    return database_move.due(request.config.name, comparison.compose, request.state.running)


def compares_routes(request: ReleaseRequest) -> bool:
    """Return whether a release needs to know how the previous one responds."""
    config = request.config
    has_edge = config.cluster.get("routes") is not None or config.edge or config.recorded
    return _releases(request) and bool(request.state.current and has_edge)


def _releases(request: ReleaseRequest) -> bool:
    is_edge = request.config.name == routes.EDGE
    return request.purpose is Purpose.RELEASE and not (request.dry or is_edge)


def _has_routes(comparison: Comparison) -> bool:
    services = comparison.compose.get("services") or {}
    members = relay.memberships(comparison.compose) if services else {}
    return any(route_labels.rules_of(relay.labels_of(services[name])) for name in members)


def _smoke(request: ReleaseRequest, comparison: Comparison) -> dict[str, Any]:
    # Today's checks may be for code that the scaled release lacks.
    if request.dry or request.config.scaled or not request.smoke:
        return {}
    smoke = {"asked_from": "controller", "inside": [], "nodes": [], **request.smoke}
    if request.config.recorded and comparison.compose:
        # A recorded release may not publish the currently configured port.
        services = compose.parse(comparison.compose).services.values()
        ports = {(port.published, port.protocol) for service in services for port in service.ports}
        smoke["port"] = smoke["port"] if (int(smoke["port"]), "tcp") in ports else 0
    return smoke


def _rejections(request: ReleaseRequest, comparison: Comparison) -> list[str]:
    """Return why the release must not start, whatever the lint finds."""
    config, state = request.config, request.state
    if request.purpose is Purpose.EVALUATE:
        return []
    if rejected := database_move.rejections(config, comparison.compose, state.running):
        return rejected
    if rejected := halt.rejections(config, state.running, comparison.plan):
        return rejected
    if rejected := backup_first.rejections(request, comparison):
        return rejected
    # An interrupted move leaves its own services stopped.
    moved = {name for move in _moves(request, comparison) for name in (move.service, *move.writers)}
    if request.locked and any(
        state.running[n].get("stopped") for n in state.running.keys() - moved
    ):
        return [
            f"The stack {config.name} was stopped while this run waited for its lock, so nothing "
            "of it is released."
        ]
    changes = comparison.plan.items()
    others = [name for name, change in changes if "image" in change.get("reasons", ())]
    if others and config.keep_images and not config.force:
        return [
            f"{', '.join(others)}: what runs is not the image that the stack's files or its last "
            "release name, and this playbook changes no image. Write the right image into the "
            "files (after a rollback they still name the bad one), then run site.yml."
        ]
    if not (request.canary_seconds and comparison.deploy_needed):
        return []
    if comparison.pace is None:
        return [
            "canary: nothing that this release changes has more than one task to update, so there "
            "is no first one to watch. Leave canary=true out."
        ]
    # A response identifies the task that sent it only by its version.
    if state.current and state.current.tag == config.tag:
        return [
            f"canary: {config.tag} runs already, so the canary would respond with the same "
            "version as the old tasks. Give the release a tag of its own (-e tag=…), or leave "
            "canary=true out."
        ]
    return []
