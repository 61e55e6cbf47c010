# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a run of a playbook did, for programs: the one owner of the shape of result.json.

docs/command-line.md describes it. It is put together from what the modules answer, so no playbook
has a task for it.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field
from typing import Any

# Grows when a key changes its meaning or goes; new keys leave it as it is.
VERSION = 1


@dataclass
class Service:
    """How one service of a release ended. `seconds` after the start of the watch."""

    verdict: str
    running: int
    desired: int
    image: str
    seconds: float
    message: str
    last_error: str | None


@dataclass
class Release:
    """One release of one stack. `number` is None where nothing is recorded, `put_back` the release
    that replaced it because it was bad: {number, tag, verdict}."""

    stack: str
    number: int | None
    tag: str | None
    verdict: str
    seconds: float
    services: dict[str, Service]
    put_back: dict[str, Any] | None = None


@dataclass
class Probe:
    """What visitors noticed while `host` was worked on. `longest_gap` and `seconds` in seconds."""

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
    _current: dict[str, Mapping[str, Any]] = field(default_factory=dict)
    _early: dict[str, dict[str, Service]] = field(default_factory=dict)

    def take(
        self, module: str, host: str, args: Mapping[str, Any], answer: Mapping[str, Any]
    ) -> None:
        """Note what a module (the last part of its name) answered on a host."""
        stack = str(args.get("stack"))
        state = args.get("state")
        if module == "stack_release" and answer.get("deploy_needed"):
            self.deploying.add(stack)
        if (module, state) in (("stack_lock", "taken"), ("stack_release", "read")) and (
            "current" in answer
        ):
            self._current[stack] = answer["current"] or {}
        # The registry has a verdict too, but no releases.
        elif module == "stack_verdict" and "services" in answer and stack in self._current:
            self._judged(stack, answer, early="before" not in args)
        elif module == "stack_release" and "number" in answer and (release := self._last(stack)):
            release.number, release.tag = answer["number"], args["tag"]
            release.verdict = args["verdict"]
        elif module == "availability_probe" and "report" in answer:
            report = answer["report"]
            counts = {key: report[key] for key in ("requests", "failed", "longest_gap")}
            title = str(args["probe"]["title"])
            self.probes.append(Probe(title, host, seconds=report["duration"], **counts))

    def _last(self, stack: str) -> Release | None:
        """Of this stack: several are released side by side."""
        return next((one for one in reversed(self.releases) if one.stack == stack), None)

    def _judged(self, stack: str, answer: Mapping[str, Any], early: bool) -> None:
        """A verdict; `early`: on a job before a release, or on what a job needs."""
        current = self._current[stack]
        now = {"number": current.get("number"), "tag": current.get("tag")}
        last = self._last(stack)
        if last and last.verdict != "converged" and not self.dry_run:
            # After a bad release the role stack puts the last good one back, and ends.
            last.put_back = {**now, "verdict": answer["verdict"]}
            return
        keys = Service.__dataclass_fields__
        services = {
            name: Service(**{key: one[key] for key in keys})
            for name, one in answer["services"].items()
        }
        services = self._early[stack] = {**self._early.get(stack, {}), **services}
        verdict, seconds = answer["verdict"], answer["seconds"]
        if early and verdict == "converged":
            return
        if early:  # the release has ended before it began
            now = {"number": None, "tag": None}
        self.releases.append(
            Release(stack, **now, verdict=verdict, seconds=seconds, services=services)
        )
        del self._early[stack]

    def document(
        self, seconds: float, changed: bool, errors: Sequence[str], unreachable: Sequence[str]
    ) -> dict[str, Any]:
        """The file's content, after so many seconds; `errors` are lines."""
        return {
            "version": VERSION,
            "playbook": self.playbook,
            "started": self.started,
            "seconds": round(seconds, 1),
            "dry_run": self.dry_run,
            "succeeded": not (errors or unreachable),
            "changed": changed,
            "errors": list(errors),
            "unreachable": list(unreachable),
            "releases": [asdict(release) for release in self.releases],
            "probes": [asdict(probe) for probe in self.probes],
        }
