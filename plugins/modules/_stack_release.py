#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _stack_release
short_description: "[PRIVATE] Read and record the releases of a stack, and plan the next one"
description:
  - The swarm itself remembers its releases, in configs called C(<stack>_release_<number>).
    C(docker stack rm) removes them with the stack.
  - Compares what runs with the record, so that changes by hand are seen.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  stack:
    description: Name of the stack.
    type: str
    required: true
  state:
    description:
      - V(read) changes nothing.
      - V(recorded) writes a new release, if it says anything new, and
        forgets the oldest ones.
      - V(labelled) writes the image that O(services) run into their label
        C(com.docker.stack.image). Docker's client compares the file with that label, and keeps an
        image that somebody has set by hand since. An update that Swarm had paused goes on by it, so
        deploy at once. Jobs are removed instead, as any update would start them.
      - V(restored) records O(release) again after a rollback with C(newer_images).
    type: str
    choices: [read, recorded, labelled, restored]
    default: read
  gate_before:
    description: With O(release), whether the site was private before a release that has failed.
    type: dict
  compose:
    description:
      - The compose file as C(docker stack config) normalises it, parsed.
      - With V(read) it is compared with what runs, see C(plan).
      - With V(recorded) it is stored. Without it the last record lends its own.
    type: dict
  compose_text:
    description:
      - A compose file's text, for V(read). The Docker client of the host validates it against its
        own schema, then it is compared as O(compose) is.
    type: str
  services:
    description: Short names of services, for V(labelled).
    type: list
    elements: str
    default: []
  jobs:
    description:
      - Short names of services of O(compose_text) that run once, before a release, and are no part
        of it. See C(steps).
      - Services that another one waits for with C(service_completed_successfully) are jobs too.
    type: list
    elements: str
    default: []
  volumes:
    description:
      - C(volumes) of the stack's C(definition.yml), which are applied to O(compose_text).
      - With it, also if it is empty, services are pinned to the nodes with their local volumes.
        C(_stack_lint) then says which nodes get the labels.
    type: dict
  recreate:
    description:
      - Services that may be removed and created again where Swarm cannot update them in place.
        See C(obstacles).
    type: list
    elements: str
    default: []
  release:
    description: Number of a release to return whole, its compose file included.
    type: int
  secret_names:
    description: Full names that the secrets have now, by short name, for C(redeployable).
    type: dict
    default: {}
  replicas:
    description: Replicas to keep, by service, for C(redeployable).
    type: dict
    default: {}
  before:
    description: Version index by short service name, as C(versions) of an earlier call has it.
    type: dict
    default: {}
  canary_seconds:
    description: How long the first task is to be watched, for C(pace). 0 for no canary.
    type: float
    default: 0
  serial:
    description: How many tasks are to be updated at once, for C(pace). 0 for the usual number.
    type: int
    default: 0
  scale:
    description:
      - Replicas that were set beside the inventory, by service, to be recorded. Each entry has
        C(replicas), and C(instead_of) for what the inventory says.
      - Without it the last record lends its own.
    type: dict
  tag:
    description: The tag of the release to record. Without it the last record lends its own.
    type: str
  tag_from:
    description:
      - Which C(value) the variable for the tag had, and which one the stack's C(files) had for it.
      - Without it the last record lends its own.
    type: dict
  given_sha256:
    description: C(given_sha256) of the file that the release was made from.
    type: str
  verdict:
    description: The verdict of the release to record.
    type: str
    choices: [converged, rolled_back, paused, pending, failed]
    default: converged
  who:
    description: Who made the release.
    type: str
    default: ''
  secrets:
    description:
      - Full names, not values, of the secrets that the release uses.
      - Without it the last record lends its own.
    type: list
    elements: str
  keep:
    description:
      - How many releases to remember.
      - The current one and the one a rollback leads to are never forgotten.
    type: int
    default: 10
  envelope_key:
    description: Hides the result from Ansible's logs. Filled in by the action plugin.
    type: str
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.comparison import cluster as comparison
from ..module_utils.engine import envelope
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.transient import retried
from ..module_utils.images import data_images
from ..module_utils.records import store as records
from ..module_utils.release import staging
from ..module_utils.stackfile.compose_values import ComposeError

STATES = ["read", "recorded", "labelled", "restored"]


def work(module: AnsibleModule, engine: Engine) -> dict[str, Any]:
    """Do the work of the option `state`, and return the module's result."""
    params, dry = module.params, module.check_mode
    state, stack = params["state"], params["stack"]
    if state == "recorded":
        return retried(lambda: records.record(engine, params, dry))
    if state == "restored":
        return retried(lambda: data_images.record_rollback(engine, params, dry))
    if state == "labelled":
        return {"changed": retried(lambda: staging.relabel(engine, stack, params["services"], dry))}
    if params["release"] is not None and params["compose_text"] is None:
        # A rollback must get through a leader election; a report must not wait for one.
        return {"changed": False, **retried(lambda: comparison.read(engine, params))}
    docker = "" if params["compose_text"] is None else module.get_bin_path("docker", required=True)
    return {"changed": False, **comparison.read(engine, params, docker)}


def main() -> None:
    verdicts = ["converged", "rolled_back", "paused", "pending", "failed"]
    module = AnsibleModule(
        argument_spec={
            "stack": {"type": "str", "required": True},
            "state": {"type": "str", "choices": STATES, "default": "read"},
            "compose": {"type": "dict"},
            "compose_text": {"type": "str"},
            "services": {"type": "list", "elements": "str", "default": []},
            "jobs": {"type": "list", "elements": "str", "default": []},
            "volumes": {"type": "dict"},
            "recreate": {"type": "list", "elements": "str", "default": []},
            "release": {"type": "int"},
            "gate_before": {"type": "dict"},
            "secret_names": {"type": "dict", "default": {}, "no_log": False},
            "replicas": {"type": "dict", "default": {}},
            "before": {"type": "dict", "default": {}},
            "canary_seconds": {"type": "float", "default": 0},
            "serial": {"type": "int", "default": 0},
            "scale": {"type": "dict"},
            "tag": {"type": "str"},
            "tag_from": {"type": "dict"},
            "given_sha256": {"type": "str"},
            "verdict": {"type": "str", "choices": verdicts, "default": "converged"},
            "who": {"type": "str", "default": ""},
            "secrets": {"type": "list", "elements": "str", "no_log": False},
            "keep": {"type": "int", "default": 10},
            "envelope_key": {"type": "str", "no_log": True},
            **ENGINE_OPTIONS,
        },
        mutually_exclusive=[("compose", "compose_text")],
        required_if=[("state", "restored", ["release"])],
        supports_check_mode=True,
    )
    try:
        result = work(module, Engine(module.params["docker_host"]))
        if key := module.params["envelope_key"]:
            result = {"changed": result["changed"], "sealed": envelope.seal(result, key)}
        module.exit_json(**result)
    except comparison.NoRecordError as error:
        module.fail_json(msg=str(error))
    except (EngineError, ComposeError) as error:
        module.fail_json(msg=f"the releases of the stack {module.params['stack']}: {error}")


if __name__ == "__main__":
    main()
