# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The steps of preflight that check a run. Each sees the results of the earlier ones."""

import datetime
import os
import time
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from ansible.module_utils.common.validation import check_type_int, check_type_list, check_type_path

from ...module_utils.backup.archive import lacking
from ...module_utils.credential import plan as credentials
from ...module_utils.edge import certificates
from ...module_utils.model import registries
from ...module_utils.model.check_names import PROTECTING, rejections
from ...module_utils.model.findings import Finding, Level, error
from ...module_utils.model.run import flag
from ...module_utils.nodes.plan_types import Wishes
from ...module_utils.postgres.checks import IN_USE, check_drop, check_removal
from ...module_utils.preflight import conditions
from ...module_utils.release import pins
from ...module_utils.stackfile.definition import FILE, inventory_variable
from ...module_utils.stackfile.relative_mounts import NOT_IMPORTED
from ...module_utils.stackfile.routes import EDGE
from .. import _compat
from ..backup import rehearsal
from ..databases import postgres
from ..output import printing
from ..output.advice import as_typed
from ..release import stack_inputs
from ..release.import_question import CancelledError
from ..release.independence import Traits
from ..runtime.controller_calls import Controller
from ..stackfile.selection import definition_text
from . import (
    credentials_plan,
    env_choice,
    import_choice,
    recoveries,
    replacements,
    stale_clone,
    validation,
)
from .context import OURS, Context, as_variable
from .projects import Projects
from .protections import Protections
from .skip_checks import skip_checks


class RejectedError(Exception):
    """A step has failed; its argument is the task's result."""


@dataclass
class Preflight:
    """What the steps of one task have found so far."""

    controller: Controller
    context: Context
    variables: dict[str, Any] = field(default_factory=dict)  # for the role to store, by name
    result: dict[str, object] = field(default_factory=lambda: {"groups": {}, "done": True})
    warnings: list[str] = field(default_factory=list)
    ended: bool = False  # the remaining steps are skipped

    def register(self, **results: Any) -> None:
        self.variables |= results
        self.context = self.context.beside(**results)

    def snapshot(self) -> dict[str, Any]:
        context = self.context
        return {"__run": as_variable(context.run), "__cluster": as_variable(context.cluster)}

    def reject(self, check: str, reasons: Iterable[Finding | str]) -> None:
        """Print the reasons, and raise RejectedError. The doctor collects them and goes on."""
        raise RejectedError(printing.refuse(self.controller, rejections(check, reasons)))

    def protect(self, check: str, findings: list[Finding]) -> None:
        """Reject the run for these findings, unless `skip_checks` names their check."""
        values = self.context.values
        if findings and check not in skip_checks(values.templar, values.raw):
            self.reject(check, findings)
        self.warnings += [f"{finding.where}: {finding.problem}" for finding in findings]

    def validate(self, request: validation.Request, rejects: bool = True) -> validation.Outcome:
        outcome = validation.check(self.context, request)
        if rejects and outcome.errors:
            self.reject("inventory-variables", outcome.errors)
        self.warnings += map(as_typed, outcome.warnings)
        if self.context.run.force:
            if protecting := [finding for finding in outcome.errors if finding.rule in PROTECTING]:
                self.reject("inventory-variables", protecting)
            self.warnings += [finding.with_rule() for finding in outcome.errors]
        return outcome

    def report_credentials(self, found: dict[str, Any], rejects: bool) -> None:
        """Reject the run for the plan's errors, or move its warnings to the task's result."""
        if rejects and found["errors"]:
            self.reject("credentials", found["errors"])
        self.warnings += map(as_typed, found.pop("warnings"))


def resolve_inputs(preflight: Preflight) -> None:
    stacks, unanswered = env_choice.settled(preflight.controller.display, preflight.context)
    if unanswered:
        preflight.reject("stack-files", unanswered)
    stack_inputs.announce(preflight.controller.display, stacks)
    preflight.register(preflight_inputs={"stacks": stacks})
    # A release knows the running commit by now, and has built nothing yet.
    if stale := stale_clone.check(preflight.controller.display, preflight.context):
        preflight.reject(stale_clone.CHECK, stale)


