# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide what a run of recover.yml has left to do, and which releases must wait for it."""

from __future__ import annotations

import shlex
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace

from ..credential.plan import REGISTRY
from ..engine.recovery_record import Record
from ..model.api import Api
from ..model.text import did_you_mean
from ..stackfile.postgres_proxy import POSTGRES
from ..stackfile.routes import EDGE

COMMAND = "ansible-playbook playbooks/recover.yml"
SECRETS = (
    "This is a rehearsal. The applications have production's secrets, so they reach no outside "
    "address, unless their entries in `stacks` have `outside: true`. Each release names the "
    "services that a port or a shared network leaves open."
)
LIMITS = (
    "This swarm only reads the backups, runs no scheduled jobs, sends no alerts, and orders no "
    "certificates."
)
TAKES_OVER = (
    "This swarm takes over the backups. If the old server still runs, whatever it accepts after "
    "its last backup is lost."
)
RECOVERY = "stack_recovery"  # the input of the role stack that tells a further run its part
SOURCES = ("snapshot", "from_cluster")
CHOOSING = (*SOURCES, "existing")
WAKE = "ansible-playbook site.yml --skip-tags stack,volume_backup"
RESTORE = "ansible-playbook playbooks/volume_restore.yml"


class RecoveryError(Exception):
    """The recovery must not start; the message is for the user."""


@dataclass(frozen=True)
class Swarm:
    """`running` are the stacks with services, without the registry and placeholders. Those in
    `released` have had a good release here.

    The nodes in `unread` are in a swarm whose services no manager has listed. Those in `read_only`
    have the backup program without its timers.
    """

    record: Record | None = None
    running: Collection[str] = ()
    released: Collection[str] = ()
    unread: Sequence[str] = ()
    read_only: Sequence[str] = ()

    @classmethod
    def of(cls, facts: Api) -> Swarm:
        """Read a manager's result of host_info."""
        fact = facts.get("recovery") or {}
        running = [
            stack
            for stack, body in (facts.get("stacks") or {}).items()
            if stack not in ("", REGISTRY)
            if {f"{stack}_{name}" for name in body["services"]} - {*fact.get("placeholders", ())}
        ]
        return cls(Record.of(fact) if fact else None, sorted(running))

    @classmethod
    def of_nodes(cls, nodes: Mapping[str, Api]) -> Swarm:
        """Read all nodes' results of host_info, with the managers first."""
        listing = next((facts for facts in nodes.values() if "ports" in facts), {})
        states = {name: facts.get("swarm", {}).get("state") for name, facts in nodes.items()}
        members = [name for name, state in states.items() if state not in (None, "inactive")]
        read_only = [
            name
            for name, facts in nodes.items()
            if (facts.get("protections") or {}).get("volume_backup_read_only", {}).get("value")
        ]
        return replace(cls.of(listing), unread=[] if listing else members, read_only=read_only)

    def obstacle(self, stack: str) -> str:
        """Return why a stack must not be released now, or an empty text."""
        is_early = self.record and self.record.awaits_data(stack) and stack not in self.running
        return "its data is not back yet, so it would start empty" if is_early else ""


@dataclass(frozen=True)
class Request:
    """A project's `stacks` and the extra variables. `postgres` is the repository of the bundled
    PostgreSQL, or None if the project does not list it.

    `instances` are further instances of a stack, such as staging. `choice` is from `choice_of`.
    """

    stacks: Sequence[str]
    is_guest: bool = False
    has_repository: bool = True
    postgres: str | None = None
    is_rehearsal: bool = False
    discards: bool = False
    without: Collection[str] = ()
    instances: Collection[str] = ()
    choice: Mapping[str, str] = field(default_factory=dict)
    writes_backups: bool = True


@dataclass(frozen=True)
class Plan:
    """The work, in this order. `stacks` are all of the project's, without PostgreSQL."""

    stacks: list[str]
    lines: list[str]
    creates: bool = False  # the cluster and the record
    discards: bool = False  # the stacks and volumes of a rehearsal
    reopens: list[str] = field(default_factory=list)  # they get other snapshots than before
    opens: bool = False  # the repository, for reading
    retries_postgres: bool = False  # an earlier attempt may have left an empty one
    postgres: bool = False
    takes_over: bool = False
    restores: list[str] = field(default_factory=list)  # as a part of their releases
    releases: list[str] = field(default_factory=list)
    waves: list[list[str]] = field(default_factory=list)  # the releases, one group after the other


def choice_of(variables: Mapping[str, object]) -> dict[str, str]:
    """Return the extra variables that choose the data, without those that have their defaults."""
    given = {name: str(variables.get(name) or "") for name in CHOOSING}
    return {name: text for name, text in given.items() if text not in ("", "latest")}


