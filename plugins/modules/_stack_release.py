#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _stack_release
short_description: "[INTERNAL] Read and record the releases of a stack, and plan the next one"
version_added: 0.1.0
description:
  - The swarm itself remembers its releases, in configs called C(<stack>_release_<number>).
    C(docker stack rm) removes them with the stack.
  - Compares what runs with the record, so that changes by hand are seen.
extends_documentation_fragment:
  - monsterstack.swarm.internal
  - monsterstack.swarm.engine
  - monsterstack.swarm.attributes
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
      - V(admitted) fails if a pipeline with a higher number than O(pipeline) has released the
        stack. It changes nothing.
      - V(marked) stores O(pipeline) as the newest pipeline that has released the stack.
      - V(restored) records O(release) again after a rollback with RV(newer_images).
    type: str
    choices: [read, recorded, labelled, admitted, marked, restored]
    default: read
  pipeline:
    description: The number of a CI pipeline, for V(admitted) and V(marked).
    type: int
  compose:
    description:
      - The compose file as C(docker stack config) normalises it, parsed.
      - With V(read) it is compared with what runs, see RV(plan).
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
        of it. See RV(steps).
      - Services that another one waits for with C(service_completed_successfully) are jobs too.
    type: list
    elements: str
    default: []
  volumes:
    description:
      - C(volumes) of the stack's C(definition.yml), which are applied to O(compose_text).
      - With it, also if it is empty, services are pinned to the nodes with their local volumes.
        M(monsterstack.swarm._stack_lint) then says which nodes get the labels.
    type: dict
  recreate:
    description:
      - Services that may be removed and created again where Swarm cannot update them in place.
        See RV(obstacles).
    type: list
    elements: str
    default: []
  standing:
    description:
      - What RV(monsterstack.swarm._host_info#module:releases) has under this name.
      - Where the current release was made from the same O(compose_text) and O(jobs), and runs well
        without a change, this is the answer, and the host is not asked. It has RV(stands),
        RV(deploy_needed), RV(ill), RV(services), RV(seconds_needed) and RV(settled).
    type: dict
  release:
    description: Number of a release to return whole, its compose file included.
    type: int
  secret_names:
    description: Full names that the secrets have now, by short name, for RV(redeployable).
    type: dict
    default: {}
  replicas:
    description: Replicas to keep, by service, for RV(redeployable).
    type: dict
    default: {}
  before:
    description: Version index by short service name, as RV(versions) of an earlier call has it.
    type: dict
    default: {}
  canary_seconds:
    description: How long the first task is to be watched, for RV(pace). 0 for no canary.
    type: float
    default: 0
  serial:
    description: How many tasks are to be updated at once, for RV(pace). 0 for the usual number.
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
    description: RV(given_sha256) of the file that the release was made from.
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
attributes:
  check_mode:
    support: full
    details: Predicts what would be recorded.
  diff_mode:
    support: full
    details: Shows the last record and the new one.
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
adopted:
  description:
    - Names of secrets and configs that somebody else gave, by those that
      M(monsterstack.swarm._stack_secrets) would give them.
    - They come from M(monsterstack.swarm._stack_adoption).
    - Only those that a service still uses.
  returned: when O(state=read)
  type: dict
current:
  description:
    - The newest release that converged, or null.
    - Keys are C(number), C(stack), C(tag), C(images), C(replicas), C(config_hashes),
      C(spec_hashes), C(when) (UTC), C(who), C(verdict), C(secrets) (names), C(compose_sha256) and
      C(undo), the number of the release that a rollback leads to.
  returned: when O(state=read)
  type: dict
last:
  description: The newest release whatever its verdict, or null.
  returned: when O(state=read)
  type: dict
compose:
  description: The compose file as C(docker stack config) normalises it, parsed.
  returned: when O(state=read) and O(compose_text) is given
  type: dict
client_warnings:
  description: What Docker's client warned of when it read O(compose_text).
  returned: when O(state=read) and O(compose_text) is given
  type: list
  elements: str
compose_sha256:
  description: SHA-256 in hex of RV(text), as M(monsterstack.swarm._host_info) lists files.
  returned: when O(state=read) and O(compose_text) is given
  type: str
stands:
  description: That nothing is to be changed or removed, as O(standing) has told.
  returned: when O(state=read) and O(standing) is the answer
  type: bool
given_sha256:
  description: What tells O(compose_text) with O(jobs) from others.
  returned: when O(state=read) and O(compose_text) is given
  type: str
text:
  description: The compose file to deploy, which is O(compose_text) without O(jobs).
  returned: when O(state=read) and O(compose_text) is given
  type: str
jobs:
  description: The bodies of O(jobs) as jobs of Swarm, by short name.
  returned: when O(state=read) and O(compose_text) is given
  type: dict
steps:
  description:
    - What is done one after the other before the services change, for a release with images or a
      configuration that no good release had.
    - Each has C(services), C(job), C(seconds), how long it may take, C(text), its compose file, and
      C(made), what is new in Swarm by then.
      C(changed) are the running services that are updated by then. A job is C(optional) if the
      release goes on after its failure. A step with an empty C(text) only waits.
    - Services that a job needs and that the last good release did not have come before it.
    - A service that another one waits for with C(service_healthy) comes before that one.
    - New services are a step too where a global service changes, whose tasks Swarm would all
      replace at once otherwise.
  returned: when O(state=read) and O(compose_text) is given
  type: list
  elements: dict
data_questions:
  description: The mounts to inspect on the nodes, each entry with its C(node).
  returned: when O(state=read), and O(compose_text) and O(volumes) are given
  type: list
  elements: dict
touched:
  description: Short names of the services and jobs that a deployment would create or change.
  returned: when O(state=read), and O(compose_text) and O(volumes) are given
  type: list
  elements: str
secrets:
  description: Names of all secrets in Swarm, those of other stacks included.
  returned: when O(state=read)
  type: list
  elements: str
own_secrets:
  description: Those of RV(secrets) that have the stack's label. Empty before its first release.
  returned: when O(state=read)
  type: list
  elements: str
obstacles:
  description:
    - What must go before the file is deployed, or empty. C(services) and C(networks) are removed,
      and C(ports) are unpublished, by service. C(harmless) says that no running task is touched.
  returned: when O(state=read) and O(compose) or O(release) is given
  type: dict
rejections:
  description: Why the file must not be deployed without more names in O(recreate), as lines.
  returned: when O(state=read) and O(compose) is given
  type: list
  elements: str
unrecorded_jobs:
  description: Jobs that an interrupted release left, and that the file does not have.
  returned: when O(state=read) and O(compose) is given
  type: list
  elements: str
releases:
  description: Summaries of all releases, newest first.
  returned: when O(state=read)
  type: list
  elements: dict
release:
  description: The release asked for, with its C(compose) file.
  returned: when O(release) is given
  type: dict
running:
  description:
    - What the swarm has, by short service name, with C(image), C(tag), C(digest), C(mode),
      C(replicas), C(spec_hash), C(other_spec_hash) (as other Docker versions would give it),
      C(version), C(update_state) and C(mounts), names of secrets and
      configs.
    - C(drift) names what differs from RV(current), of image, replicas and spec. C(drifted) says
      whether anything does.
  returned: when O(state=read)
  type: dict
versions:
  description: Version index by short service name, for M(monsterstack.swarm.stack_verdict).
  returned: when O(state=read)
  type: dict
plan:
  description:
    - By short service name C(action) (new, changed, unchanged or removed), C(reasons) (of image,
      replicas, config and drift), C(image_from), C(image_to), C(replicas_from), C(replicas_to) and
      C(unjudged), whether its image came with an update that no run saw to its end.
    - C(changes) names what differs in the configuration, such as C(environment LOG_LEVEL), without
      values.
    - C(by_hand) has what somebody changed since the last good release, one text each, where
      O(compose_text) is given. A release keeps of it what its own file says.
  returned: when O(state=read) and O(compose) is given
  type: dict
deploy_needed:
  description: Whether any service is not unchanged.
  returned: when O(state=read) and O(compose) is given
  type: bool
services:
  description:
    - Short names of the services of the compose file, without those that it takes out.
    - With O(release) those of that release.
  returned: when O(state=read) and O(compose) or O(release) is given
  type: list
  elements: str
registries:
  description: The registries that the images of the compose file are in, jobs included.
  returned: when O(state=read) and O(compose_text) is given
  type: list
  elements: str
ill:
  description: Which unchanged and removed services are not well now, and how, by short name.
  returned: when O(state=read) and O(compose) is given
  type: dict
seconds_needed:
  description:
    - After how many seconds a good release must be done, by its replicas, pace, health checks and
      start periods. At least 300.
  returned: when O(state=read) and O(compose) or O(release) is given
  type: int
first_seconds:
  description: After how many seconds the first task of a good release must be healthy.
  returned: when O(state=read) and O(compose) is given
  type: int
settled:
  description:
    - What M(monsterstack.swarm.stack_verdict) returns, where no service is to change and one look
      says for good that all of them have converged. Null otherwise.
  returned: when O(state=read) and O(compose) is given
  type: dict
plan_lines:
  description: The plan for people, one line per service that changes.
  returned: when O(state=read) and O(compose) is given
  type: list
  elements: str
previous:
  description:
    - The good release that ran before the last change of more than replicas or secrets, or null.
    - Never one that was rolled back from.
  returned: when O(state=read)
  type: dict
history:
  description: The recorded releases for people, newest first. The current one has a star.
  returned: when O(state=read)
  type: list
  elements: str
redeployable:
  description: The compose file of O(release), ready to be deployed again.
  returned: when O(state=read) and O(release) is given
  type: dict
newer_images:
  description:
    - A line for each service with data whose tag has moved since O(release). In RV(redeployable),
      it has the image that it runs.
  returned: when O(state=read) and O(release) is given, if there is such a service
  type: list
  elements: str
redeployable_text:
  description: The same as a file's text, in JSON, so that no value changes its type.
  returned: when O(state=read) and O(release) is given
  type: str
pace:
  description:
    - What to lay over the compose file so that this one rollout goes at another pace, one task that
      is watched before the next, or several at once.
    - Null for the usual pace, and when nothing changes that has more than one replica.
  returned: when O(state=read) and O(compose) is given
  type: dict
handed_over:
  description:
    - The text of the file that Swarm is to get, with RV(pace) laid over it and without the jobs
      that nothing changes, since Swarm would run them again.
    - Null where the compose file itself is right; with O(release) always a text.
  returned: when O(state=read) and O(compose) or O(release) is given
  type: str
jobs_again:
  description: Jobs in RV(handed_over) of a recorded release. Swarm runs them again.
  returned: when O(release) is given
  type: list
  elements: str
lasting:
  description:
    - The same for after the rollout, at the usual pace and without any job. Null without RV(pace).
  returned: when O(state=read) and O(compose) is given
  type: str
number:
  description: Number of the release that is recorded now.
  returned: when O(state=recorded)
  type: int
record:
  description: The record.
  returned: when O(state=recorded)
  type: dict
removed:
  description: Names of the configs of forgotten releases.
  returned: when O(state=recorded)
  type: list
  elements: str
retired:
  description:
    - Images, as C(name@digest), that earlier releases of the stack had and that neither a recorded
      release nor a service names any more, whatever its stack.
  returned: when O(state=recorded)
  type: list
  elements: str
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.comparison import cluster as comparison
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.transient import retried
from ..module_utils.images import data_images
from ..module_utils.records import pipelines
from ..module_utils.records import store as records
from ..module_utils.release import staging
from ..module_utils.stackfile.compose_values import ComposeError

STATES = ["read", "recorded", "labelled", "admitted", "marked", "restored"]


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
    if state == "marked":
        return {"changed": retried(lambda: pipelines.mark(engine, stack, params["pipeline"], dry))}
    if state == "admitted":
        if why := pipelines.outdated(engine, stack, params["pipeline"]):
            module.fail_json(msg=why)
        return {"changed": False}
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
            "standing": {"type": "dict"},
            "release": {"type": "int"},
            "pipeline": {"type": "int"},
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
            **ENGINE_OPTIONS,
        },
        mutually_exclusive=[("compose", "compose_text")],
        required_if=[
            ("state", "admitted", ["pipeline"]),
            ("state", "marked", ["pipeline"]),
            ("state", "restored", ["release"]),
        ],
        supports_check_mode=True,
    )
    try:
        module.exit_json(**work(module, Engine(module.params["docker_host"])))
    except comparison.NoRecordError as error:
        module.fail_json(msg=str(error))
    except (EngineError, ComposeError) as error:
        module.fail_json(msg=f"the releases of the stack {module.params['stack']}: {error}")


if __name__ == "__main__":
    main()
