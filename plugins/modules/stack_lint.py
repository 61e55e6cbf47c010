#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: stack_lint
short_description: Find what in a stack file will hurt on this swarm
version_added: 0.1.0
description:
  - Looks for what every tool accepts and what fails later. Restart rules that leave a service
    dead, updates that cannot start, health checks that prove nothing, volumes that get lost,
    reservations that find no room, secrets, images and ports that are not there or not free.
  - Compares with the swarm of the manager that it runs on. Changes nothing.
  - Each finding belongs to a rule. Services that break it in the same way share one line, which
    ends with the rule's name. C(docs/lint.md) of the collection lists the rules.
author: The monsterstack.swarm contributors (@monsterstack)
extends_documentation_fragment:
  - monsterstack.swarm.engine
  - monsterstack.swarm.attributes
  - monsterstack.swarm.attributes.reads
options:
  stack:
    description: Name of the stack. What it has already is no obstacle.
    type: str
    required: true
  compose:
    description: The compose file, parsed, preferably as C(docker stack config) normalises it.
    type: dict
    required: true
  images:
    description:
      - RV(monsterstack.swarm.image_info#module:images), to find images that do not exist.
      - Without it no registry is considered.
    type: list
    elements: dict
    default: []
  updating:
    description:
      Names of the services that are about to be updated, for RV(room) and the rule
      C(port-start-first).
    type: list
    elements: str
    default: []
  strict:
    description: Take warnings for errors.
    type: bool
    default: false
  ignore:
    description:
      - Rules that this stack may break, each with the reason.
      - A name that no rule has is refused. One that nothing breaks is named among RV(notices).
    type: dict
    default: {}
  client_warnings:
    description: What Docker's own client warned of when it read the file, to be a finding too.
    type: list
    elements: str
    default: []
  remarks:
    description:
      - Findings from reading the stack's files. O(strict) and O(ignore) apply to them too.
      - Each has C(level), C(where), C(problem), C(remedy) and C(rule).
    type: list
    elements: dict
    default: []
  inventory:
    description:
      - Lint before there is a swarm, on the controller, against the groups C(managers) and
        C(workers) of the inventory. No host is asked.
      - Memory, processors, images, secrets, configs and networks are not considered then.
    type: bool
    default: false
  jobs:
    description: With O(inventory), services that run as jobs before a release.
    type: list
    elements: str
    default: []
  pins:
    description: With O(inventory), labels that one node each will get, with the hosts for it.
    type: dict
    default: {}
  volumes:
    description:
      - C(volumes) of the stack's C(definition.yml).
      - With it, also if it is empty, the mounts are compared with what the nodes hold, and nodes
        are chosen for the pins.
    type: dict
  touched:
    description: RV(monsterstack.swarm.stack_release#module:touched). Without it all services.
    type: list
    elements: str
  probes:
    description: What the role C(stack) found of the mounts on the nodes.
    type: list
    elements: dict
    default: []
  hooked:
    description: Whether tasks run before the deployment, which may create folders on the nodes.
    type: bool
    default: false
  to_come:
    description:
      - Full names of secrets, configs and networks that are made before the deployment.
      - The alias is deprecated.
    aliases: [secrets_to_come]
    type: list
    elements: str
    default: []
  replaced:
    description: Networks that the release removes and creates again.
    type: list
    elements: str
    default: []
  ssh_ports:
    description: TCP ports by which SSH comes in. A service that published one would lock it out.
    type: list
    elements: int
    default: []
  report:
    description:
      - File on the controller that the findings are written to, as JSON, also when there are none.
      - Its keys are C(when), C(stack), C(compared_with) (C(cluster) or C(inventory)), C(counts) by
        severity, and C(findings) as RV(findings) without its deprecated keys.
      - Prints RV(summary) too.
    type: path
  fail:
    description: Fail when there are errors. Without it they are only returned.
    type: bool
    default: true
seealso:
  - module: monsterstack.swarm.stack_release
  - module: monsterstack.swarm.preflight
"""

EXAMPLES = r"""
- name: Lint the stack
  monsterstack.swarm.stack_lint:
    stack: shop
    compose: "{{ __plan.compose }}"
    ignore:
      update-pause: a person looks at every release
"""

RETURN = r"""
errors:
  description: What will fail or lose data, one line for all services with the same trouble.
  returned: success
  type: list
  elements: str
warnings:
  description: What may hurt. Ansible prints them too. Absent when there are none.
  returned: when there are any
  type: list
  elements: str
notices:
  description: What is good to know. Printed as lines.
  returned: success
  type: list
  elements: str
summary:
  description: How many lines of each kind there are, for example C(no errors, 2 warnings).
  returned: success
  type: str
prepare:
  description: The C(labels) to set and the C(folders) to create before the deployment, if any.
  returned: when O(volumes) is given
  type: dict
room:
  description: What the updates of O(updating) need for a while, and where that is free. New pins.
  returned: success
  type: list
  elements: str
findings:
  description: All of them for programs, one for each service.
  returned: success
  type: list
  elements: dict
  contains:
    rule:
      description: Name of the rule, which O(ignore) takes.
      returned: always
      type: str
    severity:
      description: C(error), C(warning) or C(notice).
      returned: always
      type: str
    service:
      description: Short name of the service. Empty where it is about something else.
      returned: always
      type: str
    where:
      description: What it is about, for example C(service web) or C(network shop_net).
      returned: always
      type: str
    what:
      description: What is wrong.
      returned: always
      type: str
    remedy:
      description: What to do.
      returned: always
      type: str
    level:
      description: Deprecated. The same as RV(findings[].severity).
      returned: always
      type: str
    problem:
      description: Deprecated. The same as RV(findings[].what).
      returned: always
      type: str
"""

import dataclasses
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.monsterstack.swarm.plugins.module_utils.checks import data, lint, swarmkit
from ansible_collections.monsterstack.swarm.plugins.module_utils.checks.capacity import room_lines
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import host
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import (
    ENGINE_OPTIONS,
    Engine,
    EngineError,
    short_name,
    stack_filter,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import (
    compose,
    definition,
    placement,
    references,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.routes import (
    are_read,
    claims,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.text import (
    as_lines,
    headline,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import volumes


def references_of(image: dict[str, Any]) -> list[str]:
    """What a compose file may call an image that image_info was asked for."""
    names = [f"{image.get('name')}:{image.get('tag')}", image.get("reference"), image.get("ref")]
    return [name for name in names if name]


def has_health_check(engine: Engine, image: str) -> bool | None:
    """Whether an image has a health check of its own; None where this node does not have it."""
    try:
        found = engine.get(f"/images/{image}/json")
    except EngineError as problem:
        # Whatever it says of one image, it answers: that is no reason to refuse a release.
        if not problem.status:
            raise
        return None
    return bool((found.get("Config") or {}).get("Healthcheck"))


def containerd_version(engine: Engine) -> str:
    """The version of this node's containerd, or an empty text."""
    parts = engine.get("/version").get("Components") or []
    return next((part["Version"] for part in parts if part.get("Name") == "containerd"), "")


def subnet_size(engine: Engine) -> int | None:
    """The prefix length of networks that name no subnet; None where the engine does not say."""
    try:
        return int(engine.get("/swarm").get("SubnetSize") or 0) or None
    except EngineError:
        return None


def look(engine: Engine, module: AnsibleModule, document: compose.Compose) -> lint.Swarm:
    """The swarm as the lint wants it."""
    stack = module.params["stack"]
    services = engine.get("/services")
    tasks = engine.get("/tasks", filters={"desired-state": ["running"]})
    reserved = host.summarise_reserved(tasks, services)
    free: list[placement.Node] = []
    for entry in engine.get("/nodes"):
        node = placement.node_from_api(entry)
        others = [use for name, use in reserved.get(node.node_id, {}).items() if name != stack]
        free.append(
            dataclasses.replace(
                node,
                cpus=node.cpus - sum(use["cpus"] for use in others),
                memory=int(node.memory - sum(use["memory_bytes"] for use in others)),
            )
        )
    taken: dict[str, dict[tuple[int, str], str]] = {"ingress": {}, "host": {}}
    for other, body in host.summarise_services(services).items():
        for name, service in body["services"].items():
            if other == stack:
                continue  # a release frees the ports of its own stack first
            for port in service["ports"]:
                owner = f"the service {name} of the stack {other}"
                taken[port["mode"]][port["published"], port["protocol"]] = owner
    foreign = [
        service
        for service in services
        if (service["Spec"].get("Labels") or {}).get(host.STACK_LABEL) != stack
    ]
    images = {service.image for service in document.services.values()}
    running = {
        ((one["Spec"].get("TaskTemplate") or {}).get("ContainerSpec") or {}).get("Image", "")
        for one in services
    }
    read = are_read(images | running)
    routes = {
        claim: service["Spec"]["Name"]
        for service in foreign
        for claim in claims(service["Spec"].get("Labels") or {})
        if read
    }
    nodes: dict[str, set[str]] = {}
    for task in tasks:
        nodes.setdefault(task["ServiceID"], set()).add(task.get("NodeID", ""))
    # A service that was renamed writes on until this release has converged.
    leaving = [
        service
        for service in services
        if service not in foreign
        and short_name(stack, service["Spec"]["Name"]) not in document.services
    ]
    data = {
        (mount["Source"], references.image_name(container["Image"])): (
            service["Spec"]["Name"],
            frozenset(nodes.get(service["ID"], ())),
        )
        for service in [*foreign, *leaving]
        if (container := (service["Spec"].get("TaskTemplate") or {}).get("ContainerSpec"))
        for mount in container.get("Mounts") or ()
        if mount.get("Type") == "volume" and mount.get("Source")
    }
    platforms = {
        reference: frozenset(image["platforms"])
        for image in module.params["images"]
        if image.get("platforms")
        for reference in references_of(image)
    }
    networks = engine.get("/networks", filters={"scope": ["swarm"]})
    coming = frozenset(module.params["to_come"])
    return lint.Swarm(
        free=free,
        taken_ports=taken["ingress"],
        taken_on_nodes=taken["host"],
        taken_routes=routes,
        taken_data=data,
        leaving=frozenset(service["Spec"]["Name"] for service in leaving),
        secrets=coming | {item["Spec"]["Name"] for item in engine.get("/secrets")},
        configs=coming | {item["Spec"]["Name"] for item in engine.get("/configs")},
        networks={name: {} for name in coming}
        | {one["Name"]: one for one in networks if one["Name"] not in module.params["replaced"]},
        images={
            reference: image.get("error")
            for image in module.params["images"]
            for reference in references_of(image)
        },
        facts={
            image: lint.Image(platforms.get(image), has_health_check(engine, image))
            for image in filter(references.REFERENCE.fullmatch, images)
        },
        ssh_ports=frozenset(module.params["ssh_ports"]),
        containerd=containerd_version(engine),
        said=module.params["client_warnings"],
    )


def release_of(engine: Engine, module: AnsibleModule, document: compose.Compose) -> data.Release:
    """The stack file with what runs and what the nodes hold."""
    stack, touched = module.params["stack"], module.params["touched"]
    mine = stack_filter(stack)
    services, tasks = engine.get("/services", filters=mine), engine.get("/tasks", filters=mine)
    return data.Release(
        stack,
        document,
        set(document.services if touched is None else touched),
        volumes.cluster_of(stack, (), services, tasks),
        {one["node"]: one for one in module.params["probes"]},
    )


def main() -> None:
    module = AnsibleModule(argument_spec={**lint.SPEC, **ENGINE_OPTIONS}, supports_check_mode=True)
    stack = module.params["stack"]
    wishes = {key: module.params[key] for key in ("strict", "ignore")}
    if wrong := [str(one) for one in definition.check_lint("lint", wishes)]:
        module.fail_json(msg=headline(wrong), findings=as_lines(wrong))
    try:
        document = compose.parse(module.params["compose"])
        engine, said = Engine(module.params["docker_host"]), module.params["volumes"]
        updating = frozenset(module.params["updating"])
        swarm = dataclasses.replace(look(engine, module, document), updating=updating)
        if said is None:
            found, prepared = lint.lint(document, stack, swarm), data.Outcome(swarm.free)
        else:
            release = release_of(engine, module, document)
            found, prepared = lint.with_data(release, swarm, said, module.params["hooked"])
        given, hooked = module.params["compose"], module.params["hooked"]
        size = subnet_size(engine)
        found += swarmkit.check(stack, given, swarm.free, swarm.networks, hooked, size)
    except (compose.ComposeError, EngineError) as problem:
        module.fail_json(msg=f"the stack {stack} cannot be checked: {problem}")
    has_workers = any(node.role == "worker" for node in swarm.free)
    result = lint.outcome(lint.judge(found, wishes, module.params["remarks"]))
    result["room"] = room_lines(document, prepared.nodes, has_workers, module.params["updating"])
    result["room"] += prepared.lines
    if said is not None:
        steps = {"labels": prepared.labels, "folders": prepared.folders}
        result["prepare"] = {name: value for name, value in steps.items() if value}
    for text in result.pop("warnings"):
        module.warn(text)
    # Errors fail the task in its action, which writes the report first.
    module.exit_json(changed=False, **result)


if __name__ == "__main__":
    main()
