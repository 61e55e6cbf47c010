# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Take a release's images from another stack, by digest and without a build."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..model.api import Api
from ..stackfile.objects import UNDER_WAY
from .resolution import kept_images

VARIABLE = "images_from"


def source_release(source: str, state: Api) -> Api:
    """Return the record of what a stack runs. `state` is its summary. Raises ValueError."""
    current, running = state.get("current"), state.get("running") or {}
    if not (current and running):
        raise ValueError(f"the stack {source} runs no release. Deploy it first.")
    unsettled = [
        name
        for name, service in running.items()
        if "image" in service["drift"] or service["update_state"] in (*UNDER_WAY, "paused")
    ]
    if unsettled:
        raise ValueError(
            f"{', '.join(unsettled)} of the stack {source} does not run its last good release. "
            "Wait for its deploy to end, or deploy it again."
        )
    return dict(current)


def promoted(source: str, release: Api, inputs: Mapping[str, Any], load: bool) -> dict[str, Any]:
    """Return a stack's `known` and `unknown` with the images of `release`. Raises ValueError.

    An upstream image of a service that the other stack lacks is resolved as usual.
    """
    theirs = {**(release.get("job_images") or {}), **release["images"]}
    built = {key: theirs[key] for key in inputs["build"] if key in theirs}
    upstream = kept_images(theirs, "", "", (), inputs["upstream"], load=load, unpinned=True)
    lacking = [key for key in inputs["build"] if key not in built]
    lacking += [key for key in inputs["upstream"] if key in theirs and key not in upstream]
    if lacking:
        raise ValueError(
            f"the stack {source} does not run the images that the files name for "
            f"{', '.join(lacking)}. Deploy it from these files first."
        )
    known = {**inputs["known"], **upstream, **built}
    return {"known": known, "unknown": [key for key in inputs["images"] if key not in known]}


def other_arguments(own: Mapping[str, Any], theirs: Mapping[str, Any]) -> list[str]:
    """Return the build arguments that differ between two stacks' inputs, as SERVICE.NAME."""
    found = []
    for key in own["build"].keys() & theirs["build"].keys():
        mine, other = (
            {**inputs["build_args"], **(inputs["build"][key].get("args") or {})}
            for inputs in (own, theirs)
        )
        found += [f"{key}.{name}" for name in {*mine, *other} if mine.get(name) != other.get(name)]
    return sorted(found)
