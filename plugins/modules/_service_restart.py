#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _service_restart
short_description: "[PRIVATE] Replace the tasks of services within the same release"
description:
  - Lets Swarm replace all tasks of a service, in the order and pace of the service's own updates,
    and waits for its verdict before it begins with the next.
  - Image, replicas and configuration stay as they are, so a recorded release is still what runs.
  - Leaves services alone that are to have no task. Jobs, which would run once more, are restarted
    only if O(services) names them.
  - Fails for a stack that is stopped.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  stack:
    description: Name of the stack.
    type: str
    required: true
  services:
    description: Names of the services. Default is all.
    type: list
    elements: str
  timeout:
    description: Seconds to wait for each service. Without it as long as its own settings need.
    type: int
  watch:
    description: As for M(monsterstack.swarm.stack_verdict).
    type: bool
    default: true
  lock_owner:
    description: The run whose locks are renewed meanwhile. Filled in by the action plugin.
    type: dict
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine import progress
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError, stack_filter
from ..module_utils.engine.lock import LockLostError, Renewal
from ..module_utils.model import stopped
from ..module_utils.nodes import drain
from ..module_utils.release.respread import Mover
from ..module_utils.release.services import ServiceError, choose, roll_over
from ..module_utils.rollout.snapshot import Snapshot
from ..module_utils.rollout.spread import Layout


def run(module: AnsibleModule, engine: Engine) -> None:
    stack, wanted = module.params["stack"], module.params["services"]
    renewal = Renewal(engine, module.params["lock_owner"])
    snapshot = Snapshot.read(engine, stack_filter(stack))
    if not snapshot.services:
        raise ServiceError(f"the stack {stack} has no services.")
    # Preflight ran before the lock, so it missed a stop.yml that this run has waited for.
    if any(stopped.is_stopped(service["Spec"]) for service in snapshot.services):
        raise ServiceError(f"the stack {stack} is stopped, so nothing of it is restarted.")
    lines: list[str] = []
    done: list[str] = []
    for name, service in choose(stack, wanted, snapshot).items():
        mode = drain.mode_of(service)
        if mode.endswith("Job") and not wanted:
            lines.append(f"{name}: left alone, it is a job and would run once more")
        elif mode == "Replicated" and not drain.replicas_of(service):
            lines.append(f"{name}: left alone, it has 0 replicas")
        else:
            done.append(name)
            if module.check_mode:
                places = drain.places_line(service, snapshot)
                lines.append(f"{name}: would be restarted ({places or 'no task runs'})")
                continue
            timeout, watches = module.params["timeout"], module.params["watch"]
            lines.append(roll_over(engine, stack, service, name, timeout, renewal.keep, watches))
            before = Layout.of(service, snapshot).spread
            if before.nodes > 1 and (
                moved := Mover(engine, stack, name, renewal.keep).restore(before)
            ):
                lines.append(moved.line)
                if moved.result.verdict != "converged":
                    raise ServiceError(f"{name}: {moved.result.message}")
    module.exit_json(changed=bool(done), lines=lines, restarted=done, **progress.unsent())


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "stack": {"type": "str", "required": True},
            "services": {"type": "list", "elements": "str"},
            "timeout": {"type": "int"},
            "watch": {"type": "bool", "default": True},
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
