# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The newest CI pipeline that released a stack, so that an older one cannot overwrite its release.

The number is a Swarm config of its own, not part of a release's record: it must also rise when a
pipeline has nothing to deploy, and it must survive a rollback.
"""

from __future__ import annotations

import base64

from ..engine.client import Engine, stack_filter
from ..stackfile import objects

LABEL = "monsterstack.swarm.pipeline"


def marks(engine: Engine, stack: str) -> dict[int, str]:
    """Return {pipeline number: config id}; only an interrupted run leaves several entries."""
    return {
        int(number): config["ID"]
        for config in engine.get("/configs", filters=stack_filter(stack))
        if (number := (config["Spec"].get("Labels") or {}).get(LABEL))
    }


def outdated(engine: Engine, stack: str, number: int) -> str:
    """Why this pipeline must not change the stack, or ""."""
    newest = max(marks(engine, stack), default=0)
    if number >= newest:
        return ""
    return (
        f"pipeline {number} is older than pipeline {newest}, which has already released the stack "
        f"{stack}. Nothing was deployed. Start a new pipeline. If your CI system has restarted "
        "its numbering, docs/ci.md explains how to reset it."
    )


def mark(engine: Engine, stack: str, number: int, dry: bool = False) -> bool:
    """Store the number as the newest; returns whether that changes anything."""
    stored = marks(engine, stack)
    if not dry:
        if number not in stored:
            ending = f"_pipeline-{number}"
            body = {
                "Name": stack[: objects.NAME_LIMIT - len(ending)] + ending,
                "Labels": {"com.docker.stack.namespace": stack, LABEL: str(number)},
                "Data": base64.b64encode(str(number).encode()).decode(),
            }
            engine.post("/configs/create", body)
        for other in stored.keys() - {number}:
            engine.delete(f"/configs/{stored[other]}")
    return stored.keys() != {number}
