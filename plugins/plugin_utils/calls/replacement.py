# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide what comes back of dead nodes, and start the further runs."""

import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

from ansible.errors import AnsibleError

from ...module_utils.backup.releases import Release
from ...module_utils.engine.calls import Changed
from ...module_utils.engine.git_command import GitError
from ...module_utils.engine.replacement_record import DeadNode, Replacement
from ...module_utils.engine.signatures import CallError
from ...module_utils.model.addresses import reached_at
from ...module_utils.model.api import Api
from ...module_utils.model.check_names import rejections
from ...module_utils.model.codec import decode
from ...module_utils.nodes.plan import make_plan
from ...module_utils.nodes.plan_types import Host, Wishes, inventory_hosts
from ...module_utils.records.history import short_image
from ...module_utils.recovery import code
from ...module_utils.recovery.plan import RECOVERY
from ...module_utils.registry.refill import Image
from ...module_utils.volumes import lost_data, lost_report
from ...module_utils.volumes.lost_data import Homes
from ..output import printing, questions
from ..preflight import recovered_code, replacements
from ..preflight.context import Context
from ..preflight.projects import Projects
from ..preflight.skip_checks import RECOVERS
from ..release import returns
from ..release.further_run import FurtherRun
from ..runtime.controller_calls import Controller
from ._refusing import refusing

ERRORS = (AnsibleError, GitError, OSError, ValueError)
# A further run gets all extra variables of this one, and site.yml does not read these.
PASSED_ON = ("node", "dead", "snapshot", "from_cluster", code.VARIABLE, RECOVERS, RECOVERY)
AGAIN = "Not everything is back yet. Fix the cause above, and run the same command again."
# A further run needs the lock itself, so another run may get it between two steps. Work that has
# begun waits this many seconds for that run.
LOCK_WAIT = 300


@dataclass(frozen=True)
class Work:
    """The run's dead `nodes`. It `is_due` for them, or for earlier ones in the `record`."""

    primary: str
    lister: str  # the host that lists the snapshots
    hosts: list[str]  # those that respond and stay
    nodes: list[DeadNode]
    kept: list[str]  # the volumes that are still on their disks
    record: Replacement
    is_due: bool
    has_loss: bool
    needs_lock: bool
    joins: bool
    lock_wait: int


@dataclass(frozen=True)
class NoWork:
    primary: str = ""
    is_due: bool = False


@dataclass(frozen=True)
class Listing:
    """The result of _volume_backup_info, which a cluster without backups skips."""

    snapshots: Sequence[Api] = ()
    error: str = ""


@dataclass(frozen=True)
class Allowed:
    loss: Replacement


@dataclass(frozen=True)
class Built:
    answers: dict[str, code.Choice]  # by stack
    changed: bool = True


@dataclass(frozen=True)
class Restore:
    existing: str
    onto: dict[str, str]  # the inventory's host for each volume


@dataclass(frozen=True)
class Restores:
    restores: list[Restore]


@dataclass(frozen=True)
class Push:
    """A node's result of _registry_refill, which is skipped while the registry has no node."""

    problems: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class Started:
    services: dict[str, list[str]]  # their short names by stack


@refusing(*ERRORS)
def find_reinstalled(controller: Controller) -> Work | NoWork:
    """Find the nodes of reinstalled machines, before site.yml changes anything."""
    context, hosts = Context.of(controller), _inventory(controller)
    if Projects(context).is_guest:
        return NoWork()  # site.yml names the project that owns the nodes
    pins, named = list(context.cluster.pins), context.run.named_nodes
    plan = make_plan(hosts, Wishes(pins=pins, replace=named, restores=True))
    if plan.errors:
        raise CallError(*rejections("cluster-plan", plan.errors))
    work = _work(context, hosts, str(plan.primary), plan.replace, is_replaced=True)
    disks = (context.hosts.facts(node.name).get("volumes") or () for node in work.nodes)
    return replace(work, kept=sorted({volume for volumes in disks for volume in volumes}))


