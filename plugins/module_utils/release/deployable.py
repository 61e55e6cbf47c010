# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The stack file that Swarm gets, made from a normalised or recorded one."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from ..model import compose
from ..model.api import Api


def redeployable(
    document: Api, secrets: Mapping[str, str] | None = None, replicas: Api | None = None
) -> dict[str, Any]:
    """A recorded compose file as one that can be deployed again.

    Secrets by short name get the names they have now (an old one is gone once its value was
    renewed), services the replicas they are to keep. `docker stack config` has resolved `$$`, so
    each dollar is doubled again.
    """
    result: dict[str, Any] = compose.escaped(compose.without_version(document))
    for name, body in (result.get("secrets") or {}).items():
        if secrets and name in secrets and isinstance(body, dict):
            body["name"] = secrets[name]
    for name, count in (replicas or {}).items():
        deploy = result["services"].get(name, {}).setdefault("deploy", {})
        if deploy.get("mode", "replicated") == "replicated":
            deploy["replicas"] = int(count)
    return result


def jobs_in(document: Api) -> list[str]:
    """The services that are jobs."""
    services = compose.parse(document).services
    return [name for name, one in services.items() if one.mode.endswith("-job")]


def without_jobs(
    document: Api, entries: Mapping[str, Api] | None = None, waiting: Collection[str] = ()
) -> dict[str, Any]:
    """A compose file without its jobs; with the `entries` of a plan, without those that nothing
    changes. It is the whole file where nothing else is in it.

    Swarm runs a job again with each update, also with one that changes nothing (swarmkit,
    manager/controlapi/service.go).

    `waiting` are services that nothing changes and that have a task without a place: they are left
    out, too. An update makes Swarm forget such a task, and it stays pending when its node is back
    (moby#53722; seen with a database whose node hung during a release). For others that are not
    well the update is good: it ends what Swarm has left over."""
    ended = [
        name for name in jobs_in(document) if not entries or entries[name]["action"] == "unchanged"
    ]
    ended += waiting
    services = {name: body for name, body in document["services"].items() if name not in ended}
    return {**document, "services": services or document["services"]}


def handed_over(document: Api, overlay: Api | None = None) -> str:
    """The text of a compose file, with a pace laid over it, to be deployed as one.

    Two files could not be: the Docker client refuses those of two versions, and a stack's own file
    may have any."""
    result = redeployable(document)
    for name, body in (overlay or {}).get("services", {}).items():
        deploy = result["services"][name].setdefault("deploy", {})
        deploy["update_config"] = body["deploy"]["update_config"]
    return compose.dump(result)
