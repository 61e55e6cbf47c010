# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Collect for the doctor what the preflight of site.yml would print or reject."""

import os
from collections.abc import Callable, Iterable, Mapping
from dataclasses import asdict, dataclass, field, replace
from typing import Any

from ansible.errors import AnsibleError

from ...module_utils.comparison import waiting
from ...module_utils.diagnostics import newer_images
from ...module_utils.diagnostics.from_preflight import PLAN, as_stop
from ...module_utils.images import build_contexts
from ...module_utils.images.resolution import changed_sources
from ...module_utils.lint import public_ports
from ...module_utils.model import bundled
from ...module_utils.model.check_names import named
from ...module_utils.model.findings import Finding, Level, error, warning
from ...module_utils.model.registries import check_own_registry
from ...module_utils.nodes.plan import make_plan
from ...module_utils.nodes.plan_types import inventory_hosts
from ...module_utils.results import notifications
from ...module_utils.rollout.route_verdict import DEBUG_RULE
from ...module_utils.stackfile import private_ports
from .. import _compat
from ..images import controller_secrets
from ..output.advice import as_typed
from ..preflight import checks, validation, work_plan
from ..preflight.context import Context
from ..preflight.protections import Protections
from ..runtime.controller_calls import Controller
from ..runtime.vocabulary import COLLECTION
from ..stackfile.selection import content_of, read_all, stack_pins
from .command_line import REGISTRY_VARIABLES
from .preflight import STEPS, Step

# The inputs of preflight in site.yml that decide what it checks.
AS_SITE = {
    f"preflight_{name}": True
    for name in ("stacks", "credentials", "release", "join", "unlock", "routes")
}
# These steps check nothing. Every other one runs here, also one that is added later.
PREPARING = (Step.AWAKE, Step.GROUPS)
# The steps that site.yml repeats for each of several stacks.
OF_EACH_STACK = (Step.INVENTORY, Step.HOSTS, Step.CREDENTIALS)
# The roles that can reject a node's settings.
REJECTING = ("docker_engine",)
ROLE_INPUTS = COLLECTION / "roles/preflight/tasks/steps.yml"
# The doctor's own tasks register these, and preflight must not report them as misspelt.
CHECKUPS = ("swarm_checkup", "swarm_checkup_late")
# Places in a stack file, which several stacks may have under one name.
IN_A_STACK = ("service ", "network ", "secret ", "config ")


@dataclass
class Survey(checks.Preflight):
    """A preflight that collects its findings, and goes on after an error."""

    findings: list[Finding] = field(default_factory=list)
    fits: dict[str, Any] = field(default_factory=dict)  # each stack's services
    images: list[newer_images.KeptImage] = field(default_factory=list)
    debug_pages: dict[str, bool] = field(default_factory=dict)
    unusable: set[str] = field(default_factory=set)  # stacks that fail the check of the inventory

    def reject(self, check: str, reasons: Iterable[Finding | str]) -> None:
        for reason in reasons:
            finding = error("preflight", reason, "") if isinstance(reason, str) else reason
            self.findings.append(as_stop(replace(finding, rule=finding.rule or check)))

    def validate(self, request: validation.Request, rejects: bool = True) -> validation.Outcome:
        del rejects
        request = replace(request, known_variables=[*request.known_variables, *CHECKUPS])
        outcome = validation.check(self.context, request)
        self.findings += outcome.findings
        return outcome

    def report_credentials(self, found: dict[str, Any], rejects: bool) -> None:
        del rejects
        warnings = map(as_typed, found.pop("warnings"))
        self.note("credentials", "credentials", found["errors"], warnings)

    def note(self, where: str, check: str, errors: Iterable[str], warnings: Iterable[str]) -> None:
        self.findings += [error(where, text, "", check) for text in errors]
        self.findings += [warning(where, text, "", check) for text in warnings]


@dataclass(frozen=True)
class Collected:
    findings: list[Finding]
    images: list[newer_images.KeptImage]  # those that stacks keep until a pull
    debug_pages: dict[str, bool]  # whether each stack's definition accepts a debug page


def collect(controller: Controller) -> Collected:
    """Run the steps for every stack, with the variables of the first manager."""
    first = controller.variables["groups"]["managers"][0]
    # In check mode nothing creates or copies a credential.
    variables = _compat.task_variables(controller.task, first) | {"ansible_check_mode": True}
    survey = Survey(controller, Context(controller.loader, controller.templar, variables | AS_SITE))
    _passes(survey, _release_settings)
    for name in STEPS:
        if name in PREPARING:
            continue
        step = OWN_STEPS.get(name) or STEPS[name]
        if name in OF_EACH_STACK:
            _for_each_stack(survey, step)
        elif not _passes(survey, step) and name in (Step.INPUTS, Step.PLAN):
            break  # the later steps need their results
        if name is Step.INVENTORY:
            _for_each_stack(survey, _updates)
    return Collected(list(dict.fromkeys(survey.findings)), survey.images, survey.debug_pages)


