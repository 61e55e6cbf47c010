# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Mask a stack's Swarm secrets on the controller, because no manager reveals their values."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from ansible.errors import AnsibleError
from ansible.template import Templar
from ansible.utils.display import Display

from ...module_utils.model.redaction import HIDDEN, masked
from ...module_utils.rollout.task_logs import log_prefix
from ...module_utils.stackfile.objects import content_bytes


@dataclass
class SecretMask:
    """A function that takes the values of the variable `stack_secrets` out of a text."""

    templar: Templar
    variables: Mapping[str, Any]
    display: Display

    def __call__(self, line: str, truncated: bool = False) -> str:
        return HIDDEN if self._secrets is None else masked(line, self._secrets, truncated)

    @cached_property
    def _secrets(self) -> list[str] | None:
        """Return the values, or None if they cannot be read.

        They are read only when there is a text, because each may come from a password manager.
        """
        try:
            values = dict(self.templar.template(self.variables.get("stack_secrets", {}))).values()
            return [content_bytes(value).decode("utf-8", "replace") for value in values]
        except AnsibleError, TypeError, ValueError:
            self.display.warning("The task's log is hidden, because stack_secrets cannot be read.")
            return None


def with_masked_logs(result: Mapping[str, Any], mask: Callable[[str], str]) -> dict[str, Any]:
    """Return a result of stack_verdict with `mask` applied to the lines of its tasks' logs."""
    safe = dict(result)
    for name, service in result.get("services", {}).items():
        if lines := service.get("log_tail"):
            prefix, tail = log_prefix(name), [mask(line) for line in lines]
            replaced = {prefix + line: prefix + mask(line) for line in lines}
            safe["services"] = {**safe["services"], name: {**service, "log_tail": tail}}
            safe["report"] = [replaced.get(line, line) for line in safe["report"]]
    return safe
