# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The labels by which a stack's database proxy names the services that its databases replace."""

from __future__ import annotations

from collections.abc import Mapping

from .api import Api

# The service's name follows. The label's value is the key under `databases`.
LABEL = "monsterstack.swarm.replaces."


def replaced_in(labels: Mapping[str, str]) -> dict[str, str]:
    """Return the databases' keys by the name of the replaced service."""
    return {name.removeprefix(LABEL): key for name, key in labels.items() if name.startswith(LABEL)}


def uses(service: Api, database: str) -> bool:
    return any(name.startswith(f"{database}_url_") for name in service.get("mounts", ()))


def switched(stack: str, running: Mapping[str, Api]) -> dict[str, str]:
    """Return the databases that have taken over, by the service that each has replaced.

    `running` is as in history.running_state.
    """
    # Only `copied` shows that a job has had the copy.
    users = [one for one in running.values() if not one.get("mode", "").endswith("job")]
    keys = {name: key for one in users for name, key in one.get("replaced", {}).items()}
    databases = {service: f"{stack}_{key}" for service, key in keys.items()}
    return {
        service: database
        for service, database in databases.items()
        if service not in running
        or running[service].get("copied")
        or any(uses(one, database) for one in users)
    }