@refusing(*ERRORS)
def find_dead(controller: Controller) -> Work:
    """Find the dead ones among the nodes that preflight plans to remove."""
    context = Context.of(controller)
    plan, named = context.hosts.plan, context.run.named_nodes
    dead = [entry for entry in plan["remove"] if not entry["alive"]]
    work = _work(context, _inventory(controller), plan["primary"], dead, is_replaced=False)
    return replace(work, hosts=[name for name in context.cluster.present if name not in named])


def _work(
    context: Context, hosts: Sequence[Host], primary: str, dead: Sequence[Api], is_replaced: bool
) -> Work:
    facts = context.hosts.facts
    addresses = {node["id"]: node["addr"] for node in facts(primary)["swarm"]["nodes"]}
    nodes = [
        DeadNode(entry["name"], entry["id"], addresses[entry["id"]], is_replaced) for entry in dead
    ]
    record = replacements.record_of(context)
    is_named = any(node.name in context.run.named_nodes for node in record.nodes)
    # A half-replaced manager may be the primary, and has no backup program yet.
    able = (host.name for host in hosts if host.member and facts(host.name).get("backups"))
    return Work(
        primary=primary,
        lister=next(able, primary),
        hosts=[host.name for host in hosts if host.usable],
        nodes=nodes,
        kept=[],
        record=record,
        is_due=bool(nodes) or is_named,
        has_loss=bool(nodes or record.undecided),
        needs_lock=bool(nodes or record.undecided) or not record.is_back,
        joins=is_replaced,
        lock_wait=_lock_wait(context),
    )


@refusing(*ERRORS)
def consent(controller: Controller, *, loss: Replacement, listed: Listing) -> Allowed:
    """Return the loss with its backups, if the user has allowed all that starts empty."""
    context, display = Context.of(controller), controller.display
    loss = replace(loss, data=lost_data.with_backups(loss.data, listed.snapshots))
    loss = replace(loss, lacks_images=loss.lacks_images and context.run.managed_registry)
    printing.say(display, lost_report.announcement(loss, listed.snapshots, time.time()))
    gives_up = context.values.get("data") == "lost"
    # A reinstalled disk is empty anyway, but a node that is to be removed may still come back.
    if listed.error and not gives_up and all(node.is_replaced for node in loss.nodes):
        printing.say(display, lost_report.postponement(loss.data, listed.error))
        return Allowed(replace(loss, data=lost_data.postponed(loss.data)))
    danger = lost_report.danger(loss.data, listed.error)
    printing.say(display, danger)
    is_allowed, may_ask = not danger or gives_up, not controller.check_mode
    if not (is_allowed or (may_ask and questions.is_confirmed(display, "Continue?"))):
        names = ", ".join(item.name for item in loss.data if not item.has_backup)
        text = (
            f"no backup of {names} can be restored, so nothing was changed. Only to give that "
            "data up, run the same command again with -e data=lost added."
        )
        raise CallError(*rejections("cluster-plan", [text]))
    return Allowed(loss)


@refusing(*ERRORS)
def join(controller: Controller, *, record: Replacement) -> Changed:
    """Set up the engine, the swarm, the registry and the backups, and release nothing."""
    # Setting up the backups fails while their repository is down, so it waits unless needed.
    restores = any(item.has_backup for item in record.data) and not record.undecided
    tags = f"--skip-tags={'stack' if restores else 'stack,volume_backup'}"
    _site(Context.of(controller), tags, {}).perform(controller.display, AGAIN)
    return Changed(True)


@refusing(*ERRORS)
def build(
    controller: Controller,
    *,
    images: Sequence[Image],
    releases: Sequence[Api],
    sources: str,
    answers: Mapping[str, code.Choice],
) -> Built | None:
    """Build only the stacks that lack an image. Another project has to build its own.

    `answers` are those for an earlier build of this run.
    """
    context, display = Context.of(controller), controller.display
    is_narrowed = "stack" in context.values
    ours = [context.run.stack] if is_narrowed or not context.listed else context.listed
    running = [decode(Release, record) for record in releases]
    if not (due := [release for release in running if release.stack in ours]):
        return None
    names = ", ".join(short_image(image.reference) for image in images)
    printing.say(display, f"No node has {names}, so it has to be built again.")
    typed = code.Choice(sources)
    decided, choices = recovered_code.for_rebuilds(display, context, due, typed, answers)
    with recovered_code.provided(context, decided) as provided:
        part = {"waves": [[release.stack for release in due]], returns.KEY: provided}
        _site(context, "--tags=images", {RECOVERY: part}).perform(display, AGAIN)
    return Built(choices)


