# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run steps of the role preflight in one task, and decide what the later plays do."""

import os
from collections.abc import Callable, Mapping, Sequence
from enum import StrEnum, auto
from typing import Any

from ansible.errors import AnsibleError, AnsibleOptionsError

from ...module_utils.edge import certificates
from ...module_utils.engine.signatures import CallError
from ...module_utils.model import bundled, registries
from ...module_utils.model.check_names import rejections
from ...module_utils.model.findings import error
from ...module_utils.model.references import login_key
from ...module_utils.model.run import flag
from ...module_utils.nodes import newcomers
from ...module_utils.preflight.context import first_groups, primary_groups, to_wake, work_groups
from ...module_utils.records.rollback import MissingReleaseError
from ..edge.names import EdgeNames
from ..env.request import given_socket
from ..output.advice import as_typed
from ..preflight import checks, recoveries, work_plan
from ..preflight.checks import Preflight, RejectedError
from ..preflight.context import Context
from ..preflight.projects import Projects
from ..release.independence import Traits, are_independent
from ..runtime.controller_calls import Controller
from ..runtime.tags import selects
from ..stackfile.selection import DefinitionError
from . import cluster_plan


class Step(StrEnum):
    VALUES = auto()
    INPUTS = auto()
    INVENTORY = auto()
    AWAKE = auto()
    HOSTS = auto()
    PLAN = auto()
    CREDENTIALS = auto()
    PROTECTIONS = auto()
    WORK = auto()
    GROUPS = auto()
    TOGETHER = auto()


def run_steps(controller: Controller, *, steps: Sequence[Step]) -> Mapping[str, object]:
    """The first step that rejects something fails the task."""
    preflight = Preflight(controller, Context.of(controller))
    try:
        for step in steps:
            if not preflight.ended:
                STEPS[step](preflight)
    except RejectedError as rejection:
        return {**rejection.args[0], "warnings": preflight.warnings}
    except (AnsibleOptionsError, DefinitionError, MissingReleaseError) as problem:
        text = problem.message if isinstance(problem, AnsibleError) else str(problem)
        name = "command-line" if isinstance(problem, MissingReleaseError) else "stack-files"
        raise CallError(*rejections(name, [text])) from None
    result = {"warnings": preflight.warnings}
    if Step.INPUTS in steps:
        # The callbacks minimal and oneline would print the passwords of an environment.
        return {**result, "stacks": preflight.context.stacks, "_ansible_no_log": True}
    variables = {**preflight.variables, **preflight.snapshot()}
    return {**result, **preflight.result, "variables": variables}


def _store_values(preflight: Preflight) -> None:
    """Store the values of `monsterstack env set --deploy`, before anything reads them."""
    if given_socket() is None:
        return
    from . import env_files  # its imports would cost every other run time and memory

    values = preflight.context.values
    if env_files.serve(preflight.controller, values.templar, values.raw).ends_run:
        preflight.reject("command-line", ["--deploy has released nothing."])


def _find_sleeping(preflight: Preflight) -> None:
    """Skip the remaining steps if an engine must first be started or unlocked."""
    context = preflight.context
    if names := to_wake(context.run, context.values, context.hosts):
        preflight.result["groups"] = {name: ["to_wake"] for name in names}
        preflight.ended = True


def _check_hosts(preflight: Preflight) -> None:
    checks.check_hosts(preflight, lambda context: EdgeNames(context).downgrades())


def _plan_cluster(preflight: Preflight) -> None:
    context = preflight.context
    plan = cluster_plan.decide(
        preflight.controller,
        context.values,
        context.run.managers,
        context.run.workers,
        checks.wishes(context),
        os.path.dirname(context.inputs["folder"]),
    )
    preflight.warnings += map(as_typed, plan.pop("warnings", ()))
    if plan.get("failed"):
        raise RejectedError(plan)
    preflight.register(preflight_plan=plan)


def _plan_work(preflight: Preflight) -> None:
    context = preflight.context
    # Before there is a cluster the registry has work anyway.
    exists = context.hosts.plan["exists"]
    roles = [
        role for role in context.values.get("preflight_roles", ()) if exists or role != "registry"
    ]
    work: dict[str, Any] = {}
    if roles:
        preflight.register(**preflight.snapshot())  # the roles' inputs are derived from it
        work = work_plan.make(preflight.controller, roles, preflight.context.values)
    if work.get("failed"):
        raise RejectedError(work)
    preflight.register(preflight_work=work)


def _continues_move(context: Context) -> bool:
    """Return whether a deploy replaces a database, whose move may have stopped services."""
    running = context.hosts.facts(context.hosts.plan["primary"])["stacks"][context.run.stack]
    databases = context.stack.definition.databases.values()
    is_due = any(database.get("replaces") in running["services"] for database in databases)
    return is_due and context.values.get("preflight_operation") == "rolling_update"


