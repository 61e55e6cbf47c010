#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _containers
short_description: "[PRIVATE] Logs, resource use and commands of this node's containers"
description:
  - Does for a playbook what the command C(monsterstack) does through SSH, with the same code.
    Needs no manager.
extends_documentation_fragment:
  - monsterstack.swarm.private
options:
  operation:
    description: V(find) returns a service's running C(container), in which V(exec) runs a command.
    type: str
    choices: [logs, stats, find, exec]
    required: true
  stack: {description: Name of the stack., type: str, default: ""}
  service: {description: Short name of one service., type: str, default: ""}
  node: {description: This node's name in the log's lines., type: str, default: ""}
  since: {description: How far back to read the logs., type: str}
  grep: {description: Text that a line must have., type: str, default: ""}
  lines: {description: How many of the newest lines to return., type: int, default: 200}
  container: {description: ID of the command's container., type: str}
  command: {description: Text for the container's shell., type: str}
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.diagnostics import containers, logs, stats
from ..module_utils.diagnostics.node_program import Frame
from ..module_utils.diagnostics.node_session import LocalSession, OperationError
from ..module_utils.stackfile.compose_values import ComposeError, seconds

LOG_SECONDS = 60
MANAGER_SECONDS = 5  # a manager without a quorum would respond only after 20


def read_logs(params: Mapping[str, Any]) -> dict[str, Any]:
    since = seconds(params["since"], "since") if params["since"] else None
    selection = logs.Selection(params["service"], params["grep"], params["lines"], since)
    notes: list[str] = []
    reader = logs.Reader(params["stack"], params["node"], selection, notes.append)

    def lines() -> Iterator[logs.Line]:
        try:
            for _container, line in reader.history(LocalSession(LOG_SECONDS)):
                yield line
        except TimeoutError:
            notes.append(
                f"{params['node']}: the logs were not fully read in {LOG_SECONDS} s, and newer "
                "lines may be missing. Shorten the period with -e since=10m."
            )

    newest = logs.newest(lines(), selection.count)
    return {"lines": newest, "notes": notes, **_presence(bool(reader.tasks))}


def read_stats(params: Mapping[str, Any]) -> dict[str, Any]:
    tasks = stats.sample(LocalSession(), params["stack"], params["service"])
    return {"tasks": tasks, **_presence(bool(tasks))}


def _presence(has_containers: bool) -> dict[str, Any]:
    """Without a container, add the `known` services by stack, to tell whether a name is wrong."""
    services: list[dict[str, Any]] = []
    if not has_containers:
        with suppress(OperationError, TimeoutError):
            services = LocalSession(MANAGER_SECONDS).get("/services") or []
        labelled = {"label": [containers.SERVICE_LABEL]}
        for listed in LocalSession().get("/containers/json", all=True, filters=labelled):
            labels = listed["Labels"]
            services.append({"Spec": {"Name": labels[containers.SERVICE_LABEL], "Labels": labels}})
    known = {stack: list(names) for stack, names in containers.by_stack(services).items()}
    return {"has_containers": has_containers, "known": known}


def find(params: Mapping[str, Any]) -> dict[str, Any]:
    stack, service = params["stack"], params["service"]
    running = LocalSession().get("/containers/json", filters=containers.filters(stack, service))
    if chosen := containers.healthiest(running, f"{stack}_{service}"):
        return {"container": chosen["Id"], "name": chosen["Names"][0].lstrip("/")}
    return {}


def execute(params: Mapping[str, Any]) -> dict[str, Any]:
    command = ["sh", "-c", params["command"]]
    settings = {"Cmd": command, "Tty": False, "AttachStdout": True, "AttachStderr": True}
    session = LocalSession()
    session.request("execute", container=params["container"], settings=settings)
    received = {kind: bytearray() for kind in Frame}
    for kind, data in session.frames():
        received[kind] += data
    lines = []
    for stream in (Frame.STDOUT, Frame.STDERR):
        # Ansible rejects a result that is not UTF-8.
        lines += received[stream].decode(errors="ignore").splitlines()
    return {"changed": True, "lines": lines, "code": int(received[Frame.RESULT])}


OPERATIONS = {"logs": read_logs, "stats": read_stats, "find": find, "exec": execute}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "operation": {"type": "str", "choices": list(OPERATIONS), "required": True},
            "stack": {"type": "str", "default": ""},
            "service": {"type": "str", "default": ""},
            "node": {"type": "str", "default": ""},
            "since": {"type": "str"},
            "grep": {"type": "str", "default": ""},
            "lines": {"type": "int", "default": 200},
            "container": {"type": "str"},
            "command": {"type": "str"},
        },
        supports_check_mode=True,
    )
    operation = module.params["operation"]
    if operation == "exec" and module.check_mode:
        module.exit_json(changed=False, skipped=True, msg="A dry run runs no command.")
    try:
        result = OPERATIONS[operation](module.params)
    except (OperationError, ComposeError) as problem:
        module.fail_json(msg=str(problem))
    module.exit_json(**{"changed": False, **result})


if __name__ == "__main__":
    main()
