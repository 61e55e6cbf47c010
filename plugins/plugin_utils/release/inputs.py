# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The adapter from the public inputs stack_NAME of the role stack to StackConfig."""

from collections.abc import Callable, Mapping
from dataclasses import MISSING, fields
from functools import cached_property
from typing import Any, Self

from ansible.errors import AnsibleActionFail
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.template import Templar, trust_as_template

from ...module_utils.model.codec import decode
from ...module_utils.release.config import StackConfig
from ..runtime.variables import Variables

PREFIX = "stack_"
RESOLVED = "stack_resolved_config"


class RoleInputs:
    """Evaluates the role's inputs when they are read, because each may cost lookups.

    A field of stack_resolved_config replaces the variable of its name, also within templates.
    """

    def __init__(self, templar: Templar, resolved: Mapping[str, Any] | None = None) -> None:
        variables = templar.available_variables
        self._fields = resolved or templar.template(variables.get(RESOLVED, {}))
        self._resolved = {PREFIX + name: value for name, value in self._fields.items()}
        self.variables = {**variables, **self._resolved}
        self.values = Variables(templar, self.variables)
        self._templar = self.values.templar

    def with_fields(self, **changed: Any) -> Self:
        """Return the inputs with other values for these fields of StackConfig."""
        other = type(self)(self._templar, {**self._fields, **changed})
        if "secrets" in vars(self):
            other.secrets = self.secrets
        return other

    @cached_property
    def config(self) -> StackConfig:
        readers: dict[str, Callable[[str], object]] = {"bool": self.flag, "int": self.number}
        values = {}
        for field in fields(StackConfig):
            is_required = field.default is MISSING and field.default_factory is MISSING
            if is_required or PREFIX + field.name in self.variables:
                read = readers.get(str(field.type))
                values[field.name] = read(field.name) if read else self.value(field.name)
        return decode(StackConfig, values)

    @cached_property
    def secrets(self) -> dict[str, Any]:
        """The values of the secrets, read once: each may come from a password manager."""
        return dict(self.value("secrets"))

    def value(self, name: str) -> Any:
        """Return the input stack_NAME. Raises AnsibleActionFail if it is not defined."""
        variable = PREFIX + name
        if variable in self._resolved:
            return self._resolved[variable]
        if variable not in self.variables:
            raise AnsibleActionFail(f"The role stack needs the variable {variable}.")
        return self._templar.template(self.variables[variable])

    def flag(self, name: str) -> bool:
        return bool(boolean(self.value(name)))

    def number(self, name: str) -> int:
        try:
            return int(self.value(name))
        except TypeError, ValueError:
            raise AnsibleActionFail(f"{PREFIX}{name} must be a whole number.") from None

    def evaluate(self, expression: str, **variables: Any) -> Any:
        """Evaluate a constant Jinja expression, which sees the inputs and `variables`."""
        trusted = trust_as_template(expression)
        return self._templar.evaluate_expression(trusted, local_variables=variables)
