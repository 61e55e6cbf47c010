# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the private actions of the role stack share: its variables, and the call to the manager."""

from __future__ import annotations

from abc import abstractmethod
from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.action import ActionBase

from ..module_utils.release.release_plan import ReleasePlan


class StackAction(ActionBase):
    """Reads a variable only when it is needed: each may cost lookups, and a no-op run needs few."""

    variables: dict[str, Any]

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        super().run(tmp, task_vars)
        self.variables = task_vars or {}
        return self.work()

    @abstractmethod
    def work(self) -> dict[str, Any]:
        """The task's result."""

    def given(self, name: str) -> Any:
        """The role's input stack_NAME."""
        if f"stack_{name}" not in self.variables:
            raise AnsibleActionFail(f"The role stack needs the variable stack_{name}.")
        return self._templar.template(self.variables[f"stack_{name}"])

    def flag(self, name: str) -> bool:
        return bool(boolean(self.given(name)))

    def number(self, name: str) -> int:
        try:
            return int(self.given(name))
        except (TypeError, ValueError):
            raise AnsibleActionFail(f"stack_{name} must be a whole number.") from None

    def registered(self, name: str) -> dict[str, Any]:
        """An earlier task's result; empty if there is none."""
        return dict(self._templar.template(self.variables.get(name) or {}))

    def planned(self) -> tuple[ReleasePlan, dict[str, Any]]:
        """The plan, and all of `stack_plan`."""
        compared = self.registered("stack_plan")
        return ReleasePlan(**compared["work"]), compared

    def call(self, call: Mapping[str, Any]) -> dict[str, Any]:
        """Run the module. Its arguments stay out of the host's journal: they hold passwords."""
        unlogged = {**self.variables, "ansible_no_target_syslog": True}
        args = {**self._task.args, "call": call}
        return dict(self._execute_module(module_args=args, task_vars=unlogged))
