# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Collect on the manager what the controller needs for a plan."""

from __future__ import annotations

from dataclasses import asdict
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..edge.page_client import request_before
from ..engine import envelope
from ..engine.client import Engine
from ..engine.manager_tools import Tools
from ..model.codec import encode
from ..release.manager_calls import ObserveCall
from ..volumes.container_writes import SCAN_SECONDS, ScanError, Scanner


def observe(module: AnsibleModule, call: dict[str, Any]) -> dict[str, Any]:
    """Return a module's result. Raises ComposeError and EngineError.

    `call` has the `stack`, an encoded ObserveCall as `observe`, the `key` that masks its results,
    and whether to request the `routes` and to `scan` the containers.
    """
    engine, questions = Engine(module.params["docker_host"]), ObserveCall(**call["observe"])
    docker = module.get_bin_path("docker", required=True) if questions.tool_calls else ""
    # The routes come first, so that a slow page does not age the observation.
    routes = request_before(engine, call["stack"]) if call["routes"] else []
    scan = _rescan(engine, call["stack"]) if call["scan"] else {}
    sealed = envelope.seal(vars(questions.run(engine, Tools(engine, docker))), call["key"])
    return {"changed": False, "sealed": sealed, "routes": list(map(encode, routes)), **scan}


def _rescan(engine: Engine, stack: str) -> dict[str, Any]:
    """Return the facts about what this node's tasks have written by the end of the build."""
    try:
        tasks = Scanner.of(engine).tasks(SCAN_SECONDS, [stack])
    except ScanError as error:
        return {"scan": {"scan_failure": str(error)}}
    return {"scan": {"container_writes": list(map(asdict, tasks)), "scan_failure": None}}
