#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _swarm_info
short_description: "[PRIVATE] The whole Swarm as one manager sees it"
description:
  - Nodes, services, tasks, overlay networks and recorded releases, in one call.
  - Returns no environment, no labels of containers and nothing of secrets.
  - A manager that cannot answer, such as one without quorum, is no failure. The answer says why.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  drift:
    description: Whether to compare the services with their releases, for C(drift).
    type: bool
    default: false
  neighbours:
    description: Whether to check the networks that stacks share, for C(neighbours).
    type: bool
    default: false
  routes:
    description:
      - Requests each route through the edge, for C(routes).
      - On a manager without a proxy of the edge, a route with a login or an allow list needs a
        temporary container.
    type: dict
    suboptions:
      ca:
        description: Certificates to trust besides those of the host, as PEM text.
        type: str
        default: ''
      observe:
        description: Whether to look for debug pages and host filters, and to browse private sites.
        type: bool
        default: false
  topology:
    description: Whether to return C(topology).
    type: bool
    default: false
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import contextlib
import time
from collections.abc import Iterable, Mapping
from dataclasses import asdict
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.diagnostics import disks, drift, status, topology
from ..module_utils.edge import route_status, served_certificates, site_check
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
        given = module.params["routes"]
        request = site_check.observe_all if given["observe"] else route_status.request_all
        found = request(engine, given["ca"], wanted)
    except EngineError as error:
        module.warn(f"The routes were not requested: {error}")
        return {}
    return {"routes": list(map(encode, found))}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "drift": {"type": "bool", "default": False},
            "neighbours": {"type": "bool", "default": False},
            "routes": {
                "type": "dict",
                "options": {
                    "ca": {"type": "str", "default": ""},
                    "observe": {"type": "bool", "default": False},
                },
            },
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
