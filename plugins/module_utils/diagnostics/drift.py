# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Drift: services that no longer run as their stack's last good release left them.

The record's hashes say which services to look at, and spec_diff says what differs, without the
values that may be secret. Another hash alone is no drift: an engine's upgrade, or the rollback of a
bad release, can write the same settings in another form.
"""

from __future__ import annotations

import functools
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from enum import Enum
from typing import Any

from ..backup import restores
from ..edge import isolation
from ..engine import lock, rehearsal
from ..engine.client import IMAGE_LABEL, Engine, short_name
from ..engine.host import STACK_LABEL
from ..model import stopped
from ..model.api import Api
from ..model.findings import Finding, warning
from ..records import history
from ..records.migration import read_migrated
from ..records.stored import Record, current_record
from ..release import deployable, halt, spec_diff
from ..stackfile import compose, mounts, relay
from ..stackfile.compose_values import ComposeError

# Returns the Specs of a record's stack file by full name, or none if that fails.
Rehearse = Callable[[Record], Mapping[str, Api]]

CHECK = "service-drift"
MOST_SHOWN = 8  # differences per printed line; the result lists all


class Kind(Enum):
    """What happened to a service."""

    CHANGED = "changed"
    REMOVED = "removed"
    ADDED = "added"
    HALTED = "halted"  # by volume_keep.yml


@dataclass(frozen=True)
class Drift:
    """The drift of one service, by its short name. `differences` are lines such as `environment
    DEBUG: only in the cluster`. `deployed` says that `docker stack deploy` made the change, which
    an interrupted release does too. `stopped` says that stop.yml has stopped the stack."""

    stack: str
    service: str
    kind: Kind
    release: int
    differences: tuple[str, ...] = ()
    deployed: bool = False
    stopped: bool = False

    @property
    def keys(self) -> list[str]:
        """The stack file keys whose values differ."""
        return [line.partition(": ")[0] for line in self.differences]

    @property
    def problem(self) -> str:
        if self.kind is Kind.HALTED:
            return "it was stopped to copy its data into a volume, and that command did not finish"
        how = "by hand, or by a release that did not finish," if self.deployed else "by hand"
        text = f"it was {self.kind.value} {how} since release {self.release}"
        more = len(self.differences) - MOST_SHOWN
        shown = [*self.differences[:MOST_SHOWN], *([f"{more} more"] if more > 0 else [])]
        return f"{text} ({'; '.join(shown)})" if shown else text

    @property
    def remedy(self) -> str:
        if self.kind is Kind.HALTED:
            options = f"-e stack={self.stack} -e service={self.service}"
            return f"Repeat it with the same options: {halt.COMMAND} {options}"
        keep = "write it into the stack's files first"
        if self.keys == ["deploy.replicas"] and not self.stopped:
            keep = "set the number with playbooks/scale.yml"
        undo = "remove the service" if self.kind is Kind.ADDED else "undo the change"
        start = f"ansible-playbook playbooks/start.yml -e stack={self.stack}, then "
        run = f"{start if self.stopped else ''}ansible-playbook site.yml -e stack={self.stack}"
        if self.deployed:
            return f"To keep a change by hand, {keep}. To repeat the release, run: {run}"
        return f"The next release will {undo}. To keep it, {keep}. To release now, run: {run}"

    def as_data(self) -> dict[str, Any]:
        """Return an entry of `drift` in the result of swarm_info, and in result.json."""
        return {
            "stack": self.stack,
            "service": self.service,
            "kind": self.kind.value,
            "release": self.release,
            "keys": self.keys,
            "differences": list(self.differences),
            "problem": self.problem,
            "remedy": self.remedy,
        }


def findings(entries: Iterable[Api]) -> list[Finding]:
    """Return a warning for each entry of `as_data`."""
    return [
        warning(f"service {row['stack']}_{row['service']}", row["problem"], row["remedy"], CHECK)
        for row in entries
    ]


def look(engine: Engine, docker: str | None) -> list[Drift]:
    """Return the drift of all stacks. `docker` is the client's path. Raises EngineError."""
    # Read services first: a release that changed one then either holds its lock or has a record.
    services = engine.get("/services")
    locks = lock.find_all(engine)
    busy = {one.stack for one in locks if one.end > time.time()}
    records = [one for one in read_migrated(engine.get("/configs")) if one["stack"] not in busy]
    networks = {one["Id"]: one["Name"] for one in engine.get("/networks")}
    drifts = find(services, records, networks, functools.partial(_rehearsed, engine, docker))
    # Only a run that was killed leaves its lock to expire.
    interrupted = {one.stack for one in locks}
    return [replace(one, deployed=True) if one.stack in interrupted else one for one in drifts]


def _rehearsed(engine: Engine, docker: str | None, record: Record) -> Mapping[str, Api]:
    document = record.get("compose")
    if not (docker and document):
        return {}
    # A secret that was manually taken off a service may have been deleted too.
    used = {"secrets": record["secrets"], "configs": history.recorded_configs([record])}
    there = {kind: {one["Spec"]["Name"] for one in engine.get(f"/{kind}")} for kind in used}
    gone = {kind: set(names) - there[kind] for kind, names in used.items()}
    text = compose.dump(deployable.redeployable(document))
    try:
        return rehearsal.rehearsed(docker, engine, record["stack"], text, gone)
    except ComposeError:  # its message may quote an environment
        return {}