def _for_each_stack(survey: Survey, step: Callable[[Survey], None]) -> None:
    whole = survey.context
    for name in [name for name in whole.stacks if name not in survey.unusable]:
        survey.context, known = whole.beside(stack=name), len(survey.findings)
        if not _passes(survey, step) and step is checks.check_inventory:
            survey.unusable.add(name)
        if fits := survey.variables.pop("preflight_fits", None):
            survey.fits[name] = fits["services"]
        survey.findings[known:] = [
            replace(finding, where=f"stack {name}: {finding.where}")
            if finding.where.startswith(IN_A_STACK)
            else finding
            for finding in survey.findings[known:]
        ]
    survey.context = whole


def _passes(survey: Survey, step: Callable[[Survey], None]) -> bool:
    known = len(survey.findings)
    try:
        step(survey)
    # The doctor is needed most when something is broken, and must still report the rest.
    except Exception as problem:
        text = problem.message if isinstance(problem, AnsibleError) else repr(problem)
        name = "stack-files" if step is checks.resolve_inputs else "inventory-variables"
        survey.findings.append(error("preflight", " ".join(text.split()), "", name))
    return all(finding.level != Level.ERROR for finding in survey.findings[known:])


def _release_settings(survey: Survey) -> None:
    """Validate the variables that options.yml checks only before a release."""
    values = survey.context.values
    names = {*REGISTRY_VARIABLES, *notifications.VARIABLES}
    names -= set(values.get("other_variables") or ())
    given = {name: values[name] for name in names if name in values}
    wrong = [notifications.read_receivers(n, given.get(n))[1] for n in notifications.VARIABLES]
    survey.findings += named("inventory-variables", check_own_registry(given), *wrong)


def _updates(survey: Survey) -> None:
    """Report the updates that site.yml would name in the stack's summary, and open ports."""
    context, inputs = survey.context, survey.context.inputs
    stack = inputs["name"]
    survey.debug_pages[stack] = DEBUG_RULE in (context.stack.lint.get("ignore") or ())
    secrets = controller_secrets.paths(context.run)
    survey.findings += build_contexts.check(inputs["build"], inputs["folder"], secrets)
    facts = [context.hosts.facts(name) for name in context.run.nodes]
    stacks: dict[str, Any] = next((host["stacks"] for host in facts if host.get("stacks")), {})
    if stack not in stacks:
        return
    running = stacks[stack]["services"]
    ports = private_ports.find(context.draft, running)
    survey.findings += public_ports.check_exposed(context.draft, ports, public_ports.EXPOSED)
    images = {name: service["image"] for name, service in running.items()}
    if not context.run.loads:  # an archive's images come from no registry
        survey.images += newer_images.kept(inputs, images, facts)
    stale = []
    # Edited sources of the user's own images are no problem of the cluster.
    builds = context.values.get("images_mode", "build") == "build"
    if builds and bundled.describe(stack).reports_stale_images:
        stale = changed_sources(
            inputs["build"],
            images,
            [host.get("sources", {}) for host in facts],
            inputs["folder"],
            inputs["build_args"],
        )
    survey.findings += waiting.findings(stack, stale)


def _cluster_plan(survey: Survey) -> None:
    context = survey.context
    wishes = checks.wishes(context)
    texts, unread = read_all(os.path.dirname(context.inputs["folder"]))
    pins, wrong = stack_pins(texts)
    nodes = {"managers": context.run.managers, "workers": context.run.workers}
    plan = make_plan(inventory_hosts(context.values.raw, nodes), replace(wishes, other_pins=pins))
    plan.notices += [
        f"{name} cannot be read, so its pins are not known." for name in unread + wrong
    ]
    survey.note("swarm", PLAN, plan.errors, plan.notices)
    survey.register(preflight_plan=asdict(plan))


def _protections(survey: Survey) -> None:
    """Warn of what site.yml would reject, which is no fault of the cluster."""
    if not survey.unusable:
        found = Protections(survey.controller.loader, survey.context).findings()
        survey.findings += [
            replace(
                finding,
                level=Level.WARNING,
                problem=finding.problem.replace("this run", "site.yml"),
            )
            for finding in found
            if finding.level != Level.NOTICE
        ]


def _work(survey: Survey) -> None:
    if survey.unusable:
        return
    survey.register(**survey.snapshot())
    inputs = content_of(survey.controller.loader, str(ROLE_INPUTS))[0]["vars"]
    hosts = survey.context.hosts
    kept = []
    for name in survey.context.run.nodes:
        if not hosts.facts(name).get("engine", {}).get("running"):
            continue
        variables = _compat.task_variables(survey.controller.task, name) | inputs | survey.variables
        for needs in (work_plan.needs_of(survey.controller, role, variables) for role in REJECTING):
            for line in needs["refusals"]:
                survey.note(name, "node-settings", [line.removeprefix(f"{name}: ")], ())
            kept += [name] if needs["kept"] else []
    if kept:
        text, _stop, remedy = work_plan.KEPT.partition(". ")
        problem = text.format(", ".join(kept))
        survey.findings.append(warning("engines", problem, remedy, "node-settings"))


def _together(survey: Survey) -> None:
    if len(survey.fits) > 1:
        checks.check_together(survey, survey.fits)


# These replace the steps that would print, write or reject.
OWN_STEPS: Mapping[Step, Callable[[Survey], None]] = {
    Step.PLAN: _cluster_plan,
    Step.PROTECTIONS: _protections,
    Step.WORK: _work,
    Step.TOGETHER: _together,
}

CALLS = (collect,)
