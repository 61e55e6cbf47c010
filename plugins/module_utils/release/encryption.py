# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Encrypt a stack's new overlay networks, and report the existing ones that are not encrypted.

Swarm cannot change a network, so an existing one stays as it is until the user recreates it.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence
from typing import Any

from ..engine.client import short_name
from ..model.api import Api
from ..model.findings import Finding, error
from ..model.networks import is_encrypted
from ..stackfile import compose
from . import obstacles

# Its only service, `files`, talks to the proxy on its own node through a volume.
SILENT_NETWORK = "edge_default"


def encrypted(stack: str, document: Api, plain: Collection[str] = ()) -> dict[str, Any]:
    """Return the stack file with its own overlay networks encrypted, also the implicit one.

    The networks with the full names `plain` stay as written. Raises ComposeError.
    """
    changed = {}
    for key, (name, body) in obstacles.own_networks(stack, compose.parse(document)).items():
        is_overlay = (body.get("driver") or "overlay") == "overlay"
        if is_overlay and not is_encrypted(body) and name not in plain:
            options = {**(body.get("driver_opts") or {}), "encrypted": "true"}
            changed[key] = {**body, "driver_opts": options}
    if not changed:
        return dict(document)
    return {**document, "networks": {**(document.get("networks") or {}), **changed}}


def for_release(
    stack: str,
    document: Api,
    services: Sequence[Api],
    tasks: Iterable[Api],
    networks: Sequence[Api],
    recreate: Collection[str],
) -> dict[str, Any]:
    """Encrypt the networks that a release creates. The arguments are those of obstacles.find.

    An existing network is among them if `recreate` names all of its running services.
    """
    plain = {entry["Name"] for entry in networks if "encrypted" not in (entry.get("Options") or {})}
    if plain and recreate:
        whole = encrypted(stack, document)
        plain -= set(obstacles.find(stack, whole, services, tasks, networks, recreate).networks)
    return encrypted(stack, document, plain)


def findings(status: Api) -> Iterator[Finding]:
    """Report the stacks' plain networks that span nodes. `status` is the result of swarm_info."""
    stack_of = {entry["full_name"]: entry["stack"] for entry in status.get("services") or ()}
    for network in status.get("networks") or ():
        name, stack = network["name"], network.get("stack")
        if network["encrypted"] or not stack or name == SILENT_NETWORK:
            continue
        tasks = [task for task in status["tasks"] if name in task["networks"]]
        nodes = {task["node"] for task in tasks if task["state"] == "running"}
        if len(nodes) < 2:
            continue
        users = sorted({task["service"] for task in tasks})
        own = [short_name(stack, user) for user in users if stack_of.get(user) == stack]
        remedy = (
            "Recreate it with its services, which are down meanwhile; volumes stay: "
            f"ansible-playbook rolling_update.yml -e stack={stack} -e recreate={','.join(own)}"
        )
        if others := [user for user in users if stack_of.get(user) != stack]:
            remedy = f"First take {', '.join(others)} out of the network. {remedy}"
        problem = f"it is not encrypted, so its traffic between {len(nodes)} nodes is plain text"
        yield error(f"network {name}", problem, remedy)
