# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_preflight_report: see the module of that name for its documentation."""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import asdict, fields, replace
from types import ModuleType
from typing import Any

from ansible.errors import AnsibleError

from ..module_utils.comparison import waiting
from ..module_utils.diagnostics import newer_images
from ..module_utils.diagnostics.from_preflight import PLAN
from ..module_utils.images import build_contexts
from ..module_utils.images.resolution import changed_sources
from ..module_utils.lint import public_ports
from ..module_utils.model import bundled
from ..module_utils.model.check_names import named
from ..module_utils.model.findings import Finding, Level, error, warning
from ..module_utils.model.registries import check_own_registry
from ..module_utils.nodes.plan import make_plan
from ..module_utils.nodes.plan_types import Wishes, inventory_hosts
from ..module_utils.results import notifications
from ..module_utils.rollout.route_verdict import DEBUG_RULE
from ..module_utils.stackfile import private_ports
from ..plugin_utils import _compat
from ..plugin_utils.images import controller_secrets
from ..plugin_utils.output.advice import as_typed
from ..plugin_utils.preflight import validation, work_plan
from ..plugin_utils.preflight.context import Context
from ..plugin_utils.preflight.protections import Protections
from ..plugin_utils.runtime.vocabulary import COLLECTION
from ..plugin_utils.stackfile.selection import content_of, read_all, stack_pins
from . import _cluster_plan, _preflight_steps
from ._command_line import REGISTRY_VARIABLES

# The inputs of preflight in site.yml that decide what it checks.
AS_SITE = {
    f"preflight_{name}": True
    for name in ("stacks", "credentials", "release", "join", "unlock", "routes")
}
# These steps check nothing. Every other one runs here, also one that is added later.
PREPARING = ("awake", "groups")
# The steps that site.yml repeats for each of several stacks.
OF_EACH_STACK = ("inventory", "hosts", "credentials")
# The roles that can reject a node's settings.
REJECTING = ("docker_engine",)
ROLE_INPUTS = COLLECTION / "roles/preflight/tasks/steps.yml"
# The doctor's own tasks register these, and preflight must not report them as misspelt.
CHECKUPS = ("swarm_checkup", "swarm_checkup_late")
# Places in a stack file, which several stacks may have under one name.
IN_A_STACK = ("service ", "network ", "secret ", "config ")
SPEC: dict[str, Any] = {}


