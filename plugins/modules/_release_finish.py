#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _release_finish
short_description: "[PRIVATE] Decide a release's outcome; record, prune and unlock in one call"
description:
  - Its action plugin reads C(stack_plan) and C(stack_record).
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.engine
options:
  after:
    description:
      - What has just run. After V(rollback) the outcome is only completed, and after a failed
        V(hook) the task fails. After a failed V(step) the release is recorded if a job has run.
    type: str
    choices: [verify, keep_spread, usual_pace, resume, leftover_jobs, rollback, step, hook,
              copy, writes]
    default: verify
  results:
    description: The results of the tasks that have just run.
    type: dict
  registry:
    description:
      - C(address), C(keep_days) and C(remove) as for C(_release_clean_up). With this option, the
        call also starts that module's work on the manager.
    type: dict
  call:
    description: Filled in by the action plugin.
    type: dict
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
outcome:
  description:
    - The C(ReleaseOutcome). Beside it is what C(_stack_release) returns when it
      records.
  returned: success
  type: dict
next:
  description: The branch of C(follow_up.yml) that must run, or an empty string.
  returned: success
  type: str
"""

from collections.abc import Iterator
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.backup.node_program import note_releases
from ..module_utils.engine import background
from ..module_utils.engine.client import ENGINE_OPTIONS, Engine, EngineError
from ..module_utils.model.codec import decode
from ..module_utils.registry import clean_up
from ..module_utils.registry.expiry import Expiry
from ..module_utils.release.finishing import FinishCall, finish, watch

AFTER = [
    "verify",
    "keep_spread",
    "usual_pace",
    "resume",
    "leftover_jobs",
    "rollback",
    "step",
    "hook",
    "copy",
    "writes",
]


def start_later_work(module: AnsibleModule, call: FinishCall, result: dict[str, Any]) -> bool:
    """Start what the run does not wait for, and return whether that removes old images."""
    host, registry = module.params["docker_host"], module.params["registry"]

    def watch_and_note() -> Iterator[str]:
        yield watch(Engine(host), call, result["number"])
        note_releases()

    for failure in background.take_failures():
        module.warn(failure)
    if call.unwatched:
        background.start("watch", watch_and_note)
    elif "diff" in result:  # only a new record has one
        note_releases()
    if not (registry and result["retired"]):
        return False
    clean_up.start(host, result["retired"], decode(Expiry, registry))
    return True


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "after": {"type": "str", "choices": AFTER, "default": "verify"},
            "results": {"type": "dict"},
            "registry": {"type": "dict"},
            "call": {"type": "dict"},
            **ENGINE_OPTIONS,
        },
        supports_check_mode=True,
    )
    call = decode(FinishCall, module.params.pop("call"))
    try:
        result = finish(Engine(module.params["docker_host"]), call, module.check_mode)
        if call.record and not module.check_mode:
            result["cleans_up"] = start_later_work(module, call, result)
        module.exit_json(**result)
    except (EngineError, OSError) as error:
        module.fail_json(
            msg=f"the release of the stack {call.stack} was not recorded or cleaned up: "
            f"{error}. Run this again."
        )


if __name__ == "__main__":
    main()
