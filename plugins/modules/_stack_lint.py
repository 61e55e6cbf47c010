#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _stack_lint
short_description: "[PRIVATE] Find what in a stack file will hurt on this swarm"
description:
  - Looks for what every tool accepts and what fails later. Restart rules that leave a service
    dead, updates that cannot start, health checks that prove nothing, volumes that get lost,
    reservations that do not fit, secrets, images and ports that are not there or not free.
  - Compares with the swarm of the manager that it runs on. Changes nothing.
  - Each finding belongs to a rule. Services that break it in the same way share one line, which
    ends with the rule's name. C(docs/lint.md) of the collection lists the rules.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  stack:
    description: Name of the stack. What it has already is no obstacle.
    type: str
    required: true
  compose:
    description: The compose file, parsed, preferably as C(docker stack config) normalises it.
    type: dict
    required: true
  images:
    description:
      - C(images) of C(_image_info), to find images that do not exist.
      - Without it no registry is considered.
    type: list
    elements: dict
    default: []
  updating:
    description:
      Names of the services that are about to be updated, for C(room) and the rule
      C(port-start-first).
    type: list
    elements: str
    default: []
  strict:
    description: Take warnings for errors.
    type: bool
    default: false
  errors:
    description: Rules whose warnings count as errors.
    type: list
    elements: str
    default: []
  ignore:
    description:
      - Rules that this stack may break, each with the reason.
      - A name that no rule has is refused. One that nothing breaks is named among C(notices).
    type: dict
    default: {}
  client_warnings:
    description: What Docker's own client warned of when it read the file, to be a finding too.
    type: list
    elements: str
    default: []
  force:
    description: Turn errors into warnings, except those of rules that protect data or access.
    type: bool
    default: false
  remarks:
    description:
      - Findings from reading the stack's files. O(strict) and O(ignore) apply to them too.
      - Each has C(level), C(where), C(problem), C(remedy) and C(rule).
    type: list
    elements: dict
    default: []
  inventory:
    description:
      - Lint before there is a swarm, on the controller, against the groups C(managers) and
        C(workers) of the inventory. No host is asked.
      - Memory, processors, images, secrets, configs and networks are not considered then.
    type: bool
    default: false
  jobs:
    description: With O(inventory), services that run as jobs before a release.
    type: list
    elements: str
    default: []
  pins:
    description: With O(inventory), labels that one node each will get, with the hosts for it.
    type: dict
    default: {}
  volumes:
    description:
      - C(volumes) of the stack's C(definition.yml).
      - With it, also if it is empty, the mounts are compared with what the nodes hold, and nodes
        are chosen for the pins.
    type: dict
  touched:
    description: C(touched) of C(_stack_release). Without it all services.
    type: list
    elements: str
  probes:
    description: What the role C(stack) found of the mounts on the nodes.
    type: list
    elements: dict
    default: []
  hooked:
    description: Whether tasks run before the deployment, which may create folders on the nodes.
    type: bool
    default: false
  to_come:
    description:
      - Full names of secrets, configs and networks that are made before the deployment.
    type: list
    elements: str
    default: []
  replaced:
    description: Networks that the release removes and creates again.
    type: list
    elements: str
    default: []
  ssh_ports:
    description: TCP ports by which SSH comes in. A service that published one would lock it out.
    type: list
    elements: int
    default: []
  report:
    description:
      - File on the controller that the findings are written to, as JSON, also when there are none.
      - Its keys are C(when), C(stack), C(compared_with) (C(cluster) or C(inventory)), C(counts) by
        severity, and C(findings) as C(findings).
      - Prints C(summary) too.
    type: path
  fail:
    description: Fail when there are errors. Without it they are only returned.
    type: bool
    default: true
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"


from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.cached import CachedEngine
from ..module_utils.engine.client import ENGINE_OPTIONS, EngineError
from ..module_utils.lint import cluster as cluster_lint
from ..module_utils.lint import runner as lint
from ..module_utils.model.text import as_lines, headline
from ..module_utils.preflight.definition_keys import check_lint
from ..module_utils.stackfile.compose_values import ComposeError


def main() -> None:
    module = AnsibleModule(argument_spec={**lint.SPEC, **ENGINE_OPTIONS}, supports_check_mode=True)
    stack = module.params["stack"]
    wishes = {key: module.params[key] for key in lint.WISHES}
    if wrong := [str(one) for one in check_lint("lint", wishes)]:
        module.fail_json(msg=headline(wrong), findings=as_lines(wrong))
    try:
        result = cluster_lint.run(CachedEngine(module.params["docker_host"]), module.params)
    except (ComposeError, EngineError) as problem:
        module.fail_json(msg=f"the stack {stack} cannot be checked: {problem}")
    for text in result.pop("warnings"):
        module.warn(text)
    # Errors fail the task in its action, which writes the report first.
    module.exit_json(changed=False, **result)


if __name__ == "__main__":
    main()
