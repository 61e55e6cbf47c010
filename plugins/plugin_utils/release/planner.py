# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare, lint and plan a release on the controller, from the manager's observations."""

from collections.abc import Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from ...module_utils.comparison import cluster as comparison
from ...module_utils.edge import openings, outside
from ...module_utils.edge.isolation import DigestOf, Move
from ...module_utils.engine import observation
from ...module_utils.engine.client import Engine, EngineError, stack_filter
from ...module_utils.engine.manager_tools import Tools
from ...module_utils.images import configs as image_configs
from ...module_utils.lint import cluster as cluster_lint
from ...module_utils.lint import database_images, hidden_code
from ...module_utils.model import private_site
from ...module_utils.model.codec import decode
from ...module_utils.model.references import REFERENCE
from ...module_utils.records import pipelines
from ...module_utils.release import changes, database_move, move_record, outage, values_only
from ...module_utils.release.comparison import Comparison
from ...module_utils.release.config import Purpose, ReleaseRequest, StackConfig
from ...module_utils.release.plan import Inspect, LintResult, ReleasePlan, file_head, lint_options
from ...module_utils.rollout.route_verdict import ACCEPT, DEBUG_RULE
from ...module_utils.stackfile import compose
from ...module_utils.stackfile.compose_values import ComposeError
from ...module_utils.stackfile.gate import Consent
from ...module_utils.stackfile.schedule import Schedule, ScheduleError, is_cronjob
from ...module_utils.volumes import image_volumes
from . import database_passwords, volume_commands
from .remote_manager import RemoteManager, image_request

UNMARKED = (
    "close: the site has no mark, so a recovery would open it again. Write `private: true` into "
    "its definition.yml, or for an instance into its entry of `stacks`."
)


class RejectedError(Exception):
    """The release cannot be planned; the text is for the user."""


@dataclass(frozen=True)
class Planned:
    """`summary` is history.summary, and `lint` is the lint's result if it has run."""

    plan: ReleasePlan
    comparison: Comparison
    summary: dict[str, Any]
    lint: dict[str, Any] | None


