# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Adapters on the controller for the deprecated names that docs/upgrading.md lists."""

from __future__ import annotations

from collections import ChainMap
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

from ansible.module_utils.datatag import deprecate_value, deprecator_from_collection_name
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display

from ...module_utils.model.addresses import HOST_INFO
from ...module_utils.model.deprecation import COLLECTION, REMOVAL

HELP = "docs/upgrading.md of monsterstack.swarm lists the replacements."
# Ansible cannot tell the collection of code in plugin_utils.
OURS = deprecator_from_collection_name(COLLECTION)
# The former default of the option info_variable.
OLD_HOST_INFO = "__host_info"


def notice(what: str) -> None:
    """Print that `what` is deprecated."""
    Display().deprecated(f"{what} is deprecated.", version=REMOVAL, deprecator=OURS, help_text=HELP)


def announcing(name: str, function: Callable[..., Any]) -> Callable[..., Any]:
    """Wrap a filter so that it prints its deprecation notice when it is used.

    With a deprecation in meta/runtime.yml, Ansible prints it as soon as any filter of the
    collection is used, so in every run.
    """

    def announced(*args: Any, **kwargs: Any) -> Any:
        notice(f"The filter {name}")
        return function(*args, **kwargs)

    return announced


def options(action: ActionBase, *names: str) -> bool:
    """Print a notice for each of these options that is set, and return whether any is."""
    given = [name for name in names if name in action._task.args]
    for name in given:
        notice(f"The option {name} of {action._task.action}")
    return bool(given)


def value(content: Any, what: str) -> Any:
    """Wrap a result so that it prints a deprecation notice when a template reads it."""
    return deprecate_value(
        content,
        f"The result {what} is deprecated.",
        version=REMOVAL,
        deprecator=OURS,
        help_text=HELP,
    )


def tolerates_failure(action: ActionBase) -> bool:
    """Whether the play may go on after this task fails, and then read its result."""
    return bool(action._task.ignore_errors or action._task.failed_when)


class Registered(Mapping[str, Mapping[str, Any]]):
    """`hostvars` in which results that were registered under other names have today's names.

    `others` is {today's name: the caller's name, or None}. Hosts are read on demand, because
    Ansible collects a host's variables anew for each access. `used` becomes true once a host's
    variables needed another name.
    """

    def __init__(
        self,
        hostvars: Mapping[str, Mapping[str, Any]],
        info_variable: str | None,
        others: Mapping[str, str | None] | None = None,
    ) -> None:
        self._hostvars, self.used = hostvars, False
        names = {HOST_INFO: info_variable, **(others or {})}
        self._names = {new: old for new, old in names.items() if old}

    def __getitem__(self, host: str) -> Mapping[str, Any]:
        variables: Any = self._hostvars[host]
        names = self._names
        if HOST_INFO not in names and HOST_INFO not in variables and OLD_HOST_INFO in variables:
            notice(f"Registering host_info as {OLD_HOST_INFO} instead of {HOST_INFO}")
            names = {**names, HOST_INFO: OLD_HOST_INFO}
        self.used |= bool(names)
        renamed = {new: variables.get(old) for new, old in names.items()}
        return ChainMap(renamed, variables) if renamed else variables

    def __iter__(self) -> Iterator[str]:
        return iter(self._hostvars)

    def __len__(self) -> int:
        return len(self._hostvars)


def with_host_info(
    task_vars: Mapping[str, Any] | None, info_variable: str | None
) -> dict[str, Any]:
    """Return a task's variables, whose `hostvars` follow the option info_variable."""
    given = task_vars or {}
    return {**given, "hostvars": Registered(given.get("hostvars", {}), info_variable)}


def for_filter(
    name: str, hostvars: Mapping[str, Mapping[str, Any]], info_variable: str | None
) -> Registered:
    """Return the `hostvars` of the filter of that name, following its option info_variable."""
    if info_variable:
        notice(f"The option info_variable of {name}")
    return Registered(hostvars, info_variable)


def with_old_keys(findings: Sequence[Mapping[str, str]]) -> list[dict[str, Any]]:
    """Return stack_lint's findings, with `level` and `problem` beside `severity` and `what`."""
    return [
        {
            **finding,
            "level": value(finding["severity"], "findings[].level of stack_lint"),
            "problem": value(finding["what"], "findings[].problem of stack_lint"),
        }
        for finding in findings
    ]
