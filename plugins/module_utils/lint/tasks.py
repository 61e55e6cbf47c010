# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lint rules for a service's tasks: image, health check, restarts, updates and placement."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import replace

from ..model.findings import Finding, Level
from ..model.lint_rules import ignored_rule
from ..model.references import ADD_BUILD, ARCHITECTURES, REFERENCE, image_name
from ..model.units import size_text
from ..stackfile.compose import Service
from ..stackfile.dialect import ADVICE
from . import swarmkit
from .facts import Image, Swarm, eligible_nodes, service_finding

# Swarm takes a task out of the balancer and waits two seconds before SIGTERM (moby's
# daemon/container: the sandbox is disabled in the load balancer first).
BALANCER_SECONDS = 2.0
# Servers with a file for each connection that do not raise their own limit.
MANY_FILES = ("haproxy", "mariadb", "mongo", "mysql", "nginx", "rabbitmq")
# What to do about an option that Swarm ignores.
INSTEAD = {
    "container_name": "Tasks are called STACK_SERVICE.NUMBER; other services reach it as SERVICE.",
    "depends_on": (
        "To wait, use the condition service_healthy or service_completed_successfully in a plain "
        "stack file."
    ),
    "devices": "Mount the device as a folder of the host, or run this outside of Swarm.",
    "external_links": "Put both services into one network.",
    "links": "Services in one network reach each other by name; write others under `aliases`.",
    "network_mode": "Take it out. For the host's network, join the external network `host`.",
    "privileged": "Name single capabilities under `cap_add`, or run this outside of Swarm.",
    "shm_size": (
        "Write `{type: tmpfs, target: /dev/shm, tmpfs: {size: 268435456}}` under `volumes`; else "
        "it has 64 MB."
    ),
    "tmpfs": "Write `{type: tmpfs, target: /tmp}` under `volumes`.",
    "restart": (
        "Use deploy.restart_policy instead. Without one, Swarm replaces every task that ends."
    ),
}
TRANSLATED = ("container_name", "links")
INSTEAD_OF_OTHERS = "Take it out, or run this outside of Swarm."
# The further platform that each processor can run.
ALSO_RUNS = {"linux/amd64": "linux/386", "linux/arm64": "linux/arm"}


def check_image(service: Service, swarm: Swarm) -> Iterator[Finding]:
    problem = swarm.images.get(service.image)
    if not service.image:
        remedy = (
            "Name one. If another stack file has it, list both files under `files` in "
            "definition.yml."
        )
        yield service_finding("image-name", service, "has no image", remedy)
    elif not REFERENCE.fullmatch(service.image):
        text = f"{service.image!r} is not a name of an image"
        remedy = "Write NAME:TAG, in lower case. An empty part may be a variable without value."
        yield service_finding("image-name", service, text, remedy)
    elif problem == "not_found":
        text = f"the registry has no {service.image}"
        yield service_finding("image-missing", service, text, f"Correct the name. {ADD_BUILD}")
    elif problem:
        text = f"the registry of {service.image} is {problem}"
        remedy = "Log in, or fix the registry: the nodes could not pull it."
        # Docker Hub responds in the same way for a private and a missing image.
        remedy += f" {ADD_BUILD}" if problem == "unauthorized" else ""
        yield service_finding("image-registry", service, text, remedy)
    yield from _check_platform(service, swarm)


def _check_platform(service: Service, swarm: Swarm) -> Iterator[Finding]:
    """Compare the image's platforms with the nodes'. Swarm does not do so for a bare digest."""
    made_for = swarm.facts.get(service.image, Image()).platforms
    nodes = {
        node.name: f"{node.os}/{ARCHITECTURES.get(node.arch, node.arch)}"
        for node in eligible_nodes(service, swarm)
        if node.os and node.arch
    }
    wrong = {
        name: own
        for name, own in nodes.items()
        if made_for and not {own, ALSO_RUNS.get(own)} & made_for
    }
    if not wrong or not made_for:
        return
    text = f"{service.image} is made for {', '.join(sorted(made_for))}, not for "
    text += ", ".join(f"{name} ({own})" for name, own in wrong.items())
    if len(wrong) == len(nodes):
        remedy = "Use an image for these nodes, or add a node of its kind."
        yield service_finding("image-platform", service, text, remedy)
    else:
        remedy = "Constrain the service to the right nodes with node.platform.arch."
        yield service_finding("image-platform-some", service, text, remedy)


def check_health_command(service: Service) -> Iterator[Finding]:
    """Reject a health check without a command: Docker 26.1 panics on it, also in a job."""
    if service.healthcheck and service.healthcheck.test == ("CMD",):
        text = "its health check has no command, which can crash the engine of its node"
        yield service_finding("health-command", service, text, "Write the command after CMD.")


def check_ignored_options(service: Service) -> Iterator[Finding]:
    for option in service.ignored:
        remedy = INSTEAD.get(option, INSTEAD_OF_OTHERS)
        remedy += f" {ADVICE}" if option in TRANSLATED else ""
        text = f"Swarm ignores its {option}"
        found = service_finding(ignored_rule(option), service, text, remedy)
        only_loosens = option == "security_opt" and not service.is_restricted
        yield replace(found, level=Level.WARNING) if only_loosens else found


