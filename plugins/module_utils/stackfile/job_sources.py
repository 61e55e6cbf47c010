# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keep a job that command_jobs.py has made in step with its source, the service that it copies."""

from __future__ import annotations

import copy
from typing import Any

from ..model.api import Api
from .schema import as_list, as_mapping, pairs

SOURCE = "monsterstack.swarm.command-in"  # on such a job: the service that it copies
# A release may change these keys of the source after the job was made.
_FOLLOWED = ("configs", "entrypoint", "environment", "image", "secrets", "volumes")


def sources(document: Api) -> dict[str, str]:
    """Return the source of each such job in a stack file."""
    services = as_mapping(document.get("services"))
    found = {
        name: pairs(as_mapping(as_mapping(body).get("deploy")).get("labels")).get(SOURCE)
        for name, body in services.items()
    }
    return {name: str(source) for name, source in found.items() if source in services}


def followed(document: Api) -> dict[str, Any]:
    """Give each job what its source has now: new values, an image's volumes and their pins."""
    services = dict(document["services"])
    for name, source in sources(document).items():
        theirs = copy.deepcopy(services[source])
        job = {key: value for key, value in services[name].items() if key not in _FOLLOWED}
        job |= {key: theirs[key] for key in _FOLLOWED if key in theirs}
        if rules := list(dict.fromkeys([*_constraints(theirs), *_constraints(job)])):
            job["deploy"] = {**job["deploy"], "placement": {"constraints": rules}}
        services[name] = job
    return {**document, "services": services}


def _constraints(body: Api) -> list[str]:
    return as_list(as_mapping(as_mapping(body.get("deploy")).get("placement")).get("constraints"))
