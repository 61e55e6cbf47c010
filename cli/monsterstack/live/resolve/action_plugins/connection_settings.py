"""Write a host's evaluated connection settings to the command's pipe. No host is contacted."""

import json
import os
import re
from collections.abc import Collection, Mapping
from typing import Any

from ansible.errors import AnsibleActionFail, AnsibleError
from ansible.plugins.action import ActionBase

from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight import stacks

SSH_OPTIONS = (
    "host", "port", "remote_user", "password", "private_key_file", "host_key_checking", "timeout",
    "ssh_executable", "ssh_args", "ssh_common_args", "ssh_extra_args", "control_path_dir",
)  # fmt: skip
SUDO_OPTIONS = ("become_exe", "become_flags", "become_user", "become_pass")
# The variables from which the settings are evaluated.
SETTING = re.compile(
    r"stacks?$|swarm_advertise_address$"
    r"|ansible_(ssh_|become|sudo|host|port|user|password|private_key|connection|timeout"
    r"|control_path|python_interpreter)"
)
STATUS_SETTING = re.compile(
    r"edge_(env|certificates|ca_key|ca_certificate)$|credentials_dir$|volume_backup_repository$"
    r"|node_labels$|docker_engine_security_updates$"
)
# A lookup other than `env`, or access to variables whose names the template does not show.
OPAQUE = re.compile(
    r"""\b(lookup|query|q)\s*\((?!\s*["'](ansible\.builtin\.)?env["'])|\b(hostvars|vars)\b"""
)


def is_static(
    variables: Mapping[str, Any], encrypted: Collection[str], names: re.Pattern[str] = SETTING
) -> bool:
    """Return whether the settings, and all variables that they name, need no vault or lookup."""
    used = set(filter(names.match, variables))
    pending = [variables[name] for name in used]
    while pending:
        value = pending.pop()
        if isinstance(value, Mapping | list):
            pending += value.values() if isinstance(value, Mapping) else value
        elif not isinstance(value, str | int | float | None):  # such as a value with !vault
            return False
        elif isinstance(value, str) and "{" in value:
            if OPAQUE.search(value):
                return False
            named = {word for word in re.findall(r"\w+", value) if word in variables} - used
            used |= named
            pending += [variables[name] for name in named]
    return used.isdisjoint(encrypted)


class ActionModule(ActionBase):
    def run(self, _tmp: None = None, task_vars: Any = None) -> dict[str, Any]:
        connection, become, args = self._connection, self._connection.become, self._task.args
        if connection.transport not in ("ssh", "local") or (become and become.name != "sudo"):
            raise AnsibleActionFail(
                "This command supports only the connections ssh and local, and only sudo."
            )
        ssh_options = SSH_OPTIONS if connection.transport == "ssh" else ()
        listed = [stack.name for stack in stacks.read_stacks(args["stacks"])[0]]
        settings: dict[str, Any] = {
            "listed": listed,
            "stacks": stacks.without_edge(listed) or [args["stack"]],
            "is_static": self._is_static(task_vars),
            "host": {
                "name": task_vars["inventory_hostname"],
                "is_manager": "managers" in task_vars["group_names"],
                "python": "python3" if args["python"].startswith("auto") else args["python"],
                "ssh": {name: connection.get_option(name) for name in ssh_options},
                "sudo": {name: become.get_option(name) for name in SUDO_OPTIONS if become},
                "advertised": str(args["advertised"] or ""),
            },
        }
        if status := args["status"]:
            settings["status"], file = status, status.pop("ca_file")
            if is_static(task_vars, (), STATUS_SETTING):  # no secret is among these values
                changed = os.stat(file).st_ctime_ns if os.path.exists(file) else 0
                settings["status_files"] = {file: changed}
        with open(int(os.environ["MONSTERSTACK_SETTINGS_FD"]), "w", closefd=False) as pipe:
            # A password from a file or a prompt may be bytes.
            print(json.dumps(settings, default=os.fsdecode), file=pipe)
        return {"changed": False}

    def _is_static(self, variables: Mapping[str, Any]) -> bool:
        files = json.loads(os.environ["MONSTERSTACK_VAULT_FILES"])
        try:
            encrypted = {name for file in files for name in self._loader.load_from_file(file) or ()}
        except AnsibleError:  # the vault of other hosts may have another password
            return False
        return is_static(variables, encrypted)
