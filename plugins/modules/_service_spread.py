#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _service_spread
short_description: "[PRIVATE] Spread tasks over the nodes again, one service at a time"
description:
  - Swarm leaves running tasks where they are, so a node that is new or has been away stays empty.
  - Lets Swarm replace the tasks of services that are spread unevenly, in the order and pace of
    their own updates, and waits for each service's verdict before it begins with the next.
  - A service that is uneven afterwards is replaced again, up to three times in all.
  - Leaves services alone whose updates stop the old task first, because that is an interruption.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  stack:
    description: Name of the stack.
    type: str
    required: true
  services:
    description: Short names of the services to look at. Default is all.
    type: list
    elements: str
  timeout:
    description: Seconds to wait for each service. Without it as long as its own settings need.
    type: int
  lock_owner:
    description: The run whose locks are renewed meanwhile. Filled in by the action plugin.
    type: dict
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError, stack_filter
from ..module_utils.engine.lock import LockLostError, Renewal
from ..module_utils.nodes import drain
from ..module_utils.release.services import ServiceError, choose, roll_over
from ..module_utils.rollout.snapshot import Snapshot

# Between equal nodes Swarm picks the one with fewer tasks of other services, so both of two tasks
# may land on the new node (seen in one of three runs). The service is then rolled again.
ROUNDS = 3


def run(module: AnsibleModule, engine: Engine) -> None:
    stack, wanted = module.params["stack"], module.params["services"]
    renewal = Renewal(engine, module.params["lock_owner"])
    snapshot = Snapshot.read(engine, stack_filter(stack))
    lines: list[str] = []
    done: list[str] = []
    for name, service in choose(stack, wanted, snapshot).items():
        before = drain.places_line(service, snapshot)
        if problems := drain.unread(service):
            lines.append(f"{name}: left alone, {'; '.join(problems)} ({before})")
            continue
        if not drain.is_uneven(service, snapshot):
            lines.append(
                f"{name}: is spread evenly ({before})" if before else f"{name}: has no task"
            )
            continue
        if not drain.starts_first(service):
            lines.append(f"{name}: left alone, its updates stop the old task first ({before})")
            continue
        done.append(name)
        if module.check_mode:
            lines.append(f"{name}: would be spread again ({before})")
            continue
        rounds = 0
        while rounds < ROUNDS and drain.is_uneven(service, snapshot):
            timeout = module.params["timeout"]
            roll_over(engine, stack, service, name, timeout, renewal.keep)
            snapshot = Snapshot.read(engine, stack_filter(stack))
            rounds += 1
        line = f"{name}: {before} -> {drain.places_line(service, snapshot)}"
        if drain.is_uneven(service, snapshot):
            line += f", still uneven after {rounds} rounds"
        lines.append(line)
    module.exit_json(changed=bool(done), lines=lines, spread=done)


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "stack": {"type": "str", "required": True},
            "services": {"type": "list", "elements": "str"},
            "timeout": {"type": "int"},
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
