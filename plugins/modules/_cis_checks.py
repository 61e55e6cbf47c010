#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _cis_checks
short_description: "[PRIVATE] The checks of the CIS Docker Benchmark that a node can answer"
description:
  - Looks at the engine, its files, the running containers and their processes, and at the Swarm.
  - What a container may do is read from its process in the kernel, not from what was asked for.
  - Needs root. Changes nothing. Returns no environment and no secrets.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import glob
import grp
import os
import pwd
from collections.abc import Mapping
from typing import Any

from ..module_utils.diagnostics import cis
from ..module_utils.engine.calls import Calls
from ..module_utils.engine.client import Engine
from ..module_utils.engine.sockets import parse_sockets
from ..module_utils.hosts.system import lacks_apparmor_parser

FILES = (
    cis.UNIT,
    cis.SOCKET_UNIT,
    "/etc/docker",
    "/etc/docker/certs.d/*/*",
    "/etc/docker/daemon.json",
    "/etc/default/docker",
    "/run/docker.sock",
    "/run/containerd/containerd.sock",
)

calls = Calls()


def read(path: str) -> str | None:
    """Return a file's text, or None when it is missing."""
    try:
        with open(path, encoding="utf-8", errors="replace") as file:
            return file.read()
    except OSError:
        return None


def name_of(number: int, group: bool) -> str:
    """Return the name of a user or group, or its number."""
    try:
        return grp.getgrgid(number).gr_name if group else pwd.getpwuid(number).pw_name
    except KeyError:
        return str(number)


def file_facts() -> dict[str, dict[str, Any]]:
    """Return the owner and mode of the engine's files."""
    found: dict[str, dict[str, Any]] = {}
    for pattern in FILES:
        for path in glob.glob(pattern):
            state = os.stat(path)
            owner = f"{name_of(state.st_uid, False)}:{name_of(state.st_gid, True)}"
            found[path] = {"owner": owner, "mode": state.st_mode & 0o7777}
    return found


def docker_users() -> list[str]:
    """Return the members of the group docker, also those who have it as their primary group."""
    try:
        group = grp.getgrnam("docker")
    except KeyError:
        return []
    primary = {user.pw_name for user in pwd.getpwall() if user.pw_gid == group.gr_gid}
    return sorted({*group.gr_mem, *primary} - {"root"})


def engine_ports() -> list[int]:
    """Return the Docker API's TCP ports on which any process listens, on any address."""
    tables = (read(f"/proc/net/tcp{suffix}") or "" for suffix in ("", "6"))
    ports = {port for table in tables for port, _a, _i in parse_sockets(table, "tcp")}
    command_line = read(f"/proc/{(read('/run/docker.pid') or '').strip()}/cmdline") or ""
    told = cis.plain_api_ports(command_line, cis.settings_of(read("/etc/docker/daemon.json")))
    return sorted(ports & {*cis.API_PORTS, *told})


def containers(engine: Engine) -> list[dict[str, Any]]:
    """Return the running containers, with the kernel's status of their main processes."""
    found: list[dict[str, Any]] = []
    for listed in engine.get("/containers/json"):
        container = engine.find(f"/containers/{listed['Id']}/json")
        status = container and read(f"/proc/{container['State']['Pid']}/status")
        if status:  # else it has just ended
            found.append({**container, **cis.status_of(status)})
    return found


@calls.add(supports_check_mode=True)
def audit(engine: Engine) -> Mapping[str, object]:
    info = engine.get("/info")
    swarm = info.get("Swarm") or {}
    manager = bool(swarm.get("ControlAvailable"))
    services = engine.get("/services") if manager else []
    facts = {
        "info": info,
        "manager": manager,
        "managers": swarm.get("Managers") or 0,
        "spec": (swarm.get("Cluster") or {}).get("Spec") or {},
        "idle_apparmor": lacks_apparmor_parser(),
        "daemon_json": cis.settings_of(read("/etc/docker/daemon.json")),
        "files": file_facts(),
        "docker_users": docker_users(),
        "engine_ports": engine_ports(),
        "containers": containers(engine),
        "services": services,
        "networks": engine.get("/networks"),
        "mesh_ports": [
            port["PublishedPort"]
            for service in services
            for port in (service.get("Endpoint") or {}).get("Ports") or []
        ],
    }
    return {"checks": cis.evaluate(facts)}


main = calls.serve

if __name__ == "__main__":
    main()
