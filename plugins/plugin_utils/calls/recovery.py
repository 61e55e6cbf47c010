# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide the steps of recover.yml, and start its further runs.

`listed` is a result of _volume_backup_info. `found` has each host's result of _recovery_data, and
`statuses` the hosts' reports on PostgreSQL.
"""

import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

from ansible.errors import AnsibleError

from ...module_utils.backup import restores
from ...module_utils.backup.releases import Release
from ...module_utils.credential.plan import CLUSTER_FILE, REGISTRY
from ...module_utils.engine.calls import Changed
from ...module_utils.engine.git_command import GitError
from ...module_utils.engine.recovery_record import Record
from ...module_utils.engine.signatures import EMPTY, CallError
from ...module_utils.model.api import Api
from ...module_utils.model.codec import decode, encode
from ...module_utils.model.run import flag, names_in
from ...module_utils.recovery import code
from ...module_utils.recovery import data as recovery_data
from ...module_utils.recovery import plan as recovery_plan
from ...module_utils.recovery import report as recovery_report
from ...module_utils.recovery.data import Volume
from ...module_utils.recovery.database import Member, Origin, origin_of
from ...module_utils.recovery.plan import RECOVERY, Plan, RecoveryError, Request, choice_of
from ...module_utils.recovery.report import NOT_RESTORED, RESTORED, Item
from ...module_utils.stackfile.postgres_proxy import POSTGRES
from ...module_utils.stackfile.routes import EDGE
from ...module_utils.volumes import saved_restore
from ...module_utils.volumes.restored_copies import backup_name
from ..databases import postgres
from ..output import printing, questions
from ..preflight import recovered_code, recoveries
from ..preflight.context import Context
from ..preflight.projects import Projects
from ..preflight.skip_checks import RECOVERS
from ..release import returns, stack_reader
from ..release.further_run import FurtherRun
from ..runtime.controller_calls import Controller
from ..stackfile.selection import listed_stacks
from ._refusing import refusing

ERRORS = (AnsibleError, GitError, OSError, RecoveryError, ValueError)
# A further run gets all extra variables of this one, and reads only some of them.
PASSED_ON = ("data", "existing", "from_cluster", "rehearsal", "snapshot", "sources", "without")
AGAIN = "The recovery is not complete. Fix the cause above, and run the same command again."


@dataclass(frozen=True)
class Planned(Plan):
    is_guest: bool = False
    running: Mapping[str, Api] = field(default_factory=dict)  # each stack's last good release
    changed: bool = False


@dataclass(frozen=True)
class Sources:
    stacks: dict[str, Api]  # each stack's encoded Decision


@dataclass(frozen=True)
class BackedUp:
    stacks: list[str]


@dataclass(frozen=True)
class EarlierPostgres:
    is_empty: bool


@dataclass(frozen=True)
class Mounted:
    volumes: list[Volume]
    with_copies: list[str]  # the stacks that have a backup of files outside their volumes


@dataclass(frozen=True)
class Copies:
    hosts: dict[str, list[Api]]  # the volumes that each host restores
    lines: list[str]


@dataclass(frozen=True)
class Summary:
    """The key `recovery` of result.json."""

    rehearsal: bool
    data: list[Item]
    waiting: list[str]


@dataclass(frozen=True)
class Reported:
    recovery: Summary


@refusing(*ERRORS)
def make_plan(controller: Controller, *, states: Sequence[Api]) -> Planned:
    """`states` are the hosts' results of _recovery_state, which a host without a record skips."""
    context = Context.of(controller)
    request = _request(context)
    running = {stack: good for state in states for stack, good in state.get("running", {}).items()}
    plan = recovery_plan.plan(replace(recoveries.swarm_of(context), released=running), request)
    printing.say(controller.display, plan.lines)
    asks = (plan.creates or plan.discards or plan.reopens) and not controller.check_mode
    if asks and questions.is_declined(controller.display, "Continue?"):
        raise CallError("Nothing was changed.")
    return Planned(
        **vars(plan),
        is_guest=request.is_guest,
        running={} if plan.discards else running,
        changed=bool(plan.releases or plan.postgres or plan.takes_over),
    )


@refusing(*ERRORS)
def choose_sources(
    controller: Controller, *, plan: Planned, listed: Api, earlier: Mapping[str, Api] = EMPTY
) -> Sources:
    """A Decision of an `earlier` call stays, if its release does."""
    if "error" in listed:
        return Sources({**earlier})  # the repository is opened with today's settings later
    context = Context.of(controller)
    record, without = recoveries.swarm_of(context).record or Record(), _without(context)
    releases: dict[str, Release | None] = {}
    for stack in (name for name in plan.releases if name not in (EDGE, *without)):
        choice = choice_of(context.values) if stack in plan.restores else record.choice_of(stack)
        if stack in plan.running:
            release: Release | None = decode(Release, plan.running[stack])
        else:
            release = code.release_of_data(listed, stack, choice, POSTGRES not in without)
        if stack not in earlier or earlier[stack]["release"] != (release and encode(release)):
            releases[stack] = release
    typed, may_ask = code.Choice(context.values.get(code.VARIABLE, "")), not controller.check_mode
    try:
        decisions = recovered_code.decide(
            controller.display, context, releases, list(plan.running), typed, may_ask
        )
    except ValueError as problem:
        alone = " To decide for one stack, add -e stack=NAME." if len(releases) > 1 else ""
        raise CallError(f"No data was restored or deleted. {problem}{alone}") from None
    return Sources({**earlier, **{stack: encode(decisions[stack]) for stack in decisions}})


