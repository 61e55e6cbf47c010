# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tell each receiver once of a problem that lasts, and once of its end."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace

from ..model.api import Api
from ..model.text import sha256
from ..results.notifications import Receiver

Send = Callable[[Receiver, Api], bool]  # returns whether the receiver has taken the event


@dataclass(frozen=True)
class Problem:
    """It is reported once it has lasted for `patience` seconds."""

    title: str
    text: str
    patience: int = 0


@dataclass(frozen=True)
class Observation:
    """What one look has found, by key.

    The `unknown` keys could not be checked, nor could those that begin with one of `failed`.
    """

    problems: dict[str, Problem] = field(default_factory=dict)
    unknown: frozenset[str] = frozenset()
    failed: tuple[str, ...] = ()

    def __or__(self, other: Observation) -> Observation:
        unknown, failed = self.unknown | other.unknown, self.failed + other.failed
        return Observation(self.problems | other.problems, unknown, failed)

    def has_missed(self, key: str) -> bool:
        return key in self.unknown or key.startswith(self.failed)


@dataclass(frozen=True)
class Incident:
    """`told` has the fingerprints of the receivers that have heard of it."""

    title: str
    since: int
    told: list[str] = field(default_factory=list)


def fingerprint(receiver: Receiver) -> str:
    return sha256(receiver.url)[:8]


def advanced(
    incidents: Mapping[str, Incident],
    seen: Observation,
    receivers: Sequence[Receiver],
    send: Send,
    now: int,
) -> dict[str, Incident]:
    """Send what is due, and return the open incidents. A failed message stays due."""
    result = {key: one for key, one in incidents.items() if seen.has_missed(key)}
    for key, problem in seen.problems.items():
        incident = incidents.get(key, Incident(problem.title, now))
        if incident.title != problem.title:  # such as an overdue backup that has now failed
            incident = Incident(problem.title, incident.since)
        event = _event(key, problem.title, problem.text, succeeded=False)
        due = receivers if now - incident.since >= problem.patience else ()
        waiting = [one for one in due if fingerprint(one) not in incident.told]
        told = [fingerprint(one) for one in waiting if send(one, event)]
        result[key] = replace(incident, told=[*incident.told, *told])
    for key in sorted(incidents.keys() - result.keys()):
        incident = incidents[key]
        text = f"It lasted for about {max(1, round((now - incident.since) / 60))} min."
        event = _event(key, f"Resolved: {incident.title}", text, succeeded=True)
        waiting = [one for one in receivers if fingerprint(one) in incident.told]
        if missed := [fingerprint(one) for one in waiting if not send(one, event)]:
            result[key] = replace(incident, told=missed)
    return result


def _event(key: str, title: str, text: str, succeeded: bool) -> Api:
    return {"title": title, "text": text, "succeeded": succeeded, "problem": key, "url": None}