class Planner:
    """Its methods raise RejectedError, ComposeError and EngineError.

    `known` are the options of the lint that neither the request nor the comparison has, and the
    comparison's `node_volumes` and `network_mounts`.
    """

    def __init__(
        self, manager: RemoteManager, request: ReleaseRequest, known: Mapping[str, Any]
    ) -> None:
        self._manager, self._request, self._known = manager, request, known
        manager.expect(*_usual_requests(request))
        # The lint reads the relay's image, which no stack file names.
        self._expect_images(service.get("image", "") for service in request.state.running.values())

    def predict(self, text: str, earlier: Engine | None) -> None:
        """Announce the questions of `plan`. `earlier` has the records as preflight saw them."""
        if not self._request.config.is_from_record:
            self._expect_file(text)
        elif earlier:
            # `plan` asks the manager again, and reports the problem.
            with suppress(
                KeyError, EngineError, ComposeError, RejectedError, comparison.NoRecordError
            ):
                options, _lines = _comparison_options(earlier, self._request, text)
                self._expect_file(options.compose_text or "")

    def plan(self, text: str, digest_of: DigestOf) -> Planned:
        """Plan the rendered `text`. The lint waits if the nodes must be inspected first."""
        manager, request, config = self._manager, self._request, self._request.config
        if config.consent is Consent.CLOSE and not config.private:
            raise RejectedError(UNMARKED)
        if not config.is_from_record:
            self._expect_file(text)
        checks_order = request.purpose is Purpose.RELEASE and config.pipeline and not config.force
        if checks_order and (why := pipelines.outdated(manager, config.name, config.pipeline)):
            raise RejectedError(why)
        try:
            options, lines = _comparison_options(manager, request, text)
        except comparison.NoRecordError as error:
            raise RejectedError(str(error)) from error
        if config.is_from_record:
            self._expect_file(options.compose_text or "")
        options = replace(options, node_volumes=self._known.get("node_volumes", ()))
        options = replace(options, network_mounts=self._known.get("network_mounts", {}))
        compared, summary = comparison.compare(manager, options, manager, digest_of)
        if config.values_only:
            compared = database_passwords.with_databases_first(compared)
        if request.purpose is not Purpose.EVALUATE and compared.with_action("new"):
            moved = move_record.recorded(
                config.name, manager.get("/configs"), request.state.running
            )
            if returning := database_move.returns(config, compared.compose, moved):
                raise RejectedError("\n".join(returning))
        if config.consent is Consent.OPEN:
            _reject_unchecked_changes(config.name, compared)
        if lines and not compared.deploy_needed:
            lines.append("Nothing else differs. To go further back, choose one with -e release=N.")
        inspect = Inspect.of(request, compared)
        planned = self._complete(compared, summary, inspect.lints and not inspect.inspects)
        return replace(planned, plan=replace(planned.plan, lines=lines + planned.plan.lines))

    def after_inspection(self, compared: Comparison) -> Planned:
        return self._complete(compared, {}, Inspect.of(self._request, compared).lints)

    def _complete(self, compared: Comparison, summary: dict[str, Any], lints: bool) -> Planned:
        manager, request = self._manager, self._request
        if not lints:
            return Planned(ReleasePlan.of(request, compared), compared, summary, None)
        options = {**lint_options(request, compared), **self._known}
        self._expect_images(one.get("image", "") for one in options["compose"]["services"].values())
        options["remarks"] = [
            *options["remarks"],
            *self._check_new_images(compared, options["compose"]),
            *self._check_openings(options["compose"]),
        ]
        lint = cluster_lint.run(manager, options)
        shortage = outage.read(manager, request.config.name, compared)
        compared = outage.applied(compared, shortage)
        plan = ReleasePlan.of(request, compared, decode(LintResult, lint), shortage)
        return Planned(plan, compared, summary, lint)

    def _check_new_images(
        self, compared: Comparison, with_jobs: Mapping[str, Any]
    ) -> list[dict[str, Any]]:
        """Return the findings about what the new images mean for the services' volumes."""
        document, running = compose.parse(compared.compose), self._request.state.running
        self._expect_changed_files(document.services.values())
        commands_of = partial(volume_commands.commands_of, self._request.config, with_jobs)
        found = [
            *database_images.check_updates(document, running),
            *hidden_code.check(document, self._rebuilt, self._manager.changed_files, commands_of),
        ]
        return [finding.to_json() for finding in found]

    def _check_openings(self, with_jobs: Mapping[str, Any]) -> list[dict[str, str]]:
        """Name what stays open in a closed stack. A rehearsal's files must open nothing."""
        config, is_closed = self._request.config, outside.is_closed(with_jobs)
        if not (is_closed or config.outside is False or config.repeats_jobs):
            return []
        networks = self._manager.get("/networks")
        members = openings.planned_members(config.name, with_jobs, networks)
        if config.repeats_jobs:
            services = self._manager.get("/services")
            found = openings.before_load(config.name, bool(config.outside), members, services)
        else:
            found = openings.in_release(config.name, members)
        return [finding.to_json() for finding in found]

    @property
    def _rebuilt(self) -> Mapping[str, Any]:
        """The running services whose files may be compared. That pulls and creates containers."""
        request = self._request
        acts = request.purpose is Purpose.RELEASE and not (
            request.dry or request.config.is_from_record
        )
        return request.state.running if acts else {}

    def _expect_changed_files(self, services: Iterable[compose.Service]) -> None:
        for asked in filter(None, (hidden_code.question(one, self._rebuilt) for one in services)):
            self._manager.expect_tool(Tools.changed_files, *asked)

    def _expect_file(self, text: str) -> None:
        """Announce the questions about a stack file. The comparison reports its errors."""
        self._manager.expect_tool(Tools.stack_config, text)
        with suppress(ComposeError, ScheduleError):
            document = compose.load(text)
            services = compose.parse(document).services.values()
            if _pulls(self._request) and not self._request.config.is_from_record:
                running = self._request.state.running
                self._manager.expect_pulls(image_configs.likely_pulls(document, running))
                plain = image_volumes.likely_pulls(document, self._request.config.before, running)
                self._manager.expect_pulls(dict.fromkeys(plain, False))
            self._expect_images(service.image for service in services)
            self._expect_changed_files(services)
            for schedule in (
                *map(Schedule.from_definition, self._request.config.schedule.values()),
                *(Schedule.from_cronjob(one.labels) for one in services if is_cronjob(one.labels)),
            ):
                self._manager.expect_tool(Tools.schedule_problem, schedule.when, schedule.timezone)

    def _expect_images(self, images: Iterable[str]) -> None:
        self._manager.expect(*map(image_request, filter(REFERENCE.fullmatch, images)))