def _assign_groups(preflight: Preflight) -> None:
    """Decide which hosts the later plays have.

    `groups` has the groups to join by host, and `locked_groups` those for the time when the cluster
    is locked. `stack_hosts` are the stacks that get a host of their own. A run is `done` if it
    needs neither such hosts nor the lock.
    """
    context = preflight.context
    run, values, hosts = context.run, context.values, context.hosts
    is_stopped = flag(values, "preflight_started") and run.stack in context.cluster.stopped
    if is_stopped and not _continues_move(context):
        text = f"The stack {run.stack} is stopped. Start it first: "
        text += f"ansible-playbook playbooks/start.yml -e stack={run.stack}"
        preflight.reject("stack-stopped", [text])
    if flag(values, "preflight_lint") and not hosts.plan["exists"]:
        return  # without a cluster the lint needs no manager, only the inventory
    work = values["preflight_work"]
    groups, locked = work_groups(values, hosts, work), work_groups(values, hosts, work)
    own = primary_groups(values, hosts, context.cluster, work)
    groups.setdefault(hosts.plan["primary"], []).extend(own)
    if added := _new_hosts(preflight):
        groups[hosts.plan["primary"]].append("edge_names_work")
        preflight.register(preflight_new_hosts=added)
    for name in run.named_nodes if flag(values, "preflight_remove") else ():
        if hosts.facts(name).get("backups"):
            groups.setdefault(name, []).append("leaves_backups")
        if hosts.facts(name).get("job_timer") is not None:
            groups.setdefault(name, []).append("leaves_jobs")
    if flag(values, "preflight_join"):
        facts = {name: hosts.facts(name) for name in run.nodes}
        entrances = () if run.virtual_addresses else hosts.edge
        is_further_run = flag(values, "preflight_recovers")
        for group, names in newcomers.groups(hosts.plan, facts, entrances, is_further_run).items():
            for name in names:
                groups.setdefault(name, []).append(group)
    for name in work.get("turns", ()):
        locked.setdefault(name, []).append("wants_turn")
    stacks = list(context.stacks) if run.several_stacks else []
    released = context.stacks.values() if flag(values, "preflight_stacks") else ()
    if first := bundled.find_first([inputs["folder"] for inputs in released]):
        stacks.sort(key=lambda name: name != first)
        for name, more in first_groups(first, hosts, context.cluster, "has_work" in own).items():
            groups.setdefault(name, []).extend(more)
    stacks = recoveries.in_order(context, stacks)
    projects = Projects(context)
    groups[hosts.plan["primary"]] += ["guest_project"] if projects.is_guest else []
    if records := projects.records():
        groups[hosts.plan["primary"]].append("owners_work")
        preflight.register(preflight_owners=records)
    if commands := projects.backup_commands():
        for name in commands:
            groups.setdefault(name, []).append("backup_commands_work")
        preflight.register(preflight_backup_commands=commands)
    if uneven := projects.uneven_commands():
        for name in context.cluster.present:
            groups.setdefault(name, []).append("guest_commands_work")
        preflight.register(preflight_guest_commands=uneven)
    done = not stacks and "needs_lock" not in (*own, *hosts.groups)
    preflight.result = {
        "groups": groups,
        "locked_groups": locked,
        "stack_hosts": stacks,
        "done": done,
    }


def _new_hosts(preflight: Preflight) -> list[str]:
    """Return the hosts that the edge must get before a release of one other stack."""
    context = preflight.context
    if not flag(context.values, "preflight_routes") or context.run.several_stacks:
        return []
    names = EdgeNames(context)
    try:
        if names.missing:
            preflight.protect("edge-certificates", names.downgrades(names.running_env))
            names.check_given()
    except certificates.CertificateError as problem:
        remedy = "Give each certificate with its own key, and one for the host of every route."
        found = [error("edge_certificates", str(problem), remedy)]
        preflight.reject("edge-certificates", found)
    return names.missing


def _compare_stacks(preflight: Preflight) -> None:
    """Validate the stacks together. `independent` ones may be released at their own speeds."""
    context = preflight.context
    values = context.values
    stacks = list(map(values.of_host, values["ansible_play_hosts"]))
    checks.check_together(
        preflight, {host["stack"]: host["preflight_fits"]["services"] for host in stacks}
    )
    traits = [Traits(**host["preflight_fits"].get("traits", {})) for host in stacks]
    independent = are_independent(
        traits, values["ansible_forks"], context.cluster.stopped, _lacks_login(context)
    )
    starts_jobs = selects("stack", (), values) and not flag(values, "ansible_check_mode")
    preflight.result["independent"] = independent and starts_jobs


def _lacks_login(context: Context) -> bool:
    """Return whether the deploying manager still needs `docker login` for any registry."""
    hosts = context.hosts
    if not hosts.plan["exists"]:
        return False  # the role registry logs in before the releases
    others = registries.read_logins(context.values.get("registries") or [])[0]
    addresses = [context.run.registry, *(login["address"] for login in others)]
    logged_in = hosts.facts(hosts.plan["primary"]).get("logged_in", ())
    return any(login_key(address) not in logged_in for address in addresses)


# In the order of a run.
STEPS: Mapping[Step, Callable[[Preflight], None]] = {
    Step.VALUES: _store_values,
    Step.INPUTS: checks.resolve_inputs,
    Step.INVENTORY: checks.check_inventory,
    Step.AWAKE: _find_sleeping,
    Step.HOSTS: _check_hosts,
    Step.PLAN: _plan_cluster,
    Step.CREDENTIALS: checks.plan_credentials,
    Step.PROTECTIONS: checks.check_protections,
    Step.WORK: _plan_work,
    Step.GROUPS: _assign_groups,
    Step.TOGETHER: _compare_stacks,
}

CALLS = (run_steps,)
