# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The base class of the actions _release_plan, _release_step and _release_finish."""

import os
from abc import abstractmethod
from collections.abc import Mapping
from typing import Any

from ansible.plugins.action import ActionBase

from ..output import progress
from ..runtime import node_cache


class StackAction(ActionBase):
    """Decides on the controller, and calls its module on the manager only if it has work there."""

    variables: dict[str, Any]

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        super().run(tmp, task_vars)
        self.variables = task_vars or {}
        # The task has a process of its own, whose messages name nodes as the inventory does.
        os.environ.update(progress.node_names(self.variables))
        return self.work()

    @abstractmethod
    def work(self) -> dict[str, Any]:
        """Return the task's result."""

    def registered(self, name: str) -> Mapping[str, Any]:
        """Return a result of the role, or {}. A result has no templates, so it is not evaluated."""
        return self.variables.get(name) or {}

    def call(self, module: str | None = None, **args: Any) -> dict[str, Any]:
        """Run the task's module, or `module`. The arguments hold passwords and are not logged."""
        node_cache.use(self)
        unlogged = {**self.variables, "ansible_no_target_syslog": True}
        if "docker_host" in self._task.args:
            args["docker_host"] = self._task.args["docker_host"]
        return dict(self._execute_module(module, module_args=args, task_vars=unlogged))
