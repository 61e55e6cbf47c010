# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide what a rehearsal tries, and what its responses say about a rollback."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field

from ..images.server_versions import version_of
from ..model.api import Api
from ..records.history import same_image
from ..rollout.route_result import RouteResult, State

# Production's release may simply lack a page that the new one adds.
MISSING_PAGE = ("status 404 ", "status 405 ")


@dataclass(frozen=True)
class SmokeTest:
    """One of definition.yml's `smoke`. `problem` is how it fails with production's images."""

    name: str
    problem: str = ""
    was_tried: bool = True  # it is tried only if it passes with the new images
    expects_success: bool = True

    @property
    def doubt(self) -> str:
        """Why the test says nothing about a rollback, or "" if it does."""
        if not self.was_tried:
            return f"The smoke test {self.name} could not be tried from a manager."
        if self.problem.startswith(MISSING_PAGE):
            return f"The smoke test {self.name} finds no such page with production's images."
        return ""


@dataclass(frozen=True)
class Rehearsal:
    """The key `rehearsal` of result.json. `can_roll_back` is None if nothing shows it."""

    release: int  # production's
    jobs: dict[str, float]  # their seconds
    can_roll_back: bool | None
    requested: list[str] = field(default_factory=list)  # the URLs and smoke tests that gave a 2xx
    problems: list[str] = field(default_factory=list)
    has_other_images: bool = True
    unproven: list[str] = field(default_factory=list)  # routed services without evidence
    doubts: list[str] = field(default_factory=list)  # smoke tests without evidence

    def lines(self) -> list[str]:
        seconds = max(1, round(sum(self.jobs.values())))
        timed = f"The migration takes {seconds} s." if self.jobs else "The release runs no job."
        release = f"Release {self.release}"
        if not self.has_other_images:
            return [f"{timed} {release} has the same images, so there is no rollback to try."]
        if self.can_roll_back is None and self.doubts:
            return [*self.doubts, f"{timed} {release} starts after it, but may not work."]
        if self.can_roll_back is None:
            what = f"its {', '.join(self.unproven)}" if self.requested else "it"
            verb = "work" if self.requested and len(self.unproven) > 1 else "works"
            return [f"{timed} {release} starts after it, but no route shows whether {what} {verb}."]
        if self.can_roll_back:
            tried = f"With production's images, these respond: {', '.join(self.requested)}"
            return [tried, f"{timed} {release} still works after it, so you can roll back."]
        return [
            *self.problems,
            f"{timed} {release} fails after it, so you could not roll back, and it would fail "
            "during the deploy too. Remove what it uses only in a later release.",
        ]


def production_images(staging: Mapping[str, Api], production: Mapping[str, Api]) -> dict[str, str]:
    """Return the images that a rollback would bring, from two results of history.running_state."""
    return {
        name: production[name]["image"]
        for name, live in staging.items()
        if name in production and not same_image(live["image"], production[name]["image"])
        if not (
            live["mode"].endswith("job") or (live.get("has_data") and version_of(live["image"], {}))
        )
    }


def judged(
    release: int,
    jobs: Mapping[str, float],
    failed: Sequence[str],
    new: Sequence[RouteResult],
    old: Sequence[RouteResult],
    tried: Collection[str] | None = None,
    smoke: Sequence[SmokeTest] = (),
) -> Rehearsal:
    """`failed` describes the services that did not start with production's images.

    Only a 2xx is evidence, because other responses rarely read a table. Each routed service among
    those that were `tried` with another image needs one; None stands for all services.
    """
    expected = {result.url: result for result in new}
    problems = list(failed)
    for result in old:
        if result.state is not State.UNCHECKED and _is_worse(result, expected.get(result.url)):
            response = f"the status {result.status}" if result.status else "no response"
            problems.append(f"{result.url} gives {response} with production's images.")
    good = [result for result in old if _is_success(result)]
    routed = {result.service for result in old if tried is None or result.service in tried}
    unchecked = {result.service for result in old if result.state is State.UNCHECKED}
    unproven = sorted(unchecked | (routed - {result.service for result in good}))
    problems += [
        f"The smoke test {test.name} fails with production's images: {test.problem}."
        for test in smoke
        if test.problem and not test.doubt
    ]
    doubts = [test.doubt for test in smoke if test.doubt]
    passed = [test for test in smoke if test.expects_success and not (test.problem or test.doubt)]
    # With several routed services, nothing tells which of them a smoke test has reached.
    if passed and len({result.service for result in old}) == 1:
        unproven = []
    requested = [result.url for result in good] + [f"the smoke test {one.name}" for one in passed]
    verdict = False if problems else True if requested and not (unproven or doubts) else None
    return Rehearsal(
        release, dict(jobs), verdict, requested, problems, unproven=unproven, doubts=doubts
    )


def _is_success(result: RouteResult) -> bool:
    return result.state is State.OK and 200 <= result.status < 300


def _is_worse(old: RouteResult, new: RouteResult | None) -> bool:
    """Return whether production's image fails on a route, or responds worse than the new one."""
    if new and _is_success(new):
        return not _is_success(old)
    is_same = new and (new.state, new.status) == (old.state, old.status)
    return not (old.state is State.OK or (is_same and 0 < old.status < 500))
