# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Let Swarm roll a failed update back, unless the stack file names a `failure_action`.

Swarm's default is to pause, which leaves the update half-way if the run is interrupted. A service
gets the setting with new tasks, so an adopted one that is unchanged stays as it is.

A worker may end with 0, which Swarm would take for a failure. So its update continues, and only the
release judges it.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from ..dialect.lifecycle import serves
from ..model.api import Api
from ..model.workers import FAILS_ON_CRASH
from ..stackfile import compose
from ..stackfile.schema import as_mapping, pairs
from .start_checks import keeps_its_tasks

KEY, ROLLBACK, CONTINUE = "failure_action", "rollback", "continue"


def with_rollback(
    document: Api, jobs: Collection[str], recorded: Api, running: Mapping[str, Api]
) -> dict[str, Any]:
    """Return the file with the setting. `recorded` is the last good release's file.

    Raises ComposeError.
    """
    services = dict(document["services"])
    for name, service in compose.parse(document).services.items():
        # Swarm takes any end of a task for a failed update.
        ends = name in jobs or service.mode.endswith("-job") or service.restart.condition != "any"
        update = _update_config(document, name)
        if ends or KEY in update:
            continue
        earlier = _update_config(recorded, name).get(KEY)
        is_kept = keeps_its_tasks(name, document, recorded, running)
        if earlier in (ROLLBACK, CONTINUE) or not is_kept:
            is_server = serves(service, services[name]) or compose.is_server(service, document)
            action = ROLLBACK if is_server or (is_kept and earlier == ROLLBACK) else CONTINUE
            deploy = as_mapping(services[name].get("deploy"))
            deploy = {**deploy, "update_config": {**update, KEY: action}}
            if action == CONTINUE:
                deploy["labels"] = {**pairs(deploy.get("labels")), FAILS_ON_CRASH: "true"}
            services[name] = {**services[name], "deploy": deploy}
    return {**document, "services": services}


def _update_config(document: Api, name: str) -> Api:
    body = as_mapping(as_mapping(document.get("services")).get(name))
    return as_mapping(as_mapping(body.get("deploy")).get("update_config"))
