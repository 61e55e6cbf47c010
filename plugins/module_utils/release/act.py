# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A release's second call: push, stage, run the early steps, and deploy."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import replace
from typing import Any

from ..engine.client import Engine, EngineError
from ..engine.stack_deploy import Deployment
from ..engine.transient import retried
from ..images.publishing import Publisher
from ..images.supply_order import BuildError
from ..stackfile.compose_values import ComposeError
from .stage_call import StageCall

Result = dict[str, Any]


def run(
    module: Any, call: Mapping[str, Any], steps: Callable[[], list[Result]] | None = None
) -> Result:
    """Return the module's result, with those of `steps` under that key.

    A failure with `is_unstaged` has changed no service. After a failed step, the stack file is
    neither written nor deployed.
    """
    docker_host, stage = module.params["docker_host"], StageCall(**call["stage"])
    publisher = Publisher.of(module, docker_host, call["pending"], call["push_login"])
    first = replace(stage, files={}) if steps else stage
    try:
        publisher.before_deploy()
        has_staged = retried(lambda: first.run(Engine(docker_host)))
    except (BuildError, EngineError, ComposeError, OSError) as error:
        return {**_failure(stage.stack, error), "is_unstaged": True}
    result: Result = {"changed": False}
    if steps:
        result = _run_steps(steps, stage, Engine(docker_host))
    if call["deployment"] and not result.get("failed"):
        docker = module.get_bin_path("docker", required=True)
        deployed = Deployment(**call["deployment"]).run(docker_host, docker)
        result = {**result, **deployed, "changed": result["changed"] or deployed["changed"]}
    try:
        publisher.after_deploy()
    except (BuildError, EngineError) as error:
        result = {**_failure(stage.stack, error), **result}
    return {**result, "changed": has_staged or bool(call["pending"]) or result["changed"]}


def _run_steps(steps: Callable[[], list[Result]], stage: StageCall, engine: Engine) -> Result:
    """Run the steps, and write the stack's files if all have passed."""
    results = steps()
    done = {"steps": results, "changed": any(result["changed"] for result in results)}
    if results[-1].get("failed"):
        return {**done, "failed": True, "msg": "A step before the deployment has failed."}
    try:
        replace(stage, networks=[], contents={}).run(engine)
    except OSError as error:
        return {**done, **_failure(stage.stack, error)}
    return done


def _failure(stack: str, error: Exception) -> dict[str, Any]:
    problem = str(error)
    if isinstance(error, BuildError):
        problem = f"{error} {error.log}".rstrip()
    elif isinstance(error, OSError):
        problem = f"{error.filename} cannot be written: {error.strerror}"
    return {"failed": True, "msg": f"the stack {stack}: {problem}"}
