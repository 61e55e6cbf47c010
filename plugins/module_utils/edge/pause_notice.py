# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The plan's lines about sites that pause during a release."""

from __future__ import annotations

from collections.abc import Mapping

from ..dialect.lifecycle import STOP_FIRST
from ..model.api import Api
from ..release import task_spec
from ..release.changes import ServiceChange
from ..stackfile import compose, pauses, relay, route_labels
from ..stackfile.compose import Service
from ..stackfile.dialect import notes_of


def lines(
    stack: str, document: Api, entries: Mapping[str, ServiceChange], recorded: Api, nodes: int
) -> list[str]:
    """Return a line for each service with a route's requests that has no task for a while.

    `document` is the file to deploy, and `recorded` that of the last good release.
    """
    waiting = relay.waiting_in(document)
    proxies = {one: name for name, notes in notes_of(document).items() for one in notes.upstreams}
    found = []
    for name, service in compose.parse(document).services.items():
        entry = entries.get(name, {})
        is_routed = route_labels.rules_of(service.labels)
        if entry.get("action") != "changed" or not (is_routed or name in proxies):
            continue
        is_known = name in recorded.get("services", ())
        keeps_tasks = is_known and task_spec.keeps_tasks(recorded, document, name)
        is_replaced = "image" in entry["reasons"] or not keeps_tasks
        if is_replaced and entry["replicas_from"] != 0 and pauses.pauses(service, nodes):
            reason, remedy = _cause(service, _is_chosen(document, name))
            wait = f"wait at the edge for up to {pauses.WAIT_SECONDS} s"
            effect = wait if f"{stack}_{name}" in waiting else "can fail meanwhile"
            if name in proxies:  # the proxy responds with an error, so the edge holds nothing
                passed = f"that {proxies[name]} passes to it fail meanwhile"
                effect = f"{effect}, and those {passed}" if is_routed else passed
            text = f"{name}: the site pauses until the new task is ready, because {reason}."
            found.append(f"{text} Requests {effect}. {remedy}".strip())
    return found


def _is_chosen(document: Api, name: str) -> bool:
    """Return whether the translation from Compose chose the order, and not the user."""
    notes = notes_of(document).get(name)
    return bool(notes and STOP_FIRST in notes.changes)


def _cause(service: Service, is_chosen: bool) -> tuple[str, str]:
    """Return why the old task stops first, and the setting that lets two tasks overlap."""
    if any(port.mode == "host" for port in service.ports):
        return "only one task can publish a port in mode host", ""
    if pauses.is_alone_on_node(service):
        return "max_replicas_per_node may leave no capacity for a second task", ""
    setting = "set deploy.update_config.order to start-first"
    if not (volumes := pauses.exclusive_mounts(service)):
        return "its old task stops first", f"If two tasks may run at once, {setting}."
    if is_chosen:
        setting = f'add {pauses.CONCURRENT}: "true" under deploy.labels'
    names = " and ".join(
        f"the {'volume' if one.kind == 'volume' else 'folder'} {one.source}" for one in volumes
    )
    condition = "If two tasks may do that at once (uploads, but no database)"
    return f"it writes to {names}", f"{condition}, {setting}."