def check_health(service: Service, swarm: Swarm) -> Iterator[Finding]:
    check = service.healthcheck
    if check is None or check.disabled:
        is_checked = check is None and swarm.facts.get(service.image, Image()).checked
        # Only a start-first update would lose no request with a check.
        if service.may_end or is_checked or service.update.order != "start-first":
            return
        text = "has no health check here, so a new task gets requests as soon as it has started"
        remedy = "Add one, unless its image has one of its own."
        yield service_finding("health-missing", service, text, remedy)
        return
    if check.test and check.test[0] not in ("CMD", "CMD-SHELL"):
        text = f"its health check begins with {check.test[0]!r}, so it never runs"
        yield service_finding(
            "health-command", service, text, "Begin the list with CMD or CMD-SHELL."
        )
        return
    words = " ".join(check.test).replace(";", " ").replace("|", " ").split()
    pings = "redis-cli" in words and "ping" in words and "PONG" not in " ".join(words)
    needs_password = re.search("requirepass|aclfile", service.command) or any(
        re.match("(?:REDIS|VALKEY)_PASSWORD", name) for name in service.environment
    )
    if pings and needs_password:
        text = "its health check treats any response of 'redis-cli ping', also NOAUTH, as healthy"
        yield service_finding(
            "health-redis", service, text, "Log in (REDISCLI_AUTH), and check for PONG."
        )


def check_restart(service: Service) -> Iterator[Finding]:
    restart = service.restart
    if service.may_end:
        text = 'with restart: "no", Swarm does not replace a task that ends with exit code 0'
        remedy = "That is right for work that ends. A server needs restart: always."
        yield service_finding("restart-none", service, text, remedy)
    elif restart.condition == "none":
        text = "a task that ends, for whatever reason, is never replaced under 'none'"
        remedy = (
            "A server needs condition: any, and a one-off job belongs under "
            "stack_definition.before."
        )
        yield service_finding("restart-none", service, text, remedy)
    elif restart.condition != "any":
        text = f"a task that ends with exit code 0 is never replaced under {restart.condition!r}"
        remedy = (
            "A server needs condition: any (most exit with 0 on SIGTERM, also when unhealthy), "
            "and a one-off job belongs under stack_definition.before."
        )
        yield service_finding("restart-on-failure", service, text, remedy)
    if restart.condition != "none" and restart.max_attempts and not restart.window:
        text = f"max_attempts: {restart.max_attempts} without a window counts for its whole life"
        remedy = "Leave it out, or give a window: drained nodes use it up too."
        yield service_finding("restart-attempts", service, text, remedy, restart.max_attempts)


def check_stop(service: Service, swarm: Swarm) -> Iterator[Finding]:
    drain = service.environment.get("DRAIN_SECONDS", "")
    try:
        needed = float(drain) + BALANCER_SECONDS
    except ValueError:
        return
    if service.stop_grace_period < needed:
        text = (
            f"is killed after {service.stop_grace_period:g} s (stop_grace_period), before its "
            f"drain of {drain} s is over"
        )
        remedy = f"Set stop_grace_period to more than {needed:g}s."
        found = service_finding("stop-early", service, text, remedy)
        is_certain = service.stop_grace_period < float(drain)
        yield found if is_certain else swarmkit.by_internals(found, swarm.free)


def check_limits(service: Service, swarm: Swarm) -> Iterator[Finding]:
    memory = [node.memory_total for node in eligible_nodes(service, swarm)]
    if memory and all(memory) and service.memory_limit > max(memory):
        text = (
            f"may use {size_text(service.memory_limit)}, more than any node that may run it has "
            f"({size_text(max(memory))})"
        )
        remedy = "Lower its limit: the kernel ends other processes of the node first."
        yield service_finding("place-limit", service, text, remedy, size_text(service.memory_limit))
    name = image_name(service.image)
    if _version(swarm.containerd) >= (2, 1, 5) and name in MANY_FILES and not service.limits_files:
        text = f"may open 1024 files (containerd {swarm.containerd}), too few for many connections"
        yield service_finding("open-files", service, text, "Set ulimits.nofile.")


def check_update(service: Service, swarm: Swarm) -> Iterator[Finding]:
    if service.update.order == "start-first" and service.max_replicas_per_node:
        spare = (
            service.max_replicas_per_node * len(eligible_nodes(service, swarm)) - service.replicas
        )
        if not swarm.free or spare < max(1, service.update.parallelism):
            text = "start-first needs one more slot than max_replicas_per_node may leave"
            remedy = "Raise it, use stop-first, or add a node."
            yield service_finding("update-places", service, text, remedy)


def check_preferences(service: Service, swarm: Swarm) -> Iterator[Finding]:
    for preference in service.preferences:
        label = preference.removeprefix("node.labels.")
        if swarm.free and label != preference and not any(n.labels.get(label) for n in swarm.free):
            text = f"is spread by the label {label}, which no node has"
            remedy = "Give the nodes that label, or spread by another one."
            yield service_finding("spread-label", service, text, remedy, label)
    if len(service.preferences) < 2:
        return
    # The endless loop of swarmkit#3200 is fixed in 28.3.0 and 25.0.12.
    for node in swarm.free:
        version = _version(node.engine)
        if node.role != "manager" or not version or version >= (28, 3):
            continue
        if not (25, 0, 12) <= version < (26,):
            text = (
                f"has {len(service.preferences)} spread preferences, on which the engine of "
                f"{node.name} ({node.engine}) can hang: new tasks then stay pending forever"
            )
            remedy = "Keep one of them, or update the managers' engines to 28.3 or newer."
            yield service_finding("spread-twice", service, text, remedy)
            return


def _version(text: str) -> tuple[int, ...]:
    """Return the leading numbers of a version: (26, 1, 5) for 26.1.5+dfsg1."""
    found = re.match(r"v?(\d+(?:\.\d+)*)", text)
    return tuple(int(part) for part in found[1].split(".")) if found else ()
