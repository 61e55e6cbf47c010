# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Changing a Spec of the engine: it is read first, and written with the version that was read."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping
from typing import Any

from .client import Engine, EngineError

# Each try reads the object again, so one more writer is enough for one more try.
UPDATE_TRIES = 8


def update(
    engine: Engine, path: str, wanted: Callable[[dict[str, Any]], dict[str, Any]]
) -> dict[str, Any]:
    """Write the wanted spec of `/swarm`, `/nodes/ID` or `/services/ID`, made from the present one.

    Reads it again when somebody else was quicker; writes nothing when nothing is to change.
    Returns the spec. Raises EngineError.
    """
    for attempt in range(UPDATE_TRIES):
        there = engine.get(path)
        spec = wanted(there["Spec"])
        if spec == there["Spec"]:
            break
        try:
            engine.post(f"{path}/update", spec, version=str(there["Version"]["Index"]))
            break
        except EngineError as error:
            if "out of sequence" not in str(error) or attempt == UPDATE_TRIES - 1:
                raise
            time.sleep(0.2 * (attempt + 1))
    return spec


def same_node(node: Mapping[str, Any], wanted: str) -> bool:
    """Whether a node has this ID or host name."""
    return wanted in (node["ID"], (node.get("Description") or {}).get("Hostname"))


def rewrite(
    engine: Engine, path: str, why_not: Callable[[dict[str, Any]], str], headers: dict[str, str]
) -> str:
    """Write the spec of `/services/ID` that is there once more, for what only the headers carry.

    `why_not` looks at the service and says why it must be left alone, or "". Returns that text.
    Raises EngineError.
    """
    for attempt in range(UPDATE_TRIES):
        there = engine.get(path)
        if why := why_not(there):
            return why
        version = {"version": str(there["Version"]["Index"])}
        try:
            engine.raw("POST", f"{path}/update", version, there["Spec"], headers)
            break
        except EngineError as error:
            if "out of sequence" not in str(error) or attempt == UPDATE_TRIES - 1:
                raise
            time.sleep(0.2 * (attempt + 1))
    return ""
