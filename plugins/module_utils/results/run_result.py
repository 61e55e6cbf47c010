# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Define result.json, the machine-readable result of a playbook's run.

docs/playbooks.md describes it. A callback collects the outcomes of releases and the probes'
reports, so no playbook has a task for it.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field
from typing import Any

from ..edge.state import CERTIFICATES, NAMES
from ..model.api import Api
from ..model.codec import decode, encode
from ..records.source import Source
from ..release.changes import ServiceChange, changed_variables, is_ordinary
from ..release.outcome import ReleaseOutcome, ServiceResult
from ..stackfile.routes import EDGE

# Increase this when a key changes its meaning or is removed, but not for new keys.
VERSION = 1


def _source_of(record: Api) -> dict[str, Any] | None:
    source = Source.of(record)
    return encode(source) if source.commit else None


def _changes_only_certificates(stack: str, entries: Mapping[str, ServiceChange]) -> bool:
    """Return whether a plan gives the edge other certificates or names, and nothing else."""
    return (
        stack == EDGE
        and all(map(is_ordinary, entries.values()))
        and not any("image" in one.get("reasons", ()) for one in entries.values())
        and bool(changed := set(changed_variables(entries)))
        and changed <= {CERTIFICATES, NAMES}
    )


@dataclass
class Release:
    """One release of one stack. `number` is None where nothing is recorded, `put_back` the release
    that replaced it because it was bad: {number, tag, verdict, source}. A `source` is an encoded
    Source, or None without git. `restores` is the number of the release that it deploys again."""

    stack: str
    number: int | None
    tag: str | None
    verdict: str
    seconds: float
    services: dict[str, dict[str, object]]
    put_back: dict[str, Any] | None = None
    routes: list[dict[str, Any]] = field(default_factory=list)
    private: bool = False
    source: dict[str, Any] | None = None
    restores: int | None = None
    watched: bool = True

    @classmethod
    def of(cls, outcome: ReleaseOutcome, record: Api, last_good: Api) -> Release:
        """Return the outcome without the application's logs, which may hold passwords.

        `record` is the release's own, and `last_good` the one that a rollback has returned to.
        """
        back = outcome.rollback
        keys = ServiceResult.__annotations__
        services: dict[str, Mapping[str, object]] = {**outcome.early, **outcome.services}
        return cls(
            stack=outcome.stack,
            number=outcome.record.number,
            tag=outcome.record.tag,
            verdict=outcome.verdict.value,
            seconds=outcome.seconds,
            services={name: {key: full[key] for key in keys} for name, full in services.items()},
            put_back={**encode(back), "source": _source_of(last_good)} if back else None,
            routes=outcome.routes,
            private=outcome.private,
            source=_source_of(record),
            restores=record.get("restores"),
            watched=not outcome.unwatched,
        )


@dataclass
class Probe:
    """The probe's counts during the work on `host`. Durations are in seconds."""

    stack: str
    host: str
    requests: int
    failed: int
    longest_gap: float
    seconds: float


