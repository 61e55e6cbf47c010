# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The updates that site.yml leaves to a command, as site.yml and the doctor report them."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from typing import Any

from ..dialect.images import is_old_check
from ..engine import host
from ..model.api import Api
from ..model.findings import Finding, warning
from ..stackfile import deferrals, relay
from ..stackfile.schema import pairs
from ..volumes.container_data import disposable_paths

CHECK = "stack-updates"  # listed in model/check_names.py
# These lines of a relay's configuration have values of the user.
_OF_THE_USER = re.compile(r"^(timeout connect|tune\.bufsize) .*", re.MULTILINE)


def is_old_relay(labels: Mapping[str, str], environment: object, command: object) -> bool:
    """Return whether a service is a relay that today's version would configure differently."""
    if relay.LISTENERS not in labels:
        return False
    waiting = labels.get(relay.WAITING, "").split()
    service = relay.service(relay.ports_in(labels), relay.Edge("", "", 0, 0, 0, False), waiting)
    if command != service["command"]:
        return True
    today = service["environment"]["CONFIG"]
    running = pairs(environment).get("CONFIG") or ""
    return _OF_THE_USER.sub("", running) != _OF_THE_USER.sub("", today)


def old_relays(document: Api) -> list[str]:
    body = document["services"].get(relay.RELAY) or {}
    is_old = is_old_relay(relay.labels_of(body), body.get("environment"), body.get("command"))
    return [relay.RELAY] if is_old else []


def service_facts(listed: Collection[Api]) -> dict[str, Any]:
    """Return host.summarise_services, with the keys that `services` and container data need."""
    stacks = host.summarise_services(listed)
    for spec in (service["Spec"] for service in listed):
        labels = spec.get("Labels") or {}
        if stack := labels.get(host.STACK_LABEL):
            container = (spec.get("TaskTemplate") or {}).get("ContainerSpec") or {}
            rules = ((spec.get("TaskTemplate") or {}).get("Placement") or {}).get("Constraints")
            protected = {"disposable": disposable_paths(labels), "constraints": rules}
            stacks[stack]["services"][spec["Name"].removeprefix(f"{stack}_")] |= {
                "deferred": labels.get(deferrals.LABEL, "").split(),
                "old_relay": is_old_relay(labels, container.get("Env"), container.get("Args")),
                "old_check": is_old_check((container.get("Healthcheck") or {}).get("Test") or ()),
                **{key: value for key, value in protected.items() if value},
            }
    return stacks


def services(document: Api, running: Mapping[str, Api]) -> list[str]:
    """Return the running services that lack a deferred change of a stack file.

    `running` are the stack's services in the facts of host_info.
    """
    bodies = document.get("services", {})
    return sorted(
        name
        for name, facts in running.items()
        if facts.get("old_relay")
        or (facts.get("old_check") and not (bodies.get(name) or {}).get("healthcheck"))
        or set(deferrals.entries_of(bodies.get(name) or {})) - set(facts.get("deferred", ()))
    )


def findings(
    stack: str, deferred: Collection[str], stale: Collection[str], auto_tag: bool = True
) -> list[Finding]:
    """Return a warning for each command that a stack needs.

    `deferred` are services with waiting changes, and `stale` are images with newer sources.
    """
    command = f"ansible-playbook playbooks/rolling_update.yml -e stack={stack}"
    found = []
    if stale:
        text = f"the sources or build arguments of {', '.join(stale)} have changed since the build"
        remedy = "A tag is built only once, so release them under a new one"
        remedy = (
            f"To release them: {command}" if auto_tag else f"{remedy}: {command} -e tag=NEW_TAG"
        )
        found.append(warning(f"stack {stack}", text, remedy, CHECK))
    # A new image brings a service's deferred changes with it.
    if others := [name for name in deferred if name not in stale]:
        text = f"an update of {', '.join(others)} waits, because it replaces running tasks"
        found.append(warning(f"stack {stack}", text, f"To apply it: {command}", CHECK))
    return found
