# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The stack file that Swarm gets, made from a normalised or recorded one."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from ..model.api import Api
from ..records.job_runs import BODIES
from ..stackfile import compose


def redeployable(
    document: Api, secrets: Mapping[str, str] | None = None, replicas: Api | None = None
) -> dict[str, Any]:
    """Make a recorded compose file deployable again.

    `secrets` has the current names by short name, because rotation removes the old secret.
    `replicas` has the counts to keep. `docker stack config` has resolved `$$`, so each dollar is
    doubled again.
    """
    result: dict[str, Any] = compose.escaped(compose.without_version(document))
    result.pop(BODIES, None)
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
    """Return a compose file without its jobs, or with a plan's `entries` without its unchanged
    jobs. If no service would remain, return the whole file.

    Swarm runs a job again with each update, also with one that changes nothing (swarmkit,
    manager/controlapi/service.go).

    `waiting` are unchanged services with an unscheduled task, and are left out too. An update makes
    Swarm forget such a task, which then stays pending after its node returns (moby#53722; observed
    with a database whose node hung during a release). Other unhealthy services benefit from the
    update, which clears Swarm's leftovers."""
    ended = [
        name for name in jobs_in(document) if not entries or entries[name]["action"] == "unchanged"
    ]
    ended += waiting
    services = {name: body for name, body in document["services"].items() if name not in ended}
    return {**document, "services": services or document["services"]}


def handed_over(document: Api, overlay: Api | None = None) -> str:
    """Return the text of a compose file with the update settings of `overlay` merged in.

    The overlay cannot be a second file: Docker's client rejects files with different versions, and
    a stack's own file may have any version."""
    result = redeployable(document)
    for name, body in (overlay or {}).get("services", {}).items():
        deploy = result["services"][name].setdefault("deploy", {})
        deploy["update_config"] = body["deploy"]["update_config"]
    return compose.dump(result)
