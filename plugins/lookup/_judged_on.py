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
  - Names a file of the inventory's variables that cannot be parsed.
options:
  _terms:
    description: None.
    type: list
    elements: str
  preload:
    description: Loads the plugins that the tasks of the collection's playbooks need.
    type: bool
    default: true
"""

from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleOptionsError
from ansible.plugins.lookup import LookupBase

from ..plugin_utils import _compat
from ..plugin_utils.env import conflicts
from ..plugin_utils.output import masks
from ..plugin_utils.runtime.forks import load_once
from ..plugin_utils.stackfile import inventory_files

PARSER_ERROR = 4  # Ansible's exit code for such a file


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(
        self, _terms: list[Any], variables: Mapping[str, Any] | None = None, **options: Any
    ) -> list[str]:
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
        masks.apply()
        try:
            inventory_files.load(self._loader, variables or {})
        except AnsibleOptionsError as problem:
            # Ansible would show a line of this playbook as the error's place.
            self._display.error(problem.message)
            raise SystemExit(PARSER_ERROR) from None
        if options.get("preload", True):
            load_once()
        return ["all:localhost" if _compat.cli_option("subset") else "localhost"]
