#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _containers
short_description: "[PRIVATE] Logs, resource use and commands of this node's containers"
description:
  - Does for a playbook what the command C(monsterstack) does through SSH, with the same code.
  - Needs no manager.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass

from ..module_utils.diagnostics import containers, logs, stats
from ..module_utils.diagnostics.node_program import Frame
from ..module_utils.diagnostics.node_session import LocalSession, OperationError
from ..module_utils.engine.calls import Calls
from ..module_utils.model.api import Api
from ..module_utils.stackfile.compose_values import ComposeError, seconds

LOG_SECONDS = 60
MANAGER_SECONDS = 5  # a manager without a quorum would respond only after 20

calls = Calls()


@dataclass(frozen=True)
class Found:
    container: str
    name: str


@dataclass(frozen=True)
class Executed:
    changed: bool
    lines: list[str]
    code: int


@calls.add(supports_check_mode=True, errors=(OperationError, ComposeError))
def read_logs(
    *,
    node: str,
    stack: str,
    service: str = "",
    since: str | None = None,
    grep: str = "",
    lines: int = 200,
) -> Mapping[str, object]:
    """Return the newest `lines` of the logs that contain `grep`, labelled with `node`."""
    selection = logs.Selection(service, grep, lines, seconds(since, "since") if since else None)
    notes: list[str] = []
    reader = logs.Reader(stack, node, selection, notes.append)

    def history() -> Iterator[logs.Line]:
        try:
            for _container, line in reader.history(LocalSession(LOG_SECONDS)):
                yield line
        except TimeoutError:
            notes.append(
                f"{node}: the logs were not fully read in {LOG_SECONDS} s, and newer "
                "lines may be missing. Shorten the period with -e since=10m."
            )

    newest = logs.newest(history(), selection.count)
    return {"lines": newest, "notes": notes, **_presence(bool(reader.tasks))}


@calls.add(supports_check_mode=True, errors=(OperationError,))
def read_stats(*, stack: str = "", service: str = "") -> Mapping[str, object]:
    tasks = stats.sample(LocalSession(), stack, service)
    return {"tasks": tasks, **_presence(bool(tasks))}


def _presence(has_containers: bool) -> Mapping[str, object]:
    """Without a container, add the `known` services by stack, to tell whether a name is wrong."""
    services: list[Api] = []
    if not has_containers:
        with suppress(OperationError, TimeoutError):
            services = LocalSession(MANAGER_SECONDS).get("/services") or []
        labelled = {"label": [containers.SERVICE_LABEL]}
        for listed in LocalSession().get("/containers/json", all=True, filters=labelled):
            labels = listed["Labels"]
            services.append({"Spec": {"Name": labels[containers.SERVICE_LABEL], "Labels": labels}})
    known = {stack: list(names) for stack, names in containers.by_stack(services).items()}
    return {"has_containers": has_containers, "known": known}


@calls.add(supports_check_mode=True, errors=(OperationError,))
def find(*, stack: str, service: str) -> Found | None:
    running = LocalSession().get("/containers/json", filters=containers.filters(stack, service))
    if chosen := containers.healthiest(running, f"{stack}_{service}"):
        return Found(chosen["Id"], chosen["Names"][0].lstrip("/"))
    return None


@calls.add(errors=(OperationError,))
def execute(*, container: str, command: str) -> Executed:
    words = ["sh", "-c", command]
    settings = {"Cmd": words, "Tty": False, "AttachStdout": True, "AttachStderr": True}
    session = LocalSession()
    session.request("execute", container=container, settings=settings)
    received = {kind: bytearray() for kind in Frame}
    for kind, data in session.frames():
        received[kind] += data
    lines = []
    for stream in (Frame.STDOUT, Frame.STDERR):
        # Ansible rejects a result that is not UTF-8.
        lines += received[stream].decode(errors="ignore").splitlines()
    return Executed(True, lines, int(received[Frame.RESULT]))


main = calls.serve

if __name__ == "__main__":
    main()
