# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide whether PostgreSQL can spare one of its tasks.

A member stays healthy when it stops replicating, so only PostgreSQL knows which ones serve.
"""

from __future__ import annotations

import json

from ..engine.client import Engine
from ..engine.frames import demultiplex
from ..model.api import Api
from ..stackfile.postgres_proxy import ETCD, MEMBER

IN_SERVICE = (("primary", "running"), ("synchronous", "streaming"))


def refuse_stop(engine: Engine, service: str, hostname: str) -> str:
    """Return why this node's task of a service must keep running, or ""."""
    if service not in (MEMBER, ETCD):
        return ""
    if not (status := _read_status(engine)):
        return "PostgreSQL does not report its members"
    return explain_need(service, hostname, status)


def explain_need(service: str, hostname: str, status: Api) -> str:
    """Return why PostgreSQL needs a node's task, or "". `status` is from `pgcluster status`."""
    voters = status.get("voters") or {}
    left = [name for name, works in voters.items() if works and (service, name) != (ETCD, hostname)]
    if 2 * len(left) <= len(voters):
        return "etcd would have no quorum"
    others = [
        member
        for member in status["members"]
        if member["name"] != hostname and (member["role"], member["state"]) in IN_SERVICE
    ]
    if service == MEMBER and len(others) < (2 if status["strict"] else 1):
        return "PostgreSQL could not commit without it"
    return ""


def _read_status(engine: Engine) -> Api:
    """Return the status as this node's member sees it, or nothing."""
    label = f"com.docker.swarm.service.name={MEMBER}"
    for member in engine.get("/containers/json", filters={"label": [label]}):
        command = {
            "Cmd": ["sh", "-c", "echo {} | timeout 45 pgcluster status"],
            "AttachStdout": True,
        }
        created = engine.post(f"/containers/{member['Id']}/exec", command)
        if output := engine.raw("POST", f"/exec/{created['Id']}/start", body={}, timeout=60):
            return dict(json.loads(demultiplex(output))["status"])
    return {}
