# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Name what was changed by hand in a stack's running services."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..engine.client import Engine
from ..engine.manager_tools import Tools
from ..rollout import verdict
from ..stackfile import compose
from . import deployable, spec_diff
from .changes import ServiceChange


def since(
    tools: Tools,
    engine: Engine,
    stack: str,
    good: dict[str, Any],
    entries: Mapping[str, ServiceChange],
    snapshot: verdict.Snapshot,
) -> dict[str, list[str]]:
    """Return the manual changes since the last good release, by service."""
    drifted = [n for n, e in entries.items() if "drift" in e["reasons"] and not e["unjudged"]]
    if not drifted or not good.get("compose"):
        return {}
    text = compose.dump(deployable.redeployable(good["compose"]))
    wanted = tools.rehearse(stack, text)
    networks = {network["Id"]: network["Name"] for network in engine.get("/networks")}
    running = {service["Spec"]["Name"]: service["Spec"] for service in snapshot.services}
    return {
        name: spec_diff.differences(wanted[full], running[full], networks)
        for name in drifted
        if (full := f"{stack}_{name}") in wanted and full in running
    }
