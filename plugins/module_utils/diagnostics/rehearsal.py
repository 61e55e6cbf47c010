# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide what a rehearsal tries, and what its responses say about a rollback."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from ..images.server_versions import version_of
from ..model.api import Api
from ..records.history import same_image
from ..rollout.route_result import RouteResult, State


@dataclass(frozen=True)
class Rehearsal:
    """The key `rehearsal` of result.json. `can_roll_back` is None if nothing shows it."""

    release: int  # production's
    jobs: dict[str, float]  # their seconds
    can_roll_back: bool | None
    requested: list[str] = field(default_factory=list)
    problems: list[str] = field(default_factory=list)
    has_other_images: bool = True

    def lines(self) -> list[str]:
        seconds = max(1, round(sum(self.jobs.values())))
        timed = f"The migration takes {seconds} s." if self.jobs else "The release runs no job."
        release = f"Release {self.release}"
        if not self.has_other_images:
            return [f"{timed} {release} has the same images, so there is no rollback to try."]
        if self.can_roll_back is None:
            return [f"{timed} {release} starts after it, but no route shows whether it works."]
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
) -> Rehearsal:
    """`failed` describes the services that did not start with production's images."""
    expected = {result.url: result for result in new}
    checked = [result for result in old if result.state is not State.UNCHECKED]
    problems = list(failed)
    for result in checked:
        other = expected.get(result.url)
        is_same = other and (other.state, other.status) == (result.state, result.status)
        is_refusal = result.status < 500 and result.status != 0
        if not (result.state is State.OK or (is_same and is_refusal)):
            response = f"the status {result.status}" if result.status else "no response"
            problems.append(f"{result.url} gives {response} with production's images.")
    verdict = False if problems else True if checked and len(checked) == len(old) else None
    return Rehearsal(release, dict(jobs), verdict, [result.url for result in checked], problems)