class ActionModule(_preflight_steps.ActionModule):
    """Runs the steps of site.yml's preflight, and collects what they would print or reject."""

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        del tmp
        self.validate_argument_spec(argument_spec=SPEC)
        first = (task_vars or {})["groups"]["managers"][0]
        # In check mode nothing creates or copies a credential.
        variables = _compat.task_variables(self._task, first) | {"ansible_check_mode": True}
        self._context = Context(self._loader, self._templar, variables | AS_SITE)
        self._variables, self._warnings = {}, []
        self._findings: list[Finding] = []
        self._fits: dict[str, Any] = {}
        self._images: list[newer_images.KeptImage] = []
        self._debug_pages: dict[str, bool] = {}
        self._unusable: set[str] = set()
        self._passes(self._release_settings)
        for name, step in self._steps().items():
            if name in PREPARING:
                continue
            if name in OF_EACH_STACK:
                self._for_each_stack(step)
            elif not self._passes(step) and name in ("inputs", "plan"):
                break  # the later steps need their results
            if name == "inventory":
                self._for_each_stack(self._updates)
        findings = [finding.to_json() for finding in dict.fromkeys(self._findings)]
        return {
            "changed": False,
            "findings": findings,
            "images": list(map(asdict, self._images)),
            "debug_pages": self._debug_pages,
        }

    def _for_each_stack(self, step: Callable[[], None]) -> None:
        whole = self._context
        for name in [name for name in whole.stacks if name not in self._unusable]:
            self._context, known = whole.beside(stack=name), len(self._findings)
            if not self._passes(step) and step == self._inventory:
                self._unusable.add(name)
            if fits := self._variables.pop("preflight_fits", None):
                self._fits[name] = fits["services"]
            self._findings[known:] = [
                replace(finding, where=f"stack {name}: {finding.where}")
                if finding.where.startswith(IN_A_STACK)
                else finding
                for finding in self._findings[known:]
            ]
        self._context = whole

    def _passes(self, step: Callable[[], None]) -> bool:
        known = len(self._findings)
        try:
            step()
        # The doctor is needed most when something is broken, and must still report the rest.
        except Exception as problem:
            text = problem.message if isinstance(problem, AnsibleError) else repr(problem)
            name = "stack-files" if step == self._inputs else "inventory-variables"
            self._findings.append(error("preflight", " ".join(text.split()), "", name))
        return all(one.level != Level.ERROR for one in self._findings[known:])

    def _call(self, action: ModuleType, **args: Any) -> dict[str, Any]:
        if action is _cluster_plan:
            return self._cluster_plan(args)
        return super()._call(action, **args)

    def _validate(self, request: validation.Request, rejects: bool = True) -> validation.Outcome:
        del rejects
        request = replace(request, known_variables=[*request.known_variables, *CHECKUPS])
        outcome = validation.check(self._context, request)
        self._findings += outcome.findings
        return outcome

    def _report_credentials(self, found: dict[str, Any], rejects: bool) -> None:
        del rejects
        warnings = map(as_typed, found.pop("warnings"))
        self._note("credentials", "credentials", found["errors"], warnings)

    def _release_settings(self) -> None:
        """Validate the variables that options.yml checks only before a release."""
        values = self._context.values
        names = {*REGISTRY_VARIABLES, *notifications.VARIABLES}
        names -= set(values.get("other_variables") or ())
        given = {name: values[name] for name in names if name in values}
        wrong = [notifications.read_receivers(n, given.get(n))[1] for n in notifications.VARIABLES]
        self._findings += named("inventory-variables", check_own_registry(given), *wrong)

    def _updates(self) -> None:
        """Report the updates that site.yml would name in the stack's summary, and open ports."""
        context, inputs = self._context, self._context.inputs
        stack = inputs["name"]
        self._debug_pages[stack] = DEBUG_RULE in (context.stack.lint.get("ignore") or ())
        secrets = controller_secrets.paths(context.run)
        self._findings += build_contexts.check(inputs["build"], inputs["folder"], secrets)
        facts = [context.hosts.facts(name) for name in context.run.nodes]
        stacks: dict[str, Any] = next((one["stacks"] for one in facts if one.get("stacks")), {})
        if stack not in stacks:
            return
        running = stacks[stack]["services"]
        ports = private_ports.find(context.draft, running)
        self._findings += public_ports.check_exposed(context.draft, ports, public_ports.EXPOSED)
        images = {name: service["image"] for name, service in running.items()}
        if not context.run.loads:  # an archive's images come from no registry
            self._images += newer_images.kept(inputs, images, facts)
        stale = []
        # Edited sources of the user's own images are no problem of the cluster.
        builds = context.values.get("images_mode", "build") == "build"
        if builds and bundled.describe(stack).reports_stale_images:
            stale = changed_sources(
                inputs["build"],
                images,
                [one.get("sources", {}) for one in facts],
                inputs["folder"],
                inputs["build_args"],
            )
        self._findings += waiting.findings(stack, stale)

    def _cluster_plan(self, args: Mapping[str, Any]) -> dict[str, Any]:
        """Make the cluster plan directly, because its action would print a rejection."""
        given = {one.name: args[one.name] for one in fields(Wishes) if one.name in args}
        texts, unread = read_all(args["stacks_dir"])
        pins, wrong = stack_pins(texts)
        hosts = inventory_hosts(self._context.values.raw, args)
        plan = make_plan(hosts, Wishes(**given, other_pins=pins))
        plan.notices += [
            f"{one} cannot be read, so its pins are not known." for one in unread + wrong
        ]
        self._note("swarm", PLAN, plan.errors, plan.notices)
        return asdict(plan)

    def _protections(self) -> None:
        """Warn of what site.yml would reject, which is no fault of the cluster."""
        if not self._unusable:
            found = Protections(self._loader, self._context).findings()
            self._findings += [
                replace(
                    one, level=Level.WARNING, problem=one.problem.replace("this run", "site.yml")
                )
                for one in found
                if one.level != Level.NOTICE
            ]

    def _work(self) -> None:
        if self._unusable:
            return
        self._register(**self._snapshot())
        inputs = content_of(self._loader, str(ROLE_INPUTS))[0]["vars"]
        hosts = self._context.hosts
        kept = []
        for name in self._context.run.nodes:
            if not hosts.facts(name).get("engine", {}).get("running"):
                continue
            variables = _compat.task_variables(self._task, name) | inputs | self._variables
            for needs in (work_plan.needs_of(self, role, variables) for role in REJECTING):
                for line in needs["refusals"]:
                    self._note(name, "node-settings", [line.removeprefix(f"{name}: ")], ())
                kept += [name] if needs["kept"] else []
        if kept:
            text, _stop, remedy = work_plan.KEPT.partition(". ")
            problem = text.format(", ".join(kept))
            self._findings.append(warning("engines", problem, remedy, "node-settings"))

    def _together(self) -> None:
        if len(self._fits) > 1:
            self._validate_together(self._fits)

    def _note(self, where: str, check: str, errors: Iterable[str], warnings: Iterable[str]) -> None:
        self._findings += [error(where, text, "", check) for text in errors]
        self._findings += [warning(where, text, "", check) for text in warnings]
