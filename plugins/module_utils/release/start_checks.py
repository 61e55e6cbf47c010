# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check a starting task of a routed Compose service four times a second, not every five seconds.

The setting is part of the task's spec, so a service gets it only with tasks that are new anyway.
Services without a route keep Docker's default: an earlier check would more often reach the
temporary server with which a database initialises itself.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from ..engine.client import Engine
from ..model.api import Api
from ..records import history
from ..stackfile.dialect import notes_of
from . import task_spec

KEY, INTERVAL = "start_interval", "250ms"
LEAST_API = (1, 44)  # Docker 25; an older engine or client rejects the key


def carried_over(document: Api, recorded: Api) -> dict[str, Any]:
    """Return the file with the interval where the last good release, `recorded`, has it."""
    earlier = recorded.get("services") or {}
    checks = {name: (body or {}).get("healthcheck") or {} for name, body in earlier.items()}
    names = [name for name in _eligible(document) if checks.get(name, {}).get(KEY) == INTERVAL]
    return _with_interval(document, names)


def added(
    engine: Engine, document: Api, recorded: Api, running: Mapping[str, Api]
) -> dict[str, Any]:
    """Return the file with the interval for services that get new tasks. Raises EngineError."""
    names = [
        name
        for name in _eligible(document)
        if not keeps_its_tasks(name, document, recorded, running)
    ]
    return _with_interval(document, names if names and _is_supported(engine) else ())


def _eligible(document: Api) -> list[str]:
    found = []
    for name, notes in notes_of(document).items():
        check = (document["services"].get(name) or {}).get("healthcheck") or {}
        if notes.ready_port and check.get("start_period") and KEY not in check:
            found.append(name)
    return found


def keeps_its_tasks(name: str, document: Api, recorded: Api, running: Mapping[str, Api]) -> bool:
    """Return whether a service may keep its tasks."""
    if name not in running:
        return False
    image, old = document["services"][name]["image"], (recorded.get("services") or {}).get(name)
    if not old:
        return history.same_image(image, running[name]["image"])
    return history.same_image(image, old["image"]) and task_spec.keeps_tasks(
        recorded, document, name
    )


def _is_supported(engine: Engine) -> bool:
    version = (engine.get("/version") or {}).get("ApiVersion") or "0"
    return tuple(map(int, version.split("."))) >= LEAST_API


def _with_interval(document: Api, names: Collection[str]) -> dict[str, Any]:
    services = dict(document["services"])
    for name in names:
        check = {**services[name]["healthcheck"], KEY: INTERVAL}
        services[name] = {**services[name], "healthcheck": check}
    return {**document, "services": services}