@refusing(*ERRORS)
def set_up_cluster(controller: Controller) -> Changed:
    """Set up engines, swarm and registry. A real recovery inherits the credentials folder."""
    context = Context.of(controller)
    states = {context.hosts.facts(name)["swarm"]["state"] for name in context.run.nodes}
    if states == {"inactive"} and not _is_rehearsal(context):
        Path(context.run.folders.credentials, CLUSTER_FILE).unlink(missing_ok=True)
    # Only later runs find the record, which keeps a rehearsal from production's virtual IP.
    address: dict[str, object] = {"virtual_address": []} if _is_rehearsal(context) else {}
    site = _further_run(context, "site", address, ["--skip-tags=stack,volume_backup"])
    site.perform(controller.display, AGAIN)
    return Changed(True)


@refusing(*ERRORS)
def find_backed_up(controller: Controller, *, plan: Planned, listed: Api) -> BackedUp:
    stacks = {snapshot["stack"] for snapshot in listed["snapshots"]} - {"", REGISTRY, POSTGRES}
    if not stacks and POSTGRES not in Context.of(controller).listed and plan.restores:
        raise CallError(
            "The repository has no snapshot of any stack. Check volume_backup_repository."
        )
    return BackedUp(sorted(stacks))


def judge_earlier_postgres(
    *, record: Record, found: Mapping[str, Api], statuses: Sequence[Api]
) -> EarlierPostgres:
    """Return whether this recovery has created PostgreSQL, and its primary has no database."""
    lists = _database_names(statuses)
    is_unused = [] in lists and not any(lists)
    return EarlierPostgres(is_unused and origin_of(_members(found), record) is Origin.EMPTY)


@refusing(*ERRORS)
def release_postgres(controller: Controller, *, plan: Planned) -> Changed:
    context = Context.of(controller)
    releaser = _Releaser(controller, context, plan, {})
    confirmed = {} if _is_rehearsal(context) else {"data": "lost"}
    if _releases_together(context, plan):
        edge = [EDGE] if EDGE in plan.releases else []
        releaser.release("site", [[POSTGRES, *edge]], confirmed)
    else:
        releaser.release("site", [[POSTGRES]], {"stack": POSTGRES, **confirmed})
    return Changed(True)


@refusing(*ERRORS)
def check_postgres(controller: Controller, *, record: Record, found: Mapping[str, Api]) -> None:
    has_data = origin_of(_members(found), record) in (Origin.RESTORED, Origin.SURVIVED)
    if not has_data and POSTGRES not in _without(Context.of(controller)):
        raise CallError(
            "PostgreSQL has started empty, because its repository has no backup from before "
            "this recovery. If postgres_env.REPOSITORY is wrong, correct it, and run this "
            "again. Only to go on with empty databases, add -e without=postgres."
        )


@refusing(*ERRORS)
def release_stacks(controller: Controller, *, plan: Planned, sources: Mapping[str, Api]) -> Changed:
    context = Context.of(controller)
    releaser, waves = _Releaser(controller, context, plan, sources), plan.waves
    if not _releases_together(context, plan):
        playbook = "rolling_update" if plan.is_guest else "site"
        for stack in (stack for wave in waves for stack in wave):
            releaser.release(playbook, [[stack]], {"stack": stack})
        return Changed(True)
    if plan.postgres and waves[0] == [EDGE]:
        if len(waves) == 1:
            return Changed(False)
        # The edge has come with PostgreSQL, but site.yml prints the URLs only in a run that has it.
        waves = [[EDGE, *waves[1]], *waves[2:]]
    releaser.release("site", waves, {})
    return Changed(True)


@refusing(*ERRORS)
def find_volumes(controller: Controller, *, plan: Planned, listed: Api) -> Mounted:
    volumes = recovery_data.volumes_of(plan.stacks, listed["volumes"], listed["snapshots"])
    saved = {snapshot["volume"] for snapshot in listed["snapshots"]}
    without = _without(Context.of(controller))
    due = [stack for stack in plan.releases if stack not in without]
    return Mounted(volumes, [stack for stack in due if backup_name(stack) in saved])


@refusing(*ERRORS)
def plan_copies(
    controller: Controller, *, stacks: Sequence[str], listed: Api, disks: Mapping[str, Api]
) -> Copies:
    """Choose the snapshots of the files that tasks had outside their volumes."""
    nodes = [restores.Node.of(host, found) for host, found in disks.items()]
    sources = restores.sources_of(listed["snapshots"])
    request = restores.request_of(listed, choice_of(Context.of(controller).values))
    copies = Copies({}, [])
    for stack in stacks:
        # Without a snapshot of the chosen time, the plan has only an error.
        plan = saved_restore.plan_copies(replace(request, stack=stack), nodes, sources)
        copies.lines.extend(plan.lines)
        for host, entries in plan.hosts.items():
            copies.hosts.setdefault(host, []).extend(entries)
    return copies


