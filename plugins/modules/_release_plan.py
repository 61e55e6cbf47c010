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
      - V(release) plans, lints and stages. V(lint) stages nothing, V(judge) only compares, and
        V(render) only returns the stack file as C(text).
      - The others continue with C(stack_plan). V(inspected) lints and stages after the nodes were
        inspected, V(objects) and V(files) stage what was postponed.
    type: str
    choices: [release, lint, judge, render, inspected, objects, files]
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

from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.checks import cluster_lint, comparison
from ..module_utils.engine import private_files
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.transient import retried
from ..module_utils.model.compose import ComposeError
from ..module_utils.release import pipelines, staging
from ..module_utils.release.release_plan import FILES, OBJECTS, ReleasePlan, Request, file_head

Api = Mapping[str, Any]
STEPS = ["release", "lint", "judge", "render", "inspected", "objects", "files"]


def compare(engine: Engine, request: Request, text: str, docker: str) -> dict[str, Any]:
    """The rendered file, or the recorded release, against the cluster."""
    stack, jobs = request.stack, request.before
    if request.recorded:
        then = {"secret_names": request.secret_names, "replicas": request.replicas}
        recorded = comparison.read(engine, {"stack": stack, "release": request.recorded, **then})
        text = file_head(stack) + recorded["redeployable_text"]
        # They are no part of a recorded release, unless they were services then.
        jobs = [name for name in jobs if name in recorded["services"]]
    options = {
        "stack": stack,
        "compose_text": text,
        "jobs": jobs,
        "volumes": request.volumes,
        "ignore": list(request.lint_rules.get("ignore") or ()),
        "defer": request.defer and not request.recorded,
        "edge": request.edge,
        "move": request.move,
        "restores": bool(request.recorded),
        "recreate": request.recreate,
        "canary_seconds": request.canary_seconds,
        "serial": request.serial,
        "before": request.running["versions"],
    }
    return comparison.read(engine, options, docker)


def stage(
    engine: Engine, request: Request, compared: Api, contents: Api, parts: Sequence[str]
) -> bool:
    """Whether anything changed. `contents` has the values of secrets and configs, by kind."""
    done: list[Any] = []
    if OBJECTS in parts:
        if request.networks:
            done += staging.create_networks(engine, request.networks, request.encryption)
        for kind, names in (("secret", request.secret_names), ("config", request.config_names)):
            if contents[kind]:
                done += staging.create_objects(engine, request.stack, kind, names, contents[kind])
    if FILES in parts:
        texts = {"compose.yml": compared["text"], "rollout.json": compared["handed_over"]}
        for name, text in texts.items():
            if text is not None:
                done.append(private_files.ensure(Path(request.folder, name), text))
    return any(done)


def run(module: AnsibleModule, engine: Engine, step: str, call: Api) -> dict[str, Any]:
    """{changed, compared, lint}."""
    request, compared, lint = Request(**call["request"]), call["compared"], None
    if step in (OBJECTS, FILES):
        parts = [step]
    else:
        is_checked = step == "release" and request.pipeline and not request.force
        if is_checked and (why := pipelines.outdated(engine, request.stack, request.pipeline)):
            module.fail_json(msg=why)
        if compared is None:
            docker = module.get_bin_path("docker", required=True)
            compared = compare(engine, request, call["text"], docker)
        plan = ReleasePlan.of(request, compared)
        if plan.lints and (step == "inspected" or not plan.inspects):
            options = {**request.lint_options(compared), **call["inspected"]}
            lint = cluster_lint.run(engine, {**options, "skip_checks": call.get("skip_checks", ())})
            plan = ReleasePlan.of(request, compared, lint)
        parts = plan.staged
    changed = retried(lambda: stage(engine, request, compared, call["contents"], parts))
    return {"changed": changed, "compared": compared, "lint": lint}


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
    # Taken out, so that no result repeats the secrets. no_log would also mask the stack file.
    call = module.params.pop("call")
    what = f"the stack {call['request']['stack']}"
    try:
        engine = Engine(module.params["docker_host"])
        module.exit_json(**run(module, engine, module.params["step"], call))
    except comparison.NoRecordError as error:
        module.fail_json(msg=str(error))
    except (EngineError, ComposeError) as error:
        module.fail_json(msg=f"{what}: {error}")
    except OSError as error:
        module.fail_json(msg=f"{what}: {error.filename} cannot be written: {error.strerror}")


if __name__ == "__main__":
    main()
