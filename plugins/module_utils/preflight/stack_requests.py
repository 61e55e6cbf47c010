# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Record a manager's API responses, from which stack_facts.py computes its facts."""

from __future__ import annotations

import json
import time
from collections.abc import Sequence
from typing import TypedDict

from ..engine.client import LOCK_LABEL, PROJECT_LABEL, Engine, EngineError, stack_filter
from ..engine.observation import Response, request, respond, snapshot_requests
from ..model.api import Api
from ..records.stored import RELEASE_LABEL


class Recording(TypedDict):
    """The responses cover the releases of `stacks`. `now` is the manager's clock."""

    stacks: list[str]
    responses: dict[str, Response]
    now: float


def records_filter(stack: str) -> dict[str, list[str]]:
    """Return the filter for a stack's release records, without its other, larger configs."""
    return {"label": [*stack_filter(stack)["label"], RELEASE_LABEL]}


def record(engine: Engine, stacks: Sequence[str], nodes: Sequence[Api]) -> Recording:
    """Record the responses. Raises EngineError if one that the facts need is missing.

    No request follows a failed one, because each could wait for its whole timeout.
    """
    # Tasks are listed without a filter, because a filter fails if its service was just removed.
    needed = [request(path) for path in ("/services", "/tasks", "/secrets")]
    needed.append(request("/configs", filters={"label": [LOCK_LABEL]}))
    needed.append(request("/configs", filters={"label": [PROJECT_LABEL]}))
    # If an optional request fails, the release later compares that stack in full.
    optional: list[str] = []
    for stack in stacks:
        own = stack_filter(stack)
        needed.append(request("/configs", filters=records_filter(stack)))
        needed.append(request("/services", filters=own))
        optional += [request("/secrets", filters=own), *snapshot_requests(own)]
    responses = {request("/nodes"): Response(status=200, text=json.dumps(nodes))}
    for name in needed:
        responses[name] = last = respond(engine, name)
        if last["status"] != 200:
            raise EngineError(last["status"], last["text"])
    now = time.time()
    # Read the services again after the tasks, so that they are not older than the tasks.
    for name in optional:
        if name != request("/nodes"):
            last = respond(engine, name) if last["status"] == 200 else last
            if last["status"] == 200 or name not in needed:
                responses[name] = last
    return Recording(stacks=list(stacks), responses=responses, now=now)
