# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""_preflight_steps: see the module of that name for its documentation."""

import datetime
import os
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from types import ModuleType
from typing import Any

from ansible.errors import AnsibleError, AnsibleOptionsError
from ansible.module_utils.common.validation import check_type_int, check_type_list, check_type_path
from ansible.plugins.action import ActionBase

from ..module_utils.backup.archive import lacking
from ..module_utils.credential import plan as credentials
from ..module_utils.edge import certificates
from ..module_utils.model import bundled, registries
from ..module_utils.model.check_names import PROTECTING, rejections
from ..module_utils.model.findings import Finding, Level, error
from ..module_utils.model.references import login_key
from ..module_utils.model.run import flag
from ..module_utils.nodes import newcomers
from ..module_utils.postgres.checks import IN_USE, check_drop, check_removal
from ..module_utils.preflight import conditions
from ..module_utils.preflight.context import first_groups, primary_groups, to_wake, work_groups
from ..module_utils.records.rollback import MissingReleaseError
from ..module_utils.release import pins
from ..module_utils.stackfile.definition import FILE, inventory_variable
from ..module_utils.stackfile.relative_mounts import NOT_IMPORTED
from ..module_utils.stackfile.routes import EDGE
from ..plugin_utils import _compat
from ..plugin_utils.backup import rehearsal
from ..plugin_utils.databases import postgres
from ..plugin_utils.edge.names import EdgeNames
from ..plugin_utils.env.request import given_socket
from ..plugin_utils.output import printing
from ..plugin_utils.output.advice import as_typed
from ..plugin_utils.preflight import (
    credentials_plan,
    env_choice,
    import_choice,
    recoveries,
    replacements,
    stale_clone,
    validation,
    work_plan,
)
from ..plugin_utils.preflight.context import OURS, Context, as_variable
from ..plugin_utils.preflight.projects import Projects
from ..plugin_utils.preflight.protections import Protections
from ..plugin_utils.preflight.skip_checks import skip_checks
from ..plugin_utils.release import stack_inputs
from ..plugin_utils.release.import_question import CancelledError
from ..plugin_utils.release.independence import Traits, are_independent
from ..plugin_utils.runtime.tags import selects
from ..plugin_utils.stackfile.selection import DefinitionError, definition_text
from . import _cluster_plan

SPEC: dict[str, Any] = {"steps": {"type": "list", "elements": "str", "required": True}}


class RejectedError(Exception):
    """A step has failed; its argument is the task's result."""


