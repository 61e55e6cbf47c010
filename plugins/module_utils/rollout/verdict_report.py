# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The verdicts on a stack, as lines for people and as the result of stack_verdict."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..engine.progress import shown_name
from ..model.references import parse_reference
from .convergence import ALL_RUN, Result, Verdict
from .task_logs import Log, log_prefix


@dataclass(frozen=True)
class ServiceReport:
    """A service's last result. `seconds` is how long that result took."""

    result: Result
    seconds: float
    log: Log
    eligible_nodes: int = 0
    start_first: bool = False

    def to_json(self) -> dict[str, Any]:
        result = self.result
        return {
            "verdict": str(result.verdict),
            "desired": result.desired,
            "running": result.running,
            "nodes": list(result.nodes),
            "eligible_nodes": self.eligible_nodes,
            "start_first": self.start_first,
            "image": result.image,
            "digest": parse_reference(result.image).digest or None,
            "update_state": result.update_state,
            "message": result.message,
            "last_error": result.last_error,
            "log_tail": list(self.log.lines),
            "log_note": self.log.note,
            "seconds": self.seconds,
        }


@dataclass(frozen=True)
class StackReport:
    """The reports of a stack's services, by short name."""

    services: Mapping[str, ServiceReport]
    ports: Mapping[str, list[str] | None]
    timeline: Sequence[str]
    seconds: float
    unhealthy_before: Collection[str] = ()

    @property
    def unconverged(self) -> dict[str, Result]:
        results = {name: service.result for name, service in self.services.items()}
        return {name: result for name, result in results.items() if not result.converged}

    @property
    def verdict(self) -> Verdict:
        """Return the worst verdict among the services that were healthy before the release."""
        counted = set(self.services).difference(self.unhealthy_before)
        return Verdict.worst(self.services[name].result.verdict for name in counted)

    def summary(self, name: str) -> str:
        return describe(name, self.services[name].result, self.services[name].seconds)

    def to_json(self) -> dict[str, Any]:
        """Return the result that the module stack_verdict documents."""
        report: list[str] = []
        for name, service in self.services.items():
            report += [self.summary(name), *(log_prefix(name) + line for line in service.log.lines)]
        unwatched = [name for name, service in self.services.items() if service.result.unwatched]
        return {
            "changed": False,
            **({"unwatched": unwatched} if unwatched else {}),
            "ended": [
                {"service": name, "container": result.ended[0], "node": result.ended[1]}
                for name, result in self.unconverged.items()
                if result.ended
            ],
            "unpulled": [
                {"service": name, "task": result.unpulled[0], "node": result.unpulled[1]}
                for name, result in self.unconverged.items()
                if result.unpulled
            ],
            "verdict": str(self.verdict),
            "ill_before": [name for name in self.unconverged if name in self.unhealthy_before],
            "services": {name: service.to_json() for name, service in self.services.items()},
            "ports": dict(self.ports),
            "summary": [self.summary(name) for name in self.services],
            "report": report,
            "timeline": list(self.timeline),
            "seconds": round(self.seconds, 1),
        }


def describe(name: str, result: Result, seconds: float | None) -> str:
    """Return a service's result as one line, with the time that it took if that is known."""
    line = f"{name}: {result.verdict!s}, {result.running}/{result.desired}"
    if counts := Counter(map(shown_name, result.nodes)).items():
        line += " on " + ", ".join(f"{n} x {node}" if n > 1 else node for node, n in counts)
    if result.image:
        reference = parse_reference(result.image)
        line += f", {reference.tag or reference.name}"
        line += f"@{reference.digest[:19]}" if reference.digest else ""
    if seconds is not None:
        line += f", after {seconds:.0f} s"
    if not result.converged or result.message != ALL_RUN:
        line += f": {result.message}"
    if result.last_error and result.last_error not in line:
        line += f"; last error: {result.last_error}"
    return line
