"""`status`, `releases` and `logs` without Ansible: the playbooks' modules, and their reports.

Whatever is unusual is left to the playbook, which can prompt, mask and explain.
"""

import contextlib
import os
import re
import sys
import threading
import time
from collections.abc import Callable
from concurrent.futures import Future
from dataclasses import replace
from pathlib import Path
from typing import Any

import click

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.containers import (
    filters,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics.node_session import (
    target,
)

from ..collection import BUNDLED
from ..project import Project
from ..request import Request
from . import inventory, modules, vault_values
from .inventory import Inventory
from .ssh import Host, LateError, NodeError, Session
from .terminal import spawn

NO_PROMPT = modules.ROOT / "plugins/plugin_utils/runtime/no-prompt"
USUAL_OPTIONS = {"-i", "-u", "--private-key"}
USUAL_VALUES = {"stack", "service", "since", "grep", "lines"}
PROMPTING = ("ask_pass", "ask_vault_pass", "vault_identity_list")
# The messages of ssh for a host that Ansible could not reach either.
UNREACHABLE = re.compile("connect to host|No route to host|connect failed")

# A node's results by module.
type Results = dict[str, dict[str, Any]]


class UnusualError(Exception):
    """The playbook must run instead."""


def serve(request: Request, project: Project) -> None:
    """Print the report and exit, or return without any output."""
    callback = project.setting("stdout_callback")
    if (
        request.verbosity
        or request.dry_run
        or not request.values.keys() <= USUAL_VALUES
        or not dict(request.access.given).keys() <= USUAL_OPTIONS
        or any(map(project.setting, PROMPTING))
        or callback not in ("", "monsterstack.swarm.concise")
        or project.collections != BUNDLED
        or (vaults := inventory.vault_files(project, request.access)) is None
    ):
        return
    here = Path.cwd()
    try:
        sys.exit(Run(request, project).report(vaults))
    except UnusualError, click.ClickException, OSError:
        os.chdir(here)


def _started[T](work: Callable[..., T], *arguments: object) -> Future[T]:
    """Start work in a thread that, unlike an executor's, does not outlast Ctrl-C."""
    future: Future[T] = Future()

    def run() -> None:
        try:
            future.set_result(work(*arguments))
        except Exception as problem:
            future.set_exception(problem)

    spawn(run)
    return future


def _read_releases(host: Host, stack: str) -> dict[str, Any]:
    """Return the part of _swarm_info's result that lists the releases, which needs no module."""
    with contextlib.closing(Session(host)) as session:
        targets = [target(path, filters=filters(stack)) for path in ("/services", "/configs")]
        services, configs = session.call("get", targets=targets)
    # By now, the main thread has imported these.
    from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import status
    from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import schedule

    return {
        "answers": True,
        "nodes": [],
        "services": [status.summarise_service(one) for one in services if not schedule.is_run(one)],
        "releases": status.summarise_releases(configs),
    }


class Run:
    """One run in a playbook's place. Raises UnusualError."""

    def __init__(self, request: Request, project: Project) -> None:
        self._began, self._request, self._project = time.time(), request, project
        self._name = request.command.name
        self._inventory = Inventory.load(project, request.access, self._name == "status")
        self._stack = self._chosen_stack()
        self._left_out: dict[str, str] = {}
        self._reads_backups = threading.Lock()
        os.chdir(project.root)  # relative paths in the SSH settings start there

    def _chosen_stack(self) -> str:
        stack, usual = self._request.values.get("stack"), self._inventory.stacks
        is_clear = stack in self._inventory.listed if stack else len(usual) == 1
        if not (is_clear or self._name == "status"):
            raise UnusualError
        return stack or usual[0]

    def report(self, vaults: list[Path]) -> int:
        """Return the exit code."""
        hosts = [replace(host, askpass=str(NO_PROMPT)) for host in self._inventory.hosts]
        pending = {host.name: _started(self._read, host) for host in hosts}
        decrypting = _started(vault_values.read, self._project, vaults, self._inventory.cache)
        from .report_output import Output  # this takes its time while the nodes work

        results = {name: future.result() for name, future in pending.items()}
        if (secrets := decrypting.result()) is None:
            raise UnusualError
        secrets |= {text for host in hosts for text in (host.ssh_password, host.sudo_password)}
        output = Output(self._request, self._inventory, self._stack, results, self._left_out)
        if any(secret in output.text for secret in secrets if secret):
            raise UnusualError
        return output.print(self._began)

    def _read(self, host: Host) -> Results:
        """Run the modules that the playbook runs on this node."""
        results: Results = {}
        reads = self._inventory.status.get(host.name)

        def run(module: str, **arguments: object) -> dict[str, Any]:
            results[module] = modules.run(host, module, **arguments)
            if results[module].get("failed"):
                raise UnusualError
            return results[module]

        try:
            if self._name == "logs":
                values = {**self._request.values, "stack": self._stack}
                count = int(values.pop("lines", self._request.command.variables["lines"].usual))
                selection = {**values, "node": host.name, "lines": count}
                run("_containers", call="read_logs", arguments=selection)
            elif self._name == "releases" and host.is_manager:
                results["_swarm_info"] = _read_releases(host, self._stack)
            elif self._name == "status" and reads:
                if host.is_manager:
                    wanted = {"drift": True, "routes": {"ca": reads.ca}}
                    answers = run("_swarm_info", call="read", arguments=wanted)["answers"]
                    if answers and reads.has_backups and self._reads_backups.acquire(False):
                        run("_volume_backup_info", call="read", arguments={"fail": False})
                if reads.has_postgres:
                    run("_pgcluster", call="execute", arguments={"command": "status"})
                if reads.has_updates:
                    run("_patches", call="list_pending")
        except NodeError as problem:
            if not (isinstance(problem, LateError) or UNREACHABLE.search(problem.message)):
                raise
            self._left_out[host.name] = problem.message.removeprefix(f"{host.name}: ")
        return results