class ActionModule(ActionBase):
    """Decides on the controller. Each step is a method, and sees the earlier results."""

    _requires_connection = False

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        super().run(tmp, task_vars)
        steps = self._steps()
        _validation, args = self.validate_argument_spec(argument_spec=SPEC)
        self._context = Context(self._loader, self._templar, task_vars or {})
        self._variables: dict[str, Any] = {}
        self._result: dict[str, Any] = {"groups": {}, "done": True}
        self._warnings: list[str] = []
        self._ended = False
        try:
            for step in args["steps"]:
                if not self._ended:
                    steps[step]()
        except RejectedError as rejection:
            return {**rejection.args[0], "warnings": self._warnings}
        except (AnsibleOptionsError, DefinitionError, MissingReleaseError) as problem:
            text = str(getattr(problem, "message", problem))
            name = "command-line" if isinstance(problem, MissingReleaseError) else "stack-files"
            return printing.refuse(self, rejections(name, [text]))
        result = {"changed": False, "warnings": self._warnings}
        if "inputs" in args["steps"]:
            # The callbacks minimal and oneline would print the passwords of an environment.
            return {**result, "stacks": self._context.stacks, "_ansible_no_log": True}
        return {**result, **self._result, "variables": {**self._variables, **self._snapshot()}}

    def _steps(self) -> dict[str, Callable[[], None]]:
        """Return the steps by name, in the order of a run."""
        return {
            "values": self._values,
            "inputs": self._inputs,
            "inventory": self._inventory,
            "awake": self._awake,
            "hosts": self._hosts,
            "plan": self._plan,
            "credentials": self._credentials,
            "protections": self._protections,
            "work": self._work,
            "groups": self._groups,
            "together": self._together,
        }

    def _values(self) -> None:
        """Store the values of `monsterstack env set --deploy`, before anything reads them."""
        if given_socket() is None:
            return
        from . import _env_files  # its imports would cost every other run time and memory

        if self._call(_env_files)["ends_run"]:
            said = rejections("command-line", ["--deploy has released nothing."])
            raise RejectedError(printing.refuse(self, said))

    def _inputs(self) -> None:
        stacks, unanswered = env_choice.settled(self._display, self._context)
        if unanswered:
            raise RejectedError(printing.refuse(self, rejections("stack-files", unanswered)))
        stack_inputs.announce(self._display, stacks)
        self._register(preflight_inputs={"stacks": stacks})
        # A release knows the running commit by now, and has built nothing yet.
        if stale := stale_clone.check(self._display, self._context):
            raise RejectedError(printing.refuse(self, rejections(stale_clone.CHECK, stale)))

    def _inventory(self) -> None:
        context = self._context
        run, inputs, values = context.run, context.inputs, context.values
        _logins, login_errors = registries.read_logins(values.get("registries") or [], run.registry)
        if flag(values, "preflight_release"):
            logins, _errors = registries.read_logins(context.logins, "")
            login_errors += registries.check_lasting(logins, time.time())
        file, prefix = f"{inputs['folder']}/{FILE}", f"{run.stack}_"
        errors = [error(**one) for stack in context.stacks.values() for one in stack["errors"]]
        if inputs["errors"] and flag(values, "preflight_lint"):  # the run ends before the lint
            remarks = (Finding.from_json(one) for one in inputs["remarks"])
            self._warnings += [
                as_typed(one.with_rule())
                for one in remarks
                if one.level != Level.NOTICE and one.rule not in _ignored_rules(inputs)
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
                f"{file}: backup": [one["service"].removeprefix(prefix) for one in saved],
            },
            published_ports=run.node_ports,
            data_port=context.cluster.data_port,
            stack_errors=[*errors, *conditions.check_definition(inputs)],
            from_record=flag(values, "preflight_from_record"),
            errors=login_errors,
            conditions=list(self._failed_conditions()),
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
        self._validate(request)

    def _failed_conditions(self) -> Iterator[Finding]:
        """Yield a finding for each invalid combination of variables."""
        context, now = self._context, datetime.datetime.now(datetime.UTC)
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
        if not context.from_record and conditions.needs_route_names(
            values, context.edge_env, deploys
        ):
            hosts = context.route_hosts()
            yield from conditions.check_route_names(values, context.edge_env, hosts, now, deploys)

    def _awake(self) -> None:
        context = self._context
        if names := to_wake(context.run, context.values, context.hosts):
            self._result["groups"] = {name: ["to_wake"] for name in names}
            self._ended = True

    def _hosts(self) -> None:
        context = self._context
        run, inputs, values = context.run, context.inputs, context.values
        self._protect_projects()
        self._protect_recovery()
        releases, lints = flag(values, "preflight_release"), flag(values, "preflight_lint")
        # Check capacity only for a release: lost nodes must not prevent stopping a stack. A
        # recorded release is linted with its plan.
        fits = lints or (releases and not self._starts_from_record())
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
        outcome = self._validate(request, rejects=not (run.force or lints))
        found: dict[str, Any] = {
            "findings": [finding.to_json() for finding in outcome.findings],
            "services": outcome.services,
            "encrypted": outcome.encrypted,
        }
        if fits and "several_stacks" in context.hosts.groups:
            found["traits"] = vars(Traits.of(inputs, context.draft))
        self._register(preflight_fits=found)
        self._protect_databases()
        if releases and run.stack == EDGE and not context.from_record:
            self._protect("edge-certificates", EdgeNames(context).downgrades())
        try:
            import_choice.ask(self._display, context)
        except CancelledError as cancelled:
            raise RejectedError(
                printing.refuse(self, rejections(NOT_IMPORTED, [str(cancelled)]))
            ) from None
        self._ended = flag(values, "preflight_restore")  # a backup brings its own plan

    def _starts_from_record(self) -> bool:
        context = self._context
        seen = (context.hosts.facts(name).get("releases", {}) for name in context.run.managers)
        has_record = any(one.get(context.run.stack, {}).get("current") for one in seen)
        scales = flag(context.values, "release_scaled") and bool(context.inputs["files"])
        changes_record = has_record and (scales or flag(context.values, "values_only"))
        return changes_record or flag(context.values, "preflight_from_record")

    def _protect_projects(self) -> None:
        found = Projects(self._context).findings()
        if errors := [one for one in found if one.level == Level.ERROR]:
            raise RejectedError(printing.refuse(self, rejections("project-owner", errors)))
        self._warnings += [one.with_rule() for one in found]

    def _protect_recovery(self) -> None:
        found = [*recoveries.findings(self._context), *replacements.findings(self._context)]
        if errors := [one for one in found if one.level == Level.ERROR]:
            raise RejectedError(printing.refuse(self, rejections(recoveries.CHECK, errors)))
        self._warnings += map(str, found)

    def _protect(self, check: str, findings: list[Finding]) -> None:
        """Reject the run for these findings, unless `skip_checks` names their check."""
        values = self._context.values
        if findings and check not in skip_checks(values.templar, values.raw):
            raise RejectedError(printing.refuse(self, rejections(check, findings)))
        self._warnings += [f"{finding.where}: {finding.problem}" for finding in findings]

    def _protect_databases(self) -> None:
        context = self._context
        values, operation = context.values, context.values.get("preflight_operation")
        if operation != "teardown" and (operation != "postgres" or values.get("do") != "drop"):
            return
        seen = (context.hosts.facts(name).get("stacks") for name in context.run.managers)
        stacks: dict[str, Any] = next(filter(None, seen), {})
        if operation == "teardown":
            found = check_removal(context.run.stack, stacks)
        else:
            found = check_drop(str(values.get("on_database")), stacks)
        self._protect(IN_USE, found)

    def _plan(self) -> None:
        context = self._context
        run, values = context.run, context.values
        joins, removes = flag(values, "preflight_join"), flag(values, "preflight_remove")
        replaces = flag(values, "preflight_replace")
        plan = self._call(
            _cluster_plan,
            managers=run.managers,
            workers=run.workers,
            pins=[*context.cluster.pins, *self._unread_pins()],
            stacks_dir=os.path.dirname(context.inputs["folder"]),
            labels=joins or removes,
            remove=run.named_nodes if removes else [],
            replace=run.named_nodes if replaces else [],
            dead=flag(values, "dead"),
            lose_data=values.get("data") == "lost",
            # A real replacement has recorded its nodes by now.
            restores=removes or (replaces and flag(values, "ansible_check_mode")),
            joins=joins,
            guest=Projects(context).is_guest or None,
            needs_cluster=flag(values, "preflight_cluster"),
            works_on=run.named_nodes if flag(values, "preflight_turns") else None,
            unlocks=flag(values, "preflight_unlock") and flag(values, "ansible_check_mode"),
        )
        self._register(preflight_plan=plan)

    def _unread_pins(self) -> list[str]:
        """Guess the pins of an unreadable definition from the services' constraints."""
        context = self._context
        if not context.inputs["unread"]:
            return []
        seen = (context.hosts.facts(name).get("bound_labels") for name in context.run.managers)
        text = definition_text(Path(context.inputs["folder"]))
        return pins.guessed(context.run.stack, next(filter(None, seen), {}), text)

    def _credentials(self) -> None:
        context = self._context
        running = context.hosts.facts(context.hosts.plan["primary"]).get("stacks") or {}
        try:
            self._check_credentials()
            releases = flag(context.values, "preflight_release")
            if context.from_record and releases and context.run.stack in running:
                # Evaluate the secrets now, while a rollback can still use the recorded ones.
                _derived = self._context.derived_secrets
        except AnsibleError as problem:
            if not context.from_record:
                raise
            stacks = context.resolve(problem=problem.message)
            self._register(preflight_inputs={"stacks": stacks})
            self._warnings.append(f"{problem.message} This run uses the cluster's record instead.")
            self._check_credentials()

    def _check_credentials(self) -> None:
        context = self._context
        run, inputs, values, plan = context.run, context.inputs, context.values, context.hosts.plan
        ending = flag(values, "preflight_ending")
        if ending and inputs["unread"]:
            self._protect_secrets()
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
            remarks=list(self._remarks()),
        )
        found = credentials_plan.make(self._loader, context, request)
        # Missing or wrong credentials stop only a teardown, and a playbook that uses them.
        self._report_credentials(found, rejects=ending or flag(values, "preflight_credentials"))
        self._register(preflight_credentials_plan=found)

    def _report_credentials(self, found: dict[str, Any], rejects: bool) -> None:
        """Reject the run for the plan's errors, or move its warnings to the task's result."""
        if rejects and found["errors"]:
            raise RejectedError(printing.refuse(self, rejections("credentials", found["errors"])))
        self._warnings += map(as_typed, found.pop("warnings"))

    def _protect_secrets(self) -> None:
        """Protect all secrets from a teardown: only the definition names the vital ones."""
        context = self._context
        stack = context.run.stack
        stored = context.hosts.facts(context.hosts.plan["primary"]).get("secrets") or ()
        if not credentials.in_swarm({}, stack, stored):
            return
        text = f"without its {FILE}, it is not known which secrets of {stack} exist only in Swarm."
        if flag(context.values, "swarm"):
            remedy = "Nothing was changed. Correct the file, or keep the swarm."
            lines = rejections("stack-files", [f"swarm: {text} {remedy}"])
            raise RejectedError(printing.refuse(self, lines))
        remedy = "They all stay. Correct the file and run this again to remove them."
        self._warnings.append(f"secrets: {text} {remedy}")

    def _remarks(self) -> Iterator[str]:
        """Yield reminders of expiring credentials and of an unfinished rotation."""
        context = self._context
        yield from conditions.expiry_remarks(context.values, datetime.datetime.now(datetime.UTC))
        options = {"folder": context.run.folders.credentials, "outgoing": True}
        if outgoing := context.lookup(f"{OURS}credential", *context.inputs["renewable"], **options):
            yield (
                "rotate_secrets.yml did not finish: the old value of "
                f"{', '.join(one['name'] for one in outgoing)} is still valid "
                f"({outgoing[0]['file']}). To resume, run: ansible-playbook "
                "playbooks/rotate_secrets.yml"
            )

    def _protections(self) -> None:
        protections = Protections(self._loader, self._context)
        found = protections.findings()
        if errors := [one for one in found if one.level == Level.ERROR]:
            raise RejectedError(printing.refuse(self, rejections("older-checkout", errors)))
        self._warnings += [f"{one.where}: {one.problem}." for one in found]
        protections.save()

    def _work(self) -> None:
        context = self._context
        # Before there is a cluster the registry has work anyway.
        exists = context.hosts.plan["exists"]
        roles = [
            one for one in context.values.get("preflight_roles", ()) if exists or one != "registry"
        ]
        work: dict[str, Any] = {}
        if roles:
            self._register(**self._snapshot())  # the roles' inputs are derived from it
            work = work_plan.make(self, roles, self._context.values)
        if work.get("failed"):
            raise RejectedError(work)
        self._register(preflight_work=work)

    def _continues_move(self) -> bool:
        """Return whether a deploy replaces a database, whose move may have stopped services."""
        context = self._context
        running = context.hosts.facts(context.hosts.plan["primary"])["stacks"][context.run.stack]
        databases = context.stack.definition.databases.values()
        is_due = any(one.get("replaces") in running["services"] for one in databases)
        return is_due and context.values.get("preflight_operation") == "rolling_update"

    def _groups(self) -> None:
        context = self._context
        run, values, hosts = context.run, context.values, context.hosts
        is_stopped = flag(values, "preflight_started") and run.stack in context.cluster.stopped
        if is_stopped and not self._continues_move():
            text = f"The stack {run.stack} is stopped. Start it first: "
            text += f"ansible-playbook playbooks/start.yml -e stack={run.stack}"
            raise RejectedError(printing.refuse(self, rejections("stack-stopped", [text])))
        if flag(values, "preflight_lint") and not hosts.plan["exists"]:
            return  # without a cluster the lint needs no manager, only the inventory
        work = values["preflight_work"]
        groups, locked = work_groups(values, hosts, work), work_groups(values, hosts, work)
        own = primary_groups(values, hosts, context.cluster, work)
        groups.setdefault(hosts.plan["primary"], []).extend(own)
        if added := self._new_hosts():
            groups[hosts.plan["primary"]].append("edge_names_work")
            self._register(preflight_new_hosts=added)
        for name in run.named_nodes if flag(values, "preflight_remove") else ():
            if hosts.facts(name).get("backups"):
                groups.setdefault(name, []).append("leaves_backups")
            if hosts.facts(name).get("job_timer") is not None:
                groups.setdefault(name, []).append("leaves_jobs")
        if flag(values, "preflight_join"):
            facts = {name: hosts.facts(name) for name in run.nodes}
            entrances = () if run.virtual_addresses else hosts.edge
            is_further_run = flag(values, "preflight_recovers")
            for group, names in newcomers.groups(
                hosts.plan, facts, entrances, is_further_run
            ).items():
                for name in names:
                    groups.setdefault(name, []).append(group)
        for name in work.get("turns", ()):
            locked.setdefault(name, []).append("wants_turn")
        stacks = list(context.stacks) if run.several_stacks else []
        released = context.stacks.values() if flag(values, "preflight_stacks") else ()
        if first := bundled.find_first([inputs["folder"] for inputs in released]):
            stacks.sort(key=lambda name: name != first)
            for name, more in first_groups(
                first, hosts, context.cluster, "has_work" in own
            ).items():
                groups.setdefault(name, []).extend(more)
        stacks = recoveries.in_order(context, stacks)
        projects = Projects(context)
        groups[hosts.plan["primary"]] += ["guest_project"] if projects.is_guest else []
        if records := projects.records():
            groups[hosts.plan["primary"]].append("owners_work")
            self._register(preflight_owners=records)
        if commands := projects.backup_commands():
            for name in commands:
                groups.setdefault(name, []).append("backup_commands_work")
            self._register(preflight_backup_commands=commands)
        if uneven := projects.uneven_commands():
            for name in context.cluster.present:
                groups.setdefault(name, []).append("guest_commands_work")
            self._register(preflight_guest_commands=uneven)
        done = not stacks and "needs_lock" not in (*own, *hosts.groups)
        self._result = {
            "groups": groups,
            "locked_groups": locked,
            "stack_hosts": stacks,
            "done": done,
        }

    def _new_hosts(self) -> list[str]:
        """Return the hosts that the edge must get before a release of one other stack."""
        context = self._context
        if not flag(context.values, "preflight_routes") or context.run.several_stacks:
            return []
        names = EdgeNames(context)
        try:
            if names.missing:
                self._protect("edge-certificates", names.downgrades(names.running_env))
                names.check_given()
        except certificates.CertificateError as problem:
            remedy = "Give each certificate with its own key, and one for the host of every route."
            found = [error("edge_certificates", str(problem), remedy)]
            raise RejectedError(
                printing.refuse(self, rejections("edge-certificates", found))
            ) from None
        return names.missing

    def _together(self) -> None:
        context = self._context
        values = context.values
        stacks = list(map(values.of_host, values["ansible_play_hosts"]))
        self._validate_together({one["stack"]: one["preflight_fits"]["services"] for one in stacks})
        traits = [Traits(**one["preflight_fits"].get("traits", {})) for one in stacks]
        independent = are_independent(
            traits, values["ansible_forks"], context.cluster.stopped, self._lacks_login()
        )
        starts_jobs = selects("stack", (), values) and not flag(values, "ansible_check_mode")
        self._result["independent"] = independent and starts_jobs

    def _lacks_login(self) -> bool:
        """Return whether the deploying manager still needs `docker login` for any registry."""
        context, hosts = self._context, self._context.hosts
        if not hosts.plan["exists"]:
            return False  # the role registry logs in before the releases
        others = registries.read_logins(context.values.get("registries") or [])[0]
        addresses = [context.run.registry, *(one["address"] for one in others)]
        logged_in = hosts.facts(hosts.plan["primary"]).get("logged_in", ())
        return any(login_key(address) not in logged_in for address in addresses)

    def _validate_together(self, services: dict[str, Any]) -> None:
        """Check the stacks against each other; `services` is from the step `hosts`."""
        context = self._context
        request = validation.Request(
            "together",
            stacks=services,
            pins=context.cluster.pins,
            ignore=[rule for inputs in context.stacks.values() for rule in _ignored_rules(inputs)],
        )
        self._validate(request, rejects=not context.run.force)

    def _validate(self, request: validation.Request, rejects: bool = True) -> validation.Outcome:
        outcome = validation.check(self._context, request)
        if rejects and outcome.errors:
            lines = rejections("inventory-variables", outcome.errors)
            raise RejectedError(printing.refuse(self, lines))
        self._warnings += map(as_typed, outcome.warnings)
        if self._context.run.force:
            if protecting := [finding for finding in outcome.errors if finding.rule in PROTECTING]:
                lines = [finding.with_rule() for finding in protecting]
                raise RejectedError(printing.refuse(self, lines))
            self._warnings += [finding.with_rule() for finding in outcome.errors]
        return outcome

    def _call(self, action: ModuleType, **args: Any) -> dict[str, Any]:
        """Run one of our actions with the options that are not None, and return its result."""
        name = OURS + action.__name__.rpartition(".")[2]
        given = {key: value for key, value in args.items() if value is not None}
        result = _compat.run_action(self, name, given, self._context.values.templar)
        self._warnings += map(as_typed, result.pop("warnings", ()))
        if result.get("failed"):
            raise RejectedError(result)
        return result

    def _register(self, **results: Any) -> None:
        self._variables |= results
        self._context = self._context.beside(**results)

    def _snapshot(self) -> dict[str, Any]:
        context = self._context
        return {"__run": as_variable(context.run), "__cluster": as_variable(context.cluster)}


def _ignored_rules(inputs: dict[str, Any]) -> list[str]:
    return list(inputs["lint"].get("ignore") or ())
