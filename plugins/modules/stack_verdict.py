#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: stack_verdict
short_description: Wait until every service of a stack has a verdict
version_added: 0.1.0
description:
  - Verdicts are C(converged), C(rolled_back), C(paused), C(pending) and C(failed).
  - An automatic rollback and a paused update are failures, which Docker's own commands report as
    success. Tasks that find no place are C(pending) until O(timeout).
  - Only tasks of the present spec count, healthy where there is a health check, on nodes that are
    ready. New tasks that Swarm does not monitor must have been running for 3 seconds, those
    without a health check for the service's C(monitor) and at least 10 s.
  - Prints image pulls, replica counts, task errors and rollbacks as they happen.
  - Changes nothing.
author: The monsterstack.swarm contributors (@monsterstack)
extends_documentation_fragment:
  - monsterstack.swarm.engine
  - monsterstack.swarm.attributes
options:
  stack:
    description: Name of the stack.
    type: str
    required: true
  timeout:
    description:
      - How many seconds to wait at most. Without it as long as the services' own settings need.
    type: int
  services:
    description: Short names of the services to look at, which must exist. Default is all there are.
    type: list
    elements: str
  before:
    description:
      - Version index by short service name before the deployment, as
        RV(monsterstack.swarm.stack_release#module:versions) has it.
      - A service that still has it was not updated. How an earlier update ended does not count.
    type: dict
    default: {}
  patience:
    description:
      - Five tasks that have failed in one slot are enough to give up, but not before so many
        seconds, as a task may fail until another service is there.
      - If the last one failed within that time and its successor is starting, that one is awaited.
    type: int
    default: 0
  ill_before:
    description:
      - Short names of services that were ill before and are not touched. They are reported and
        given a moment to get well, and RV(verdict) is that on all others.
    type: list
    elements: str
    default: []
  logs:
    description: Return the last lines of the logs of jobs that are done, too.
    type: bool
    default: false
  fail:
    description: Fail unless all is converged. Never fails in check mode.
    type: bool
    default: true
  settled:
    description:
      - What RV(monsterstack.swarm.stack_release#module:settled) was a moment ago.
      - Unless it is empty, the action plugin returns it as it is and calls no manager.
    type: dict
  lock_owner:
    description: The run whose locks are renewed meanwhile. Filled in by the action plugin.
    type: dict
  settle:
    description:
      - Seconds that tasks must have run if no update monitors them, instead of 3. Tasks without a
        health check still need 10.
      - Deprecated.
    type: float
  interval:
    description:
      - Seconds between two looks, instead of 1.
      - Deprecated.
    type: float
  max_failures:
    description:
      - How many failed tasks in one slot are enough to give up, instead of 5.
      - Deprecated. See O(patience).
    type: int
  log_lines:
    description:
      - How many lines of a failed task's log to return, instead of 20. Set V(0) for a service
        that prints secrets.
      - Deprecated.
    type: int
attributes:
  check_mode:
    support: full
    details: Looks once, reports what is there and never waits.
  diff_mode:
    support: none
seealso:
  - module: monsterstack.swarm.stack_release
"""

EXAMPLES = r"""
- name: See what runs before the deployment
  monsterstack.swarm.stack_release:
    stack: shop
  register: __before

# ... deploy ...

- name: Wait for the verdict
  monsterstack.swarm.stack_verdict:
    stack: shop
    before: "{{ __before.versions }}"
    timeout: 180
"""

RETURN = r"""
findings:
  description: Why it failed, as lines. For people they are printed instead.
  returned: when it fails, to a C(rescue) and to callbacks for machines
  type: list
  elements: str
verdict:
  description: The worst of all services' verdicts, those of O(ill_before) left aside.
  returned: always
  type: str
ill_before:
  description: Those of O(ill_before) that have not converged.
  returned: always
  type: list
  elements: str
ports:
  description:
    - The published TCP ports. One in mode C(host) has the host names of the nodes that run a task,
      one of the routing mesh has null.
  returned: always
  type: dict
seconds:
  description: How long the module waited.
  returned: always
  type: float
summary:
  description: One line per service for people.
  returned: always
  type: list
  elements: str
report:
  description: The same, with the last lines of the logs of what did not converge.
  returned: always
  type: list
  elements: str
timeline:
  description: What happened to the services that were touched, one line per event, for people.
  returned: always
  type: list
  elements: str
ended:
  description:
    - The containers that explain what has not converged, on nodes that the swarm reaches.
    - P(monsterstack.swarm.ended_containers#filter) says why they ended.
  returned: always
  type: list
  elements: dict
  contains:
    service:
      description: Short name of the service.
      returned: always
      type: str
    container:
      description: The container's id.
      returned: always
      type: str
    node:
      description: Host name of its node.
      returned: always
      type: str
unpulled:
  description:
    - The tasks that explain what has not converged and that lacked their image, as C(service),
      C(task) and C(node). Swarm reports only C(No such image); the journal of that node has the
      error of the pull.
    - Where the module's own host has that error, it is in RV(services.last_error) instead.
  returned: always
  type: list
  elements: dict
services:
  description: The verdict by short service name.
  returned: always
  type: dict
  contains:
    verdict:
      description: The verdict.
      returned: always
      type: str
    desired:
      description: How many tasks are to run, or of a job to complete.
      returned: always
      type: int
    running:
      description: How many tasks count.
      returned: always
      type: int
    eligible_nodes:
      description: How many nodes take tasks and meet its constraints.
      type: int
    start_first:
      description: Whether its updates start a new task before they stop the old one.
      type: bool
    nodes:
      description: Host names of their nodes, one per task.
      returned: always
      type: list
      elements: str
    image:
      description: The image in the service's spec.
      returned: always
      type: str
    digest:
      description: Its digest, or null.
      returned: always
      type: str
    update_state:
      description: Swarm's own state of the last update, or null.
      returned: always
      type: str
    message:
      description: Why it is so.
      returned: always
      type: str
    last_error:
      description: What the task that explains it ended with, and where, or null.
      returned: always
      type: str
    log_tail:
      description: Last lines of that task's log.
      returned: always
      type: list
      elements: str
    log_note:
      description: Why there are no lines, or null. Logs are a best effort.
      returned: always
      type: str
    seconds:
      description: How long after the start of the module the service got this verdict.
      returned: always
      type: float
"""

import time
from dataclasses import replace

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine import commands
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError, stack_filter
from ..module_utils.engine.lock import LockLostError, Renewal
from ..module_utils.model.deprecation import DEPRECATED
from ..module_utils.model.text import as_lines, headline
from ..module_utils.release import events, timing, verdict
from ..module_utils.release.ended import JOURNAL, pull_error
from ..module_utils.release.services import LOG_LINES, look, read_log

PAUSE = 1.0  # seconds between two looks
JOB_LOG_LINES = 200  # all that it leaves
RECOVERY_SECONDS = 20.0


def watch(
    module: AnsibleModule, engine: Engine
) -> tuple[verdict.Watch, dict[str, verdict.Result], list[str]]:
    """Look until every verdict is final or the time is over: the watch, verdicts, timeline."""
    params = module.params
    started = time.time()
    watcher = verdict.Watch(
        stack=params["stack"],
        before={name: int(index) for name, index in params["before"].items()},
        wanted=params["services"],
        started=started,
        patience=params["patience"],
        **{
            name: params[name]
            for name in ("settle", "max_failures")
            if params.get(name) is not None
        },
    )
    spared = set(params["ill_before"])
    judged_at = 0.0
    limit = 0 if module.check_mode else params["timeout"]
    if limit is None:
        services = engine.get("/services", filters=stack_filter(params["stack"]))
        limit = timing.restart_seconds(services, len(engine.get("/nodes")))
    end = time.monotonic() + limit
    renewal = Renewal(engine, params["lock_owner"])
    rollout = events.Rollout(params["stack"])
    while True:
        renewal.keep()
        problem, results = None, {}
        try:
            snapshot = look(engine, stack_filter(params["stack"]))
            results = watcher.look(snapshot)
            rollout.report(results, snapshot)
        except EngineError as error:
            # A change of the leader interrupts the interface for a few seconds.
            problem = error
        over = time.monotonic() >= end
        if problem and over:
            raise problem
        if not problem:
            # What was ill before may get well by this release, and is given a moment.
            ill = any(results[n].verdict != "converged" for n in spared & set(results))
            if not all(one.final for name, one in results.items() if name not in spared):
                judged_at = 0.0
            elif not ill or time.monotonic() - (judged_at or time.monotonic()) >= RECOVERY_SECONDS:
                over = True
            else:
                judged_at = judged_at or time.monotonic()
            if over:
                return watcher, results, watcher.timeline(snapshot)
        time.sleep(params.get("interval") or PAUSE)


def with_pull_error(result: verdict.Result) -> verdict.Result:
    """The result with the error of a failed pull, if this host's journal has it."""
    if not result.unpulled:
        return result
    task = result.unpulled[0]
    if error := pull_error(commands.run([*JOURNAL, f"--grep={task}"])[1], task):
        text = f"{result.last_error}: the pull failed: {error}"
        return replace(result, last_error=text, unpulled=None)
    return result


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "stack": {"type": "str", "required": True},
            "timeout": {"type": "int"},
            "services": {"type": "list", "elements": "str"},
            "before": {"type": "dict", "default": {}},
            "patience": {"type": "int", "default": 0},
            "ill_before": {"type": "list", "elements": "str", "default": []},
            "logs": {"type": "bool", "default": False},
            "fail": {"type": "bool", "default": True},
            "settled": {"type": "dict"},
            "lock_owner": {"type": "dict"},
            "settle": {"type": "float", **DEPRECATED},
            "interval": {"type": "float", **DEPRECATED},
            "max_failures": {"type": "int", **DEPRECATED},
            "log_lines": {"type": "int", **DEPRECATED},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    begin = time.monotonic()
    stack = module.params["stack"]
    try:
        engine = Engine(module.params["docker_host"])
        watcher, results, story = watch(module, engine)
    except (EngineError, LockLostError) as error:
        module.fail_json(msg=f"no verdict on the stack {stack}: {error}")
    results = {name: with_pull_error(result) for name, result in results.items()}
    most = LOG_LINES if module.params["log_lines"] is None else module.params["log_lines"]
    logs = {
        name: read_log(engine, result.failed_task, most) if most > 0 else ([], "not asked for")
        for name, result in results.items()
        if result.verdict != "converged"
    }
    if module.params["logs"]:
        told = {name: one.failed_task or one.done_task for name, one in results.items()}
        logs |= {name: read_log(engine, task, JOB_LOG_LINES) for name, task in told.items() if task}
    took = time.monotonic() - begin
    spared = module.params["ill_before"]
    outcome = verdict.outcome(watcher, results, logs, story, took, spared)
    if outcome["verdict"] != "converged" and module.params["fail"] and not module.check_mode:
        bad = [
            line
            for line, r in zip(outcome["summary"], results.values())
            if r.verdict != "converged"
        ]
        became = f"{outcome['verdict'].replace('_', ' ')} after {outcome['seconds']:.0f} s"
        lines = as_lines([f"the stack {stack} is {became}.", *bad])
        module.fail_json(msg=headline(lines), findings=lines, **outcome)
    module.exit_json(**outcome)


if __name__ == "__main__":
    main()
