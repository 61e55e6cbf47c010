# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The hosts that validate the command line. It is evaluated even if options skip all tasks."""

DOCUMENTATION = r"""
name: _judged_on
short_description: "[PRIVATE] The hosts of the play that judges the command line"
description:
  - Is C(localhost), and with C(--limit) all that the limit leaves, since plays on C(localhost) are
    passed over then.
  - Refuses C(--start-at-task) and C(--skip-tags) with C(always), C(tagged) or C(all), which pass
    over the tasks that judge.
options:
  _terms:
    description: None.
    type: list
    elements: str
"""

from typing import Any

from ansible.errors import AnsibleOptionsError
from ansible.plugins.lookup import LookupBase

from ..plugin_utils import _compat
from ..plugin_utils.env import conflicts
from ..plugin_utils.runtime.forks import load_once


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(self, _terms: list[Any], **_options: Any) -> list[str]:
        if _compat.cli_option("start_at_task"):
            raise AnsibleOptionsError(
                "--start-at-task skips preflight, which all other tasks need. Remove it: to "
                "resume an interrupted run, repeat its command."
            )
        # These special tags of Ansible match many tasks, including those of preflight.
        for tag in {"always", "tagged", "all"} & set(_compat.cli_option("skip_tags") or ()):
            raise AnsibleOptionsError(
                f"--skip-tags {tag} skips preflight, which all other tasks need. Remove it."
            )
        if found := conflicts.find(_compat.cli_option("inventory") or ()):
            raise AnsibleOptionsError(conflicts.rejection(found))
        # This lookup runs first, before Ansible forks.
        load_once()
        return ["all:localhost" if _compat.cli_option("subset") else "localhost"]
