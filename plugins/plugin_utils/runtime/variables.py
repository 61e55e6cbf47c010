# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ansible's variables as a mapping for typed code."""

from collections import ChainMap
from collections.abc import Iterator, Mapping
from typing import Any

from ansible.errors import AnsibleOptionsError, AnsibleUndefinedVariable
from ansible.template import Templar

from ...module_utils.model.addresses import HOST_INFO
from ...module_utils.preflight.variables import is_result
from .. import _compat

# Large, and without templates: evaluating them would only copy them.
PLAIN = ("groups", "hostvars")


def node_facts(hostvars: Any, name: str) -> Mapping[str, Any]:
    """Return a node's facts, if it has any. Reading them through `hostvars` would copy them all."""
    facts = _compat.host_variables(hostvars, name).get(HOST_INFO) if name in hostvars else None
    return (hostvars[name][HOST_INFO] if isinstance(facts, str) else facts) or {}


def facts_of_nodes(variables: Mapping[str, Any]) -> list[Mapping[str, Any]]:
    """Return the facts of the managers and workers.

    The group `all` also has a host for each of several stacks. Its facts are a template, which
    `hostvars` cannot evaluate.
    """
    groups = variables.get("groups") or {}
    nodes = [*groups.get("managers", ()), *groups.get("workers", ())]
    return [node_facts(variables["hostvars"], name) for name in nodes]


class NodeVariables(dict[str, Mapping[str, Any]]):
    """Stands for `hostvars[name]`. It gathers a node's variables once, and copies no facts."""

    def __init__(self, hostvars: Any) -> None:
        self._hostvars = hostvars

    def __missing__(self, name: str) -> Mapping[str, Any]:
        facts = node_facts(self._hostvars, name)
        self[name] = ChainMap({HOST_INFO: facts} if facts else {}, self._hostvars[name])
        return self[name]


class Variables(Mapping[str, Any]):
    """Evaluates each variable when it is first read, so that no unread secret is created.

    As with the filter `default`, a template of an undefined variable counts as absent. Within a
    list or a dictionary it raises AnsibleOptionsError.
    """

    def __init__(self, templar: Templar, raw: Mapping[str, Any]) -> None:
        self.raw = dict(raw)
        self.templar = templar.copy_with_new_env(available_variables=self.raw)
        self._values: dict[str, Any] = {}
        self._hosts: dict[str, Variables] = {}

    def __getitem__(self, name: str) -> Any:
        if name not in self._values:
            try:
                self._values[name] = self.strictly(name)
            except AnsibleUndefinedVariable as problem:
                if isinstance(self.raw[name], str):
                    raise KeyError(name) from None
                text = f"{name}: it cannot be evaluated: {problem.message.rstrip('.')}."
                raise AnsibleOptionsError(f"{text} Correct it, or define what it needs.") from None
        return self._values[name]

    def __iter__(self) -> Iterator[str]:
        return iter(self.raw)

    def __len__(self) -> int:
        return len(self.raw)

    def strictly(self, name: str) -> Any:
        """Evaluate a variable. Raises KeyError if it is unset, and AnsibleUndefinedVariable."""
        value = self.raw[name]
        if name in PLAIN or (is_result(name) and not isinstance(value, str)):
            return value
        return self.templar.template(value)

    def beside(self, **more: Any) -> Variables:
        """Return a copy with additional variables."""
        other = Variables(self.templar, {**self.raw, **more})
        other._hosts = self._hosts
        return other

    def of_host(self, name: str) -> Variables:
        """Return the variables of a host of the inventory, without those of the play."""
        if name not in self._hosts:
            hostvars = self.raw["hostvars"]
            own = _compat.host_variables(hostvars, name)
            self._hosts[name] = Variables(self.templar, {**own, "hostvars": hostvars})
        return self._hosts[name]
