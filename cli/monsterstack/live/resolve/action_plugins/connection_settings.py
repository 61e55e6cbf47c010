"""Write a host's evaluated connection settings to the command's pipe. No host is contacted."""

from __future__ import annotations

import json
import os
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ansible_collections.monsterstack.swarm.plugins.module_utils.checks import stacks

SSH_OPTIONS = (
    "host", "port", "remote_user", "password", "private_key_file", "host_key_checking", "timeout",
    "ssh_executable", "ssh_args", "ssh_common_args", "ssh_extra_args", "control_path_dir",
)  # fmt: skip
SUDO_OPTIONS = ("become_exe", "become_flags", "become_user", "become_pass")


class ActionModule(ActionBase):
    def run(self, _tmp: None = None, task_vars: Any = None) -> dict[str, Any]:
        connection, become, args = self._connection, self._connection.become, self._task.args
        if connection.transport not in ("ssh", "local") or (become and become.name != "sudo"):
            raise AnsibleActionFail(
                "This command supports only the connections ssh and local, and only sudo."
            )
        ssh_options = SSH_OPTIONS if connection.transport == "ssh" else ()
        listed = [stack.name for stack in stacks.read_stacks(args["stacks"])[0]]
        settings = {
            "stacks": stacks.without_edge(listed) or [args["stack"]],
            "host": {
                "name": task_vars["inventory_hostname"],
                "is_manager": "managers" in task_vars["group_names"],
                "python": "python3" if args["python"].startswith("auto") else args["python"],
                "ssh": {name: connection.get_option(name) for name in ssh_options},
                "sudo": {name: become.get_option(name) for name in SUDO_OPTIONS if become},
            },
        }
        with open(int(os.environ["MONSTERSTACK_SETTINGS_FD"]), "w", closefd=False) as pipe:
            # A password from a file or a prompt may be bytes.
            print(json.dumps(settings, default=os.fsdecode), file=pipe)
        return {"changed": False}
