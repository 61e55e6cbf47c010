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
      - C(address), C(keep_days) and C(remove) as for C(_registry_expire). With this option, the
        call also does the work of that module's C(start_clean_up) on the manager.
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

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.watch import after_release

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


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "after": {"type": "str", "choices": AFTER, "default": "verify"},
            "results": {"type": "dict"},
            **after_release.OPTIONS,
        },
        supports_check_mode=True,
    )
    after_release.run(module)


if __name__ == "__main__":
    main()
