# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide what a run of recover.yml has left to do, and which releases must wait for it."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field

from ..credential.plan import REGISTRY
from ..engine.recovery_record import Record
from ..model.api import Api
from ..model.text import did_you_mean
from ..stackfile.postgres_proxy import POSTGRES
from ..stackfile.routes import EDGE

COMMAND = "ansible-playbook playbooks/recover.yml"
SECRETS = (
    "This is a rehearsal, but the application has production's secrets. It can send mail, take "
    "payments, and change external databases and storage."
)
LIMITS = (
    "This swarm only reads the backups, runs no scheduled jobs, sends no alerts, and orders no "
    "certificates."
)
TAKES_OVER = (
    "This swarm takes over the backups. If the old server still runs, whatever it accepts after "
    "its last backup is lost."
)
PLACEHOLDERS = "placeholders"  # the value of release_do that deploys them


class RecoveryError(Exception):
    """The recovery must not start; the message is for the user."""


@dataclass(frozen=True)
class Swarm:
    """`running` are the stacks with services, without the registry and placeholders."""

    record: Record | None = None
    running: Collection[str] = ()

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

    def obstacle(self, stack: str, deploys_placeholders: bool) -> str:
        """Return why a stack must not be released now, or an empty text."""
        if deploys_placeholders:
            is_due = self.record and stack not in (*self.record.ready, *self.running)
            return "" if is_due else "it is not being recovered, or another run has recovered it"
        is_early = self.record and self.record.awaits_data(stack) and stack not in self.running
        return "its data is not back yet, so it would start empty" if is_early else ""


@dataclass(frozen=True)
class Request:
    """A project's `stacks` and the extra variables. `postgres` is the repository of the bundled
    PostgreSQL, or None if the project does not list it."""

    stacks: Sequence[str]
    is_guest: bool = False
    has_repository: bool = True
    postgres: str | None = None
    is_rehearsal: bool = False
    discards: bool = False
    without: Collection[str] = ()


@dataclass(frozen=True)
class Plan:
    """The work, in this order. `stacks` are all of the project's, without PostgreSQL."""

    stacks: list[str]
    lines: list[str]
    creates: bool = False  # the cluster and the record
    discards: bool = False  # the stacks and volumes of a rehearsal
    opens: bool = False  # the repository, for reading
    postgres: bool = False
    restores: list[str] = field(default_factory=list)
    takes_over: bool = False
    releases: list[str] = field(default_factory=list)


def plan(swarm: Swarm, request: Request) -> Plan:
    """Raises RecoveryError."""
    _check_swarm(swarm, request)
    _check_request(request)
    discards = bool(swarm.record and swarm.record.is_rehearsal and request.discards)
    record = (not discards and swarm.record) or Record()
    # Never touch a stack that somebody has deployed in another way.
    foreign = set() if discards else set(swarm.running) - set(record.ready)
    shared = (POSTGRES, EDGE) if request.is_guest else (POSTGRES,) * (request.postgres is not None)
    stacks = [name for name in request.stacks if name not in shared]
    releases = [name for name in stacks if name not in (*record.done, *foreign)]
    has_postgres = request.postgres is not None and not request.is_guest
    postgres = has_postgres and POSTGRES not in record.done
    has_work = bool(releases or postgres)
    return Plan(
        stacks=stacks,
        lines=_lines(request, [POSTGRES] * postgres + releases, discards),
        creates=swarm.record is None,
        discards=discards,
        opens=has_work and not (request.is_guest or record.is_open),
        postgres=postgres,
        restores=[name for name in releases if name not in (*record.ready, *request.without)],
        takes_over=has_work and not (request.is_guest or request.is_rehearsal),
        releases=releases,
    )


def _check_swarm(swarm: Swarm, request: Request) -> None:
    record = swarm.record
    if record is None and swarm.running:
        raise RecoveryError(
            f"This cluster runs {', '.join(swarm.running)}, and a recovery needs empty servers. "
            "Check the inventory's addresses. To replace a stack's data here: ansible-playbook "
            "playbooks/volume_restore.yml -e stack=NAME"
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


def _lines(request: Request, work: Sequence[str], discards: bool) -> list[str]:
    lines = [SECRETS, LIMITS] if request.is_rehearsal else []
    if not work:
        return [*lines, "This project is recovered already, so nothing changes."]
    lines += [] if request.is_rehearsal or request.is_guest else [TAKES_OVER]
    lines += ["The earlier rehearsal's stacks and volumes are deleted first."] * discards
    return [*lines, f"To recover: {', '.join(work)}. No stack starts before its data is back."]


def rehearsed(stack: str, env: Mapping[str, object]) -> dict[str, object]:
    """Return a stack's NAME_env for a rehearsal."""
    if stack == EDGE:
        return {**env, "ACME_EMAIL": ""}
    if stack == POSTGRES and env.get("REPOSITORY"):
        return {**env, "RESTORE_FROM": env["REPOSITORY"], "REPOSITORY": ""}
    return dict(env)
