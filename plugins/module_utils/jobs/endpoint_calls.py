# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run endpoint_node on other nodes, as the tasks of a short-lived service.

A manager sees only the networks of its own tasks, and Docker's API cannot stop a single task of
another node. The tasks run the host's Python in an empty image, so they need no registry or port.
"""

from __future__ import annotations

import contextlib
import json
import logging
import time
from collections.abc import Sequence
from dataclasses import asdict

from ..engine.client import Engine, EngineError
from ..engine.commands import run
from ..engine.frames import demultiplex
from ..model.api import Api
from ..model.placement import Node
from ..model.run_labels import RUN_NUMBER, RUN_OF
from . import endpoint_node, runs
from .endpoint_node import Stop, View

FOLDER = "/usr/local/lib/swarm-jobs"
LABEL = "monsterstack.swarm.endpoint-check"
# Swarm first tries to pull an image. With this name that fails at once, and on the node itself.
IMAGE = "localhost:1/swarm-endpoints:empty"
LOOK_SECONDS, STOP_SECONDS = 30, 75
LOG = logging.getLogger(__name__)


def ensure_image(engine: Engine) -> None:
    """Create the empty image on this node, again after each `docker image prune --all`."""
    if not engine.find(f"/images/{IMAGE}/json"):
        code, _output, errors = run(["docker", "import", "-", IMAGE], "\0" * 1024)
        if code:
            LOG.error("The image %s was not created: %s", IMAGE, errors)


def _service(node: Node, order: Stop | None) -> Api:
    paths = ["/usr", "/lib", "/var/run/docker.sock", *(["/lib64"] if node.arch == "x86_64" else [])]
    return {
        "Name": f"swarm-endpoints-{node.node_id}",
        # Status, drains and the map skip it like a scheduled run, and no job owns it.
        "Labels": {LABEL: "", RUN_OF: "", RUN_NUMBER: "0"},
        "TaskTemplate": {
            "ContainerSpec": {
                "Image": IMAGE,
                "Command": ["/usr/bin/python3", "-Sm", "swarm_jobs.jobs.endpoint_node"],
                "Args": [json.dumps(asdict(order))] if order else [],
                "Dir": FOLDER,
                "Mounts": [
                    {"Type": "bind", "Source": path, "Target": path, "ReadOnly": True}
                    for path in paths
                ],
                "ReadOnly": True,
                "CapabilityDrop": ["ALL"],
                "Privileges": {"SELinuxContext": {"Disable": True}},
            },
            "Networks": [{"Target": "host"}],
            "Placement": {"Constraints": [f"node.id == {node.node_id}"]},
            "RestartPolicy": {"Condition": "none"},
            "LogDriver": {"Name": "json-file"},
        },
    }


def remove_services(engine: Engine) -> None:
    for service in engine.get("/services", filters={"label": [LABEL]}):
        runs.delete(engine, f"/services/{service['ID']}")


def call(
    engine: Engine, own_id: str, nodes: Sequence[Node], order: Stop | None = None
) -> dict[str, View]:
    """Return the responses by node ID, without the nodes that gave none. Raises EngineError."""
    views: dict[str, View] = {}
    try:
        waiting = {
            engine.post("/services/create", _service(node, order))["ID"]: node
            for node in nodes
            if node.node_id != own_id
        }
        if len(waiting) < len(nodes):
            views[own_id] = endpoint_node.respond(engine, order)
        end = time.monotonic() + (STOP_SECONDS if order else LOOK_SECONDS)
        while waiting and time.monotonic() < end:
            time.sleep(2)
            for task in engine.get("/tasks", filters={"service": list(waiting)}):
                has_ended = task["Status"]["State"] in ("complete", "failed", "rejected")
                if has_ended and (node := waiting.pop(task["ServiceID"], None)):
                    views |= _read_response(engine, task, node)
        for node in waiting.values():
            LOG.warning("%s did not respond in time", node.name)
    finally:
        remove_services(engine)
    return views


def _read_response(engine: Engine, task: Api, node: Node) -> dict[str, View]:
    pieces: list[bytes] = []
    with contextlib.suppress(TimeoutError, EngineError):
        query = {"stdout": "true", "stderr": "true"}
        pieces.extend(engine.stream(f"/tasks/{task['ID']}/logs", query, 10))
    text = demultiplex(b"".join(pieces))
    try:
        return {node.node_id: View(**json.loads(text))}
    except (ValueError, TypeError):
        LOG.warning("%s did not respond: %s %s", node.name, task["Status"].get("Err", ""), text)
        return {}