def check_inventory(preflight: Preflight) -> None:
    context = preflight.context
    run, inputs, values = context.run, context.inputs, context.values
    _logins, login_errors = registries.read_logins(values.get("registries") or [], run.registry)
    if flag(values, "preflight_release"):
        logins, _errors = registries.read_logins(context.logins, "")
        login_errors += registries.check_lasting(logins, time.time())
    file, prefix = f"{inputs['folder']}/{FILE}", f"{run.stack}_"
    errors = [error(**data) for stack in context.stacks.values() for data in stack["errors"]]
    if inputs["errors"] and flag(values, "preflight_lint"):  # the run ends before the lint
        remarks = (Finding.from_json(data) for data in inputs["remarks"])
        preflight.warnings += [
            as_typed(remark.with_rule())
            for remark in remarks
            if remark.level != Level.NOTICE and remark.rule not in _ignored_rules(inputs)
        ]
    # The inputs are older than the facts, so a rehearsal's edge still lists the service acme.
    saved = () if rehearsal.is_on(values) else inputs["backup"]
    request = validation.Request(
        "inventory",
        stack=run.stack,
        compose_variable="" if inputs["unread"] else "__compose_draft",
        services_named={
            f"{file}: before": inputs["before"],
            f"{file}: schedule": list(context.stack.definition.schedule),
            f"{file}: routes": list(inputs["routes"] or ()),
            f"{file}: backup": [volume["service"].removeprefix(prefix) for volume in saved],
        },
        published_ports=run.node_ports,
        data_port=context.cluster.data_port,
        stack_errors=[*errors, *conditions.check_definition(inputs)],
        from_record=flag(values, "preflight_from_record"),
        errors=login_errors,
        conditions=list(_failed_conditions(context)),
        virtual_addresses=run.virtual_addresses,
        edge_nodes=str(context.edge_env.get("NODES") or ""),
        ignore=_ignored_rules(inputs),
        force=run.force,
        stack_folders=[
            f"{values['playbook_dir']}/../stacks",
            os.path.dirname(inputs["folder"]),
        ],
        known_variables=[*map(str, values.get("other_variables") or ()), *inputs["scalable"]],
    )
    preflight.validate(request)


def _failed_conditions(context: Context) -> Iterator[Finding]:
    """Yield a finding for each invalid combination of variables."""
    now = datetime.datetime.now(datetime.UTC)
    values, inputs = context.values, context.inputs
    deploys = bool(values.get("preflight_parts")) or inputs["name"] == EDGE
    deploys = deploys and not flag(values, "preflight_from_record")
    yield from conditions.check_credentials(values, inputs["name"])
    yield from conditions.check_edge_names(values)
    yield from conditions.check_archives(values)
    yield from conditions.check_probing(values, inputs, len(context.stacks))
    yield from conditions.check_stack(values, inputs, _compat.extra_variables())
    if not certificates.HAS_CRYPTOGRAPHY:
        given = ("registry_certificate", "edge_ca_certificate", "edge_certificates")
        for name in filter(values.get, given):
            yield error(name, lacking("certificates", "cryptography"), "")
        return
    yield from conditions.check_certificates(values, now, deploys)
    # A run from the record reads no other stack's files, which may be broken.
    if not context.from_record and conditions.needs_route_names(values, context.edge_env, deploys):
        hosts = context.route_hosts()
        yield from conditions.check_route_names(values, context.edge_env, hosts, now, deploys)


def check_hosts(preflight: Preflight, downgrades: Callable[[Context], list[Finding]]) -> None:
    """`downgrades` finds the certificates that a release of the edge would end."""
    context = preflight.context
    run, inputs, values = context.run, context.inputs, context.values
    _protect_projects(preflight)
    _protect_recovery(preflight)
    releases, lints = flag(values, "preflight_release"), flag(values, "preflight_lint")
    # Check capacity only for a release: lost nodes must not prevent stopping a stack. A
    # recorded release is linted with its plan.
    fits = lints or (releases and not _starts_from_record(context))
    # The inventory may give both as strings, which the role swarm accepts too.
    pool = values.get("swarm_address_pool", ["10.201.0.0/16"])
    size = values.get("swarm_subnet_size")
    request = validation.Request(
        "hosts",
        stack=run.stack,
        compose=context.draft_as_published if fits else None,
        published_ports=run.node_ports,
        guest=Projects(context).is_guest,
        postgres=fits and postgres.is_cluster(inputs),
        route_hosts=inputs["hosts"] if releases else (),
        pins=context.cluster.pins,
        address_pool=() if pool is None else list(map(str, check_type_list(pool))),
        subnet_size=24 if size is None else check_type_int(size),
        ignore=_ignored_rules(inputs),
    )
    outcome = preflight.validate(request, rejects=not (run.force or lints))
    found: dict[str, Any] = {
        "findings": [finding.to_json() for finding in outcome.findings],
        "services": outcome.services,
        "encrypted": outcome.encrypted,
    }
    if fits and "several_stacks" in context.hosts.groups:
        found["traits"] = vars(Traits.of(inputs, context.draft))
    preflight.register(preflight_fits=found)
    _protect_databases(preflight)
    if releases and run.stack == EDGE and not context.from_record:
        preflight.protect("edge-certificates", downgrades(context))
    try:
        import_choice.ask(preflight.controller.display, context)
    except CancelledError as cancelled:
        preflight.reject(NOT_IMPORTED, [str(cancelled)])
    preflight.ended = flag(values, "preflight_restore")  # a backup brings its own plan