def _reject_unchecked_changes(stack: str, compared: Comparison) -> None:
    """Open only what runs, because the checks have seen nothing else. Raises RejectedError."""
    waiting = {
        n: entry for n, entry in compared.plan.items() if changes.changes_more_than_gate(entry)
    }
    if waiting:
        lines = [
            f"The site stays as it is, because {stack} does not run what its files say:",
            *(f"  {line}" for line in changes.lines(waiting)),
            f"Release that first: ansible-playbook rolling_update.yml -e stack={stack}",
        ]
        raise RejectedError("\n".join(lines))


def _reject_debug_page(config: StackConfig, recorded: Mapping[str, Any]) -> None:
    """Keep a rollback from publishing a debug page for the first time. Raises RejectedError."""
    is_accepted = DEBUG_RULE in (config.lint_rules.get("ignore") or ())
    is_public = not private_site.is_private(recorded["redeployable"])
    if recorded["release"].get("debug_page") and is_public and not is_accepted:
        raise RejectedError(
            f"Release {config.recorded} of {config.name} shows a debug page, and the site is open. "
            f"Choose another release. {ACCEPT}"
        )


def _usual_requests(request: ReleaseRequest) -> list[str]:
    """Return what the comparison and the lint read of any stack."""
    mine, get = stack_filter(request.config.name), observation.request
    compared = [
        *observation.snapshot_requests(mine),
        *(get(path, filters=mine) for path in ("/configs", "/networks")),
        *map(get, ("/secrets", "/services", "/networks", "/version")),
    ]
    linted = [
        get("/tasks", filters={"desired-state": ["running"]}),
        get("/networks", filters={"scope": ["swarm"]}),
        *map(get, ("/configs", "/swarm")),
    ]
    return compared if request.purpose is Purpose.EVALUATE else compared + linted


def _pulls(request: ReleaseRequest) -> bool:
    """Return whether the manager may pull images."""
    return request.purpose is Purpose.RELEASE and not request.dry


def _comparison_options(
    engine: Engine, request: ReleaseRequest, text: str
) -> tuple[comparison.Options, list[str]]:
    """Return the options that compare the rendered `text` or a record, and a rollback's lines."""
    config, lines = request.config, []
    stack, jobs = config.name, [] if config.scaled else config.before
    if config.is_from_record:
        today = {"secret_names": request.secret_names, "replicas": request.replicas}
        current = request.state.current
        number = config.recorded or (current.number if current else 0)
        recorded = comparison.read(engine, {"stack": stack, "release": number, **today})
        if config.recorded:
            _reject_debug_page(config, recorded)
        if unreleased := config.scaled.keys() - set(recorded["services"]):
            raise RejectedError(
                f"{', '.join(sorted(unreleased))}: the running release has no such service. "
                f"Release it first: ansible-playbook rolling_update.yml -e stack={stack}"
            )
        body = recorded["redeployable_text"]
        if places := config.values_only:
            document = values_only.applied(recorded["redeployable"], compose.load(text), places)
            body = compose.dump(document)
        lines = recorded.get("newer_images", [])
        if config.recorded and (kept := database_passwords.kept(engine, stack, recorded)):
            body, lines = kept.text, [*lines, kept.line]
        text = file_head(stack) + body
        if secrets := recorded.get("kept_secrets"):
            lines = [*lines, f"secrets that stay as the site opened: {', '.join(secrets)}"]
        # Jobs are no part of a recorded release, unless they were services then.
        jobs = [name for name in jobs if name in recorded["services"]]
    # The first task that leaves the network `edge` gets all requests, so it cannot be a canary.
    if config.is_from_record or request.canary_seconds:
        move = Move.NONE
    else:
        move = Move.ALL if config.is_update else Move.SAFE
    return comparison.Options(
        stack=stack,
        compose_text=text,
        jobs=jobs,
        volumes=config.volumes,
        recreate=config.recreate,
        canary_seconds=request.canary_seconds,
        serial=config.serial,
        before=request.state.versions,
        edge=config.edge,
        move=move,
        restores=config.is_from_record,
        is_rollback=bool(config.recorded),
        is_scale=bool(config.scaled),
        recounted=config.recounted,
        schedule=config.schedule,
        is_preview=config.is_preview,
        encrypts=config.encryption,
        pulls=_pulls(request),
        repeats_jobs=config.repeats_jobs,
        skips_jobs=config.skips_jobs,
        is_marked=config.private,
        consent=config.consent,
        outside=config.outside,
    ), lines
