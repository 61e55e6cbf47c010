#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _swarm_info
short_description: "[PRIVATE] The whole Swarm as one manager sees it"
description: The result has no environment, no labels of containers and nothing of secrets.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import contextlib
import time
from collections.abc import Iterable, Mapping
from dataclasses import asdict, dataclass
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.diagnostics import disks, status
from ..module_utils.diagnostics import drift as service_drift
from ..module_utils.diagnostics import topology as swarm_topology
from ..module_utils.edge import route_status, served_certificates, site_check
from ..module_utils.engine import host, lock
from ..module_utils.engine.calls import Calls
from ..module_utils.engine.client import Engine, EngineError
from ..module_utils.engine.frames import demultiplex
from ..module_utils.jobs import endpoint_state
from ..module_utils.jobs import report as scheduled_jobs
from ..module_utils.jobs import runs as job_runs
from ..module_utils.jobs import state as job_state
from ..module_utils.lint import neighbours as shared_networks
from ..module_utils.model import subnets
from ..module_utils.model.codec import encode
from ..module_utils.stackfile.schedule import is_run

calls = Calls()


@dataclass(frozen=True)
class RouteOptions:
    """How each route is requested through the edge.

    On a manager without a proxy, a login or an allow list needs a temporary container.
    """

    ca: str = ""  # PEM certificates to trust besides the host's
    observe: bool = False  # look for debug pages and host filters, and browse private sites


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
        findings = shared_networks.check_running(services, networks)
        pool = subnets.Pool.of(info.get("Cluster") or {})
        used = subnets.uses(networks, with_runs, tasks, nodes)
        findings += subnets.check_running(pool, networks, used)
        found["neighbours"] = [finding.to_json() for finding in findings]
    if with_topology:
        found["topology"] = swarm_topology.extract(nodes, services, tasks)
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
        found = service_drift.look(engine, module.get_bin_path("docker"))
    except EngineError as error:
        module.warn(f"The services were not compared with their releases: {error}")
        return {}
    return {"drift": [service.as_data() for service in found]}


def read_routes(
    module: AnsibleModule, options: RouteOptions, services: Iterable[Mapping[str, Any]]
) -> dict[str, Any]:
    """Return the result `routes`, or warn if the manager stops responding."""
    try:
        engine = Engine(module.params["docker_host"], timeout=12)
        wanted = {service["full_name"] for service in services if service["desired"]}
        request = site_check.observe_all if options.observe else route_status.request_all
        found = request(engine, options.ca, wanted)
    except EngineError as error:
        module.warn(f"The routes were not requested: {error}")
        return {}
    return {"routes": list(map(encode, found))}


@calls.add(supports_check_mode=True)
def read(
    module: AnsibleModule,
    *,
    drift: bool = False,
    neighbours: bool = False,
    routes: RouteOptions | None = None,
    topology: bool = False,
) -> Mapping[str, object]:
    """Return the swarm's state. Each argument adds the key of its name.

    A manager that cannot respond, such as one without quorum, is no failure: `error` has the cause.
    """
    try:
        # The timeout is short, because another manager may respond.
        engine = Engine(module.params["docker_host"], within=12)
        found = read_swarm(engine, neighbours, topology)
        if drift:
            found |= read_drift(module)
        if routes is not None:
            found |= read_routes(module, routes, found["services"])
    except EngineError as error:
        return {
            "answers": False,
            "error": str(error),
            "releases": {},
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
    return {"answers": True, "error": None, **found}


main = calls.serve

if __name__ == "__main__":
    main()