def _starts_from_record(context: Context) -> bool:
    seen = (context.hosts.facts(name).get("releases", {}) for name in context.run.managers)
    has_record = any(releases.get(context.run.stack, {}).get("current") for releases in seen)
    scales = flag(context.values, "release_scaled") and bool(context.inputs["files"])
    changes_record = has_record and (scales or flag(context.values, "values_only"))
    return changes_record or flag(context.values, "preflight_from_record")


def _protect_projects(preflight: Preflight) -> None:
    found = Projects(preflight.context).findings()
    if errors := [finding for finding in found if finding.level == Level.ERROR]:
        preflight.reject("project-owner", errors)
    preflight.warnings += [finding.with_rule() for finding in found]


def _protect_recovery(preflight: Preflight) -> None:
    found = [*recoveries.findings(preflight.context), *replacements.findings(preflight.context)]
    if errors := [finding for finding in found if finding.level == Level.ERROR]:
        preflight.reject(recoveries.CHECK, errors)
    preflight.warnings += map(str, found)


def _protect_databases(preflight: Preflight) -> None:
    context = preflight.context
    values, operation = context.values, context.values.get("preflight_operation")
    if operation != "teardown" and (operation != "postgres" or values.get("do") != "drop"):
        return
    seen = (context.hosts.facts(name).get("stacks") for name in context.run.managers)
    stacks: dict[str, Any] = next(filter(None, seen), {})
    if operation == "teardown":
        found = check_removal(context.run.stack, stacks)
    else:
        found = check_drop(str(values.get("on_database")), stacks)
    preflight.protect(IN_USE, found)


def wishes(context: Context) -> Wishes:
    """Return what the playbook asks of the cluster plan."""
    run, values = context.run, context.values
    joins, removes = flag(values, "preflight_join"), flag(values, "preflight_remove")
    replaces = flag(values, "preflight_replace")
    return Wishes(
        pins=[*map(str, context.cluster.pins), *_unread_pins(context)],
        labels=joins or removes,
        remove=run.named_nodes if removes else [],
        replace=run.named_nodes if replaces else [],
        dead=flag(values, "dead"),
        lose_data=values.get("data") == "lost",
        # A real replacement has recorded its nodes by now.
        restores=removes or (replaces and flag(values, "ansible_check_mode")),
        joins=joins,
        guest=bool(Projects(context).is_guest),
        needs_cluster=flag(values, "preflight_cluster"),
        works_on=run.named_nodes if flag(values, "preflight_turns") else None,
        unlocks=flag(values, "preflight_unlock") and flag(values, "ansible_check_mode"),
    )


def _unread_pins(context: Context) -> list[str]:
    """Guess the pins of an unreadable definition from the services' constraints."""
    if not context.inputs["unread"]:
        return []
    seen = (context.hosts.facts(name).get("bound_labels") for name in context.run.managers)
    text = definition_text(Path(context.inputs["folder"]))
    return pins.guessed(context.run.stack, next(filter(None, seen), {}), text)


