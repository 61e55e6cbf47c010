# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Make a service of the stack file for each job that is a command in another service.

From then on it is a job like one that the user wrote. It has nothing by which a client, the edge or
another service could take it for its source.
"""

from __future__ import annotations

import copy
from collections.abc import Mapping
from typing import Any

from ..model.api import Api
from ..model.codec import decode
from . import compose, relay, routes, start_order
from .compose_values import ComposeError
from .job_entries import JobCommand
from .job_sources import SOURCE
from .route_labels import rules_of
from .schema import as_list, as_mapping, networks_of, pairs

_OF_SERVER = ("container_name", "expose", "hostname", "labels", "ports", "restart")


def added(document: Api, commands: Mapping[str, Api], escapes: bool = False) -> Api:
    """Return a stack file with a job for each encoded JobCommand. Raises ComposeError.

    With `escapes`, the file is for Docker's client, which would fill in a command's variables.
    """
    if not (commands and (written := as_mapping(document.get("services")))):
        return document
    services, conditions = dict(written), dict(as_mapping(document.get(start_order.KEY)))
    for name, encoded in commands.items():
        command = decode(JobCommand, encoded)
        if name in written:
            raise ComposeError(f"definition.yml has a job {name}, and a service has that name too")
        if command.service not in written:
            raise ComposeError(
                f"the job {name} of definition.yml needs the service {command.service}, but only "
                f"these run: {', '.join(written)}"
            )
        job = services[name] = _job(document, command.service)
        job["command"] = compose.escaped(command.words) if escapes else list(command.words)
        if not command.before:
            job.pop("depends_on", None)
        elif command.service in conditions:
            conditions[name] = copy.deepcopy(conditions[command.service])
    return {
        **document,
        "services": services,
        **({start_order.KEY: conditions} if conditions else {}),
    }


def added_to_text(text: str, commands: Mapping[str, Api]) -> str:
    """Return `added` for the text of a stack file, with its leading comments."""
    if not commands:
        return text
    return compose.rewritten(text, added(compose.load(text), commands, escapes=True))


def _job(document: Api, source: str) -> dict[str, Any]:
    body = as_mapping(copy.deepcopy(document["services"][source]))
    deploy, networks = as_mapping(body.get("deploy")), networks_of(body.get("networks"))
    labels = {key: str(value) for key, value in pairs(deploy.get("labels")).items()}
    job = {key: value for key, value in body.items() if key not in (*_OF_SERVER, "networks")}
    job["healthcheck"] = {"disable": True}
    job["deploy"] = {"labels": {SOURCE: source}}
    for section, key in (("placement", "constraints"), ("resources", "limits")):
        if value := as_mapping(deploy.get(section)).get(key):
            job["deploy"][section] = {key: value}
    # A route alone has put the source into the edge's network.
    is_routed = rules_of(labels) and not relay.asks_for_edge(labels)
    left = routes.in_edge(as_mapping(document.get("networks"))) if is_routed else ()
    if joined := [name for name in networks if name not in left]:
        job["networks"] = dict.fromkeys(joined)
    # The source reaches itself on loopback, and the job must reach the source.
    aliases = (as_list(as_mapping(network).get("aliases")) for network in networks.values())
    own = {f"{name}:127.0.0.1" for names in ([source], *aliases) for name in names}
    if isinstance(hosts := job.get("extra_hosts"), list):
        job["extra_hosts"] = [entry for entry in hosts if str(entry) not in own]
    return job
