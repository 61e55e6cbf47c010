# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The base class of the actions that contact no host."""

from abc import abstractmethod
from typing import Any, ClassVar

from ansible.plugins.action import ActionBase


class ControllerAction(ActionBase):
    """Validates the task's arguments against `spec`, and passes them to `work`."""

    _requires_connection = False
    spec: dict[str, Any]
    constraints: ClassVar[dict[str, Any]] = {}  # between the arguments, such as required_by

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        super().run(tmp, task_vars)
        _validation, args = self.validate_argument_spec(argument_spec=self.spec, **self.constraints)
        return self.work(args, task_vars or {})

    @abstractmethod
    def work(self, args: dict[str, Any], task_vars: dict[str, Any], /) -> dict[str, Any]:
        """Return the task's result."""
