#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _stack_state
short_description: "[PRIVATE] Stop all services of a stack, or start them again"
description:
  - A stopped service has no tasks. It keeps its place in the stack, its secrets, its networks and
    its published ports, and remembers its number of replicas.
  - Global services are stopped by a constraint that no node meets. Jobs are left alone.
  - Deploying the stack again starts it, too.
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
      - With V(stopped) the module waits until the containers have ended.
      - With V(started) it does not wait. P(monsterstack.swarm.stack_verdict#module) does.
    type: str
    choices: [stopped, started]
    required: true
  services:
    description: Short names of the services that are meant. Without it all.
    type: list
    elements: str
  timeout:
    description: Seconds that the containers may take to end.
    type: int
    default: 300
  lock_owner:
    description: The run whose locks are renewed meanwhile. Filled in by the action plugin.
    type: dict
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

import time

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError, stack_filter
from ..module_utils.engine.lock import LockLostError, Renewal
from ..module_utils.engine.specs import update
from ..module_utils.jobs import runs as job_runs
from ..module_utils.model import stopped
from ..module_utils.model.task_presence import still_there
from ..module_utils.nodes import drain
from ..module_utils.release.services import ServiceError, choose, wait
from ..module_utils.rollout.snapshot import Snapshot


def run(module: AnsibleModule, engine: Engine) -> None:
    stack, stops = module.params["stack"], module.params["state"] == "stopped"
    services = choose(
        stack, module.params.get("services"), Snapshot.read(engine, stack_filter(stack))
    )
    if not services:
        raise ServiceError(f"the stack {stack} has no services.")
    is_unsettled = any(stopped.is_upgrading(one["Spec"]) for one in services.values())
    if is_unsettled and not (stops or module.check_mode):
        raise ServiceError(
            "a database's upgrade was interrupted. Run: "
            f"ansible-playbook playbooks/start.yml -e stack={stack}"
        )
    lines: list[str] = []
    changed: dict[str, str] = {}
    # Wait for already stopped services too: an interrupted run may have left writing containers.
    ending = {
        one["ID"]: name for name, one in services.items() if stops and stopped.can_stop(one["Spec"])
    }
    for name, service in services.items():
        spec = service["Spec"]
        if not stopped.can_stop(spec):
            lines.append(f"{name}: left alone, it is a job")
        elif stopped.is_stopped(spec) == stops:
            lines.append(f"{name}: {'is stopped already' if stops else 'was not stopped'}")
        else:
            changed[service["ID"]] = name
            kept = drain.replicas_of({"Spec": spec if stops else stopped.started(spec)})
            tasks = "one on each node" if drain.mode_of(service) == "Global" else str(kept)
            would = "would be " if module.check_mode else ""
            label = "tasks before" if stops else "tasks"
            lines.append(f"{name}: {would}{module.params['state']}, {label}: {tasks}")
            if not module.check_mode:
                wanted = stopped.stopped if stops else stopped.started
                update(engine, f"/services/{service['ID']}", wanted)
    if stops and not module.check_mode:
        renewal = Renewal(engine, module.params["lock_owner"])
        names = [drain.name_of(service) for service in services.values()]
        runs = job_runs.cancel(engine, engine.get("/services"), names)
        lines += [f"{name}: its run was ended" for name in runs.values()]
        ending |= runs

        def complaint() -> str:
            # No filter finds the tasks of a removed service.
            there = still_there(engine.get("/tasks"), engine.get("/nodes"), ending)
            left = {ending[task["ServiceID"]] for task in there}
            return f"{', '.join(sorted(left))}: still ending" if left else ""

        if problem := wait(complaint, time.monotonic() + module.params["timeout"], renewal.keep):
            raise ServiceError(f"{problem} after {module.params['timeout']} s.")
    module.exit_json(changed=bool(changed), lines=lines)


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "stack": {"type": "str", "required": True},
            "state": {"type": "str", "choices": ["stopped", "started"], "required": True},
            "services": {"type": "list", "elements": "str"},
            "timeout": {"type": "int", "default": 300},
            "lock_owner": {"type": "dict"},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    try:
        run(module, Engine(module.params["docker_host"]))
    except (ServiceError, EngineError, LockLostError) as problem:
        module.fail_json(msg=str(problem))


if __name__ == "__main__":
    main()
