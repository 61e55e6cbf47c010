# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Let a release wait for the services behind the application's own proxy.

Such a service gets the health check and the update settings of a routed one, but only when it is
new. Swarm resolves its name only while a task is healthy, and nginx exits at its start if a name
does not resolve. So the proxy gets its new tasks after the service.
"""

from __future__ import annotations

import copy
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ..model import workers
from ..model.api import Api
from ..stackfile import compose, pauses
from ..stackfile.dialect import notes_of, with_notes
from ..stackfile.start_order import Condition, Dependency, Order
from .first_start import calls
from .lifecycle import MAY_END, choose_updates, revise_worker, translate_restart
from .service import Draft, section


def links(document: Api) -> list[Dependency]:
    """Return each proxy's dependencies on the upstreams that can start without it."""
    notes, order = notes_of(document), Order.of(document)
    if not any(one.upstreams for one in notes.values()):
        return []
    services = compose.parse(document).services
    found: list[Dependency] = []
    for proxy in sorted(notes.keys() & services.keys()):
        for name in sorted(notes[proxy].upstreams.keys() & services.keys()):
            awaited = {name, *ordered(order, found).waited_for(name)}
            needs_proxy = proxy in awaited or any(calls(services[one], proxy) for one in awaited)
            if not (needs_proxy or notes[name].is_job):
                found.append(Dependency(proxy, name, Condition.HEALTHY, required=False))
    return found


def awaited(document: Api, new: Collection[str], changed: Collection[str]) -> list[Dependency]:
    """Return the links whose proxy would start while the upstream has no healthy task."""
    found = [link for link in links(document) if link.service in {*new, *changed}]
    services = compose.parse(document).services if found else {}
    return [
        link
        for link in found
        if link.on in new or (link.on in changed and pauses.pauses(services[link.on]))
    ]


def ordered(order: Order, added: Sequence[Dependency]) -> Order:
    """Add the links to an order, and drop the plain dependencies that would close a cycle."""
    opposed = {
        one
        for link in added
        for one in order.behind(link.on)
        if one.on == link.service and not one.waits
    }
    return Order((*(one for one in order.dependencies if one not in opposed), *added))


def prepared(document: Api, files: Sequence[Api], running: Sequence[Api], stack: str) -> Api:
    """Give the upstreams a `ready_port`, except those that already run without the check.

    `files` are those of earlier releases; the first one that has a service decides. `running` has
    the engine's entries of the stack's services. Raises ComposeError.
    """
    if not (found := links(document)):
        return document
    result, notes = copy.deepcopy(dict(document)), notes_of(document)
    specs = {one["Spec"]["Name"]: one["Spec"] for one in running}
    for link in found:
        draft = Draft(link.on, result["services"][link.on], result, notes[link.on])
        port, spec = notes[link.service].upstreams[link.on], specs.get(f"{stack}_{link.on}")
        if draft.notes.ready_port or workers.looks_like_worker(draft.name, draft.parsed().command):
            continue
        if not spec or _had_port(draft.name, files) or _has_check(spec, port):
            _serve(draft, port)
    return with_notes(result, notes)


def _had_port(name: str, files: Sequence[Api]) -> bool:
    earlier = (notes[name] for notes in map(notes_of, files) if name in notes)
    return next((bool(one.ready_port) for one in earlier), False)


def _has_check(spec: Mapping[str, Any], port: int) -> bool:
    """Return whether a service has the default check. An interrupted release leaves no record."""
    check = (spec["TaskTemplate"].get("ContainerSpec") or {}).get("Healthcheck") or {}
    return f"nothing listens on port {port}'" in " ".join(check.get("Test") or ())


def _serve(draft: Draft, port: int) -> None:
    """Give a service the settings that it would have had with a route to `port`."""
    if MAY_END in draft.notes.changes:
        draft.notes.changes.remove(MAY_END)
        deploy = section(draft.body, "deploy")
        section(deploy, "labels").pop(workers.UNDECLARED, None)
        if not deploy["labels"]:
            del deploy["labels"]
        if section(deploy, "update_config").get("failure_action") == "continue":
            del deploy["update_config"]["failure_action"]
        translate_restart(draft, is_server=True)
    revise_worker(draft)
    choose_updates(draft, port, lambda _path: False)
