# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lets a task leave out a host that is unreachable.

Once a host has been unreachable, Ansible exits with 4 whatever else happened. So a task with the
variable `__skip_unreachable` succeeds instead, and its result has `left_out`: {host: cause}. The
callback that writes result.json reads that key, and prints the warning.
"""

from collections.abc import Callable, Mapping
from typing import Any

from ansible.errors import AnsibleConnectionFailure
from ansible.plugins.action import ActionBase

from . import early_login

KEY = "left_out"


def of_result(result: Mapping[str, Any]) -> dict[str, str]:
    """Return the hosts that a task left out, each with the cause."""
    return dict(result.get(KEY) or {})


class Skipping(ActionBase):
    """A base of actions whose host the run may be able to do without."""

    _lost = False

    def may_skip(self, task_vars: Mapping[str, Any]) -> bool:
        """Return whether the run can do without the task's host."""
        return bool(self._templar.template(task_vars.get("__skip_unreachable", False)))

    def unless_unreachable(
        self, work: Callable[[], dict[str, Any]], task_vars: Mapping[str, Any]
    ) -> dict[str, Any]:
        """Return the result of `work`, or one that names the host as left out."""
        try:
            with early_login.first_call(task_vars.get("inventory_hostname", "")):
                return work()
        except AnsibleConnectionFailure as error:
            if not self.may_skip(task_vars):
                raise
            self._lost = True
            cause = " ".join(str(error).split())
            return {"changed": False, KEY: {task_vars["inventory_hostname"]: cause}}

    def cleanup(self, force: bool = False) -> None:
        """Skip the cleanup of a lost host, which would reconnect if pipelining is off."""
        if not self._lost:
            super().cleanup(force)
