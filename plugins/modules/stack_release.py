#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: stack_release
short_description: Read and record the releases of a stack, and plan the next one
version_added: 0.1.0
description:
  - The swarm itself remembers its releases, in configs called C(<stack>_release_<number>).
    C(docker stack rm) removes them with the stack.
  - Compares what runs with the record, so that changes by hand are seen.
author: The monsterstack.swarm contributors (@monsterstack)
extends_documentation_fragment:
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
    type: str
    choices: [read, recorded, labelled, admitted, marked]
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
    type: list
    elements: str
    default: []
  volumes:
    description:
      - C(volumes) of the stack's C(definition.yml), which are applied to O(compose_text).
      - With it, also if it is empty, services are pinned to the nodes with their local volumes.
        M(monsterstack.swarm.stack_lint) then says which nodes get the labels.
    type: dict
  ignore:
    description: Lint rules that the stack may break. With V(volume-moves) nothing is pinned.
    type: list
    elements: str
    default: []
  recreate:
    description:
      - Services that may be removed and created again where Swarm cannot update them in place.
        See RV(obstacles).
    type: list
    elements: str
    default: []
  standing:
    description:
      - What RV(monsterstack.swarm.host_info#module:releases) has under this name.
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
seealso:
  - module: monsterstack.swarm.stack_verdict
  - module: monsterstack.swarm.stack_lint
  - module: monsterstack.swarm.stack_secrets
"""

EXAMPLES = r"""
- name: See what a deployment would change
  monsterstack.swarm.stack_release:
    stack: shop
    compose_text: "{{ lookup('ansible.builtin.file', 'docker-stack.yml') }}"
  register: __plan

- name: Write the release down
  monsterstack.swarm.stack_release:
    stack: shop
    state: recorded
    compose: "{{ __plan.compose }}"
    tag: "2.0"
    verdict: "{{ __verdict.verdict }}"
"""

RETURN = r"""
adopted:
  description:
    - Names of secrets and configs that somebody else gave, by those that
      M(monsterstack.swarm.stack_secrets) would give them.
    - They come from M(monsterstack.swarm.stack_adoption).
    - Only those that a service still uses.
  returned: when O(state=read)
  type: dict
current:
  description:
    - The newest release that converged, or null.
    - Keys are C(number), C(stack), C(tag), C(images), C(replicas), C(config_hashes),
      C(spec_hashes), C(when) (UTC), C(who), C(verdict), C(secrets) (names), C(compose_sha256) and
      C(behind), the number of the release that a rollback leads to.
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
  description: SHA-256 in hex of RV(text), as M(monsterstack.swarm.host_info) lists files.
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
    - Services that a job needs and that the last good release did not have come before it.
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
      C(replicas), C(spec_hash), C(version), C(update_state) and C(mounts), names of secrets and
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
    - The good release with other images or configs that ran before the current one, or null.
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

import hashlib
import time
from itertools import takewhile
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.monsterstack.swarm.plugins.module_utils.checks import data
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import (
    rehearsal,
    stack_client,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import (
    ENGINE_OPTIONS,
    Engine,
    EngineError,
    stack_filter,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.specs import update
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import (
    compose,
    references,
    stopped,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.compose import ComposeError
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import (
    adoption,
    deployable,
    history,
    jobs,
    obstacles,
    pipelines,
    plan,
    timing,
    verdict,
    volumes,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.records import (
    look_at_releases,
    record,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.services import (
    look,
    look_at_obstacles,
    look_at_volumes,
)


def read(module: AnsibleModule, engine: Engine) -> dict[str, Any]:
    """What is recorded, what runs, and what a deployment would change."""
    stack, document, number = (module.params[key] for key in ("stack", "compose", "release"))
    records, _ids, running = look_at_releases(engine, stack)
    result = {"changed": False, **history.summary(records, running, engine.get("/secrets"))}
    wishes, ignored = module.params["volumes"], module.params["ignore"]
    cluster = volumes.Cluster() if wishes is None else look_at_volumes(engine, stack)
    if number is not None:
        whole = next((record for record in records if record["number"] == number), None)
        if not whole:
            known = ", ".join(str(record["number"]) for record in records) or "none"
            module.fail_json(
                msg=f"the stack {stack} has no release {number}. Recorded are: {known}."
            )
        elif not whole.get("compose"):
            module.fail_json(msg=f"the release {number} of {stack} was recorded without its file.")
        else:
            names, replicas = module.params["secret_names"], module.params["replicas"]
            result["release"] = whole
            # A release from before a pin must not take the service from its data.
            kept = whole["compose"]
            kept = kept if wishes is None else volumes.pinned(stack, kept, cluster, new=False)
            again = deployable.redeployable(kept, names, replicas)
            every = {name: {"action": "changed"} for name in again["services"]}
            result["seconds_needed"] = timing.seconds_needed(again, every)
            result["services"] = sorted(again["services"])
            result["redeployable"] = again
            result["redeployable_text"] = compose.dump(again)
            then = plan.entries_of(whole["compose"], running, whole)
            result["obstacles"] = in_the_way(module, engine, kept, then).work()
            waiting = left_waiting(stack, then, look_once(engine, stack))
            working = deployable.without_jobs(again, then, waiting)
            result["handed_over"] = compose.dump(working)
            result["jobs_again"] = deployable.jobs_in(working)
    steps: list[dict[str, Any]] = []
    if (text := module.params["compose_text"]) is not None:
        docker = module.get_bin_path("docker", required=True)
        written, result["client_warnings"] = stack_client.normalised(docker, text)
        given = written
        if wishes is not None:
            given = volumes.pinned(stack, volumes.prepared(stack, given, wishes, ignored), cluster)
        document, result["jobs"] = jobs.split(given, module.params["jobs"])
        result["text"] = text
        if document != written:
            head = takewhile(lambda line: line.startswith("#"), text.splitlines(keepends=True))
            result["text"] = "".join(head) + compose.dump(deployable.redeployable(document))
        if result["jobs"] and jobs.is_new(document, result["jobs"], records):
            # Not by what runs: a first try may have left a database that does not start.
            good = (history.current_record(records) or {}).get("images", ())
            steps = jobs.steps(stack, document, given, result["jobs"], set(good))
        images = (references.parse_reference(one["image"]) for one in given["services"].values())
        result["registries"] = sorted({references.registry_of(image.name) for image in images})
        result["steps"] = steps
        result["compose"] = document
        result["given_sha256"] = history.given_sha256(text, module.params["jobs"], wishes, ignored)
        result["compose_sha256"] = hashlib.sha256(result["text"].encode()).hexdigest()
    if document is not None:
        good = history.current_record(records)
        entries = plan.entries_of(document, running, good)
        found = in_the_way(module, engine, document, entries)
        result["obstacles"], result["rejections"] = found.work(), found.rejections
        result["unrecorded_jobs"] = jobs.unrecorded(running, document, good)
        if text is not None and wishes is not None:
            result |= of_data(stack, given, entries, steps, cluster)
        snapshot = look_once(engine, stack)
        if text is not None and good and snapshot:
            for name, lines in by_hand(docker, engine, stack, good, entries, snapshot).items():
                entries[name]["by_hand"] = lines
        blocked = bool(found.work()) and not found.harmless
        steps = result["steps"] = jobs.new_first(stack, document, entries, steps, blocked)
        result["plan"] = entries
        result["plan_lines"] = jobs.lines(steps) + plan.lines(entries) + found.lines
        seconds, serial = module.params["canary_seconds"], module.params["serial"]
        pace = timing.pace(document, entries, seconds, serial)
        result["pace"] = pace
        needed = any(e["action"] != "unchanged" for e in entries.values())
        result["deploy_needed"] = needed
        result["ill"] = left_ill(stack, entries, snapshot) if needed else {}
        waiting = left_waiting(stack, entries, snapshot)
        working = deployable.without_jobs(document, entries, waiting)
        differs = pace or working["services"] != document["services"]
        result["handed_over"] = deployable.handed_over(working, pace) if differs else None
        lasting = deployable.without_jobs(document, waiting=waiting)
        result["lasting"] = deployable.handed_over(lasting) if pace else None
        result["services"] = sorted(n for n, e in entries.items() if e["action"] != "removed")
        nodes = len(snapshot.nodes) if snapshot else 1
        result["seconds_needed"] = timing.seconds_needed(document, entries, pace, nodes)
        result["first_seconds"] = timing.first_seconds(document, entries)
        result["settled"] = (
            settled(stack, module.params["before"], snapshot) if snapshot and not needed else None
        )
    return result


def in_the_way(
    module: AnsibleModule, engine: Engine, document: dict[str, Any], entries: dict[str, Any]
) -> obstacles.Obstacles:
    """The obstacles of a deployment. A service that is recreated becomes a changed one."""
    if all(entry["action"] == "unchanged" for entry in entries.values()):
        return obstacles.Obstacles()
    found = look_at_obstacles(engine, module.params["stack"], document, module.params["recreate"])
    for name in found.services:
        if entries.get(name, {}).get("action") == "unchanged":
            entries[name]["action"] = "changed"
    return found


def of_data(
    stack: str,
    given: dict[str, Any],
    entries: dict[str, Any],
    steps: list[dict[str, Any]],
    cluster: volumes.Cluster,
) -> dict[str, Any]:
    """`touched` and `data_questions`. A service whose pin no node has becomes a changed one."""
    for name in volumes.unplaced(given, cluster):
        if entries.get(name, {}).get("action") == "unchanged":
            entries[name] |= {"action": "changed", "reasons": ["config"], "changes": ["pin"]}
    touched = {name for name, one in entries.items() if one["action"] in ("new", "changed")}
    touched.update(name for step in steps for name in step["services"])
    release = data.Release(stack, compose.parse(given), touched, cluster)
    return {"touched": sorted(touched), "data_questions": data.questions(release)}


def by_hand(
    docker: str,
    engine: Engine,
    stack: str,
    good: dict[str, Any],
    entries: dict[str, Any],
    snapshot: verdict.Snapshot,
) -> dict[str, list[str]]:
    """What was changed since the last good release, by short name of the services that drifted."""
    drifted = [n for n, e in entries.items() if "drift" in e["reasons"] and not e["unjudged"]]
    if not drifted or not good.get("compose"):
        return {}
    text = compose.dump(deployable.redeployable(good["compose"]))
    try:
        wanted = rehearsal.rehearsed(docker, engine, stack, text)
    except ComposeError:
        return {}  # what it used is gone, so it cannot be compared
    networks = {one["Id"]: one["Name"] for one in engine.get("/networks")}
    running = {one["Spec"]["Name"]: one["Spec"] for one in snapshot.services}
    return {
        name: adoption.differences(wanted[full], running[full], networks)
        for name in drifted
        if (full := f"{stack}_{name}") in wanted and full in running
    }


def left_ill(
    stack: str, entries: dict[str, Any], snapshot: verdict.Snapshot | None
) -> dict[str, str]:
    """verdict.ill of the services that a deployment leaves alone, and of those that it removes:
    where it is put back whole, they are as they were before."""
    kept = [name for name, e in entries.items() if e["action"] in ("unchanged", "removed")]
    return verdict.ill(stack, kept, snapshot) if snapshot else {}


def left_waiting(
    stack: str, entries: dict[str, Any], snapshot: verdict.Snapshot | None
) -> list[str]:
    """verdict.waiting of the services that a deployment would not change."""
    waiting = verdict.waiting(stack, snapshot) if snapshot else []
    return [name for name in waiting if entries.get(name, {}).get("action") == "unchanged"]


def look_once(engine: Engine, stack: str) -> verdict.Snapshot | None:
    """One look; None where the managers do not answer just now: a change of the leader, say, whose
    end stack_verdict knows how to wait for."""
    try:
        return look(engine, stack_filter(stack))
    except EngineError:
        return None


def settled(
    stack: str, before: dict[str, Any], snapshot: verdict.Snapshot
) -> dict[str, Any] | None:
    """verdict.settled of one look."""
    versions = {name: int(index) for name, index in before.items()}
    return verdict.settled(verdict.Watch(stack, versions, started=time.time()), snapshot)


def labelled(module: AnsibleModule, engine: Engine) -> dict[str, Any]:
    """Let the client see which images run (docker/cli, cli/command/stack/swarm: deployServices)."""

    def told(spec: dict[str, Any]) -> dict[str, Any]:
        image = (spec["TaskTemplate"].get("ContainerSpec") or {}).get("Image", "")
        return {**spec, "Labels": {**(spec.get("Labels") or {}), history.IMAGE_LABEL: image}}

    stack = module.params["stack"]
    names = {f"{stack}_{name}" for name in module.params["services"]}
    services = engine.get("/services", filters=stack_filter(stack))
    chosen = [one for one in services if one["Spec"]["Name"] in names]
    others = [one for one in chosen if told(one["Spec"]) != one["Spec"]]
    for service in others if not module.check_mode else ():
        place = f"/services/{service['ID']}"
        if stopped.can_stop(service["Spec"]):
            update(engine, place, told)
        else:  # any update starts a job, here with the image that is not meant
            engine.delete(place)
    return {"changed": bool(others)}


def admitted(module: AnsibleModule, engine: Engine) -> dict[str, Any]:
    """Fail for a pipeline that a newer one has overtaken."""
    if why := pipelines.outdated(engine, module.params["stack"], module.params["pipeline"]):
        module.fail_json(msg=why)
    return {"changed": False}


def marked(module: AnsibleModule, engine: Engine) -> dict[str, Any]:
    """Store the pipeline's number."""
    stack, number = module.params["stack"], module.params["pipeline"]
    return {"changed": pipelines.mark(engine, stack, number, module.check_mode)}


WORK = {
    "read": read,
    "recorded": lambda module, engine: record(engine, module.params, module.check_mode),
    "labelled": labelled,
    "admitted": admitted,
    "marked": marked,
}


def main() -> None:
    verdicts = ["converged", "rolled_back", "paused", "pending", "failed"]
    module = AnsibleModule(
        argument_spec={
            "stack": {"type": "str", "required": True},
            "state": {"type": "str", "choices": [*WORK], "default": "read"},
            "compose": {"type": "dict"},
            "compose_text": {"type": "str"},
            "services": {"type": "list", "elements": "str", "default": []},
            "jobs": {"type": "list", "elements": "str", "default": []},
            "volumes": {"type": "dict"},
            "ignore": {"type": "list", "elements": "str", "default": []},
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
        required_if=[("state", "admitted", ["pipeline"]), ("state", "marked", ["pipeline"])],
        supports_check_mode=True,
    )
    try:
        work = WORK[module.params["state"]]
        module.exit_json(**work(module, Engine(module.params["docker_host"])))
    except (EngineError, ComposeError) as error:
        module.fail_json(msg=f"the releases of the stack {module.params['stack']}: {error}")


if __name__ == "__main__":
    main()
