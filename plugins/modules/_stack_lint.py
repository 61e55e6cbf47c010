#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _stack_lint
short_description: "[INTERNAL] Find what in a stack file will hurt on this swarm"
version_added: 0.1.0
description:
  - Looks for what every tool accepts and what fails later. Restart rules that leave a service
    dead, updates that cannot start, health checks that prove nothing, volumes that get lost,
    reservations that do not fit, secrets, images and ports that are not there or not free.
  - Compares with the swarm of the manager that it runs on. Changes nothing.
  - Each finding belongs to a rule. Services that break it in the same way share one line, which
    ends with the rule's name. C(docs/lint.md) of the collection lists the rules.
extends_documentation_fragment:
  - monsterstack.swarm.internal
  - monsterstack.swarm.engine
  - monsterstack.swarm.attributes
  - monsterstack.swarm.attributes.reads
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
      - RV(monsterstack.swarm._image_info#module:images), to find images that do not exist.
      - Without it no registry is considered.
    type: list
    elements: dict
    default: []
  updating:
    description:
      Names of the services that are about to be updated, for RV(room) and the rule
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
    version_added: 1.2.0
  ignore:
    description:
      - Rules that this stack may break, each with the reason.
      - A name that no rule has is refused. One that nothing breaks is named among RV(notices).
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
    description: RV(monsterstack.swarm._stack_release#module:touched). Without it all services.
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
        severity, and C(findings) as RV(findings).
      - Prints RV(summary) too.
    type: path
  fail:
    description: Fail when there are errors. Without it they are only returned.
    type: bool
    default: true
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
errors:
  description: What will fail or lose data, one line for all services with the same trouble.
  returned: success
  type: list
  elements: str
warnings:
  description: What may hurt. Ansible prints them too. Absent when there are none.
  returned: when there are any
  type: list
  elements: str
notices:
  description: What is good to know. Printed as lines.
  returned: success
  type: list
  elements: str
summary:
  description: How many lines of each kind there are, for example C(no errors, 2 warnings).
  returned: success
  type: str
prepare:
  description: The C(labels) to set and the C(folders) to create before the deployment, if any.
  returned: when O(volumes) is given
  type: dict
room:
  description: What the updates of O(updating) need for a while, and where that is free. New pins.
  returned: success
  type: list
  elements: str
findings:
  description: All of them for programs, one for each service.
  returned: success
  type: list
  elements: dict
  contains:
    rule:
      description: Name of the rule, which O(ignore) takes.
      returned: always
      type: str
    severity:
      description: C(error), C(warning) or C(notice).
      returned: always
      type: str
    service:
      description: Short name of the service. Empty where it is about something else.
      returned: always
      type: str
    where:
      description: What it is about, for example C(service web) or C(network shop_net).
      returned: always
      type: str
    what:
      description: What is wrong.
      returned: always
      type: str
    remedy:
      description: What to do.
      returned: always
      type: str
"""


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
