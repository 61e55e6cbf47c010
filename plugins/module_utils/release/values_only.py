# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Give a recorded stack file today's variables, and keep its images and everything else."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from ..dialect.supplied import KEY, Places, Variables
from ..model.api import Api
from ..stackfile.schema import as_mapping, pairs

# A variable in one of these keys of a service is a value. In another key it is structure.
KEYS = ("command", "entrypoint", "healthcheck", "labels")


def applied(recorded: Api, today: Api, places: Places) -> dict[str, Any]:
    """Return the `recorded` stack file with what `today` has in the `places` of variables."""
    before, now = Variables.of(recorded), Variables.of(today)
    services = dict(recorded["services"])
    for name in services.keys() & today["services"].keys():
        body, new = dict(services[name]), as_mapping(today["services"][name])
        body |= {key: new[key] for key in KEYS if key in places.keys.get(name, ()) and key in new}
        entries = [*places.entries.get(name, ()), *now.removed]
        entries += before.from_files.get(name, ()) if name in now.from_files else ()
        environment = _environment(body.pop("environment", None), new.get("environment"), entries)
        services[name] = {**body, "environment": environment} if environment else body
    result = {key: value for key, value in recorded.items() if key != KEY}
    result["services"] = services
    configs = as_mapping(recorded.get("configs"))
    if names := configs.keys() & as_mapping(today.get("configs")).keys() & set(places.configs):
        result["configs"] = {**configs, **{name: today["configs"][name] for name in names}}
    return now.noted_in(result)


def _environment(recorded: object, today: object, entries: Collection[str]) -> dict[str, Any]:
    kept = {name: value for name, value in pairs(recorded).items() if name not in entries}
    return kept | {name: value for name, value in pairs(today).items() if name in entries}


def without_values(document: Mapping[str, Any]) -> dict[str, Any]:
    """Return the parts of a stack file that `applied` never changes."""
    services = {
        name: {
            key: part for key, part in as_mapping(body).items() if key not in (*KEYS, "environment")
        }
        for name, body in as_mapping(document.get("services")).items()
    }
    return {"services": services, **{key: document.get(key) for key in ("volumes", "networks")}}


def running_inputs(inputs: Mapping[str, Any], current: Api) -> dict[str, Any]:
    """Return the inputs of a stack that keep the `current` record's images, tag and replicas."""
    return {
        "build": {},
        "known": {**inputs["images"], **(current.get("job_images") or {}), **current["images"]},
        "unknown": [],
        "tag": current["tag"],
        "tag_from": current.get("tag_from") or {},
        "scale": current.get("scale") or {},
    }