@refusing(*ERRORS)
def plan_restores(
    controller: Controller, *, record: Replacement, homes: Homes, hosts: Sequence[str]
) -> Restores:
    facts = Context.of(controller).hosts.facts
    by_hostname = {facts(name).get("hostname"): name for name in hosts}
    is_replaced = any(node.is_replaced for node in record.nodes)
    restores: dict[str, dict[str, str]] = {}
    for item in record.data:
        if item.has_backup and (hostname := homes.onto.get(item.name)):
            if hostname not in by_hostname:
                raise CallError(
                    f"{item.name} belongs on {hostname}, which was not reached. {AGAIN}"
                )
            # A folder may have survived on another disk. A volume here is an older copy.
            existing = "keep" if item.is_folder and is_replaced else "replace"
            restores.setdefault(existing, {})[item.name] = by_hostname[hostname]
    return Restores([Restore(existing, onto) for existing, onto in restores.items()])


def check(
    controller: Controller,
    *,
    record: Replacement,
    homes: Homes,
    lost: Sequence[Image],
    pushes: Sequence[Push],
) -> Started:
    """Report what is not back."""
    if record.lacks_images:
        raise CallError(
            "The registry gets its images once all dead nodes have left the swarm. "
            f"Continue with: {record.command}"
        )
    problems = {reference: why for push in pushes for reference, why in push.problems.items()}
    lines = [lost_report.lost_image(image, problems.get(image.reference, "")) for image in lost]
    printing.say(controller.display, lines)
    if homes.waiting:
        raise CallError(lost_report.waiting(record, homes.waiting))
    # A stack that lacks an image is another project's, which has to deploy it.
    lacking = {image.stack for image in lost if image.build_tags}
    services: dict[str, list[str]] = {}
    for item in record.data:
        own = [name for name in item.services if name.startswith(f"{item.stack}_")]
        if item.stack not in lacking and (started := set(own) & set(homes.starting)):
            short = {name.removeprefix(f"{item.stack}_") for name in started}
            services[item.stack] = sorted({*services.get(item.stack, ()), *short})
    return Started(services)


@refusing(*ERRORS)
def report(controller: Controller, *, record: Replacement) -> Mapping[str, object]:
    """Print the age of the data, and the DNS records to change."""
    context = Context.of(controller)
    names = [] if context.run.virtual_addresses else _route_hosts(context)
    addresses = {
        host.name: (reached_at(host.name, context.hosts.variables[host.name]), host.address)
        for host in _inventory(controller)
        if host.name in context.hosts.edge
    }
    lines = [*lost_report.ages(record, time.time()), *lost_report.dns(record, names, addresses)]
    return {**printing.say(controller.display, lines), "ages": record.ages}


def _route_hosts(context: Context) -> list[str]:
    try:
        return list(dict.fromkeys(context.route_hosts()))
    except AnsibleError:  # a stack's files are broken, which a removal does not mind
        return ["the site"]


def _inventory(controller: Controller) -> Sequence[Host]:
    return inventory_hosts(controller.variables, {"managers": None, "workers": None})


def _site(context: Context, tags: str, variables: Mapping[str, object]) -> FurtherRun:
    extra = {**variables, RECOVERS: True, "dead": False, "lock_wait": _lock_wait(context)}
    return FurtherRun("site", context.values, extra, PASSED_ON, [tags])


def _lock_wait(context: Context) -> int:
    return max(context.run.lock_wait, LOCK_WAIT)


CALLS = (find_reinstalled, find_dead, consent, join, build, plan_restores, check, report)
