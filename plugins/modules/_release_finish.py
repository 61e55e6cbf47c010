#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _release_finish
short_description: "[PRIVATE] Decide a release's outcome; record, prune and unlock in one call"
version_added: 0.1.0
description:
  - B(This module is private to the collection.) It can change or go at any time. Do not use it in
    your own playbooks.
  - Its action plugin reads what the tasks of the role C(stack) have registered.
author: The monsterstack.swarm contributors (@monsterstack)
extends_documentation_fragment:
  - monsterstack.swarm.engine
  - monsterstack.swarm.attributes
options:
  after:
    description:
      - What has just run. After V(rollback) and a failed V(step) the outcome is only completed, and
        after a failed V(hook) the task fails. V(verdict) leaves the smoke test aside.
    type: str
    choices: [verdict, smoke, keep_spread, usual_pace, leftover_jobs, rollback, step, hook]
    default: smoke
  call:
    description: Filled in by the action plugin.
    type: dict
attributes:
  check_mode:
    support: full
  diff_mode:
    support: none
"""

EXAMPLES = r"""
- name: Record the release
  monsterstack.swarm._release_finish:
  register: stack_record
"""

RETURN = r"""
outcome:
  description:
    - The C(ReleaseOutcome). Beside it is what M(monsterstack.swarm.stack_release) returns when it
      records.
  returned: success
  type: dict
next:
  description: The role's task file that follows, without C(.yml), or an empty string.
  returned: success
  type: str
"""

from collections.abc import Mapping
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine import lock
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.engine.transient import retried
from ..module_utils.release import cleanup, pipelines, records

AFTER = [
    "verdict",
    "smoke",
    "keep_spread",
    "usual_pace",
    "leftover_jobs",
    "rollback",
    "step",
    "hook",
]


def run(engine: Engine, call: Mapping[str, Any], dry: bool) -> dict[str, Any]:
    """Do the parts that `call` has."""
    stack = call["stack"]
    result: dict[str, Any] = {}
    done: list[Any] = []
    if "record" in call:
        # Nobody is to take that file for the stack's own.
        Path(call["folder"], "rollout.json").unlink(missing_ok=True)
        result = retried(partial(records.record, engine, call["record"], dry))
        done.append(result["changed"])
    if "pipeline" in call:
        done.append(retried(partial(pipelines.mark, engine, stack, call["pipeline"], dry)))
    for name in call.get("leaving", ()):
        done.append(retried(partial(cleanup.remove_service, engine, f"{stack}_{name}")))
    if "keep" in call:
        kinds = ("secret", "config")
        done += retried(partial(cleanup.prune, engine, stack, kinds, call["keep"], dry))
    if "lock_owner" in call:
        with suppress(EngineError):  # the task that unlocks tries again
            lock.give_back(engine, stack, call["lock_owner"])
            result["unlocked"] = True
    return {**result, "changed": any(done)}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "after": {"type": "str", "choices": AFTER, "default": "smoke"},
            "call": {"type": "dict"},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    call = module.params.pop("call")
    try:
        module.exit_json(**run(Engine(module.params["docker_host"]), call, module.check_mode))
    except (EngineError, OSError) as error:
        module.fail_json(
            msg=f"the release of the stack {call['stack']} was not recorded or cleaned up: "
            f"{error}. Run this again."
        )


if __name__ == "__main__":
    main()
