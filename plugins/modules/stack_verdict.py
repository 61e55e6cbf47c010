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
  - Prints image pulls, replica counts, task errors and rollbacks as they happen, and the log of
    each service's first crash.
  - A failed task's log is masked. That covers the task's environment values, passwords in URLs,
    and the values of the variable C(stack_secrets).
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
        C(versions) of C(_stack_release) has it.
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
  watch:
    description:
      - With V(false), a service has converged once all its tasks are new and have been healthy for
        2 seconds, unless one has failed. Swarm may still roll it back afterwards.
    type: bool
    default: true
    version_added: 2.1.0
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
  routes:
    description:
      - Requests each route of the stack through the edge, from the first new task on, and returns
        RV(routes). The wait ends early if a route fails the release. RV(verdict) ignores routes.
      - A route may be unreachable for O(patience) seconds, or for a third of that if all changed
        services have a health check.
    type: dict
    version_added: 0.2.0
    suboptions:
      changed:
        description: Short names of the services that the release changes.
        type: list
        elements: str
        default: []
      before:
        description: The routes' responses before the release, in the form of RV(routes).
        type: list
        elements: dict
        default: []
      is_return:
        description: In a rollback or recovery, only a new 5xx or an unreachable route fails.
        type: bool
        default: false
      accepts_debug_page:
        description: Whether a public route may show a debug page.
        type: bool
        default: false
        version_added: 2.0.0
      is_first:
        description:
          - Whether the stack has no good release. Such a site fails if it responds only with 400.
          - A first release and a private site get a browser's look, which submits an empty form.
        type: bool
        default: false
        version_added: 2.1.0
      ports:
        description: C(SERVICE:PORT) by each port that the Compose file publishes on a laptop.
        type: dict
        default: {}
        version_added: 2.1.0
      ca:
        description: Certificates to trust besides those of the host, as PEM text.
        type: str
        default: ''
  settled:
    description:
      - What C(settled) of the release's comparison was a moment ago.
      - Unless it is empty or O(routes) is given, the action plugin returns it as it is and calls
        no manager.
    type: dict
  lock_owner:
    description: The run whose locks are renewed meanwhile. Filled in by the action plugin.
    type: dict
attributes:
  check_mode:
    support: full
    details: Looks once, reports what is there and never waits.
  diff_mode:
    support: none
seealso:
  - module: monsterstack.swarm._stack_release
"""

EXAMPLES = r"""
- name: See what runs before the deployment
  monsterstack.swarm._stack_release:
    call: read
    arguments:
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
  description: Those of O(ill_before) that have not converged, and unchanged ones whose node died.
  returned: always
  type: list
  elements: str
unwatched:
  description: Short names of the services that have converged only because O(watch=false).
  returned: if there are any
  type: list
  elements: str
  version_added: 2.1.0
ports:
  description:
    - The published TCP ports. One in mode C(host) has the host names of the nodes that run a task,
      one of the routing mesh has null.
  returned: always
  type: dict
routes:
  description:
    - The last response of each route, with C(url), C(service), C(state), C(status),
      C(certificate), C(effect), C(message), and a browser's C(findings).
    - Empty if a service has not converged, unless a route has failed the release.
  returned: with O(routes)
  type: list
  elements: dict
  version_added: 0.2.0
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
from contextlib import ExitStack, closing

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.edge.browser import Browser
from ..module_utils.edge.observer import Observer
from ..module_utils.edge.page_client import PageClient
from ..module_utils.edge.route_watch import Release, RouteWatch
from ..module_utils.engine import progress
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError, stack_filter
from ..module_utils.engine.lock import LockLostError, Renewal
from ..module_utils.model.codec import decode, encode
from ..module_utils.model.text import as_lines, headline
from ..module_utils.rollout import time_limits
from ..module_utils.rollout.route_result import RouteResult
from ..module_utils.rollout.verdict import Verdict, Watch
from ..module_utils.rollout.waiting import Wait


def start_watch(module: AnsibleModule) -> Watch:
    params = module.params
    return Watch(
        stack=params["stack"],
        before={name: int(index) for name, index in params["before"].items()},
        wanted=params["services"],
        started=time.time(),
        patience=params["patience"],
        watches=params["watch"],
    )


def time_limit(module: AnsibleModule, engine: Engine) -> int:
    if module.check_mode:
        return 0
    if module.params["timeout"] is not None:
        return int(module.params["timeout"])
    services = engine.get("/services", filters=stack_filter(module.params["stack"]))
    return time_limits.restart_seconds(services, len(engine.get("/nodes")))


def start_route_watch(module: AnsibleModule, engine: Engine, exits: ExitStack) -> RouteWatch | None:
    params, given = module.params, module.params["routes"]
    if given is None or module.check_mode:
        return None
    before = [decode(RouteResult, one) for one in given["before"]]
    release = Release(
        params["stack"],
        given["changed"],
        before,
        params["ill_before"],
        params["patience"],
        given["is_return"],
        given["accepts_debug_page"],
        given["is_first"],
    )
    client = exits.enter_context(closing(PageClient(engine, given["ca"])))
    observer = exits.enter_context(closing(Observer(engine, given["ca"])))
    return RouteWatch(engine, client, observer, release)


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "stack": {"type": "str", "required": True},
            "timeout": {"type": "int"},
            "services": {"type": "list", "elements": "str"},
            "before": {"type": "dict", "default": {}},
            "patience": {"type": "int", "default": 0},
            "watch": {"type": "bool", "default": True},
            "ill_before": {"type": "list", "elements": "str", "default": []},
            "logs": {"type": "bool", "default": False},
            "fail": {"type": "bool", "default": True},
            "routes": {
                "type": "dict",
                "options": {
                    "changed": {"type": "list", "elements": "str", "default": []},
                    "before": {"type": "list", "elements": "dict", "default": []},
                    "is_return": {"type": "bool", "default": False},
                    "accepts_debug_page": {"type": "bool", "default": False},
                    "is_first": {"type": "bool", "default": False},
                    "ports": {"type": "dict", "default": {}},
                    "ca": {"type": "str", "default": ""},
                },
            },
            "settled": {"type": "dict"},
            "lock_owner": {"type": "dict"},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    params, watch = module.params, start_watch(module)
    try:
        engine = Engine(params["docker_host"])
        with ExitStack() as exits:
            routes = start_route_watch(module, engine, exits)
            timeout, keep = time_limit(module, engine), Renewal(engine, params["lock_owner"]).keep
            wait = Wait(engine, watch, timeout, keep, params["ill_before"], routes, params["logs"])
            report = wait.run()
            if routes:
                browser = Browser(engine, params["routes"]["ca"], params["routes"]["ports"])
                routes.browse(exits.enter_context(closing(browser)), keep)
                routes.find_lost_files(keep)
    except (EngineError, LockLostError) as error:
        module.fail_json(msg=f"no verdict on the stack {watch.stack}: {error}")
    returned = report.to_json() | ({"routes": list(map(encode, routes.results))} if routes else {})
    returned |= progress.unsent()
    if report.verdict != Verdict.CONVERGED and module.params["fail"] and not module.check_mode:
        state = f"{report.verdict.value.replace('_', ' ')} after {report.seconds:.0f} s"
        summaries = map(report.summary, report.unconverged)
        lines = as_lines([f"the stack {watch.stack} is {state}.", *summaries])
        module.fail_json(msg=headline(lines), findings=lines, **returned)
    module.exit_json(**returned)


if __name__ == "__main__":
    main()
