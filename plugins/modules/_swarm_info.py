#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _swarm_info
short_description: "[INTERNAL] The whole Swarm as one manager sees it"
version_added: 0.1.0
description:
  - Nodes, services, tasks, overlay networks and recorded releases, in one call.
  - Returns no environment, no labels of containers and nothing of secrets.
  - A manager that cannot answer, such as one without quorum, is no failure. The answer says why.
extends_documentation_fragment:
  - monsterstack.swarm.internal
  - monsterstack.swarm.engine
  - monsterstack.swarm.attributes
  - monsterstack.swarm.attributes.reads
options:
  drift:
    description: Whether to compare the services with their releases, for RV(drift).
    type: bool
    default: false
    version_added: 0.2.0
  neighbours:
    description: Whether to check the networks that stacks share, for RV(neighbours).
    type: bool
    default: false
    version_added: 0.2.0
  routes:
    description:
      - Requests each route through the edge, for RV(routes).
      - On a manager without a proxy of the edge, a route with a login or an allow list needs a
        temporary container.
    type: dict
    version_added: 0.2.0
    suboptions:
      ca:
        description: Certificates to trust besides those of the host, as PEM text.
        type: str
        default: ''
  topology:
    description: Whether to return RV(topology).
    type: bool
    default: false
    version_added: 0.2.0
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
answers:
  description: Whether the host is a manager whose Swarm answers. Without it the rest is empty.
  returned: always
  type: bool
error:
  description: Why it does not answer, or null.
  returned: always
  type: str
node_id:
  description: The host's own node ID.
  returned: always
  type: str
free_bytes:
  description: The space on the fullest disk of the host's engine, or null.
  returned: if the manager answers
  type: int
  version_added: 2.0.0
certificate_seconds:
  description: How long a node's certificate lasts.
  returned: always
  type: int
nodes:
  description: All nodes with role, availability, status, labels, resources and engine version.
  returned: always
  type: list
  elements: dict
services:
  description:
    - All services with image, release, running and desired tasks, ports and update state.
    - A task on a node that is down does not count as running.
    - C(hosts) are the names that the stack C(edge) leads to it.
  returned: always
  type: list
  elements: dict
tasks:
  description:
    - Tasks that are to run, then the newest that failed. C(networks) has names.
    - The C(state) of one that ran on a node that is down is V(lost).
  returned: always
  type: list
  elements: dict
networks:
  description: Overlay networks with C(encrypted) and C(mtu), which is 0 when it is Docker's own.
  returned: always
  type: list
  elements: dict
neighbours:
  description:
    - The doctor's findings about services that meet another stack's in a network, and about
      networks that are nearly full.
  returned: with O(neighbours=true), if the manager answers
  type: list
  elements: dict
topology:
  description: The fields of Docker's C(nodes), C(services) and C(tasks) that decide placement.
  returned: with O(topology=true), if the manager answers
  type: dict
  version_added: 0.2.0
locks:
  description: The locks that deployers have, each as M(monsterstack.swarm._stack_lock) shows it.
  returned: always
  type: list
  elements: dict
jobs:
  description:
    - The scheduled jobs, with C(name), C(schedule), the C(next) and the C(last) run as text, the
      recent C(runs), and the doctor's C(findings).
    - Their runs are not among RV(services) and RV(tasks).
  returned: always
  type: list
  elements: dict
  version_added: 0.2.0
endpoints:
  description:
    - The recent C(repairs) of lost endpoints and the C(postponed) ones, each with C(service),
      C(node), C(task), C(outcome) and C(detail).
    - C(unchecked) names the nodes that did not respond to the last check.
  returned: if the manager answers
  type: dict
  version_added: 0.2.0
certificates:
  description:
    - What the stack C(edge) shows to visitors, by C(host) and C(node), with C(not_before) and
      C(not_after).
    - C(error) says why a browser would refuse it, C(refused) why the authority gave no new one.
  returned: always
  type: list
  elements: dict