def plan_credentials(preflight: Preflight) -> None:
    context = preflight.context
    running = context.hosts.facts(context.hosts.plan["primary"]).get("stacks") or {}
    try:
        _check_credentials(preflight)
        releases = flag(context.values, "preflight_release")
        if context.from_record and releases and context.run.stack in running:
            # Evaluate the secrets now, while a rollback can still use the recorded ones.
            _derived = preflight.context.derived_secrets
    except AnsibleError as problem:
        if not context.from_record:
            raise
        stacks = context.resolve(problem=problem.message)
        preflight.register(preflight_inputs={"stacks": stacks})
        preflight.warnings.append(f"{problem.message} This run uses the cluster's record instead.")
        _check_credentials(preflight)


def _check_credentials(preflight: Preflight) -> None:
    context = preflight.context
    run, inputs, values, plan = context.run, context.inputs, context.values, context.hosts.plan
    ending = flag(values, "preflight_ending")
    if ending and inputs["unread"]:
        _protect_secrets(preflight)
    named = (*credentials.VARIABLES.values(), credentials.OTHERS)
    variable = inventory_variable(run.stack, "secrets")
    wanted = credentials.Wanted(
        stack=run.stack,
        secrets=tuple(map(str, inputs["secrets"])),
        renewable=tuple(map(str, inputs["renewable"])),
        managed=run.managed_registry,
        new=flag(values, "new_credentials"),
    )
    request = credentials_plan.Request(
        wanted,
        folder=Path(check_type_path(run.folders.own_credentials)),
        earlier_folder=Path(check_type_path(run.folders.stored_credentials)),
        instance=run.stack != os.path.basename(inputs["folder"]),
        given=[
            *filter(values.get, named),
            *(f"{variable}.{n}" for n in inputs["given_secrets"]),
        ],
        ending=ending,
        cluster_id=plan["cluster_id"] if plan["exists"] else "",
        primary=plan["primary"],
        remarks=list(_remarks(context)),
    )
    found = credentials_plan.make(preflight.controller.loader, context, request)
    # Missing or wrong credentials stop only a teardown, and a playbook that uses them.
    preflight.report_credentials(found, rejects=ending or flag(values, "preflight_credentials"))
    preflight.register(preflight_credentials_plan=found)


def _protect_secrets(preflight: Preflight) -> None:
    """Protect all secrets from a teardown: only the definition names the vital ones."""
    context = preflight.context
    stack = context.run.stack
    stored = context.hosts.facts(context.hosts.plan["primary"]).get("secrets") or ()
    if not credentials.in_swarm({}, stack, stored):
        return
    text = f"without its {FILE}, it is not known which secrets of {stack} exist only in Swarm."
    if flag(context.values, "swarm"):
        remedy = "Nothing was changed. Correct the file, or keep the swarm."
        preflight.reject("stack-files", [f"swarm: {text} {remedy}"])
    remedy = "They all stay. Correct the file and run this again to remove them."
    preflight.warnings.append(f"secrets: {text} {remedy}")


def _remarks(context: Context) -> Iterator[str]:
    """Yield reminders of expiring credentials and of an unfinished rotation."""
    yield from conditions.expiry_remarks(context.values, datetime.datetime.now(datetime.UTC))
    options = {"folder": context.run.folders.credentials, "outgoing": True}
    if outgoing := context.lookup(f"{OURS}credential", *context.inputs["renewable"], **options):
        yield (
            "rotate_secrets.yml did not finish: the old value of "
            f"{', '.join(secret['name'] for secret in outgoing)} is still valid "
            f"({outgoing[0]['file']}). To resume, run: ansible-playbook "
            "playbooks/rotate_secrets.yml"
        )


def check_protections(preflight: Preflight) -> None:
    protections = Protections(preflight.controller.loader, preflight.context)
    found = protections.findings()
    if errors := [finding for finding in found if finding.level == Level.ERROR]:
        preflight.reject("older-checkout", errors)
    preflight.warnings += [f"{finding.where}: {finding.problem}." for finding in found]
    protections.save()


def check_together(preflight: Preflight, services: dict[str, Any]) -> None:
    """Check the stacks against each other; `services` is from `check_hosts`."""
    context = preflight.context
    request = validation.Request(
        "together",
        stacks=services,
        pins=context.cluster.pins,
        ignore=[rule for inputs in context.stacks.values() for rule in _ignored_rules(inputs)],
    )
    preflight.validate(request, rejects=not context.run.force)


def _ignored_rules(inputs: dict[str, Any]) -> list[str]:
    return list(inputs["lint"].get("ignore") or ())