def plan(swarm: Swarm, request: Request) -> Plan:
    """Raises RecoveryError."""
    _check_swarm(swarm, request)
    _check_request(request)
    discards = bool(swarm.record and swarm.record.is_rehearsal and request.discards)
    swarm = Swarm(Record()) if discards else swarm
    record = swarm.record or Record()
    # Never touch a stack that somebody has deployed in another way.
    foreign = set(swarm.running) - set(record.ready)
    shared = (POSTGRES, EDGE) if request.is_guest else (POSTGRES,) * (request.postgres is not None)
    stacks = [name for name in request.stacks if name not in shared]
    releases = [name for name in stacks if name not in (*record.done, *foreign)]
    has_postgres = request.postgres is not None and not request.is_guest
    postgres = has_postgres and POSTGRES not in record.done
    has_work = bool(releases or postgres)
    differing = [name for name in stacks if _has_other_data(record, request, name)]
    reopens = [name for name in differing if name in releases and name not in swarm.released]
    awaiting = [name for name in releases if name in reopens or name not in record.ready]
    restores = [name for name in awaiting if name not in request.without]
    live = [name for name in differing if name not in reopens and name != EDGE]
    remarks = [_keeps_data(name, request.choice) for name in live]
    if remarks and not set(restores) - {EDGE}:
        raise RecoveryError("\n".join(remarks))
    lacks_timers = bool(swarm.read_only) and request.writes_backups
    takes_over = (has_work or lacks_timers) and not (request.is_guest or request.is_rehearsal)
    waves = _waves(releases, request)
    order = [POSTGRES] * postgres + [name for wave in waves for name in wave]
    return Plan(
        stacks=stacks,
        lines=[*_lines(request, order, discards, takes_over), *map(_again, reopens), *remarks],
        creates=swarm.record is None,
        discards=discards,
        reopens=reopens,
        opens=not request.is_guest and bool(restores or (has_work and not record.is_open)),
        retries_postgres=postgres and _may_renew_postgres(swarm, request),
        postgres=postgres,
        takes_over=takes_over,
        restores=restores,
        releases=releases,
        waves=waves,
    )


def _has_other_data(record: Record, request: Request, stack: str) -> bool:
    """Whether a stack has its data back, but not the data that the request names."""
    wanted = set(request.choice.items()) - {("existing", "keep")}
    is_filled = stack in record.ready and stack not in request.without
    return is_filled and not wanted <= set(record.choice_of(stack).items())


def _may_renew_postgres(swarm: Swarm, request: Request) -> bool:
    """Whether this recovery has released PostgreSQL, and no application can have used it."""
    is_released = bool(swarm.record and POSTGRES in swarm.record.ready)
    is_unused = set(swarm.running) <= {POSTGRES, EDGE}
    return is_released and is_unused and POSTGRES not in request.without


def _waves(releases: Sequence[str], request: Request) -> list[list[str]]:
    """The edge comes first, so that clients get a 503 while they wait, and production is next."""
    others = [name for name in releases if name != EDGE]
    waves = [
        [name for name in releases if name == EDGE],
        [name for name in others if name not in request.instances],
        [name for name in others if name in request.instances],
    ]
    return [wave for wave in waves if wave]


def _keeps_data(stack: str, choice: Mapping[str, str]) -> str:
    options = "".join(
        f" -e {name}={shlex.quote(choice[name])}" for name in SOURCES if name in choice
    )
    return (
        f"{stack} is recovered and released, so it keeps its data. To replace that data: "
        f"{RESTORE} -e stack={stack}{options}"
    )


def _again(stack: str) -> str:
    return (
        f"{stack} has had no good release yet. Its services are removed, and its data is set aside."
    )


def _check_swarm(swarm: Swarm, request: Request) -> None:
    record = swarm.record
    if swarm.unread:
        raise RecoveryError(
            f"{', '.join(swarm.unread)}: a swarm's state is on the disk, and no manager can tell "
            "what runs there, so it may be production. Check the inventory's addresses. To start "
            f"and unlock the engines, which brings their stacks back: {WAKE}"
        )
    if record is None and swarm.running:
        raise RecoveryError(
            f"This cluster runs {', '.join(swarm.running)}, and a recovery needs empty servers. "
            "Check the inventory's addresses. To replace a stack's data here: "
            f"{RESTORE} -e stack=NAME"
        )
    if request.is_guest and (not (record and record.is_open) or request.discards):
        raise RecoveryError(
            "Another project owns this cluster. Run this there first, and then here without "
            "-e data=lost."
        )
    if record and request.is_rehearsal and not record.is_rehearsal:
        raise RecoveryError(
            "This swarm is a real recovery, so it cannot become a rehearsal. Rehearse on another "
            f"server, or continue with: {COMMAND}"
        )
    if record and record.is_rehearsal and not (request.is_rehearsal or request.discards):
        raise RecoveryError(
            f"This swarm is a rehearsal. To continue it: {COMMAND} -e rehearsal=true\n"
            "To delete all of its stacks with their data, and recover for real, run in the "
            f"project that owns it: {COMMAND} -e data=lost"
        )


def _check_request(request: Request) -> None:
    for name in request.without:
        if name not in request.stacks:
            hint = did_you_mean(name, request.stacks) or f"It has {', '.join(request.stacks)}."
            raise RecoveryError(f"without: this project has no stack {name}. {hint}")
    if request.is_guest:
        return
    if not request.has_repository:
        raise RecoveryError(
            "The inventory has no volume_backup_repository. Check out a commit that has the "
            "backups. If another project owns the cluster, recover that one first."
        )
    if request.postgres == "" and POSTGRES not in request.without:
        raise RecoveryError(
            "PostgreSQL has no backups, because postgres_env has no REPOSITORY. Set it. Only to "
            "start with empty databases, add -e without=postgres."
        )


def _lines(request: Request, work: Sequence[str], discards: bool, takes_over: bool) -> list[str]:
    lines = [SECRETS, LIMITS] if request.is_rehearsal else []
    if takes_over and not work:
        return ["This project is recovered already, but its backups are off. They are turned on."]
    if not work:
        return [*lines, "This project is recovered already, so nothing changes."]
    lines += [TAKES_OVER] * takes_over
    lines += ["The earlier rehearsal's stacks and volumes are deleted first."] * discards
    return [*lines, f"To recover: {', '.join(work)}. No stack starts before its data is back."]


def rehearsed(stack: str, env: Mapping[str, object]) -> dict[str, object]:
    """Return a stack's NAME_env for a rehearsal."""
    if stack == EDGE:
        return {**env, "ACME_EMAIL": ""}
    if stack == POSTGRES and env.get("REPOSITORY"):
        return {**env, "RESTORE_FROM": env["REPOSITORY"], "REPOSITORY": ""}
    return dict(env)
