# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Hold the application's own proxy back in a rollback or a recovery, until its upstreams listen.

A recorded release has no other start order. dialect/upstreams.py explains why the proxy needs one.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import asdict
from typing import Any

from ..dialect import upstreams
from ..model.api import Api
from ..rollout import timing
from ..stackfile import compose
from . import deployable
from .jobs import Step


def steps(
    document: Api, entries: Mapping[str, Api], is_escaped: bool = False
) -> list[dict[str, Any]]:
    """Return a Step that deploys all but the proxies and the jobs; none if no proxy must wait.

    The step never fails a rollback, whose verdict comes after the whole deployment. With
    `is_escaped`, the file's dollars are doubled already.
    """
    new, changed = (
        {name for name, entry in entries.items() if entry["action"] == action}
        for action in ("new", "changed")
    )
    jobs = set(deployable.jobs_in(document))
    links = [link for link in upstreams.awaited(document, new, changed) if link.on not in jobs]
    proxies = {link.service for link in links}
    if not (awaited := sorted({link.on for link in links} - proxies)):
        return []
    first = (new | changed) - proxies - jobs
    bodies = {name: body for name, body in document["services"].items() if name in first}
    seconds = timing.seconds_needed(document, {name: entries[name] for name in awaited})
    part = {**document, "services": bodies}
    text = compose.dump(part) if is_escaped else deployable.handed_over(part)
    return [asdict(Step(awaited, False, seconds, text, [], sorted(changed & first), optional=True))]