@dataclass
class RunResult:
    """One run of one playbook; `started` is UTC."""

    playbook: str
    started: str
    dry_run: bool = False
    releases: list[Release] = field(default_factory=list)
    probes: list[Probe] = field(default_factory=list)
    # Stacks for which the run planned a deployment.
    deploying: set[str] = field(default_factory=set)
    # Unreachable hosts that the run did without. They do not fail it.
    left_out: list[str] = field(default_factory=list)
    # Services that were changed by hand, as swarm_info lists them; None if they were not checked.
    drift: list[dict[str, Any]] | None = None
    # The responses of all routes, as swarm_info lists them; None if they were not requested.
    routes: list[dict[str, Any]] | None = None
    # The data outside volumes that the run would have deleted, or has.
    container_data: list[dict[str, Any]] = field(default_factory=list)
    saved_copies: list[dict[str, Any]] = field(default_factory=list)
    # The databases that were copied into the stack postgres and compared.
    database_copies: list[dict[str, Any]] = field(default_factory=list)
    # What recover.yml has restored, and the stacks that still wait for their projects.
    recovery: dict[str, Any] | None = None
    # What rehearse.yml has found out.
    rehearsal: dict[str, Any] | None = None
    # The lines that the brief output of a release has left out.
    details: list[str] = field(default_factory=list)
    # The index in `releases` of each stack's release in progress.
    _places: dict[str, int] = field(default_factory=dict)
    # The record that a rollback has read, by stack.
    _last_good: dict[str, Api] = field(default_factory=dict)
    # The stacks in `deploying` that get more than certificates.
    _notable: set[str] = field(default_factory=set)

    @property
    def announced(self) -> set[str]:
        """The stacks that get a message. New certificates are worth one only if they fail."""
        verdicts = {release.stack: release.verdict for release in self.releases}
        return self._notable | {one for one in self.deploying if verdicts.get(one) != "converged"}

    def take(
        self, module: str, host: str, args: Mapping[str, Any], answer: Mapping[str, Any]
    ) -> None:
        """Collect a task's result. `module` is the last part of the module's name."""
        self.container_data += map(dict, answer.get("container_data", ()))
        if module == "_container_save":
            for item in answer.get("results", [answer]):
                self.saved_copies += map(dict, item.get("saved_copies", ()))
        if module in ("_release_begin", "_release_plan") and "work" in answer:
            plan = answer["work"]
            self._places.pop(plan["stack"], None)
            if plan["deploys"]:
                self.deploying.add(plan["stack"])
                if not _changes_only_certificates(plan["stack"], answer.get("plan", {})):
                    self._notable.add(plan["stack"])
        elif module == "_stack_release" and answer.get("release"):
            self._last_good[answer["release"].get("stack", "")] = answer["release"]
        elif module == "_release_finish" and "outcome" in answer:
            outcome = decode(ReleaseOutcome, answer["outcome"])
            record = answer.get("record") or answer.get("attempt") or {}
            release = Release.of(outcome, record, self._last_good.get(outcome.stack, {}))
            place = self._places.setdefault(release.stack, len(self.releases))
            self.releases[place : place + 1] = [release]
        elif module == "_database_copy" and "copy" in answer:
            self.database_copies.append(dict(answer["copy"]))
        elif args.get("call") == "recovery.report" and "recovery" in answer:
            self.recovery = dict(answer["recovery"])
        elif module == "_rehearsal_return" and "rehearsal" in answer:
            self.rehearsal = dict(answer["rehearsal"])
        elif module == "_swarm_info":
            if "drift" in answer:
                self.drift = [dict(service) for service in answer["drift"]]
            if "routes" in answer:
                self.routes = [dict(route) for route in answer["routes"]]
        elif module == "_availability_probe" and "report" in answer:
            report = answer["report"]
            counts = {key: report[key] for key in ("requests", "failed", "longest_gap")}
            title = str(args["probe"]["title"])
            self.probes.append(Probe(title, host, seconds=report["duration"], **counts))

    def document(
        self, seconds: float, changed: bool, errors: Sequence[str], unreachable: Sequence[str]
    ) -> dict[str, Any]:
        """Return the content of result.json for a run that took `seconds`.

        `unreachable` are the hosts that the run needed and did not reach.
        """
        return {
            "version": VERSION,
            "playbook": self.playbook,
            "started": self.started,
            "seconds": round(seconds, 1),
            "dry_run": self.dry_run,
            "succeeded": not (errors or unreachable),
            "changed": changed,
            "errors": list(errors),
            "unreachable": list(dict.fromkeys([*self.left_out, *unreachable])),
            "releases": [asdict(release) for release in self.releases],
            "probes": [asdict(probe) for probe in self.probes],
            **({"details": self.details} if self.details else {}),
            **({"container_data": self.container_data} if self.container_data else {}),
            **({"saved_copies": self.saved_copies} if self.saved_copies else {}),
            **({"database_copies": self.database_copies} if self.database_copies else {}),
            **({} if self.drift is None else {"drift": self.drift}),
            **({} if self.routes is None else {"routes": self.routes}),
            **({} if self.recovery is None else {"recovery": self.recovery}),
            **({} if self.rehearsal is None else {"rehearsal": self.rehearsal}),
        }
