# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Wrap every use of ansible-core that goes beyond its documented plugin API.

Any ansible-core release may change these. tests/unit/runtime/test_compat.py has their contracts.
"""

import copy
import gc
import inspect
import multiprocessing
import os
from collections.abc import Callable, Mapping, Set
from types import SimpleNamespace
from typing import Any

from ansible import constants, context
from ansible.module_utils._internal._secrets import _secret_masker
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import VaultLib, VaultSecretsContext
from ansible.playbook.play_context import PlayContext
from ansible.playbook.role_include import IncludeRole
from ansible.plugins.action import ActionBase
from ansible.plugins.loader import connection_loader
from ansible.utils.display import Display
from ansible.utils.vars import load_extra_vars


def cli_option(name: str) -> Any:
    """Return an ansible-playbook option by its parser name, such as `args`, or None."""
    return context.CLIARGS.get(name)


def extra_variables() -> dict[str, Any]:
    """Return the run's extra variables, unevaluated."""
    return dict(load_extra_vars(DataLoader()))


def controller_pid() -> int:
    """Return the pid of ansible-playbook. Call this in a task, which is a fork of it."""
    return os.getppid()


def run_passwords() -> dict[str, Any]:
    """Return the passwords that ansible-playbook has read at its start. Call this in a task.

    An action's own play context would have those that the inventory gives its host.
    """
    typed = vars(multiprocessing.current_process())["_play_context"]
    secrets = VaultSecretsContext.current().secrets
    vault = [(label, os.fsdecode(secret.bytes)) for label, secret in secrets]
    return {"ssh": typed.password, "become": typed.become_pass, "vault": vault}


def run_vault() -> VaultLib | None:
    """Return the vault with the passwords that ansible-playbook has read, if there are any."""
    secrets = getattr(VaultSecretsContext.current(optional=True), "secrets", None)
    return VaultLib(secrets) if secrets else None


def detach_display() -> None:
    """Let a process that outlives its task print by itself; a task prints through its parent."""
    Display()._final_q = None


def prepare_for_forks() -> None:
    """Do once in ansible-playbook what each of its forks would repeat."""
    # Seen with ansible-core 2.21: each skipped task inspects its stack, and the first inspection of
    # a process resolves the path of every loaded module.
    inspect.stack()
    # A fork's garbage collector would walk through all that is loaded, and so copy its memory.
    gc.freeze()


def is_rescued(task: Any) -> bool:
    """Whether a `rescue` runs when a task fails, which may read its result."""
    child, parent = task, task._parent
    while parent is not None:
        after = [*getattr(parent, "rescue", ()), *getattr(parent, "always", ())]
        if getattr(parent, "rescue", ()) and child._uuid not in {one._uuid for one in after}:
            return True
        child, parent = parent, parent._parent
    return False


def unmasked_result(result: Any) -> Mapping[str, Any]:
    """Return a callback's `result.result` with Ansible's secrets in it, still censored by no_log.

    Ansible masks every value of a vault in keys and numbers too, so a `1` there hides release 1.
    """
    unified = result._CallbackTaskResult__utr
    found: Mapping[str, Any] = unified.as_result_dict(
        for_callback=True, censor_callback_result=result.task.no_log or unified.no_log
    )
    return found


def unmask(values: Set[str]) -> None:
    """Make Ansible print these values instead of $REDACTED$ for the rest of the run.

    They stay in its list of known secrets, so reading a vault file again does not mask them anew.
    """
    with _secret_masker._lock:
        if _secret_masker._forms & values:
            _secret_masker._forms -= values
            _secret_masker._matcher = type(_secret_masker._matcher)()
            for form in _secret_masker._forms:
                _secret_masker._matcher.add(form)


def mask_only(hides: Callable[[str, int, int], bool]) -> None:
    """Make Ansible mask a secret only where `hides(text, start, end)` says so.

    Modules still get all secrets that their arguments have, and mask them in the nodes' journals.
    """

    def spans(text: str) -> list[tuple[int, int]]:
        return [span for span in _secret_masker._matcher.spans(text) if hides(text, *span)]

    view = copy.copy(_secret_masker)  # it shares the secrets and the lock
    vars(view).pop("mask_string", None)
    view._matcher = SimpleNamespace(spans=spans)
    vars(_secret_masker)["mask_string"] = view.mask_string


def role_call_variables(task: Any) -> Mapping[str, Any]:
    """Return the `vars` of the include, import or `roles` entry that loaded a task's role."""
    call = task
    while call is not None and not isinstance(call, IncludeRole):
        call = call._parent
    given: Mapping[str, Any] = (call or task._role).vars
    return given


def task_variables(task: Any, host: str) -> dict[str, Any]:
    """Return a task's variables on another host; `hostvars` lacks play and task variables."""
    manager = task.get_variable_manager()
    found: dict[str, Any] = manager.get_vars(
        play=task.get_play(), host=manager._inventory.get_host(host), task=task
    )
    return found


def shared_ssh_command(action: ActionBase, host: str) -> list[bytes]:
    """Return the ssh command of a task on another host, up to the remote command.

    It is empty unless the host has a shared SSH connection without a password.
    """
    variables = task_variables(action._task, host)
    templar = action._templar.copy_with_new_env(available_variables=variables)
    default = cli_option("connection") or constants.DEFAULT_TRANSPORT
    transport = templar.template(variables.get("ansible_connection", default))
    if transport not in ("ssh", "ansible.builtin.ssh") or action._play_context.password:
        return []
    connection = connection_loader.get("ssh", PlayContext())
    task_keys = {**action._task.dump_attrs(), "timeout": action._play_context.timeout}
    del task_keys["retries"]
    options = connection._resolve_option_variables(variables, templar)
    connection.set_options(task_keys=task_keys, var_options=options)
    if connection.get_option("password") or connection.get_option("private_key"):
        return []
    connection.host = connection.get_option("host")
    program = connection.get_option("ssh_executable")
    command: list[bytes] = connection._build_command(program, "ssh", connection.host)
    return command if getattr(connection, "_persistent", False) else []


def host_variables(hostvars: Any, host: str) -> dict[str, Any]:
    """Return `hostvars[host]`, unevaluated."""
    return dict(hostvars.raw_get(host) if hasattr(hostvars, "raw_get") else hostvars[host])