def find(
    services: Sequence[Api],
    records: Sequence[Record],
    networks: Mapping[str, str],
    rehearse: Rehearse,
) -> list[Drift]:
    """Return the drift of the stacks that `records` (newest first) have a good release of.

    `services` are the engine's, and `networks` are names by ID.
    """
    found: list[Drift] = []
    for stack in sorted({record["stack"] for record in records}):
        own = [record for record in records if record["stack"] == stack]
        if good := current_record(own):
            mine = [one for one in services if _labels(one).get(STACK_LABEL) == stack]
            wanted = functools.lru_cache(maxsize=1)(
                functools.partial(rehearse, _relayed(good, mine))
            )
            release = _Release(good, own[: own.index(good)], networks, wanted)
            found += sorted(release.drift(mine), key=lambda one: one.service)
    return found


def _relayed(good: Record, services: Sequence[Api]) -> Record:
    """Return the record with the routes that a bad release has led to the stack's new relay."""
    stack, document = good["stack"], good.get("compose")
    if not (document and (ports := isolation.running_ports(stack, services))):
        return good
    led = {short_name(stack, s["Spec"]["Name"]) for s in services if relay.REPLACED in _labels(s)}
    bodies = isolation.for_rollback(stack, document, ports)
    kept = {name: body for name, body in bodies.items() if name in led}
    return {**good, "compose": {**document, "services": {**document["services"], **kept}}}


def _labels(service: Api) -> Api:
    return service["Spec"].get("Labels") or {}


@dataclass(frozen=True)
class _Release:
    """A stack's last good release, and the `failed` ones after it."""

    good: Record
    failed: Sequence[Record]
    networks: Mapping[str, str]
    wanted: Callable[[], Mapping[str, Api]]

    def drift(self, services: Sequence[Api]) -> Iterator[Drift]:
        good, stack = self.good, self.good["stack"]
        is_stopped = any(
            stopped.is_stopped(one["Spec"]) and not restores.is_paused(one) for one in services
        )
        made = functools.partial(Drift, stack, release=good["number"], stopped=is_stopped)
        running = {short_name(stack, one["Spec"]["Name"]): one for one in services}
        released = set(good["images"])
        for name in released - set(running):
            yield made(name, Kind.REMOVED)
        for name, service in running.items():
            if stopped.is_halted(service["Spec"]):
                yield made(name, Kind.HALTED)
                continue
            spec = restores.released(stopped.started(service["Spec"]))
            (state,) = history.running_state([{**service, "Spec": spec}], stack).values()
            # Unlike `docker service update`, `docker stack deploy` writes the image to this label.
            deployed = _labels(service).get(IMAGE_LABEL) == state["image"]
            left = [one["when"] for one in self.failed if deployed and _matches(one, name, state)]
            if left and service["UpdatedAt"][:19] <= left[0][:19]:
                continue  # a bad release that was not rolled back
            if name in released:
                differs = history.drift(name, state, good)
                lines = [*self._differences(name, spec, state, differs), *_woken(service["Spec"])]
                if lines:
                    deployed = deployed and bool(left or "image" in differs)
                    yield made(name, Kind.CHANGED, differences=tuple(lines), deployed=deployed)
            # No record has a release's jobs, nor the relay that a rollback has kept. A service that
            # is older than the release was left there on purpose.
            elif service["CreatedAt"][:19] >= good["when"][:19] and not (
                deployed and (state["mode"].endswith("job") or name == relay.RELAY)
            ):
                yield made(name, Kind.ADDED, deployed=deployed)

    def _differences(
        self, name: str, spec: Api, state: Api, differs: Sequence[str]
    ) -> Iterator[str]:
        if "image" in differs:
            images = [self.good["images"][name], state["image"]]
            short = [history.short_image(image) for image in images]
            yield _difference("image", *(short if short[0] != short[1] else images))
        if "replicas" in differs and None not in (state["replicas"], self.good["replicas"][name]):
            yield _difference("deploy.replicas", self.good["replicas"][name], state["replicas"])
        if "spec" not in differs:
            return
        if wanted := self.wanted().get(spec["Name"]):
            lines = spec_diff.differences(wanted, _without_new_pins(spec, wanted), self.networks)
            yield from (line for line in lines if not line.startswith("image: "))
        else:
            yield "settings: not the recorded ones, and Docker's client could not compare them"


def _difference(key: str, recorded: object, running: object) -> str:
    return f"{key}: {recorded} in the release, {running} in the cluster"


def _matches(record: Record, name: str, state: Api) -> bool:
    return name in record["images"] and not history.drift(name, state, record)


def _woken(spec: Api) -> list[str]:
    """Return a line for a stopped service that somebody has given replicas."""
    replicas = ((spec.get("Mode") or {}).get("Replicated") or {}).get("Replicas")
    woken = replicas and stopped.is_stopped(spec)
    return [f"deploy.replicas: {replicas} in the cluster, though it is stopped"] if woken else []


def _without_new_pins(spec: Api, wanted: Api) -> Api:
    """Return the Spec without the pins that the rollback of a bad release has kept."""
    rules, recorded = stopped.constraints(spec), stopped.constraints(wanted)
    kept = [rule for rule in rules if rule in recorded or not mounts.pinned_volume(rule)]
    return spec if kept == rules else stopped.constrained(spec, kept)