@refusing(*ERRORS)
def report(
    controller: Controller,
    *,
    record: Record,
    listed: Api,
    volumes: Sequence[Volume],
    found: Mapping[str, Api],
    statuses: Sequence[Api],
    copies: Sequence[str],
) -> Reported:
    """`copies` are the lines of `plan_copies`."""
    snapshots = listed["snapshots"]
    items = recovery_report.items(record, volumes, recovery_data.seen_by_volume(found), snapshots)
    databases = {name for names in _database_names(statuses) for name in names or ()}
    if members := _members(found):
        is_restored = origin_of(members, record) is Origin.RESTORED
        until = max(member.restored_until or 0 for member in members)
        state, at = (RESTORED, until) if is_restored else (NOT_RESTORED, None)
        items.insert(0, Item(POSTGRES, "all databases", state, at))
    running = recoveries.swarm_of(Context.of(controller)).running
    others = recovery_report.waiting(record, running, snapshots, databases)
    printing.say(controller.display, recovery_report.lines(record, items, others, time.time()))
    printing.say(controller.display, copies)
    return Reported(Summary(record.is_rehearsal, items, [*others]))


@dataclass(frozen=True)
class _Releaser:
    controller: Controller
    context: Context
    plan: Plan
    sources: Mapping[str, Api]

    def release(
        self, playbook: str, waves: list[list[str]], variables: Mapping[str, object]
    ) -> None:
        """Release only these stacks. Each gets its data back first, unless it has it."""
        stacks = [stack for wave in waves for stack in wave]
        due = [stack for stack in stacks if stack in self.plan.restores]
        part = {"waves": waves, "restores": due, "choice": choice_of(self.context.values)}
        decided = {stack: decision for stack, decision in self.sources.items() if stack in stacks}
        with recovered_code.provided(self.context, decided) as provided:
            extra = {**variables, RECOVERY: {**part, returns.KEY: provided}}
            _further_run(self.context, playbook, extra).perform(self.controller.display, AGAIN)


def _further_run(
    context: Context, playbook: str, variables: Mapping[str, object], options: Sequence[str] = ()
) -> FurtherRun:
    own = [*PASSED_ON, RECOVERS, RECOVERY, "virtual_address"]
    return FurtherRun(playbook, context.values, {**variables, RECOVERS: True}, own, options)


def _request(context: Context) -> Request:
    values, stacks = context.values, context.listed or [context.run.stack]
    if _is_narrowed(context):
        shared = [name for name in (POSTGRES, EDGE) if name in stacks]
        stacks = list(dict.fromkeys([*shared, context.run.stack]))
    listed = listed_stacks(values.raw, values.templar)
    return Request(
        stacks=stacks,
        is_guest=Projects(context).is_guest,
        has_repository=bool(values.get("volume_backup_repository")),
        postgres=_postgres_repository(context) if POSTGRES in stacks else None,
        is_rehearsal=_is_rehearsal(context),
        discards=values.get("data") == "lost",
        without=_without(context),
        instances=[stack.name for stack in listed if stack.folder != stack.name],
        choice=choice_of(values),
        writes_backups=not flag(values, "volume_backup_read_only"),
    )


def _postgres_repository(context: Context) -> str | None:
    """Return where PostgreSQL restores from, or None for another stack of that name."""
    stack, templar = context.locate(POSTGRES), context.values.templar
    if not postgres.is_cluster(stack):
        return None
    env = stack_reader.of_inventory(templar, POSTGRES, ("env",))[0].get("env", {})
    env = postgres.completed_env(templar, stack, env)
    return str(env.get("REPOSITORY") or env.get("RESTORE_FROM") or "")


def _releases_together(context: Context, plan: Planned) -> bool:
    """Whether one run of site.yml can release several stacks."""
    return len(context.listed) > 1 and not (plan.is_guest or _is_narrowed(context))


def _is_narrowed(context: Context) -> bool:
    return bool(context.listed) and "stack" in context.values


def _is_rehearsal(context: Context) -> bool:
    return flag(context.values, "rehearsal")


def _without(context: Context) -> list[str]:
    return names_in(context.values.get("without", ""))


def _database_names(statuses: Sequence[Api]) -> list[list[str] | None]:
    """Return each host's list, or None if it has reported none."""
    return [(result.get("status") or {}).get("database_names") for result in statuses]


def _members(found: Mapping[str, Api]) -> list[Member]:
    return [Member(**result["postgres"]) for result in found.values() if result["postgres"]]


CALLS = (
    make_plan,
    choose_sources,
    set_up_cluster,
    find_backed_up,
    judge_earlier_postgres,
    release_postgres,
    check_postgres,
    release_stacks,
    find_volumes,
    plan_copies,
    report,
)
