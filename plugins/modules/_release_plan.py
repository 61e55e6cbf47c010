#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _release_plan
short_description: "[PRIVATE] Plan, lint and stage a release in one call"
version_added: 0.1.0
description:
  - B(This module is private to the collection.) It can change or go at any time. Do not use it in
    your own playbooks.
  - Its action plugin reads the inputs of the role C(stack), renders the stack file, and prints the
    plan or rejects it.
author: The monsterstack.swarm contributors (@monsterstack)
extends_documentation_fragment:
  - monsterstack.swarm.engine
  - monsterstack.swarm.attributes
options:
  step:
    description:
      - V(release) plans, lints and stages. V(lint) stages nothing, and V(evaluate) only
        compares. V(render) returns the stack file as C(text).
      - The others continue with C(stack_plan). V(inspected) lints and stages after the nodes were
        inspected, V(objects) and V(files) stage what was postponed.
    type: str
    choices: [release, lint, evaluate, render, inspected, objects, files]
    default: release
  inspected:
    description: For V(inspected), the options C(probes) and C(images) of the lint.
    type: dict
    default: {}
  call:
    description: Filled in by the action plugin.
    type: dict
attributes:
  check_mode:
    support: full
    details: Stages nothing.
  diff_mode:
    support: none
"""

EXAMPLES = r"""
- name: Plan the release
  monsterstack.swarm._release_plan:
  register: stack_plan
"""

RETURN = r"""
work:
  description: The C(ReleasePlan). Beside it are the results of M(monsterstack.swarm.stack_release).
  returned: success
  type: dict
"""

from collections.abc import Sequence
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.checks import cluster_lint, comparison
from ..module_utils.engine import private_files
from ..module_utils.engine.cached import CachedEngine
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.transient import retried
from ..module_utils.model import dialect
from ..module_utils.model.compose import ComposeError
from ..module_utils.model.passwords import as_variables
from ..module_utils.release import outage, pipelines, staging
from ..module_utils.release.codec import decode, encode
from ..module_utils.release.comparison import Comparison
from ..module_utils.release.config import Purpose, ReleaseRequest
from ..module_utils.release.isolation import Move
from ..module_utils.release.plan import (
    FILES,
    OBJECTS,
    Inspect,
    LintResult,
    PlanCall,
    ReleasePlan,
    file_head,
    lint_options,
)

STEPS = ["release", "lint", "evaluate", "render", "inspected", "objects", "files"]


def comparison_options(engine: Engine, request: ReleaseRequest, text: str) -> comparison.Options:
    """Return the options that compare the rendered `text`, or a recorded release."""
    config = request.config
    stack, jobs = config.name, config.before
    if config.recorded:
        today = {"secret_names": request.secret_names, "replicas": request.replicas}
        recorded = comparison.read(engine, {"stack": stack, "release": config.recorded, **today})
        text = file_head(stack) + recorded["redeployable_text"]
        # Jobs are no part of a recorded release, unless they were services then.
        jobs = [name for name in jobs if name in recorded["services"]]
    # The first task that leaves the network `edge` gets all requests, so it cannot be a canary.
    if config.recorded or request.canary_seconds:
        move = Move.NONE
    else:
        move = Move.SAFE if config.defer else Move.ALL
    return comparison.Options(
        stack=stack,
        compose_text=text,
        jobs=jobs,
        volumes=config.volumes,
        ignore=config.ignored_rules,
        recreate=config.recreate,
        canary_seconds=request.canary_seconds,
        serial=config.serial,
        before=request.state.versions,
        defer=config.defer and not config.recorded,
        edge=config.edge,
        move=move,
        restores=bool(config.recorded),
        schedule=config.schedule,
        is_preview=config.is_preview,
        pulls=dialect.KEY in text and request.purpose is Purpose.RELEASE and not request.dry,
    )


def stage(engine: Engine, call: PlanCall, compared: Comparison, parts: Sequence[str]) -> bool:
    """Create the objects and files that `parts` names, and return whether anything changed."""
    request, config = call.request, call.request.config
    done: list[object] = []
    if OBJECTS in parts:
        if config.networks:
            done += staging.create_networks(engine, config.networks, config.encryption)
        for kind, names in (("secret", request.secret_names), ("config", request.config_names)):
            if contents := call.contents[kind]:
                done += staging.create_objects(engine, config.name, kind, names, contents)
    if FILES in parts:
        for name, text in (("compose.yml", compared.text), ("rollout.json", compared.handed_over)):
            if text is not None:
                done.append(private_files.ensure(Path(request.folder, name), as_variables(text)))
    return any(done)


def run(module: AnsibleModule, step: str, call: PlanCall) -> dict[str, Any]:
    """Do the manager's part of a step, and return the module's result."""
    request, config = call.request, call.request.config
    engine = Engine(module.params["docker_host"])
    reader = CachedEngine(module.params["docker_host"])
    checks_pipeline = step == "release" and config.pipeline and not config.force
    if checks_pipeline and (why := pipelines.outdated(engine, config.name, config.pipeline)):
        module.fail_json(msg=why)
    if call.comparison is None:
        docker = module.get_bin_path("docker", required=True)
        options = comparison_options(reader, request, call.text)
        compared, summary = comparison.compare(reader, options, docker)
    else:
        compared, summary = call.comparison, {}
    if step in (OBJECTS, FILES):
        return {"changed": retried(lambda: stage(engine, call, compared, [step]))}

    inspect, lint = Inspect.of(request, compared), None
    if inspect.lints and (step == "inspected" or not inspect.inspects):
        lint = cluster_lint.run(reader, lint_options(request, compared) | call.lint_options)
    shortage = outage.read(reader, config.name, compared) if lint else outage.OutagePlan()
    compared = outage.applied(compared, shortage)
    plan = ReleasePlan.of(request, compared, decode(LintResult, lint) if lint else None, shortage)
    return {
        "changed": retried(lambda: stage(engine, call, compared, plan.prepare.staged)),
        "compared": summary | encode(compared),
        "lint": lint,
        "work": encode(plan),
    }


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "step": {"type": "str", "choices": STEPS, "default": "release"},
            "inspected": {"type": "dict", "default": {}},
            "call": {"type": "dict"},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    # No result may repeat the secrets in `call`, and no_log would also mask the stack file.
    call = decode(PlanCall, module.params.pop("call"))
    what = f"the stack {call.request.config.name}"
    try:
        module.exit_json(**run(module, module.params["step"], call))
    except comparison.NoRecordError as error:
        module.fail_json(msg=str(error))
    except (EngineError, ComposeError) as error:
        module.fail_json(msg=f"{what}: {error}")
    except OSError as error:
        module.fail_json(msg=f"{what}: {error.filename} cannot be written: {error.strerror}")


if __name__ == "__main__":
    main()