routes:
  description:
    - The response of each route whose service should run, as
      RV(monsterstack.swarm.stack_verdict#module:routes) has it.
  returned: with O(routes), if the manager answers
  type: list
  elements: dict
  version_added: 0.2.0
releases:
  description: Recorded releases by stack, newest first.
  returned: always
  type: dict
drift:
  description:
    - The services that differ from the last good release of their stack, with C(stack),
      C(service), C(kind) (changed, removed, added or halted), the number of the C(release),
      C(problem) and C(remedy).
    - C(differences) has a line for each of C(keys), without values that may be secret.
    - A stack that is locked is left out.
  returned: with O(drift=true), if the manager answers
  type: list
  elements: dict
  version_added: 0.2.0
"""

import contextlib
import time
from collections.abc import Iterable, Mapping
from dataclasses import asdict
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.diagnostics import disks, drift, status, topology
from ..module_utils.edge import route_status, served_certificates
from ..module_utils.engine import host, lock
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.frames import demultiplex
from ..module_utils.jobs import endpoint_state
from ..module_utils.jobs import report as scheduled_jobs
from ..module_utils.jobs import runs as job_runs
from ..module_utils.jobs import state as job_state
from ..module_utils.lint import neighbours
from ..module_utils.model import subnets
from ..module_utils.model.codec import encode
from ..module_utils.stackfile.schedule import is_run


def read_acme_errors(engine: Engine, services: Iterable[Mapping[str, Any]]) -> dict[str, str]:
    """Return the ACME service's errors by host name, reading its log for at most three seconds."""
    found = next(
        (one["id"] for one in services if one["full_name"] == served_certificates.ACME), None
    )
    pieces: list[bytes] = []
    if found:
        query = {"stdout": "true", "stderr": "true", "tail": "50"}
        with contextlib.suppress(TimeoutError, EngineError):
            pieces.extend(engine.stream(f"/services/{found}/logs", query, 3))
    return served_certificates.refusals(demultiplex(b"".join(pieces)).splitlines())


def read_swarm(
    engine: Engine, with_neighbours: bool = False, with_topology: bool = False
) -> dict[str, Any]:
    """Return the swarm's state. Raises EngineError."""
    engine_info = engine.get("/info")
    info = engine_info.get("Swarm") or {}
    if not info.get("ControlAvailable"):
        raise EngineError(0, info.get("Error") or status.NO_MANAGER)
    with_runs = engine.get("/services", status="true")
    services = [service for service in with_runs if not is_run(service)]
    names = {service["ID"]: service["Spec"]["Name"] for service in services}
    nodes, tasks = engine.get("/nodes"), engine.get("/tasks")
    live = status.live_nodes(nodes)
    networks = engine.get("/networks", filters={"driver": ["overlay"]})
    spec = (info.get("Cluster") or {}).get("Spec") or {}
    locks, configs, now = lock.find_all(engine), engine.get("/configs"), time.time()
    rows = scheduled_jobs.unscheduled(services)
    for job in job_state.find_jobs(with_runs, configs, locks, now):
        job_runs.evaluate(job, tasks, nodes, now)
        rows.append(scheduled_jobs.row(job, now))
    found: dict[str, Any] = {
        "node_id": info.get("NodeID") or "",
        "certificate_seconds": ((spec.get("CAConfig") or {}).get("NodeCertExpiry") or 0) // 10**9,
        "free_bytes": disks.free_bytes(engine_info),
        "nodes": [host.summarise_node(node) for node in nodes],
        "services": status.summarise_services(services, tasks, live, configs, nodes),
        "tasks": status.summarise_tasks(tasks, names, live),
        "networks": sorted(map(status.summarise_network, networks), key=lambda one: one["name"]),
        "locks": [held.describe(now) for held in locks],
        "jobs": [asdict(row) for row in rows],
        "endpoints": endpoint_state.find_record(configs).to_json(),
        "releases": status.summarise_releases(configs),
    }
    if with_neighbours:
        findings = neighbours.check_running(services, networks)
        pool = subnets.Pool.of(info.get("Cluster") or {})
        used = subnets.uses(networks, with_runs, tasks, nodes)
        findings += subnets.check_running(pool, networks, used)
        found["neighbours"] = [finding.to_json() for finding in findings]
    if with_topology:
        found["topology"] = topology.extract(nodes, services, tasks)
    certificates = served_certificates.look(found)
    valid = not any(
        one["error"] or served_certificates.is_late(one, time.time()) for one in certificates
    )
    reasons = {} if valid else read_acme_errors(engine, found["services"])
    found["certificates"] = [
        {**one, "refused": reasons.get(one["host"], "")} for one in certificates
    ]
    return found


def read_drift(module: AnsibleModule) -> dict[str, Any]:
    """Return the result `drift`, or warn if the comparison fails."""
    engine = Engine(module.params["docker_host"], within=60)
    try:
        found = drift.look(engine, module.get_bin_path("docker"))
    except EngineError as error:
        module.warn(f"The services were not compared with their releases: {error}")
        return {}
    return {"drift": [one.as_data() for one in found]}


def read_routes(module: AnsibleModule, services: Iterable[Mapping[str, Any]]) -> dict[str, Any]:
    """Return the result `routes`, or warn if the manager stops responding."""
    try:
        engine = Engine(module.params["docker_host"], timeout=12)
        wanted = {service["full_name"] for service in services if service["desired"]}
        found = route_status.request_all(engine, module.params["routes"]["ca"], wanted)
    except EngineError as error:
        module.warn(f"The routes were not requested: {error}")
        return {}
    return {"routes": list(map(encode, found))}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "drift": {"type": "bool", "default": False},
            "neighbours": {"type": "bool", "default": False},
            "routes": {"type": "dict", "options": {"ca": {"type": "str", "default": ""}}},
            "topology": {"type": "bool", "default": False},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    empty = {
        "node_id": "",
        "certificate_seconds": 0,
        "nodes": [],
        "services": [],
        "tasks": [],
        "networks": [],
        "locks": [],
        "jobs": [],
        "certificates": [],
    }
    try:
        # The timeout is short, because another manager may respond.
        engine = Engine(module.params["docker_host"], within=12)
        found = read_swarm(engine, module.params["neighbours"], module.params["topology"])
        if module.params["drift"]:
            found |= read_drift(module)
        if module.params["routes"] is not None:
            found |= read_routes(module, found["services"])
        module.exit_json(changed=False, answers=True, error=None, **found)
    except EngineError as error:
        module.exit_json(changed=False, answers=False, error=str(error), releases={}, **empty)


if __name__ == "__main__":
    main()
