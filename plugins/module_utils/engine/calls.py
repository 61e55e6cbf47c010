# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Turn typed functions into a module. A task names one as `call`, and gives its `arguments`."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any, TypeVar

from ansible.module_utils.basic import AnsibleModule

from . import progress
from .client import ENGINE_OPTIONS, Engine, EngineError
from .signatures import CallError, Function, invoke

F = TypeVar("F", bound=Function)
OPTIONS: dict[str, Any] = {
    "call": {"type": "str", "required": True},
    "arguments": {"type": "dict", "default": {}},
    "lock_owner": {"type": "dict"},
    **ENGINE_OPTIONS,
}


@dataclass(frozen=True)
class Changed:
    changed: bool


@dataclass(frozen=True)
class Report:
    """A result whose lines the module's action may print."""

    changed: bool
    lines: list[str]


@dataclass(frozen=True)
class Call:
    function: Function
    supports_check_mode: bool
    errors: tuple[type[Exception], ...]
    failure: str


class QuietModule(AnsibleModule):
    """Keeps the arguments out of the host's journal: Ansible does not know which are secret."""

    def log(self, msg: str, log_args: Any = None) -> None:
        """Write nothing."""


def with_arguments(options: Mapping[str, Any], **more: object) -> dict[str, Any]:
    """Return a task's options with further arguments, which its action has computed."""
    return {**options, "arguments": {**options.get("arguments", {}), **more}}


class Calls:
    """The functions of one module.

    Before its `*`, a function may take `engine`, `check_mode`, `lock_owner` and `module`.
    """

    def __init__(self) -> None:
        self.by_name: dict[str, Call] = {}

    def add(
        self,
        supports_check_mode: bool = False,
        errors: tuple[type[Exception], ...] = (EngineError,),
        failure: str = "{error}",
    ) -> Callable[[F], F]:
        """Return a decorator. `failure` words the `errors`, and may name required arguments."""

        def register(function: F) -> F:
            self.by_name[function.__name__] = Call(function, supports_check_mode, errors, failure)
            return function

        return register

    def serve(self) -> None:
        """Run the task's call, and end the process with its result."""
        module = QuietModule(argument_spec=OPTIONS, supports_check_mode=True)
        # Ansible can repeat the remaining parameters in the result.
        name, arguments = module.params["call"], module.params.pop("arguments")
        if name not in self.by_name:
            module.fail_json(msg=f"{name} is none of the calls {', '.join(self.by_name)}")
        call = self.by_name[name]
        if module.check_mode and not call.supports_check_mode:
            module.exit_json(changed=False, skipped=True, msg=f"a dry run skips {name}")
        provided: dict[str, Callable[[], object]] = {
            "engine": lambda: Engine(module.params["docker_host"]),
            "check_mode": lambda: module.check_mode,
            "lock_owner": lambda: module.params["lock_owner"],
            "module": lambda: module,
        }
        try:
            module.exit_json(**invoke(call.function, provided, arguments), **progress.unsent())
        except CallError as error:
            module.fail_json(msg=str(error), **error.result)
        except call.errors as error:
            module.fail_json(msg=call.failure.format_map({**arguments, "error": error}))
